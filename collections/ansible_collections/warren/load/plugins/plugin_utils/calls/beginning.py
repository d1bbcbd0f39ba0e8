# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Begin a load test, and record in its junit.xml why it ended before a verdict."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ansible.module_utils.common.validation import check_type_path

from ..actions.framing import FramedAction, Result
from ..ansible_glue.variables import generator_of
from ..paths import results_home
from ..report import pending_junit
from ..report.junit import MISSING, callback_writes
from ..results.redaction import collect_secrets
from ..results.run_folders import unlink_previous_results

LOAD_TAG = "load"  # the tag of the plays that send the load


def skipped_load_error(variables: t.Mapping[str, t.Any]) -> str:
    """Return an error message if --tags, --skip-tags or --limit would skip the tasks that generate load, or ""."""
    run_tags = set(variables.get("ansible_run_tags") or ["all"])
    skip_tags = set(variables.get("ansible_skip_tags") or [])
    if not run_tags & {"all", "tagged", LOAD_TAG}:
        return (
            f"--tags {','.join(sorted(run_tags))} skips the tasks that send the load, so nothing would be tested: "
            f"remove the option, or add {LOAD_TAG}."
        )
    if skip_tags & {"all", "tagged", LOAD_TAG}:
        return (
            f"--skip-tags {','.join(sorted(skip_tags))} skips the tasks that send the load, so nothing would be "
            "tested: remove the option."
        )
    limit = variables.get("ansible_limit")
    generators = (variables.get("groups") or {}).get("generators") or []
    # Without a generator in the inventory, a play on localhost adds one.
    generator_in_play = generator_of(variables) in variables.get("ansible_play_hosts_all", [])
    if limit and not generator_in_play and "all" not in str(limit).split(","):
        host_note = f", {generators[0]}" if generators else ""
        return (
            f"--limit {limit} leaves out the host that sends the load{host_note}, so nothing would be tested: leave "
            "out --limit, and name the hosts of the test in an inventory."
        )
    return ""


def _home(results_dir: str | None) -> Path:
    return Path(check_type_path(results_dir) if results_dir else results_home())


def new_run(action: FramedAction, task_vars: Result, results_dir: str | None = None) -> Result:
    """Remove the previous run's `latest` link and junit.xml. Fail if the load-generating tasks would be skipped."""
    removed: list[str] = []
    if not action._task.check_mode:
        removed = unlink_previous_results(_home(results_dir), junit=not callback_writes())
    if error := skipped_load_error(task_vars):
        return {"failed": True, "msg": error}
    return {"changed": False, "removed": removed}


def begin_junit(action: FramedAction, task_vars: Result, results_dir: str | None = None) -> Result:
    """Write a placeholder junit.xml, and return its path so that later tasks can replace it."""
    if action._task.check_mode:
        return {"changed": False, "path": ""}
    path = _home(results_dir).absolute() / "junit.xml"
    pending_junit.write_placeholder(path)
    return {"changed": False, "path": str(path)}


def fail(action: FramedAction, task_vars: Result, msg: object = None, _summarised: bool = False) -> Result:
    """Fail with the given message. In a `rescue` block, the message defaults to that of the task that failed."""
    result: dict[str, t.Any] = {"changed": False, "failed": True, "msg": str(msg)}
    if msg is None:
        rescued = task_vars.get("ansible_failed_result") or {}
        result |= {"msg": rescued.get("msg") or "A task failed without a message.", "reraised": True}
    if _summarised:
        result["_summarised"] = True
    if path := pending_junit.placeholder_path(task_vars):
        pending_junit.record_refusal(
            path, collect_secrets(task_vars, action._templar.template).out_of(str(result["msg"]))
        )
        if MISSING:
            result["warnings"] = [MISSING]
    return result
