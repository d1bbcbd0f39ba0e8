# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How many modules a load test packs and executes, over all hosts, at any scale, and what CPU time the run takes.

The run brings the sandbox up and takes it down.

`python -m ansible_collections.warren.load.tests.benchmark.bench_executions`; exit code 1 if the figure is missed.
"""

from __future__ import annotations

import resource
import sys
import tempfile
from collections import Counter
from pathlib import Path

from ansible_collections.warren.load.tests.benchmark.playbooks import run
from ansible_collections.warren.load.tests.support import executions

ONCE, A_HOST = 12, 4


def cpu() -> float:
    """CPU seconds of all that has ended below this process."""
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def main() -> int:
    """Print the count of each scale, by host and by module; 1 if one is missed."""
    missed = 0
    for scale in ("small", "large"):
        begun = cpu()
        with tempfile.TemporaryDirectory(prefix="warren-load-bench-") as folder:
            noted = Path(folder, "executions")
            run(Path(folder), f"load-{scale}", executions.environment(noted))
            lines = executions.read(noted)
        used = cpu() - begun
        hosts = Counter(host for host, _module in lines)
        limit = ONCE + A_HOST * len(hosts)
        missed += len(lines) > limit
        print(
            f"load-{scale}: {len(lines)} executions on {len(hosts)} hosts (at most {limit}), {used:.1f} s of CPU: "
            f"{'holds' if len(lines) <= limit else 'MISSED'}"
        )
        print("  by host:   " + ", ".join(f"{host} {count}" for host, count in sorted(hosts.items())))
        modules = Counter(module.rpartition(".")[2] for _host, module in lines)
        print("  by module: " + ", ".join(f"{module} {count}" for module, count in modules.most_common()), flush=True)
    return int(bool(missed))


if __name__ == "__main__":
    sys.exit(main())
