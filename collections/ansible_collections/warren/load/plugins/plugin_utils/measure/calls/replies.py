# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Add up the reply checks of all steps into ``measurements.replies``."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from ....module_utils.records.figures import Figure
from ....module_utils.records.measurements.checks import Replies, RunReplies
from ....module_utils.records.record import ABSENT, NULL
from ....module_utils.records.shapes import load
from ....module_utils.records.step import StepRecord
from .final_checks import checks_in

MAX_EXAMPLES = 5


def reply_totals(records: Iterable[StepRecord]) -> RunReplies:
    """Count the checked and the wrong replies over all steps and rounds, if any step checked replies."""
    records = list(records)
    summaries = [summary for record in records for summary in (*_summaries(record.measurements), *_wrong_polls(record))]
    if not summaries:
        return RunReplies()
    answered = sum(summary.answered or 0 for summary in summaries)
    checked = sum(summary.checked or 0 for summary in summaries)
    examples = list(dict.fromkeys(text for summary in summaries for text in summary.examples))[:MAX_EXAMPLES]
    wrong = Figure(
        value=sum(summary.wrong or 0 for summary in summaries),
        unit="calls",
        low=None,
        high=None,
        n=checked,
        coverage=f"{checked} checked" if checked == answered else f"{checked} of {answered} checked",
        example=examples[0] if examples else ABSENT,
    )
    return RunReplies(
        answered=answered,
        checked=checked,
        wrong=wrong if checked else NULL,
        examples=examples,
        read_back=sum(result.read_back.lives or 0 for result in checks_in(records)) or ABSENT,
    )


def _wrong_polls(record: StepRecord) -> Iterator[Replies]:
    for counts in record.rpcs.values():
        for example, count in counts.wrong.items():
            yield Replies(answered=count, checked=count, wrong=count, examples=[example])


def _summaries(measurements: object) -> Iterator[Replies]:
    """Recursively yield each ``replies`` entry (a summary of validated replies) in a step's measurements."""
    for key, value in measurements.items() if isinstance(measurements, Mapping) else ():
        if key == "replies" and isinstance(value, dict):
            yield load(Replies, value)
        else:
            yield from _summaries(value)
