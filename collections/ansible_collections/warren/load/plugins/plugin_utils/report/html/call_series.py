# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a run's timed calls into the bins of its charts."""

from __future__ import annotations

import collections
import functools
import re
import typing as t
from collections.abc import Iterable, Iterator

from ....module_utils.api.errors import NotLeader, from_message
from ....module_utils.text.untrusted import MEGABYTE
from ...measure.calls.counted_times import three_digits
from ...results.stored_files import MAX_TEXT_LENGTH, Table
from .bins import LONGEST_RUN, CallBins, Occurrences, TimeAxis

COLUMNS = ("origin_unix_s", "intended_s", "sent_s", "done_s", "error", "status")
EXACT_BYTES = 16 * MEGABYTE  # if a run has more samples than this, their response times are rounded
MAX_ERRORS = 1000  # further texts are counted together
OTHER_ERRORS = "other errors"
_KIND_BY_COLUMN = {"manager": "polls", "attempts": "creates", "service_id": "deletes"}


class CallFile(t.NamedTuple):
    """The samples of one step. Those of the first release lack their origin, which ``origin`` then gives."""

    name: str
    table: Table
    origin: float
    run_start: float

    @property
    def kind(self) -> str:
        return next((kind for column, kind in _KIND_BY_COLUMN.items() if column in self.table.header), "reads")

    def calls(self, rows: Iterable[tuple[str, ...]]) -> Iterator[tuple[float, float, str]]:
        """Yield (planned send time, response time in ms, error) for the plausible ones of the file's ``rows``."""
        fallback_origin, run_start, is_poll = self.origin, self.run_start, self.kind == "polls"
        for origin, intended, sent, done, error, status in rows:
            try:
                due = float(intended or sent)
                time, took = float(origin or fallback_origin) - run_start + due, (float(done) - due) * 1e3
            except ValueError:
                continue
            if not 0 <= took < LONGEST_RUN * 1e3 or abs(time) > LONGEST_RUN:
                continue
            if not error or status in ("created", "found"):
                yield time, took, ""
            # Outage polls write to followers on purpose, so their "not the leader" errors are not failures.
            elif not (is_poll and _is_redirect(error)):
                yield time, took, error


@functools.lru_cache(maxsize=32)
def _is_redirect(error: str) -> bool:
    return isinstance(from_message(error), NotLeader)


def without_round(step: str) -> str:
    """Return a step's name without its round number."""
    return re.sub(r"-\d+$", "", step)


class Calls:
    """All timed calls. ``answered`` is by kind and name, and has the reads of each step under a name of their own."""

    def __init__(self, axis: TimeAxis, files: t.Sequence[CallFile]) -> None:
        self._axis = axis
        self.answered: dict[tuple[str, str], CallBins] = collections.defaultdict(lambda: CallBins(axis))
        self.failed = CallBins(axis)
        self.errors: dict[str, Occurrences] = collections.defaultdict(Occurrences)
        rounded = three_digits if sum(file.table.size for file in files) > EXACT_BYTES else float
        for file in files:
            step = without_round(re.sub(r"-(reads|deletes)$", "", file.name))
            add = self.answered[file.kind, f"reads ({step})" if file.kind == "reads" else file.kind].add
            for time, took, error in file.calls(file.table.rows(*COLUMNS)):
                if not error:
                    add(time, rounded(took))
                elif 0 <= time < axis.end:
                    self.failed.add(time, rounded(took))
                    has_room = error in self.errors or (len(self.errors) < MAX_ERRORS and len(error) <= MAX_TEXT_LENGTH)
                    self.errors[error if has_room else OTHER_ERRORS].add(time)

    def of(self, *kinds: str) -> CallBins:
        """Return the answered calls of some of the kinds "reads", "polls", "creates" and "deletes"."""
        return CallBins.merged(self._axis, (bins for (kind, _name), bins in self.answered.items() if kind in kinds))
