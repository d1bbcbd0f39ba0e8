# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The CPU time in which load-small packs, compiles and imports modules in the sandbox."""

from __future__ import annotations

import sys
import tempfile
from collections import Counter
from pathlib import Path

from ansible_collections.warren.load.tests.benchmark.playbooks import SHORT_RUN, run
from ansible_collections.warren.load.tests.benchmark.releases import Figures, compare

CPU = "CPU of module starts (s)"
LIMITS = {CPU: 1.1}
PROBE = Path(__file__).parents[1] / "support/start_costs"


def measure() -> Figures:
    with tempfile.TemporaryDirectory(prefix="warren-load-bench-") as folder:
        log = Path(folder, "costs")
        run(Path(folder, "state"), "load-small", {"PYTHONPATH": str(PROBE), "START_COSTS": str(log)}, **SHORT_RUN)
        rows = [line.split() for line in log.read_text(encoding="utf-8").splitlines()]
    built, started = (Counter(row[1] for row in rows if row[0] == kind) for kind in ("pack", "start"))
    if not built or built != started:
        sys.exit(f"The probe saw {dict(built)} built, but {dict(started)} started.")
    return {CPU: sum(float(row[2]) for row in rows)}


if __name__ == "__main__":
    sys.exit(compare(measure, LIMITS))
