# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Cleanup and churn against Warrens that treat the records of deleted services differently."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.module_utils.phases import cleanup, create, hold, leftovers, purge
from ansible_collections.warren.load.plugins.module_utils.phases.leftovers import Leftovers

from .conftest import RUN_ID
from .test_cleanup import OPTIONS, fill
from .test_hold import churned, options

pytestmark = pytest.mark.usefixtures("virtual_clock")


@pytest.fixture(autouse=True)
def _quick(monkeypatch):
    monkeypatch.setattr(purge, "SETTLE_TIME", 0.02)
    monkeypatch.setattr(cleanup.Cleanup, "_pause", lambda _self: 0.002)


def warren(cluster, orphans, every=5, share=1):
    """A reconciler that runs at ``every`` poll, and keeps, removes or stops every ``share``-th orphan."""

    def on_look(looks):
        if looks % every:
            return
        cluster.reconcile()
        for one in list(cluster.containers.values()):
            if one.service_id in cluster.services or int(one.id[1:]) % share:
                continue
            if orphans == "remove":
                del cluster.containers[one.id]
            elif orphans == "stop":
                one.desired_state = "shutdown"

    cluster.on_look = on_look


def counts(measured):
    return [measured[f"containers_{name}"] for name in ("left_behind", "purged", "removed_by_warren", "left")]


@pytest.mark.parametrize("every", [1, 5, 40])
@pytest.mark.parametrize(("orphans", "behind"), [("keep", 12), ("remove", 0), ("stop", 0)])
def test_only_records_that_outlast_the_reconciler_are_left_behind(run_phase, cluster, orphans, behind, every):
    fill(cluster)
    warren(cluster, orphans, every)
    assert counts(run_phase(cleanup, OPTIONS).measurements) == [behind, behind, 12 - behind, 0]


@pytest.mark.parametrize(("every", "canaries"), [(1, 0), (10, 1)])
def test_records_that_warren_removes_are_not_purged(run_phase, cluster, every, canaries):
    fill(cluster)
    warren(cluster, "remove", every)
    assert run_phase(cleanup, OPTIONS).measurements["writes"] == 4 + canaries


def test_a_warren_that_removes_some_is_blamed_for_the_rest(run_phase, cluster):
    fill(cluster)
    kept = sum(int(name[1:]) % 3 > 0 for name in cluster.containers)
    warren(cluster, "remove", share=3)
    assert counts(run_phase(cleanup, OPTIONS).measurements) == [kept, kept, 12 - kept, 0]


def test_a_canary_that_never_turns_does_not_hold_the_purge(run_phase, cluster, monkeypatch):
    monkeypatch.setattr(leftovers, "CANARY_TIMEOUT", 0.0)
    fill(cluster)
    run_phase(cleanup, OPTIONS, deadline=0.5)
    assert {one.actual_state for one in cluster.containers.values()} == {"failed"}


def test_the_cleanup_of_all_runs_does_not_wait_and_blames_nobody(run_phase, cluster):
    fill(cluster)
    measured = run_phase(cleanup, cleanup.Options(None, all_runs=True, interval=0.01), deadline=0.5).measurements
    assert {one.actual_state for one in cluster.containers.values()} == {"failed"}
    assert measured["containers_left_behind"] is None


def test_one_empty_list_does_not_make_services_vanish(run_phase, cluster, monkeypatch):
    run_phase(create, create.Options(RUN_ID, 2, 2, "registry.k8s.io/pause:3.9"))
    answer, wrong = cluster.answer, [True]
    for service in cluster.services.values():
        cluster.add_container(service)

    def once_empty(method):
        reply = answer(method)
        if method == "ListServices" and wrong and wrong.pop():
            reply.Clear()
        return reply

    monkeypatch.setattr(cluster, "answer", once_empty)
    warren(cluster, "keep")
    measured = run_phase(cleanup, OPTIONS).measurements
    assert (measured["services_vanished"], measured["orphans_found"], measured["containers_left_behind"]) == (0, 0, 2)


@pytest.mark.parametrize("purge", [True, False])
@pytest.mark.parametrize(("orphans", "behind"), [("keep", 6), ("remove", 0)])
def test_churn_counts_only_records_that_stay(run_phase, cluster, orphans, behind, purge):
    fill(cluster)
    warren(cluster, orphans, every=4)
    churn = run_phase(churned(2), options(churn=25, purge=purge)).measurements["churn"]
    assert (churn["records_left"], churn["records_purged"]) == (behind, behind if purge else 0)


def test_a_slow_reconciler_does_not_make_the_held_load_short(run_phase, cluster, monkeypatch):
    monkeypatch.setattr(hold, "GRACE_PERIOD", 0.2)
    fill(cluster)  # the reconciler takes longer than the hold
    measured = run_phase(hold, options(churn=25, seconds=0.8), deadline=1.0).measurements
    assert measured["short_looks"] == 0 < measured["looks"]


def listed(**states):
    made = (
        SimpleNamespace(id=name, service_id="s", desired_state=state, actual_state="pending")
        for name, state in states.items()
    )
    return {one.id: one for one in made}


@pytest.mark.parametrize(("state", "by_warren"), [("shutdown", {"early", "late"}), ("running", {"early"})])
def test_a_record_that_was_placed_between_the_last_poll_and_the_delete(state, by_warren):
    leftovers = Leftovers()
    leftovers.waiting = False
    leftovers.observe(listed(early="running"), {"s"})
    leftovers.record_delete()
    leftovers.observe(listed(early="shutdown", late=state), set())
    leftovers.to_purge()
    leftovers.observe(listed(early="shutdown", late="shutdown"), set())
    leftovers.observe({}, set())
    assert (leftovers.removed_by_warren, leftovers.left_behind) == (by_warren, 2 - len(by_warren))
