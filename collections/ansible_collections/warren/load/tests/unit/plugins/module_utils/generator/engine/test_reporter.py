# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import csv
import gzip
import json
import os
import signal
import subprocess
import sys
import time

from ansible_collections.warren.load.plugins.module_utils.generator.engine import samples
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.engine.status import Lease, Status, lease_text
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.plugins.module_utils.records import events as ev


class Clock:
    def __init__(self, now: float = 1000.0) -> None:
        self.now = now

    def __call__(self) -> float:
        return self.now


def status_of(folder):
    return json.loads((folder / "status.json").read_text())


def test_status_is_whole_and_not_written_more_than_twice_a_second(tmp_path):
    clock = Clock()
    status = Status(tmp_path, "create", clock)
    status.update(1, 50, "services", "first")
    clock.now += 0.4
    status.update(2, 50, "services", "too soon")
    assert status_of(tmp_path) == {
        "phase": "create",
        "done": 1,
        "total": 50,
        "unit": "services",
        "text": "first",
        "started": 1000.0,
        "updated": 1000.0,
        "pid": os.getpid(),
        "pid_start": process_table.start_time(os.getpid()),
    }
    status.update(3, 50, "services", "at once", now=True)
    assert status_of(tmp_path)["text"] == "at once"
    clock.now += 0.6
    status.update(4, 50, "services", "later")
    assert status_of(tmp_path)["done"] == 4
    assert os.listdir(tmp_path) == ["status.json"]


def test_status_on_a_folder_that_is_gone_ends_nothing(tmp_path):
    Status(tmp_path / "gone", "create").update(1, 2, "services", "text")


def test_the_deadline_ends_a_phase(tmp_path):
    clock = Clock()
    lease = Lease(tmp_path, 10.0, clock)
    assert lease.ended() is None
    assert lease.time_left() == 10.0
    clock.now += 10.0
    assert "deadline of 10 s" in str(lease.ended())
    assert Lease(tmp_path, None, clock).time_left() == float("inf")


def held_lease(tmp_path, text=""):
    (tmp_path / "lease").write_text(text)
    clock = Clock()
    return Lease(tmp_path, None, clock), clock


def test_a_lease_that_is_renewed_holds_and_one_that_is_not_ends_the_phase(tmp_path):
    """Whatever the machine's clock says: it is set back and forth by an hour meanwhile."""
    lease, clock = held_lease(tmp_path)
    for stamp in (5000, 8600, 1400):
        os.utime(tmp_path / "lease", (stamp, stamp))
        clock.now += 1
        assert lease.ended() is None
        clock.now += 89
        assert lease.ended() is None
    clock.now += 2
    assert "not been renewed for 91 s" in str(lease.ended())
    os.utime(tmp_path / "lease", (9000, 9000))
    clock.now += 2
    assert lease.ended() is not None  # once lost, lost


def test_on_one_machine_the_process_that_waits_counts(tmp_path):
    """One that is suspended renews nothing, and wants its result all the same; one that has ended is seen at once."""
    waiting = subprocess.Popen(["sleep", "600"])
    try:
        lease, clock = held_lease(tmp_path, lease_text(waiting.pid))
        waiting.send_signal(signal.SIGSTOP)
        clock.now += 3600
        assert lease.ended() is None
    finally:
        waiting.kill()
        waiting.wait()
    clock.now += 1
    assert lease.ended() == "ansible-playbook has ended"


def test_a_lease_that_vanishes_ends_the_phase_and_one_that_never_was_does_not(tmp_path):
    lease, clock = held_lease(tmp_path)
    (tmp_path / "lease").unlink()
    clock.now += 2
    assert "gone" in str(lease.ended())
    never = Lease(tmp_path, None, clock)
    clock.now += 100
    assert never.ended() is None


def test_a_lease_taken_away_before_the_engine_came_ends_it_at_the_first_look(tmp_path):
    (tmp_path / "lease").symlink_to(tmp_path / "lease.taken/nowhere")
    assert "gone" in str(Lease(tmp_path, None, Clock()).ended())


def test_samples_are_in_their_file_at_once_and_compressed_in_the_end(tmp_path):
    table = samples.SampleTable(tmp_path / "s.csv", ("a", "b"))
    table.append(samples.lines([(0.1234567, "x,y"), (2.0, "")]))
    assert (tmp_path / "s.csv").read_text() == 'a,b\n0.123457,"x,y"\n2.000000,\n'
    table.close()
    with gzip.open(tmp_path / "s.csv.gz", "rt") as file:
        assert list(csv.reader(file)) == [["a", "b"], ["0.123457", "x,y"], ["2.000000", ""]]
    assert os.listdir(tmp_path) == ["s.csv.gz"]
    samples.SampleTable(tmp_path / "s.csv", ("a", "b"))  # of the same phase, done again after its run was killed
    assert os.listdir(tmp_path) == ["s.csv"]
    lost = samples.SampleTable(tmp_path / "no" / "s.csv", ("a",))
    lost.append("1\n")
    lost.close()
    assert "could not be written" in lost.error


def test_a_killed_engine_leaves_its_calls_but_those_of_the_last_moment(tmp_path):
    """Each with its time of day, so that it can be laid beside a log line."""
    program = f"""
import asyncio
from ansible_collections.warren.load.plugins.module_utils.generator.engine import calls, loop, samples
async def call(index):
    print(index, flush=True)
    if index == 7:
        raise ValueError("refused, twice")
async def main(stop):
    table = samples.SampleTable({str(tmp_path / "s.csv")!r}, calls.COLUMNS + ("method",))
    keep = samples.calls_into(table, lambda index: "M")
    await calls.open_loop(call, [index / 100 for index in range(100_000)], keep=keep)
loop.run(main)
"""
    began = time.time()
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}
    argv = [sys.executable, "-c", program]
    with subprocess.Popen(argv, env=environment, stdout=subprocess.PIPE, text=True) as engine:
        for line in engine.stdout:
            if int(line) == 150:
                break
        engine.kill()
        killed = time.time()
        made = 151 + len(engine.stdout.readlines())
    with (tmp_path / "s.csv").open(newline="") as file:
        rows = list(csv.DictReader(file))
    assert made - 100 <= len(rows) <= made  # a second of them, and a machine may be busy
    assert [row["error"] for row in rows[6:9]] == ["", "refused, twice", ""]
    moments = [float(row["origin_unix_s"]) + float(row["done_s"]) for row in rows]
    assert began < min(moments) < max(moments) < killed


def test_what_cannot_be_written_does_not_end_a_phase_but_fails_it(tmp_path):
    with Reporter(tmp_path / "gone", "latency", None) as reporter:
        reporter.event(ev.WorkersReady(ready=1))
        reporter.samples(("a",), [])
        reporter.progress(1, 2, "calls", "text")
        assert reporter.stopped() is None
    assert "samples" in reporter.ended_early
    assert reporter.ended_early.endswith(
        "(No such file or directory): free up space there, or set warren_load_state_dir"
    )
    with Reporter(tmp_path / "gone", "latency", None) as reporter:
        reporter.event(ev.WorkersReady(ready=1))
    assert "journal.jsonl could not be written (No such file or directory); 1 events" in reporter.ended_early
    with Reporter(tmp_path, "latency", 60.0) as reporter:
        reporter.event(ev.WorkersReady(ready=1))
        reporter.samples(("a",), [(1,)])
    assert reporter.ended_early is None
    assert json.loads((tmp_path / "journal.jsonl").read_text())["ready"] == 1
    assert (tmp_path / "latency-samples.csv.gz").exists()


def test_a_full_disk_ends_a_phase_that_watches_it(tmp_path, monkeypatch):
    monkeypatch.setattr(
        "ansible_collections.warren.load.plugins.module_utils.node.state.state_folder.FULL_MB", float("inf")
    )
    assert Lease(tmp_path, None).ended() is None
    lease = Lease(tmp_path, None)
    lease.needs_space = True
    assert (lease.ended(), lease.saw_full_disk) == ("the disk is full", True)
