# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Add up the reply checks of all steps into ``measurements.replies``."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from ....module_utils.records.measurement import count_at, counts_at, texts_at, tree_at
from ....module_utils.records.step import StepRecord
from ...results.model import Measurements

MAX_EXAMPLES = 5


def reply_totals(records: Iterable[StepRecord]) -> Measurements:
    """Count the checked and the wrong replies over all steps and rounds. Return {} if no step checked replies."""
    records = list(records)
    read_back = sum(count_at(record, "measurements.read_back.lives") or 0 for record in records)
    summaries = [
        summary for record in records for summary in (*_summaries(record.get("measurements")), *_wrong_polls(record))
    ]
    if not summaries:
        return {}
    answered, checked, wrong_count = (
        sum(count_at(summary, key) or 0 for summary in summaries) for key in ("answered", "checked", "wrong")
    )
    distinct_examples = dict.fromkeys(text for summary in summaries for text in texts_at(summary, "examples"))
    examples = list(distinct_examples)[:MAX_EXAMPLES]
    coverage = f"{checked} checked" if checked == answered else f"{checked} of {answered} checked"
    wrong_figure = {
        "value": wrong_count,
        "unit": "calls",
        "low": None,
        "high": None,
        "n": checked,
        "coverage": coverage,
    }
    return {
        "answered": answered,
        "checked": checked,
        "wrong": (wrong_figure | ({"example": examples[0]} if examples else {})) if checked else None,
        "examples": examples,
        **({"read_back": read_back} if read_back else {}),
    }


def _wrong_polls(record: StepRecord) -> Iterator[Measurements]:
    for counts in tree_at(record, "rpcs").values():
        for example, count in counts_at(counts, "wrong").items():
            yield {"answered": count, "checked": count, "wrong": count, "examples": [example]}


def _summaries(measurements: object) -> Iterator[Measurements]:
    """Recursively yield each ``replies`` entry (a summary of validated replies) in a step's measurements."""
    for key, value in measurements.items() if isinstance(measurements, Mapping) else ():
        if key == "replies" and isinstance(value, dict):
            yield value
        else:
            yield from _summaries(value)
