# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy the logs of the nodes that we started into the results of a red run."""

from __future__ import annotations

import contextlib
import tarfile
import time
from collections.abc import Mapping
from pathlib import Path

from ....module_utils.records.measurements.endings import WatchedStop
from ...display.host_names import folded
from ...results import node_logs
from ...results.loader import load
from ...results.redaction import collect_secrets
from ...results.results_error import ResultsError
from ...results.run_folders import prepare, write
from ...settings.model import MonitoredProcess, SamplerConfig, Settings
from ..run import Run
from ..stage_host import StageHost
from ..state import RunState
from ..task_variables import Variables

MAX_WORKERS = 5  # with more worker processes, only the suspects keep their logs
AGE_MARGIN = 5.0  # seconds that a module may take to start
UNREACHABLE = "the host cannot be reached"


def choose(settings: Settings, state: RunState, samplers: list[SamplerConfig]) -> list[str]:
    """Choose the logs to keep, if the written results are red. Return the hosts to call keep() for."""
    state.logs_to_keep = {}
    if state.report.get("green") or "results_path" not in state.report:
        return []
    nodes = {
        process["name"]: (sampler["host"], process)
        for sampler in samplers
        for process in sampler["processes"]
        if process.get("log_file") and (settings["ours"] or "stats_file" in process)
    }
    managers = [name for name, (_host, process) in nodes.items() if process["kind"] == "manager"]
    workers = [name for name in nodes if name not in managers]
    if len(workers) > MAX_WORKERS:
        workers = [name for name in dict.fromkeys(_suspects(settings, state, samplers)) if name in workers][
            :MAX_WORKERS
        ]
    by_host: dict[str, list[MonitoredProcess]] = {}
    for host, process in map(nodes.__getitem__, (*managers, *workers)):
        if _was_unreachable(state, host):  # do not wait for another timeout
            state.unkept_logs[host] = UNREACHABLE
        else:
            by_host.setdefault(host, []).append(process)
    state.logs_to_keep = by_host
    return list(by_host)


def _suspects(settings: Settings, state: RunState, samplers: list[SamplerConfig]) -> list[str]:
    """Return the nodes that a problem names, the fleets, which stand for many workers, and the worst workers."""
    named: list[str] = []
    worst: list[str] = []
    with contextlib.suppress(ResultsError):
        document = load(Path(state.report["results_path"], "results.json"), masked=False)
        named += node_logs.named_nodes(document)
        worst += node_logs.worst_workers(document)
    missing = [name for name, worker in state.missing_workers.items() if not worker["unreachable"]]
    processes = (process for sampler in samplers for process in sampler["processes"])
    fleets = [row["name"] for row in processes if "stats_file" in row and row["name"] not in settings["hollow_hosts"]]
    return [*named, *missing, *fleets, *worst]


def _was_unreachable(state: RunState, host: str) -> bool:
    collected, missing = state.collected.get(host), state.missing_workers.get(host)
    if collected and any(result.get("unreachable") for result in collected["samplers"]):
        return True
    return bool(missing and missing["unreachable"])


def keep(run: Run, host: StageHost, name: str) -> None:
    """Fetch the chosen logs of host ``name``. A failure is only noted, so that it cannot change the verdict."""
    archive = run.state.folder / "logs.tar.gz"
    arguments = {
        "processes": run.state.logs_to_keep[name],
        "path": run.settings["dir"],
        "fetch_to": str(archive),
        "_log_age": time.monotonic() - run.state.begun + AGE_MARGIN,
    }
    result = host.call("evidence", arguments)
    reason = result.get("unavailable") or result.get("msg")
    if result.get("unreached") or result.get("unreachable"):
        reason = UNREACHABLE
    elif "fetched" in result:
        try:
            _unpack(archive, Path(run.state.report["results_path"], node_logs.FOLDER))
        except (OSError, ResultsError) as error:
            reason = str(error)
    if reason:
        run.state.unkept_logs[name] = reason.rstrip(".")


def _unpack(path: Path, folder: Path) -> None:
    """Unpack and remove an archive of module evidence, which has only masked files with plain names."""
    prepare(folder)
    with tarfile.open(path) as archive:
        for entry in archive:
            if content := archive.extractfile(entry):
                write(folder / entry.name, content.read())
    path.unlink()


def keep_after_stop(
    settings: Settings, state: RunState, variables: Variables, stops: Mapping[str, WatchedStop]
) -> None:
    """Keep what the first few nodes logged as they ended. A red run has already kept what came before."""
    raw, templar, _loader = variables.context
    secrets = collect_secrets(raw, templar.template, all_hosts=True)
    for node, stop in list(stops.items())[: len(settings["manager_hosts"]) + MAX_WORKERS]:
        try:
            node_logs.add_stop(Path(state.report["results_path"]), node, stop, secrets)
        except (OSError, ResultsError) as error:
            state.unkept_logs[node] = str(error).rstrip(".")


def notes(state: RunState) -> list[str]:
    """Return a sentence for each reason why logs are missing from the results."""
    hosts_by_reason: dict[str, list[str]] = {}
    for host, reason in state.unkept_logs.items():
        hosts_by_reason.setdefault(reason, []).append(host)
    return [f"The logs on {folded(hosts)} were not kept: {reason}." for reason, hosts in hosts_by_reason.items()]
