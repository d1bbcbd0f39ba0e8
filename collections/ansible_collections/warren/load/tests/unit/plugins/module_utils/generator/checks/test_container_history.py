# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The rule for excuses, on generated histories of faults, steps and container events."""

from __future__ import annotations

import itertools
import random
from collections import Counter

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.checks.invariants import check
from ansible_collections.warren.load.plugins.module_utils.generator.checks.placement import Spread
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.polling.record_watch import Changes
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.plugins.module_utils.records import journal

pytestmark = pytest.mark.usefixtures("virtual_clock")

NODES = [f"worker-{number}" for number in range(1, 5)]
REPLICATED, GLOBAL = ["a", "b", "c", "d"], "g"


class Story:
    """A Warren that does only what the run's actions cause, until ``misbehave`` makes it change one container more."""

    def __init__(self, reporter, seed):
        self.random, self.reporter, self.now = random.Random(seed), reporter, 100.0
        self.ids, self.records, self.edited, self.wrong = itertools.count(), {}, set(), []
        self.replicas = dict.fromkeys(REPLICATED, 3)
        self.changes = Changes(reporter)
        for name in (*REPLICATED, GLOBAL):
            self.write(
                "create", service=name, replicas=self.replicas.get(name, 4), mode="global" if name == GLOBAL else ""
            )
            self.write("created", service=name, id=name)
            for node in NODES if name == GLOBAL else self.random.choices(NODES, k=3):
                self.start(name, node)
        self.poll()

    def write(self, event, **fields):
        self.now += 1
        self.reporter.journal.write("step", ev.BY_TAG[event](t=self.now, **fields))

    def poll(self):
        self.now += 1
        self.changes.take(self.records.values(), self.now)

    def start(self, service, node):
        record = message("Container")(id=f"c{next(self.ids)}", service_id=service, service_name=service, node_id=node)
        record.desired_state = record.actual_state = "running"
        self.records[record.id] = record

    def stop(self, record):
        """End a container in one of the ways in which Warren's records show that."""
        how = self.random.choice(["failed", "shutdown", "deleted"])
        if how == "deleted":
            del self.records[record.id]
        elif how == "failed":
            record.actual_state = "failed"
        else:
            record.desired_state = "shutdown"

    def active(self):
        return [record for record in self.records.values() if record.desired_state == record.actual_state == "running"]

    def misbehave(self, chance, spared=None):
        """Perhaps change one container, though nothing that the run did concerns it. Each service suffers once."""
        taken = {*self.edited, *(service for service, _how in self.wrong)}
        others = [record for record in self.active() if record.service_id not in taken and record.node_id != spared]
        if not others or self.random.random() >= chance:
            return
        victim = self.random.choice(others)
        how = self.random.choice(["restart", "extra"] if victim.service_id == GLOBAL else ["restart", "extra", "move"])
        self.wrong.append((victim.service_id, how))
        if how == "move":
            victim.node_id = self.random.choice([node for node in NODES if node not in (victim.node_id, spared)])
        else:
            self.start(victim.service_id, victim.node_id)
            self.poll()
            self.stop(victim if how == "restart" else self.active()[-1])
        self.poll()

    def worker_fault(self, chance):
        node, since = self.random.choice(NODES), self.now + 0.5
        lost = [record for record in self.active() if record.node_id == node and self.random.random() < 0.8]
        for record in lost:
            self.stop(record)
        self.poll()
        self.misbehave(chance, spared=node)
        for record in (record for record in lost if record.service_id != GLOBAL):
            self.start(record.service_id, self.random.choice([other for other in NODES if other != node]))
        self.poll()
        back, self.now = self.now, self.now + 1
        if any(record.service_id == GLOBAL for record in lost):
            self.start(GLOBAL, node)
        self.poll()
        self.write("hit", node=node, since=since, back=back, until=self.now)

    def manager_fault(self, chance):
        since = self.now
        self.misbehave(chance)
        self.write("hit", node="manager-1", since=since, back=None, until=self.now)

    def task(self, chance):
        clean = [name for name in REPLICATED if name not in dict(self.wrong)]
        since, changed = self.now + 0.5, self.random.sample(clean, self.random.randint(0, min(1, len(clean))))
        self.edited.update(changed)
        for record in [record for record in self.active() if record.service_id in changed]:
            self.stop(record)
            self.start(record.service_id, self.random.choice(NODES))
        self.poll()
        self.misbehave(chance)
        self.write("edited", since=since, ids=changed)

    def scale(self, _chance):
        name = self.random.choice(REPLICATED)
        change = self.random.choice([1, -1] if self.replicas[name] > 1 else [1])
        self.replicas[name] += change
        self.write("rollout", replicas={name: self.replicas[name]})
        if change > 0:
            self.start(name, self.random.choice(NODES))
        else:
            self.stop(retired := next(record for record in self.active() if record.service_id == name))
            self.write("retired", of={name: [retired.id]})
        self.poll()
        self.write("rolled-out", converged=[name])

    def tell(self, chance):
        for _action in range(6):
            self.random.choice([self.worker_fault, self.manager_fault, self.task, self.scale])(chance)
            self.misbehave(chance)
        nodes = [message("Node")(id=name, role="worker", status="ready") for name in NODES]
        spread = Spread.of([GLOBAL], nodes, self.records.values())
        counts = Counter(record.service_id for record in self.active())
        return check(journal.read(self.reporter.journal.path), counts, self.now + 1, spread)


@pytest.mark.parametrize("chance", [0.0, 0.2])
def test_exactly_the_changes_that_the_run_did_not_cause_are_counted(tmp_path, chance):
    seen = Counter()
    for seed in range(150):
        (folder := tmp_path / str(seed)).mkdir()
        with Reporter(folder, "step", None) as reporter:
            story = Story(reporter, seed)
            found = story.tell(chance)
        kinds = Counter(how for _service, how in story.wrong)
        assert (found["containers_changed"], found["containers_moved"]) == (kinds.total(), kinds["move"]), seed
        seen += kinds
    assert seen.keys() == ({"restart", "extra", "move"} if chance else set())


def test_a_container_on_the_hit_worker_is_replaced_only_once(tmp_path):
    with Reporter(tmp_path, "step", None) as reporter:
        story = Story(reporter, 0)
        first = story.active()[0]
        node, since = first.node_id, story.now
        for _again in range(2):
            story.stop(story.active()[-1] if _again else first)
            story.start(first.service_id, node)
            story.poll()
        story.write("hit", node=node, since=since, back=since + 0.5, until=story.now)
    assert check(journal.read(tmp_path / "journal.jsonl"), {}, story.now)["containers_changed"] == 1
