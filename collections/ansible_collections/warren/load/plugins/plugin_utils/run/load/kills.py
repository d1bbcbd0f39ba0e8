# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stages of the step `kill_containers`: choose on the generator, kill on the workers' hosts, and then poll."""

from __future__ import annotations

import typing as t

from ....module_utils.generator.phases.faults.victims import SIGKILL, SIGTERM
from ....module_utils.records.shapes import load
from ....module_utils.text.units import truncate_list
from ...phases.step import Step
from ..run import Run
from ..stage_host import StageError, StageHost, require_success
from ..state import Result
from . import steps
from .watch import sockets_on


class Place(t.NamedTuple):
    """Where the containers of a worker can be killed."""

    host: str
    stats_file: str | None = None  # of a hollow worker


def places(run: Run) -> dict[str, Place]:
    """Return the workers on which the run can kill a container, by node id."""
    settings = run.settings
    real_hosts = () if settings["endpoint"] else run.nodes.hosts.items()
    real_places = {node: Place(host) for node, host in real_hosts if host in settings["container_hosts"]}
    hollow_places = {
        process["name"]: Place(sampler["host"], process["stats_file"])
        for sampler in settings["samplers"]
        for process in sampler["processes"]
        if "stats_file" in process
    }
    process_by_node = {name: name for name in settings["workers_apart"]}
    process_by_node |= {host: host if host in hollow_places else f"{host}-worker" for host in settings["hollow_hosts"]}
    for fleet in settings["fleets"].values():
        numbers = range(fleet["first"], fleet["first"] + fleet["count"])
        process_by_node |= {f"{settings['hollow_prefix']}{number}": fleet["name"] for number in numbers}
    return real_places | {
        node: hollow_places[process] for node, process in process_by_node.items() if process in hollow_places
    }


def choose(run: Run, host: StageHost, step: Step) -> Result:
    """Choose the containers to kill, and return the hosts that have them under the key `hosts`.

    A step that ended early, such as a stuck update, may have left none to kill. That step is then the only failure.
    """
    place_of = places(run)
    arguments = {**run.settings["connection"], "run_id": run.id, "run_dir": run.work_dir, "nodes": list(place_of)}
    choice = host.call("_victims", arguments)
    if choice.get("victims") == [] and any(record.get("stopped") for record in run.state.records.values()):
        return {"hosts": []}
    with run.phase(step["id"]):
        if not require_success(choice)["victims"]:
            raise StageError(
                "No service has all its replicas running, with one on a worker whose host the run can reach: list the "
                "workers in the inventory, and log in as root."
            )
    run.state.kills[step["key"]] = {"victims": choice["victims"], "since": choice["since"], "errors": []}
    # SIGTERM comes first. Its grace period would otherwise count as the others' time to replace.
    victims = sorted(choice["victims"], key=lambda victim: victim["signal"] != SIGTERM)
    return {"hosts": list(dict.fromkeys(place_of[victim["node"]].host for victim in victims))}


def kill(run: Run, host: StageHost, name: str) -> None:
    """End the chosen containers on host ``name``, and note when each ended. One that ignores SIGTERM is killed."""
    key, place_of = run.variables.get("load_step")["key"], places(run)
    state = run.state.kills[key]
    for signal in (SIGTERM, SIGKILL):
        victims = [
            victim
            for victim in state["victims"]
            if place_of[victim["node"]].host == name and "at" not in victim and signal in (victim["signal"], SIGKILL)
        ]
        for place in {place_of[victim["node"]] for victim in victims}:
            by_id = {victim["id"]: victim for victim in victims if place_of[victim["node"]] == place}
            arguments = {"ids": list(by_id), "stats_file": place.stats_file, "sockets": sockets_on(run, name)}
            result = host.call("_kill_containers", arguments | {"gracefully": signal == SIGTERM})
            if result.get("failed"):
                state["errors"].append(f"{name}: {str(result.get('msg')).rstrip('.')}")
            converted = run.clocks.convert(result | {"item": {"host": name}})
            for container, killed_at in load(dict[str, float], converted.get("_killed", {})).items():
                by_id[container] |= {"at": killed_at, "signal": signal}
    run.state.kills[key] = state


def await_replacements(run: Run, host: StageHost, step: Step) -> Result:
    """Wait until the killed containers are replaced, and return the step's record. Raises StageError."""
    state = run.state.kills[step["key"]]
    with run.phase(step["id"]):
        if survivors := [f"{victim['id']} on {victim['node']}" for victim in state["victims"] if "at" not in victim]:
            reason = next(iter(state["errors"]), "it did not run there, or did not end")
            raise StageError(f"The container {truncate_list(survivors, 1)} could not be killed ({reason}).")
        arguments = {**steps.arguments(run, step), "killed": state["victims"], "since": state["since"]}
        return steps.keep_result(run, step, steps.run_module(run, host, step, arguments))
