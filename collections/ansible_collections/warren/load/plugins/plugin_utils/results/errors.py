# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The error that is raised if results cannot be read or written. PRIVATE to the collection."""

from __future__ import annotations

import contextlib
import typing as t
from pathlib import Path


class ResultsError(Exception):
    """Results cannot be read or written. The message is one sentence that includes the remedy."""

    def __init__(self, problem: str = "", remedy: str = "") -> None:
        super().__init__(f"{problem}: {remedy}." if remedy else problem)
        self.problem = problem


@contextlib.contextmanager
def reporting_damaged_results(*paths: Path) -> t.Iterator[None]:
    """Convert the exceptions that a damaged results file causes into a ResultsError that names ``paths``."""
    try:
        yield
    except (KeyError, TypeError, ValueError, AttributeError, IndexError, ArithmeticError) as error:
        names = " or ".join(str(path) for path in paths)
        raise ResultsError(f"{names} is damaged ({type(error).__name__}: {error})", "name another run") from error


# Deprecated aliases
whole = reporting_damaged_results
