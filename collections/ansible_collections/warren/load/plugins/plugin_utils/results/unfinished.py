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
from ansible_collections.warren.load.plugins.module_utils.node.csv_cells import unguarded
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import summary
from ansible_collections.warren.load.plugins.plugin_utils.actions.progress import playbook_pid
from ansible_collections.warren.load.plugins.plugin_utils.scenario.expansion import built_in_steps
from ansible_collections.warren.load.plugins.plugin_utils.scenario.phases import phase_of

from .document import SAMPLES, ResultsError, encode, prepare, write
from .fold import fold

BEGUN = "begun.json"
STATUS = "status.json"  # of the engine that was killed
SLOWEST = 10  # calls, as phase latency tells them

Document = dict[str, t.Any]


def begin(folder: Path, told: Document) -> None:
    """Keep what a report needs to know: ``run``, ``marks``, ``plan``, ``steps``, ``work_dir``. Raises ResultsError."""
    pid = playbook_pid()
    owner = {"machine": process_table.machine(), "pid": pid, "start": process_table.start_time(pid)}
    prepare(folder)
    write(folder / BEGUN, encode({**told, "owner": owner}))


def outline(steps: t.Iterable[t.Mapping[str, t.Any]]) -> list[Document]:
    """What ``steps`` of begin() has to hold of each step."""
    return [{name: step[name] for name in ("key", "id", "phase", "beside", "merged", "separate")} for step in steps]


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
        raise ResultsError(f"{path} is damaged ({error}): no further data on this run is available.") from error


def _goes_on(folder: Path) -> bool:
    owner = told(folder).get("owner") or {}
    return "machine" in owner and bool(process_table.owner_alive(owner["machine"], int(owner["pid"]), owner["start"]))


def options(folder: Path) -> Document:
    """The arguments of M(report) for a killed run whose journal and samples lie in ``folder``/samples."""
    known = told(folder)
    run = known["run"]
    events = list(read(folder / "samples/journal.jsonl"))
    steps, records, began = _replay(known, events)
    fault_over = _taken(folder / "samples" / FAULT_OVER)
    ended = {key for key, result in records.items() if not result.get("stopped")} | (
        {"faults"} if fault_over else set()
    )
    step = _interrupted(steps, began, ended)
    for one in (one for one in steps if one["key"] in began and one["key"] not in records):
        start = events[began[one["key"]]]
        if one["phase"] == "create":
            part = _created(events[began[one["key"]] :], start)
            # These counts lack what merging them with earlier creates needs.
            one["merged"] = not any(other["phase"] == "create" and other["key"] in records for other in steps)
        else:
            part = _called(folder / "samples", one["phase"], one["key"], start)
        if part:  # of a throughput test, these are its planned calls
            records[one["key"]] = {"measurements": {"planned": part} if one["phase"] == "throughput" else part}
    status = _taken(folder / "samples" / STATUS)
    last = max([status.get("updated") or 0.0, *(float(event.get("t") or 0.0) for event in events)])
    killed = f"the run was killed in phase {step['id']}"
    if status.get("phase") == step["phase"] and step["key"] in began:
        killed += f"; last progress: {status.get('text')}"
    found = fold(steps, records, {step["id"]: killed})
    return {
        "run": {**run, "finished": last or None, "incomplete": killed},
        "measurements": found["measurements"],
        "audit": found["audit"],
        "phases": found["phases"],
        "judgement": {"msg": "the run was killed, so its measurements are incomplete"},
        "environment": {},
        "marks": known.get("marks") or [],
        "plan": known.get("plan") or {},
        "findings": found["problems"],
        "records": records,
    }


def _replay(known: Document, events: t.Sequence[Document]) -> tuple[list[Document], Document, dict[str, int]]:
    """The run's steps, the last result of each, and the position of the event with which each last began."""
    marks = [(place, event) for place, event in enumerate(events) if event.get("event") in (BEGINS, ENDED)]
    # Older releases kept no steps, and named only the phase in the journal. Then each create starts a round.
    creates = sum(event["phase"] == "create" and event["event"] == BEGINS for _place, event in marks)
    steps = known.get("steps") or built_in_steps(known["run"].get("scenario") or "load", {"rounds": creates})
    records: Document = {}
    began: dict[str, int] = {}
    rounds = 0
    for place, event in marks:
        rounds += event["phase"] == "create" and event["event"] == BEGINS
        repeated = rounds > 1 and event["phase"] != "cleanup"
        key = str(event.get("step") or (f"{event['phase']}-{rounds}" if repeated else event["phase"]))
        if event["event"] == BEGINS:
            began[key] = place
            records.pop(key, None)  # the run was killed in it before, and resumed
        elif isinstance(event.get("result"), dict):
            records[key] = event["result"]
    return [dict(step) for step in steps], records, began


def _interrupted(steps: t.Sequence[Document], began: t.Container[str], ended: t.Container[str]) -> Document:
    """The step that was running. An engine that loses its playbook ends early, so its step has not ``ended``."""
    if "cleanup" in began:
        return dict.fromkeys(("key", "id", "phase"), "judge" if "cleanup" in ended else "cleanup")
    last = max((place for place, step in enumerate(steps) if step["key"] in began and not step["beside"]), default=0)
    left = (step for step in steps[last:] if step["key"] not in ended and not phase_of(step).until)
    return next(left, dict.fromkeys(("key", "id", "phase"), "judge"))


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


def _called(folder: Path, phase: str, key: str, began: Document) -> Document:
    """What became of the calls of a phase until it was killed, as far as phase latency tells the same."""
    path = folder / f"{key}-samples.csv"
    if phase not in ("latency", "throughput") or not path.is_file():
        return {}
    text = untrusted.read_file(path, SAMPLES).decode("ascii", "replace")
    rows = [
        row | {"error": unguarded(row.get("error") or "")}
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


def _taken(path: Path) -> Document:
    """What a file says that is not kept among the results."""
    try:
        found = untrusted.clean(untrusted.load_json(untrusted.read_file(path)))
        path.unlink()
    except (OSError, ValueError):
        return {}
    return found if isinstance(found, dict) else {}
