# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run that was killed before its results were written: what is known of it, for a report that says so.

Its plan leaves begun.json in the folder of its results, which goes once they are written. What its phases returned is
in the journal on the generator, and the calls of the one that was under way are in its samples.
"""

from __future__ import annotations

import collections
import csv
import heapq
import io
import os
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.engine.journal import BEGINS, ENDED, FAULT_OVER, read
from ansible_collections.warren.load.plugins.module_utils.node import process_table, state_folder
from ansible_collections.warren.load.plugins.module_utils.scenarios import PHASES
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import summary

from .outcome import outcome
from ansible_collections.warren.load.plugins.plugin_utils.actions.progress import playbook_pid
from .document import SAMPLES, ResultsError, encode, prepare, write
from .rounds import over_rounds

BEGUN = "begun.json"
STATUS = "status.json"  # of the engine that was killed
SLOWEST = 10  # calls, as phase latency tells them

Document = dict[str, t.Any]


def begin(folder: Path, told: Document) -> None:
    """Keep what a report needs to know: ``run``, ``marks``, ``plan`` and ``work_dir``. Raises ResultsError."""
    pid = playbook_pid()
    owner = {"machine": process_table.machine(), "pid": pid, "start": process_table.start_time(pid)}
    prepare(folder)
    write(folder / BEGUN, encode({**told, "owner": owner}))


def end(folder: Path) -> None:
    """The run has its results."""
    (folder / BEGUN).unlink(missing_ok=True)


def find(home: Path, wanted: str) -> Path | None:
    """The folder of the killed run that is meant; None for one with results. ResultsError for one that goes on.

    ``latest`` is a killed run where none has begun after it.
    """
    if wanted == "latest" and not (home / "latest").exists():
        begun = sorted(path.parent for path in home.glob(f"*/{BEGUN}") if state_folder.NAME.fullmatch(path.parent.name))
        ended = [folder for folder in begun if not _goes_on(folder)]
        newest = max((path.parent.name for path in home.glob("*/results.json")), default="")
        return ended[-1] if ended and ended[-1].name >= newest else None
    folder = Path(os.path.expanduser(wanted)) if "/" in wanted else home / wanted
    if not (folder / BEGUN).is_file():
        return None
    if _goes_on(folder):
        raise ResultsError(f"Run {folder.resolve().name} is still running: wait until it ends.")
    return folder.resolve()


def told(folder: Path) -> Document:
    """What begin() kept. Raises ResultsError."""
    path = folder / BEGUN
    try:
        found = untrusted.clean(untrusted.load_json(untrusted.read_file(path), str(path)))
        return {**found, "run": dict(found["run"]), "work_dir": str(found["work_dir"])}
    except (OSError, ValueError, TypeError, KeyError) as error:
        raise ResultsError(f"{path} is damaged ({error}): nothing more is known of this run.") from error


def _goes_on(folder: Path) -> bool:
    owner = told(folder).get("owner") or {}
    return owner.get("machine") == process_table.machine() and process_table.may_run(
        int(owner["pid"]), str(owner["start"])
    )


def options(folder: Path) -> Document:
    """The arguments of M(report) for a killed run whose journal and samples lie in ``folder``/samples."""
    known = told(folder)
    run = known["run"]
    events = list(read(folder / "samples/journal.jsonl"))
    ended: dict[str, list[Document]] = collections.defaultdict(list)
    under_way: Document = {}
    for event in events:
        if event.get("event") == BEGINS:
            under_way = event
        elif event.get("event") == ENDED and isinstance(event.get("result"), dict):
            ended[str(event.get("phase"))].append(event["result"])
            # An engine ends early, with what it has, when it sees that nobody waits for it any more.
            under_way = event if event["result"].get("stopped") else {}
    scenario = str(run.get("scenario") or "load")
    # Elsewhere a phase comes twice only where its run was killed in it, and went on.
    rounds = scenario == "leak-detection"
    results = {phase: (over_rounds(found) if rounds else None) or found[-1] for phase, found in ended.items()}
    fault_over = _taken(folder / "samples" / FAULT_OVER)
    phase = str(under_way.get("phase") or _next(scenario, ended, fault_over=bool(fault_over)))
    if under_way.get("event") == BEGINS:
        part = _created(events, under_way) if phase == "create" else _called(folder / "samples", phase, under_way)
        if part:
            # What is judged of a throughput test are its planned calls.
            results["latency" if phase == "throughput" else phase] = {"measurements": part}
    status = _taken(folder / "samples" / STATUS)
    last = max([status.get("updated") or 0.0, *(float(event.get("t") or 0.0) for event in events)])
    killed = f"the run was killed in phase {phase}"
    if status.get("phase") == phase and under_way:
        killed += f", when it was at: {status.get('text')}"
    found = outcome(results, scenario, {phase: killed})
    return {
        "run": {**run, "finished": last or None, "incomplete": killed},
        "measurements": found["measurements"],
        "audit": found["audit"],
        "phases": found["phases"],
        "judgement": {"msg": "what a run measured until it was killed is no result"},
        "environment": {},
        "marks": known.get("marks") or [],
        "plan": known.get("plan") or {},
        "findings": found["problems"],
    }


def _created(events: t.Sequence[Document], began: Document) -> Document:
    """What the journal says of creates, as far as they came."""
    counts = collections.Counter(str(event.get("event")) for event in events)
    times = {
        kinds: [event["t"] for event in events if event.get("event") in kinds]
        for kinds in (("create",), ("created", "found"))
    }
    sent, there = times.values()
    asked = began.get("options") or {}
    return {
        "services": asked.get("services"),
        "replicas": asked.get("replicas"),
        **{status: counts[status] for status in ("created", "found", "failed", "ambiguous")},
        "first_sent": min(sent, default=None),
        "last_acknowledged": max(there, default=None),
    }


def _called(folder: Path, phase: str, began: Document) -> Document:
    """What became of the calls of a phase until it was killed, as far as phase latency tells the same."""
    path = folder / f"{phase}-samples.csv"
    if phase not in ("latency", "throughput") or not path.is_file():
        return {}
    text = untrusted.read_file(path, SAMPLES).decode("ascii", "replace")
    rows = [
        row
        for row in csv.DictReader(io.StringIO(text[: text.rfind("\n") + 1], newline=""))  # the last one may be cut off
        if row.get("part", "planned") == "planned" and row.get("method")
    ]
    calls = [tuple(float(row[name]) for name in ("origin_unix_s", "intended_s", "sent_s", "done_s")) for row in rows]
    errors = collections.Counter(row["error"] for row in rows if row["error"])
    answered = [call for call, row in zip(calls, rows, strict=True) if not row["error"]]
    slowest = heapq.nlargest(SLOWEST, zip(calls, rows, strict=True), key=lambda one: one[0][3] - one[0][1])
    asked = began.get("options") or {}
    return {
        "method": "+".join(dict.fromkeys(row["method"] for row in rows)),
        "methods": [],
        "calls": len(rows),
        "ok": len(answered),
        "errors": dict(errors.most_common(20)),
        "error_count": errors.total(),
        "rate_planned": None if asked.get("concurrency") else asked.get("rate"),
        "concurrency": asked.get("concurrency"),
        "service_time": summary([1e3 * (done - sent) for _origin, _intended, sent, done in answered], "ms"),
        "response_time": summary([1e3 * (done - intended) for _origin, intended, _sent, done in answered], "ms"),
        "slowest": [
            {
                "due": round(origin + intended, 3),
                "waited": round(1e3 * (done - intended), 3),
                "method": row["method"],
                "error": row["error"],
            }
            for (origin, intended, _sent, done), row in slowest
        ],
    }


def _next(scenario: str, ended: t.Container[str], *, fault_over: bool) -> str:
    """The phase that came after those that had ended."""
    phases = PHASES[scenario]
    after = max((place for place, phase in enumerate(phases, 1) if phase in ended), default=0)
    if "cleanup" in ended or after == len(phases):
        return "judge"
    if phases[after] == "probe":  # which goes on beside the fault and the recovery
        return "recovery" if fault_over else "faults"
    return phases[after]


def _taken(path: Path) -> Document:
    """What a file says that is not kept among the results."""
    try:
        found = untrusted.clean(untrusted.load_json(untrusted.read_file(path)))
        path.unlink()
    except (OSError, ValueError):
        return {}
    return found if isinstance(found, dict) else {}
