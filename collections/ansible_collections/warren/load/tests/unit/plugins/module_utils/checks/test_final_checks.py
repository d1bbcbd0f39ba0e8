# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks before the deletes, as the phases settle and cleanup run them."""

from __future__ import annotations

import asyncio

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import call_times
from ansible_collections.warren.load.plugins.module_utils.phases import cleanup, create, edits, settle
from ansible_collections.warren.load.tests.unit.plugins.module_utils.phases.conftest import RUN_ID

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
    service.updated_at.seconds += 5 * bool(change)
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
