# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The error that is raised if results cannot be read or written."""

from __future__ import annotations

import contextlib
import typing as t
from pathlib import Path

from ...module_utils.records.shapes import Damaged
from ...module_utils.text import untrusted
from ..display.bugs import BUGS, bug_message


class ResultsError(Exception):
    """Results cannot be read or written. The message is one sentence that includes the remedy."""

    def __init__(self, problem: str = "", remedy: str = "") -> None:
        super().__init__(f"{problem}: {remedy}." if remedy else problem)
        self.problem = problem


class DamageError(ValueError):
    """A stored value fits the schema, but cannot be right."""


def damaged(file: Path | str, defect: Exception, remedy: str = "name another run") -> ResultsError:
    """Return the error for a stored file with a defect, whose text may quote the file's keys."""
    return ResultsError(f"{file} is damaged ({untrusted.sanitise_line(str(defect))})", remedy)


@contextlib.contextmanager
def reporting_damaged_results(*paths: Path) -> t.Iterator[None]:
    """Turn an exception while using loaded files into a ResultsError. Only damage is the fault of the files.

    The measurements of a single step are checked only when they are read, because their type depends on its phase.
    """
    try:
        yield
    except BUGS as error:
        if paths and isinstance(error, DamageError | Damaged):
            raise damaged(" or ".join(map(str, paths)), error) from error
        raise ResultsError(bug_message(error)) from error
