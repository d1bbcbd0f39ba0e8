# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a sequence of polls says about convergence and availability, and how that is judged."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.phases.rollouts import (
    rolling_update,
    rollout,
    scale,
)
from ansible_collections.warren.load.plugins.module_utils.generator.phases.rollouts.convergence import (
    RolloutTarget,
    availability,
    time_to_converge,
)
from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives

from ..conftest import RUN_ID

SHIPPED = load_rows(built_in_objectives())
STATES = {
    "": ("running", "running"),
    "+": ("running", "pending"),
    "-": ("shutdown", "running"),
    ".": ("shutdown", "complete"),
    "!": ("running", "complete"),
    "?": ("shutdown", "failed"),
}


def records(poll):
    """From words such as ``a- X+``: an id, upper case for the new image, and a sign from STATES."""
    return [
        message("Container")(
            id=word[0],
            image="new" if word[0].isupper() else "old",
            desired_state=STATES[word[1:]][0],
            actual_state=STATES[word[1:]][1],
        )
        for word in poll.split()
    ]


def follow(first, *polls, replicas=None, image="new", gap=0.5):
    before = len(first.split())
    target = RolloutTarget("s", before, replicas or before, "" if replicas else image)
    target.start(records(first))
    for number, poll in enumerate(polls):
        target.update(records(poll), number * gap, (number + 1) * gap)
    return target


def verdicts(target):
    measured = {"rolling_update": availability([target])}
    rows = {row["id"]: row["verdict"] for row in judge(measured, {}, SHIPPED, scale="small")["judgements"]}
    return rows["update-available"], rows["update-one-by-one"]


@pytest.mark.parametrize(
    ("polls", "gap", "expected"),
    [
        (["a- b- c-", "X+ Y+ Z+", "X Y Z"], 0.5, ("fail", "fail")),
        (["a- b- c", "X Y c", "X Y Z+", "X Y Z"], 0.5, ("pass", "fail")),
        (["X+ b c", "X Y+ c", "X Y Z+", "X Y Z"], 0.5, ("pass", "pass")),
        (["X+ a b c", "X Y+ b c", "X Y Z+ c", "X Y Z"], 0.5, ("pass", "pass")),
        # No poll saw a gap, but none can rule it out.
        (["a b c", "X Y Z"], 0.5, ("inconclusive", "inconclusive")),
        (["X+ b c", "X Y+ c", "X Y Z+", "X Y Z"], 5.0, ("pass", "inconclusive")),
        (["a b c", "a b c"], 0.5, ("not judged", "not judged")),
    ],
)
def test_availability_is_judged_by_what_the_polls_can_prove(polls, gap, expected):
    assert verdicts(follow("a b c", *polls, gap=gap)) == expected


def test_times_have_the_polls_as_bounds():
    target = follow("a b", "a b", "a- b-", "X+ Y+", "X+ Y+", "X Y+", "X Y", "X Y")

    def ends(metric):
        return metric["low"], metric["high"]

    assert ends(time_to_converge([target], 3.5)) == (2.5, 3.0)
    assert ends(availability([target])["downtime"]) == (1.0, 2.0)
    stuck = time_to_converge([target, follow("a", "a")], 3.5)
    assert (stuck["value"], stuck["high"], stuck["at_least"]) == (3.5, None, True)


@pytest.mark.parametrize(
    ("polls", "replicas"),
    [(["a b c d"], 3), (["a b c d+"], 3), (["a b c", "a b! c"], 3), (["a b"], 1), (["x y"], None), (["X Y b"], None)],
)
def test_too_many_too_few_and_the_old_image_are_not_converged(polls, replicas):
    assert follow("a b", *polls, replicas=replicas).converged is None


@pytest.mark.parametrize(
    ("poll", "outdated"), [("x y", True), ("a b. X", True), ("a b", False), ("a b. X+", False), ("X Y", False)]
)
def test_a_service_is_outdated_if_the_update_reached_it_and_left_the_old_image(poll, outdated):
    assert follow("a b", poll).outdated == outdated


def test_a_service_is_outdated_if_every_order_to_stop_was_undone():
    assert follow("a b", "a- b-", "a b").outdated


def test_a_redeploy_of_the_same_image_needs_new_containers():
    assert follow("a b", "a b", image="old").converged is None
    assert follow("a b", "x y", image="old").converged


def test_only_what_the_request_explains_is_retired():
    assert follow("a b c", "a! b- c", "a. X+", "X Y Z").retired == {"b", "c"}
    assert follow("a b c", "a? b- c", replicas=1).retired == {"b"}
    assert len(follow("a b c", "a- b- c-", replicas=2).retired) == 1
    assert follow("a b", "a- b c d", replicas=3).retired == set()


@pytest.mark.parametrize(
    ("image", "after"),
    [("r.io/a:1", "r.io/a:1-next"), ("r.io/a:1-next", "r.io/a:1"), ("r.io:50/a@sha256:0", "r.io:50/a:latest-next")],
)
def test_a_made_up_tag_always_differs(image, after):
    assert rolling_update.Options(RUN_ID, retag=True).image_after(image) == after
    assert rolling_update.Options(RUN_ID).image_after(image) == image
    assert rolling_update.Options(RUN_ID, "r.io/b:2", retag=True).image_after(image) == "r.io/b:2"


def test_nothing_is_sent_unless_there_is_something_to_measure(cluster, run_phase):
    with pytest.raises(ValueError, match="has no services"):
        run_phase(scale, scale.Options(RUN_ID))
    service = cluster.add_service(f"wl-{RUN_ID}-0001", 1)
    with pytest.raises(ValueError, match="it sent no write, because 1 of 1 service"):
        run_phase(scale, scale.Options(RUN_ID), 0.2)
    cluster.add_container(service)
    with pytest.raises(ValueError, match="changes no service"):
        run_phase(scale, scale.Options(RUN_ID, "initial"))
    assert cluster.writes == []


@pytest.mark.parametrize(("pulling", "gave_up"), [(False, True), (True, False)])
def test_a_rollout_ends_at_a_standstill(cluster, run_phase, monkeypatch, pulling, gave_up):
    monkeypatch.setattr(rollout, "STANDSTILL", 0.05)
    service = cluster.add_service(f"wl-{RUN_ID}-0001", 1)
    cluster.add_container(service)
    cluster.on_look = lambda looks: pulling and looks == 2 and cluster.add_container(service, state="pending")
    ran = run_phase(scale, scale.Options(RUN_ID, "2", interval=0.01), 0.6)
    assert ("no container has changed" in ran.reporter.ended_early) == gave_up
