# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read the samples and the journal of a run, with times in seconds since it began.

Files may be missing, truncated or damaged. Readable data is used, and the rest is skipped.
"""

from __future__ import annotations

import contextlib
import csv
import functools
import gzip
import math
import re
import typing as t
import zlib
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path

from ....module_utils.api.errors import NotLeader, from_message
from ....module_utils.records import journal
from ....module_utils.records.events import Begins, Ended, Event
from ....module_utils.records.measurement import value_at
from ....module_utils.records.measurements.processes import ProcessRow
from ...measure.clocks import Clocks
from ...phases import PHASES
from ...results.loader import parse_timestamp
from ...results.model import Results

Row = dict[str, t.Any]
Points = list[tuple[float, float]]

# Errors caused by malformed data.
MALFORMED_DATA_ERRORS = (ArithmeticError, AttributeError, LookupError, TypeError, ValueError)
MAX_TIME_BINS = 300  # maximum number of bins on the time axis
LONGEST_RUN = 90 * 86400.0  # in seconds; timestamps further than this into a run are treated as corrupt
GAUGES = ("go_goroutines", "cpu_busy_s", "process_resident_memory_bytes", "process_cpu_seconds_total")
RAFT = "warren_raft_commit_duration_seconds"
NODES = "warren_nodes_total{"


class SampledCalls(t.NamedTuple):
    """The calls in one sample file. Each is a tuple (planned send time, response time in ms), with NaN if unknown."""

    step: str
    kind: str  # "reads", "creates", "deletes" or "polls"
    answered: Points
    failed: list[tuple[float, float, str]]  # (planned send time, response time in ms, error message)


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


def finite_float(text: str | float) -> float:
    """Convert to a finite float. Raises ValueError for invalid text, NaN or infinity."""
    value = float(text)
    if not math.isfinite(value):
        raise ValueError(text)
    return value


def without_round(step: str) -> str:
    """Return a step's name without its round number."""
    return re.sub(r"-\d+$", "", step)


def _lines(path: Path) -> Iterator[str]:
    """Yield the complete lines of a plain or gzipped file. Stop silently at a read or decompression error."""
    opener = gzip.open if path.suffix == ".gz" else open
    with (
        contextlib.suppress(OSError, EOFError, zlib.error),
        opener(path, "rt", encoding="utf-8", errors="replace") as file,
    ):
        yield from (line for line in file if line.endswith("\n"))


def rows(path: Path, *columns: str) -> Iterator[list[str]]:
    """Yield the given columns of each complete row of a CSV file. A missing column is an empty string."""
    with contextlib.suppress(csv.Error):
        reader = csv.reader(_lines(path))
        header = next(reader, [])
        indexes = [header.index(name) if name in header else -1 for name in columns]
        for row in reader:
            if len(row) == len(header):
                row.append("")
                yield [row[index] for index in indexes]


class ChartedRun:
    """A stored run. Each file is read once, on first use."""

    def __init__(self, document: Results, folder: Path) -> None:
        self.document = document
        self.measurements = document["measurements"]
        self.folder = folder

    def files(self, pattern: str) -> list[tuple[str, Path]]:
        """Return (name without extension, path) for each sample file that matches the pattern.

        Files are normally gzipped, but a step that was killed leaves an uncompressed .csv.
        """
        paths = {
            path.name.removesuffix(suffix): path
            for suffix in (".csv.gz", ".csv")
            for path in (self.folder / "samples").glob(pattern + suffix)
        }
        return sorted(paths.items())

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
        return self._events[0].t if self._events else 0.0

    @functools.cached_property
    def _events(self) -> list[Event]:
        try:
            return list(journal.read(self.folder / "samples" / "journal.jsonl"))
        except OSError:
            return []

    @functools.cached_property
    def events(self) -> list[Event]:
        """The journal's events. They keep their Unix times."""
        return [event for event in self._events if abs(event.t - self.start_unix_time) < LONGEST_RUN]

    @functools.cached_property
    def calls(self) -> list[SampledCalls]:
        """All timed calls."""
        per_file = (self._calls(name.removesuffix("-samples"), path) for name, path in self.files("*-samples"))
        return [calls for calls in per_file if calls.answered or calls.failed]

    def _calls(self, name: str, path: Path) -> SampledCalls:
        header = next(_lines(path), "").rstrip().split(",")
        kinds = {"manager": "polls", "attempts": "creates", "service_id": "deletes"}
        kind = next((kind for column, kind in kinds.items() if column in header), "reads")
        calls = SampledCalls(re.sub(r"-(reads|deletes)$", "", name), kind, [], [])
        if "done_s" not in header:
            return calls
        # Sample files from the first release lack the column origin_unix_s, so fall back to the time of the first call.
        fallback_origin, run_start = value_at(self.measurements, f"{name}.first_sent") or "nan", self.start_unix_time
        is_redirect = functools.cache(lambda text: isinstance(from_message(text), NotLeader))
        columns = ("origin_unix_s", "intended_s", "sent_s", "done_s", "error", "status")
        for origin, intended, sent, done, error, status in rows(path, *columns):
            try:
                due = float(intended or sent)
                time, took = float(origin or fallback_origin) - run_start + due, (float(done) - due) * 1e3
            except TypeError, ValueError:
                continue
            if not 0 <= took < LONGEST_RUN * 1e3 or abs(time) > LONGEST_RUN:
                continue
            if not error or status in ("created", "found"):
                calls.answered.append((time, took))
            # Outage polls write to followers on purpose, so their "not the leader" errors are not failures.
            elif kind != "polls" or not is_redirect(error):
                calls.failed.append((time, took, error))
        return calls

    @property
    def processes(self) -> list[ProcessRow]:
        """Each process's summary in results.json. A killed run may have none."""
        return [*self.measurements.resources.nodes, *self.measurements.resources.others]

    def _sampler_files(self, stem: str) -> Iterator[tuple[str, float, Path]]:
        """Yield (host, start of the run on that host's clock, path) for each sampler file."""
        shifts = {host_label(host): offset.correction for host, offset in self._clocks.offsets.items()}
        # The environment lacks the hosts that were not inspected.
        shifts |= {
            host_label(row.host): row.clock_correction for row in self.processes if row.clock_correction is not None
        }
        for name, path in self.files(f"{stem}-*"):
            host = name.removeprefix(f"{stem}-")
            yield host, self.start_unix_time + shifts.get(host, 0.0), path

    @functools.cached_property
    def usage(self) -> dict[ChartedProcess, dict[str, Points]]:
        """Each process's time series of ``rss_bytes``, ``private_bytes``, ``cpu_s`` and ``open_files``."""
        by_process: dict[ChartedProcess, dict[str, Points]] = {}
        columns = ("rss_bytes", "private_bytes", "cpu_s", "open_files")
        for host, run_start, path in self._sampler_files("resources"):
            by_name = defaultdict(list)
            for row in rows(path, "name", "time", *columns):
                by_name[row[0]].append(row)
            by_name.pop("-", None)  # leave out the sampler's own usage
            for name, samples in by_name.items():
                _names, times, *values = zip(*samples, strict=True)
                by_process[ChartedProcess(host, name)] = {
                    column: _points(zip(times, cells, strict=True), run_start)
                    for column, cells in zip(columns, values, strict=True)
                }
        return by_process

    @functools.cached_property
    def metrics(self) -> dict[ChartedProcess, dict[str, Points]]:
        """Each process's time series of the metrics that are charted.

        A series has a point only where its value changed. A NaN value marks the end of a series.
        """
        by_process: dict[ChartedProcess, dict[str, Points]] = defaultdict(lambda: defaultdict(list))
        prefixes = (*GAUGES, f"{RAFT}_sum", f"{RAFT}_count", NODES)
        for host, run_start, path in self._sampler_files("metrics"):
            for time, name, metric, value in rows(path, "time", "name", "metric", "value"):
                if metric.startswith(prefixes):
                    try:
                        point = (float(time) - run_start, finite_float(value) if value else math.nan)
                    except ValueError:
                        continue
                    if abs(point[0]) < LONGEST_RUN:
                        by_process[ChartedProcess(host, name)][metric].append(point)
        return dict(by_process)

    @functools.cached_property
    def end(self) -> float:
        """The end of the time axis, just after the last sample or event, in seconds since the run began."""
        times = [event.t - self.start_unix_time for event in self.events]
        times += [usage["rss_bytes"][-1][0] for usage in self.usage.values() if usage["rss_bytes"]]
        for calls in self.calls:
            times += [call[0] for call in calls.answered] + [call[0] for call in calls.failed]
        duration = self.document["run"].get("duration")
        # Ignore times far beyond the run's duration, so that damaged data cannot stretch the axis.
        latest = 2 * duration + 600 if duration and duration > 0 else LONGEST_RUN
        return float(math.floor(max([0.0, *(time for time in times if time < latest)])) + 1)

    @functools.cached_property
    def bin_width(self) -> int:
        """The width of one bin of the time axis, in seconds."""
        min_width = self.end / MAX_TIME_BINS
        return next((size for size in (1, 2, 5, 10, 15, 30) if size >= min_width), 60 * math.ceil(min_width / 60))

    @functools.cached_property
    def bin_centers(self) -> list[float]:
        """The middle of each time bin."""
        return [(index + 0.5) * self.bin_width for index in range(math.ceil(self.end / self.bin_width))]

    def binned(self, points: Iterable[tuple[float, float]]) -> list[list[float]]:
        """Return the values in each time bin. Points outside the time axis are dropped."""
        bins: list[list[float]] = [[] for _center in self.bin_centers]
        end, width = self.end, self.bin_width
        for time, value in points:
            if 0 <= time < end:
                bins[int(time // width)].append(value)
        return bins

    @functools.cached_property
    def spans(self) -> list[Span]:
        """The run's steps, faults and outages, sorted by start time. Background steps have the kind "beside"."""
        spans: list[Span] = []
        index_by_step: dict[str, int] = {}
        phases_with_begin_event = {event.phase for event in self.events if isinstance(event, Begins)}
        for event in self.events:
            phase, begins, now = event.phase, isinstance(event, Begins), event.t - self.start_unix_time
            name = str(event.get("step") or phase)
            if phase in PHASES and PHASES[phase].injects_fault:
                continue
            # Journals from the first release do not mark a step's start and end, so use a step's first and last event.
            if begins or (phase not in phases_with_begin_event and name not in index_by_step):
                index_by_step[name] = len(spans)
                in_background = phase in PHASES and PHASES[phase].beside == "must"
                spans.append(Span("beside" if in_background else "step", name, now, None))
            if name in index_by_step and (isinstance(event, Ended) or phase not in phases_with_begin_event):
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


def _points(cells: Iterable[tuple[str, str]], run_start: float) -> Points:
    """Convert (Unix time, value) cells to points in seconds since ``run_start``. Implausible cells are skipped."""
    points = []
    for unix_time, cell in cells:
        try:
            time, value = float(unix_time) - run_start, float(cell)
        except ValueError:
            continue
        if abs(time) < LONGEST_RUN and 0 <= value < 1e18:
            points.append((time, value))
    return points
