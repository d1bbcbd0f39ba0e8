# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The parsers of ctr's output, on recordings of containerd 1.6, 1.7 and 2.x (fixtures/ctr)."""

from __future__ import annotations

import json
import re
import sys
from pathlib import Path

import pytest
import yaml

from ansible_collections.warren.load.plugins.module_utils.node import (
    commands,
    containerd,
    containerd_events,
    evidence,
    footprint,
)
from ansible_collections.warren.load.plugins.module_utils.unreadable import Tally
from ansible_collections.warren.load.plugins.modules.containers import clean

COLLECTION = Path(__file__).parents[5]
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
    monkeypatch.setattr(containerd, "ask", lambda _address, *words, **_options: recorded.get(" ".join(words), ""))
    return recorded


def watched(monkeypatch, stdout, stderr=""):
    """The lives and unreadable records that a watch makes of a ctr that prints this, and ends."""
    script = "import sys; print(sys.argv[1], end='', flush=True); print(sys.argv[2], end='', file=sys.stderr)"
    monkeypatch.setattr(containerd, "ctr_command", lambda *_words: [sys.executable, "-c", script, stdout, stderr])
    monkeypatch.setattr(containerd_events, "SETTLED", 600.0)
    lines: list[str] = []
    tally = Tally()
    containerd_events.Watch(lines.append)._follow("")
    return {life[0]: life[1:] for life in containerd_events.lives(lines, tally.add)["lives"]}, tally.rows()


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
    assert containerd.look("", 1.0, bad.append) == STATES
    assert bad == []
    assert containerd.doing("") == "1 download, 6 created, 2 running"
    assert containerd.missing("", ["127.0.0.1:5000/archived:latest", "other"]) == ["other"]
    monkeypatch.setattr(containerd, "SOCKETS", ("/",))
    monkeypatch.setattr(commands, "output", lambda _argv: ctr["containers list"])
    assert footprint._known_containers(Tally()) == 6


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
    found = containerd.look("", 1.0, bad.append)
    assert (found["runs"], found["killed"], len(bad)) == ("running", "stopped", 1)
    result = clean({"ids": ["runs"], "known": None, "orphans": False, "patience": 0}, check_mode=True)
    assert [(row["source"], row["count"]) for row in result["unreadable"]] == [(containerd.LISTS, 1)]
    assert evidence._container_counts() == {"unreadable": " ".join(bad[0].split())}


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
    assert containerd_events.event(line)[1:] == (containerd_events.UNREADABLE, "ctr events", line)


def test_events_that_ctr_drops_are_counted_and_its_other_messages_are_not(ctr, monkeypatch):
    dropped = 'time="2026-12-25T18:18:44Z" level=warning msg="cannot unmarshal an event from Any" error="not found"'
    lives, unreadable = watched(monkeypatch, ctr["events"], f"{dropped}\n{dropped}\nctr: rpc error: EOF\n")
    assert lives["killed"][2] == 137
    assert unreadable == [{"source": "ctr events", "process": "", "count": 2, "example": dropped}]


def test_times_keep_their_zone():
    same = ("2026-12-18T04:53:41.5Z", "2026-12-18T05:53:41.5+01:00", "2026-12-17 23:23:41.5 -0530 XST")
    assert {containerd_events.unix(text) for text in same} == {1797569621.5}
