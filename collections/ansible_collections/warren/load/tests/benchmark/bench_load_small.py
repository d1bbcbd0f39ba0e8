# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a person waits for at `load-small`: the tool's own share on a running cluster, and the whole of a second run.

On a running cluster, Warren's own timers take two spans: first create to last container running, and first delete to
last record gone. What is left of the wall time, without the timed calls, is ours: at most 15 s. `make load-small`,
set-up done, sandbox up and down included, takes at most 90 s apart from the timed calls.

`python -m ansible_collections.warren.load.tests.benchmark.bench_load_small [--runs N]`; exit code 1 if one is missed.
"""

from __future__ import annotations

import argparse
import statistics
import sys
import tempfile
from pathlib import Path

from ansible_collections.warren.load.tests.benchmark.goals import holds
from ansible_collections.warren.load.tests.benchmark.playbooks import measured, run, timed_seconds

OWN_SHARE, WHOLE = 15.0, 90.0


def _spans(state: Path) -> tuple[float, float]:
    """The two spans of the newest run, in s."""
    found = measured(state)
    up = found["await"]["last_running"] - found["create"]["first_sent"]
    down = found["cleanup"]["last_gone"] - found["cleanup"]["first_delete"]
    return up, down


def main() -> int:
    """Print both figures; 1 if one is missed."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--runs", type=int, default=3)
    runs = parser.parse_args().runs
    with tempfile.TemporaryDirectory(prefix="warren-load-bench-") as folder:
        state = Path(folder)
        whole = [run(state, "load-small")[0] for _number in range(2)][1] - timed_seconds(state)
        good = holds("load-small, second time, with the sandbox but not the timed calls", whole, "s", WHOLE)
        run(state, "cluster-up")
        shares = []
        try:
            for _number in range(runs):
                wall, _output = run(state, "load-small")
                up, down = _spans(state)
                shares.append(wall - up - down - timed_seconds(state))
                print(
                    f"load-small on a running cluster: {wall:.1f} s wall, first create to last running {up:.1f} s, "
                    f"first delete to last record gone {down:.1f} s, ours {shares[-1]:.1f} s",
                    flush=True,
                )
        finally:
            run(state, "cluster-down")
    good &= holds(f"ours, median of {runs}", statistics.median(shares), "s", OWN_SHARE, 50.1)
    return int(not good)


if __name__ == "__main__":
    sys.exit(main())
