# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stages that look at the hosts before anything is installed or started on them.

They refuse a cluster that is not the one that was asked for, and a load that does not fit. With warren_load_wipe, a
cluster that these playbooks started is replaced instead.
"""

from __future__ import annotations

import collections
import contextlib
from pathlib import Path

from ....module_utils.api.known_defects import MANAGER_JOIN
from ....module_utils.node.processes import embedded
from ....module_utils.text.units import truncate_list
from ...ansible_glue.command_line import typed, with_settings
from ...deploy import program_sources
from ...settings import power_loss
from ...settings.cluster import start_settings
from ...settings.follow_up import advise, follow_up, set_by_play
from .. import interruption
from ..load import watch
from ..nodes import firewalls, sandbox_hosts, worker_hosts
from ..run import Run
from ..stage_host import StageError, StageHost, require_success
from ..state import Lifetime, NodeDifference, Result
from . import builds, memory_fit

_REPLACE = "To replace it, which deletes its services and data, run"


def choose_hosts(run: Run, _host: StageHost) -> None:
    """Record the hosts that may run nodes which these playbooks would start."""
    settings, state = run.settings, run.state
    if settings["sandbox"]:
        state.hosts_to_survey = [settings["generator"]] if settings["running"] else []
    elif settings["_embedded"] and (settings["_other_shape"] or not settings["_network"]["running"]):
        state.hosts_to_survey = [settings["generator"]]  # for its memory, which the hosts will share
    else:
        nodes = settings["manager_hosts"] + settings["worker_hosts"] if settings["ours"] else []
        state.hosts_to_survey = list(dict.fromkeys(nodes))


def choose_hosts_for_cluster(run: Run, host: StageHost) -> None:
    """Like choose_hosts(), for cluster-up.yml, which may follow other playbooks."""
    run.state.reset(Lifetime.CHECK)
    choose_hosts(run, host)


def survey(run: Run, host: StageHost) -> None:
    """Record the state of this host, and how its nodes differ from what its settings ask for."""
    report = watch.host_info(run, host, worker_hosts.registry(run), everything=run.looks_for_nodes)
    worker_hosts.note_running_worker(run, report)
    if "processes" in report:
        report["processes"] = [process for process in report["processes"] if process["name"] != worker_hosts.REGISTRY]
    run.state.surveyed[run.host] = report
    differences = []
    for process in report.get("processes", ()):
        labels = process.get("labels", {})
        # Another sandbox may have the ports of a node that is missing here. A hollow worker is simply restarted.
        if (run.settings["sandbox"] and not labels) or labels.get("role") == "hollow-worker":
            continue
        expected = dict(run.settings["_at_start"])
        if manager_count := _differing_manager_count(run, labels):
            expected["managers"] = str(manager_count)
        elif not run.settings["_embedded"] and float(expected.get("managers", 0)) > float(labels.get("managers", 0)):
            del expected["managers"]  # more managers can join a cluster on hosts
        clauses = list(start_settings.differences(expected, labels))
        if labels.get("loop_disk"):
            clauses.append("its data on the loop device of a run with the fault `power_loss`")
        if labels.get(embedded.LABEL) and run.settings["external_containerd"]:
            clauses.append("the embedded containerd instead of the host's")
        if process["kind"] != "other":
            clauses += builds.differences(process, labels, _wanted_build(run, report.get("host", {}).get("arch", "")))
        is_ours, is_kept = bool(labels), labels.get("run") != "yes"
        differences += [
            NodeDifference(node=process["name"], what=clause, ours=is_ours, kept=is_kept) for clause in clauses
        ]
        if manager_count and len(clauses) == 1:
            differences[-1]["managers"] = int(labels["managers"])
    run.state.differences[run.host] = differences
    firewalls.check(run, host)


def _differing_manager_count(run: Run, labels: dict[str, str]) -> int:
    """Return how many managers the run would use if the node's TLS cluster has another number, or else 0.

    If warren_load_fixed is wrong, a join breaks such a cluster.
    """
    settings = run.settings
    if labels.get("dialect") != "containers" or "managers" not in labels:
        return 0
    wanted_count, running_count = len(settings["manager_hosts"]), int(labels["managers"])
    if "managers" not in settings["_at_start"]:
        if settings["_embedded"]:
            wanted_count = max(wanted_count, running_count)
        elif settings["binary"] and MANAGER_JOIN.id not in settings["fixed"]:
            wanted_count = 1  # also for a script, whose dialect the settings do not know yet
    return 0 if wanted_count == running_count else wanted_count


def _wanted_build(run: Run, architecture: str) -> builds.WantedProgram | None:
    """Return the build that the user gave for this host, or None if there is none or it cannot be read."""
    source = str(run.variables.get("warren_load_binary") or "")
    if not source or not run.settings["binary"]:
        return builds.SIMULATOR if source else None
    return builds.wanted(given_files(run), architecture)


def given_files(run: Run) -> dict[str, dict[str, str]]:
    """Return the files of this host's program by architecture, or {} if they cannot be read."""
    source = run.settings["binary"]
    if source not in run.state.builds:
        with contextlib.suppress(program_sources.SourceError, OSError):  # role binary reports these errors
            files = program_sources.find(
                source,
                run.variables.get("warren_load_binary_sha256") or None,
                Path(run.settings["programs_dir"]),
                program_sources.open_release,
                run.check_mode,
            )
            run.state.builds[source] = {
                architecture: file | {"containerd": embedded.version_in(file["path"])}
                for architecture, file in files.items()
            }
    return run.state.builds.get(source, {})


def embedded_containerd(run: Run) -> str:
    """Return the version of the containerd in this host's build, or "" if its nodes are not to use one."""
    if run.settings["external_containerd"] or not run.settings["binary"]:
        return ""
    return min((file.get("containerd", "") for file in given_files(run).values()), default="")


def decide(run: Run, _host: StageHost) -> None:
    """Raise StageError if a load test must not go on. In check mode, the plan shows the reason instead."""
    with run.phase("preflight"):
        refusal = _power_refusal(run) or firewalls.refusal(run) or _cluster_refusal(run, run.settings["resume"])
        refusal = refusal or (memory_fit.refusal(run) if run.settings["ours"] else "")
        if refusal and not run.check_mode:
            raise StageError(refusal)
        run.state.refusal = refusal


def decide_on_cluster(run: Run, _host: StageHost) -> None:
    """Raise StageError if cluster-up.yml must not go on."""
    if refusal := firewalls.refusal(run) or _cluster_refusal(run):
        raise StageError(refusal)
    interruption.note_cluster(run)


def _power_refusal(run: Run) -> str:
    """Return why the run cannot cut the power, or "" if it can or does not want to."""
    settings = run.settings
    if not settings["_cuts_power"]:
        return ""
    obstacle = power_loss.obstacle(settings)
    if obstacle and not obstacle.lifted_by_sudo:  # sudo is offered only once nothing else is in the way
        return obstacle.refusal
    if settings["running"] or settings["_network"]["running"]:
        return advise(
            "Fault `power_loss` needs a sandbox of its own, but one is running: set warren_load_cluster to another "
            "name, or delete it with its services and data",
            "cluster-down",
        )
    obstacle = power_loss.setting_obstacle(settings) or obstacle
    return obstacle.refusal if obstacle else ""


def _cluster_refusal(run: Run, resume_id: str = "") -> str:
    """Return why the running cluster cannot be used, or "" if it can, or if it is to be replaced.

    ``resume_id`` is the id of a run that is to go on. It needs its services, so its cluster is never replaced.
    """
    settings = run.settings
    is_kept = bool(settings["kept_nodes"] or settings["_network"]["kept"])
    differences = [
        NodeDifference(node="the sandbox", what=clause, ours=True, kept=is_kept) for clause in settings["_other_shape"]
    ]
    differences += [
        difference for host_differences in run.state.differences.values() for difference in host_differences
    ]
    if not differences:
        return _join_refusal(run)
    nodes_by_clause = collections.defaultdict(list)
    for difference in differences:
        nodes_by_clause[difference["what"]].append(difference["node"])
    clauses = (
        f"{truncate_list(names, 3)} {'runs' if len(names) == 1 else 'run'} with {clause}"
        for clause, names in nodes_by_clause.items()
    )
    problem = f"The running cluster is not the one that was asked for: {truncate_list(list(clauses), 3, '; ')}."
    if not all(difference["ours"] for difference in differences):
        return (
            f"{problem} These playbooks did not start it, so leave out warren_load_binary to test it as it is, or "
            "start that build yourself. Warren v1.6.0 loses its services in a restart."
        )
    problem += _advice_to_keep(run, differences)
    if resume_id:
        problem += (
            f" To resume run {resume_id}, give the build and settings that it began with. "
            "A new cluster needs a new run."
        )
    changes = run.program_to_repeat | ({"resume": ""} if resume_id else {})
    if settings["wipe"] and not changes:
        run.state.replaces, run.state.replaces_kept = True, any(difference["kept"] for difference in differences)
        return ""
    return f"{problem} {_REPLACE}:\n{with_settings(**changes, wipe='true')}"


def replacement_advice(run: Run) -> str:
    """Return advice to replace the cluster, with a cluster-up command that repeats the play's own settings."""
    command = typed().setting(**set_by_play(*run.variables.context), **run.program_to_repeat)
    return f"{_REPLACE}:\n{follow_up('cluster-up', command).setting(wipe='true').text()}"


def _advice_to_keep(run: Run, differences: list[NodeDifference]) -> str:
    """Return a sentence with the settings that fit the running cluster, if only its number of managers differs."""
    if not (count := min(difference.get("managers", 0) for difference in differences)):
        return ""
    options, fixed = f"-e warren_load_managers={count}", run.settings["fixed"]
    if count > 1 and MANAGER_JOIN.id not in fixed:
        options += f" -e warren_load_fixed={','.join([*fixed, MANAGER_JOIN.id])}"
    return f" To use it as it is, add {options}."


def _join_refusal(run: Run) -> str:
    """Return a refusal if warren_load_fixed would let managers join a cluster that someone else started."""
    rows = (process for report in run.state.surveyed.values() for process in report.get("processes", ()))
    managers = [process for process in rows if process["kind"] == "manager"]
    foreign_managers = [manager["name"] for manager in managers if not manager.get("labels")]
    would_join = MANAGER_JOIN.id in run.settings["fixed"] and len(managers) < len(run.settings["manager_hosts"])
    if run.settings["_embedded"] or not (foreign_managers and would_join):
        return ""
    return (
        f"These playbooks did not start {truncate_list(foreign_managers, 3)}, so they add no manager to its "
        "cluster: join the others yourself, or take them out of the group managers."
    )


def hosts_to_replace(run: Run) -> list[str]:
    """Return the hosts on which replace() must stop nodes."""
    if not run.state.replaces:
        return []
    generator = run.variables.group("generators")[:1]
    node_hosts = [*run.variables.group("workers"), *run.variables.group("managers")]
    only_generator = run.settings["_embedded"] and run.state.hosts_to_survey in ([], generator)
    return generator if only_generator else list(dict.fromkeys(generator + node_hosts))


def replace(run: Run, host: StageHost) -> Result:
    """Stop this host's nodes. They start again on empty folders, because warren_load_wipe is set."""
    settings, changed = run.settings, False
    folders = [] if settings["_embedded"] else [settings["worker_dir"], settings["node_dir"]]
    if run.host == settings["generator"]:
        folders += [run.hollow_dir, *(f"{settings['dir']}/{node['node']}" for node in settings["running"])]
        host.say("Replacing the running cluster, because it is not the one that was asked for.")
        changed = settings["_network"]["exists"] and sandbox_hosts.remove(run, host)["changed"]
    for folder in dict.fromkeys(folders):
        result = host.call(
            "_process", {"name": Path(folder).name, "state": "stopped", "pid_file": f"{folder}/pid.json"}
        )
        if result.get("unreached") and run.host not in settings["manager_hosts"]:
            break  # the start of the workers decides whether the cluster can do without this one
        changed = require_success(result).get("changed") or changed
    return {"changed": bool(changed)}
