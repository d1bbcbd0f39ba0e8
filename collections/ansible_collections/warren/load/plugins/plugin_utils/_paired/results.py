# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Write the results of one side of a round, as those of a run. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import datetime
import typing as t
from collections import Counter
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.engine import samples
from ansible_collections.warren.load.plugins.module_utils.objectives import judging, rows
from ansible_collections.warren.load.plugins.module_utils.phases.await_report import scheduler_ticks
from ansible_collections.warren.load.plugins.module_utils.phases.calling import COLUMNS, summarize_calls
from ansible_collections.warren.load.plugins.module_utils.phases.observing import nanoseconds
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import number, summary
from ansible_collections.warren.load.plugins.plugin_utils._phases.latency import PAIRED
from ansible_collections.warren.load.plugins.plugin_utils._run.assembly import assemble
from ansible_collections.warren.load.plugins.plugin_utils.report import reports
from ansible_collections.warren.load.plugins.plugin_utils.results import invariants, replies, rpcs
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import text_at, tree_at
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements, Record
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import encode, prepare, write

from .load import MIX, NEED_CONTAINERS, Load

if t.TYPE_CHECKING:
    from ansible_collections.warren.load.plugins.module_utils.engine.recording import Recording

    from .side import Side
    from .spec import Spec

LIST = "ListServices"


@dataclasses.dataclass(frozen=True)
class Usage:
    """What a manager used from the first create to the last delete.

    ``idle_share`` is the share of a core that it used during the other side's turns. ``allocated``, ``peak_memory``
    and the values of ``disk`` are in bytes.
    """

    seconds: float
    cpu_seconds: float
    idle_share: float
    allocated: float | None
    peak_memory: float | None
    disk: dict[str, int]


def write_results(spec: Spec, side: Side, started: str, measured: Measurements) -> None:
    """Judge a side, and write its results and reports. Raises ResultsError."""
    folder, known = Path(side.spec["folder"]), side.spec["run"]
    ended = number(int(bool(side.pid) and not side.alive), "processes") if side.pid else None
    measured = measured | {"resources": tree_at(measured, "resources") | {"ended": ended}}
    judged = judging.judge(
        measured,
        {},
        rows.load_rows(spec["objectives"]),
        scale=text_at(known, "scale"),
        fail_at=text_at(known, "fail_at"),
        marks=side.spec["marks"],
    )
    prepare(folder / "samples")
    if side.recording:
        table = samples.Table(folder / "samples/latency-samples.csv", COLUMNS)
        samples.calls_into(table, side.methods.__getitem__)(side.recording.answered())
        table.close()
    finished = datetime.datetime.now(datetime.UTC).isoformat()
    document = assemble(
        {
            "run": known | {"id": side.run_id, "started": started, "finished": finished, "seed": spec["seed"]},
            "marks": side.spec["marks"],
            "phases": [
                {"name": "round", "status": "failed" if side.error else "ok", "duration": None, "error": side.error}
            ],
            "environment": side.spec["environment"],
            "plan": {},
            "measurements": measured,
            "audit": {},
            "judgement": {"judgements": judged["judgements"]},
            "findings": side.reporter.problems,
            "records": {},
            "files": [str(path.relative_to(folder)) for path in sorted(folder.glob("*/*"))],
        }
    )
    write(folder / "results.json", encode(document))
    # The page would take a second and 2 MB for each run. report.yml writes it on demand.
    for name, content in reports.files(document, folder, page=False).items():
        write(folder / name, content)


def measurements(spec: Spec, side: Side, load: Load, usage: Usage | None) -> Measurements:
    """Return a side's measurements, under the keys that a load test uses. ``usage`` is None if the round broke off."""
    calls, record = _Calls(side, load), t.cast(Record, side.checked)
    found: Measurements = {
        "create": _create(spec, side, load, calls),
        "await": _await(side, load) if "running" in load.parts else {},
        "latency": _latency(spec, side, calls),
        "settle": {"delete_time": calls.times("DeleteService", "delete"), "reads": calls.lists("delete")},
    }
    if usage:
        count, seconds = len(side.recording), usage.seconds
        per_call = max(0.0, usage.cpu_seconds - usage.idle_share * seconds) / count
        turns = {"background_cpu": number(100 * usage.idle_share, "%"), "cpu_per_call": number(1e3 * per_call, "ms")}
        found["latency"] = tree_at(found, "latency") | {"turns": tree_at(found, "latency.turns") | turns}
        found["cost"] = {
            "manager_cpu": number(100 * usage.cpu_seconds / seconds, "%"),
            "cpu_per_call": number(1e3 * usage.cpu_seconds / count, "ms", count),
            "allocated_per_call": number(usage.allocated and usage.allocated / 1024 / count, "KB", count),
            "unknown": {} if usage.allocated else {"allocated_per_call": "the metrics have no allocation counter"},
            **{
                f"manager_{name}": number(size / 2**10, "KB") if name == "log" else number(size / 2**20, "MB")
                for name, size in usage.disk.items()
            },
        }
        found["resources"] = {"manager_rss_max": number(usage.peak_memory and usage.peak_memory / 2**20, "MB")}
    found["invariants"] = invariants.invariant_metrics([record], found)
    found["replies"] = replies.reply_totals([record])
    found["rpcs"] = rpcs.rpc_totals([record], {}, strict=True)
    return {name: one for name, one in found.items() if one}


class _Calls:
    """Selects a side's calls by RPC and by the part of the round."""

    def __init__(self, side: Side, load: Load) -> None:
        self._side, self._parts = side, load.parts

    def of(self, method: str, *parts: str) -> Recording:
        methods, numbers = self._side.methods, {at for part in parts for at in self._parts.get(part, ())}
        return self._side.recording.only(lambda at: at in numbers and methods[at] == method)

    def times(self, method: str, *parts: str) -> Measurements:
        return dict(summary(self.of(method, *parts).answered().service_time(), "ms"))

    def lists(self, *parts: str) -> Measurements:
        recording = self.of(LIST, *parts)
        # A call has no due time, so it has no send lag.
        return summarize_calls(recording, len(recording)) | {"send_lag": summary([], "ms")}


def _create(spec: Spec, side: Side, load: Load, calls: _Calls) -> Measurements:
    creates = calls.of("CreateService", "create")
    if not creates:
        return {}
    seconds, origin = sum(creates.service_time()) / 1e3, creates.origin
    return {
        "services": spec["services"],
        "replicas": spec["replicas"],
        "workload": load.work.digest() if spec["kinds"] else "none",
        "created": len(side.services),
        "found": 0,
        "failed": creates.failed,
        "ambiguous": 0,
        "causes": creates.errors(),
        "concurrency": 1,
        "duration": seconds,
        "rate": number(len(side.services) / seconds if seconds else None, "1/s", len(side.services)),
        "service_time": calls.times("CreateService", "create"),
        "first_sent": origin + creates.sent[0],
        "last_acknowledged": origin + creates.done[-1],
        "reads": calls.lists("create"),
    }


def _await(side: Side, load: Load) -> Measurements:
    records, running = load.polls[side.name][-1][1], load.running(side)
    placed = sorted((nanoseconds(one.created_at) / 1e9, one.service_id, one.node_id) for one in records)
    return {
        "expected": load.expected,
        "records": len(records),
        "running": running,
        "settled": running >= load.expected,
        "placement": dict(Counter(one.node_id for one in records)),
        "scheduler": {"placing": scheduler_ticks(placed, [])["placing"]},
    }


def _latency(spec: Spec, side: Side, calls: _Calls) -> Measurements:
    """Return the times of ListServices. The counts of calls and errors cover every RPC."""
    recording, lists = side.recording, calls.lists("starting", "running")
    if not recording:
        return {}
    others = {
        method: calls.times(method, "running", *(() if method in NEED_CONTAINERS else ("starting",)))
        for method in MIX
        if method != LIST
    }
    every = summarize_calls(recording, len(recording))
    return {
        **lists,
        **{key: every[key] for key in ("calls", "ok", "errors", "error_count")},
        "method": LIST,
        "mix": {LIST: 1},
        "methods": [{"method": LIST, "write": False, **lists}],
        "manager": side.spec["manager"]["name"],
        "arrivals": PAIRED,
        "rate_planned": spec["rate"],
        "concurrency": 0,
        "started": recording.origin,
        "ended": recording.origin + recording.done[-1],
        "turns": {"round": spec["round"], "slowest_call": tree_at(every, "service_time.max"), "methods": others},
    }
