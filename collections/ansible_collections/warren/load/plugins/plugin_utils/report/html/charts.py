# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The charts of report.html as Plotly figures. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import typing as t

if t.TYPE_CHECKING:
    import os


class Table(t.NamedTuple):
    """The text alternative of a chart. Cells are plain text."""

    header: list[str]
    rows: list[list[str]]


@dataclasses.dataclass(frozen=True)
class Chart:
    """One chart. ``title`` and ``summary`` are plain text; ``figure`` is Plotly JSON, with its height in the layout."""

    id: str
    title: str
    summary: str
    figure: dict[str, t.Any]
    table: Table


def charts(document: dict[str, t.Any], folder: str | os.PathLike[str]) -> list[Chart]:
    """The charts for which the run in ``folder`` has data, in page order."""
    return []
