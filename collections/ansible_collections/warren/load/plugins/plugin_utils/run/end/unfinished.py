# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reconstruct the results of a run that was killed before it could write them.

Every run writes begun.json to its results folder when it starts, and removes the file once the results are written.
Finished steps are recovered from the journal on the generator, and the interrupted step from its sample files.
"""

from __future__ import annotations

import itertools
import os
import typing as t
from pathlib import Path

from ....module_utils.node.state import state_folder
from ....module_utils.node.system import process_table
from ....module_utils.records import shapes
from ....module_utils.records.events import Begins, Ended, Event
from ....module_utils.records.journal import FAULT_OVER
from ....module_utils.records.measurement import value_at
from ....module_utils.records.step import StepRecord
from ....module_utils.text import untrusted
from ...actions.playbook_process import playbook_pid
from ...phases import phase_of
from ...phases.folding import InterruptedStep
from ...phases.step import StepOutline
from ...plan.scenario_files import ScenarioError
from ...results import stored_files
from ...results.model import PlanData, RunDescription
from ...results.plain_data import encode
from ...results.results_error import ResultsError, damaged
from ...results.run_folders import prepare, write
from .assembly import ReportOptions
from .begun_migration import migrate
from .fold import Recorded
from .verdict import Case, Setup, judge

BEGUN = "begun.json"
JOURNAL = "samples/journal.jsonl"
MAX_STEPS = 100_000  # in a journal
STATUS_FILE = "status.json"  # the file with the load engine's last progress report before it was killed

Document = dict[str, object]


class RecordedOwner(t.TypedDict):
    """The ansible-playbook process that owns a run."""

    machine: t.NotRequired[str]
    pid: int
    start: str


class BegunRun(RunDescription):
    started: t.NotRequired[float]  # in Unix seconds


class BegunFile(t.TypedDict):
    """The content of begun.json."""

    run: BegunRun
    work_dir: str
    marks: t.NotRequired[list[str]]
    plan: t.NotRequired[PlanData]
    steps: list[StepOutline]
    owner: t.NotRequired[RecordedOwner]


def begin(folder: Path, told: t.Mapping[str, object]) -> None:
    """Write begun.json, which marks a run as unfinished. Raises ResultsError.

    ``told`` is the data to store, from which a report can be built if the run is killed. Its keys are ``run``,
    ``marks``, ``plan``, ``steps`` and ``work_dir``.
    """
    pid = playbook_pid()
    owner = {"machine": process_table.machine_id(), "pid": pid, "start": process_table.start_time(pid)}
    prepare(folder)
    write(folder / BEGUN, encode({**told, "owner": owner}))


def outline(steps: t.Iterable[StepOutline]) -> list[dict[str, object]]:
    """Reduce each step to the keys that begun.json stores."""
    return [{name: value for name, value in step.items() if name in StepOutline.__annotations__} for step in steps]


def end(folder: Path) -> None:
    """Remove begun.json, because the run's results have been written."""
    (folder / BEGUN).unlink(missing_ok=True)


def find(home: Path, wanted: str) -> Path | None:
    """Return the folder of the killed run that ``wanted`` identifies, or None if there is no such run.

    ``wanted`` is a run id, a path or "latest". "latest" selects a killed run only if no later run has results.
    Raises ResultsError if the run is still active.
    """
    if wanted == "latest" and not (home / "latest").exists():
        begun_folders = sorted(
            path.parent for path in home.glob(f"*/{BEGUN}") if state_folder.NAME.fullmatch(path.parent.name)
        )
        killed_folders = [folder for folder in begun_folders if not _is_running(folder)]
        newest_finished = max((path.parent.name for path in home.glob("*/results.json")), default="")
        return killed_folders[-1] if killed_folders and killed_folders[-1].name >= newest_finished else None
    folder = Path(os.path.expanduser(wanted)) if "/" in wanted else home / wanted
    if not (folder / BEGUN).is_file():
        return None
    if _is_running(folder):
        raise ResultsError(f"Run {folder.resolve().name} is still running: wait until it ends.")
    return folder.resolve()


def read_begun(folder: Path) -> BegunFile:
    """Read a run's begun.json. Raises ResultsError."""
    path = folder / BEGUN
    try:
        content = untrusted.clean(stored_files.read_json(path))
        return shapes.load(BegunFile, migrate(shapes.load(Document, content), _events(folder)))
    except untrusted.TooLarge as error:
        raise ResultsError(str(error)) from error
    except (OSError, ValueError, ScenarioError) as error:
        raise damaged(path, error, "no further data on this run is available") from error


def _events(folder: Path) -> t.Iterator[Event]:
    """Yield the events of a run's journal. Raises ResultsError. Masking reports the lines that are left out."""
    try:
        yield from stored_files.events(folder / JOURNAL, lambda _sentence: None)
    except untrusted.TooLarge as error:
        raise ResultsError(str(error)) from error
    except OSError as error:
        raise ResultsError(f"{folder / JOURNAL} cannot be read ({error.strerror})", "name another run") from error


def _is_running(folder: Path) -> bool:
    owner = read_begun(folder).get("owner")
    if not owner or "machine" not in owner:
        return False
    return bool(process_table.owner_alive(owner["machine"], int(owner["pid"]), owner["start"]))


def options(folder: Path) -> ReportOptions:
    """Return the ``report`` module's arguments for the killed run in ``folder``.

    The run's journal and samples must be in the subfolder "samples".
    """
    begun_file = read_begun(folder)
    run, steps = begun_file["run"], begun_file["steps"]
    records, starts, last_event_at = _replay(folder)
    fault_over = _read_and_delete(folder / "samples" / FAULT_OVER)
    ended_keys = {key for key, result in records.items() if not result.stopped}
    if fault_over:  # the marker is that of a fault beside the first create, which precedes all other faults
        ended_keys.update([step["key"] for step in steps if phase_of(step).injects_fault][:1])
    step = _interrupted_step(steps, starts, ended_keys)
    for unfinished in (step for step in steps if step["key"] in starts and step["key"] not in records):
        phase, key = phase_of(unfinished), unfinished["key"]
        if phase.merged:  # an interrupted step's partial counts cannot be merged with those of earlier steps
            unfinished["merged"] = not any(
                other["phase"] == unfinished["phase"] and other["key"] in records for other in steps
            )
        index, begins = starts[key]
        later_events = itertools.islice(_events(folder), index + 1, None)
        if salvaged := phase.salvage(InterruptedStep(key, begins, later_events, folder / "samples")):
            records[key] = StepRecord(measurements=salvaged)
    status = _read_and_delete(folder / "samples" / STATUS_FILE)
    last_activity_at = max(filter(None, (value_at(status, "updated"), last_event_at)), default=None)
    kill_message = f"the run was killed in phase {step['id']}"
    if status.get("phase") == step["phase"] and step["key"] in starts:
        kill_message += f"; last progress: {status.get('text')}"
    marks = begun_file.get("marks") or []
    folded, verdict = judge(
        Case(
            Recorded(steps, records, {step["id"]: kill_message}),
            setup=Setup({}, marks, fixed=()),
            why_unjudged="the run was killed, so its measurements are incomplete",
        )
    )
    return {
        "run": {**run, "finished": last_activity_at, "incomplete": kill_message},
        "measurements": folded["measurements"],
        "audit": folded["audit"],
        "phases": folded["phases"],
        "_verdict": verdict,
        "environment": {},
        "marks": marks,
        "plan": begun_file.get("plan") or {},
        "findings": folded["problems"],
        "records": records,
    }


def _replay(folder: Path) -> tuple[dict[str, StepRecord], dict[str, tuple[int, Begins]], float]:
    """Replay the journal, and return ``(records, starts, the time of the last event)``.

    By step key, ``records`` has the latest result, and ``starts`` the latest start with its index among the events.
    """
    records: dict[str, StepRecord] = {}
    starts: dict[str, tuple[int, Begins]] = {}
    last_at = 0.0
    for index, event in enumerate(_events(folder)):
        last_at = max(last_at, event.t)
        if isinstance(event, Begins):
            starts[event.step] = index, event
            records.pop(event.step, None)  # a resumed run repeats the step in which it was killed
        elif isinstance(event, Ended) and event.result is not None:
            records[event.step] = shapes.load(StepRecord, event.result)
        if max(len(starts), len(records)) > MAX_STEPS:
            raise ResultsError(f"{folder / JOURNAL} has more than {MAX_STEPS} steps", stored_files.REMEDY)
    return records, starts, last_at


def _interrupted_step(
    steps: t.Sequence[StepOutline], begun_keys: t.Container[str], ended_keys: t.Container[str]
) -> StepOutline:
    """Return the step that was running when the run was killed. ``begun_keys`` and ``ended_keys`` contain step keys."""
    if "cleanup" in begun_keys:
        return _placeholder_step("judge" if "cleanup" in ended_keys else "cleanup")
    last_main_index = max(
        (index for index, step in enumerate(steps) if step["key"] in begun_keys and not step["beside"]), default=0
    )
    unended_steps = (
        step for step in steps[last_main_index:] if step["key"] not in ended_keys and not phase_of(step).until
    )
    return next(unended_steps, _placeholder_step("judge"))


def _placeholder_step(name: str) -> StepOutline:
    """Return a placeholder step for work that follows the scenario's last step, such as the cleanup."""
    return {"key": name, "id": name, "phase": name, "beside": "", "merged": False, "separate": False}


def _read_and_delete(path: Path) -> Document:
    """Read a JSON object from a file and delete the file. Return {} if it is missing or damaged."""
    try:
        content = untrusted.clean(stored_files.read_json(path))
        path.unlink()
    except OSError, ValueError:
        return {}
    return content if isinstance(content, dict) else {}
