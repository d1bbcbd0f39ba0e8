# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The data model of a Go profile, and operations on whole profiles: pruning, filtering and subtracting.

The semantics follow `go tool pprof` (github.com/google/pprof: profile/prune.go, filter.go, merge.go, index.go), so our
numbers match pprof's exactly. Pure functions; profiles are immutable.
"""

from __future__ import annotations

import re
import time
import typing as t

from ....module_utils.text.units import quantity
from ...ansible_glue import shell

if t.TYPE_CHECKING:
    from collections.abc import Iterable
    from types import ModuleType

Label = tuple[str, str | int, str]  # key, value, unit ("" for a string value)
# Display units, largest first. 1 MB is 1024 KB, as everywhere in this collection.
_LARGER = {
    "bytes": (("GB", 1 << 30), ("MB", 1 << 20), ("KB", 1 << 10)),
    "nanoseconds": (("s", 10**9), ("ms", 10**6), ("us", 10**3)),
}
DIFF_BASE: Label = ("pprof::base", "true", "")
UNKNOWN = "<unknown>"
MAX_EXPRESSION_BYTES = 2 << 20  # of a compiled regular expression
MAX_SEARCH_SECONDS = 3.0  # of CPU time, for one expression and all names
_PLAIN = re.compile(r"[\w./-]*")  # an expression that means the same to Python's re, and cannot make it backtrack


class ProfileError(ValueError):
    """A profile is invalid or does not support the request. The message states the problem and the remedy."""


class ValueType(t.NamedTuple):
    """Describes one value of a sample: ``type`` such as inuse_space, and ``unit`` such as bytes or nanoseconds."""

    type: str
    unit: str

    def text(self, value: float) -> str:
        """Format a value of this type for display: 3.2 MB, 41 ms, 17."""
        sign, size = ("-" if value < 0 else ""), abs(value)
        for unit, unit_size in _LARGER.get(self.unit, ()):
            if size >= unit_size:
                return sign + quantity(size / unit_size, unit)
        return sign + quantity(size, {"bytes": "B", "nanoseconds": "ns"}.get(self.unit, ""))


class Frame(t.NamedTuple):
    """A stack frame. ``start`` is the line where the function begins, or 0 if unknown."""

    function: str
    file: str
    line: int
    start: int


class Location(t.NamedTuple):
    """A code address and its stack frames, innermost first. There are several frames if functions were inlined.

    ``mapping`` identifies the binary as (size, offset, build id or file name), and ``file`` is its path.
    ``address`` is relative to the start of the mapping, so it is the same in every process that runs the program.
    """

    address: int
    mapping: tuple[int, int, str] | None
    file: str
    frames: tuple[Frame, ...]


class Sample(t.NamedTuple):
    """A profile sample: its ``stack`` (innermost first), one value per sample type, and ``labels`` sorted by key."""

    stack: tuple[Location, ...]
    values: tuple[int, ...]
    labels: tuple[Label, ...]


class Profile(t.NamedTuple):
    """A decoded profile.

    ``default`` is the sample type to use if none is specified.

    ``period`` is the sampling interval in units of ``period_type`` (heap: bytes allocated, CPU: nanoseconds). ``time``
    is when the profile was captured and ``duration`` is how long that took, both in ns. Each is 0 if unknown.

    ``totals`` has the sum of each sample type over all samples. Percentages are relative to these totals, which do not
    change when samples are filtered out.
    """

    types: tuple[ValueType, ...]
    default: str
    samples: tuple[Sample, ...]
    period_type: ValueType
    period: int
    time: int
    duration: int
    drop: str
    keep: str
    totals: tuple[int, ...]

    def column(self, name: str = "") -> int:
        """Return the index of the sample type ``name``, like pprof's `-sample_index`. Raises ProfileError if unknown.

        An empty name selects the profile's default type, or else its last type. A number is a zero-based index.
        """
        if not name:
            names = [kind.type for kind in self.types]
            return names.index(self.default) if self.default in names else len(names) - 1
        if name.isdecimal() and int(name) < len(self.types):
            return int(name)
        accepted_names = (name, name.removeprefix("inuse_"))
        for index, kind in enumerate(self.types):
            if kind.type in accepted_names:
                return index
        raise ProfileError(
            f"The profile holds no {name}: it has {', '.join(kind.type for kind in self.types) or 'no values at all'}."
        )


def totals(samples: Iterable[Sample], types: int) -> tuple[int, ...]:
    """Sum the absolute sample values of each sample type. In a `-diff_base` profile, sum only the base's samples."""
    sums, base = [0] * types, [0] * types
    for sample in samples:
        is_base = DIFF_BASE in sample.labels
        for index, value in enumerate(sample.values):
            sums[index] += abs(value)
            if is_base:
                base[index] += abs(value)
    return tuple(of_base or of_all for of_base, of_all in zip(base, sums, strict=False))


def placeholder_name(file: str) -> str:
    """Return the placeholder for a function without a name: its binary's file name in brackets, or <unknown>."""
    return f"[{file.rpartition('/')[2]}]" if file else UNKNOWN


def prune_frames(profile: Profile) -> Profile:
    """Return the profile without the frames that match its ``drop`` regular expression, and without their callees.

    A matching frame is kept if it also matches the ``keep`` expression, or if it is at the root of the stack or has
    only matching callers. As in pprof, nothing is pruned if either expression is invalid. Subtract any base profile
    before pruning.
    """
    if not profile.drop:
        return profile
    _re2()  # without it, the numbers would silently differ from pprof's
    try:
        pruner = _Pruner(_functions_to_drop(profile))
    except ProfileError:
        return profile
    samples = tuple(sample._replace(stack=pruner.prune_stack(sample.stack)) for sample in profile.samples)
    return profile._replace(samples=samples)


def _functions_to_drop(profile: Profile) -> set[str]:
    """Return the functions that match ``drop`` but not ``keep``. Raises ProfileError for an invalid expression."""
    functions = {frame.function for location in _locations(profile) for frame in location.frames}
    names = {function: _without_arguments(function) for function in functions}
    unwanted = matching(f"^({profile.drop})$", names.values())
    if profile.keep:
        unwanted -= matching(f"^({profile.keep})$", unwanted)
    return {function for function, name in names.items() if name in unwanted}


class _Pruner:
    """Removes the frames of the ``unwanted`` functions from stacks, together with their callees."""

    def __init__(self, unwanted: set[str]) -> None:
        self._unwanted = unwanted
        self._pruned_locations: dict[Location, tuple[Location | None, bool]] = {}

    def prune_stack(self, stack: tuple[Location, ...]) -> tuple[Location, ...]:
        """Cut a stack at the outermost unwanted frame that has a wanted caller."""
        kept_locations: list[Location] = []
        has_kept_caller = False
        for location in reversed(stack):
            if location not in self._pruned_locations:
                self._pruned_locations[location] = self._prune_location(location)
            pruned_location, was_pruned = self._pruned_locations[location]
            if was_pruned and has_kept_caller:
                if pruned_location:
                    kept_locations.append(pruned_location)
                break
            kept_locations.append(pruned_location or location)
            has_kept_caller = has_kept_caller or not was_pruned
        return tuple(reversed(kept_locations))

    def _prune_location(self, location: Location) -> tuple[Location | None, bool]:
        """Prune one location's frames. Return (remaining location or None, whether any frame was dropped)."""
        for index in range(len(location.frames) - 1, -1, -1):
            function = location.frames[index].function
            if function in self._unwanted and function != placeholder_name(location.file):
                outer_frames = location.frames[index + 1 :]
                return (location._replace(frames=outer_frames) if outer_frames else None), True
        return location, False


def drop_matching_samples(profile: Profile, ignore: str) -> Profile:
    """Drop the samples in which any function or file name matches ``ignore``, like pprof's `-ignore`.

    Percentages stay relative to the unfiltered total. Python's re reads the expression, so it must be our own.
    """
    names = {
        location: {location.file, *(name for frame in location.frames for name in (frame.function, frame.file))}
        for location in _locations(profile)
    }
    ignored_names = set(filter(re.compile(ignore).search, set().union(*names.values())))
    unwanted = {location for location in names if not ignored_names.isdisjoint(names[location])}
    return profile._replace(samples=tuple(sample for sample in profile.samples if unwanted.isdisjoint(sample.stack)))


def difference(profile: Profile, base: Profile, of_base: bool = False) -> Profile:
    """Subtract ``base`` from ``profile``. Raises ProfileError for profiles of different kinds.

    By default, percentages are relative to the difference, as with pprof's `-base`. If ``of_base`` is true, they are
    relative to the base, as with `-diff_base`. Sample types that only one profile has are dropped.
    """
    common = [kind for kind in profile.types if kind in base.types]
    profile, base = (_select_types(operand, common) for operand in (profile, base))
    if not common or profile.period_type != base.period_type:
        raise ProfileError(
            f"A profile of {_type_names(base)} cannot be the base for a profile of {_type_names(profile)}: "
            "give two of the same kind."
        )
    merged: dict[tuple[tuple[Location, ...], tuple[Label, ...]], list[int]] = {}
    base_labels = (DIFF_BASE,) if of_base else ()
    for source, sign, extra_labels in ((profile, 1, ()), (base, -1, base_labels)):
        for sample in source.samples:
            key = (sample.stack, tuple(sorted(sample.labels + extra_labels, key=lambda label: label[0])))
            values = merged.setdefault(key, [0] * len(profile.types))
            for index, value in enumerate(sample.values):
                values[index] += sign * value
    samples = tuple(Sample(stack, tuple(values), labels) for (stack, labels), values in merged.items() if any(values))
    return profile._replace(
        default=profile.default or base.default,
        samples=samples,
        period=max(profile.period, base.period),
        duration=profile.duration + base.duration,
        totals=totals(samples, len(profile.types)),
    )


def _select_types(profile: Profile, types: list[ValueType]) -> Profile:
    """Keep only the sample ``types``, in that order. If the default type is dropped, the first becomes the default."""
    if not types or profile.types == tuple(types):
        return profile
    columns = [profile.types.index(kind) for kind in types]
    samples = tuple(
        sample._replace(values=tuple(sample.values[column] for column in columns)) for sample in profile.samples
    )
    default = profile.default if profile.default in [kind.type for kind in types] else types[0].type
    return profile._replace(types=tuple(types), samples=samples, default=default)


def _type_names(profile: Profile) -> str:
    return ", ".join(kind.type for kind in profile.types)


def matching(text: str, names: Iterable[str]) -> set[str]:
    """Return the names that match the Go regular expression ``text``. Raises ProfileError if invalid or too slow."""
    if _PLAIN.fullmatch(text):
        return set(filter(re.compile(text).search, names))
    re2 = _re2()
    options = re2.Options()
    options.log_errors = False
    options.never_capture = True
    options.max_mem = MAX_EXPRESSION_BYTES
    refusal = f"{text!r} cannot be used as a regular expression"
    try:
        expression = re2.compile(text.encode(errors="replace"), options)
    except re2.error as error:
        raise ProfileError(f"{refusal}: {error.args[0].decode(errors='replace')}.") from error
    deadline = time.process_time() + MAX_SEARCH_SECONDS
    found = set()
    for name in set(names):
        if expression.search(name.encode(errors="replace")):
            found.add(name)
        if time.process_time() > deadline:
            raise ProfileError(f"{refusal}: the search takes too long.")
    return found


def _re2() -> ModuleType:
    """RE2 has Go's syntax. Python's re backtracks, so an expression in a profile could keep it busy for ever."""
    try:
        import re2
    except ImportError as error:
        message = "Ansible's Python lacks google-re2, which a regular expression in `function` or a profile needs. Run"
        raise ProfileError(shell.with_command(message, shell.pip_install("google-re2"))) from error
    return re2


def _locations(profile: Profile) -> set[Location]:
    return {location for sample in profile.samples for location in sample.stack}


def _without_arguments(function: str) -> str:
    """Strip the argument list from a C++ function name, as pprof does before matching."""
    name = function.removeprefix(".")
    for match in re.finditer(r"\(anonymous namespace\)|operator\(\)|\(", name):
        if match.group() == "(":
            return name[: match.start()]
    return name
