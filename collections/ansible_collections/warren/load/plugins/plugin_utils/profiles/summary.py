# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Combines the profiles of all hosts into an index, findings, flame graphs and a terminal table.

A row is the ``profile`` module's description of one profile. Time and memory used by a library or the Go runtime are
attributed to the Warren function that called it.
"""

from __future__ import annotations

import re
import tarfile
import typing as t

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.files import write_whole
from ansible_collections.warren.load.plugins.module_utils.pprof import flame, reading, remarks, sampling, views
from ansible_collections.warren.load.plugins.module_utils.pprof.profile import ProfileError, without
from ansible_collections.warren.load.plugins.module_utils.units import many, number
from ansible_collections.warren.load.plugins.plugin_utils._common.columns import Line, clean, wrapped
from ansible_collections.warren.load.plugins.plugin_utils._common.paths import make_private
from ansible_collections.warren.load.plugins.plugin_utils._common.wording import shown
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import (
    count_at,
    texts_at,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements

from .model import Capture, Index, Overhead, Top
from .profile_lines import BESIDE, cost, fullness, pages_text, summary

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping, Sequence
    from pathlib import Path

    from ansible_collections.warren.load.plugins.module_utils.pprof.profile import Profile

LARGEST = untrusted.PROFILE  # deprecated

Row = Capture

# Matches the functions that time and memory are attributed to: all of Warren's, except plain storage accessors.
WARREN = r"^(github\.com/cuemby/warren/(cmd|pkg/(?!storage\.|manager\.\(\*Manager\)\.(List|Get|Apply)))|main\.)"
KNOWN: remarks.Known = (
    (r"\(\*WarrenFSM\)", "This is the cost of applying committed Raft writes."),
    (
        r"hashicorp/raft|bolt\.fdatasync",
        "This is Raft's overhead: each write goes to a log on disk, and to all managers.",
    ),
    (
        r"^runtime\.(gcBgMarkWorker|bgsweep)",
        "This is Go's garbage collector, whose cost comes from all code that allocates.",
    ),
    (r"^runtime\.systemstack", "This is the Go runtime, which keeps goroutine structures for reuse."),
    (r"^runtime\.mcall", "This is the Go scheduler, switching between goroutines that often block and wake up."),
)
# Matches functions whose memory is caused by our own observation: profiling and metrics scrapes.
LOOKING = r"^(net/http|runtime)/pprof\.|prometheus\.\(\*Registry\)\.Gather|^github\.com/prometheus/.*/promhttp\."
SAID = 5  # maximum findings of one kind
STACKS = 50  # maximum rows in the table of goroutine stacks
EARLIER = 50  # maximum number of earlier profile folders to search for the same process
DRAWN = 12  # maximum number of processes that get flame graphs
DURING = re.compile(r"-during-\d{6}-")
FILE = re.compile(r"[A-Za-z0-9_][A-Za-z0-9._-]*\.pb\.gz")
COMPARABLE = ("baseline", "settled", "after", "now")  # capture moments preceded by a garbage collection
NOTHING = "profile-no-growth"
MODULE = "github.com/cuemby/warren/"
TOLD = (
    *("process", "kind", "host", "pid", "moment", "profile", "file", "began", "seconds", "bytes"),
    *("rss_before", "rss_after", "cpu", "cost", "load", "top"),
)


def unpack(archive: Path, folder: Path, rows: list[Row]) -> tuple[list[Row], list[str]]:
    """Extract an archive's profiles into ``folder`` with mode 0600. Return their rows, with ``top`` added, and notes.

    Unreadable profiles and empty mutex or block profiles are discarded. Raises OSError.
    """
    kept: list[Row] = []
    notes: list[str] = []
    known = {row["file"]: row for row in rows}
    try:
        with tarfile.open(archive, mode="r:") as packed:
            for member in packed:
                row = known.pop(member.name, None)
                if (
                    row is None
                    or not FILE.fullmatch(member.name)
                    or not member.isreg()
                    or member.size > untrusted.PROFILE
                ):
                    continue
                stream = packed.extractfile(member)
                content = stream.read() if stream is not None else b""
                try:
                    profile = reading.parse(content, member.name)
                    top = top_of(profile, row["profile"])
                except ProfileError as error:
                    notes.append(str(error))
                    continue
                if row["profile"] in ("mutex", "block") and not profile.samples:
                    continue
                write_whole(folder / member.name, content)
                make_private(folder / member.name)
                kept.append({**row, "top": top})
    except tarfile.TarError as error:
        raise OSError(f"the archive of the profiles is damaged ({error})") from error
    return kept, notes + [f"{name} is missing from the files that its host sent: capture it again." for name in known]


def top_of(profile: Profile, kind: str) -> Top | None:
    """Return ``{function, share, total}`` for the profile's top function, or None if the profile is empty.

    ``share`` is the function's percentage, and ``total`` is the formatted total of the whole profile.
    """
    column = profile.column("samples" if kind == "cpu" else "")
    counts: dict[str, int] = {}
    for sample in profile.samples:
        where = remarks.place(views.frames(sample), WARREN)
        counts[where] = counts.get(where, 0) + sample.values[column]
    total = sum(counts.values())
    if total <= 0:
        return None
    where = max(sorted(counts), key=lambda name: counts[name])
    total_text = profile.types[profile.column()].text(
        sum(sample.values[profile.column()] for sample in profile.samples)
    )
    return {
        "function": views.shortened(where),
        "share": round(100 * counts[where] / total, 1),
        "total": many(total, "goroutine") if kind == "goroutine" else total_text,
    }


def rows_of(results: Iterable[Mapping[str, object]]) -> tuple[list[Row], list[str]]:
    """Merge the looped ``profile`` module results of all hosts into profile rows, and notes on missing profiles."""
    rows: list[Row] = []
    notes: list[str] = []
    for result in results:
        if result.get("skipped"):
            continue
        item = result.get("item")
        host = str(item["host"]) if isinstance(item, dict) and "host" in item else "a host"
        if "rows" in result:
            rows += [{**row, "host": host} for row in t.cast("list[Capture]", result["rows"])]
            notes += texts_at(result, "unavailable")
            continue
        reason = " ".join(str(result.get("msg") or "the host did not answer").split()).rstrip(".")
        if result.get("unreachable"):
            reason = "Ansible cannot log in to the host"
        notes.append(f"There are no profiles of {host}: {reason}.")
    rows.sort(key=lambda row: (row["kind"], row["process"], row["began"]))
    return _add_worker_load(rows), list(dict.fromkeys(notes))


def _add_worker_load(rows: list[Row]) -> list[Row]:
    """Give each worker's row the cluster load from the nearest manager capture, because workers do not report it."""
    with_load = [row for row in rows if (row.get("load") or {}).get("services") is not None]
    for row in rows:
        if with_load and row["kind"] == "worker":
            apart = [abs(other["began"] - row["began"]) for other in with_load]
            row["load"] = with_load[apart.index(min(apart))]["load"]
    return rows


class Found(t.NamedTuple):
    """The results of analysing a folder of profiles.

    ``pages`` maps file names to HTML. ``growth`` is heap growth by function, per service or per hour. ``stacks`` is
    goroutine growth by stack, per service.
    """

    findings: list[dict[str, str]]
    pages: dict[str, str]
    notes: list[str]
    growth: Sequence[Measurements] = ()
    stacks: Sequence[Measurements] = ()


class Held(t.NamedTuple):
    """The start and end, in Unix seconds, of a period of steady load, and the number of services replaced in it."""

    began: float
    ended: float
    replaced: int = 0


class Earlier(t.NamedTuple):
    """An earlier capture of the same processes: its folder, and the matching ``captures`` rows of its index."""

    folder: Path
    rows: list[Row]


def study(
    rows: list[Row],
    folder: Path,
    services: int = 0,
    earlier: Earlier | None = None,
    held: Held | None = None,
    first_create: float | None = None,
) -> Found:
    """Analyse the profiles of all processes, and return findings and flame graphs.

    ``services`` is the number of services created and removed between the ``baseline`` and ``after`` captures. If it is
    0, these two captures had different loads and are not compared. Heaps are also compared after each round of a load,
    and while a load was ``held``. The heaps and goroutines of ``now`` are compared with ``earlier`` if the process is
    the same. Captures from before ``first_create`` do not count as under load.
    """
    growth: list[Measurements] = []
    stacks: list[Measurements] = []
    found = Found([], {}, [], growth, stacks)
    processes = [_Process(first, own, folder) for first, own in _by_process(rows, first_create)]
    for position, process in enumerate(processes):
        restarted = _restarted(rows, process)
        if restarted:
            found.notes.append(f"{process.name} was restarted between the captures, so its heaps are not compared.")
        before = {} if restarted else _earlier_profiles(process, earlier)
        try:
            process.read()
            if not restarted:
                process.compare(rows, services, before, held)
            growth.extend(_heap_growth(process))
            stacks.extend(_goroutine_growth(process))
            if position < DRAWN:
                compared = services > 0 and not restarted
                found.pages.update(_flame_graphs(process.first, process.own, folder, first_create, compared=compared))
                found.pages.update(_diff_flame_graphs(process, before))
        except ProfileError as error:
            found.notes.append(str(error))
    del stacks[STACKS:]
    found.findings.extend(remark._asdict() for remark in _findings(processes))
    if len(processes) > DRAWN:
        found.notes.append(
            f"Flame graphs are drawn only for the first {DRAWN} processes. The other profiles are saved as files."
        )
    return found


class _Process:
    """The loaded profiles of one process. ``heaps`` and ``goroutines`` are series, compared first to last.

    ``own`` has the process's rows by (moment, profile type). ``services`` and ``churned`` count the services created
    and removed during the ``heaps`` and ``goroutines`` series respectively. ``hours`` is the duration of the ``heaps``
    series if it was captured under steady load, or else 0.
    """

    def __init__(self, first: Row, own: dict[tuple[str, str], Row], folder: Path) -> None:
        self.first, self.own, self.folder = first, own, folder
        self.name = str(first["process"])
        self.cpu: Profile | None = None
        self.steady_cpu: Profile | None = None
        self.heap: Profile | None = None
        self.heaps: list[Profile] = []
        self.goroutines: list[Profile] = []
        self.services = self.churned = 0
        self.hours = 0.0

    def read(self) -> None:
        """Load the CPU and heap profiles that are analysed without a comparison. Raises ProfileError."""
        self.cpu = _read(self.own, self.folder, "cpu", "load", "now")
        self.steady_cpu = _read(self.own, self.folder, "cpu", "steady")
        self.heap = _read(self.own, self.folder, "heap", "load", "now")

    def compare(self, rows: list[Row], services: int, before: dict[str, Path], held: Held | None) -> None:
        """Load the series of heap and goroutine profiles to compare. Raises ProfileError."""
        for profile, into in (("heap", self.heaps), ("goroutine", self.goroutines)):
            if profile == "heap" and held and len(during := _steady_load_rows(rows, self, held)) > 2:
                span = during[-1]["began"] - during[0]["began"]
                self.hours = span / 3600
                self.services = round(held.replaced * span / (held.ended - held.began))
                into += [reading.read(self.folder / row["file"]) for row in during]
                continue
            if len(settled := _settled_rows(rows, self, profile)) > 1:
                into += [reading.read(self.folder / row["file"]) for row in settled]
            elif services:
                into += self._pair(self._read_at(profile, "baseline"), self._read_at(profile, "after"))
            elif profile in before:
                into += self._pair(reading.read(before[profile]), self._read_at(profile, "now"))
                continue
            if profile == "heap":
                self.services = services
            else:
                self.churned = services

    def _read_at(self, profile: str, moment: str) -> Profile | None:
        return _read(self.own, self.folder, profile, moment)

    @staticmethod
    def _pair(old: Profile | None, new: Profile | None) -> list[Profile]:
        return [old, new] if old is not None and new is not None else []


def _rows_of_process(rows: list[Row], process: _Process, profile: str) -> list[Row]:
    key = (process.first["kind"], process.name)
    return [row for row in rows if row["profile"] == profile and (row["kind"], row["process"]) == key]


def _steady_load_rows(rows: list[Row], process: _Process, held: Held) -> list[Row]:
    """Return the rows of a process's heap profiles from the period of steady load, in order."""
    heaps = _rows_of_process(rows, process, "heap")
    return [row for row in heaps if row["moment"] == "during" and held.began <= row["began"] <= held.ended]


def _settled_rows(rows: list[Row], process: _Process, profile: str) -> list[Row]:
    """Return a process's baseline row and its rows after each round of load, or [] if the run had no rounds."""
    own = _rows_of_process(rows, process, profile)
    settled = [row for row in own if row["moment"] == "settled"]
    return [*(row for row in own if row["moment"] == "baseline"), *settled] if settled else []


def _heap_growth(process: _Process) -> Iterator[Measurements]:
    """Yield the functions whose heap grew significantly, with the growth per service and per hour of steady load."""
    if len(process.heaps) < 2 or not (process.services or process.hours):
        return
    found = sampling.leaks([_without_observer(each) for each in process.heaps], places=remarks.places(WARREN))
    for each in found[:SAID]:
        row: Measurements = {"process": process.name, "function": views.shortened(each.place)}
        if process.services:
            row["per_service"] = _figure(each.per(process.services * 1024), "KB", process.services)
        if process.hours:
            row["per_hour"] = _figure(each.per(process.hours * 1024), "KB/h", len(process.heaps))
        yield row


def _figure(growth: sampling.Growth, unit: str, n: int) -> Measurements:
    value, low, high = (round(end, 4) for end in (growth.value, growth.low, growth.high))
    return {"value": value, "unit": unit, "low": low, "high": high, "n": n}


def _goroutine_growth(process: _Process) -> Iterator[Measurements]:
    """Yield the stacks whose goroutine count grew, with the growth per service created and removed."""
    if len(process.goroutines) < 2 or not process.churned:
        return
    for each in remarks.stacks(process.goroutines, WARREN)[:SAID]:
        value, low, high = (None if end is None else round(end, 4) for end in each.per(process.churned))
        yield {
            "process": process.name,
            "function": views.shortened(each.place),
            "begun": views.shortened(each.begun),
            "counts": list(each.counts),
            "per_service": {"value": value, "unit": "goroutines", "low": low, "high": high, "n": process.churned},
            "grew": each.leaks(process.churned),
        }


def earlier_of(folders: Iterable[Path], rows: list[Row]) -> Earlier | None:
    """Return the latest earlier capture in ``folders`` with a post-GC heap profile of one of the same processes."""
    pids = {(row["process"], row["host"]): row["pid"] for row in rows if row.get("pid")}
    began = min((row["began"] for row in rows), default=0.0)
    found: list[tuple[float, Earlier]] = []
    for folder in sorted(folders, key=lambda each: each.stat().st_mtime if each.is_dir() else 0.0, reverse=True)[
        :EARLIER
    ]:
        try:
            captures = untrusted.load_json(untrusted.read_file(folder / "index.json"))["captures"]
            same = [
                row
                for row in captures
                if row["moment"] in COMPARABLE
                and row["began"] < began
                and row.get("pid")
                and pids.get((row["process"], row["host"])) == row["pid"]
                and FILE.fullmatch(row["file"])
            ]
        except (OSError, ValueError, KeyError, TypeError):
            continue
        if any(row["profile"] == "heap" for row in same):
            found.append((max(row["began"] for row in same), Earlier(folder, same)))
    return max(found, key=lambda each: each[0])[1] if found else None


def _earlier_profiles(process: _Process, earlier: Earlier | None) -> dict[str, Path]:
    """Return the paths of the process's latest earlier profiles, by profile type."""
    rows = sorted(earlier.rows, key=lambda row: float(row["began"])) if earlier else []
    return {
        row["profile"]: earlier.folder / row["file"]
        for row in rows
        if earlier and (row["process"], row["host"]) == (process.name, process.first["host"])
    }


def since(rows: list[Row], earlier: Earlier) -> str:
    """Return a sentence that says which earlier heaps are compared, and at what load; "" if ``rows`` has no heap."""
    now = [row for row in rows if row["profile"] == "heap"]
    old = [row for row in earlier.rows if row["profile"] == "heap"]
    if not now:
        return ""
    minutes = (min(row["began"] for row in now) - max(row["began"] for row in old)) / 60
    ago = f"{number(round(minutes))} min" if minutes >= 1 else f"{number(round(60 * minutes))} s"
    then, here = (_describe_load(of) for of in (old, now))
    loads = f" ({then} then, {here} now)" if then and here else ""
    return f"Heaps are compared with those captured {ago} earlier in {shown(earlier.folder.absolute())}{loads}."


def _describe_load(rows: list[Row]) -> str:
    for row in reversed(rows):
        if (services := count_at(row, "load.services")) is not None:
            # Warren's container gauge keeps its last value when no containers are left.
            # The container count is therefore shown only if the cluster has services.
            containers = count_at(row, "load.containers")
            running = f", {many(containers, 'running container')}" if services and containers else ""
            return many(services, "service") + running
    return ""


def _by_process(rows: list[Row], first_create: float | None = None) -> list[tuple[Row, dict[tuple[str, str], Row]]]:
    """Group rows by process, managers first. Return each process's first row, and its last row per (moment, type).

    Of the captures taken under load, the one with the most services is stored under the moment ``load``.
    """
    processes: dict[tuple[str, str], tuple[Row, dict[tuple[str, str], Row]]] = {}
    for row in rows:
        _first, own = processes.setdefault((row["kind"], row["process"]), (row, {}))
        moment = "load" if row["moment"] in BESIDE else row["moment"]
        early = moment == "load" and row["profile"] != "cpu" and row["began"] < (first_create or 0.0)
        known = own.get((moment, row["profile"])) if moment == "load" else None
        if not early and (known is None or fullness(row) >= fullness(known)):
            own[moment, row["profile"]] = row
    return list(processes.values())


def _read(own: dict[tuple[str, str], Row], folder: Path, profile: str, *moments: str) -> Profile | None:
    """Load the profile of type ``profile`` for the first of ``moments`` that has one, or return None."""
    for moment in moments:
        if (moment, profile) in own:
            return reading.read(folder / own[moment, profile]["file"])
    return None


def _findings(processes: list[_Process]) -> Iterator[remarks.Remark]:
    """Yield the findings: the top CPU and heap users across all processes, then heap and goroutine growth."""
    managers = [process for process in processes if process.first["kind"] == "manager"]
    cpus = {process.name: process.cpu for process in processes if process.cpu is not None}
    yield from _first_few(remarks.of_cpu(cpus, ours=WARREN, known=KNOWN))
    cpus = {process.name: process.steady_cpu for process in processes if process.steady_cpu is not None}
    for remark in _first_few(remarks.of_cpu(cpus, ours=WARREN, known=KNOWN)):
        yield remark._replace(sentence=f"Under steady load, {remark.sentence}")
    heaps = {process.name: _without_observer(process.heap) for process in processes if process.heap is not None}
    yield from _first_few(remarks.of_heap(heaps, ours=WARREN, known=KNOWN))
    unchanged: dict[str, Sequence[Profile]] = {}
    for process in processes:
        if process.heaps:
            pair = [_without_observer(each) for each in process.heaps]
            services, hours = process.services, process.hours
            grown = list(remarks.of_growth(pair, services, hours=hours, process=process.name, ours=WARREN, known=KNOWN))
            yield from _first_few(each for each in grown if each.id != NOTHING)
            if process in managers and any(each.id == NOTHING for each in grown):
                unchanged[process.name] = pair
        if process.goroutines:
            goroutine_growth = remarks.of_goroutines(
                process.goroutines, process.churned, process=process.name, ours=WARREN, known=KNOWN
            )
            yield from _first_few(goroutine_growth)
    if unchanged:
        yield remarks.nothing_grew(unchanged, ours=WARREN, finer=f"warren_load_memory_profile_rate={remarks.FINE}")


def _without_observer(heap: Profile) -> Profile:
    """Return the heap profile without the allocations caused by profiling and metrics scrapes."""
    return without(heap, LOOKING)


def _first_few(found: Iterable[remarks.Remark]) -> list[remarks.Remark]:
    return list(found)[:SAID]


def _restarted(rows: list[Row], process: _Process) -> bool:
    """Return whether the process's profiles have different pids, in which case their heaps cannot be compared."""
    key = (process.first["kind"], process.name)
    return len({row["pid"] for row in rows if (row["kind"], row["process"]) == key and row.get("pid")}) > 1


def _flame_graphs(
    process: Row, own: dict[tuple[str, str], Row], folder: Path, first_create: float | None, *, compared: bool
) -> Iterator[tuple[str, str]]:
    for moment, profile in [("load", "cpu"), ("steady", "cpu"), ("now", "cpu"), ("load", "heap"), ("now", "heap")]:
        if (moment, profile) not in own:
            continue
        row = own[moment, profile]
        title = f"{clean(process['process'])}: {'CPU' if profile == 'cpu' else 'heap in use'}, {_describe_moment(row)}"
        if first_create is not None and (moment, profile) == ("load", "heap"):
            title += f", {number(round(row['began'] - first_create))} s after its first create"
        read = reading.read(folder / row["file"])
        name = DURING.sub("-load-", row["file"]).replace(".pb.gz", ".html")
        yield name, flame.flame_graph(read, title=title, ours=MODULE)
    first, last = own.get(("baseline", "heap")), own.get(("after", "heap"))
    if first is not None and last is not None and compared:
        before, after = (reading.read(folder / row["file"]) for row in (first, last))
        title = f"{clean(process['process'])}: heap in use, {_describe_moment(last)} compared with before the load"
        name = first["file"].replace("-baseline-heap.pb.gz", "")
        yield f"{name}-heap-change.html", flame.diff_flame_graph(before, after, title=title)


def _diff_flame_graphs(process: _Process, before: dict[str, Path]) -> Iterator[tuple[str, str]]:
    """Yield the file name and HTML of a flame graph of the heap's change since an earlier capture, if there is one."""
    row = process.own.get(("now", "heap"))
    if "heap" in before and row is not None and process.heaps:
        title = f"{clean(process.name)}: heap in use, now compared with {clean(before['heap'].name)}"
        name = row["file"].replace("-now-heap.pb.gz", "-heap-change.html")
        yield name, flame.diff_flame_graph(process.heaps[0], process.heaps[1], title=title)


def _describe_moment(row: Row) -> str:
    words = {
        "load": "during the load",
        "during": "during the load",
        "steady": "under steady load",
        "after": "after the load",
        "now": "at capture time",
    }
    return words.get(row["moment"], "before the load")


def index(rows: list[Row], notes: list[str], found: Found, first_create: float | None) -> Index:
    """Build ``measurements.profiles``: the captures, their overhead, the findings, and notes on missing profiles."""
    captures = [
        {
            **{name: row.get(name) for name in TOLD},
            "at": None if first_create is None else round(row["began"] - first_create, 1),
        }
        for row in rows
    ]
    return {
        "captures": t.cast("list[Capture]", captures),
        "overhead": [_overhead(process, rows) for process, _rows_by_moment in _by_process(rows)],
        "findings": found.findings,
        "growth": list(found.growth),
        "pages": sorted(found.pages),
        "unavailable": [*notes, *found.notes],
    }


def _overhead(process: Row, rows: list[Row]) -> Overhead:
    """Return a process's profiling overhead: CPU seconds if known, the longest capture, and the CPU profiling time."""
    own = [row for row in rows if (row["kind"], row["process"]) == (process["kind"], process["process"])]
    costs = [row["cost"] for row in own if row["cost"] is not None]
    return {
        "process": process["process"],
        "captures": len(own),
        "cpu": {"value": round(sum(costs), 4), "unit": "s", "low": None, "high": None, "n": len(costs)},
        "longest": {"value": max(row["seconds"] for row in own if row["profile"] != "cpu"), "unit": "s"}
        if any(row["profile"] != "cpu" for row in own)
        else None,
        "cpu_profiled": round(sum(row["seconds"] for row in own if row["profile"] == "cpu"), 1),
    }


def table(profiles: Index, folder: str, compared: str = "") -> list[Line]:
    """Return the terminal summary: one line per process, the findings, missing profiles, and the output folder."""
    lines: list[Line] = []
    for process, text in summary(profiles):
        lines += wrapped(f"{process}: {text}", "", "  ")
    if compared:
        lines += [[], *wrapped(compared, "", "  ")]
    if profiles["findings"]:
        lines.append([])
    because = ""
    for finding in profiles["findings"]:
        if because not in ("", finding["because"]):
            lines += wrapped(because, "  ", style="dim")
        because = finding["because"]
        lines += wrapped(finding["sentence"], "- ")
    lines += wrapped(because, "  ", style="dim") if because else []
    for note in profiles["unavailable"]:
        lines += wrapped(note, "! ", style="warning")
    if profiles["captures"]:
        lines += [[], *wrapped(f"{cost(profiles)}.", "")]
        if profiles["pages"]:
            lines += wrapped(f"Flame graphs, for a browser: {pages_text(profiles['pages'])}", "")
        # Do not wrap the path, so that it can be copied.
        lines.append([(f"Everything is in {clean(folder)}", "dim")])
    return lines
