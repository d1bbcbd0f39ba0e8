# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import random

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import ABSENT
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.checks.defect_signs import commands, first_placement
from ansible_collections.warren.load.plugins.module_utils.generator.checks.whole_history import WholeHistory
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.run_names import service_name
from ansible_collections.warren.load.plugins.plugin_utils.measure.defects import observe
from ansible_collections.warren.load.tests.support.journals import events_of

RUN = "20261123-120102-4f1a"


def service(number, nodes, replicas=2, mode="replicated"):
    """Yield the events of a service whose containers came one after the other, on the given nodes."""
    name, common = service_name(RUN, number), {"phase": "create", "t": 10.0 * number}
    yield common | {"event": "create", "service": name, "replicas": replicas, "mode": mode}
    yield common | {"event": "created", "service": name, "id": f"s{number}", "attempts": 1}
    for at, node in enumerate(nodes, 10 * number):
        yield common | {"event": "containers", "at": at, "of": {f"s{number}": [f"c{at}"]}, "on": {node: [f"c{at}"]}}


@pytest.mark.parametrize(
    ("later", "counts"),
    [
        ([*service(2, "aa")], (2, 0, 4, 1)),
        pytest.param([*service(2, "ab"), *service(3, "aba", 3)], (3, 0, 7, 2), id="always from the first node"),
        ([*service(2, "bab", 3)], (2, 1, 5, 2)),
        ([*service(2, "bb"), *service(3, "aa")], (3, 2, 6, 2)),
        pytest.param([*service(2, "bb"), *service(3, "bb"), *service(4, "bb")], (4, 1, 8, 2), id="a lost node"),
        pytest.param([*service(2, "aabb")], (2, 0, 4, 1), id="a scale-up"),
        pytest.param([*service(2, "ab", mode="global")], (1, 0, 2, 1), id="global"),
        pytest.param(
            [{"event": "phase-begins", "phase": "recovery", "t": 15.0}, *service(2, "bb")], (1, 0, 2, 1), id="fault"
        ),
    ],
)
def test_only_the_first_replicas_show_the_placement(later, counts):
    found = first_placement(WholeHistory(events_of([*service(1, "aa"), *later])), [], {})["placement"]
    assert (found["services"], found["spread"], found["containers"], found["nodes"]) == counts


def placement_state(workers, sizes, choose):
    """Return the state after 50 services. ``choose`` takes the counts of the service's and of all replicas by node."""
    load, events = [0] * workers, []
    for number in range(1, 51):
        own, nodes = [0] * workers, []
        for _replica in range(sizes[number % len(sizes)]):
            nodes.append(node := choose(own, load))
            own[node] += 1
            load[node] += 1
        events += service(number, map(str, nodes), len(nodes))
    signs = first_placement(WholeHistory(events_of(events)), [], {})
    environment = {"workers_ready": workers, "reproduces": "placement"}
    return observe(Measurements(defect_signs=signs), environment, ())["placement"].state


@pytest.mark.parametrize("workers", [2, 3, 4, 10])
@pytest.mark.parametrize("sizes", [[2], [3], [2, 4], [1, 3], [9], [10]])
def test_starting_each_service_at_the_first_node_is_no_repair(workers, sizes):
    assert placement_state(workers, sizes, lambda own, _load: own.index(min(own))) != ABSENT


@pytest.mark.parametrize(("workers", "sizes"), [(2, [3]), (10, [3]), (10, [1, 1, 1, 3])])
def test_least_load_and_chance_are_repairs(workers, sizes):
    chance = random.Random(1)
    assert placement_state(workers, sizes, lambda _own, load: load.index(min(load))) == ABSENT
    assert placement_state(workers, sizes, lambda _own, _load: chance.randrange(workers)) == ABSENT


@pytest.mark.parametrize(
    ("resources", "foreign", "equal"),
    [
        ({}, {}, True),
        ({"cpu_cores": 8}, {"a": 9}, True),
        ({"cpu_cores": 2}, {}, False),
        ({"memory_bytes": 4}, {}, False),
        ({}, {"b": 9}, False),
    ],
)
def test_a_smaller_or_busier_worker_is_left_out(resources, foreign, equal):
    usual = {"cpu_cores": 4, "memory_bytes": 8}
    workers = [message("Node")(id="a", resources=usual), message("Node")(id="b", resources=usual | resources)]
    found = first_placement(WholeHistory(events_of([*service(1, "aa"), *service(2, "ab")])), workers, foreign)
    assert (found["first_replicas"], found["placement"]["unequal"]) == (
        ({"a": 3, "b": 1}, 0) if equal else ({"a": 3}, 1)
    )


@pytest.mark.parametrize(
    ("sent", "stored", "in_record", "dropped"),
    [([], [], [], 0), (["x"], [], [], 1), (["x"], ["x"], [], 0), (["x"], [], ["x"], 0)],
)
def test_a_command_is_dropped_if_no_reply_has_it(sent, stored, in_record, dropped):
    options = {"image": "i", "replicas": 1, "kinds": [{"image": "i", "replicas": 1, "command": sent}]}
    events = [{"event": "phase-begins", "phase": "create", "t": 0.0, "options": options}, *service(1, "a")]
    records = [message("Container")(service_id="s1", command=in_record)]
    found = commands(events_of(events), [message("Service")(id="s1", command=stored)], records)
    assert found == {"sent": len(sent), "dropped": dropped}
