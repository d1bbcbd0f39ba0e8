# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rounds in which one thing is large. They follow the small rounds of a default comparison."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Callable, Iterator

from ...module_utils.text.units import all_of
from ..compare import gate, sizes
from ..compare.thresholds import Threshold
from .record import SIDE_BY_SIDE, Series
from .round_runner import TRACES, RoundBatch
from .sides import RoundLoad

ROUNDS, CLOSE_CALL_ROUNDS = 3, 5  # for each size
_SECONDS = 15.0  # a whole number of the periods of v1.6.0's scheduler, heartbeats and metrics


class Size(t.NamedTuple):
    label: str
    load: RoundLoad


# The services and the nodes are the guide's targets. Its 10 000 containers are out of reach, because a heartbeat of
# v1.6.0 makes a commit for each container. The services have no containers, because the scheduler reads all
# containers for each service.
SIZES = {
    "services": Size("1000 services", RoundLoad(1000, 0, 2, running_seconds=_SECONDS)),
    "nodes": Size("100 nodes", RoundLoad(50, 3, 100, running_seconds=_SECONDS)),
    "containers": Size("1000 containers", RoundLoad(50, 20, 2, running_seconds=_SECONDS)),
}


@dataclasses.dataclass(frozen=True)
class LargeRounds:
    """The rounds of one size.

    If the new program aborts before a round has finished, nothing shows that the base would have lasted longer.
    The ``control`` round then runs the base on both sides.
    """

    name: str
    label: str
    batch: RoundBatch
    control: RoundBatch

    @classmethod
    def of(cls, series: Series) -> Iterator[LargeRounds]:
        """Yield the sizes of a comparison."""
        for name, (label, load) in SIZES.items():
            if name in series.sizes:
                control = RoundBatch(series.part(f"{name}-base", 1), load, only_base=True)
                yield cls(name, label, RoundBatch(series.part(name, ROUNDS), load), control)

    def results(self) -> sizes.SizeRounds:
        series, control = self.batch.series, self.control.series.results("base") + self.control.series.results("new")
        base, new = series.results("base"), series.results("new")
        return sizes.SizeRounds(self.name, self.label, base, new, control, series.folder / TRACES, not series.pending())

    def pending(self, threshold: Threshold) -> Iterator[tuple[RoundBatch, str, Callable[[], bool]]]:
        """Yield each batch that needs rounds, with its label and a function that says when to stop."""
        series = self.batch.series
        for rounds in (ROUNDS, CLOSE_CALL_ROUNDS):
            if series.runs < rounds and sizes.is_close_call(self.results().changes(threshold)):
                series.given_runs = rounds
            if series.pending() and not self.results().has_failure:
                yield self.batch, self.label, lambda: self.results().has_failure
        if self.results().needs_control:
            yield self.control, f"{self.label}, only the base", lambda: not self.results().needs_control


def due(series: Series) -> list[LargeRounds]:
    """Return the sizes that follow the finished small rounds. A build that is only slower may gain in them."""
    return [] if _is_broken(series) else list(LargeRounds.of(series))


def omissions(series: Series) -> Iterator[str]:
    """Yield why large clusters did not run, unless all did."""
    labels = [size.label for size in LargeRounds.of(series) if not size.batch.series.attempts]
    if series.sizes and not labels:
        return
    if series.method != SIDE_BY_SIDE:
        reason = "they need the programs to run side by side" + (f", and {series.reason}" if series.reason else "")
    elif series.sized_by:
        reason = f"you gave {all_of(series.sized_by)}"
    elif not series.sizes:
        reason = "the comparison was started without them"
    elif _is_broken(series):
        reason = "the new program fails in the small ones"
    else:
        reason = "the comparison stopped before them"
    which = f" with {all_of(labels)}" if len(labels) < len(series.sizes) else ""
    yield f"The large clusters{which} did not run, because {reason}."


def _is_broken(series: Series) -> bool:
    return gate.is_broken(series.results("base"), series.results("new"))
