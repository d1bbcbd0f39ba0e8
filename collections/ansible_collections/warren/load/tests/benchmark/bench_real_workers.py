# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a load test with real workers and nginx containers beside one with hollow workers, in network namespaces.

Both time their calls together, because the CPU time of the same work drifts by more than the tolerance within minutes.
Figure to hold: while the API calls are timed, the manager's CPU time, allocations and Raft writes differ by at most
15 %. Needs root, Linux, WARREN_BINARY (v1.1 or later), and Debian's containerd, runc and nginx.
"""

from __future__ import annotations

import argparse
import csv
import functools
import gzip
import json
import os
import shutil
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND
from ansible_collections.warren.load.tests.benchmark.playbooks import machine, play_on_hosts
from ansible_collections.warren.load.tests.support import nginx_image

KINDS = ("real", "hollow")  # by side
TOLERANCE = 15.0  # percent
COUNTERS = {  # label: the manager's metric, and the factor to the label's unit
    "manager CPU (% of a core)": ("process_cpu_seconds_total", 100.0),
    "manager allocations (MB/s)": ("go_memstats_alloc_bytes_total", 2.0**-20),
    "Raft writes (1/s)": ("warren_raft_apply_duration_seconds_count", 1.0),
}


def read_csv(path: Path) -> list[dict[str, str]]:
    with gzip.open(path, "rt", encoding="utf-8", newline="") as stream:
        return list(csv.DictReader(stream))


def manager_rates(run: Path) -> dict[str, float]:
    """Return the growth per second of each counter while the API calls were timed."""
    calls = read_csv(run / "samples/latency-samples.csv.gz")
    times = [float(call["origin_unix_s"]) + float(call["intended_s"]) for call in calls]
    start, end = min(times), max(times)
    rows = read_csv(run / "samples/metrics-manager-1.csv.gz")
    rates = {}
    for label, (metric, factor) in COUNTERS.items():
        readings = [(float(row["time"]), float(row["value"])) for row in rows if row["metric"] == metric]
        first, *_between, last = (reading for reading in readings if start <= reading[0] <= end)
        rates[label] = factor * (last[1] - first[1]) / (last[0] - first[0])
    return rates


def print_run(run: Path) -> None:
    """Print the verdict, and the value of every objective that has one."""
    judgement = json.loads((run / "results.json").read_text(encoding="utf-8"))["judgement"]
    print(f"verdict: {judgement['verdict']}")
    for row in judgement["objectives"]:
        if row["value"] is not None:
            print(f"  {row['label']}: {row['value']:g} {row['unit']} ({row['verdict']})")


def load_test(folder: Path, side: int, results: Path, **settings: str) -> Path:
    """Run one side's load test on fresh hosts, and return the run's folder. A red verdict is a result too."""
    kind, own, other = KINDS[side], folder / f"ready-{side}", folder / f"ready-{1 - side}"
    play = functools.partial(play_on_hosts, folder / str(side), side=side)
    try:
        play("hosts-up", managers=1, workers=5)
        play(
            "scenario",
            exit_codes=(0, 2),
            scenario_file=str(Path(__file__).with_name("synchronized-load.yml")),
            barrier_own=str(own),
            barrier_other=str(other),
            warren_load_binary=os.environ["WARREN_BINARY"],
            warren_load_results_dir=str(results / kind),
            warren_load_worker_kind=kind,
            **settings,
        )
    finally:
        own.touch()  # the other side must not wait for a run that has failed
        play("hosts-down")
    return results / kind / "latest"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--scale", choices=("small", "medium"), default="small")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="where to keep the results")
    options = parser.parse_args()
    missing = [tool for tool in ("containerd", "runc", "nginx") if not shutil.which(tool)]
    if sys.platform != "linux" or os.geteuid() or missing or not os.environ.get("WARREN_BINARY"):
        print("skipped: this needs root, Linux, WARREN_BINARY, containerd, runc and nginx")
        return NOT_AT_HAND
    print(machine())
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        results = options.keep.resolve() if options.keep else folder
        archive = str(nginx_image.write(folder / "nginx.tar"))
        image = {"warren_load_image_archive": archive, "warren_load_image_pull": "before"}
        with ThreadPoolExecutor() as pool:
            futures = [
                pool.submit(load_test, folder, side, results, warren_load_scale=options.scale, **settings)
                for side, settings in enumerate((image, {}))
            ]
        runs = [future.result() for future in futures]
        for kind, run in zip(KINDS, runs, strict=True):
            print(f"\n{kind} workers")
            print_run(run)
        real, hollow = map(manager_rates, runs)
    print()
    differences = {label: 100 * (hollow[label] / real[label] - 1) for label in COUNTERS}
    for label, difference in differences.items():
        outcome = "holds" if abs(difference) <= TOLERANCE else "MISSED"
        print(f"{label}: real {real[label]:.1f}, hollow {hollow[label]:.1f} ({difference:+.1f} %): {outcome}")
    return 0 if max(map(abs, differences.values())) <= TOLERANCE else 1


if __name__ == "__main__":
    sys.exit(main())
