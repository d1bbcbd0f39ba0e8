# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the reports of a large run cost: 100 workers, 1000 services of 3 containers, 300 000 calls, 10 minutes.

The samples are synthetic, with noise so that they compress no better than real ones. Also measures history.yml on 300
runs. Needs Chromium.
"""

from __future__ import annotations

import datetime
import gzip
import json
import random
import shutil
import statistics
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

from playwright.sync_api import sync_playwright

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.module_utils.text.masking import Secrets
from ansible_collections.warren.load.plugins.plugin_utils.report import reports
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND
from ansible_collections.warren.load.tests.benchmark.playbooks import children_cpu, run
from ansible_collections.warren.load.tests.benchmark.releases import Figures, compare
from ansible_collections.warren.load.tests.support import stored_runs
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives

MADE, SIZE, DRAWN = "CPU of all reports (s)", "size of report.html (MB)", "time until it is drawn (s)"
HISTORY = "CPU of history.yml (s)"
LIMITS = {MADE: 1.1, SIZE: 1.05, DRAWN: 1.1, HISTORY: 1.1}
COLLECTION = Path(__file__).parents[2]
FIXTURE = COLLECTION / "tests/unit/plugins/plugin_utils/fixtures/measurements-large-failed.json"
MARKS = ["simulator", "hollow", "shared-host"]
SERVICES, REPLICAS, CALLS, RUNS = 1000, 3, 300_000, 300
ZERO, SECONDS, WORKERS = 1_800_000_000, 600, 100
NODES = [f"manager-{n}" for n in range(1, 4)] + [f"worker-{n}" for n in range(1, WORKERS + 1)]
CHARTS = ("containers", "latency", "latency-heat", "cpu", "host-cpu", "memory", "goroutines", "distribution")


def run_options() -> dict[str, Any]:
    """A large run in which everything went wrong, with series and log lines as long as they get."""
    measured = json.loads(FIXTURE.read_text(encoding="utf-8"))
    measured["await"]["ticks"] = [
        {"t": second * 1.0, "created": second, "assigned": second, "running": second} for second in range(600)
    ]
    said = "rpc error: code = Unavailable desc = no leader; " * 30
    measured["resources"]["workers"] = [
        {"name": f"worker-{node}", "rss": 100.0, "log": {"error": 10, "first_error": said}} for node in range(10)
    ]
    measured["create"]["causes"] = {f"{said}{number}": number for number in range(1, 50)}
    measured["latency"]["errors"] = {f"{number} {said}": number for number in range(1, 50)}
    rows = load_rows(built_in_objectives())
    audit = {"generator": {"valid": False, "reasons": [said, "the generator was too busy"]}}
    host = {"os": "Debian", "kernel": "6.1", "cpu_model": "a CPU", "cores": 2, "memory": 4096}
    return {
        "run": {"id": "20261123-120102-4f1a", "scale": "large", "services": SERVICES, "replicas": REPLICAS},
        "measurements": measured,
        "audit": audit,
        "judgement": judge(measured, audit, rows, scale="large", marks=MARKS),
        "environment": {
            "program": {"name": "warren", "sha256": "ab" * 32, "version": "v1.6.0", "simulator": False},
            "hosts": [{"name": node, **host} for node in NODES],
            "managers": [{"name": node} for node in NODES[:3]],
            "controller": {"ansible_core": "2.19", "python": "3.11", "collection": "0.1.0"},
        },
        "marks": MARKS,
        "phases": [{"name": "await", "status": "failed", "duration": 300.0, "error": said}],
        "plan": {"notes": [said]},
        "findings": [f"{said} {number}" for number in range(100)],
    }


def write(path: Path, header: str, rows: list[str]) -> None:
    """Write a sample file."""
    path.write_bytes(gzip.compress("\n".join([header, *rows, ""]).encode(), 1))


def write_nodes(samples: Path, pick: random.Random) -> None:
    """One host for each node, sampled every second."""
    for node in NODES:
        usage, metrics, cpu = [], [], 0.0
        size = pick.uniform(40e6, 60e6)
        for second in range(SECONDS):
            now = ZERO + second + 0.3
            cpu += pick.uniform(0.02, 0.2) * (4 if node == "worker-17" and second > 300 else 1)
            size += pick.gauss(2e5 if node == "worker-42" else 1e4, 2e5)
            usage.append(f"{now},{node},1,1,{size:.0f},{size / 2:.0f},{cpu:.2f},15,9")
            metrics += [f"{now},-,cpu_busy_s,{cpu * 1.2:.2f}", f"{now},{node},cpu_waited_s,{cpu / 9:.3f}"]
            if second % 5 == 0:
                metrics.append(f"{now},{node},go_goroutines,{pick.randint(30, 50)}")
                metrics += [f"{now},{node},other_metric_{n},{pick.random()}" for n in range(15)]
        header = "time,name,pid,start,rss_bytes,private_bytes,cpu_s,open_files,threads"
        write(samples / f"resources-{node}.csv.gz", header, usage)
        write(samples / f"metrics-{node}.csv.gz", "time,name,metric,value", metrics)


def write_load(samples: Path, pick: random.Random, calls: int) -> None:
    """The journal, the containers and the calls."""
    events: list[dict[str, Any]] = []
    containers = []
    for step, start, end in (("create", 5, 105), ("await", 107, 200), ("latency", 205, 560), ("cleanup", 565, 598)):
        events += [{"t": ZERO + start, "event": "phase-begins", "phase": step, "step": step}]
        events += [{"t": ZERO + end, "event": "phase-ended", "phase": step, "step": step}]
    for n in range(SERVICES):
        common = {"t": ZERO + 5 + n / 10, "phase": "create", "service": f"wl-{n}"}
        events += [common | {"event": "create", "replicas": REPLICAS}, common | {"event": "created", "id": f"s{n}"}]
        containers += [f"c{n}-{r},wl-{n},{pick.uniform(1, 40)},{pick.uniform(40, 90)}" for r in range(REPLICAS)]
    events.append({"t": ZERO + 566, "phase": "cleanup", "event": "delete", "ids": [f"s{n}" for n in range(SERVICES)]})
    lines = [json.dumps(event) + "\n" for event in sorted(events, key=lambda event: event["t"])]
    (samples / "journal.jsonl").write_text("".join(lines), encoding="utf-8")
    write(samples / "await-samples.csv.gz", "container,service,scheduling_latency_s,create_to_running_s", containers)
    rows = []
    for call in range(calls):
        due = 350 * call / calls
        error = "deadline exceeded (DEADLINE_EXCEEDED)" if 200 < due < 230 and pick.random() < 0.1 else ""
        done = due + (5 if error else pick.lognormvariate(-4 if 190 < due < 240 else -5.5, 0.8))
        rows.append(f"{ZERO + 207},{due:.6f},{due:.6f},{done:.6f},{error},ListServices")
    write(samples / "latency-samples.csv.gz", "origin_unix_s,intended_s,sent_s,done_s,error,method", rows)


def large_run(folder: Path, calls: int) -> dict[str, Any]:
    """Write the samples of a large run into ``folder``, and return its results."""
    (folder / "samples").mkdir(parents=True)
    pick = random.Random(1)
    write_nodes(folder / "samples", pick)
    write_load(folder / "samples", pick, calls)
    options = run_options()
    options["measurements"]["await"]["placement"] = {node: pick.randint(15, 45) for node in NODES[3:]}
    document = assemble(options, Secrets())
    started = datetime.datetime.fromtimestamp(ZERO, datetime.UTC).isoformat()
    document["run"] |= {"started": started, "duration": SECONDS}
    document.pop("timeline", None)
    return document


def draw_time(path: Path) -> float:
    """The median of three times from navigation until every chart is drawn, in s."""
    times = []
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=shutil.which("chromium"))
        for _attempt in range(3):
            tab = browser.new_page(viewport={"width": 1440, "height": 900})
            tab.goto(path.as_uri())
            tab.wait_for_selector("body[data-drawn=true]")
            times.append(tab.evaluate("performance.now()") / 1e3)
            missing = [name for name in CHARTS if not tab.locator(f"#chart-{name} .main-svg").count()]
            if missing:
                raise SystemExit(f"These charts were not drawn: {', '.join(missing)}.")
            tab.close()
        browser.close()
    return float(statistics.median(times))


def measure() -> Figures:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name, "run")
        document = large_run(folder, CALLS)
        started = time.process_time()
        files = reports.files(document, folder)
        made = time.process_time() - started
        size = (folder / "report.html").write_bytes(files["report.html"])
        for number in range(RUNS):
            stored_runs.store(Path(name, "results"), stored_runs.run(number, version=f"v1.{number // 100}.0"))
        before = children_cpu()
        run(Path(name), "history")
        history = children_cpu() - before
        return {MADE: made, SIZE: size / 1e6, DRAWN: draw_time(folder / "report.html"), HISTORY: history}


if __name__ == "__main__":
    if not shutil.which("chromium"):
        print("skipped: chromium is not on PATH")
        sys.exit(NOT_AT_HAND)
    sys.exit(compare(measure, LIMITS, one_core=True))
