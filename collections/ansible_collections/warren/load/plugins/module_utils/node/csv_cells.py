# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Text as CSV cells that a spreadsheet does not take for formulas. PRIVATE to the collection.

Standard library only, Python 3.9 and newer: the sampler uses it.
"""

from __future__ import annotations

import re

# Apostrophes may come first, so that unguarded() can tell ours from those of the text.
_FORMULA = re.compile(r"'* *[=+\-@\t\r\n]")
_HARMLESS = re.compile(r"-|[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?", re.ASCII)
_SPECIAL = re.compile(r'[,"\r\n]')


def cell(text: str) -> str:
    """``text`` as it is written: with a leading apostrophe if it could be a formula, and quoted if need be."""
    if _FORMULA.match(text) and not _HARMLESS.fullmatch(text):
        text = f"'{text}"
    return '"' + text.replace('"', '""') + '"' if _SPECIAL.search(text) else text


def parsed(written: str) -> str:
    """The inverse of cell(), for readers that split lines themselves. Older files do not quote their text."""
    if len(written) > 1 and written[0] == written[-1] == '"':
        written = written[1:-1].replace('""', '"')
    return unguarded(written)


def unguarded(text: str) -> str:
    """The original text of a cell that a CSV reader returned."""
    return text[1:] if text.startswith("'") and _FORMULA.match(text) else text
