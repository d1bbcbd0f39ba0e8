# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Analyse the profiles of all hosts. Documented in plugins/modules/_profile_report.py."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Mapping
from pathlib import Path

from ..plugin_utils.actions.argument_specs import documented_spec
from ..plugin_utils.actions.controlling import ControllerAction
from ..plugin_utils.actions.task_results import without_records
from ..plugin_utils.display.wording import display_path
from ..plugin_utils.profiles import earlier_captures, unpacking
from ..plugin_utils.profiles import summary as profiles
from ..plugin_utils.profiles.analysis import Held, study
from ..plugin_utils.report.screen import show
from ..plugin_utils.results.run_folders import write


class _Options(t.TypedDict):
    folder: str
    results: list[dict[str, object]]
    earlier: str
    services: int
    held_from: float | None
    held_to: float | None
    held_replaced: int
    first_create: float | None
    note: str
    show: bool


class ActionModule(ControllerAction):
    spec = documented_spec(__name__)
    _supports_check_mode = False

    def act(self, options: Mapping[str, object], task_vars: dict[str, object]) -> dict[str, object]:
        """Write the profiles' index and flame graphs, and print a summary."""
        params = t.cast("_Options", options)
        folder = Path(params["folder"]).expanduser()
        rows, notes = unpacking.rows_of(params["results"])
        earlier = earlier_captures.find_earlier_capture(_earlier_profile_folders(params["earlier"], folder), rows)
        held_from, held_to = params["held_from"], params["held_to"]
        hold = None
        if held_from is not None and held_to is not None:
            hold = Held(held_from, held_to, params["held_replaced"])
        first_create = params["first_create"]
        analysis = study(rows, folder, params["services"], earlier, hold, first_create)
        if params["note"]:
            notes.insert(0, params["note"])
        index = profiles.index(rows, notes, analysis, first_create)
        for name, page in analysis.pages.items():
            write(folder / name, page.encode("utf-8"))
        if rows:
            write(folder / "index.json", (json.dumps(index, indent=1) + "\n").encode("utf-8"))
        if params["show"] and (rows or params["note"]):
            comparison = earlier_captures.comparison_message(rows, earlier) if earlier else ""
            show(profiles.table(index, display_path(folder.absolute()), comparison))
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
