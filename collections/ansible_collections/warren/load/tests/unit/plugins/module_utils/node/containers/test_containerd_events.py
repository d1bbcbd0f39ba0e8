# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Container events, and the parsers of ctr's output on recordings of containerd 1.6, 1.7 and 2.x (fixtures/ctr)."""

from __future__ import annotations

import json
import queue
import re
import socket
import sys
import threading
from pathlib import Path

import pytest
import yaml

from ansible_collections.warren.load.plugins.module_utils.node.calls.containers_call import clean
from ansible_collections.warren.load.plugins.module_utils.node.containers import containerd, containerd_events
from ansible_collections.warren.load.plugins.module_utils.node.inspection import diagnostics, footprint
from ansible_collections.warren.load.plugins.module_utils.node.system import commands
from ansible_collections.warren.load.plugins.module_utils.records.unreadable import UnreadableTally

COLLECTION = Path(__file__).parents[6]
RECORDINGS = sorted((COLLECTION / "tests/unit/fixtures/ctr").glob("v*.json"))
STATES = dict.fromkeys(("killed", "done", "oom", "created"), "stopped") | dict.fromkeys(("runs", "paused"), "running")
HEAD = "2026-12-25 18:18:46.515432076 +0000 UTC warren /tasks/"
EXIT = {"container_id": "a", "id": "a", "exit_status": 137, "exited_at": {"seconds": 1798222726, "nanos": 500000000}}
WRONG: dict[str, list[object]] = {
    "exited_at": [None, 1798222726, [], {}, {"seconds": "1798222726"}, "yesterday"],
    "exit_status": ["137", None, True, 1.5],
    "container_id": [None, 7, "", "a,b"],
    "id": [None, 7, "", "a,b"],
}


@pytest.fixture(params=RECORDINGS, ids=lambda path: path.stem)
def ctr(request, monkeypatch):
    """What ctr prints, by command. A test may change it."""
    recorded = json.loads(request.param.read_text())
    monkeypatch.setattr(containerd, "run_ctr", lambda _address, *words, **_options: recorded.get(" ".join(words), ""))
    return recorded


def watched(monkeypatch, stdout, stderr=""):
    """The lives and unreadable records that a watch makes of a ctr that prints this, and ends."""
    script = "import sys; print(sys.argv[1], end='', flush=True); print(sys.argv[2], end='', file=sys.stderr)"
    monkeypatch.setattr(containerd, "ctr_command", lambda *_words: [sys.executable, "-c", script, stdout, stderr])
    monkeypatch.setattr(containerd_events, "SUBSCRIBE_DELAY", 600.0)
    if sys.platform != "linux":  # only Linux has prctl
        monkeypatch.setattr(containerd_events, "DIE_WITH_PARENT", "import os, sys; os.execv(sys.argv[1], sys.argv[1:])")
    lines: list[str] = []
    tally = UnreadableTally()
    containerd_events.EventRecorder(lines.append)._follow("")
    return {
        life[0]: list(life[1:]) for life in containerd_events.parse_lifetimes(lines, tally.add)["lives"]
    }, tally.rows()


def test_every_supported_series_is_recorded():
    assert [path.stem[:4] for path in RECORDINGS] == ["v1.6", "v1.7", "v2.2"]


def test_events(ctr, monkeypatch):
    lives, unreadable = watched(monkeypatch, ctr["events"])
    assert unreadable == []
    assert {name: (code, oom) for name, (_start, _end, code, oom) in lives.items()} == {
        "runs": (None, False),
        "paused": (None, False),
        "killed": (137, False),
        "done": (0, False),
        "oom": (137, True),
    }
    start, end, *_rest = lives["oom"]
    assert 1 < end - start < 60  # it sleeps for 2 s first


def test_lists(ctr, monkeypatch):
    bad: list[str] = []
    assert containerd.container_states("", 1.0, bad.append) == STATES
    assert bad == []
    assert containerd.describe_progress(containerd.progress("")) == "1 download, 6 created, 2 running"
    assert containerd.missing_images("", ["127.0.0.1:5000/archived:latest", "other"]) == ["other"]
    monkeypatch.setattr(containerd, "SOCKETS", ("/",))
    monkeypatch.setattr(commands, "output", lambda _argv: ctr["containers list"])
    assert footprint._known_containers(containerd.socket_path(), UnreadableTally()) == 6


def test_the_role_recognises_the_boot_line(ctr):
    tasks = "".join(path.read_text() for path in (COLLECTION / "roles/containerd/tasks").glob("*.yml"))
    (pattern,) = re.findall(r"ready_pattern: (.*)", tasks)
    assert re.search(yaml.safe_load(pattern), ctr["boot"])


@pytest.mark.parametrize(
    ("old", "new"), [("RUNNING", "RUNNING 2m"), ("RUNNING", "ASLEEP"), ("STATUS", "STATE"), ("runs ", "")]
)
def test_an_unreadable_task_is_reported_and_is_no_death(ctr, old, new):
    ctr["tasks list"] = ctr["tasks list"].replace(old, new)
    bad: list[str] = []
    found = containerd.container_states("", 1.0, bad.append)
    assert (found["runs"], found["killed"], len(bad)) == ("running", "stopped", 1)
    result = clean({"ids": ["runs"], "known": None, "orphans": False, "patience": 0}, check_mode=True)
    assert [(row["source"], row["count"]) for row in result["unreadable"]] == [(containerd.LIST_OUTPUT_LABEL, 1)]
    assert diagnostics._container_counts({containerd.socket_path()}) == {"unreadable": " ".join(bad[0].split())}


@pytest.mark.parametrize(
    "line",
    [
        *(f"{HEAD}exit {json.dumps(EXIT | {name: value})}" for name, values in WRONG.items() for value in values),
        *(f"{HEAD}exit {json.dumps({key: EXIT[key] for key in EXIT if key != name})}" for name in ("id", "exited_at")),
        f"{HEAD}exit {json.dumps(EXIT)[:-9]}",
        f"{HEAD}exit []",
        f"{HEAD}exit",
        f'{HEAD}start {{"containerId": "a"}}',
        'seconds:1798222726 warren /tasks/start {"container_id": "a"}',
        json.dumps({"topic": "/tasks/exit", "event": EXIT}),
    ],
)
def test_an_unreadable_event(line):
    assert containerd_events.parse_event_line(line)[1:] == (containerd_events.UNREADABLE, "ctr events", line)


def test_events_that_ctr_drops_are_counted_and_its_other_messages_are_not(ctr, monkeypatch):
    dropped = 'time="2026-12-25T18:18:44Z" level=warning msg="cannot unmarshal an event from Any" error="not found"'
    lives, unreadable = watched(monkeypatch, ctr["events"], f"{dropped}\n{dropped}\nctr: rpc error: EOF\n")
    assert lives["killed"][2] == 137
    assert unreadable == [{"source": "ctr events", "process": "", "count": 2, "example": dropped}]


def test_times_keep_their_zone():
    same = ("2026-12-18T04:53:41.5Z", "2026-12-18T05:53:41.5+01:00", "2026-12-17 23:23:41.5 -0530 XST")
    assert {containerd_events.parse_timestamp(text) for text in same} == {1797569621.5}


# As ctr 1.6.20 printed them.
STARTED = '2026-12-18 04:53:41.238883261 +0000 UTC warren /tasks/start {"container_id":"one","pid":68}'

EXITED = (
    '2026-12-18 04:53:41.433712393 +0000 UTC warren /tasks/exit {"container_id":"one","id":"%s","pid":68,'
    '"exit_status":137,"exited_at":"2026-12-18T04:53:41.433675634Z"}'
)


def test_events_become_lines():
    for line, when, told in (
        (STARTED, 1797569621.238883, ("start", "one", "")),
        (EXITED % "one", 1797569621.433675, ("exit", "one", "137")),
    ):
        found = containerd_events.parse_event_line(line)
        assert found[0] == pytest.approx(when, abs=1e-5)
        assert found[1:] == told
    for nothing in (EXITED % "exec-1", "", STARTED.replace("start", "create")):
        assert containerd_events.parse_event_line(nothing)[1:] == ("", "", "")
    assert (
        containerd_events.parse_timestamp("2026-12-18 04:53:41 +0000 UTC")
        == containerd_events.parse_timestamp("2026-12-18T04:53:41Z")
        == 1797569621.0
    )


def test_lines_become_lives():
    told = containerd_events.parse_lifetimes(
        [
            "10.0,answers,,\n",
            "12.0,seen,old,stopped\n",
            "12.0,seen,runs,running\n",
            "13.0,start,a,\n",
            "14.5,oom,a,\n",
            "14.6,exit,a,137\n",
            "14.7,exit,b,14.8,exit,b,1\n",  # a full disk took the end of a line
            "15.0,silent,,it has ended, and more\n",
            "17.0,answers,,\n",
            "19.0,silent,,gone\n",
            "20.0,exi",
        ]
    )
    assert told == {
        "since": 10.0,
        "until": None,
        "silent": [(15.0, 17.0, "it has ended, and more"), (19.0, None, "gone")],
        "lives": [
            ("old", None, 12.0, None, False),
            ("runs", None, None, None, False),
            ("a", 13.0, 14.6, 137, True),
        ],
    }


def test_a_containerd_that_is_not_there_is_silent_once(tmp_path, monkeypatch):
    monkeypatch.setattr(containerd_events, "RETRY_DELAY", 0.01)
    asked = threading.Semaphore(0)
    lines: list[str] = []

    def refuse(*_words):
        asked.release()
        raise containerd.ContainerdError("nobody listens")

    monkeypatch.setattr(containerd, "run_ctr", refuse)
    watch = containerd_events.EventRecorder(lines.append, str(tmp_path / "no.sock"))
    watch.start()
    for _time in range(3):
        assert asked.acquire(timeout=30)
    watch.close()
    watch.join(30)
    assert [line.partition(",")[2] for line in lines] == ["silent,,nobody listens\n"]


@pytest.mark.parametrize("order", [1, -1])
def test_a_container_that_was_listed_before_it_started_has_not_died(order):
    lines = ["12,seen,a,stopped", "12.5,start,a,"][::order]
    assert containerd_events.parse_lifetimes(lines)["lives"] == [("a", 12.5, None, None, False)]
    assert containerd_events.parse_lifetimes([*lines, "40,seen,a,stopped"])["lives"] == [("a", 12.5, 40.0, None, False)]


def test_a_watch_that_is_full_says_so(monkeypatch):
    monkeypatch.setattr(containerd_events, "MAX_EVENTS", 2)
    lines: list[str] = []
    watch = containerd_events.EventRecorder(lines.append)
    for when in (1.0, 2.0, 3.0):
        watch._write_event(when, "start", str(when), "")
    assert containerd_events.parse_lifetimes(lines)["until"] == 2.0


@pytest.mark.skipif(sys.platform != "linux", reason="needs Linux")
def test_a_containerd_that_hangs_is_silent_until_it_answers(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)  # the path of a socket must be short
    monkeypatch.setattr(containerd_events, "HANG_CHECK_INTERVAL", 0.001)
    monkeypatch.setattr(containerd, "CTR_TIMEOUT", 0.01)
    monkeypatch.setattr(containerd, "run_ctr", lambda *_words, **_options: "")
    monkeypatch.setattr(containerd, "ctr_command", lambda *_words: ["sleep", "600"])
    lines: queue.Queue[str] = queue.Queue()
    watch = containerd_events.EventRecorder(lambda line: lines.put(line.partition(",")[2]), "sock")
    with socket.socket(socket.AF_UNIX) as server:
        server.bind("sock")
        server.listen()
        watch.start()
        try:
            assert [lines.get(timeout=30), lines.get(timeout=30)] == ["answers,,\n", "silent,,it hangs\n"]
            monkeypatch.setattr(containerd, "is_hung", lambda _address: False)
            assert lines.get(timeout=30) == "answers,,\n"
        finally:
            watch.close()


@pytest.mark.parametrize("zero", ["0001-01-01T00:00:00Z", {"seconds": -62135596800}])
def test_an_exit_without_a_time_has_that_of_its_event(zero):
    found = containerd_events.parse_event_line(f"{HEAD}exit {json.dumps(EXIT | {'exited_at': zero})}")
    assert found == (pytest.approx(1798222726.515, abs=1e-3), "exit", "a", "137")
