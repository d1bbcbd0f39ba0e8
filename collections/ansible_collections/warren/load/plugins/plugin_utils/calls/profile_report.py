# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Analyse the profiles of all hosts."""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path

from ..actions.framing import FramedAction, Result
from ..actions.task_results import without_records
from ..display.wording import display_path
from ..profiles import earlier_captures, unpacking
from ..profiles import summary as profiles
from ..profiles.analysis import Held, study
from ..report import screen
from ..results.run_folders import write


def profile_report(
    action: FramedAction,
    task_vars: Result,
    *,
    folder: str | Path,
    results: Sequence[dict[str, object]] = (),
    earlier: str = "",
    services: int = 0,
    held_from: float | None = None,
    held_to: float | None = None,
    held_replaced: int = 0,
    first_create: float | None = None,
    note: str = "",
    show: bool = False,
) -> Result:
    """Write the profiles' index and flame graphs, and ``show`` a summary.

    ``results`` are those of loops over the module `profile`. ``services`` were created and deleted between the baseline
    and the end, and ``held_replaced`` during the hold step. The times are Unix times.
    """
    if action._task.check_mode:
        return {"changed": False}
    folder = Path(folder).expanduser()
    rows, notes = unpacking.rows_of(results)
    before = earlier_captures.find_earlier_capture(_earlier_profile_folders(earlier, folder), rows)
    hold = None
    if held_from is not None and held_to is not None:
        hold = Held(held_from, held_to, held_replaced)
    analysis = study(rows, folder, services, before, hold, first_create)
    if note:
        notes.insert(0, note)
    index = profiles.index(rows, notes, analysis, first_create)
    for name, page in analysis.pages.items():
        write(folder / name, page.encode("utf-8"))
    if rows:
        write(folder / "index.json", (json.dumps(index, indent=1) + "\n").encode("utf-8"))
    if show and (rows or note):
        comparison = earlier_captures.comparison_message(rows, before) if before else ""
        screen.show(profiles.table(index, display_path(folder.absolute()), comparison))
    return {
        "changed": False,
        "profiles": without_records(index),
        "goroutine_stacks": list(analysis.stacks),
        "folder": str(folder),
    }


def _earlier_profile_folders(search_path: str, folder: Path) -> list[Path]:
    """Return the folders that may hold profiles from earlier runs, excluding the current ``folder``.

    ``search_path`` is the path to search: either a single profiles folder or a results directory.
    """
    if not search_path:
        return []
    base = Path(search_path).expanduser()
    if (base / "index.json").is_file():
        return [base]
    candidates = [*base.glob("*/profiles"), *base.glob("profiles-*")]
    return [path for path in candidates if not path.parent.is_symlink() and path.absolute() != folder.absolute()]
