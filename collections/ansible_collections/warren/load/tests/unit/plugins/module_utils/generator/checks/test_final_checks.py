# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks before the deletes, as the phases settle and cleanup run them."""

from __future__ import annotations

import asyncio
import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases import (
    await_containers,
    cleanup,
    create,
    edits,
    settle,
)
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.conftest import RUN_ID

SETTLE = settle.Options(RUN_ID, 0.01, interval=0.01)


@pytest.fixture
def service(cluster, run_phase):
    run_phase(create, create.Options(RUN_ID, 1, 1, "one"))
    (service,) = cluster.services.values()
    cluster.add_container(service)
    return service


@pytest.mark.parametrize(
    ("change", "rewritten", "changed"),
    [("replicas", False, 0), ("replicas", True, 0), ("timestamp", False, 0), ("timestamp", True, 1), ("", False, 1)],
)
def test_a_users_step_excuses_only_a_service_that_it_changed(
    service, cluster, run_phase, tmp_path, change, rewritten, changed
):
    async def connect():
        return cluster

    def look(ended):
        asyncio.run(edits.run(connect, edits.Options(RUN_ID, str(tmp_path), "mine", ended, rewritten)))

    look(ended=False)
    service.replicas += change == "replicas"
    service.updated_at.seconds += 5 if change else 0
    look(ended=True)
    service.updated_at.seconds += 5  # a later step of the run updates it
    cluster.add_container(service)
    assert run_phase(settle, SETTLE).measurements["invariants"]["containers_changed"] == changed
    last = run_phase(cleanup, cleanup.Options(RUN_ID, claim_only=True))
    assert last.measurements["invariants"]["containers_changed"] == changed


@pytest.mark.parametrize(("field", "value"), [("image", "other"), ("env", {"KEY": "private"})])
@pytest.mark.parametrize(("updated_after", "wrong"), [(0, 1), (5, 0), (-5, 0)])
def test_a_container_must_match_a_service_that_was_not_updated(
    service, cluster, run_phase, field, value, updated_after, wrong
):
    service.MergeFrom(type(service)(**{field: value}))
    service.updated_at.CopyFrom(service.created_at)
    service.updated_at.seconds += updated_after
    with call_times.recording() as calls:
        run_phase(settle, SETTLE)
    defects = calls.counts()["ListContainers"]["wrong"]
    assert len(defects) == wrong
    assert all(field in text and "private" not in text for text in defects)


@pytest.mark.usefixtures("virtual_clock")
@pytest.mark.parametrize("state", ["failed", "complete"])
@pytest.mark.parametrize(
    ("killed", "replacements", "changed"),
    [(True, 1, 0), (True, 2, 1), (False, 1, 1)],
    ids=["killed and replaced", "replaced twice", "died by itself"],
)
def test_a_dead_record_is_no_extra_replica(run_phase, cluster, tmp_path, state, killed, replacements, changed):
    """The checks can come before Warren's reconciler has marked the dead container for shutdown."""
    run_phase(create, create.Options(RUN_ID, 1, 2, "registry.k8s.io/pause:3.9"))
    (service,) = cluster.services.values()
    dead, _other = (cluster.add_container(service, 0.0) for _replica in range(2))
    run_phase(await_containers, await_containers.Options(RUN_ID, interval=0.02))
    if killed:
        with Reporter(tmp_path, "kill_containers", None) as reporter:
            reporter.event(ev.Killed(since=time.time(), ids=[dead.id]))
    dead.actual_state = state
    for _replacement in range(replacements):
        cluster.add_container(service, 0.0)
    invariants = run_phase(cleanup, cleanup.Options(RUN_ID, claim_only=True)).measurements["invariants"]
    assert invariants["containers_changed"] == changed
