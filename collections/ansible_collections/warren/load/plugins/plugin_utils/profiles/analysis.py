# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn the profiles of a run into findings and flame graphs.

Time and memory used by a library or the Go runtime are attributed to the Warren function that called it.
"""

from __future__ import annotations

import re
import typing as t

from ...module_utils.records.figures import Figure
from ...module_utils.records.measurements.profiles import (
    Capture,
    HeapGrowthRow,
    ProfileFinding,
)
from ...module_utils.records.measurements.resources import GoroutineStack
from ...module_utils.text.units import number
from ..display.columns import clean
from .earlier_captures import Earlier
from .pprof import flame, reading, remarks, sampling, views
from .pprof.profile import ProfileError, drop_matching_samples
from .profile_lines import LOAD_MOMENTS, service_count_key

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence
    from pathlib import Path

    from .pprof.profile import Profile

# Matches the functions that CPU time and memory can be attributed to: all Warren functions except storage accessors.
WARREN = r"^(github\.com/cuemby/warren/(cmd|pkg/(?!storage\.|manager\.\(\*Manager\)\.(List|Get|Apply)))|main\.)"
KNOWN: remarks.Known = (
    (r"\(\*WarrenFSM\)", "This is the cost of applying committed Raft writes."),
    (
        r"hashicorp/raft|bolt\.fdatasync",
        "This is Raft making each write durable, on disk and on all managers: commit less often, but keep the syncs.",
    ),
    (
        r"^runtime\.(gcBgMarkWorker|bgsweep)",
        "This is Go's garbage collector, whose cost comes from all code that allocates.",
    ),
    (r"^runtime\.systemstack", "This is the Go runtime, which keeps goroutine structures for reuse."),
    (r"^runtime\.mcall", "This is the Go scheduler, switching between goroutines that often block and wake up."),
)

# Matches the functions that allocate memory only because of the load test's own profiling and metrics scrapes.
OBSERVER_FUNCTIONS = (
    r"^(net/http|runtime)/pprof\.|prometheus\.\(\*Registry\)\.Gather|^github\.com/prometheus/.*/promhttp\."
)
MAX_FINDINGS_PER_KIND = 5  # maximum number of findings of each kind to report
MAX_STACK_ROWS = 50  # maximum rows in the table of goroutine stacks
MAX_GRAPHED = 12  # maximum number of processes that get flame graphs
DURING = re.compile(r"-during-\d{6}-")
NOTHING = "profile-no-growth"
MODULE = "github.com/cuemby/warren/"


class Found(t.NamedTuple):
    """The results of analysing a folder of profiles.

    ``pages`` has the HTML of each flame graph, by file name. ``growth`` has each function's heap growth, per service or
    per hour. ``stacks`` has each stack's goroutine growth per service.
    """

    findings: list[ProfileFinding]
    pages: dict[str, str]
    notes: list[str]
    growth: Sequence[HeapGrowthRow] = ()
    stacks: Sequence[GoroutineStack] = ()


class Held(t.NamedTuple):
    """A period of steady load: its start and end in Unix seconds, and the number of services replaced during it."""

    began: float
    ended: float
    replaced: int = 0


def study(
    rows: list[Capture],
    folder: Path,
    services: int = 0,
    earlier: Earlier | None = None,
    held: Held | None = None,
    first_create: float | None = None,
) -> Found:
    """Analyse the profiles of all processes, and return findings and flame graphs.

    Heap and goroutine growth is measured in one of these ways:

    - across the rounds of a load;
    - across ``held``, a period of steady load;
    - between the "baseline" and "after" captures;
    - between ``earlier``, a previous capture of the same process, and the "now" capture.

    ``services`` is the number of services created and removed between the "baseline" and "after" captures. Pass 0 if
    those captures had different loads and must not be compared.

    ``first_create`` is the time of the first create call. Earlier profiles are not treated as profiles under load.
    """
    growth: list[HeapGrowthRow] = []
    stacks: list[GoroutineStack] = []
    analysis = Found([], {}, [], growth, stacks)
    processes = [_Process(first_row, captures, folder) for first_row, captures in by_process(rows, first_create)]
    for position, process in enumerate(processes):
        restarted = _restarted(rows, process)
        if restarted:
            analysis.notes.append(f"{process.name} was restarted between the captures, so its heaps are not compared.")
        earlier_paths = {} if restarted else _earlier_profiles(process, earlier)
        try:
            process.read()
            if not restarted:
                process.load_growth_series(rows, services, earlier_paths, held)
            growth.extend(_heap_growth(process))
            stacks.extend(_goroutine_growth(process))
            if position < MAX_GRAPHED:
                compared = services > 0 and not restarted
                analysis.pages.update(
                    _flame_graphs(process.first_row, process.captures, folder, first_create, compared=compared)
                )
                analysis.pages.update(_diff_flame_graphs(process, earlier_paths))
        except ProfileError as error:
            analysis.notes.append(str(error))
    del stacks[MAX_STACK_ROWS:]
    analysis.findings.extend(ProfileFinding(**remark._asdict()) for remark in _findings(processes))
    if len(processes) > MAX_GRAPHED:
        analysis.notes.append(
            f"Flame graphs are drawn only for the first {MAX_GRAPHED} processes. The other profiles are saved as files."
        )
    return analysis


class _Process:
    """The loaded profiles of one process.

    ``heaps`` and ``goroutines`` are series of profiles in time order, from which growth is measured.
    ``services`` is the number of services created and removed during the heap series.
    ``churned`` is the number of services created and removed during the goroutine series.
    ``hours`` is the duration of the heap series if the load was steady, or else 0.
    ``first_row`` is the process's first entry in the profile index.
    ``captures`` maps (capture moment, profile type) to the process's entry in the profile index.
    """

    def __init__(self, first_row: Capture, captures: dict[tuple[str, str], Capture], folder: Path) -> None:
        self.first_row, self.captures, self.folder = first_row, captures, folder
        self.name = first_row.process
        self.cpu: Profile | None = None
        self.steady_cpu: Profile | None = None
        self.heap: Profile | None = None
        self.heaps: list[Profile] = []
        self.goroutines: list[Profile] = []
        self.services = self.churned = 0
        self.hours = 0.0

    def read(self) -> None:
        """Load the process's individual CPU and heap profiles. Raises ProfileError."""
        self.cpu = _read(self.captures, self.folder, "cpu", "load", "now")
        self.steady_cpu = _read(self.captures, self.folder, "cpu", "steady")
        self.heap = _read(self.captures, self.folder, "heap", "load", "now")

    def load_growth_series(
        self, rows: list[Capture], services: int, earlier_paths: dict[str, Path], hold: Held | None
    ) -> None:
        """Load the series of heap and goroutine profiles from which growth is measured. Raises ProfileError."""
        for profile, series in (("heap", self.heaps), ("goroutine", self.goroutines)):
            if profile == "heap" and hold and len(steady_rows := _steady_load_rows(rows, self, hold)) > 2:
                span = steady_rows[-1].began - steady_rows[0].began
                self.hours = span / 3600
                self.services = round(hold.replaced * span / (hold.ended - hold.began))
                series += [reading.read(self.folder / row.file) for row in steady_rows]
                continue
            if len(settled := _settled_rows(rows, self, profile)) > 1:
                series += [reading.read(self.folder / row.file) for row in settled]
            elif services:
                series += self._pair(self._profile(profile, "baseline"), self._profile(profile, "after"))
            elif profile in earlier_paths:
                series += self._pair(reading.read(earlier_paths[profile]), self._profile(profile, "now"))
                continue
            if profile == "heap":
                self.services = services
            else:
                self.churned = services

    def _profile(self, profile: str, moment: str) -> Profile | None:
        return _read(self.captures, self.folder, profile, moment)

    @staticmethod
    def _pair(old: Profile | None, new: Profile | None) -> list[Profile]:
        return [old, new] if old is not None and new is not None else []


def _rows_of_process(rows: list[Capture], process: _Process, profile: str) -> list[Capture]:
    key = (process.first_row.kind, process.name)
    return [row for row in rows if row.profile == profile and (row.kind, row.process) == key]


def _steady_load_rows(rows: list[Capture], process: _Process, hold: Held) -> list[Capture]:
    """Return the index entries of a process's heap profiles that were captured under steady load, in time order."""
    heaps = _rows_of_process(rows, process, "heap")
    return [row for row in heaps if row.moment == "during" and hold.began <= row.began <= hold.ended]


def _settled_rows(rows: list[Capture], process: _Process, profile: str) -> list[Capture]:
    """Return the index entries of a process's profiles taken at the baseline and after each round of load.

    Return [] if the load did not run in rounds.
    """
    process_rows = _rows_of_process(rows, process, profile)
    settled = [row for row in process_rows if row.moment == "settled"]
    return [*(row for row in process_rows if row.moment == "baseline"), *settled] if settled else []


def _heap_growth(process: _Process) -> Iterator[HeapGrowthRow]:
    """Yield the functions whose heap grew significantly, with the growth per service and per hour of steady load."""
    if len(process.heaps) < 2 or not (process.services or process.hours):
        return
    leaks = sampling.leaks(
        [_without_monitoring_overhead(heap) for heap in process.heaps], places=remarks.places(WARREN)
    )
    for leak in leaks[:MAX_FINDINGS_PER_KIND]:
        row = HeapGrowthRow(process=process.name, function=views.strip_import_path(leak.place))
        if process.services:
            row.per_service = _figure(leak.per(process.services * 1024), "KB", process.services)
        if process.hours:
            row.per_hour = _figure(leak.per(process.hours * 1024), "KB/h", len(process.heaps))
        yield row


def _figure(growth: sampling.HeapGrowth, unit: str, n: int) -> Figure:
    value, low, high = (round(end, 4) for end in (growth.value, growth.low, growth.high))
    return Figure(value=value, unit=unit, low=low, high=high, n=n)


def _goroutine_growth(process: _Process) -> Iterator[GoroutineStack]:
    """Yield the stacks whose goroutine count grew, with the growth per service created and removed."""
    if len(process.goroutines) < 2 or not process.churned:
        return
    for stack in remarks.stacks(process.goroutines, WARREN)[:MAX_FINDINGS_PER_KIND]:
        value, low, high = (None if end is None else round(end, 4) for end in stack.per(process.churned))
        yield GoroutineStack(
            process=process.name,
            function=views.strip_import_path(stack.place),
            begun=views.strip_import_path(stack.begun),
            counts=list(stack.counts),
            per_service=Figure(value=value, unit="goroutines", low=low, high=high, n=process.churned),
            grew=stack.leaks(process.churned),
        )


def _earlier_profiles(process: _Process, earlier: Earlier | None) -> dict[str, Path]:
    """Return the paths of the process's most recent profiles in the ``earlier`` capture, by profile type."""
    rows = sorted(earlier.rows, key=lambda row: row.began) if earlier else []
    return {
        row.profile: earlier.folder / row.file
        for row in rows
        if earlier and (row.process, row.host) == (process.name, process.first_row.host)
    }


def by_process(
    rows: list[Capture], first_create: float | None = None
) -> list[tuple[Capture, dict[tuple[str, str], Capture]]]:
    """Group the entries of a profile index by process, managers first.

    Return one pair per process. The first item is the process's first entry. The second maps (capture moment, profile
    type) to the latest matching entry. Among profiles captured under load, the one taken with the most services in the
    cluster is kept instead of the latest.
    """
    processes: dict[tuple[str, str], tuple[Capture, dict[tuple[str, str], Capture]]] = {}
    for row in rows:
        _first, captures = processes.setdefault((row.kind, row.process), (row, {}))
        moment = "load" if row.moment in LOAD_MOMENTS else row.moment
        before_load = moment == "load" and row.profile != "cpu" and row.began < (first_create or 0.0)
        previous = captures.get((moment, row.profile)) if moment == "load" else None
        if not before_load and (previous is None or service_count_key(row) >= service_count_key(previous)):
            captures[moment, row.profile] = row
    return list(processes.values())


def _read(captures: dict[tuple[str, str], Capture], folder: Path, profile: str, *moments: str) -> Profile | None:
    """Load a profile of the given type, trying the capture ``moments`` in order. Return None if none is found."""
    for moment in moments:
        if (moment, profile) in captures:
            return reading.read(folder / captures[moment, profile].file)
    return None


def _findings(processes: list[_Process]) -> Iterator[remarks.ProfileRemark]:
    """Yield the findings: the top CPU and heap users across all processes, then heap and goroutine growth."""
    managers = [process for process in processes if process.first_row.kind == "manager"]
    cpus = {process.name: process.cpu for process in processes if process.cpu is not None}
    yield from _first_few(remarks.cpu_remarks(cpus, ours=WARREN, known=KNOWN))
    cpus = {process.name: process.steady_cpu for process in processes if process.steady_cpu is not None}
    for remark in _first_few(remarks.cpu_remarks(cpus, ours=WARREN, known=KNOWN)):
        yield remark._replace(sentence=f"Under steady load, {remark.sentence}")
    heaps = {
        process.name: _without_monitoring_overhead(process.heap) for process in processes if process.heap is not None
    }
    yield from _first_few(remarks.heap_remarks(heaps, ours=WARREN, known=KNOWN))
    unchanged_heaps: dict[str, Sequence[Profile]] = {}
    for process in processes:
        if process.heaps:
            series = [_without_monitoring_overhead(heap) for heap in process.heaps]
            services, hours = process.services, process.hours
            growth_remarks = list(
                remarks.growth_remarks(series, services, hours=hours, process=process.name, ours=WARREN, known=KNOWN)
            )
            yield from _first_few(remark for remark in growth_remarks if remark.id != NOTHING)
            if process in managers and any(remark.id == NOTHING for remark in growth_remarks):
                unchanged_heaps[process.name] = series
        if process.goroutines:
            goroutine_growth = remarks.goroutine_remarks(
                process.goroutines, process.churned, process=process.name, ours=WARREN, known=KNOWN
            )
            yield from _first_few(goroutine_growth)
    if unchanged_heaps:
        yield remarks.nothing_grew(
            unchanged_heaps, ours=WARREN, finer=f"warren_load_memory_profile_rate={remarks.FINE_SAMPLING_RATE}"
        )


def _without_monitoring_overhead(heap: Profile) -> Profile:
    """Return the heap profile without the allocations caused by profiling and metrics scrapes."""
    return drop_matching_samples(heap, OBSERVER_FUNCTIONS)


def _first_few(all_remarks: Iterable[remarks.ProfileRemark]) -> list[remarks.ProfileRemark]:
    return list(all_remarks)[:MAX_FINDINGS_PER_KIND]


def _restarted(rows: list[Capture], process: _Process) -> bool:
    """Return whether the process's profiles have different pids, in which case their heaps cannot be compared."""
    key = (process.first_row.kind, process.name)
    return len({row.pid for row in rows if (row.kind, row.process) == key and row.pid}) > 1


def _flame_graphs(
    process: Capture,
    captures: dict[tuple[str, str], Capture],
    folder: Path,
    first_create: float | None,
    *,
    compared: bool,
) -> Iterator[tuple[str, str]]:
    for moment, profile in [("load", "cpu"), ("steady", "cpu"), ("now", "cpu"), ("load", "heap"), ("now", "heap")]:
        if (moment, profile) not in captures:
            continue
        row = captures[moment, profile]
        title = f"{clean(process.process)}: {'CPU' if profile == 'cpu' else 'heap in use'}, {_describe_moment(row)}"
        if first_create is not None and (moment, profile) == ("load", "heap"):
            title += f", {number(round(row.began - first_create))} s after its first create"
        parsed = reading.read(folder / row.file)
        name = DURING.sub("-load-", row.file).replace(".pb.gz", ".html")
        yield name, flame.flame_graph(parsed, title=title, ours=MODULE)
    baseline_row, after_row = captures.get(("baseline", "heap")), captures.get(("after", "heap"))
    if baseline_row is not None and after_row is not None and compared:
        before, after = (reading.read(folder / row.file) for row in (baseline_row, after_row))
        title = f"{clean(process.process)}: heap in use, {_describe_moment(after_row)} compared with before the load"
        name = baseline_row.file.replace("-baseline-heap.pb.gz", "")
        yield f"{name}-heap-change.html", flame.diff_flame_graph(before, after, title=title)


def _diff_flame_graphs(process: _Process, earlier_paths: dict[str, Path]) -> Iterator[tuple[str, str]]:
    """Yield the file name and HTML of a flame graph of the heap's change since an earlier capture, if there is one."""
    row = process.captures.get(("now", "heap"))
    if "heap" in earlier_paths and row is not None and process.heaps:
        title = f"{clean(process.name)}: heap in use, now compared with {clean(earlier_paths['heap'].name)}"
        name = row.file.replace("-now-heap.pb.gz", "-heap-change.html")
        yield name, flame.diff_flame_graph(process.heaps[0], process.heaps[1], title=title)


def _describe_moment(row: Capture) -> str:
    labels = {
        "load": "during the load",
        "during": "during the load",
        "steady": "under steady load",
        "after": "after the load",
        "now": "at capture time",
    }
    return labels.get(row.moment, "before the load")
