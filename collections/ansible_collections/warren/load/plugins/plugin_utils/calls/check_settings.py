# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the settings from the command line and the inventory."""

from __future__ import annotations

import contextlib
import os
import re
import sys
from collections.abc import Collection, Iterator, Sequence
from pathlib import Path

from ansible import context
from ansible.errors import AnsibleError
from ansible.template import Templar
from ansible.utils.display import Display

from ...module_utils.text.units import all_of
from ..actions.framing import FramedAction, Result
from ..ansible_glue import ansible_compat
from ..ansible_glue.ansible_compat import DataLoader
from ..ansible_glue.command_line import FROM_PARENT, advice_without, typed_names, with_sudo
from ..ansible_glue.variables import Variables, magic_variables
from ..deploy import libraries
from ..display.wording import display_path
from ..phases import PHASES, USER_TASKS
from ..plan import scenario_files, selection
from ..run import cluster_lookup
from ..settings import mistyped, other_account, unused
from ..settings.clean_ups import ONLY_SELECTORS, CleanUp
from ..settings.cluster import sandbox_network
from ..settings.cluster.inventory import HOLLOW_GROUP, abbreviate_names
from ..settings.declarations import (
    ARGUMENTS,
    HOST_CREATION,
    PER_NODE_SETTINGS,
    PREFIX,
    SETTINGS,
    SHORT_NAMES,
    VARIABLES,
    as_text,
    setting_of,
)
from ..settings.evaluation import Values, source_of
from ..settings.mistyped import SettingsProblem
from ..settings.model import Settings
from ..settings.public_variables import extra_variables, host_settings, public_variables
from ..settings.values import Public, meant_setting
from .beginning import fail

WORKER_STARTING_PLAYBOOKS = ("run", "repeat", "ab", "qualify", "cluster-up")  # those that start simulated workers
# In these playbooks, an invalid setting causes a warning instead of an error.
READ_ONLY_PLAYBOOKS = ("report", "compare", "history", "profile-view")
VERDICT_PLAYBOOKS = ("run", "qualify", "ab", "repeat")
REPEATING_PLAYBOOKS = ("ab", "repeat")
NEVER_REFUSED = ("report", "compare", "profile-view")  # history is refused, because a typo would turn its gate green
HOSTS_CREATED = "_load_hosts_created"  # a variable: hosts-up has had the same settings, in this command or CI step


def check_settings(action: FramedAction, task_vars: Result, playbook: str = "", errors: Sequence[str] = ()) -> Result:
    """Fail for invalid and unused settings. ``errors`` are those that a lookup has found."""
    for warning in ansible_compat.version_warnings():
        Display().warning(warning)  # Ansible prints equal warnings only once
    if playbook not in READ_ONLY_PLAYBOOKS:
        ansible_compat.check_action_api(action)
    if refusal := libraries.refusal(playbook):
        return fail(action, task_vars, refusal)
    problems = [SettingsProblem(error, True) for error in errors]
    facts: dict[str, object] = {HOSTS_CREATED: True} if playbook == "hosts-up" else {}
    # Run the check on the first host only, because a user's play may import the `cluster` role on every host.
    if magic_variables(task_vars)["inventory_hostname"] == magic_variables(task_vars)["ansible_play_batch"][0]:
        check = _Check(playbook, task_vars, action._templar, action._loader)
        account_problems = check.account_problems()
        # Under the wrong account, other errors would mislead: hosts seem to be missing, and folders unsafe.
        problems = [problem for problem in account_problems if problem.fatal] or [
            *account_problems,
            *check.all_problems(problems),
        ]
        facts |= {} if check.is_in_series else {unused.IN_FILES: check.unused_in_files}
    texts = list(dict.fromkeys(problem.text for problem in problems))
    if playbook not in NEVER_REFUSED and any(problem.fatal for problem in problems):
        needless = [problem.needless for problem in problems if problem.fatal]
        advice = advice_without({name for names in needless for name in names}) if all(needless) else []
        return fail(action, task_vars, "\n".join([*texts, *advice]))
    return {"changed": False, "warnings": texts, "ansible_facts": facts}


def _readable(value: object) -> object:
    """Return a variable's value, or its encrypted form if the key of its vault is missing."""
    try:
        as_text(value)
    except AnsibleError:
        return source_of(value)
    return value


class _Check:
    def __init__(self, playbook: str, variables: Variables, templar: Templar, loader: DataLoader) -> None:
        self.playbook, self.used = playbook, unused.USED.get(playbook, unused.ALL)
        self.variables, self.context = variables, (variables, templar, loader)
        self.clean_up = CleanUp.of(variables, templar.template)
        self.public = public_variables(templar, loader, {**variables, "settings_playbook": ""})  # every setting
        self.extra_vars = {name: _readable(value) for name, value in extra_variables(loader, variables).items()}
        self.typed = typed_names() & self.extra_vars.keys()
        self.unused_in_files: list[str] = []
        # A playbook with a verdict refuses to ignore these settings. A series has checked them for all its runs.
        self.is_in_series = FROM_PARENT in self.extra_vars
        self.critical = unused.TESTED if playbook in VERDICT_PLAYBOOKS and not self.is_in_series else frozenset()
        self.has_cluster = "endpoint" in self.used
        groups = magic_variables(variables)["groups"]
        self.reader = (groups.get("generators") or ["localhost"])[0] if self.has_cluster else "localhost"
        self.managers = groups.get("managers", [])
        hosts = [
            host for group in ("managers", "workers", HOLLOW_GROUP, "generators") for host in groups.get(group, [])
        ]
        self.raw = {
            host: ansible_compat.raw_host_vars(magic_variables(variables)["hostvars"], host)
            for host in [*hosts, "localhost"]
        }
        evaluated = Values.of(variables)
        self.hosts = {host: host_settings(*raw_vars, evaluated) for host, raw_vars in self.raw.items()}

    def all_problems(self, errors: list[SettingsProblem]) -> list[SettingsProblem]:
        """Return the ``errors`` of the lookup, and the other problems. A clean-up only warns of most of them."""
        if not self.clean_up:
            return [*errors, *self.problems(not errors)]
        variables, templar, loader = self.context
        refusals = errors
        if self.has_cluster:
            cluster = cluster_lookup.derive({**variables, ONLY_SELECTORS: True}, templar, loader)
            refusals = [
                SettingsProblem(text, True) for text in cluster["errors"] if text not in cluster["_start_errors"]
            ]
        for name in SETTINGS:
            self.public.get(name)
        others = [*errors, *map(SettingsProblem, self.public.errors), *self.problems(not refusals)]
        selectors = self.clean_up.selectors
        refusals = [*refusals, *(problem for problem in others if problem.fatal and problem.setting in selectors)]
        return refusals or [SettingsProblem(problem.text) for problem in others]

    def problems(self, valid: bool) -> list[SettingsProblem]:
        """Return all errors and warnings about the settings.

        Unused settings are reported only if there are no other errors. Pass ``valid=False`` if the caller
        has already found an error.
        """
        problems = [
            *self._mistyped(),
            *self._invalid_host_settings(),
            *self._unresolved_selectors(),
            *self._build_beside_endpoint(),
            *self._conflicting_totals(),
            *self._unfit_machine(),
        ]
        problems += self._unread_beside_playbook()
        if self.playbook in READ_ONLY_PLAYBOOKS:
            problems += [SettingsProblem(error) for error in self.public.misspellings]
        if not any(problem.fatal for problem in problems):  # a value that was cut at a space is empty too
            problems += self._empty()
        if valid and not self.is_in_series and not any(problem.fatal for problem in problems):
            problems += [*self._overridden(), *self._unused()]
        return problems

    def account_problems(self) -> list[SettingsProblem]:
        """Return the problems caused by an earlier run with sudo if this one has none, or the other way round."""
        other_uid = other_account.other_uid()
        # An interrupted run must always be able to clean up after itself.
        if other_uid is None or self.playbook in READ_ONLY_PLAYBOOKS or "load_only_run" in self.variables:
            return []
        problems = list(other_account.host_problems(self.public))
        if problems or not self.has_cluster:
            return problems
        cluster = cluster_lookup.derive(*self.context)
        return list(other_account.cluster_problems(self.playbook, self.public, cluster, other_uid))

    def _mistyped(self) -> Iterator[SettingsProblem]:
        """Report variables that were probably meant as settings or arguments, but have the wrong name or place."""
        scopes = [self.variables, *(raw for raw, _template in self.raw.values())]
        # A variable used in a setting's value is not a typo, such as `binary` in `warren_load_binary: "{{ binary }}"`.
        values = (scope[name] for scope in scopes for name in scope if name.startswith(PREFIX))
        templates = {value for value in values if isinstance(value, str) and "{{" in value}
        referenced = {word for template in templates for word in re.findall(r"\w+", template)}
        names = {name for scope in scopes for name in scope if name not in referenced}
        extra_vars = {name: value for name, value in self.extra_vars.items() if name in names}
        typed = self.typed & extra_vars.keys()
        given_values = {name: self.public.given(name) for name in SETTINGS}
        critical = {"binary", "endpoint"} if self.playbook == "cluster-up" else self.critical
        yield from mistyped.dropped_words(context.CLIARGS.get("extra_vars") or ())
        yield from mistyped.wrong_prefixes(names, self.used)
        strangers = typed - set(ARGUMENTS.get(self.playbook, ()))
        yield from mistyped.misspelt_short_names(strangers, fatal=self.playbook not in READ_ONLY_PLAYBOOKS)
        yield from mistyped.missing_prefixes(extra_vars, typed, given_values, self.used, critical)
        yield from mistyped.misspelt_arguments(self.playbook, extra_vars, typed, names)
        for name in sorted(self.used):
            if (variable := f"{PREFIX}{name}".upper()) in os.environ and given_values[name] is None:
                text = f"{variable} in the environment has no effect: use -e {PREFIX}{name}=VALUE."
                yield SettingsProblem(text, name in self.critical)

    def _empty(self) -> Iterator[SettingsProblem]:
        """Report empty typed settings, and an empty program from anywhere if the simulator would stand in for it."""
        if self.is_in_series:
            return
        names, scope = set(filter(setting_of, self.typed)), self.variables
        if PREFIX + "binary" not in scope and self.managers:
            scope = {**self.raw[self.managers[0]][0], **scope}
        if self.critical and "binary" in self.used and not self.public.get("endpoint"):
            names |= {PREFIX + "binary"} & scope.keys()
        values, template = {}, self.context[1].template
        for name in (name for name in names if self.public.given(setting_of(name)) is None):
            with contextlib.suppress(AnsibleError):  # it is among the errors of the lookup
                values[name] = ansible_compat.unless_omitted(template, scope[name], "omitted on purpose")
        yield from mistyped.empty_settings(values, self.critical & set(self.used))
        if self.playbook in REPEATING_PLAYBOOKS and self._series_playbook() == "":
            yield SettingsProblem("playbook is empty: give it a value, or leave it out to test the default load.", True)

    def _build_beside_endpoint(self) -> Iterator[SettingsProblem]:
        """Report a build that the run would not test. An endpoint replaces a build that was given less directly."""
        scopes = (self.typed, self.extra_vars)
        replaces_build = any(f"{PREFIX}endpoint" in scope and f"{PREFIX}binary" not in scope for scope in scopes)
        has_both = self.public.get("endpoint") and self.public.get("binary") and "binary" in self.used
        if self.critical and has_both and not replaces_build:
            yield SettingsProblem(
                f"{PREFIX}binary would not be tested, because {PREFIX}endpoint names a running cluster: leave out "
                "the endpoint to test the build, or the binary to test that cluster.",
                True,
            )

    def _invalid_host_settings(self) -> Iterator[SettingsProblem]:
        """Report invalid settings in the variables of hosts other than the current one."""
        errors: dict[tuple[str, str], list[str]] = {}
        for host, settings in self.hosts.items():
            read = set(self.used) & (unused.ALL if host == self.reader else PER_NODE_SETTINGS)
            for name, value in sorted(settings.items()):
                if value != self.public.given(name) and PREFIX + name not in self.extra_vars:
                    public = Public({PREFIX + name: value}, VARIABLES)
                    if name in read:
                        public.get(name)
                    for error in public.errors:
                        errors.setdefault((meant_setting(PREFIX + name), error), []).append(host)
        for (name, error), hosts in errors.items():
            if error not in self.public.errors:
                yield SettingsProblem(f"In the variables of {abbreviate_names(hosts)}: {error}", True, setting=name)

    def _unresolved_selectors(self) -> Iterator[SettingsProblem]:
        """Report the hosts on which a clean-up cannot tell what to remove, because a template fails."""
        for name in sorted(self.clean_up.selectors) if self.clean_up and self.has_cluster else ():
            variable, hosts = PREFIX + name, []
            for host, (raw, template) in self.raw.items():
                try:
                    if variable in raw and name not in self.hosts[host]:
                        ansible_compat.unless_omitted(template, raw[variable], "")
                except AnsibleError:
                    hosts.append(host)
            if hosts and "localhost" not in hosts:
                text = (
                    f"In the variables of {abbreviate_names(hosts)}: {variable} cannot be resolved: correct its value."
                )
                yield SettingsProblem(text, True, setting=name)

    def _unread_beside_playbook(self) -> Iterator[SettingsProblem]:
        """Report settings in the group_vars and host_vars of the user's playbook, which an imported play lacks."""
        hostvars = magic_variables(self.variables)["hostvars"]
        localhost_vars = self.raw["localhost"][0]
        set_by_play = {
            name
            for name in self.variables
            if name.startswith(PREFIX) and source_of(self.variables[name]) != source_of(localhost_vars.get(name))
        }
        for playbook in filter(Path.is_file, map(Path, context.CLIARGS.get("args") or ())):
            if not any(playbook.with_name(name).is_dir() for name in ("group_vars", "host_vars")):
                continue
            unread: set[str] = set()
            for host, (raw, _template) in self.raw.items():
                with contextlib.suppress(AnsibleError):  # such as a vault that only the user's other plays open
                    playbook_dir_vars = ansible_compat.variables_beside(hostvars, host, str(playbook.parent.absolute()))
                    names = (PREFIX + name for name in self.used if PREFIX + name in playbook_dir_vars)
                    unread.update(name for name in names if playbook_dir_vars[name] != raw.get(name))
            if dropped := sorted(unread - set_by_play):
                yield SettingsProblem(
                    f"Ansible does not give the variables beside {display_path(playbook)} to a playbook that it "
                    f"imports: set {all_of(dropped)} in the import's `vars`, in the inventory, or with -e.",
                    self.playbook in VERDICT_PLAYBOOKS,
                )

    def _conflicting_totals(self) -> Iterator[SettingsProblem]:
        """Report hosts whose `warren_load_workers`, the total number of simulated workers, differs from this host's."""
        if self.playbook not in WORKER_STARTING_PLAYBOOKS or f"{PREFIX}workers" in self.extra_vars:
            return
        total = str(self.hosts[self.reader].get("workers"))
        fleets = magic_variables(self.variables)["groups"].get(HOLLOW_GROUP, [])
        if differing_hosts := [host for host in fleets if str(self.hosts[host].get("workers")) != total]:
            yield SettingsProblem(
                f"{PREFIX}workers is the total for the group {HOLLOW_GROUP}, but its value on {self.reader} differs "
                f"from its value on {abbreviate_names(differing_hosts)}: set it for the group `all`, or with -e.",
                True,
            )

    def _unfit_machine(self) -> Iterator[SettingsProblem]:
        """Report what this machine lacks for namespace hosts, or for a sandbox with real workers."""
        uses_netns = self.playbook == "hosts-up" and self.public.get("provider") == "netns"
        if uses_netns and sys.platform == "linux" and os.geteuid():
            yield SettingsProblem(f"Hosts in network namespaces need root, so use sudo:\n{with_sudo()}", True)
        uses_sandbox = self.public.get("sandbox") and not self.public.get("endpoint")
        has_real_workers = uses_sandbox and self.public.given("worker_kind") == "real"
        has_binary = self.playbook == "ab" or self.public.given("binary") not in (None, "simulator")
        if has_real_workers and has_binary and self.playbook in WORKER_STARTING_PLAYBOOKS:
            yield from (SettingsProblem(error, True) for error in sandbox_network.machine_errors())

    def _overridden(self) -> Iterator[SettingsProblem]:
        for variable in (name for name in mistyped.overridden_short_names(self.extra_vars) if name in self.typed):
            text = f"{variable} has no effect: {SHORT_NAMES[variable]} is also given with -e. Use only that name."
            yield SettingsProblem(text, setting_of(variable) in self.critical)

    def _unused(self) -> Iterator[SettingsProblem]:
        """Report each setting that has no effect."""
        given = {
            name: variable
            for variable in self.extra_vars
            if (name := setting_of(variable)) and self.public.given(name) is not None
        }
        if self.variables.get(HOSTS_CREATED) and self.playbook != "hosts-up":
            given = {name: variable for name, variable in given.items() if name not in HOST_CREATION}
        reasons = [*unused.unused_by_playbook(self.playbook, self.public.get("provider"))]
        typed = given.keys() & map(setting_of, self.typed)
        needed = {name for name in typed & self.critical if unused.asks_for_test(name, self.public)}
        if self.has_cluster:
            settings = self.hosts[self.reader].items()
            changes = {} if self.clean_up else {name: value for name, value in settings if name not in given}
            cluster = cluster_lookup.derive(*self.context, changes)
            reasons += self._unused_by_cluster(cluster)
            if self.public.given("worker_kind") == "hollow" and (cluster["ours"] or cluster["hollow_workers"]):
                needed.discard("worker_kind")  # the run has what it asks for
            # Show warnings about the cluster only for the cluster-up playbook; a load test prints them in its plan.
            if self.playbook == "cluster-up":
                yield from map(SettingsProblem, cluster["_notes"])
        if "load_only_run" not in self.variables:  # the cleanup of an interrupted run gets all of that run's settings
            refused = {name: given[name] for names, _why in reasons for name in names if name in needed}
            needless = tuple(refused.values())
            yield from (SettingsProblem(text, True, needless) for text in unused.warnings(refused, reasons))
            yield from map(
                SettingsProblem, unused.warnings({name: given[name] for name in typed.difference(refused)}, reasons)
            )
        shared = given.keys() - typed
        used = shared - {name for names, _why in reasons for name in names} - set(self._unused_by_steps(shared))
        overridden = set(mistyped.overridden_short_names(self.extra_vars))
        self.unused_in_files = sorted(
            variable
            for variable in filter(setting_of, self.extra_vars.keys() - self.typed)
            if setting_of(variable) not in used or variable in overridden
        )
        for name, value in self.hosts["localhost"].items():
            if name in SETTINGS and name not in given and value != self.public.given(name):
                yield SettingsProblem(
                    f"{PREFIX}{name} in the inventory has no effect, because the playbook sets it. To change it, use "
                    "-e."
                )
        for name in () if self.playbook in READ_ONLY_PLAYBOOKS else sorted(set(self.used) - given.keys()):
            for text in unused.misplaced_warnings(self.hosts, self.reader, self.managers, [name]):
                yield SettingsProblem(text, name in self.critical)

    def _unused_by_cluster(self, cluster: Settings) -> unused.Reasons:
        """Yield the settings that the cluster or the load does not use."""
        scenario = self._scenario(cluster)
        steps = list(scenario.each_step()) if scenario else []
        churning_steps = (step for step in steps if "churn" in PHASES.get(step.phase, USER_TASKS).settings)
        churns = [step.given.get("churn", cluster["churn"]) for step in churning_steps]
        is_unknown = self.playbook in REPEATING_PLAYBOOKS and not scenario
        may_add_workers = is_unknown or any(step.phase == "capacity" for step in steps)
        yield from unused.unused_by_cluster(
            cluster, self.playbook, bool(churns) and not any(churns), may_add_workers=may_add_workers
        )
        if not (is_unknown or any("fault" in step.given for step in steps)):
            yield from unused.unused_by_fault(cluster)
        if scenario and self.playbook in REPEATING_PLAYBOOKS:  # a load test checks its steps in its stage `check`
            names = [name for name in SETTINGS if any(selection.unused_setting_warnings(scenario, [name]))]
            yield names, f"scenario {scenario.name} does not use it."

    def _unused_by_steps(self, names: Collection[str]) -> Iterator[str]:
        """Yield the settings that no step of a load test uses. Its stage `check` refuses the typed ones."""
        if self.playbook != "run" or not names:
            return
        scenario, from_file = cluster_lookup.scenario(*self.context), not self.variables.get("load_scenario", True)
        for name in names:
            if any(selection.unused_setting_warnings(scenario, [name], from_file=from_file)):
                yield name

    def _scenario(self, cluster: Settings) -> scenario_files.Scenario | None:
        """Return the scenario of the load test or of the series' runs. That of a user's own load is not known yet."""
        if self.playbook == "run":
            return cluster_lookup.scenario(*self.context)
        if self.playbook not in REPEATING_PLAYBOOKS:
            return None
        chosen = self._series_playbook() or cluster["scenario_file"] or "quick"
        name = re.sub(r"^load-(small|medium|large|massive|custom)$", "load", str(chosen))
        return scenario_files.built_in(name) if name in scenario_files.built_in_names() else None

    def _series_playbook(self) -> object:
        """Return the argument `playbook`, or None. An inventory's variable of that name is not ours."""
        inventory = ansible_compat.inventory_variables(magic_variables(self.variables)["hostvars"], "localhost")
        value = self.variables.get("playbook")
        return None if value == inventory.get("playbook") else self.context[1].template(value)
