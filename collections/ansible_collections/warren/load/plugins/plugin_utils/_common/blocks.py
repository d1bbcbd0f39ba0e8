# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The building blocks of a report. Their text is plain and untrusted, so renderers escape it."""

from __future__ import annotations

import dataclasses


@dataclasses.dataclass(frozen=True)
class Fact:
    name: str
    """Leading spaces make it a detail of the fact above."""
    text: str
    style: str = ""
    """``warning``, ``mark``, or none."""
    aligned: bool = False
    """The name is padded to form a column, and takes no colon."""


@dataclasses.dataclass(frozen=True)
class Table:
    columns: tuple[str, ...]
    rows: tuple[tuple[str, ...], ...]
    """A row of one cell is a subheading."""
    widths: tuple[int, ...]
    """Of the right-aligned columns in a terminal; 0 for a left-aligned last column."""


@dataclasses.dataclass(frozen=True)
class Note:
    text: str
    style: str = ""
    """A level, ``dim``, or none."""


@dataclasses.dataclass(frozen=True)
class Section:
    id: str
    title: str
    facts: tuple[Fact, ...] = ()
    tables: tuple[Table, ...] = ()
    notes: tuple[Note, ...] = ()
