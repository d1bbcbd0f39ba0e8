# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The summary of a run that histories and exports use.

All text in a summary has its secrets masked and its line breaks removed.
"""

from __future__ import annotations

import dataclasses
import datetime
import functools
import hashlib
import json
import typing as t

from ...module_utils.judge.model import RunVerdict
from ...module_utils.text import untrusted
from ..measure.measures import Measure
from ..results.loader import parse_timestamp
from ..results.model import Results, RunInfo, program_of
from ..results.plain_data import plain
from ..results.results_error import DamageError
from .compared_measures import readings
from .conditions import Machine, across_releases, conditions, machines
from .sets import abort_reason, was_aborted

_MAX_VALUE = 1e30  # larger values are rejected: they are implausible, and a unit conversion could overflow


class ProgramIdentity(t.NamedTuple):
    """The tested program. A field is empty if the run did not record it."""

    name: str
    version: str
    sha256: str

    def __str__(self) -> str:
        label = " ".join(filter(None, (self.name, self.version))) or "unknown program"
        return f"{label} ({self.sha256[:12]})" if self.sha256 else label

    @property
    def identity(self) -> str:
        """A key that is equal for the same program, even if its file was renamed."""
        return self.sha256 or str(self)


@dataclasses.dataclass(frozen=True)
class RunSummary:
    """A summary of one run. Comparable runs have the same ``group``, which is a digest of their test conditions."""

    id: str
    started: datetime.datetime
    scenario: str
    scale: str
    verdict: RunVerdict
    program: ProgramIdentity
    group: str
    conditions: dict[str, str]
    readings: dict[Measure, float]
    green: bool
    error: str  # why the run aborted
    hosts: tuple[Machine, ...]


def record(document: Results) -> RunSummary:
    """Return the summary record of a run, with secrets masked.

    Call this inside reporting_damaged_results(), which raises ResultsError if the document is damaged.
    """
    run, program = document["run"], program_of(document)
    run_conditions = {_text(name): _text(value, name) for name, value in conditions(document).items()}
    values = readings(document)
    if not all(not value or 1 / _MAX_VALUE < abs(value) < _MAX_VALUE for value in values.values()):
        raise DamageError("a measurement is out of range")
    return RunSummary(
        id=_text(run["id"]),
        started=_started(run),
        scenario=_text(run.get("scenario") or "load"),
        scale=_text(run.get("scale")),
        verdict=t.cast("RunVerdict", _text(document["judgement"].get("verdict"))),
        program=ProgramIdentity(*(_text(program.get(name), name) for name in ProgramIdentity._fields)),
        group=_digest(run_conditions),
        green=bool(document["judgement"].get("green")),
        error=_text(abort_reason(document)) if was_aborted(document) else "",
        hosts=machines(document),
        conditions=run_conditions,
        readings={
            dataclasses.replace(
                measure, id=_text(measure.id), label=_text(measure.label), unit=_text(measure.unit)
            ): value
            for measure, value in values.items()
        },
    )


def merge_equivalent_hosts(records: t.Iterable[RunSummary]) -> t.Iterator[RunSummary]:
    """Yield the records, adjusted so that runs on equivalent hosts fall into the same group.

    Each record takes its "hosts" condition from the first run that had equivalent hosts.
    """
    earliest_runs: list[RunSummary] = []
    for run in records:
        equivalent_runs = (
            old
            for old in earliest_runs
            if len(old.hosts) == len(run.hosts) and all(map(Machine.is_equivalent, old.hosts, run.hosts, strict=True))
        )
        if run.hosts and (earliest := next(equivalent_runs, None)):
            merged = run.conditions | {"hosts": earliest.conditions["hosts"]}
            yield dataclasses.replace(run, conditions=merged, group=_digest(merged))
        else:
            if run.hosts:
                earliest_runs.append(run)
            yield run


def merge_releases(records: t.Iterable[RunSummary]) -> t.Iterator[RunSummary]:
    """Yield the records, with runs that differ only in our release in one group. It keeps the id of its first run."""
    group_ids: dict[str, str] = {}
    for run in records:
        shared = across_releases(run.conditions)
        yield dataclasses.replace(run, conditions=shared, group=group_ids.setdefault(_digest(shared), run.group))


def _digest(run_conditions: dict[str, str]) -> str:
    return hashlib.sha256(json.dumps(run_conditions, sort_keys=True).encode()).hexdigest()[:8]


def measures_of(records: t.Iterable[RunSummary]) -> list[Measure]:
    """Return the measures that any of the runs has, in order of first appearance."""
    return list(dict.fromkeys(measure for run in records for measure in run.readings))


def _started(run: RunInfo) -> datetime.datetime:
    started = parse_timestamp(run.get("started")) or parse_timestamp(str(run["id"])[:15].replace("-", "T"))
    if started is None:
        raise DamageError("the run has no start time")
    return started.astimezone(datetime.UTC)


def _text(value: object, key: str = "") -> str:
    return "" if value is None else _masked(str(value), "sha256" if key.startswith("content of ") else key)


@functools.lru_cache(maxsize=4096)
def _masked(text: str, key: str) -> str:
    return str(plain(untrusted.sanitise_line(text), key))
