# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compare two runs, or two sets of runs. Documented in plugins/modules/compare.py."""

from __future__ import annotations

import dataclasses
import typing as t

from ..plugin_utils.actions.argument_specs import documented_spec
from ..plugin_utils.actions.controlling import ControllerAction
from ..plugin_utils.compare import thresholds
from ..plugin_utils.compare.reports import set_report, two_sets
from ..plugin_utils.compare.reports.two_runs import compare, report
from ..plugin_utils.compare.sets import find_set, read_set
from ..plugin_utils.display.wording import display_path
from ..plugin_utils.paths import results_home
from ..plugin_utils.report.banner import report_lines
from ..plugin_utils.report.command import record_typed, repeating
from ..plugin_utils.report.markdown import report_markdown
from ..plugin_utils.report.reports import PAGE
from ..plugin_utils.report.screen import show
from ..plugin_utils.results.loader import load
from ..plugin_utils.results.redaction import collect_secrets
from ..plugin_utils.results.results_error import ResultsError, reporting_damaged_results
from ..plugin_utils.results.run_folders import RunFinder, run_id, stored_id, write

if t.TYPE_CHECKING:
    from pathlib import Path

MOVING_NAMES = ("latest", "previous")  # these will stand for other runs later


class ActionModule(ControllerAction):
    spec = documented_spec(__name__)

    def act(self, options: dict[str, object], task_vars: dict[str, object]) -> dict[str, object]:
        """Compare the runs, then print the report and save it to disk."""
        finder = RunFinder(str(options["results_dir"] or results_home()))
        base, new = (find_set(finder, str(options[name])) for name in ("base", "new"))
        moving = {side: paths for side, paths in (("base", base), ("new", new)) if options[side] in MOVING_NAMES}
        pinned = {side: stored_id(paths[0].parent) for side, paths in moving.items()}
        command = repeating(record_typed(collect_secrets(task_vars, self._templar.template)), **pinned)
        # If a threshold is given, always compare the runs as sets, because only that comparison can pass or fail.
        if len(base) == len(new) == 1 and options["threshold"] in (None, ""):
            return self._two_runs([*base, *new], command)
        return self._two_sets(base, new, thresholds.parse(options["threshold"]), command)

    def _two_sets(
        self, base: list[Path], new: list[Path], threshold: thresholds.Threshold, command: str
    ) -> dict[str, object]:
        if shared_ids := {stored_id(path.parent) for path in base} & {stored_id(path.parent) for path in new}:
            raise ResultsError(f"Run {min(shared_ids)} is in both `base` and `new`: name it on one side only.")
        folder = new[-1].parent / f"compare-{stored_id(base[0].parent)}"
        with reporting_damaged_results(*base, *new):
            base_runs, new_runs = read_set(base), read_set(new)
            threshold.check_names((base_runs + new_runs).objective_ids())
            comparison = dataclasses.replace(two_sets.report(base_runs, new_runs, threshold), command=command)
            show(set_report.printed_lines(comparison, "" if self._task.check_mode else display_path(folder / PAGE)))
            if not self._task.check_mode:
                set_report.write_all(comparison, folder)
        return {
            "changed": not self._task.check_mode,
            "comparable": not comparison.summary["differences"],
            "differences": comparison.summary["differences"],
            "path": str(folder / "report.md"),
            "verdict": comparison.verdict,
            "green": comparison.green,
            "summary": comparison.sentence,
            "changes": comparison.summary["changes"],
        }

    def _two_runs(self, paths: list[Path], command: str) -> dict[str, object]:
        if (base_id := stored_id(paths[0].parent)) == stored_id(paths[1].parent):
            raise ResultsError(f"base and new are the same run, {base_id}: name two different runs.")
        documents = [load(path) for path in paths]
        target = paths[1].parent / f"compare-{run_id(documents[0]['run'])}.md"
        with reporting_damaged_results(*paths):
            comparison = compare(*documents)
            content = report(comparison)
            text = report_markdown(dataclasses.replace(content, command=command))
            lines = report_lines(content, "" if self._task.check_mode else display_path(target), "As Markdown:")
        show(lines)
        if not self._task.check_mode:
            write(target, text.encode("utf-8", "replace"))
        return {
            "changed": not self._task.check_mode,
            "comparable": not comparison.differences,
            "differences": comparison.differences,
            "program": comparison.program,
            "path": str(target),
            "rows": [
                {name: text for name, text in dataclasses.asdict(row).items() if name != "style"}
                for row in comparison.rows
            ],
        }
