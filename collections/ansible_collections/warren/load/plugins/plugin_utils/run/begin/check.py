# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stages that run before the cluster is modified: validate the user's input, and begin the run."""

from __future__ import annotations

import contextlib
import functools
import time
from pathlib import Path

from ....module_utils.judge.rows import ObjectiveError
from ....module_utils.records.run_names import new_run_id
from ...ansible_glue import command_line
from ...ansible_glue.command_line import FROM_PARENT
from ...phases import TASKS
from ...plan import selection, totals
from ...plan.scenario_files import DEFAULT, Scenario, ScenarioError
from ...plan.selection import PreparedScenario
from ...results.results_error import ResultsError
from ...settings import unused
from ...settings.declarations import setting_of
from ...settings.follow_up import advise
from ...settings.public_variables import public_variables
from ...settings.user_files import objectives_file, services_file
from .. import abort, cluster_lookup, interruption, listed_hosts
from ..end import unfinished
from ..load import capture_requests
from ..run import Run, merge_objectives
from ..stage_host import StageError, StageHost, require_success
from ..state import Lifetime, Result
from . import foreign_services, recorded
from .disk_checks import disk_errors

LINEAR_STRATEGY_MODULES = ("pause", "add_host")  # modules that Ansible's free strategy refuses to run


def check(run: Run, host: StageHost) -> None:
    """Refuse the run if the controller finds a problem with the scenario, the objectives file or the disks."""
    run.state.reset(Lifetime.CHECK, Lifetime.RUN, Lifetime.LOAD)
    context = run.variables.context
    with run.phase("preflight"):
        try:
            scenario, prepared = cluster_lookup.scenario(*context), run.read_scenario()
            _check_reproducer(run)
            _check_forks(run, prepared)
            _check_task_files(scenario, host, side_by_side=any(step["beside"] for step in prepared["steps"]))
        except ScenarioError as error:
            raise StageError(str(error)) from error
        record = recorded.settings_and_digests(*context, run.settings)
        prepared["steps"] = [step | {"vars": dict.fromkeys(step["vars"])} for step in prepared["steps"]]
        run.state.checked = {
            "scenario": prepared,
            "settings": record["settings"],
            "digests": record["digests"],
            "explicit_defaults": record["explicit_defaults"],
            "groups": record["groups"],
        }
        _check_unused_input(run, scenario, host)
        if excess := totals.excess_error(run.schedule, len(run.settings["generators"])):
            raise StageError(excess)
        if errors := [*disk_errors(run), *_objectives_file_errors(run)]:
            raise StageError("\n".join(errors))


def _check_reproducer(run: Run) -> None:
    """Refuse a reproducer that qualify.yml did not start. It may crash the cluster, which must therefore be new."""
    defect = run.settings["_reproduces"]
    if defect and not _is_part(run):
        raise ScenarioError(f"The reproducer of {defect} needs a new cluster: run qualify.yml with -e part={defect}.")


def _is_part(run: Run) -> bool:
    return "_load_scorecard" in run.variables.get(FROM_PARENT, ())


def _check_forks(run: Run, scenario: PreparedScenario) -> None:
    lanes, forks = len({step["host"] for step in scenario["steps"]}), int(run.variables.get("ansible_forks"))
    needs_standby = lanes > 1 and any(step["phase"] == TASKS for step in scenario["steps"])
    if lanes + needs_standby > forks:
        raise ScenarioError(
            f"Scenario {scenario['name']} runs {lanes} steps at the same time, but Ansible has only {forks} forks: "
            f"run it with --forks {lanes + 1} or more."
        )


def _check_task_files(scenario: Scenario, host: StageHost, *, side_by_side: bool) -> None:
    """Raise ScenarioError if a step's task file is unusable.

    Without this check, a file that Ansible cannot load would end the playbook mid-run and skip the cleanup.
    """
    for step in (step for step in scenario.each_step() if step.tasks):
        try:
            modules = host.modules_in(step.tasks)
        except ValueError as error:
            raise scenario.error(step.source, "tasks", f"Ansible cannot load {error}") from error
        if not modules:
            raise scenario.error(step.source, "tasks", f"{step.tasks} has no tasks: add some, or remove the step.")
        if side_by_side and (
            refused_modules := [module for module in modules if module.rpartition(".")[2] in LINEAR_STRATEGY_MODULES]
        ):
            problem = f"{step.tasks} uses {refused_modules[0]}, which Ansible refuses in a scenario with `beside`"
            raise scenario.error(step.source, "tasks", f"{problem}: to pause, use wait_for with a timeout.")


def _check_unused_input(run: Run, scenario: Scenario, host: StageHost) -> None:
    """Refuse the typed settings and the entries of the user's files that ask for a test which this run would not do."""
    # The parts of a scorecard share the user's settings, and each uses only some of them.
    typed = set() if _is_part(run) else cluster_lookup.extra_var_settings(*run.variables.context)
    typed &= set(map(setting_of, command_line.typed_names()))
    raw_variables, templar, loader = run.variables.context
    public = public_variables(templar, loader, raw_variables)
    unused_in_scenario = functools.partial(
        selection.unused_setting_warnings, scenario, from_file=not run.variables.get("load_scenario", DEFAULT)
    )
    refused = {name for name in typed if unused.asks_for_test(name, public) and any(unused_in_scenario([name]))}
    errors = [*selection.ignored_repeats(scenario, scenario.steps)]
    warnings = [*unused_in_scenario(typed - refused)]
    with contextlib.suppress(ObjectiveError):  # an invalid objectives file is reported later, with other problems
        user_changes, judge_as = run.objective_changes or [], run.scenario["judge_as"]
        merged_objectives = merge_objectives(run.objectives, user_changes)
        if "objectives_file" in typed:  # a file in shared configuration may serve many playbooks
            errors += objectives_file.unjudged_change_errors(user_changes, merged_objectives, judge_as)
        all_changes = [*run.scenario["objectives"], *user_changes]
        warnings += objectives_file.unused_change_warnings(
            all_changes, merged_objectives, run.settings["scale"], judge_as
        )
    if path := run.settings["services_file"]:
        text = services_file.read(path, run.variables.loader.get_text_file_contents)
        warnings += services_file.unsent_part_warnings(text, path)
        errors += services_file.unused_entry_errors(text, path, run.sizes["services"], typed)
    if errors or refused:
        variables = [name for name in command_line.repeated().variables if setting_of(name) in refused]
        advice = [] if errors else command_line.advice_without(variables)
        raise StageError("\n".join([*errors, *unused_in_scenario(refused), *advice]))
    for warning in warnings:
        host.warn(warning)


def _objectives_file_errors(run: Run) -> list[str]:
    """Return why the objectives file cannot be read, if so. The content is not validated here."""
    try:
        if path := run.settings["objectives_file"]:
            objectives_file.load(path, run.variables.loader.get_text_file_contents)
    except ObjectiveError as error:
        return [str(error)]
    return []


def begin(run: Run, host: StageHost) -> None:
    """Assign the run's id, and run the checks that need the load generator. The cluster is not locked yet."""
    state, settings = run.state, run.settings
    state.reset(Lifetime.RUN, Lifetime.LOAD)
    state.id = settings["resume"] or new_run_id()
    state.begun = time.monotonic()
    with run.phase("preflight"):
        if not run.check_mode:
            abort.take_reserve(run)
        try:
            run.select_objectives()
        except ObjectiveError as error:
            raise StageError(str(error), phase="judge") from error
        if settings["resume"]:
            state.resumed = require_success(host.call("_resume", _resume_arguments(run))).get("phases") or {}
            _check_resumed_services_file(run)
        cluster: Result = {}
        # A sandbox needs no check for other runs, because its lock file already keeps them out.
        if not (run.check_mode or settings["_embedded"]):
            cluster = _check_claims(run, host)
        elif run.read_only_hosts and run.has_libraries:
            state.members = listed_hosts.members_of(
                host.call("cluster_info", {**settings["connection"], "pin_file": ""})
            )
        _check_foreign_services(run, host, cluster)
    if settings["allow_foreign"] and not (settings["keep"] or run.check_mode):
        state.to_clean_up = run.id
    interruption.note_run(run)
    state.memory_limits = capture_requests.memory_limits(run)
    state.generators_to_prepare = settings["generators"][1:] if run.shared_steps else []
    if not (run.check_mode and settings["ours"]):
        state.hosts_to_watch = list(dict.fromkeys(run.hosts_to_inspect + run.sampler_hosts))


def _resume_arguments(run: Run) -> dict[str, object]:
    settings = run.settings
    return {
        "run_id": settings["resume"],
        "runs_dir": f"{settings['dir']}/runs",
        "lock_file": settings["lock_file"],
        "steps": run.schedule.resume_steps,
        "services": settings["services"],
        "replicas": settings["replicas"],
        "image": settings["images"][0],
        "kinds": settings["kinds"],
    }


def _check_resumed_services_file(run: Run) -> None:
    """Refuse another services file. The journal has no values or commands, so only its checksum shows such a change."""
    path = run.settings["services_file"]
    with contextlib.suppress(ResultsError):  # another controller may have begun the run
        begun = unfinished.read_begun(Path(run.settings["results_dir"], run.id))
        checksum = begun["run"].get("digests", {}).get("services_file")
        if checksum and checksum != recorded.digests_of({"file": path}).get("file"):
            raise StageError(
                f"Run {run.id} was started with another content of warren_load_services_file: give the file as it "
                "was then, or start a new run."
            )


def _check_foreign_services(run: Run, host: StageHost, cluster: Result) -> None:
    """Refuse to harm the user's services, before any node is started. ``cluster`` is its state, if that was read."""
    settings = run.settings
    may_run = not settings["_embedded"] or settings["running"] or settings["_network"]["running"]
    if may_run and run.has_libraries and not run.state.replaces and foreign_services.forbidden_hazard(run):
        cluster = cluster or host.call("cluster_info", _first_contact(run))
        foreign_services.check(run, cluster.get("services_foreign"))


def _first_contact(run: Run) -> dict[str, object]:
    """Return the connection arguments for a look at the cluster before preflight."""
    connection = run.settings["connection"]
    # Skip the CA file if these playbooks started the cluster, because the file may not have been fetched yet.
    # Do not pin the server's certificate yet, because the run's plan must show it to the user first.
    return {**connection, "ca_file": None if run.settings["ours"] else connection["ca_file"], "pin_file": ""}


def _check_claims(run: Run, host: StageHost) -> Result:
    """Return the cluster's state. Raise StageError if another run has claimed it, but not if it does not answer.

    A claim is a record in the cluster that names the run that is using it. It is the only way to detect a run that was
    started from another Ansible controller.
    """
    cluster = host.call("cluster_info", {**_first_contact(run), "watch_claims": True})
    if in_use_message := cluster.get("in_use"):
        raise StageError(advise(in_use_message, "cleanup", confirm="yes"))
    run.state.members = listed_hosts.members_of(cluster)
    if "node_list" in cluster:
        run.state.registered = [node["name"] for node in cluster["node_list"]]
    return cluster
