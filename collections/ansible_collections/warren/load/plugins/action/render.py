# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Regenerate stored reports, or create them for a killed run. Documented in plugins/modules/render.py."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from ..module_utils.records.journal import FAULT_OVER
from ..module_utils.records.measurement import text_at
from ..plugin_utils.actions.argument_specs import documented_spec
from ..plugin_utils.ansible_glue.variables import EVALUATED
from ..plugin_utils.paths import results_home
from ..plugin_utils.qualify import reopening
from ..plugin_utils.report import reports
from ..plugin_utils.report.command import relocate
from ..plugin_utils.report.junit import MISSING
from ..plugin_utils.report.screen import show
from ..plugin_utils.results.loader import load
from ..plugin_utils.results.results_error import reporting_damaged_results
from ..plugin_utils.results.run_folders import find_run, run_folder, write
from ..plugin_utils.run import service_values
from ..plugin_utils.run.end import unfinished
from ..plugin_utils.settings import other_account
from .report import FETCHED_SUFFIXES
from .report import ActionModule as ReportAction


class ActionModule(ReportAction):
    _requires_connection = False
    spec = documented_spec(__name__)
    of_killed = True

    def act(self, options: Mapping[str, object], task_vars: dict[str, object]) -> dict[str, object]:
        """Write the run's reports and print its summary. The task succeeds even if the run failed its objectives."""
        home = str(options["results_dir"] or results_home())
        killed_folder = unfinished.find(Path(home), str(options["run"]))
        if killed_folder:
            return self._report_killed_run(killed_folder, task_vars)
        if folder := reopening.find(run_folder(home, ""), str(options["run"])):
            opened = reopening.open_folder(folder, write=not self._task.check_mode)
            show(opened.lines)
            return {"changed": bool(opened.files), "results_path": str(folder), "files": opened.files, **opened.outcome}
        path = find_run(home, str(options["run"]))
        document = load(path)
        with reporting_damaged_results(path):
            relocate(document, path.parent)
            # Keep the run's original junit.xml, which also lists failed tasks and unreachable hosts.
            contents = reports.files(document, path.parent, junit=not (path.parent / "junit.xml").exists())
        files = [] if self._task.check_mode else list(reports.write_all(path.parent, contents, write))
        with reporting_damaged_results(path):
            show(reports.printed_lines(document, path.parent, files))
        judgement = document["judgement"]
        return {
            "changed": not self._task.check_mode,
            "results_path": str(path.parent),
            "verdict": judgement["verdict"],
            "green": judgement["green"],
            "summary": judgement["summary"],
            "files": files,
            "warnings": [MISSING] if MISSING else [],
        }

    def _report_killed_run(self, folder: Path, task_vars: dict[str, object]) -> dict[str, object]:
        """Fetch a killed run's journal and samples from the load generator, and write its results and reports."""
        fetch_errors = []
        if not self._task.check_mode:
            work_dir = unfinished.read_begun(folder)["work_dir"]
            suffixes = (*FETCHED_SUFFIXES, unfinished.STATUS_FILE, FAULT_OVER)
            fetch_errors = self._fetch(work_dir, folder / "samples", suffixes)
            if fetch_errors and self._connection.transport == "local":
                for text in other_account.journal_warnings(work_dir):
                    self._display.warning(text)
        with reporting_damaged_results(folder / unfinished.BEGUN):
            options = unfinished.options(folder)
        options["findings"] += fetch_errors
        values = service_values.of_files([text_at(options["run"], "settings.services_file")], self._loader)
        task_vars = {**task_vars, EVALUATED: values}
        return self.report({**options, "results_dir": str(folder.parent), "work_dir": None}, task_vars)
