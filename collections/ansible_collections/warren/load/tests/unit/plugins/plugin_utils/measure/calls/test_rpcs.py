# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which failed calls count as refused."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.call_times import CallTimes
from ansible_collections.warren.load.plugins.module_utils.api.errors import ErrorText, facts_of, from_message
from ansible_collections.warren.load.plugins.module_utils.generator.timing.calling import describe
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.module_utils.records.step import StepRecord
from ansible_collections.warren.load.plugins.plugin_utils.measure.calls.replies import reply_totals
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold
from ansible_collections.warren.load.tests.support.observations import observations_of


def refused(text, **seen):
    times = CallTimes()
    error = from_message(text) or TimeoutError()
    times.add_many("Heartbeat", [1.0], {ErrorText("any wording", facts_of(describe(error))): 5}, judged=False)
    found = fold([], {}, {}, observations_of(hollow={"rpcs": times.counts()}, **seen))
    return found["measurements"]["rpcs"]["refused"]["value"]


@pytest.mark.parametrize(
    "text", ["oops (INTERNAL)", "try later (UNAVAILABLE)", "busy (RESOURCE_EXHAUSTED)", "no (UNKNOWN)"]
)
def test_an_error_from_a_handler_is_a_refusal(text):
    assert refused(text) == 5


@pytest.mark.parametrize(
    "text",
    [
        "Socket closed (UNAVAILABLE)",
        "recvmsg:Connection reset by peer (UNAVAILABLE)",
        "ping timeout (UNAVAILABLE)",
        "Cancelling all calls (UNAVAILABLE)",
        "the server closed the connection (NO_ERROR) (UNAVAILABLE)",
        "Received RST_STREAM with error code 2 (INTERNAL)",
        "Received RST_STREAM with error code 11 (ENHANCE_YOUR_CALM) (RESOURCE_EXHAUSTED)",
        "Deadline Exceeded (DEADLINE_EXCEEDED)",
        "not the leader, current leader is at: 10.0.0.1:7946 (UNKNOWN)",
        "failed to apply command: leadership lost while committing log (UNKNOWN)",
        "no leader elected yet (UNKNOWN)",
        "service not found (UNKNOWN)",
        "no text (TimeoutError)",
    ],
)
def test_transport_errors_and_leader_changes_are_no_refusals(text):
    assert refused(text) == 0


@pytest.mark.parametrize("seen", [{"fault_target": "manager"}, {"foreign": True}])
def test_unavailable_is_excused_by_a_fault_or_a_possible_proxy(seen):
    assert refused("try later (UNAVAILABLE)", **seen) == 0


def test_counts_of_an_earlier_release_are_judged_by_their_messages():
    stored = {"Heartbeat": {"failed": {"Heartbeat: oops (INTERNAL)": 2, "Heartbeat: Socket closed (UNAVAILABLE)": 1}}}
    assert fold([], {}, {}, observations_of(hollow={"rpcs": stored}))["measurements"]["rpcs"]["refused"]["value"] == 2


def test_a_method_that_was_never_called_has_no_row():
    counts = {"Heartbeat": {"failed": {"oops (INTERNAL)": 1}}, "ListServices": {}}
    rows = fold([], {}, {}, observations_of(hollow={"rpcs": counts}))["measurements"]["rpcs"]["rows"]
    assert [row["method"] for row in rows] == ["Heartbeat"]


def test_wrong_replies_to_polls_are_counted():
    totals = reply_totals([load(StepRecord, {"rpcs": {"ListContainers": {"wrong": {"a record came twice": 3}}}})])
    assert (totals["checked"], totals["wrong"]["value"], totals["examples"]) == (3, 3, ["a record came twice"])
