# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Views of a profile by function, line, package, caller and stack, as `go tool pprof` defines them.

*Flat* is a function's own cost, and *cum* includes its callees. A function that appears several times on a stack counts
once. Inlined functions count as functions. A goroutine's *flat* function is always the runtime's parking function, so
goroutines are grouped by their whole stack. (github.com/google/pprof: internal/graph/graph.go and
internal/report/report.go, source.go, package.go.)

Every view takes the name of a sample type, like `-sample_index` ("" is the profile's default), and raises ProfileError
if the profile lacks that type. Values are integers in the type's unit. Rows are sorted largest first.
"""

from __future__ import annotations

import itertools
import re
import typing as t

from .profile import matching

if t.TYPE_CHECKING:
    from collections.abc import Callable, Hashable, Iterable

    from .profile import Frame, Label, Location, Profile, Sample

# Matches the package in a function name. Unlike pprof's pattern, it allows "-" and "%", as in a/go-metrics.
PACKAGE = re.compile(r"((?:.*/)?[^/.:]+)(?:\.|::)[^/]*")

HOST_AND_PATH = re.compile(r"^(?:[\w.-]+/)+(?=[^./]+\.)")  # the import path prefix that pprof omits in its graphs


class CostRow(t.NamedTuple):
    """The cost of a function or package.

    ``inlined`` is "inline" if all calls were inlined, "partial-inline" if only some were, and "" if none were.
    """

    name: str
    flat: int
    cum: int
    inlined: str = ""


class Line(t.NamedTuple):
    """The flat and cumulative cost of one source line."""

    line: int
    flat: int
    cum: int


class Routine(t.NamedTuple):
    """A function's cost, broken down by source line.

    ``cum`` is the sum over its lines, so a recursive function's cost may be counted more than once.
    """

    name: str
    file: str
    flat: int
    cum: int
    lines: tuple[Line, ...]


class Edge(t.NamedTuple):
    """A call graph edge: the name of a caller or callee, and the cost that passes through that call."""

    name: str
    value: int
    inlined: bool


class Neighbours(t.NamedTuple):
    """A function's cost (``row``), together with its callers and callees."""

    row: CostRow
    callers: tuple[Edge, ...]
    callees: tuple[Edge, ...]


class SampleGroup(t.NamedTuple):
    """The total of all samples with the same stack and labels. ``stack`` is innermost frame first."""

    value: int
    stack: tuple[Frame, ...]
    labels: tuple[Label, ...]


class _Graph[Key: Hashable]:
    """A call graph with flat, cumulative and edge costs, keyed by any frame attribute (like graph.go's newGraph)."""

    def __init__(self, profile: Profile, index: int, keys: Callable[[Location], list[Key]]) -> None:
        self.flat: dict[Key, int] = {}
        self.cum: dict[Key, int] = {}
        self.calls: dict[tuple[Key, Key], int] = {}
        self.always_inlined: dict[tuple[Key, Key], bool] = {}  # whether each (caller, callee) call was always inlined
        self._keys = keys
        # Cache of each location's (key, inlined) pairs, outermost first.
        self._steps_by_location: dict[int, list[tuple[Key, bool]]] = {}
        for sample in profile.samples:
            value = sample.values[index]
            if value:
                self._add_path(self._path(sample), value)

    def _path(self, sample: Sample) -> list[tuple[Key, bool]]:
        """Return ``(key, inlined)`` for each frame on a sample's stack, outermost first."""
        path: list[tuple[Key, bool]] = []
        for location in reversed(sample.stack):
            steps = self._steps_by_location.get(id(location))
            if steps is None:
                steps = [(key, number > 0) for number, key in enumerate(reversed(self._keys(location)))]
                self._steps_by_location[id(location)] = steps
            path += steps
        return path

    def _add_path(self, path: list[tuple[Key, bool]], value: int) -> None:
        """Add a sample's value once to each node and each call on its path, and to the flat cost of the last node."""
        counted_keys: set[Key] = set()
        counted_calls: set[tuple[Key, Key]] = set()
        parent: Key | None = None
        for key, inlined in path:
            if key not in counted_keys:
                counted_keys.add(key)
                self.cum[key] = self.cum.get(key, 0) + value
            if parent is not None and parent != key:
                call = (parent, key)
                if call not in counted_calls:
                    counted_calls.add(call)
                    self.calls[call] = self.calls.get(call, 0) + value
                    self.always_inlined[call] = self.always_inlined.get(call, True) and inlined
            parent = key
        if parent is not None:
            self.flat[parent] = self.flat.get(parent, 0) + value

    def nonzero_nodes(self) -> list[Key]:
        """Return the graph's nodes that have a non-zero flat or cumulative cost."""
        return [key for key, cum in self.cum.items() if cum or self.flat.get(key)]


def functions(location: Location) -> list[str]:
    """Return the function names of a location's frames, innermost first."""
    return [frame.function for frame in location.frames]


def packages(location: Location) -> list[str]:
    """Return the package names of a location's frames, innermost first."""
    return [package(function) for function in functions(location)]


def lines(location: Location) -> list[tuple[str, str, int]]:
    """Return ``(function, file, line)`` for each of a location's frames, innermost first."""
    return [(frame.function, frame.file, frame.line) for frame in location.frames]


def innermost[Key: Hashable](keys: Callable[[Location], list[Key]]) -> Callable[[Sample], Iterable[Key]]:
    """Return a callback that maps a sample to the key of its innermost frame, for flat values."""
    return lambda sample: keys(sample.stack[0])[:1] if sample.stack else []


def all_frame_keys[Key: Hashable](keys: Callable[[Location], list[Key]]) -> Callable[[Sample], Iterable[Key]]:
    """Return a callback that maps a sample to the keys of all its frames, for cumulative values."""
    return lambda sample: {key for location in sample.stack for key in keys(location)}


def calls(sample: Sample) -> Iterable[tuple[str, str]]:
    """Return the distinct ``(caller, callee)`` pairs on a sample's stack, excluding direct recursion."""
    path = [function for location in sample.stack for function in functions(location)]
    return {(caller, callee) for callee, caller in itertools.pairwise(path) if caller != callee}


def stack_key(sample: Sample) -> Iterable[tuple[tuple[Frame, ...], tuple[Label, ...]]]:
    """Return a sample's whole stack and its labels as a single grouping key."""
    return [(frames(sample), sample.labels)]


def top(profile: Profile, sample_type: str = "", by_cum: bool = False) -> list[CostRow]:
    """Return a row for every function, like pprof's `-top` or `-top -cum`, but without omitting small ones."""
    graph = _Graph(profile, profile.column(sample_type), functions)
    inlined_flags: dict[str, set[bool]] = {}
    for (_caller, callee), inlined in graph.always_inlined.items():
        inlined_flags.setdefault(callee, set()).add(inlined)
    inline_labels = {frozenset([True]): "inline", frozenset([True, False]): "partial-inline"}
    return _sorted(
        (
            CostRow(
                key,
                graph.flat.get(key, 0),
                graph.cum[key],
                inline_labels.get(frozenset(inlined_flags.get(key, ())), ""),
            )
            for key in graph.nonzero_nodes()
        ),
        by_cum,
    )


def by_package(profile: Profile, sample_type: str = "", by_cum: bool = False) -> list[CostRow]:
    """Return a row for every package. A function without a package is listed under its own name."""
    graph = _Graph(profile, profile.column(sample_type), packages)
    return _sorted((CostRow(key, graph.flat.get(key, 0), graph.cum[key]) for key in graph.nonzero_nodes()), by_cum)


def package(function: str) -> str:
    """Return a function's package, or its own name if it has none: example.org/db.(*DB).Get → example.org/db."""
    # Ignore a generic function's type arguments in brackets, which may contain other package paths.
    match = PACKAGE.fullmatch(function.partition("[")[0])
    # The Go linker escapes a dot in the last element of an import path as %2e.
    return match.group(1).replace("%2e", ".") if match else function


def origin(function: str) -> str:
    """Classify a Go function as "runtime", "library" (standard library) or "own" (the program and its dependencies)."""
    package_name = package(function)
    if "." not in function or package_name == "runtime" or package_name.startswith(("runtime/", "internal/")):
        return "runtime"
    return "own" if package_name == "main" or "." in package_name.partition("/")[0] else "library"


def strip_import_path(function: str) -> str:
    """Strip the import path from a function name: example.org/store.(*Store).Get → store.(*Store).Get."""
    return HOST_AND_PATH.sub("", function)


def peek(profile: Profile, function: str, sample_type: str = "") -> list[Neighbours]:
    """Return the functions that match the regular expression ``function``, with callers and callees (`-peek`)."""
    graph = _Graph(profile, profile.column(sample_type), functions)
    rows = top(profile, sample_type)
    matching_names = matching(function, [row.name for row in rows])
    neighbours = []
    for row in rows:
        if row.name in matching_names:
            callers, callees = [], []
            for (caller, callee), value in graph.calls.items():
                if callee == row.name:
                    callers.append(Edge(caller, value, graph.always_inlined[caller, callee]))
                if caller == row.name:
                    callees.append(Edge(callee, value, graph.always_inlined[caller, callee]))
            neighbours.append(Neighbours(row, _largest_first(callers), _largest_first(callees)))
    return neighbours


def by_line(profile: Profile, function: str, sample_type: str = "") -> list[Routine]:
    """Return the per-line costs of the functions that match a regular expression (`-list`), sorted by name and file."""
    graph = _Graph(profile, profile.column(sample_type), lines)
    matching_names = matching(function, {name for name, _file, _line in graph.nonzero_nodes()})
    routines: dict[tuple[str, str], dict[int, tuple[int, int]]] = {}
    for key in graph.nonzero_nodes():
        name, file, line = key
        if name in matching_names:
            line_costs = routines.setdefault((name, file), {})
            flat, cum = line_costs.get(line, (0, 0))
            line_costs[line] = (flat + graph.flat.get(key, 0), cum + graph.cum[key])
    return [
        Routine(
            name,
            file,
            sum(flat for flat, _cum in line_costs.values()),
            sum(cum for _flat, cum in line_costs.values()),
            tuple(Line(line, flat, cum) for line, (flat, cum) in sorted(line_costs.items())),
        )
        for (name, file), line_costs in sorted(routines.items())
    ]


def by_stack(profile: Profile, sample_type: str = "") -> list[SampleGroup]:
    """Group samples by stack and labels. For a goroutine profile, this counts goroutines waiting in the same place."""
    index = profile.column(sample_type)
    groups: dict[tuple[tuple[Frame, ...], tuple[Label, ...]], int] = {}
    for sample in profile.samples:
        for key in stack_key(sample):
            groups[key] = groups.get(key, 0) + sample.values[index]
    nonzero = [SampleGroup(value, stack, labels) for (stack, labels), value in groups.items() if value]
    return sorted(nonzero, key=lambda group: (-abs(group.value), group.stack, tuple(map(str, group.labels))))


def frames(sample: Sample) -> tuple[Frame, ...]:
    """Return all frames on a sample's stack, innermost first."""
    return tuple(frame for location in sample.stack for frame in location.frames)


def _sorted(rows: Iterable[CostRow], by_cum: bool) -> list[CostRow]:
    if by_cum:
        return sorted(rows, key=lambda row: (-abs(row.cum), row.name, -abs(row.flat)))
    return sorted(rows, key=lambda row: (-abs(row.flat), row.name, -abs(row.cum)))


def _largest_first(edges: list[Edge]) -> tuple[Edge, ...]:
    return tuple(sorted(edges, key=lambda edge: (-abs(edge.value), edge.name)))
