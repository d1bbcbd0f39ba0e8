# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts the records that a parser could not read, because each one may hide something that the run should report.

Parsers report these records to a tally, whose rows are stored under ``unreadable`` in the measurements and reported as
findings. A value that depends on unreadable records is marked as incomplete, so it can fail but not pass.
"""

from __future__ import annotations

import typing as t
from collections.abc import Callable

from ..text import untrusted
from ..text.masking import masked
from .record import ABSENT, Record
from .shapes import Unit

MAX_EXAMPLE_LENGTH = 240  # maximum length of an example record, in characters


class Unreadable(Record):
    """The records of one source that could not be parsed. An empty ``process`` means the host."""

    count: t.Annotated[int, Unit("records")]
    source: str
    host: str = ABSENT
    process: str = ABSENT
    example: str = ABSENT

    def on(self, host: str) -> Unreadable:
        return self | Unreadable(source=self.source, count=self.count, host=host)


class UnreadableTally:
    """Counts unreadable records by source and process, and keeps the first of each as an example."""

    def __init__(self) -> None:
        self._rows: dict[tuple[str, str], Unreadable] = {}

    def add(self, source: str, record: str, process: str = "", count: int = 1) -> None:
        """Count an unreadable record from ``source``, such as ``ctr events``. An empty ``process`` means the host."""
        if (source, process) not in self._rows:
            example = masked(untrusted.sanitise_line(" ".join(record.split())))
            example = example if len(example) <= MAX_EXAMPLE_LENGTH else example[: MAX_EXAMPLE_LENGTH - 1] + "…"
            self._rows[source, process] = Unreadable(source=source, process=process, count=0, example=example)
        self._rows[source, process].count += count

    def callback_for(self, source: str) -> Callable[[str], None]:
        """Return a callback that a parser calls with each unreadable record from ``source``."""
        return lambda record: self.add(source, record)

    def rows(self) -> list[Unreadable]:
        """Return a row for each source that had unreadable records."""
        return list(self._rows.values())
