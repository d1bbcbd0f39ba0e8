# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Profiles of the simulator's process in pprof format (gzipped protobuf). The format is simple, so it is hand-coded."""

from __future__ import annotations

import asyncio
import gc
import gzip
import sys
import threading
import time
import types
import typing as t

from .metrics import resident_bytes
from .store import varint

if t.TYPE_CHECKING:
    from collections.abc import Iterable

SAMPLE_PERIOD = 0.01  # seconds between CPU samples, which matches pprof's 100 Hz
MAX_STACK_DEPTH = 64

Stack = tuple[tuple[str, str, int], ...]  # (function, file, line), innermost first


def _int_field(field: int, number: int) -> bytes:
    return varint(field << 3) + varint(number)


def _bytes_field(field: int, content: bytes) -> bytes:
    return varint(field << 3 | 2) + varint(len(content)) + content


def encode(
    types_and_units: list[tuple[str, str]],
    samples: Iterable[tuple[Stack, tuple[int, ...]]],
    *,
    period: tuple[str, str, int],
    seconds: float = 0.0,
) -> bytes:
    """Encode a gzipped profile.proto. Each sample has one value per entry of ``types_and_units``."""
    strings: dict[str, int] = {"": 0}
    functions: dict[tuple[str, str], int] = {}
    locations: dict[tuple[str, str, int], int] = {}
    out = bytearray()
    tables = bytearray()

    def string_id(string: str) -> int:
        return strings.setdefault(string, len(strings))

    def location_id(frame: tuple[str, str, int]) -> int:
        known_id = locations.get(frame)
        if known_id is not None:
            return known_id
        name, file, line = frame
        function_id = functions.get((name, file))
        if function_id is None:
            function_id = functions[name, file] = len(functions) + 1
            body = (
                _int_field(1, function_id)
                + _int_field(2, string_id(name))
                + _int_field(3, string_id(name))
                + _int_field(4, string_id(file))
            )
            tables.extend(_bytes_field(5, body))
        new_id = locations[frame] = len(locations) + 1
        tables.extend(
            _bytes_field(4, _int_field(1, new_id) + _bytes_field(4, _int_field(1, function_id) + _int_field(2, line)))
        )
        return new_id

    for kind, unit in types_and_units:
        out += _bytes_field(1, _int_field(1, string_id(kind)) + _int_field(2, string_id(unit)))
    for stack, values in samples:
        location_ids = b"".join(varint(location_id(frame)) for frame in stack)
        numbers = b"".join(map(varint, values))
        out += _bytes_field(2, _bytes_field(1, location_ids) + _bytes_field(2, numbers))
    kind, unit, period_length = period
    period_type = _bytes_field(11, _int_field(1, string_id(kind)) + _int_field(2, string_id(unit)))
    comment = _int_field(13, string_id("simulator: not Warren"))
    out += tables
    for string in strings:
        out += _bytes_field(6, string.encode())
    out += (
        _int_field(9, time.time_ns())
        + _int_field(10, int(seconds * 1e9))
        + period_type
        + _int_field(12, period_length)
        + comment
    )
    return gzip.compress(bytes(out))


def _objects_by_type() -> tuple[dict[str, int], dict[str, int]]:
    """Return the count and total size in bytes of the live Python objects, by type name.

    Walking every object blocks the process, for about 100 ms with a large cluster.
    """
    counts: dict[str, int] = {}
    sizes: dict[str, int] = {}
    seen_ids: set[int] = set()

    def add(obj: object) -> None:
        if id(obj) in seen_ids:
            return
        seen_ids.add(id(obj))
        kind = type(obj)
        name = f"{kind.__module__}.{kind.__qualname__}"
        counts[name] = counts.get(name, 0) + 1
        sizes[name] = sizes.get(name, 0) + sys.getsizeof(obj)

    for obj in gc.get_objects():
        add(obj)
        if isinstance(obj, types.ModuleType):
            # Skip modules: up to Python 3.12.5, the asyncio module refers to freed objects (CPython issue 122695).
            continue
        for part in gc.get_referents(obj):
            if not gc.is_tracked(part):
                add(part)
    return counts, sizes


def heap() -> bytes:
    """Return a heap profile grouped by Python type, with one extra entry for memory outside Python objects."""
    counts, sizes = _objects_by_type()
    native_bytes = resident_bytes() - sum(sizes.values())
    if native_bytes > 0:
        counts["(memory outside of Python objects)"] = 1
        sizes["(memory outside of Python objects)"] = native_bytes
    samples = [(((name, "", 0),), (counts[name], sizes[name], counts[name], sizes[name])) for name in counts]
    kinds = [
        ("alloc_objects", "count"),
        ("alloc_space", "bytes"),
        ("inuse_objects", "count"),
        ("inuse_space", "bytes"),
    ]
    return encode(kinds, samples, period=("space", "bytes", 1))


def heap_text() -> bytes:
    """Return a heap profile of the live Python objects in Go's text format, including Go's memory summary lines."""
    counts, sizes = _objects_by_type()
    number, size = sum(counts.values()), sum(sizes.values())
    lines = [
        f"heap profile: {number}: {size} [{number}: {size}] @ heap/1",
        "# Python objects of the simulator",
        "# runtime.MemStats",
        f"# HeapAlloc = {size}",
        f"# HeapObjects = {number}",
    ]
    return ("\n".join(lines) + "\n").encode()


def _function_name(code: types.CodeType) -> str:
    return getattr(code, "co_qualname", code.co_name)  # co_qualname is new in Python 3.11


def _stack(frame: types.FrameType | None) -> Stack:
    stack: list[tuple[str, str, int]] = []
    while frame is not None and len(stack) < MAX_STACK_DEPTH:
        code = frame.f_code
        stack.append((_function_name(code), code.co_filename, frame.f_lineno or 0))
        frame = frame.f_back
    return tuple(stack)


def _thread_cpu(thread_id: int) -> float | None:
    try:
        return time.clock_gettime(time.pthread_getcpuclockid(thread_id))
    except (AttributeError, OSError):
        return None


def cpu(seconds: float) -> bytes:
    """Sample all threads for ``seconds`` and return a CPU profile.

    Each sampled stack is charged the CPU time that its thread used since the previous sample.
    """
    totals_by_stack: dict[Stack, list[int]] = {}
    last_cpu_times: dict[int, float] = {}
    own_thread_id = threading.get_ident()
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        time.sleep(SAMPLE_PERIOD)
        for thread_id, frame in sys._current_frames().items():
            if thread_id == own_thread_id:
                continue
            cpu_time = _thread_cpu(thread_id)
            # Without per-thread CPU clocks (macOS), treat every thread as running.
            used_seconds = SAMPLE_PERIOD if cpu_time is None else cpu_time - last_cpu_times.get(thread_id, cpu_time)
            if cpu_time is not None:
                last_cpu_times[thread_id] = cpu_time
            if used_seconds > 0:
                values = totals_by_stack.setdefault(_stack(frame), [0, 0])
                values[0] += 1
                values[1] += int(used_seconds * 1e9)
    samples = [(stack, (count, nanoseconds)) for stack, (count, nanoseconds) in totals_by_stack.items()]
    kinds = [("samples", "count"), ("cpu", "nanoseconds")]
    return encode(kinds, samples, period=("cpu", "nanoseconds", int(SAMPLE_PERIOD * 1e9)), seconds=seconds)


def _all_stacks(loop: asyncio.AbstractEventLoop) -> list[Stack]:
    """Return the stacks of all other threads and of ``loop``'s tasks, the closest equivalent of goroutines."""
    own_thread_id = threading.get_ident()
    stacks = [_stack(frame) for thread_id, frame in sys._current_frames().items() if thread_id != own_thread_id]
    for task in asyncio.all_tasks(loop):
        frames = [
            (_function_name(frame.f_code), frame.f_code.co_filename, frame.f_lineno or 0) for frame in task.get_stack()
        ]
        stacks.append(tuple(reversed(frames)) or ((task.get_name(), "", 0),))
    return stacks


def goroutines(loop: asyncio.AbstractEventLoop, *, as_text: bool) -> bytes:
    """Return a goroutine profile of the simulator's threads and asyncio tasks, in pprof format or as text."""
    counts: dict[Stack, int] = {}
    for stack in _all_stacks(loop):
        counts[stack] = counts.get(stack, 0) + 1
    if not as_text:
        samples = [(stack, (count,)) for stack, count in counts.items()]
        return encode([("goroutine", "count")], samples, period=("goroutine", "count", 1))
    lines = [f"goroutine profile: total {sum(counts.values())}", "# threads and tasks of the simulator"]
    for stack, count in sorted(counts.items(), key=lambda item: -item[1]):
        lines += ["", f"{count} @", *(f"#\t{name}\t{file}:{line}" for name, file, line in stack)]
    return ("\n".join(lines) + "\n").encode()


def empty(kind: str) -> bytes:
    """Return a profile with no samples. Used for the block and mutex profiles, which Warren never enables."""
    return encode([("contentions", "count"), ("delay", "nanoseconds")], [], period=(kind, "count", 1))
