# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records that a parser could not read. Each is a gap in the evidence, unlike a record that is of no interest.

A parser reports them, a Tally counts them, and its rows go to ``unreadable`` in the measurements, where findings.py
names them. A number that depends on them is marked as incomplete, so it can fail but not pass.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.masking import masked

LONGEST = 240  # characters of an example


class Tally:
    """Counts unreadable records by source and process, and keeps the first of each as an example."""

    def __init__(self) -> None:
        self._rows: dict[tuple[str, str], dict[str, Any]] = {}

    def add(self, source: str, record: str, process: str = "", count: int = 1) -> None:
        """Count a record of ``source``, such as ``ctr events``. Without ``process`` it concerns the whole host."""
        if (source, process) not in self._rows:
            example = masked(untrusted.line(" ".join(record.split())))
            example = example if len(example) <= LONGEST else example[: LONGEST - 1] + "…"
            self._rows[source, process] = {"source": source, "process": process, "count": 0, "example": example}
        self._rows[source, process]["count"] += count

    def of(self, source: str) -> Callable[[str], None]:
        """A callback for the parser of one source."""
        return lambda record: self.add(source, record)

    def rows(self) -> list[dict[str, Any]]:
        """``{source, process, count, example}`` for each source that had unreadable records."""
        return list(self._rows.values())
