# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The replacements and leaked records of services that are expected to fail."""

from __future__ import annotations

import json

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.checks import failing_services
from ansible_collections.warren.load.plugins.module_utils.generator.checks.whole_history import WholeHistory
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases import await_containers, cleanup, create
from ansible_collections.warren.load.plugins.module_utils.generator.polling.record_watch import Changes
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.plugins.module_utils.records.run_names import failing_name
from ansible_collections.warren.load.plugins.plugin_utils.measure.calls.final_checks import describe_reply_limit
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.conftest import RUN_ID

NAME, IMAGE = failing_name(RUN_ID, 1), "registry.k8s.io/pause:3.9"
LIFE = 15  # seconds from one replacement to the next


def measure(folder, seconds, kept_for):
    """Poll one replica that fails every LIFE seconds. Warren keeps the nth record for ``kept_for(n)`` seconds."""
    with Reporter(folder, "hold", None) as reporter:
        reporter.event(ev.CreateSent(service=NAME, replicas=1))
        reporter.event(ev.Created(service=NAME, id="s1"))
        changes = Changes(reporter)
        for now in range(0, seconds + 1, 5):
            records = [
                message("Container")(
                    id=f"c{n:03d}",
                    service_id="s1",
                    service_name=NAME,
                    node_id="worker-1",
                    env={"A": "a" * 1000},
                    desired_state="running",
                    actual_state="running" if n == now // LIFE else "failed",
                )
                for n in range(now // LIFE + 1)
                if now <= (n + 1) * LIFE + kept_for(n)
            ]
            changes.take(records, now)
    return failing_services.measure(WholeHistory(journal.read(folder / "journal.jsonl")), records, seconds)


def test_records_that_stay_are_leaked(tmp_path):
    found = measure(tmp_path, 645, lambda n: 20 if n % 2 else 10_000)
    assert (found["replacements"]["value"], found["leaked"], found["leak_rate"]["value"]) == (4, 20, 2)
    # About 1.1 KB a record, twice a minute.
    assert found["reply_limit_in"]["value"] == pytest.approx(60 * (4 << 20) / 2200, rel=0.03)
    assert describe_reply_limit(found).startswith("In about 32 h, the records of worker-1 exceed 4 MiB")


@pytest.mark.parametrize("kept", [0, 25, 75, 300])
def test_records_that_are_kept_for_a_while_are_not_leaked(tmp_path, kept):
    found = measure(tmp_path, 900, lambda _n: kept)
    assert (found["leaked"], found["leak_rate"]["value"], found["reply_limit_in"]["value"]) == (0, 0, None)


def test_a_short_run_proves_nothing(tmp_path):
    found = measure(tmp_path, 55, lambda _n: 10_000)
    assert (found["ended"], found["leaked"], found["leak_rate"]["value"]) == (3, None, None)


def test_failing_containers_are_outside_the_wait_and_the_invariants_but_are_removed(run_phase, cluster):
    kinds = json.dumps([{"image": IMAGE, "replicas": 1}, {"image": IMAGE, "replicas": 1, "failing": True}])
    run_phase(create, create.Options(RUN_ID, 2, 1, IMAGE, kinds=kinds))
    healthy, failing = cluster.services.values()
    assert failing.name == failing_name(RUN_ID, 2)
    cluster.add_container(healthy, 0.0).image = healthy.image
    for _attempt in range(4):
        cluster.add_container(failing, 0.0, "failed")
    waited = run_phase(await_containers, await_containers.Options(RUN_ID, interval=0.02)).measurements
    assert (waited["settled"], waited["expected"], waited["records"]) == (True, 1, 1)
    cluster.on_look = lambda _looks: None if cluster.services else cluster.reconcile()
    found = run_phase(cleanup, cleanup.Options(RUN_ID, interval=0.01)).measurements
    assert (found["invariants"]["containers_changed"], found["failing"]["ended"]) == (0, 4)
    assert (cluster.services, cluster.containers) == ({}, {})
