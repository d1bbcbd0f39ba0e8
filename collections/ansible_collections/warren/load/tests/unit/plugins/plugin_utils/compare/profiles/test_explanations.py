# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which gains can account for a change."""

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.compare.changes import SLOWER, Change
from ansible_collections.warren.load.plugins.plugin_utils.compare.compared_measures import CATALOG
from ansible_collections.warren.load.plugins.plugin_utils.compare.profiles.explanations import causes
from ansible_collections.warren.load.plugins.plugin_utils.compare.profiles.profile_gains import Gain
from ansible_collections.warren.load.plugins.plugin_utils.compare.reports import change_text
from ansible_collections.warren.load.plugins.plugin_utils.compare.reports.cause_blocks import merged

MEASURES = {measure.id: measure for measure in CATALOG}
MB = 2**20


def loss(name, base, new):
    return Change(MEASURES[name], [base] * 3, [new] * 3, SLOWER, 5, 100 * (new / base - 1))


def gain(kind="CPU", process="managers", function="f", share=0.0, **amounts):
    return Gain(kind, process, function, f"{function} has more {kind}.", share, **amounts)


@pytest.mark.parametrize(
    ("change", "enough", "too_little"),
    [
        (loss("create-p50", 3, 4), *(gain(method="CreateService", ms_per_call=ms) for ms in (0.4, 0.3))),
        (loss("create-p50", 3, 4), *(gain(method=rpc, timed=True, ms_per_call=1) for rpc in ("CreateService", "Get"))),
        (loss("api-latency-p50", 1, 2), *(gain(method="Get", timed=timed, ms_per_call=1) for timed in (True, False))),
        (loss("heartbeat-p99", 24, 174), *(gain(method="Heartbeat", ms_per_call=ms) for ms in (0.6, 0.4))),
        (loss("slowest-call", 10, 160), *(gain(method="Get", timed=True, ms_per_call=ms) for ms in (0.6, 0.4))),
        (loss("highest-rate", 1000, 500), *(gain(method="Get", timed=True, ms_per_call=ms) for ms in (0.4, 0.3))),
        (loss("scheduling-work", 0.1, 0.2), gain(ms_per_second=200), gain(method="Get", timed=True, ms_per_call=90)),
        (loss("manager-cpu", 20, 30), gain(share=0.15), gain(share=0.12)),
        (loss("manager-cpu", 20, 30), gain(share=0.4), gain("allocations", share=0.4)),
        (loss("worker-cpu", 20, 30), gain(process="workers", share=0.4), gain(share=0.4)),
        (loss("allocated-per-call", 20, 30), gain("allocations", share=0.4), gain(share=0.4)),
        (loss("manager-memory", 60, 70), gain("heap", held=4 * MB), gain("heap", share=0.5, held=MB)),
    ],
    ids=lambda value: value.measure.id if isinstance(value, Change) else "",
)
def test_a_cause_accounts_for_a_third_of_the_loss(change, enough, too_little):
    assert causes(change, [too_little, enough]) == [enough]


@pytest.mark.parametrize("name", ["delete-p50", "heartbeat-p99", "slowest-call", "highest-rate"])
@pytest.mark.parametrize("method", [None, "CreateService"], ids=["background", "another RPC"])
def test_other_work_explains_no_call(name, method):
    assert causes(loss(name, 2.32, 2.49), [gain(method=method, ms_per_call=0.17, ms_per_second=70)]) == []


def test_a_cause_is_not_several_times_its_effect():
    gains = [gain(method="DeleteService", ms_per_call=ms) for ms in (0.49, 0.3)]
    assert causes(loss("delete-p50", 2.32, 2.49), gains) == gains[1:]


def test_no_profile_explains_a_log():
    (block,) = change_text.moved([loss("manager-log", 1, 9)], SLOWER, [gain(share=1)], "", change_text.NO_CAUSE)
    assert (block.evidence, block.cause) == ([], None)


def test_the_cause_of_another_loss_is_shown_with_that_loss():
    changes = [loss("create-p50", 3, 9), loss("manager-cpu", 20, 30)]
    (block,) = change_text.moved(changes, SLOWER, [gain(share=0.4, ms_per_second=100)], "", change_text.NO_CAUSE)
    assert block.brief == "Create p50 is 3.0 times as high"
    assert block.evidence == [change_text.NO_CAUSE.reason, "Manager CPU: f has more CPU."]


def test_a_size_with_a_known_cause_keeps_its_other_losses():
    changes, gains = (
        [loss("create-p50", 3, 4), loss("manager-memory", 50, 60)],
        [gain(method="CreateService", ms_per_call=1)],
    )
    small, large = change_text.moved(changes[:1], SLOWER, gains), change_text.moved(changes, SLOWER, gains, "100 nodes")
    (block,) = merged(small + large)
    assert block.effects == [
        "With 100 nodes, Create p50 rose by 33 %, in the same function. Also worse: Manager memory +20 %."
    ]


def test_a_cause_of_two_losses_needs_no_label():
    changes = [loss("create-p50", 3, 4), loss("allocated-per-call", 20, 30)]
    gains = [gain("allocations", share=0.4), gain(method="CreateService", ms_per_call=1)]
    (block,) = change_text.moved(changes, SLOWER, gains)
    assert block.evidence == ["f has more CPU.", "f has more allocations."]
