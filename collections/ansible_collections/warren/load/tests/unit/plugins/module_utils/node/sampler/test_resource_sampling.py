# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sampler's own program, one sample at a time."""

from __future__ import annotations

import contextlib
import csv
import io
import itertools
import json
import os
import shutil
import socket
import subprocess
import sys
import time
import uuid
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.containers import containers
from ansible_collections.warren.load.plugins.module_utils.node.processes import supervision
from ansible_collections.warren.load.plugins.module_utils.node.sampler import (
    counters,
    cpu_contention,
    metrics_page,
    process_rows,
    resource_sampling,
    series_files,
)
from ansible_collections.warren.load.plugins.module_utils.node.sampler.resource_sampling import Sampler, Target
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table, standalone
from ansible_collections.warren.load.plugins.module_utils.records.measurements.processes import (
    ProcessRow,
)

from .conftest import NONE

needs_proc = pytest.mark.skipif(not process_table.has_proc(), reason="needs /proc")


@pytest.fixture
def watch():
    """Makes samplers that the test itself lets tick."""
    made = []

    def make(folder: Path, *targets: Target) -> Sampler:
        folder.mkdir(exist_ok=True)
        made.append(Sampler(list(targets), str(folder), 1.0, 5.0))
        return made[-1]

    yield make
    for watching in made:
        watching.close()


def series(folder: Path):
    return series_files.read_series(str(folder / "resources.csv"))


@needs_proc
def test_a_sample(tmp_path, program, watch):
    pid_file = program()
    watching = watch(tmp_path / "s", Target("a, b", pid_file=pid_file))
    watching.tick(100.0, pages=False)
    watching.tick(101.0, pages=False)
    found = series(tmp_path / "s")
    assert list(found) == ["a, b", resource_sampling.OWN]
    known = found["a, b"]
    assert known.times == [100.0, 101.0]
    assert known.rss[0] > known.private[0] > 1 << 20
    assert known.open_files[0] == 3
    assert known.threads[0] == 1
    assert not known.absent


def test_a_crash_and_a_restart_are_noticed(tmp_path, program, watch):
    pid_file = program()
    target = Target("manager-1", pid_file=pid_file)
    watching = watch(tmp_path / "s", target)
    watching.tick(1.0, pages=False)
    supervision.stop(pid_file, 0.0)
    watching.tick(2.0, pages=False)
    watching.tick(3.0, pages=False)
    row = process_rows.row_from_samples(target, series(tmp_path / "s")["manager-1"], {}, NONE)
    assert (row["restarts"], row["ended"]) == (0, True)
    program()
    watching.tick(4.0, pages=False)
    row = process_rows.row_from_samples(target, series(tmp_path / "s")["manager-1"], {}, NONE)
    assert (row["restarts"], row["ended"]) == (1, False)


def test_a_restart_between_two_samples_is_noticed(tmp_path, program, watch):
    pid_file = program()
    target = Target("manager-1", pid_file=pid_file)
    watching = watch(tmp_path / "s", target)
    watching.tick(1.0, pages=False)
    supervision.stop(pid_file, 0.0)
    program()
    watching.tick(2.0, pages=False)
    row = process_rows.row_from_samples(target, series(tmp_path / "s")["manager-1"], {}, NONE)
    assert (row["restarts"], row["ended"]) == (1, False)


def test_the_engine_comes_and_goes(tmp_path, program, watch):
    status = tmp_path / "status.json"
    target = Target("engine", "other", pid_file=str(status), transient=True)
    watching = watch(tmp_path / "s", target)
    watching.tick(1.0, pages=False)
    for now in (2.0, 3.0):
        pid = supervision.read_record(program(f"engine-{now}")).pid
        status.write_text(json.dumps({"phase": "create", "pid": pid}))
        watching.tick(now, pages=False)
        supervision.stop(str(tmp_path / f"engine-{now}/pid.json"), 0.0)
    watching.tick(4.0, pages=False)
    row = process_rows.row_from_samples(target, series(tmp_path / "s")["engine"], {}, NONE)
    assert (row["restarts"], row["ended"], row["growth"]) == (0, False, None)  # of kind other


def test_a_process_is_found_by_its_command_line(tmp_path):
    mark = f"only-here-{uuid.uuid4()}"
    children = [subprocess.Popen([sys.executable, "-c", "import time; time.sleep(600)", mark]) for _child in range(2)]
    try:
        # Linux shows no command line yet for a moment after Popen() has returned.
        while not all(process_table.command_line(child.pid)[-1:] == [mark] for child in children):
            time.sleep(0.01)
        assert resource_sampling.find(Target("m", match=mark))[1].startswith("2 processes on the host match")
        children[0].kill()
        children[0].wait()
        assert resource_sampling.find(Target("m", match=mark)) == (children[1].pid, "")
        # The whole table is looked through now and then, the pid file always.
        assert resource_sampling.find(Target("m", match=mark), everywhere=False)[0] is None
    finally:
        for child in children:
            child.kill()
            child.wait()


@pytest.mark.parametrize("content", ["", "[]", "{}", '{"pid": "x"}', '{"pid": 1, "start_time": "another"}'])
def test_a_broken_pid_file_names_nobody(tmp_path, content):
    path = tmp_path / "pid.json"
    path.write_text(content)
    assert resource_sampling.find(Target("m", pid_file=str(path)))[0] is None


@pytest.mark.skipif(sys.platform != "linux", reason="needs /dev/full")
def test_a_full_disk_does_not_end_it(tmp_path, watch):
    watching = watch(tmp_path / "s", Target("m", pid_file="/nowhere"))
    watching._resources.close()
    with open("/dev/full", "wb", buffering=0) as full:
        watching._resources = io.TextIOWrapper(full, write_through=True)
        watching.tick(1.0, pages=True)
        watching.tick(2.0, pages=True)


def test_it_ends_when_its_folder_is_gone(tmp_path, monkeypatch, watch):
    watching = watch(tmp_path / "s", Target("m", pid_file="/nowhere"))
    monkeypatch.setattr(resource_sampling, "FOLDER_CHECK_INTERVAL", 0.0)
    monkeypatch.setattr(time, "sleep", lambda _seconds: shutil.rmtree(tmp_path / "s"))
    watching.run(1e6)


def test_metrics_are_written_when_they_change(tmp_path, monkeypatch, watch):
    pages = iter(['warren_a 1\nwarren_b{x="1",y="2"} 5\n', 'warren_a 2\nwarren_b{x="1",y="2"} 5\n'])
    monkeypatch.setattr(metrics_page, "get", lambda *_a, **_k: next(pages))
    watching = watch(tmp_path / "s", Target("m", pid_file="/nowhere", metrics_url="http://127.0.0.1:1/metrics"))
    watching.tick(1.0, pages=True)
    watching.tick(2.0, pages=True)
    rows = list(csv.reader(io.StringIO((tmp_path / "s/metrics.csv").read_text())))
    assert [row for row in rows if row[1] == "m"] == [
        ["1.00", "m", "warren_a", "1"],
        ["1.00", "m", 'warren_b{x="1",y="2"}', "5"],
        ["2.00", "m", "warren_a", "2"],
    ]
    told = series_files.read_metrics(str(tmp_path / "s/metrics.csv"))
    assert told["m"]["warren_a"] == {"start": 1.0, "end": 2.0, "max": 2.0}
    assert told[resource_sampling.OWN]["scrapes"]["end"] == 2


def test_a_page_that_does_not_answer_is_left_alone_for_a_while(tmp_path, monkeypatch, watch):
    asked = []

    def get(url, *_arguments, **_options):
        asked.append(url)
        raise OSError("no")

    monkeypatch.setattr(metrics_page, "get", get)
    watching = watch(tmp_path / "s", Target("m", pid_file="/nowhere", metrics_url="http://127.0.0.1:1/metrics"))
    for now in range(5):
        watching.tick(float(now), pages=True)
    assert len(asked) == 1


def test_a_page_that_falls_silent_is_marked_once(tmp_path, monkeypatch, watch):
    pages = iter(["go_goroutines 9\nwarren_a 1\n", None, None, "go_goroutines 9\nwarren_a 1\n", None])
    monkeypatch.setattr(resource_sampling, "MAX_SCRAPE_BACKOFF", 0.0)

    def get(*_arguments, **_options):
        page = next(pages)
        if page is None:
            raise OSError("no")
        return page

    monkeypatch.setattr(metrics_page, "get", get)
    watching = watch(tmp_path / "s", Target("m", pid_file="/nowhere", metrics_url="http://127.0.0.1:1/metrics"))
    for now in range(5):
        watching.tick(float(now), pages=True)
    changes = series_files.read_metric(str(tmp_path / "s/metrics.csv"), resource_sampling.GOROUTINES)
    assert changes["m"] == {0.0: 9, 1.0: None, 3.0: 9, 4.0: None}
    assert watching.scrapes_failed == 3


def test_containers_of_a_host_are_looked_for_once_a_round(tmp_path, monkeypatch, watch):
    looks: list[float] = []

    def look(_address):
        looks.append(time.process_time())
        while time.process_time() < looks[-1] + 0.02:
            pass
        return containers.ContainerUsage(3, 30, 9)

    monkeypatch.setattr(containers, "measure_containers", look)
    monkeypatch.setattr(resource_sampling, "SCAN_CPU_SHARE", 1e9)
    workers = [Target(f"worker-{number}", "worker", pid=os.getpid()) for number in range(4)]
    of_workers = watch(tmp_path / "workers", *workers)
    for pages in (True, True, False):
        of_workers.tick(1.0, pages=pages)
    watch(tmp_path / "none", Target("manager-1", pid=os.getpid())).tick(1.0, pages=True)
    assert len(looks) == 2
    assert (tmp_path / "workers/metrics.csv").read_text().count(",3\n") == 2  # once in each round
    # What takes long is not done again soon.
    monkeypatch.setattr(resource_sampling, "SCAN_CPU_SHARE", 0.005)
    of_workers.tick(2.0, pages=True)
    of_workers.tick(3.0, pages=True)
    assert len(looks) == 3


@needs_proc
def test_a_dead_manager_does_not_inherit_the_page(tmp_path, program, watch, monkeypatch):
    """All managers of a host are given the one address that Warren has."""
    monkeypatch.setattr(metrics_page, "get", lambda *_a, **_k: "warren_a 1\ngo_goroutines 9\n")
    with socket.create_server(("127.0.0.1", 0)) as server:
        url = f"http://127.0.0.1:{server.getsockname()[1]}/metrics"
        pid_file = program()
        watching = watch(
            tmp_path / "s",
            Target("owner", pid=os.getpid(), metrics_url=url),
            Target("mortal", pid_file=pid_file, metrics_url=url),
            Target("unknown", pid_file="/nowhere", metrics_url=url),
        )
        watching.tick(1.0, pages=True)
        supervision.stop(pid_file, 0.0)
        watching.tick(2.0, pages=True)
    assert list(series_files.read_metric(str(tmp_path / "s/metrics.csv"), "warren_a")) == ["owner"]


@needs_proc
def test_what_keeps_a_manager_from_a_cpu_is_written(tmp_path, watch):
    """Two processes that need the same CPU all the time; one of them is the manager."""
    cpu = min(os.sched_getaffinity(0))
    code = f"import os; os.sched_setaffinity(0, [{cpu}]); print(flush=True)\nwhile True: pass"
    with contextlib.ExitStack() as stack:
        both = [
            stack.enter_context(subprocess.Popen([sys.executable, "-c", code], stdout=subprocess.PIPE))
            for _name in "ab"
        ]
        for process in both:
            stack.callback(process.kill)
            process.stdout.readline()
        watching = watch(tmp_path / "s", Target("manager-1", pid=both[0].pid))
        for _tick in range(2):
            watching.tick(time.time(), pages=True)
            time.sleep(0.5)
    waited, busy = (
        series_files.read_metric(str(tmp_path / "s/metrics.csv"), name)
        for name in (resource_sampling.CPU_WAITED, resource_sampling.HOST_CPU_BUSY)
    )
    assert (
        cpu_contention.contention_wait_rate(
            waited["manager-1"], busy[resource_sampling.OWN], [series(tmp_path / "s")["manager-1"]], NONE
        )
        > 0
    )


def test_the_program_stands_alone(tmp_path):
    """It runs with an empty path, from anywhere."""
    settings = {
        "run_id": "r",
        "targets": [{"name": "m", "pid_file": "/nowhere"}],
        "interval": 0.001,
        "scrape": 1,
        "seconds": 0.001,
    }
    (tmp_path / "settings.json").write_text(json.dumps(settings))
    done = subprocess.run(
        [*standalone.command(resource_sampling, str(tmp_path)), str(tmp_path / "settings.json")],
        capture_output=True,
        text=True,
        check=False,
        cwd="/",
        env={},
    )
    assert (done.returncode, done.stdout, done.stderr) == (0, "Sampling\n", "")
    assert (tmp_path / "resources.csv").read_text().startswith(resource_sampling.COLUMNS)


def test_the_beat_does_not_drift(tmp_path, monkeypatch, watch):
    """A sample that takes long delays the next one to the grid, and is not followed by a burst."""
    clock = itertools.count()
    now = [0.0]
    watching = watch(tmp_path / "s", Target("m", pid_file="/nowhere"))
    beats = []

    def tick(_time, *, pages):
        beats.append(now[0])
        now[0] += 3.4 if next(clock) == 1 else 0.1

    monkeypatch.setattr(watching, "tick", tick)
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    monkeypatch.setattr(time, "sleep", lambda seconds: now.__setitem__(0, now[0] + seconds))
    watching.run(8.0)
    assert beats == pytest.approx([0, 1, 5, 6, 7])


@needs_proc
def test_the_cpu_clock_is_that_of_the_process():
    before = time.process_time()
    assert before <= process_table.cpu_clock(os.getpid()) <= time.process_time()
    assert process_table.cpu_clock(1 << 23) is None  # no pid is that large


def test_a_manager_has_its_raft_commits(tmp_path, program, watch, monkeypatch):
    name = process_rows.RAFT_COMMITS
    pages = (f"warren_up 1\n{name}_sum {count / 4}\n{name}_count {count}\n" for count in (4, 12))
    monkeypatch.setattr(metrics_page, "get", lambda *_args, **_more: next(pages))
    watching = watch(tmp_path / "s", Target("m", pid_file=program(), metrics_url="http://manager.test/metrics"))
    for now in (100.0, 105.0):
        watching.tick(now, pages=True)
    rows = [ProcessRow(name="m", kind="manager")]
    process_rows.add_counters(rows, series(tmp_path / "s"), str(tmp_path / "s/metrics.csv"))
    found = [
        [value for _at, value in counters.decode(rows[0]["counters"][counter])[0]]
        for counter in ("commits", "commit_time")
    ]
    assert found == [[4, 12], [1, 3]]


@needs_proc
def test_a_manager_has_its_counters_for_every_page(tmp_path, program, watch, monkeypatch):
    pages = (f"warren_up 1\n{resource_sampling.ALLOCATED} {size}\n" for size in ("1e+09", "1e+09", "1.000000001e+09"))
    monkeypatch.setattr(metrics_page, "get", lambda *_args, **_more: next(pages))
    watching = watch(tmp_path / "s", Target("m", pid_file=program(), metrics_url="http://manager.test/metrics"))
    for now in (100.0, 105.0, 110.0):
        watching.tick(now, pages=True)
    rows = [ProcessRow(name="m", kind="manager")]
    process_rows.add_counters(rows, series(tmp_path / "s"), str(tmp_path / "s/metrics.csv"))
    (allocated,), (cpu,) = (counters.decode(rows[0]["counters"][name]) for name in ("allocated", "cpu"))
    assert [size for _when, size in allocated] == [1e9, 1e9, 1e9 + 1]
    assert cpu[-1][1] == pytest.approx(process_table.cpu_clock(watching.states[0].pid), abs=0.005)
