# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the load's containers got the commands and environments of the services file."""

from __future__ import annotations

import json
import types

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.containers import container_specs
from ansible_collections.warren.load.plugins.module_utils.records.measurements.checks import DefectSigns
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.run_containers import RunContainers, ServiceRow
from ansible_collections.warren.load.plugins.module_utils.records.run_names import service_name
from ansible_collections.warren.load.plugins.plugin_utils.measure.defects import observe
from ansible_collections.warren.load.plugins.plugin_utils.run.load import own_commands
from ansible_collections.warren.load.tests.support.runs import FakeHost

KINDS = (
    {"image": "a", "replicas": 1, "command": ["serve", "s3cret"], "env": {"TOKEN": "t0ken"}},
    {"image": "a", "replicas": 1},
)


def a_run(kinds=KINDS, fixed=("commands",), step_settings=(), *, has_user_tasks=False):
    return types.SimpleNamespace(
        settings={"kinds": json.dumps(kinds), "judged_fixed": fixed, "endpoint": "", "container_hosts": ["edge"]},
        scenario={"steps": [{"settings": dict(step_settings)}]},
        state=types.SimpleNamespace(plan={"steps": []}, container_kinds={}),
        nodes=types.SimpleNamespace(hosts={}),
        has_user_tasks=has_user_tasks,
    )


@pytest.mark.parametrize(
    ("run", "hosts"),
    [
        (a_run(), ["edge"]),
        (a_run(fixed=()), []),
        (a_run(kinds=KINDS[1:]), []),
        (a_run(step_settings={"kinds": "[]"}), []),
        (a_run(has_user_tasks=True), []),
    ],
)
def test_hosts_are_asked_only_if_the_values_are_known_and_promised(run, hosts):
    assert own_commands.hosts_to_ask(run) == hosts


@pytest.mark.parametrize(
    ("process", "state"),
    [
        ({"args": ["serve", "s3cret"], "env": ["PATH=/bin", "TOKEN=t0ken"]}, "not tested"),
        ({"args": ["entrypoint", "serve", "s3cret"], "env": ["TOKEN=t0ken"]}, "not tested"),
        ({"args": ["entrypoint"], "env": ["TOKEN=t0ken"]}, "seen"),
        ({"args": ["serve", "s3cret"]}, "seen"),
        (None, "not tested"),
    ],
)
def test_a_container_is_compared_on_its_host(monkeypatch, tmp_path, process, state):
    for shim, spec in ((1, process), (2, {"args": ["entrypoint"]})):
        (tmp_path / f"{shim}/cwd").mkdir(parents=True)
        (tmp_path / f"{shim}/cwd/config.json").write_text(json.dumps({"process": spec}))
    monkeypatch.setattr(container_specs.process_table, "PROC", str(tmp_path))
    monkeypatch.setattr(container_specs.containers, "container_by_shim", lambda _table: {1: "own", 2: "plain"})
    run, host = a_run(), FakeHost()
    host.answers["_container_specs"] = lambda given: {
        "_matches": container_specs.matching_kinds(json.loads(given["kinds"]))
    }
    own_commands.compare(run, host, "edge")
    names = (service_name("20270101-000000-abcd", number) for number in (1, 2))
    services = [ServiceRow(name=name, ids=[key]) for name, key in zip(names, ("own", "plain"), strict=True)]
    signs = DefectSigns(commands=own_commands.counted(run, RunContainers(services=services)))
    assert observe(Measurements(defect_signs=signs), {}, ())["commands"].state == state
    assert "s3cret" not in str(run.state.container_kinds)
    assert signs.commands.compared == (process is not None)
