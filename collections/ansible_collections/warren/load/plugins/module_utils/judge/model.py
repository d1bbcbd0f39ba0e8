# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of the judge: its input, an objective's judgement, and a run's verdict."""

from __future__ import annotations

import typing as t

from ..records.shapes import Doc

Verdict = t.Literal["pass", "fail", "inconclusive", "invalid", "not judged"]
"""The verdict on an objective."""
RunVerdict = t.Literal[Verdict, "error"]
"""A run gets ``error`` if no objective failed, but a phase did."""
Tree = dict[str, object]
"""The untyped JSON or YAML data of objectives and measurements."""


class ObjectiveKind(t.TypedDict, total=False):
    """What an objective's row says that it is. rows.py explains the keys. Only the judgement of a miss repeats them."""

    traits: t.Annotated[list[str], Doc("Only for a miss: the traits that its objective declares.")]
    topic: t.Annotated[str, Doc("Only for a miss: misses of one family are separate problems if their topics differ.")]
    rank: t.Annotated[int, Doc("Only for a miss: the highest rank leads among the misses of a family.")]
    scorecard: t.Annotated[dict[str, str], Doc("Only for a miss: the row of the scorecard that it fails, by part.")]


class Judgement(ObjectiveKind):
    """The verdict on one objective. The optional keys may be absent from results saved by older releases."""

    id: str
    label: str
    sentence: str
    junit_name: t.NotRequired[
        t.Annotated[str, Doc("The part of the JUnit case name that follows the id. Absent if it equals sentence.")]
    ]
    source: str
    statistic: str
    direction: str  # below, above or equal
    inclusive: bool
    value: float | None
    unit: str
    low: float | None
    high: float | None
    n: int | None
    effective: t.NotRequired[t.Annotated[int | None, Doc("The effective sample size.")]]
    at_least: t.NotRequired[
        t.Annotated[bool, Doc("Whether the value is only a lower bound, because calls failed or were never answered.")]
    ]
    shown: t.NotRequired[t.Annotated[str, Doc("The value with its interval and sample size, as the reports show it.")]]
    by: t.NotRequired[
        t.Annotated[str, Doc("Whether the verdict is based on the value alone or on its whole interval.")]
    ]
    largest: t.NotRequired[
        t.Annotated[float, Doc("The largest sample, if it decided a pass because the interval has no upper bound.")]
    ]
    level: str | None
    failing: t.NotRequired[
        t.Annotated[bool, Doc("Whether the value itself, ignoring its interval, is beyond the limit.")]
    ]
    verdict: Verdict
    limit: t.Annotated[float | None, Doc("the limit that decides between pass and fail")]
    limits: dict[str, float]
    marks: list[str]
    note: str
    advice: list[str]
    family: t.NotRequired[t.Annotated[str, Doc("The related objectives and findings share it.")]]
    objective: t.NotRequired[t.Annotated[str, Doc("The objective's own id, if id also names a step or an RPC.")]]
    step: t.NotRequired[
        t.Annotated[str, Doc("The key of the step that it judges, if that step is reported separately.")]
    ]
    folded: t.NotRequired[t.Annotated[bool, Doc("Whether the summary only counts it if it passed.")]]
    disabled: t.NotRequired[t.Annotated[bool, Doc("Whether the objectives file switched it off.")]]
    if_missed: t.NotRequired[t.Annotated[str, Doc("The wording of a miss, with the placeholders {value} and {limit}.")]]
    basis: t.NotRequired[t.Annotated[dict[str, str], Doc("The phrases that follow the value in shown, by name.")]]
    defect: t.NotRequired[
        t.Annotated[str, Doc("The id of the known defect, if this judges one that is listed as fixed.")]
    ]
    required: t.NotRequired[
        t.Annotated[
            bool,
            Doc(
                "True if the run cannot be green unless this objective is judged, "
                "for example because the user added it."
            ),
        ]
    ]
    incomplete: t.NotRequired[
        t.Annotated[bool, Doc("Whether the objective applies, but gaps in its data keep it from passing.")]
    ]
    partial: t.NotRequired[
        t.Annotated[bool, Doc("Whether it misses its limit on data with gaps, so the true value may be worse.")]
    ]
    exempt: t.NotRequired[
        t.Annotated[bool, Doc("Whether the objective was measured, but its limit does not apply, as to a capped rate.")]
    ]
    advisory: t.NotRequired[
        t.Annotated[Verdict, Doc("For an advisory objective, the verdict that it would get if it counted.")]
    ]


class Conclusion(t.TypedDict):
    """The verdict on a run."""

    verdict: RunVerdict
    green: t.Annotated[bool, Doc("Whether the objectives and phases allow exit code 0.")]
    counts: dict[Verdict, int]  # the number of objectives with each verdict
    summary: str


class JudgedRun(Conclusion):
    """The result of judging a run."""

    judgements: list[Judgement]


def as_dict(value: object) -> Tree:
    """Return the value if it is a dictionary, or else an empty one."""
    return value if isinstance(value, dict) else {}
