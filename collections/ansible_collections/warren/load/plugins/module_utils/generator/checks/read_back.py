# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take canaries through their scripts, and read each back after every write.

That finds a manager that answers before it commits, serves stale records, drops fields, or loses one of two writes
that overlap. The list must be right after the creates and after the changes. A call that hangs or times out has
failed, unless the leader changed.
"""

from __future__ import annotations

import asyncio
import dataclasses
import typing as t
from collections import Counter

from ...api import call_times
from ...api.errors import WarrenError, is_timeout, shows_election
from ...records.measurements.checks import Races, ReadBack, Replies
from ...records.record import ABSENT
from . import canaries, pairings, readings
from .canaries import Script
from .full_races import FullRaces
from .lifecycles import CREATE_SECONDS, Lifecycles
from .node_canaries import NodeCanaries

if t.TYPE_CHECKING:
    from collections.abc import Iterable

    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter

# With its data in memory, a manager that replies before it commits is caught by only about one read in ten.
CREATES, CREATES_ON_RUNNING_CLUSTER = 200, 20
LONG_LIST = 300
LONG_LIST_SECONDS = 90.0  # for the creates of a list that must have a certain length
LEADER_TIMEOUT = 10.0


@dataclasses.dataclass
class _Attempt:
    """The checks on one leader."""

    lifecycles: Lifecycles
    nodes: NodeCanaries | None
    full_races: FullRaces | None
    led_throughout: bool = False
    deposed: bool = False  # whether the manager led at first, but not at the end

    @property
    def deploys(self) -> bool:
        """Whether the build has deploys, unless it is known not to."""
        return self.full_races is None or self.full_races.deploys

    def wrong_replies(self) -> list[readings.WrongReply]:
        return self.lifecycles.readings.judged(led_throughout=self.led_throughout)

    async def run(self, scripts: list[Script], create_seconds: float) -> None:
        lifecycles, led_before = self.lifecycles, False
        try:
            led_before = await lifecycles.readings.reach_the_leader()
            await lifecycles.run(scripts, create_seconds)
            if self.nodes:
                await self.nodes.run()
            if self.full_races and not (lifecycles.readings.raced or lifecycles.readings.wrong):
                await self.full_races.run(len(scripts))
        except WarrenError as error:
            lifecycles.errors.append(error)
        try:
            self.led_throughout = led_before and await lifecycles.readings.reach_the_leader()
        except WarrenError as error:
            lifecycles.errors.append(error)
        self.deposed = led_before and not self.led_throughout


async def check(
    cluster: Cluster,
    run_id: str,
    reporter: Reporter,
    count: int,
    seed: int,
    *,
    own_cluster: bool = True,
    long_list: bool = False,
    full_races: bool = False,
) -> ReadBack:
    """Take up to ``count`` canaries through their scripts on the leader. With ``long_list``, all must be created.

    ``full_races`` adds those of full_races.py if the scripts have lost no write. They leave container records.
    If the leader changes meanwhile, stale replies prove nothing, so the check is repeated once.
    """
    attempts: list[_Attempt] = []
    removed = True
    while not attempts or (len(attempts) == 1 and attempts[0].deposed):
        with call_times.unmeasured():
            try:
                _name, leader = await cluster.leader(LEADER_TIMEOUT)
                leader_id = (await leader.call("GetClusterInfo")).leader_id
            except WarrenError as error:
                reporter.problems.append(f"no create was read back ({error})")
                break
            lifecycles = Lifecycles(cluster, leader, run_id, reporter, own_cluster=own_cluster)
            scripts = list(canaries.scripts(count, seed))
            nodes = NodeCanaries(leader, run_id, reporter) if own_cluster else None
            races = FullRaces(cluster, leader, lifecycles, reporter, seed) if full_races else None
            attempts.append(_Attempt(lifecycles, nodes, races))
            await attempts[-1].run(scripts, LONG_LIST_SECONDS if long_list else CREATE_SECONDS)
            await _count_timeouts(cluster, leader_id, lifecycles.errors)
        removed = await canaries.remove(cluster, run_id, reporter, lifecycles.undeleted())
    return _summary(attempts, count if long_list else 0, reporter, removed=removed)


async def _count_timeouts(cluster: Cluster, leader_id: str, errors: list[WarrenError]) -> None:
    """Hold the timeouts among ``errors`` against Warren, unless an error or a manager shows that the leader changed."""
    timeouts = list(filter(is_timeout, errors))
    if not timeouts or any(map(shows_election, errors)):
        return
    infos = await asyncio.gather(*map(cluster.info, cluster.managers), return_exceptions=True)
    if all(isinstance(info, BaseException) or info.leader_id == leader_id for info in infos):
        for error in timeouts:
            call_times.current().add_timeout(error)


def _summary(attempts: list[_Attempt], min_listed: int, reporter: Reporter, *, removed: bool) -> ReadBack:
    """Return the counts of the last attempt, with the wrong replies of all."""
    wrong = [reply for attempt in attempts for reply in attempt.wrong_replies()]
    answered = sum(attempt.lifecycles.readings.count for attempt in attempts)
    unjudged = sum(len(attempt.lifecycles.readings.wrong) for attempt in attempts) - len(wrong)
    counts: Counter[str] = Counter()
    races = Races()
    led_throughout = bool(attempts) and attempts[-1].led_throughout
    if attempts:
        last = attempts[-1].lifecycles
        counts = last.counts
        if counts["listed"] < min_listed:
            counts["lives"] = 0
        reporter.problems += _gaps(last, min_listed, led_throughout=led_throughout)
        races = _races(attempts[-1]) if led_throughout else Races()
    nodes = attempts[-1].nodes if led_throughout else None
    examples = readings.typical(wrong)
    for reply in examples:
        reporter.event(reply.event())
    return ReadBack(
        creates=counts["creates"],
        missed=counts["missed"],
        listed=counts["listed"],
        lives=counts["lives"],
        removed=removed,
        races=races,
        nodes=nodes.summary() if nodes else ABSENT,
        replies=Replies(
            answered=answered,
            checked=answered - unjudged,
            wrong=len(wrong) if answered > unjudged else None,
            lag_allowed=0.0 if led_throughout else None,
            examples=[reply.text() for reply in examples],
        ),
    )


def _gaps(lifecycles: Lifecycles, min_listed: int, *, led_throughout: bool) -> Iterable[str]:
    """Yield what the read-back could not check."""
    counts = lifecycles.counts
    cause = f" ({lifecycles.errors[0]})" if lifecycles.errors else ""
    if counts["listed"] < min_listed:
        yield f"the list had to have {min_listed} canaries, but only {counts['listed']} could be checked{cause}"
    elif counts["creates"] and not counts["lives"]:
        yield f"no canary was read back after each of its writes{cause}"
    elif cause and not counts["creates"]:
        yield f"no create was read back{cause}"
    stale = [reply for reply in lifecycles.readings.wrong if reply.contradiction.stale]
    if stale and not led_throughout:
        yield f"{stale[0].text()}; that is not judged, because a follower may have answered"


def _races(attempt: _Attempt) -> Races:
    lifecycles = attempt.lifecycles
    lost = {reply.service: reply for reply in lifecycles.readings.raced}.values()
    examples = [reply.race_example() for reply in lost]
    first_by_pairing = {pairings.name(write.kind for write in race.writes): race for race in reversed(examples)}
    by_pairing: Counter[str] = Counter()
    for rivals, count in lifecycles.races.items():
        by_pairing[pairings.name(change.kind for change in rivals)] += count
    deletes = sum(count for rivals, count in lifecycles.races.items() if pairings.REMOVE in rivals)
    needed = pairings.needed(deploys=attempt.deploys)
    return Races(
        updates=lifecycles.races.total() - deletes,
        deletes=deletes,
        pairings=dict(by_pairing),
        too_few=[name for name, count in needed.items() if by_pairing[name] < count],
        lost=len(lost),
        examples=list(first_by_pairing.values()),
    )
