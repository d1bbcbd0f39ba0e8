# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuse a run that could not judge a listed host.

A host is excused only if --limit leaves it out, or if warren_load_missing_workers covers it.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterator, Mapping

from ....module_utils.text.host_trouble import by_reason
from ....module_utils.text.units import truncate_list
from ...ansible_glue import command_line, shell
from ...display.host_names import folded
from ..run import Run
from ..state import MissingWorker, Result

MAX_REASONS = 3
_ENDING_CONTAINERS = ("scale", "rolling_update", "kill_containers", "settle")
_LIMIT = "--limit="
_NO_HOSTS = "localhost,"  # an inventory that lists no node
_ADDED = "_load_added"  # marks the hosts that the playbooks add to the inventory


def excuse_unreachable_workers(run: Run) -> None:
    """Go on without the workers' hosts that Ansible cannot reach, if so many may be missing."""
    state, settings = run.state, run.settings
    beside_endpoint = (sampler["host"] for sampler in settings["_read_only"])
    hosts = set(settings["worker_hosts"]).union(beside_endpoint)
    hosts -= {*run.variables.group("managers"), *run.variables.group("generators")}
    unreachable = {name: result for name, result in _failures(run) if name in hosts and result.get("unreachable")}
    if len({*unreachable, *state.missing_workers}) > settings["workers_to_spare"]:
        return
    for name, result in unreachable.items():
        state.missing_workers[name] = MissingWorker(
            reason=str(result.get("msg") or ""), unreachable=True, installed=False, after_fault=False
        )
        state.watched.pop(name, None)


def excused_workers(run: Run) -> set[str]:
    """Return the hosts of the group `workers` on which no worker needs to be ready."""
    return _excused(run).intersection(run.settings["worker_hosts"])


def _excused(run: Run) -> set[str]:
    state = run.state
    if "ansible_limit" not in run.variables or not state.watched:
        return set(state.missing_workers)
    return {*state.missing_workers, *(name for name in state.hosts_to_watch if name not in state.watched)}


def _failures(run: Run) -> Iterator[tuple[str, Mapping[str, object]]]:
    """Yield each host whose inspection or sampler failed, with the result."""
    yield from ((name, report) for name, report in run.state.inspected.items() if _has_failed(report))
    for name, watched in run.state.watched.items():
        yield from ((name, result) for result in watched["samplers"] if _has_failed(result))


def _has_failed(result: Mapping[str, object]) -> bool:
    return bool(result.get("failed") or result.get("unreachable"))


def refusal(run: Run) -> str:
    """Return why the listed hosts cannot be judged, with the command that does without them, or ""."""
    excused = _excused(run)
    hosts_by_reason: dict[str, list[str]] = {}
    reasons = {name: reason for name, reason in reversed(list(_unmeasured(run))) if name not in excused}
    for name in sorted(reasons):
        hosts_by_reason.setdefault(reasons[name], []).append(name)
    if not reasons:
        return _idle_workers(run, excused) or _unwatched_containers(run)
    sentences = [
        f"{folded(names)} {'is' if len(names) == 1 else 'are'} listed, but cannot be measured: {reason}."
        for reason, names in list(hosts_by_reason.items())[:MAX_REASONS]
    ]
    return _with_remedy(run, f"{' '.join(sentences)} Memory and crashes would not be judged.", reasons)


def _unmeasured(run: Run) -> Iterator[tuple[str, str]]:
    """Yield the listed hosts on which a manager or worker is not sampled, each with a reason. The first is the best."""
    if run.listed:
        yield from run.listed.unmeasured
    for name, watched in run.state.watched.items():
        for result in watched["samplers"]:
            for process in result["item"]["processes"]:
                is_listed = process["name"] != run.settings["endpoint"]
                if process["kind"] != "other" and is_listed and (reason := _why_unread(run, name, process, result)):
                    yield process["name"] if process["name"] in run.variables.group("all") else name, reason


def _why_unread(run: Run, host: str, process: Result, sampler: Result) -> str:
    if _has_failed(sampler):
        return by_reason([(host, sampler)])[0].reason
    is_absent = process["name"] in run.state.inspected.get(host, {}).get("absent", ())
    is_unread = "process" in sampler.get("_unreadable", {}).get(process["name"], ())
    if not (is_absent if run.check_mode else is_unread):  # check mode starts no sampler
        return ""
    return f"the {process['kind']}'s process was not found (cluster-status.yml shows which processes are)"


def _idle_workers(run: Run, excused: Collection[str]) -> str:
    """Return a refusal if a listed worker is not ready. Preflight only counts, so another worker may stand in."""
    ready = run.state.preflight.get("workers_ready", ())
    idle = [name for name in run.worker_names if name not in ready and run.nodes.hosts.get(name, name) not in excused]
    if not idle or set(run.worker_names).isdisjoint(ready):  # the nodes may have other names than their hosts
        return ""
    problem = f"Warren does not list {folded(idle)} as ready, although Ansible reaches the host."
    return _with_remedy(run, problem, {run.nodes.hosts.get(name, name) for name in idle})


def _unwatched_containers(run: Run) -> str:
    """Return a refusal if the run needs ctr on a listed host that lacks it."""
    ends_containers = run.settings["failing"] or any(phase in run.schedule.phases for phase in _ENDING_CONTAINERS)
    pulls = run.settings["pull_before"] and not run.settings["endpoint"]
    if not ((ends_containers or pulls) and run.nodes.unwatched):
        return ""
    need = "This scenario checks that containers end" if ends_containers else "The run is to pull the images beforehand"
    problem = f"{need}, but on {truncate_list(run.nodes.unwatched, 3)} it lacks root or the program ctr."
    return _with_remedy(run, problem, run.nodes.unwatched)


def _with_remedy(run: Run, problem: str, hosts: Collection[str]) -> str:
    """Add the command that does not ask for these hosts, if there is one."""
    settings, command = run.settings, command_line.repeated()
    needs_endpoint = not set(hosts).isdisjoint(settings["manager_hosts"])
    if settings["_embedded"] or (needs_endpoint and (settings["ours"] or run.fault)):
        return problem
    if needs_endpoint:
        managers = run.state.preflight.get("managers") or settings["managers"]
        leader = next((row for row in managers if row["name"] == run.state.preflight.get("leader")), managers[0])
        command = command.setting(warren_load_endpoint=leader["api_address"])
    if settings["generator"] in hosts:  # --limit cannot leave it out
        if not command.variables.get("warren_load_endpoint"):
            return problem
        command = dataclasses.replace(command, inventory=[_NO_HOSTS])
    else:
        included = run.variables.get("ansible_limit") or "all,localhost"
        options = [option for option in command.options if not option.startswith(_LIMIT)]
        limit = ",".join([included, *(f"!{name}" for name in sorted(hosts))])
        command = dataclasses.replace(command, options=[*options, f"{_LIMIT}{limit}"])
        if all(name in hosts or run.variables.of_host(name, _ADDED) for name in run.variables.group("all")):
            # Ansible refuses a limit that leaves no host of the inventory.
            inventory = command.inventory or command_line.inventory_sources()
            command = dataclasses.replace(command, inventory=[*inventory, _NO_HOSTS])
    return shell.with_command(f"{problem} Repair that, or run without measuring {folded(hosts)}.", command.text())
