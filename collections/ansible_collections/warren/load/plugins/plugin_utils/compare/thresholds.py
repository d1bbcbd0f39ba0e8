# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The option `threshold`: a tolerance for all measurements, and others for single ones."""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Collection, Iterator, Mapping

from ...module_utils.judge import row_defaults
from ...module_utils.text import untrusted
from ...module_utils.text.spelling import correction
from ..measure.measures import Measure
from ..results.results_error import ResultsError
from .compared_measures import CATALOG, derives_from

DEFAULT = 5.0  # percent
# Tail latencies are noisier than any useful tolerance, so only the confidence interval prevents false alarms.
TAIL_TOLERANCE = 50.0
_MIN = 0.5  # a value such as 0.05 was probably meant as 5 %
_MAX, MAX_NAMED = 1000, 100_000


@dataclasses.dataclass(frozen=True)
class Threshold:
    """The percentages by which measurements may get worse. ``named`` has the exceptions, by the id of a measure."""

    general: float = DEFAULT
    named: Mapping[str, float] = dataclasses.field(default_factory=dict)

    def __str__(self) -> str:
        """Return the value of the option."""
        general = [f"{self.general:g}"] if self.general != DEFAULT or not self.named else []
        return ",".join([*general, *(f"{name}:{percent:g}" for name, percent in self.named.items())])

    def usual(self, measure: Measure) -> float:
        """Return the tolerance that a measure has unless it is named."""
        return max(self.general, TAIL_TOLERANCE) if measure.tail else self.general

    def of(self, measure: Measure, factor: float = 1.0) -> float:
        """Return a measure's tolerance. ``factor`` allows for noise, so it does not multiply an accepted loss."""
        usual = self.usual(measure)
        own = self.named.get(measure.id, usual)
        return max(own, factor * min(own, usual))

    def check_names(self, own_ids: Collection[str] = (), *, per_step: bool = False) -> None:
        """Raise ResultsError unless each name is that of a built-in measurement, or one of ``own_ids``.

        With ``per_step``, a name may have the suffix of a step or an RPC.
        """
        measures = [measure.id for measure in CATALOG]
        known = [*measures, *row_defaults.built_in(), *own_ids]
        for name in self.named:
            if name in known or (per_step and derives_from(name, known)):
                continue
            meant = correction(name.lower(), measures) or correction(name.lower(), known)
            remedy = (
                f"did you mean {meant}?" if meant else "use an id of `changes` in summary.json, such as delete-p50."
            )
            raise ResultsError(f"threshold names {_quoted(name)}, which is no measurement: {remedy}")


def parse(raw: object) -> Threshold:
    """Parse a value such as ``5``, ``5%`` or ``5,delete-p50:20``, or YAML with the same items. Raises ResultsError."""
    percents: dict[str, float] = {}
    for item in _items(raw):
        name, _colon, text = map(str.strip, item.replace("=", ":").rpartition(":"))
        if name in percents:
            raise ResultsError(
                f"threshold has two values for {_quoted(name) if name else 'all measurements'}: keep one."
            )
        percents[name], highest = _number(text), MAX_NAMED if name else _MAX
        if not _MIN <= percents[name] <= highest:
            raise ResultsError(
                f"threshold has {_quoted(item)}: give a percentage from {_MIN} to {highest}, such as 5 for 5 %, or "
                "delete-p50:20 for one measurement."
            )
    return Threshold(percents.pop("", DEFAULT), percents)


def _items(raw: object) -> Iterator[str]:
    if isinstance(raw, Mapping):
        yield from (f"{name}:{percent}" for name, percent in raw.items())
    elif isinstance(raw, list | tuple):
        yield from (item for part in raw for item in _items(part))
    elif raw is not None:
        yield from filter(None, map(str.strip, str(raw).split(",")))


def _number(text: str) -> float:
    try:
        return float(text.removesuffix("%"))
    except ValueError:
        return math.nan


def _quoted(text: str) -> str:
    return repr(untrusted.sanitise_text(text)[:40])
