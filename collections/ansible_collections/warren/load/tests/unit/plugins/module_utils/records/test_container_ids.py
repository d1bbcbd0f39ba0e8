# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from types import SimpleNamespace

from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.polling.record_watch import ContainerRecorder
from ansible_collections.warren.load.plugins.module_utils.node.calls.containers_call import ids_by_run
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.tests.support.journals import service_histories


def record(container, service):
    return SimpleNamespace(id=container, service_id=service, node_id="worker-1")


def test_a_journal_knows_every_container_once(tmp_path):
    folder = tmp_path / "20261123-120102-4f1a"
    folder.mkdir()
    for phase, seen in (("await", ["a"]), ("cleanup", ["a", "b"])):
        with Reporter(folder, phase, None) as reporter:
            if phase == "await":
                reporter.event(ev.CreateSent(service="first", replicas=2))
                reporter.event(ev.Created(service="first", id="s1"))
            roll = ContainerRecorder(reporter)
            for _look in range(2):
                roll.take([record(container, "s1") for container in seen])
            if phase == "cleanup":
                reporter.event(ev.DeleteSent(ids=["s1", "s2"]))
    events = list(journal.read(folder / "journal.jsonl"))
    times = {event["event"]: event["t"] for event in events}
    assert [event["of"] for event in events if event["event"] == "containers"] == [{"s1": ["a"]}, {"s1": ["b"]}]
    assert service_histories(events) == [
        {
            "id": "s1",
            "name": "first",
            "replicas": 2,
            "running": [],
            "sent": times["create"],
            "deleted": times["delete"],
            "ids": ["a", "b"],
        }
    ]
    (tmp_path / "sampler").mkdir()
    assert ids_by_run(str(tmp_path)) == {"20261123-120102-4f1a": ["a", "b"]}
    assert ids_by_run(str(tmp_path / "nowhere")) == {}
    folder.rename(tmp_path / "cleanup")
    assert ids_by_run(str(tmp_path)) == {"cleanup": ["a", "b"]}
