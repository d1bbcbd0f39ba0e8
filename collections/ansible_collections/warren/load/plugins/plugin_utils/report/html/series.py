# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read the samples and the journal of a run, with times in seconds since it began.

Files may be missing, truncated or damaged. Readable data is used, the rest is skipped, and the file is named.
Nothing is kept for each sample or event: the end of the files gives the time axis, whose bins are then filled.
"""

from __future__ import annotations

import contextlib
import functools
import itertools
import math
import re
import typing as t
from collections.abc import Callable, Iterator
from pathlib import Path

from ....module_utils.records.events import Event
from ....module_utils.records.measurement import value_at
from ....module_utils.records.measurements.processes import ProcessRow
from ....module_utils.text.units import truncate_list
from ...display.wording import display_path
from ...measure.clocks import Clocks
from ...phases import PHASES
from ...results import stored_files
from ...results.loader import parse_timestamp
from ...results.model import Results
from ...results.stored_files import PastLimitError, Table
from .bins import LONGEST_RUN, TimeAxis
from .call_series import COLUMNS, CallFile, Calls
from .journal_series import JournalSeries, StartTimes
from .process_series import Metrics, SamplerFile, Usage, read_metrics, read_usage

Row = dict[str, t.Any]

# Errors caused by malformed data.
MALFORMED_DATA_ERRORS = (ArithmeticError, AttributeError, LookupError, TypeError, ValueError)


class ChartedProcess(t.NamedTuple):
    """A sampled process. The name "-" stands for the host itself."""

    host: str
    name: str


class Span(t.NamedTuple):
    """A step, fault or outage. ``end`` is None if it never ended."""

    kind: str
    name: str
    start: float
    end: float | None


class ChartedRun:
    """A stored run, whose files are read on first use. ``left_out`` has a sentence for each that is past a limit."""

    def __init__(self, document: Results, folder: Path) -> None:
        self.document = document
        self.measurements = document["measurements"]
        self.folder = folder
        self.left_out: list[str] = []
        self._opened: list[Table] = []
        self._damaged: set[Path] = set()

    def damage(self) -> list[str]:
        """Return a sentence for the damaged files that were read so far, and one for the missing files."""
        damaged = self._damaged | {table.path for table in self._opened if table.is_damaged}
        listed = (self.folder / name for name in self.document["files"] if name.startswith("samples/"))
        # Results are often passed on without any of their samples.
        missing = {path for path in listed if path.parent.is_dir() and not path.exists()}
        return [
            f"The charts are incomplete, because {truncate_list(sorted(path.name for path in paths))} in "
            f"{display_path(self.folder / 'samples')} {'are' if len(paths) > 1 else 'is'} {state}."
            for state, paths in (("damaged", damaged), ("missing", missing))
            if paths
        ]

    @contextlib.contextmanager
    def _within_limits(self) -> Iterator[None]:
        try:
            yield
        except PastLimitError as error:
            self.left_out.append(f"{error.problem}, so the charts leave it out: {stored_files.REMEDY}.")

    def _tables(self, pattern: str) -> Iterator[tuple[str, Table]]:
        """Yield (name without extension, table) for each sample file that matches the pattern.

        Files are normally gzipped, but a step that was killed leaves an uncompressed .csv.
        """
        paths = {
            path.name.removesuffix(suffix): path
            for suffix in (".csv.gz", ".csv")
            for path in (self.folder / "samples").glob(pattern + suffix)
        }
        for name, path in sorted(paths.items()):
            with self._within_limits():
                self._opened.append(Table(path))
                yield name, self._opened[-1]

    @functools.cached_property
    def _clocks(self) -> Clocks:
        return Clocks.of_environment(self.document["environment"])

    @functools.cached_property
    def start_unix_time(self) -> float:
        """The start of the run, in Unix seconds on the generator's clock."""
        if timeline := self.document.get("timeline"):
            return float(timeline["zero"])
        if started := parse_timestamp(self.document["run"]["started"]):
            return self._clocks.from_controller(started.timestamp())
        with self._within_limits():
            return next((event.t for event in self._events()), 0.0)
        return 0.0

    @property
    def _journal_path(self) -> Path:
        return self.folder / "samples" / "journal.jsonl"

    def _events(self) -> Iterator[Event]:
        with contextlib.suppress(OSError):
            path = self._journal_path
            yield from stored_files.events(path, self.left_out.append, lambda _line: self._damaged.add(path))

    @functools.cached_property
    def journal(self) -> JournalSeries:
        sampled = StartTimes()
        for _name, table in self._step_tables:
            with self._within_limits():
                sampled.read(table)
        with self._within_limits():
            series = JournalSeries(self.start_unix_time, sampled)
            series.read(self._journal_path, self._events())
            return series
        return JournalSeries(self.start_unix_time, sampled)

    @functools.cached_property
    def _step_tables(self) -> list[tuple[str, Table]]:
        return [(name.removesuffix("-samples"), table) for name, table in self._tables("*-samples")]

    @functools.cached_property
    def _call_files(self) -> list[CallFile]:
        return [
            CallFile(name, table, value_at(self.measurements, f"{name}.first_sent") or math.nan, self.start_unix_time)
            for name, table in self._step_tables
            if "done_s" in table.header
        ]

    @functools.cached_property
    def calls(self) -> Calls:
        return Calls(self.axis, self._call_files)

    @property
    def processes(self) -> list[ProcessRow]:
        """Each process's summary in results.json. A killed run may have none."""
        return [*self.measurements.resources.of_build, *self.measurements.resources.others]

    def _sampler_files(self, stem: str) -> list[SamplerFile]:
        shifts = {host_label(host): offset.correction for host, offset in self._clocks.offsets.items()}
        # The environment lacks the hosts that were not inspected.
        shifts |= {
            host_label(row.host): row.clock_correction for row in self.processes if row.clock_correction is not None
        }
        tables = ((name.removeprefix(f"{stem}-"), table) for name, table in self._tables(f"{stem}-*"))
        return [SamplerFile(host, table, self.start_unix_time + shifts.get(host, 0.0)) for host, table in tables]

    def _by_process[T](
        self, files: list[SamplerFile], read: Callable[[SamplerFile], dict[str, T]]
    ) -> dict[ChartedProcess, T]:
        by_process: dict[ChartedProcess, T] = {}
        for file in files:
            with self._within_limits():
                by_process |= {ChartedProcess(file.host, name): series for name, series in read(file).items()}
        return by_process

    @functools.cached_property
    def _usage_files(self) -> list[SamplerFile]:
        return self._sampler_files("resources")

    @functools.cached_property
    def usage(self) -> dict[ChartedProcess, Usage]:
        return self._by_process(self._usage_files, functools.partial(read_usage, axis=self.axis, hold=self._hold()))

    def _hold(self) -> tuple[float, float]:
        """Return the period in which the load was held, which is empty if it never was."""
        if (started := self.measurements.hold.started) is None:
            return math.inf, -math.inf
        since, end = started - self.start_unix_time, self.axis.end
        ends = (span.end or end for span in self.spans if span.start <= since + 1 and span.kind == "step")
        return since, max(ends, default=end)

    @functools.cached_property
    def metrics(self) -> dict[ChartedProcess, Metrics]:
        """Each process's metrics. Its gauges hold for as long as the sampler saw it."""
        by_process = self._by_process(self._sampler_files("metrics"), lambda file: read_metrics(file, self.axis))
        for process, metrics in by_process.items():
            last_seen = self.usage[process].resident.last_time if process in self.usage else None
            for gauge in (metrics.goroutines, metrics.resident):
                gauge.add(metrics.last_time if last_seen is None else last_seen, math.nan)
        return by_process

    @functools.cached_property
    def axis(self) -> TimeAxis:
        """The time axis, which ends just after the last sample or event."""
        times = itertools.chain(
            self.journal.last_times.values(),
            (time for file in self._usage_files for time in file.last_times()),
            (call[0] for file in self._call_files for call in file.calls(file.table.last_rows(*COLUMNS))),
        )
        duration = self.document["run"].get("duration")
        # Ignore times far beyond the run's duration, so that damaged data cannot stretch the axis.
        latest = min(2 * duration + 600, LONGEST_RUN) if duration and duration > 0 else LONGEST_RUN
        return TimeAxis(float(math.floor(max((time for time in times if 0 <= time < latest), default=0.0)) + 1))

    @functools.cached_property
    def spans(self) -> list[Span]:
        """The run's steps, faults and outages, sorted by start time. Background steps have the kind "beside"."""
        spans: list[Span] = []
        index_by_step: dict[str, int] = {}
        phases_with_begin_event = {mark.phase for mark in self.journal.marks if mark.begins}
        for now, phase, name, begins, ends in self.journal.marks:
            if phase in PHASES and PHASES[phase].injects_fault:
                continue
            # Journals from the first release do not mark a step's start and end, so use a step's first and last event.
            if begins or (phase not in phases_with_begin_event and name not in index_by_step):
                index_by_step[name] = len(spans)
                in_background = phase in PHASES and PHASES[phase].beside == "must"
                spans.append(Span("beside" if in_background else "step", name, now, None))
            if name in index_by_step and (ends or phase not in phases_with_begin_event):
                spans[index_by_step[name]] = spans[index_by_step[name]]._replace(end=now)
        spans += self._incidents()
        return sorted(spans, key=lambda span: span.start)

    def _incidents(self) -> Iterator[Span]:
        for interval in self.document["timeline"]["intervals"] if "timeline" in self.document else ():
            kind, fault, target = interval["kind"], interval["what"], interval["target"]
            name = {
                "fault": f"{fault} {target}",
                "outage": f"{target} does not answer" if target else "no writes",
                "leader": f"{target} leads",
                "node": "workers down",
                "replicas": "replicas missing",
            }.get(kind)
            if name:
                end = interval["end"]
                yield Span(kind, name, float(interval["start"]), None if end is None else float(end))


def host_label(host: str) -> str:
    """Return a host's name as it appears in the names of the sampler's files."""
    return re.sub(r"[^A-Za-z0-9._-]+", "_", host)
