# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a cluster keeps of services that were deleted: ``measurements.leaks``, in units for each service. Pure.

Records and containers are counted, all of them: their figures have no error. What else a process holds changes by
itself, too, so its figure is the slope over the rounds, with a 95 % interval; one round gives the difference alone.

A leak is named (``grew``) where such growth is more than chance. The chance that any process of a constant cluster is
named is held to ``ALARM`` for each thing that is looked at, so the interval which has to lie above 0 is wider, the more
processes there are. So may its steps from round to round be no more than those of a random walk. And it has to go on: a
cache that fills grows less and less (``LATE``), which is told as such (``fills``).
"""

from __future__ import annotations

from .measurement import Measurement, Value, count_at, counts_at, list_at, lookup, read, require, rows_at, text_at, texts_at, tree_at, value_at, value_of
from .model import Measurements

import math
import statistics
import typing as t
from itertools import chain, pairwise

from ansible_collections.warren.load.plugins.module_utils.node.footprint import PROFILES
from ansible_collections.warren.load.plugins.module_utils.stats.slopes import quantile, slope
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import number
from ansible_collections.warren.load.plugins.module_utils.units import many

Row = Measurements
Points = list[tuple[int, float]]


class Thing(t.NamedTuple):
    """What footprint tells of a process: name, in what unit, what one unit of it is divided by, in what steps it goes.

    What goes in steps (numbers, pages of a file) does not vary as a heap does.
    """

    name: str
    unit: str
    size: float
    grain: float


HELD = (
    Thing("heap", "KB", 1024, 0),
    Thing("private", "KB", 1024, 0),
    Thing("rss", "KB", 1024, 0),
    Thing("goroutines", "goroutines", 1, 1),
    Thing("open_files", "files", 1, 1),
    Thing("database", "KB", 1024, 4),
    Thing("raft_log", "KB", 1024, 4),
    Thing("log", "KB", 1024, 0),
    Thing("containers", "containers", 1, 1),
    Thing("containers_known", "containers", 1, 1),
)
COUNTED = ("containers", "containers_known")  # without error: each is there for as long as its service's record is
# What is judged, and of which things: a container that has stopped and is still known is left, too.
JUDGED = {
    "heap": ("heap",),
    "goroutines": ("goroutines",),
    "open_files": ("open_files",),
    "database": ("database",),
    "containers": COUNTED,
}
ALARM = 0.01  # the chance that anything of one kind that does not grow is named
LATE = 0.6  # of the slope of the first half of the rounds that the second half has at least, where it is a leak
FILLING = (1, 1.5, 2, 3, 4, 6, 10)  # time constants of a cache that may fit into all rounds
WARM = 4  # rounds from which on the first is left out, in which caches fill


def leaks(
    rounds: t.Sequence[Measurements],
    footprints: t.Sequence[t.Sequence[Measurements]],
    goroutine_stacks: t.Sequence[Row] = (),
) -> Row:
    """``measurements.leaks`` from what each round measured, and from what the hosts said before it and after each.

    ``footprints``: for each moment the results of a loop of module ``footprint`` over ``{host, ...}``;
    ``goroutine_stacks``: what profiles say, see profiles.py. Nothing where no round came to its end.
    """
    churned = [0]
    for one in rounds:
        churned.append(churned[-1] + int(require(one, "deleted")))
    if not churned[-1]:
        return {}
    last = rounds[-1]
    unavailable: list[str] = []
    found: Row = {
        "rounds": len(rounds),
        "churned": churned[-1],
        # Of the worst round: the next one deletes them once more.
        "service_records": _exact(max(require(one, "services_left") for one in rounds), churned[-1], "services"),
        "container_records": _exact(require(last, "orphans"), churned[-1], "records"),
        "still_running": last["running"],
        "points": [
            {"churned": total, **{name: one[name] for name in ("records_left", "orphans", "running")}}
            for total, one in zip(churned[1:], rounds, strict=True)
        ],
        "held": [],
        "goroutine_stacks": list(goroutine_stacks),
        "unavailable": [],
    }
    moments = [_by_process(moment, unavailable) for moment in footprints[: len(churned)]]
    processes: dict[tuple[str, str], list[tuple[int, Row]]] = {}
    for key in dict.fromkeys(key for moment in moments for key in moment):
        seen = [(total, moment[key]) for total, moment in zip(churned, moments, strict=False) if key in moment]
        if len({(row["pid"], row["start"]) for _total, row in seen}) > 1:
            unavailable.append(
                f"{key[1]} cannot be checked for leaks: it was restarted between the measurements."
            )
        else:
            processes[key] = seen
    found["held"] = held = list(_held(processes))
    expected = _expected(footprints, moments)
    found["unreadable"] = unreadable = [
        {**row, "host": text_at(result, "item.host")}
        for result in chain.from_iterable(footprints)
        for row in rows_at(result, "unreadable")
    ]
    for name, things in JUDGED.items():
        rows = [row for row in held if row["what"] in things]
        worst = _worst(rows)
        found[name] = worst and worst | _gaps(rows, expected, len(churned), of_managers=things != COUNTED)
        if worst and any(row["source"] == PROFILES.get(name) for row in unreadable):
            found[name] = {"coverage": "unreadable records", **tree_at(found, name), "complete": False}
    found["unavailable"] = list(dict.fromkeys(unavailable))
    return found


def _by_process(results: t.Iterable[Measurements], notes: list[str]) -> dict[tuple[str, str], Row]:
    """Rows by host and name of a process."""
    rows: dict[tuple[str, str], Row] = {}
    for result in results:
        if result.get("skipped"):
            continue
        host = text_at(result, "item.host") or "a host"
        if "rows" not in result:
            reason = " ".join(str(result.get("msg") or "the host did not answer").split()).rstrip(".")
            notes.append(f"The processes on {host} cannot be checked for leaks: {reason}.")
            continue
        rows |= {(host, text_at(row, "name")): row for row in rows_at(result, "rows")}
        notes += texts_at(result, "unavailable")
    return rows


def _expected(
    footprints: t.Sequence[t.Sequence[Measurements]], moments: list[dict[tuple[str, str], Row]]
) -> dict[tuple[str, str], str]:
    """The kind of each process that should have been seen, by host and name."""
    kinds = {key: text_at(row, "kind") for moment in moments for key, row in moment.items()}
    for result in chain.from_iterable(footprints):
        # A worker that never shows beside a manager is a part of it (Warren's hybrid mode).
        hybrid = any(row["kind"] == "manager" for row in rows_at(result, "rows"))
        for process in rows_at(result, "item.processes"):
            if process["kind"] == "manager" or (process["kind"] == "worker" and not hybrid):
                kinds[text_at(result, "item.host"), text_at(process, "name")] = text_at(process, "kind")
    return kinds


def _gaps(rows: list[Row], expected: dict[tuple[str, str], str], looks: int, *, of_managers: bool) -> Row:
    """``{coverage, complete}`` where a process is missing from a look; workers count if any of them has the figure."""
    kinds = {row["kind"] for row in rows} | ({"manager"} if of_managers else set())
    wanted = sum(kind in kinds for kind in expected.values())
    seen = len({(row["host"], row["process"]) for row in rows if len(list_at(row, "points")) == looks})
    return (
        {} if seen >= wanted else {"coverage": f"{seen} of {many(wanted, 'process', 'processes')}", "complete": False}
    )


def _held(processes: t.Mapping[tuple[str, str], list[tuple[int, Row]]]) -> t.Iterator[Row]:
    """A row for each process and thing that was seen twice or more."""
    points = {(key, thing): _points(seen, thing) for key, seen in processes.items() for thing in HELD}
    points = {of: found for of, found in points.items() if len(found) > 1 and found[0][0] != found[-1][0]}
    for (key, thing), found in points.items():
        used = found[1:] if found[0][0] == 0 and len(found) > WARM else found
        services = used[-1][0] - used[0][0]
        if thing.name in COUNTED:
            figure = _exact(found[-1][1] - found[0][1], found[-1][0] - found[0][0], thing.unit)
            course = "grows" if require(figure) > 0 else ""
        else:
            rise, low, high = _slope(used)
            figure = dict(number(rise, thing.unit, services, low, high))
            course = _course(used, thing, sum(other is thing for _key, other in points))
        yield {
            "process": key[1],
            "kind": processes[key][0][1]["kind"],
            "host": key[0],
            "what": thing.name,
            "before": round(found[0][1], 3),
            "after": round(found[-1][1], 3),
            "unit": thing.unit,
            "per_service": figure,
            "grew": course == "grows",
            "fills": course == "fills up",
            "points": [[x, round(y, 3)] for x, y in found],
        }


def _points(seen: list[tuple[int, Row]], thing: Thing) -> Points:
    return [(total, require(row, thing.name) / thing.size) for total, row in seen if row.get(thing.name) is not None]


def _slope(points: Points, confidence: float = 0.95, grain: float = 0.0) -> tuple[float, float | None, float | None]:
    return slope([x for x, _y in points], [y for _x, y in points], confidence, grain)


def _course(points: Points, thing: Thing, series: int) -> str:
    """``grows`` where that is a leak, ``fills up`` where it grows less and less, else nothing.

    ``series``: how many processes are looked at.
    """
    # Two rounds in which a cache fills evenly are a line: a third has to say whether it ends.
    if len(points) < 3 + (not thing.grain):
        return ""
    sure = 1 - 2 * ALARM / series
    low = _slope(points, sure, thing.grain)[1]
    rises = low is not None and low > 0 and _drifts(points, sure, thing.grain)
    middle = (len(points) + 1) // 2
    early, late = _slope(points[:middle])[0], _slope(points[-middle:])[0]
    if late >= LATE * early:
        return "grows" if rises else ""
    return "fills up" if rises or (early > 0 and not thing.grain and _levels_off(points)) else ""


def _levels_off(points: Points) -> bool:
    """Whether the curve of a cache that fills fits better than a line, by more than chance (an F test)."""
    freedom = len(points) - 3
    sizes = [size for _services, size in points]

    def unexplained(curve: list[float]) -> float:
        return 1 - statistics.correlation(curve, sizes) ** 2

    first, span = points[0][0], points[-1][0] - points[0][0]
    shares = [(services - first) / span for services, _size in points]
    best = min(unexplained([math.exp(-speed * share) for share in shares]) for speed in FILLING)
    return freedom > 0 and (unexplained(shares) - best) * freedom > quantile(1 - ALARM, freedom) ** 2 * best


def _drifts(points: Points, confidence: float, grain: float) -> bool:
    """Whether the steps from round to round are more than those of a random walk, which has a slope by chance.

    What varies around a constant passes a line through it as chance; what keeps each of its steps does not.
    """
    steps = [(y - before) / (x - last) for (last, before), (x, y) in pairwise(points)]
    mean = math.fsum(steps) / len(steps)
    if len(steps) < 3:
        return mean > 0
    width = math.fsum(x - last for (last, _before), (x, _y) in pairwise(points)) / len(steps)
    spread = max(statistics.stdev(steps, mean), grain / width / math.sqrt(12))
    return mean > quantile((1 + confidence) / 2, len(steps) - 1) * spread / math.sqrt(len(steps))


def _worst(rows: list[Row]) -> Row | None:
    """The growth of the process that grew most, and how far that of any may go.

    ``low`` is above 0 only where a leak is named. None where no process has an interval, as after one round. What fills
    up counts in ``high`` alone: it is no leak, but it can hide one.
    """
    figures = [tree_at(row, "per_service") for row in rows]
    lows = [
        low if row["grew"] else min(low, 0.0)
        for row, low in ((row, value_at(row, "per_service.low")) for row in rows)
        if low is not None
    ]
    if not lows:
        return None
    highs = [high.value for figure in figures if (high := read(figure, "high"))]
    filling = [row["process"] for row in rows if row["fills"]]
    return {
        **({"coverage": f"{filling[0]} fills up"} if filling else {}),
        "value": max(0.0 if row["fills"] else require(row, "per_service") for row in rows),
        "unit": figures[0]["unit"],
        "low": max(lows),
        "high": max(highs) if len(highs) == len(figures) else None,
        "n": min(int(require(figure, "n")) for figure in figures),
    }


def _exact(count: float, services: int, unit: str) -> Row:
    return dict(number(count / services, unit, services, count / services, count / services))
