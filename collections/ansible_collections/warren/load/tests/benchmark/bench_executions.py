# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How many modules and tasks a load test runs in the sandbox, which it also starts and stops.

Ansible's cost is in proportion to these counts. Scale `small` has one manager, and `medium` three.
"""

from __future__ import annotations

import json
import sys
import tempfile
from collections import Counter
from pathlib import Path

from ansible_collections.warren.load.tests.benchmark.goals import holds
from ansible_collections.warren.load.tests.benchmark.playbooks import SHORT_RUN, run
from ansible_collections.warren.load.tests.support import executions

LIMITS = {"small": (17, 55), "medium": (23, 93)}  # modules and tasks
CALLBACKS = Path(__file__).parents[1] / "support/callbacks"


def count(scale: str) -> bool:
    """Print both counts of one scale, and return whether they hold."""
    with tempfile.TemporaryDirectory(prefix="warren-load-bench-") as folder:
        log, marks = Path(folder, "executions"), Path(folder, "marks")
        environment = executions.environment(log) | {
            "ANSIBLE_CALLBACK_PLUGINS": str(CALLBACKS),
            "ANSIBLE_CALLBACKS_ENABLED": "task_marks",
            "TASK_MARKS": str(marks),
        }
        run(Path(folder, "state"), f"load-{scale}", environment, warren_load_costs="ideal", **SHORT_RUN)
        modules = Counter(module for _host, module in executions.read(log))
        events = [json.loads(line)["event"] for line in marks.read_text(encoding="utf-8").splitlines()]
    if not modules:
        sys.exit("Ansible's log names no module.")
    print(", ".join(f"{module} {times}" for module, times in modules.most_common()))
    most_modules, most_tasks = LIMITS[scale]
    held = holds(f"load-{scale}: modules", modules.total(), most_modules)
    return holds(f"load-{scale}: tasks, skipped ones included", events.count("start"), most_tasks) and held


if __name__ == "__main__":
    sys.exit(int(not count("small") & count("medium")))
