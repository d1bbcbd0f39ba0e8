# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run several load tests, and report on all of them. Documented in plugins/modules/_series.py."""

from __future__ import annotations

import contextlib
import dataclasses
import fcntl
import functools
import os
import typing as t
from pathlib import Path

from ansible import context

from ..module_utils.text.units import all_of, pluralize
from ..plugin_utils.actions import nested
from ..plugin_utils.actions.argument_specs import documented_spec
from ..plugin_utils.actions.controlling import ControllerAction
from ..plugin_utils.actions.playbook_process import cleaning_up_after_playbook
from ..plugin_utils.ansible_glue import ansible_compat, command_line
from ..plugin_utils.ansible_glue.ansible_compat import vars_of_play
from ..plugin_utils.compare import thresholds
from ..plugin_utils.compare.reports.set_report import printed_lines, write_all
from ..plugin_utils.compare.thresholds import Threshold
from ..plugin_utils.deploy import wheels
from ..plugin_utils.display.wording import display_path
from ..plugin_utils.plan.scenario_files import ScenarioError
from ..plugin_utils.qualify import overall_verdict, part_namespaces, parts, scorecard
from ..plugin_utils.qualify.part_results import read_part, spoiled_parts
from ..plugin_utils.report import junit
from ..plugin_utils.report.command import record_typed
from ..plugin_utils.report.model import Report
from ..plugin_utils.report.reports import PAGE
from ..plugin_utils.report.screen import COLUMNS, show
from ..plugin_utils.results import sudo_owner
from ..plugin_utils.results.plain_data import plain
from ..plugin_utils.results.redaction import collect_secrets
from ..plugin_utils.results.results_error import ResultsError, reporting_damaged_results
from ..plugin_utils.results.run_folders import write
from ..plugin_utils.run import abandoned, cluster_lookup
from ..plugin_utils.run.state import Result
from ..plugin_utils.series import launch, method, reporting, request
from ..plugin_utils.series.children import SCENARIO, Children, own_objective_ids, planned_variables
from ..plugin_utils.series.display import SeriesDisplay
from ..plugin_utils.series.driver import Driver, RunSpec, SeriesProgress
from ..plugin_utils.series.extension import run_extended
from ..plugin_utils.series.inputs import changed_inputs, inputs
from ..plugin_utils.series.large_rounds import ROUNDS, SIZES, LargeRounds
from ..plugin_utils.series.launch import Launcher, Supervisors
from ..plugin_utils.series.migration import Ending
from ..plugin_utils.series.record import (
    DEFAULT_RUNS,
    MAX_ROUNDS,
    MAX_RUNS,
    PARTS,
    SEQUENTIAL,
    SIDE_BY_SIDE,
    SIDES,
    Series,
)
from ..plugin_utils.series.round_action import RoundAction
from ..plugin_utils.series.round_host import RoundHost, install_libraries
from ..plugin_utils.series.round_runner import DEFAULTS, Rounds
from ..plugin_utils.series.side_by_side import SideBySide, has_pending_rounds
from ..plugin_utils.settings import unused
from ..plugin_utils.settings.declarations import PREFIX
from ..plugin_utils.settings.model import RunningNode, Settings
from ..plugin_utils.settings.public_variables import public_variables

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping

    from ..plugin_utils.results.model import Results
    from ..plugin_utils.series.sides import Context
    from ..plugin_utils.settings.values import Public


@dataclasses.dataclass(frozen=True, kw_only=True)
class _Options:
    """The task's options, parsed."""

    kind: str
    playbook: str
    only_parts: tuple[str, ...]
    runs: int | None
    threshold: Threshold
    programs: dict[str, request.SideProgram]
    checksums: dict[str, object]
    """The checksums of each program, by the option that names it."""


@dataclasses.dataclass(frozen=True)
class _Setup:
    """The settings that the programs run with, and the host of side-by-side rounds."""

    public: Public
    manager_limit: dict[str, int]
    lookup_context: Context
    limited_cluster: Settings
    host: RoundHost


class ActionModule(ControllerAction):
    _requires_connection = True
    spec = documented_spec(__name__)
    sentences = (ResultsError, ScenarioError)

    def act(self, options: dict[str, object], task_vars: dict[str, object]) -> dict[str, object]:
        given = _parse_options(options)
        if options["check_only"]:
            return {"changed": False}

        cluster = cluster_lookup.derive(task_vars, self._templar, self._loader)
        self._progress = SeriesDisplay(given.kind)
        self._secrets = collect_secrets(task_vars, self._templar.template)
        if not (cluster["resume"] or self._task.check_mode):  # a resumed series first waits for its own runs
            self._refuse_if_in_use(cluster, task_vars)
        running = [*cluster["running"], *t.cast(list[RunningNode], options["running"])]
        if cluster["_network"]["running"]:
            labels = {} if cluster["_network"]["kept"] else {"run": "yes"}
            running.append({"node": "sandbox", "name": "sandbox", "pid": 0, "labels": labels})
        request.check_cluster(given.kind, cluster, running)
        has_leftovers = {node.get("labels", {}).get("run") for node in running} == {"yes"}
        if not (self._task.check_mode or (cluster["local"] and wheels.are_installed(cluster["requirements"]))):
            # Each run would otherwise try to fetch them, and fail in the same way.
            call = functools.partial(self._call, task_vars)
            install_libraries(call, cluster, (task_vars, self._templar, self._loader))
        if given.kind == "qualify":
            return self._qualify(given.only_parts, has_leftovers=has_leftovers, task_vars=task_vars)
        return self._repeat_or_compare(cluster, given, has_leftovers=has_leftovers, task_vars=task_vars)

    def _repeat_or_compare(
        self, cluster: Settings, given: _Options, *, has_leftovers: bool, task_vars: dict[str, object]
    ) -> dict[str, object]:
        """Plan the series of repeat.yml or ab.yml, run it, and report on it."""
        programs = given.programs
        playbook, variables = request.resolve_playbook(given.playbook, cluster)
        series = self._open_series(cluster, given, playbook, variables, task_vars)
        typed = cluster_lookup.extra_var_settings(task_vars, self._templar, self._loader)
        request.check_duration((given.runs or 1) * (len(programs) or 1), cluster, typed)
        display = self._progress
        load = str(variables.get("warren_load_scenario_file") or cluster["scenario_file"] or playbook)
        setup = self._derive_setup(cluster, programs, task_vars)
        variables |= setup.manager_limit
        obstacles = _choose_method(series, cluster, given, setup, has_leftovers=has_leftovers)
        on_hosts_containerd = (
            {} if series.method == SIDE_BY_SIDE else request.containerd_override(programs.values(), cluster)
        )
        variables |= on_hosts_containerd
        _check_threshold(
            given.threshold, series, playbook, cluster, (task_vars | variables, self._templar, self._loader)
        )
        # Side-by-side rounds reuse this playbook's connection, so they also work if it prompted for a password.
        children = self._children(cluster, task_vars) if series.method != SIDE_BY_SIDE or has_leftovers else None
        for line in (*_plan(series, load, obstacles), *unused.plan_notes(task_vars)):
            display.say(line)
        if setup.manager_limit:
            display.say("both programs get 1 manager, because one of them is assumed not to run with more")
        if on_hosts_containerd:
            display.say("both programs get the host's containerd, because only one of them embeds its own")
        if self._task.check_mode:
            return {"changed": False, "green": True}

        with self._launcher(playbook, series, cluster, children, variables, task_vars) as launcher:
            if has_leftovers:
                launcher.remove_left_nodes(programs["base"].variables() if programs else {})
            if series.method == SIDE_BY_SIDE:
                with contextlib.closing(setup.host):
                    rounds = Rounds(setup.host, programs, setup.lookup_context)
                    stop_reason = SideBySide(series, programs, rounds, display, given.threshold).run()
            else:
                verify = _verifier(t.cast(Children, children), playbook, lambda _side: variables)
                driver = Driver(series, programs, launcher, display.say, verify=verify)
                stop_reason = run_extended(series, given.threshold, driver.run, display.say)
            new_program = plain(programs["new"].settings(), secrets=self._secrets) if programs else {}
            ending = series.end(
                Ending(threshold=str(given.threshold), stop_reason=stop_reason, new_program=new_program)
            )
        with reporting_damaged_results(series.folder):
            report = reporting.report(series, ending)
            show(printed_lines(report, display_path(series.folder / PAGE)))
            write_all(report, series.folder)
            return _publish(series, report)

    def _open_series(
        self,
        cluster: Settings,
        given: _Options,
        playbook: str,
        variables: dict[str, object],
        task_vars: dict[str, object],
    ) -> Series:
        """Return a new series, or the one to resume. Raises ResultsError if the inputs of that one changed."""
        identity = given.checksums | inputs(given.kind, playbook, task_vars, self._templar, self._loader)
        series = _series(given.kind, cluster, given.runs, identity)
        if cluster["resume"]:
            defaults = DEFAULTS if series.method == SIDE_BY_SIDE else {}
            run_vars = {PREFIX + name: value for name, value in defaults.items()} | task_vars | variables
            self._check_unchanged(series, identity, [planned_variables(playbook, run_vars)])
        return series

    def _derive_setup(
        self, cluster: Settings, programs: dict[str, request.SideProgram], task_vars: dict[str, object]
    ) -> _Setup:
        """Derive the settings again, with no more managers than both programs can run."""
        public = public_variables(self._templar, self._loader, task_vars)
        manager_limit = request.manager_count_override(
            programs.values(), public.given("managers"), Path(cluster["programs_dir"]), cluster["fixed"]
        )
        lookup_context = (task_vars | manager_limit, self._templar, self._loader)
        limited_cluster = cluster_lookup.derive(*lookup_context)
        host = RoundHost(functools.partial(self._call, task_vars), limited_cluster, programs, lookup_context)
        return _Setup(public, manager_limit, lookup_context, limited_cluster, host)

    def _qualify(
        self, only_parts: tuple[str, ...], *, has_leftovers: bool, task_vars: dict[str, object]
    ) -> dict[str, object]:
        # What a killed run left is removed before the first part, so it must not shape the plan.
        lookup_context = (task_vars | {cluster_lookup.IGNORE_RUNNING: True}, self._templar, self._loader)
        cluster = cluster_lookup.derive(*lookup_context)
        if cluster["binary"] and not self._task.check_mode:  # the parts depend on the program's API, so download it
            program = request.SideProgram("warren_load_binary", cluster["binary"], cluster["binary_sha256"])
            program.files(Path(cluster["programs_dir"]))
        resumed = Series.find(Path(cluster["results_dir"]), "qualify", cluster["resume"]) if cluster["resume"] else None
        plan = parts.Planner(*lookup_context).plan(only_parts, resumed)
        part_vars = {part.name: part.variables for part in plan.parts}
        identity = inputs("qualify", "warren.load.qualify", *lookup_context) | {PARTS: list(part_vars)}
        identity[parts.CHOSEN] = resumed.identity.get(parts.CHOSEN) if resumed else list(plan.only)
        series, children = _series("qualify", cluster, None, identity), self._children(cluster, task_vars)
        if cluster["resume"]:
            self._check_unchanged(
                series, identity, [children.plan(SCENARIO, variables) for variables in part_vars.values()]
            )
        display = self._progress
        overlapping = parts.can_overlap(plan, series.pending())
        why_in_turn = part_namespaces.obstacle(cluster, children) if overlapping else ""
        for line in (*parts.plan_lines(plan, series.pending(), why_in_turn), *unused.plan_notes(task_vars)):
            display.say(line)
        if self._task.check_mode:
            return {"changed": False, "green": True}

        side_by_side = [] if why_in_turn else overlapping
        # A real worker's hosts are namespaces already, and cleanup.yml finds them in the sandbox's usual folder.
        isolations = {
            name: part_namespaces.isolation(cluster, series.folder, name)
            for name in side_by_side
            if name != parts.WORKER
        }
        for name, isolation in isolations.items():
            part_vars[name] = {**part_vars[name], "warren_load_cluster": isolation.cluster}
        read = functools.cache(functools.partial(read_part, series))
        with self._launcher(SCENARIO, series, cluster, children, {}, task_vars) as launcher:
            if has_leftovers:
                launcher.remove_left_nodes({})
            Driver(
                series,
                {},
                dataclasses.replace(launcher, by_side=part_vars, isolations=isolations),
                display.say,
                judge=lambda attempt: overall_verdict.outcome_text(read(attempt)),
                verify=_verifier(children, SCENARIO, part_vars.__getitem__),
                limit=parts.MAX_AT_ONCE,
                overlapping=side_by_side,
                starts=parts.starts_at_once(),
                spoiled=lambda: spoiled_parts(list(map(read, series.attempts))),
            ).run()
            series.end(Ending(plan=plan.stored()))
        with reporting_damaged_results(series.folder):
            card = scorecard.report(series, plan)
            show(scorecard.lines(card, display_path(series.folder / PAGE), COLUMNS))
            scorecard.write_all(card, series.folder)
            return _publish(series, card)

    def _refuse_if_in_use(self, cluster: Settings, task_vars: dict[str, object]) -> None:
        """Raise ResultsError if a live run has locked the cluster. Its nodes look like those of a killed one."""
        lock: Result = {"path": cluster["lock_file"], "runs_dir": f"{cluster['dir']}/runs", "cluster": cluster["name"]}
        result = self._call(task_vars, "_run_lock", lock | {"run_id": "series"}, check_mode=True)
        if result.get("failed"):
            raise ResultsError(str(result.get("msg")))

    @contextlib.contextmanager
    def _launcher(
        self,
        playbook: str,
        series: Series,
        cluster: Settings,
        children: Children | None,
        variables: dict[str, object],
        task_vars: dict[str, object],
    ) -> Iterator[Launcher]:
        """Store and lock a series, and yield the launcher for its runs."""
        disposable = cluster["sandbox"] and not (cluster["kept_nodes"] or cluster["_network"]["kept"])
        display, series.command, series.ending = self._progress, record_typed(self._secrets), None
        if not cluster["resume"]:
            series.save()
        display.say(f"to continue after an interruption, add -e resume={series.folder.name}")
        with (
            cleaning_up_after_playbook(),
            _lock_series(series, display) as lock,
            contextlib.closing(display),
            Supervisors[SeriesProgress]() as supervisors,
        ):
            if cluster["resume"]:
                self._refuse_if_in_use(cluster, task_vars)
            _remove_abandoned(cluster)
            own_cluster = series.kind != "repeat" or disposable
            jobs, logs = children.jobs if children else None, display_path(series.folder / "logs")
            farewell = f"interrupted. The cleanup is still running, and writes to {logs}"
            with display.unless_completed(farewell) if series.method != SIDE_BY_SIDE else contextlib.nullcontext():
                yield Launcher(playbook, series.folder, jobs, variables, own_cluster, display, lock, supervisors)

    def _children(self, cluster: Settings, task_vars: dict[str, object]) -> Children:
        if tags := launch.ignored_tags(context.CLIARGS, list(self._task.tags)):
            self._display.warning(f"Each run is a whole playbook of its own, so it does not get {all_of(tags)}.")
        return Children(cluster, vars_of_play(self._task), (task_vars, self._templar, self._loader))

    def _check_unchanged(self, series: Series, identity: dict[str, object], plans: list[dict[str, object]]) -> None:
        if changed := changed_inputs(series.identity, identity, plans, self._templar, self._loader):
            raise ResultsError(
                f"Cannot resume {series.folder.name}, because {all_of(changed)} changed: undo the change, or run "
                "without -e resume."
            )

    def _call(
        self,
        task_vars: dict[str, object],
        module: str,
        arguments: Result,
        python: str = "",
        on_status: Callable[[Result], None] | None = None,
        *,
        check_mode: bool = False,
    ) -> Result:
        if on_status:
            action = RoundAction(**ansible_compat.action_arguments(self, nested.task_of(self, module, arguments)))
            action.on_status = on_status
        else:
            action = nested.load(self, module, arguments, check_mode=check_mode)
        return nested.run(action, task_vars | ({"ansible_python_interpreter": python} if python else {}))


def _parse_options(options: dict[str, object]) -> _Options:
    """Parse the task's options, and find the programs. Raises ResultsError."""
    kind = str(options["kind"])
    if kind == "ab":
        _refuse_single_binary()
    only_parts = parts.parse_names(options["part"]) if kind == "qualify" else ()
    runs = request.parse_runs(options["runs"])
    threshold = thresholds.parse(options["threshold"])
    programs = {
        side: request.SideProgram(f"{side}_binary", str(options[f"{side}_binary"] or ""), options[f"{side}_sha256"])
        for side in filter(None, SIDES[kind])
    }
    return _Options(
        kind=kind,
        playbook=str(options["playbook"] or ""),
        only_parts=only_parts,
        runs=runs,
        threshold=threshold,
        programs=programs,
        checksums={program.option: program.identity() for program in programs.values()},
    )


def _remove_abandoned(cluster: Settings) -> None:
    """Remove what killed playbooks left, because a resumed part gets its old folder. Raises ResultsError."""
    try:
        abandoned.remove_all(abandoned.home(cluster))
    except abandoned.RemovalError as error:
        raise ResultsError(str(error)) from error


def _refuse_single_binary() -> None:
    """Raise ResultsError if the user typed one program for both sides of an A/B comparison."""
    typed = command_line.typed_names()
    if names := sorted(typed & {"warren_load_binary", "warren_load_binary_sha256"}):
        options = [names[0].replace("warren_load", side) for side in SIDES["ab"]]
        advice = command_line.advice_without(names) if typed.issuperset(options) else []
        raise ResultsError("\n".join([f"{names[0]} has no effect here: only {all_of(options)} count.", *advice]))


def _series(kind: str, cluster: Settings, runs: int | None, identity: dict[str, object]) -> Series:
    """Return a new series, or the stored one that the user asked to resume."""
    home = Path(cluster["results_dir"])
    if not cluster["resume"]:
        return Series.new(home, kind, runs, cluster["seed"], identity)
    series = Series.find(home, kind, cluster["resume"])
    series.given_runs = runs or series.given_runs
    series.attempts = series.without_crashed_parts()
    return series


def _choose_method(
    series: Series, cluster: Settings, given: _Options, setup: _Setup, *, has_leftovers: bool
) -> list[method.SideBySideObstacle]:
    """Set the method and the large sizes of an A/B comparison. Return the obstacles to running it side by side."""
    with reporting_damaged_results(series.folder):
        needs_host = series.method == SIDE_BY_SIDE and has_pending_rounds(series, given.threshold)
    if given.kind != "ab":
        return []
    if cluster["resume"] and not needs_host:
        return []
    obstacles = [*method.load_obstacles(given.playbook, setup.limited_cluster, setup.public), *setup.host.obstacles()]
    _set_comparison_method(series, obstacles, "this machine" if cluster["local"] else cluster["generator"])
    if obstacles:
        return obstacles
    if not has_leftovers:
        setup.host.refuse_running_nodes()
    if not cluster["resume"]:
        series.sized_by = [*(["runs"] if given.runs else []), *method.given_sizes(setup.public)]
        series.sizes = [] if series.sized_by else list(SIZES)
    return []


def _set_comparison_method(series: Series, obstacles: list[method.SideBySideObstacle], host: str) -> None:
    """Record whether an A/B comparison runs its two clusters side by side on ``host``, or one after the other.

    Raises ResultsError if an obstacle prevents resuming a side-by-side comparison.
    """
    if obstacles and series.method == SIDE_BY_SIDE:
        raise ResultsError(
            f"Cannot resume {series.folder.name} side by side, because {obstacles[0].reason}: "
            f"{method.remedy(obstacles)}, or run without -e resume."
        )
    series.method = SEQUENTIAL if obstacles else SIDE_BY_SIDE
    series.reason = obstacles[0].reason if obstacles else f"both clusters fit on {host}"


def _check_threshold(threshold: Threshold, series: Series, playbook: str, cluster: Settings, scope: Context) -> None:
    """Raise ResultsError if the threshold names something that the runs cannot measure."""
    if series.method == SIDE_BY_SIDE:
        threshold.check_names()
    elif threshold.named and playbook.startswith("warren.load."):  # a user's playbook may add any objective
        threshold.check_names(own_objective_ids(playbook, cluster, scope), per_step=True)


def _plan(series: Series, load: str, obstacles: list[method.SideBySideObstacle]) -> Iterator[str]:
    """Yield the lines that announce what the series will run."""
    runs = pluralize(series.runs, "run")
    if series.method == SIDE_BY_SIDE:
        default_rounds = f"{series.min_rounds} rounds, or up to {MAX_ROUNDS} if they fit in 5 minutes"
        runs = f"both programs side by side, {pluralize(series.runs, 'round') if series.given_runs else default_rounds}"
    elif series.kind == "ab":
        runs = runs if series.given_runs else f"as many runs as fit in 20 minutes ({DEFAULT_RUNS} to {MAX_RUNS})"
        runs += " of each program, in random order"
    runs_done = len(series.counted()) // series.at_once
    done_text = f", {runs_done} done" if runs_done else ""
    yield f"{load.removeprefix('warren.load.')}: {runs}{done_text}"
    if series.sizes:
        labels = all_of([size.label for size in LargeRounds.of(series)])
        yield f"then {ROUNDS} rounds each with {labels}: about 6 more minutes"
    if series.method == SEQUENTIAL:
        yield reporting.method_text(series)
    if obstacles:
        yield f"to compare side by side, which is faster and finds more, {method.remedy(obstacles)}"


def _verifier(
    children: Children, playbook: str, variables_of: Callable[[str], Mapping[str, object]]
) -> Callable[[RunSpec, Results], str]:
    """Return a function that checks a run against its plan. ``variables_of`` gives a side's or a part's variables."""
    return lambda spec, results: children.mismatch(playbook, {**variables_of(spec.side), **spec.variables}, results)


@contextlib.contextmanager
def _lock_series(series: Series, display: SeriesDisplay) -> Iterator[int]:
    """Lock the folder of a series of runs during the ``with`` block, and reload the series' run history from disk.

    If an interrupted run is still cleaning up, wait for it to release the lock.
    """
    lock = os.open(series.folder, os.O_RDONLY)
    try:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            display.say(f"waiting: {display_path(series.folder)} is still running or cleaning up")
            fcntl.flock(lock, fcntl.LOCK_EX)
        stored = Series.find(series.folder.parent, series.kind, str(series.folder))
        series.attempts, series.overlap = stored.without_crashed_parts(), stored.overlap
        yield lock
    finally:
        os.close(lock)


def _publish(series: Series, report: Report) -> dict[str, object]:
    """Hand the written report over to the user and to CI, and return the task's result."""
    sudo_owner.hand_over(series.folder)
    if not (junit.MISSING or junit.callback_writes()):
        write(series.folder.parent / "junit.xml", junit.render(report.suite))
    summary = {"verdict": report.verdict, "green": report.green, "summary": report.sentence, "path": str(series.folder)}
    return {"changed": True, **summary, "cases": [dataclasses.asdict(case) for case in report.suite.cases]}
