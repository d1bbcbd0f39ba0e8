# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the child runs of a series get from their parent, and whether they ran with it.

Each run gets the parent's hosts and settings. Afterwards, what it has recorded is compared with the plan.
"""

from __future__ import annotations

from ansible import context
from ansible.template import Templar

from ...module_utils.judge.rows import ObjectiveError
from ...module_utils.text.units import all_of
from ..ansible_glue.ansible_compat import DataLoader, load_extra_vars
from ..ansible_glue.variables import Variables
from ..results.model import Results
from ..results.results_error import ResultsError
from ..run import abandoned, cluster_lookup
from ..run.begin import recorded
from ..settings.declarations import PREFIX, setting_of
from ..settings.model import Settings
from ..settings.user_files import objectives_file
from . import inheritance, inputs, launch

SCENARIO = "warren.load.scenario"


def planned_variables(playbook: str, variables: Variables) -> dict[str, object]:
    """Return the variables that a run of ``playbook`` sees, with those that the playbook sets itself."""
    return {**variables, "load_scenario": ""} if playbook == SCENARIO else dict(variables)


def own_objective_ids(playbook: str, cluster: Settings, scope: tuple[Variables, Templar, DataLoader]) -> list[str]:
    """Return the ids in the user's file of objectives, and in the scenario's. Raises ResultsError or ScenarioError."""
    variables, templar, loader = scope
    rows = list(cluster_lookup.scenario(planned_variables(playbook, variables), templar, loader).objectives)
    if path := cluster["objectives_file"]:
        try:
            rows += objectives_file.load(path, loader.get_text_file_contents)
        except ObjectiveError as error:
            raise ResultsError(str(error)) from error
    return [str(row.get("id")) for row in rows]


class Children:
    """The playbooks that a series starts. The constructor raises ResultsError if they cannot get its settings."""

    def __init__(
        self, cluster: Settings, play_vars: Variables, lookup_context: tuple[Variables, Templar, DataLoader]
    ) -> None:
        self._parent_vars, self._templar, self._loader = lookup_context
        typed = load_extra_vars(self._loader)
        arguments = launch.inherited_arguments(context.CLIARGS)
        inherited = inheritance.of_parent(self._parent_vars, play_vars, typed)
        variables = launch.streamed_variables(context.CLIARGS, {**typed, **inherited.state.extra_vars})
        if cluster["resume"]:  # a run must not take the `resume` of its series for its own
            variables |= dict.fromkeys({"warren_load_resume", *typed.keys() & {"resume"}}, "")
        self.jobs = launch.JobTemplate(
            arguments, variables, inherited, abandoned.home(cluster), cluster["netns_directory"]
        )
        self._groups = {name: group.hosts for name, group in inherited.state.groups.items()}
        self._outranking_settings = set(map(setting_of, [*typed, *play_vars]))

    def plan(self, playbook: str, variables: Variables) -> dict[str, object]:
        """Return the variables of a run of ``playbook`` to which the series gives ``variables``."""
        return planned_variables(playbook, {**self._parent_vars, **variables})

    def mismatch(self, playbook: str, variables: Variables, results: Results) -> str:
        """Return an error if a run's recorded settings or hosts are not the planned ones, or else ""."""
        lookup_context = (self.plan(playbook, variables), self._templar, self._loader)
        planned = recorded.settings_and_digests(*lookup_context, cluster_lookup.derive(*lookup_context))
        forced = self._outranking_settings | set(map(setting_of, variables))
        lost = [
            PREFIX + name
            for name in inputs.lost_settings(planned, results["run"])
            # Such a variable hides the values of single hosts. Another playbook may set the other settings itself.
            if (name.partition("@")[0] not in forced if "@" in name else playbook == SCENARIO or name in forced)
        ]
        lost += self._lost_hosts(results)
        if not lost:
            return ""
        return f"The run did not have the planned {all_of(lost)}: run again, and leave the files of its settings alone."

    def _lost_hosts(self, results: Results) -> list[str]:
        """Return the groups that lacked a host in a run. It may have more, such as those of a sandbox."""
        groups = results["run"].get("groups")
        if groups is None:  # it was refused before it recorded any
            return []
        return [name for name in recorded.GROUPS if not set(self._groups.get(name, ())) <= set(groups.get(name, ()))]
