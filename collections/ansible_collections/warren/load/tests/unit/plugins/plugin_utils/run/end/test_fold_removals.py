# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A container that the run had to kill is not one that Warren stopped."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.measure.defects import observe
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold
from ansible_collections.warren.load.tests.support.observations import observations_of

REMOVAL = 200.0
BY_WARREN, BY_THE_RUN = REMOVAL - 5, REMOVAL + 0.5


def measure(end, *, retired=None, failing=False):
    """Fold a run with one container that ended at ``end``, and a probe's container that the run killed."""
    service = {"sent": 10.0, "deleted": 150.0, "ids": ["c"], "replicas": 1, "running": [], "failing": failing}
    services = [service, service | {"ids": ["probe", "another"], "probe": True, "failing": False}]
    lives = [["c", 95.0, end, 137, False], ["probe", 95.0, BY_THE_RUN, 137, False]]
    watch = {"since": 1.0, "until": None, "silent": [], "image_at_hand": True, "lives": lives}
    # A shim can outlive its process, so the removal may also find a container that Warren has stopped.
    removal = {"running": 2, "stopped": 0, "left": 0, "_running_at": {"c": REMOVAL, "probe": REMOVAL}}
    records = {"ran": {}, "came": {}, "ended": {}}
    seen = observations_of(
        samplers=[{"item": {"host": "w1"}, "containerd": watch}],
        removed=[{"item": {"host": "w1"}, **removal}],
        containers={"time": 149.0, "running": [], "services": services, "records": records},
        retired=retired or {},
    )
    return fold([], {}, {}, seen)["measurements"] | {"cleanup": {"fates": {"removed": 1}}}


@pytest.mark.parametrize(("end", "count"), [(BY_THE_RUN, 1), (BY_WARREN, 0)])
def test_a_container_that_outlives_its_record_is_an_orphan(end, count):
    assert observe(measure(end), {}, ())["orphans"].count == count


@pytest.mark.parametrize(("end", "count"), [(BY_THE_RUN, 1), (BY_WARREN, 0)])
def test_a_container_that_started_after_its_retirement_and_ran_on_is_an_early_stop(end, count):
    retired = {"c": {"node": "w1", "service": "web", "wanted_until": 90.0, "since": 100.0, "due": 130.0}}
    found = observe(measure(end, retired=retired), {}, ())
    assert found["early-stops"]["count"] == count
    assert found["orphans"]["state"] != "seen"


@pytest.mark.parametrize(("end", "exits"), [(BY_THE_RUN, 0), (120.0, 1)])
def test_a_killed_container_of_a_failing_service_did_not_exit(end, exits):
    assert measure(end, failing=True)["containers"]["exited"] == exits
