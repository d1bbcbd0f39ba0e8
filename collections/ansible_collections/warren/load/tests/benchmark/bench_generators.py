# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Three generators in network namespaces share the calls of load-small.yml.

Figure to hold: the reported percentiles equal those of the three generators' own sample files, joined. It also prints
how well their clocks were measured and how far apart they started; namespaces share one clock, so any offset is an
error. WARREN_BINARY selects a real Warren instead of the simulator. Needs root and Linux, else it is skipped (exit code
77); exit code 1 if the figure is missed.
"""

from __future__ import annotations

import itertools
import json
import os
import sys
import tempfile
from pathlib import Path

from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND
from ansible_collections.warren.load.tests.benchmark.playbooks import COUNTS, machine, play_on_hosts
from ansible_collections.warren.load.tests.support.joined_samples import ROUNDING, own_samples, percentiles

GENERATORS, CALLS, RATE = 3, 9000, 300


def compare(run: Path) -> bool:
    """Print what the results say beside what the samples say; whether they agree."""
    results = json.loads((run / "results.json").read_text(encoding="utf-8"))
    measured, own = results["measurements"]["latency"], own_samples(run)
    print(f"{results['environment']['program']['name']}, security: {results['environment']['security']}")
    for row, rows in zip(measured["generators"], own, strict=True):
        offset = row["clock_offset"] or {"low": 0.0, "high": 0.0}
        apart = float(rows[0]["origin_unix_s"]) - float(own[0][0]["origin_unix_s"])
        print(
            f"{row['name']}: {len(rows)} calls, p99 {percentiles(rows)['p99']:.3f} ms, start {1e3 * apart:+.1f} ms, "
            f"clock offset {1e3 * offset['low']:+.1f} to {1e3 * offset['high']:+.1f} ms"
        )
    good = len(own) == GENERATORS and sum(map(len, own)) == measured["ok"] == CALLS
    for name, joined in percentiles(itertools.chain(*own)).items():
        reported = measured["response_time"][name]["value"]
        same = abs(reported - joined) <= max(ROUNDING, 1e-5 * joined)
        good = good and same
        print(f"{name}: reported {reported:.3f} ms, joined samples {joined:.3f} ms: {'holds' if same else 'MISSED'}")
    return good


def main() -> int:
    """Create the hosts, run the load test, and remove them."""
    if sys.platform != "linux" or os.geteuid():
        print("skipped: network namespaces need root and Linux")
        return NOT_AT_HAND
    print(machine())
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        try:
            play_on_hosts(folder, "hosts-up", managers=1, workers=2, generators=GENERATORS)
            seconds = play_on_hosts(
                folder,
                "load-small",
                warren_load_binary=os.environ.get("WARREN_BINARY") or "simulator",
                warren_load_latency_calls=CALLS,
                warren_load_latency_rate=RATE,
                warren_load_objectives_file=COUNTS,
                warren_load_results_dir=str(folder / "results"),
            )
            print(f"load-small.yml took {seconds:.0f} s")
            return 0 if compare(folder / "results/latest") else 1
        finally:
            play_on_hosts(folder, "hosts-down")


if __name__ == "__main__":
    sys.exit(main())
