# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Write the results of a run and print its summary. Documented in plugins/modules/report.py."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping
from pathlib import Path

from ansible.errors import AnsibleError

from ..module_utils.node.state import state_folder
from ..module_utils.text.masking import Secrets
from ..plugin_utils.actions.argument_specs import documented_spec
from ..plugin_utils.actions.controlling import ControllerAction
from ..plugin_utils.actions.fetching import Fetcher, FileTooLargeError
from ..plugin_utils.ansible_glue import ansible_compat, command_line
from ..plugin_utils.display.columns import Line
from ..plugin_utils.report import pending_junit, reports
from ..plugin_utils.report.command import record
from ..plugin_utils.report.junit import MISSING, callback_writes
from ..plugin_utils.report.screen import show, warn
from ..plugin_utils.results import node_logs, stored_files, sudo_owner
from ..plugin_utils.results.file_masking import mask_file
from ..plugin_utils.results.model import Results
from ..plugin_utils.results.plain_data import encode, plain
from ..plugin_utils.results.redaction import collect_secrets
from ..plugin_utils.results.results_error import ResultsError, reporting_damaged_results
from ..plugin_utils.results.run_folders import point_latest, prepare, run_folder, run_id, write
from ..plugin_utils.run.controller import describe_controller
from ..plugin_utils.run.end import unfinished
from ..plugin_utils.run.end.assembly import ReportOptions, assemble, with_failed_report
from ..plugin_utils.settings import unused

# Files whose names end with these suffixes are fetched from the load generator.
FETCHED_SUFFIXES = ("journal.jsonl", "-samples.csv", "-samples.csv.gz")
FETCHED_AT_ONCE = 10  # files that one command reads; most runs have no more
NOT_KEPT = "and was not kept: it remains in the run's folder on its host"


class ActionModule(ControllerAction):
    _requires_connection = True
    spec = documented_spec(__name__)
    of_killed = False
    """Whether a killed run is being reported. Its begun.json is then kept, so that it can be reported again."""

    def act(self, options: Mapping[str, object], task_vars: dict[str, object]) -> dict[str, object]:
        return self.report(t.cast("ReportOptions", options), task_vars)

    def report(self, options: ReportOptions, task_vars: dict[str, object]) -> dict[str, object]:
        """Fetch the samples, write the results and print the summary. Failed objectives do not fail the task."""
        options["environment"] = {
            "program": None,
            "hosts": [],
            **options["environment"],
            "controller": describe_controller(),
        }
        secrets = collect_secrets(task_vars, self._templar.template)
        inventory = command_line.inventory_sources()
        extra_vars, ignored = ansible_compat.load_extra_vars(self._loader), unused.in_files(task_vars)
        used = {name: value for name, value in extra_vars.items() if name not in ignored}  # typed, those are refused
        if not self.of_killed and (command := record(inventory, used)):
            options["run"] = {"command": command, **options["run"]}
        problem = ""
        lines: list[Line] = []
        file_notes: list[str] = []
        folder = run_folder(options["results_dir"], run_id(options["run"]))
        if not self._task.check_mode:
            prepare(folder)
            file_errors = self._fetch(options["work_dir"], folder / "samples")
            options["files"], damage_notes = _mask_samples(folder / "samples", secrets)
            for name in ("profiles", node_logs.FOLDER):
                options["files"] += [f"{name}/{path.name}" for path in sorted((folder / name).glob("*"))]
            file_errors += _write_records(options["records"], folder / "steps", secrets)
            file_notes = [*file_errors, *damage_notes]
            options["findings"] = [*options["findings"], *file_notes]
        document = assemble(options, secrets, folder / "samples" / "journal.jsonl")
        junit = self.of_killed or not callback_writes()
        files: list[str] = []
        if not self._task.check_mode:
            files, problem = _write_reports(document, folder, junit=junit)
            if not (problem or self.of_killed):
                unfinished.end(folder)
        if problem:
            document = assemble(with_failed_report(options, problem), secrets, folder / "samples" / "journal.jsonl")
            files, _problem = _write_reports(document, folder, junit=junit)
        try:
            if (
                "junit.xml" in files
                and not self.of_killed
                and (placeholder := pending_junit.placeholder_path(task_vars))
            ):
                write(placeholder, (folder / "junit.xml").read_bytes())
            with reporting_damaged_results():
                lines = reports.printed_lines(document, folder, files)
        except ResultsError as error:
            problem = problem or str(error)
        sudo_owner.hand_over(folder)
        judgement = document["judgement"]
        result: dict[str, object] = {
            "changed": not self._task.check_mode,
            "results_path": str(folder),
            "run_id": document["run"]["id"],
            "scale": document["run"].get("scale"),
            "verdict": judgement["verdict"],
            "green": judgement["green"],
            "summary": judgement["summary"],
            "findings": [finding["sentence"] for finding in document["findings"]],
            "files": files,
        }
        if not options.get("_print", True):
            result |= {"_lines": lines, "_file_notes": file_notes}
        elif lines:
            show(lines)
        if MISSING:
            result["warnings"] = [MISSING]
        return {**result, "failed": True, "msg": problem} if problem else result

    def _fetch(self, work_dir: str | None, folder: Path, suffixes: tuple[str, ...] = FETCHED_SUFFIXES) -> list[str]:
        """Copy the sample files and the journal from the load generator. Return a sentence for each error."""
        if not work_dir:
            return []
        shell = self._connection._shell
        errors = []
        try:
            if work_dir.startswith("~"):
                work_dir = self._remote_expand_user(work_dir)
            listing = self._low_level_execute_command(f"cd {shell.quote(work_dir)} && ls -1")
            if listing.get("rc"):
                return [f"Samples and journal were not fetched: {work_dir} cannot be read on the generator."]
            sudo_owner.make_folder(folder)
            remote_names = str(listing["stdout"]).splitlines()
            # Do not trust the file names that a remote host lists.
            names = [name for name in remote_names if name.endswith(suffixes) and state_folder.NAME.fullmatch(name)]
            fetch = Fetcher(self, [shell.join_path(work_dir, name) for name in names[:FETCHED_AT_ONCE]])
            for name in names:
                try:
                    fetch(shell.join_path(work_dir, name), folder / name)
                except FileTooLargeError as error:
                    errors.append(f"{error}, and was not fetched: it remains on the generator.")
                    warn(errors[-1])
                    continue
                twin_name = name.removesuffix(".gz") if name.endswith(".gz") else f"{name}.gz"
                if twin_name not in names:  # remove a stale copy that was fetched before the run was resumed
                    (folder / twin_name).unlink(missing_ok=True)
        except (AnsibleError, OSError) as error:
            reason = " ".join(str(error).split())
            errors.append(f"Not all samples were fetched from {work_dir} on the generator: {reason}.")
        return errors


def _write_reports(document: Results, folder: Path, *, junit: bool) -> tuple[list[str], str]:
    """Write results.json and all reports. Return the names of the files written, and an error message or ""."""
    files: list[str] = []
    try:
        # Write results.json first, because all reports can be regenerated from it.
        write(folder / "results.json", encode(document))
        files.append("results.json")
        point_latest(folder)
        with reporting_damaged_results():  # we have just written the results, so they are not to blame
            contents = reports.files(document, folder, junit=junit)
        files.extend(reports.write_all(folder, contents, write))
    except ResultsError as error:
        return files, str(error)
    return [*files, *document["files"]], ""


def _write_records(records: Mapping[str, Mapping[str, object]], folder: Path, secrets: Secrets) -> list[str]:
    """Write each step's results to a separate JSON file. Return a list with the error message, or [] on success."""
    try:
        for key in filter(state_folder.NAME.fullmatch, records):
            prepare(folder)
            write(folder / f"{key}.json", encode(plain(records[key], secrets=secrets)))
    except ResultsError as error:
        return [str(error)]
    return []


def _mask_samples(folder: Path, secrets: Secrets) -> tuple[list[str], list[str]]:
    """Mask the secrets in all sample files, and delete the files that cannot be masked.

    Return (names of the files kept, a sentence for each file or line that was not).
    """
    kept_names: list[str] = []
    notes: list[str] = []
    for path in sorted(folder.iterdir()) if folder.is_dir() else []:
        try:
            past_limits = mask_file(path, secrets)
            kept_names.append(f"{folder.name}/{path.name}")
        except stored_files.PastLimitError as error:
            _delete(path)
            past_limits = [f"{error.problem}, {NOT_KEPT}."]
        except stored_files.READ_ERRORS as error:
            _delete(path)
            reason = getattr(error, "strerror", None)
            notes.append(f"{path.name} {f'cannot be masked ({reason})' if reason else 'is damaged'}, {NOT_KEPT}.")
            continue
        for sentence in past_limits:
            warn(sentence)
        notes += past_limits
    return kept_names, notes


def _delete(path: Path) -> None:
    try:
        path.unlink(missing_ok=True)
    except OSError as error:
        raise ResultsError(f"{path} can be neither masked nor deleted ({error.strerror})", "remove it") from error
