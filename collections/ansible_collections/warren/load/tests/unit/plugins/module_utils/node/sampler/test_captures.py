# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Capturing profiles from a server on loopback. The test process stands in for the manager."""

from __future__ import annotations

import os
import tarfile
import time
import types
from http.server import BaseHTTPRequestHandler
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler import (
    captures,
    process_rows,
    resource_sampling,
    sampler,
)
from ansible_collections.warren.load.plugins.module_utils.node.sampler.series_files import ProcessSeries
from ansible_collections.warren.load.plugins.module_utils.records.measurements.processes import (
    ProcessRow,
    Rise,
)
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.profiles.captured import MEMBER
from ansible_collections.warren.load.tests.support.loopback_http import serving

from .conftest import NONE, start


@pytest.fixture(name="pprof")
def pprof_server():
    state = types.SimpleNamespace(paths=[], status=200, cpu_seconds=0.0)

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            if "pprof" in self.path:
                state.paths.append(self.path.removeprefix("/debug/pprof/"))
            time.sleep(state.cpu_seconds if "seconds" in self.path else 0)
            self.send_response(state.status)
            self.end_headers()
            self.wfile.write(b"profile")

        def log_message(self, *_arguments):
            pass

    with serving(Handler) as address:
        state.url = f"{address}/debug/pprof"
        state.target = resource_sampling.Target("manager-1", pid=os.getpid(), metrics_url=f"{address}/metrics")
        yield state


def wait_for(condition):
    end = time.monotonic() + 10
    while not condition():
        assert time.monotonic() < end
        time.sleep(0.02)


def finish(taker):
    for thread in taker._threads.values():
        thread.join(10)


def profiles(archive):
    with tarfile.open(archive) as packed:
        names = [member.name for member in packed if member.isreg()]
    assert all(map(MEMBER.fullmatch, names))
    return {name.removeprefix("captures/manager-1/") for name in names}


def test_nothing_is_captured_without_a_reason(folder, pprof):
    start(folder, [pprof.target], memory_limits={"manager": 1e6, "worker": 0})
    collected = sampler.collect(folder, "run-1", NONE)
    assert (pprof.paths, collected["captures"], collected["capture_errors"]) == ([], "", [])


def test_a_request_is_served_between_samples(folder, pprof):
    start(folder, [pprof.target], interval=600.0)
    Path(folder, captures.REQUESTS_FILE).write_text("reads 1\ncreates 1.0\n", encoding="ascii")
    capture = Path(folder, "captures/manager-1/creates+reads-1")
    wait_for(lambda: (capture / "cpu.pb.gz").exists() and (capture / "goroutine-1.pb.gz").exists())
    assert "creates+reads-1/cpu.pb.gz" in profiles(sampler.collect(folder, "run-1", NONE)["captures"])
    assert set(pprof.paths) == {"profile?seconds=1", "goroutine"}


def test_the_heap_of_a_process_above_its_limit_is_captured(folder, pprof):
    start(folder, [pprof.target], memory_limits={"manager": 1})
    wait_for(Path(folder, "captures/manager-1/memory-1/heap.pb.gz").exists)
    wait_for(Path(folder, "captures/manager-1/memory-1/goroutine-1.pb.gz").exists)
    assert "memory-1/heap.pb.gz" in profiles(sampler.collect(folder, "run-1", NONE)["captures"])
    assert set(pprof.paths) == {"heap", "goroutine"}


def test_the_heap_is_captured_again_only_after_growth(tmp_path):
    taker = captures.Captures(str(tmp_path), {"manager": 100})
    sizes = [mb for mb in (0, 99, 101, 140, 160, 90, 200, 250) if taker.should_capture_heap("m", "manager", mb << 20)]
    assert sizes == [101, 160, 250]
    assert not taker.should_capture_heap("w", "worker", 1 << 40)


def test_each_complete_request_is_read_once(tmp_path):
    taker, requests = captures.Captures(str(tmp_path), {}), tmp_path / captures.REQUESTS_FILE
    assert taker.read_new_requests() is None
    requests.write_bytes(b"\xff\ncalls 9999\nreads 1")
    assert (taker.read_new_requests(), taker.read_new_requests()) == (("calls", captures.MAX_CAPTURE_SECONDS), None)


def test_a_capture_that_had_to_wait_does_not_outlast_its_request(tmp_path, pprof):
    taker, pprof.cpu_seconds = captures.Captures(str(tmp_path), {}), 1.0
    for _request in range(3):
        taker.start("manager-1", pprof.url, "calls", 1.0)
    finish(taker)
    assert pprof.paths.count("profile?seconds=1") == 1
    assert pprof.paths.count("goroutine") <= 6  # four for the first request, and at most one for each other


@pytest.mark.parametrize(("process", "name"), [("10.252.77.1", "10.252.77.1"), ("..", "_."), ("a/../b", "a_.._b")])
def test_a_process_keeps_its_name_unless_that_is_a_path(tmp_path, pprof, process, name):
    taker = captures.Captures(str(tmp_path), {})
    taker.take(process, pprof.url, captures.MEMORY, "heap")
    with tarfile.open(taker.pack()) as archive:
        assert [match[1] for match in map(MEMBER.fullmatch, archive.getnames()) if match] == [name]


def test_a_lost_profile_is_reported(tmp_path, pprof):
    taker, pprof.cpu_seconds, pprof.status = captures.Captures(str(tmp_path), {}), 0.5, 404
    taker.start("manager-1", pprof.url, "calls", 1.0)
    taker.close()
    finish(taker)
    assert sorted(error.partition(": ")[2] for error in taker.errors()) == [
        "it answers HTTP/1.0 404 Not Found.",
        "the run ended before its cpu profile was complete.",
    ]


@pytest.mark.parametrize(("limit", "value", "kept"), [("MAX_CAPTURES", 2, 2), ("MAX_TOTAL_BYTES", 21, 3)])
def test_captures_are_bounded(tmp_path, pprof, monkeypatch, limit, value, kept):
    monkeypatch.setattr(captures, limit, value)
    taker = captures.Captures(str(tmp_path), {})
    for _attempt in range(5):
        taker.take("manager-1", pprof.url, captures.MEMORY, "heap")
    assert len(profiles(taker.pack())) == kept


@pytest.mark.parametrize(("ended", "paths"), [(False, ["goroutine", "heap"]), (True, [])])
def test_what_kept_rising_is_captured_after_the_run(tmp_path, pprof, ended, paths):
    row = {
        "pid": os.getpid(),
        "ended": ended,
        "cpu_share": None,
        "rises": dict.fromkeys(("goroutines", "memory"), Rise(first=1, last=99)),
    }
    sampler._capture_suspects(captures.Captures(str(tmp_path), {}), pprof.target, load(ProcessRow, row))
    assert pprof.paths == paths


@pytest.mark.parametrize(
    ("urls", "expected"),
    [
        ({"metrics_url": "http://h:9090"}, "http://h:9090/debug/pprof"),
        ({"metrics_url": "http://h:9090/m/metrics?a=/b"}, "http://h:9090/m/debug/pprof"),
        ({"pprof_url": "http://h:6060/debug/pprof/goroutine?debug=1"}, "http://h:6060/debug/pprof"),
        ({}, ""),
    ],
)
def test_profiles_come_only_from_the_given_host(urls, expected):
    assert resource_sampling.Target("m", **urls).profiles_url == expected


@pytest.mark.parametrize(("reason", "folders"), [("calls+containers", ["containers-1"]), ("calls", [])])
def test_a_worker_is_captured_only_for_containers(tmp_path, pprof, reason, folders):
    worker = resource_sampling.Target("worker-1", "worker", pid=os.getpid(), pprof_url=f"{pprof.url}/goroutine?debug=1")
    running = resource_sampling.Sampler([worker], str(tmp_path), 1.0, 5.0)
    (tmp_path / captures.REQUESTS_FILE).write_text(f"{reason} 0.1\n", encoding="ascii")
    running.tick(time.time(), pages=False)
    finish(running.captures)
    running.close()
    assert [path.parent.name for path in tmp_path.glob("captures/worker-1/*/goroutine-1.pb.gz")] == folders


def test_a_worker_has_rises():
    times, sizes = [float(second) for second in range(20)], [1 << 20] * 20
    series = ProcessSeries(
        times=times, identities=[(1, "a")] * 20, rss=sizes, private=sizes, cpu=times, open_files=[9] * 20
    )
    row = process_rows.row_from_samples(
        resource_sampling.Target("w", "worker"), series, {}, (None, None), {0.0: 30, 5.0: 90}
    )
    assert row["rises"] == {"goroutines": {"first": 30, "last": 90}}


def test_a_cpu_profile_that_another_one_prevents_is_no_error(tmp_path, pprof):
    pprof.status = 500
    captures.Captures(str(tmp_path), {}).take("manager-1", pprof.url, "calls", "cpu", 1)
    assert [path.name for path in tmp_path.rglob("*") if path.is_file()] == [captures.SHARED]


@pytest.mark.parametrize(("cpu", "paths"), [(5.0, []), (100.0, [f"profile?seconds={sampler.COST_PROFILE_SECONDS}"])])
def test_only_a_busy_process_is_profiled_after_the_run(tmp_path, pprof, cpu, paths):
    row = {"pid": os.getpid(), "ended": False, "cpu_share": {"value": cpu}}
    sampler._capture_suspects(captures.Captures(str(tmp_path), {}), pprof.target, load(ProcessRow, row))
    assert pprof.paths == paths
