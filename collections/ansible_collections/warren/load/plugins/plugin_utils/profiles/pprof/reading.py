# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Parses profiles as Go programs write them: a gzipped profile.proto message (github.com/google/pprof)."""

from __future__ import annotations

import functools
import re
import typing as t
import zlib
from pathlib import Path

from ....module_utils.api import message_classes
from ....module_utils.text import untrusted
from .profile import Frame, Label, Location, Profile, ProfileError, Sample, ValueType, placeholder_name, totals

GZIP = b"\x1f\x8b"
LAYERS = 3  # maximum nested gzip layers: the server compresses a profile, and a proxy may compress it again
# The first bytes of the text formats that Go's pprof endpoint returns for ?debug=1 and ?debug=2.
TEXT_FORMAT_PREFIX = re.compile(
    rb"(goroutine|heap|threadcreate|allocs) profile: |--- (contention|mutex|heap)|goroutine \d+ \["
)
# Other file formats that users may pass by mistake: their magic bytes, and the advice to give.
OTHER_FORMATS = (
    (b"\x28\xb5\x2f\xfd", "packed with zstd, which pprof does not read: unpack it first, with zstd -d"),
    (b"\xfd7zXZ\0", "packed with xz, which pprof does not read: unpack it first, with xz -d"),
    (b"BZh", "packed with bzip2, which pprof does not read: unpack it first, with bzip2 -d"),
    (b"PK\x03\x04", "a zip archive: unpack it, and name a profile that was in it"),
    (b"PERFILE2", "a recording of Linux's perf: convert it first with perf_to_profile"),
)
TRACE = re.compile(rb"go \d+\.\d+ trace\0")
TEMPLATE = re.compile(r"[<>\[\]]|::")
NO_MAPPING = (0, None, "")
_tuple = tuple.__new__  # builds a named tuple three times as fast as its constructor
# The fields that we use. Samples, locations and labels stay bytes until their size is checked, and strings need not be
# UTF-8.
SCHEMA = """
Profile = 1 sample_type:ValueType[]; 2 sample:bytes[]; 3 mapping:Mapping[]; 4 location:bytes[]; 5 function:Function[];
    6 string_table:bytes[]; 7 drop_frames:uint64; 8 keep_frames:uint64; 9 time_nanos:int64; 10 duration_nanos:int64;
    11 period_type:ValueType; 12 period:int64; 14 default_sample_type:uint64
ValueType = 1 type:uint64; 2 unit:uint64
Sample = 1 location_id:uint64[]; 2 value:int64[]; 3 label:bytes[]
Label = 1 key:uint64; 2 str:uint64; 3 num:int64; 4 num_unit:uint64
Mapping = 1 id:uint64; 2 memory_start:uint64; 3 memory_limit:uint64; 4 file_offset:uint64; 5 filename:uint64;
    6 build_id:uint64
Location = 1 id:uint64; 2 mapping_id:uint64; 3 address:uint64; 4 line:Line[]
Line = 1 function_id:uint64; 2 line:int64
Function = 1 id:uint64; 2 name:uint64; 3 system_name:uint64; 4 filename:uint64; 5 start_line:uint64
"""
TIME_TAG = 9 << 3  # of time_nanos, which each profile has once
MAX_ENTRY_BYTES = 2 * untrusted.MAX_PROFILE_FIELDS  # of one sample or location; a field takes at least 2 bytes
MAX_STACK_DEPTH = 4096  # of the calls in a sample, and of those inlined in a location; Go records at most 1024
MAX_CALLS = 16_000_000  # in all samples


class _Truncated(ValueError):
    """The profile is truncated."""


class _Concatenated(ValueError):
    """The data holds several concatenated profiles."""


def read(path: Path) -> Profile:
    """Read the profile in a file. Raises ProfileError with the reason if it cannot be read."""
    try:
        data = untrusted.read_file(path, untrusted.MAX_PROFILE_BYTES, "it is not a Go profile")
    except OSError as error:
        raise ProfileError(f"{path} cannot be read: {error.strerror or error}.") from error
    except untrusted.TooLarge as error:
        raise ProfileError(str(error)) from error
    return parse(data, str(path))


def parse(data: bytes, name: str = "the profile") -> Profile:
    """Parse a profile, gzipped or not, without pruning any frames (see prune_frames()).

    Raises ProfileError unless ``data`` is one complete profile. The message refers to the profile as ``name``.
    """
    for _layer in range(LAYERS):
        if data[:2] == GZIP:
            data = _decompress(data, name)
    if not data:
        raise ProfileError(f"{name} is empty: capture it again.")
    try:
        return _decode_profile(data)
    except _Concatenated as error:
        raise ProfileError(f"{name} holds several profiles, one after another: put each in its own file.") from error
    except ValueError as error:
        _reject_other_formats(data, name)
        if isinstance(error, _Truncated):
            raise ProfileError(f"{name} is cut short: capture it again.") from error
        raise ProfileError(f"{name} is corrupt, or not a Go profile ({error}): capture it again.") from error


def _decompress(data: bytes, name: str) -> bytes:
    limit = untrusted.profile_limit(len(data))
    try:
        return untrusted.decompress(data, f"{name} is not a profile: it", limit, "capture it again")
    except untrusted.TooLarge as error:
        raise ProfileError(str(error)) from error
    except EOFError as error:
        raise ProfileError(f"{name} is cut short: capture it again.") from error
    except zlib.error as error:
        raise ProfileError(f"{name} is corrupt (its compressed data is damaged): capture it again.") from error


def _reject_other_formats(data: bytes, name: str) -> None:
    """Raise a specific ProfileError if ``data`` is another known format, or a text or HTML response from a server."""
    for beginning, sentence in OTHER_FORMATS:
        if data.startswith(beginning):
            raise ProfileError(f"{name} is {sentence}.")
    if TRACE.match(data):
        raise ProfileError(f"{name} is an execution trace, not a profile: open it with go tool trace.")
    head = data[:512].lstrip()
    if TEXT_FORMAT_PREFIX.match(head):
        raise ProfileError(f"{name} is a profile in text format, not binary: capture it without debug= in the URL.")
    if head.startswith(b"<"):
        raise ProfileError(f"{name} is a web page, not a profile: the address is not a Go pprof endpoint.")
    first_line = head.split(b"\n", 1)[0].decode("utf-8", "replace").strip()
    if first_line and first_line.isprintable() and "\ufffd" not in first_line:
        raise ProfileError(
            f"{name} is text, not a profile ({first_line[:100]!r}): check the address it was captured from."
        )


@functools.cache
def _classes() -> dict[str, type]:
    return message_classes.build("perftools.profiles", SCHEMA, {})


def _decode(kind: str, data: bytes) -> t.Any:
    from google.protobuf.message import DecodeError

    if kind != "Profile" and len(data) > MAX_ENTRY_BYTES:
        raise ValueError(f"a {kind.lower()} of more than {MAX_ENTRY_BYTES} bytes")
    message = _classes()[kind]()
    try:
        message.ParseFromString(data)
    except DecodeError as error:
        raise ValueError(f"a {kind.lower()} that is not protobuf") from error
    return message


def _decode_profile(data: bytes) -> Profile:
    """Decode a Profile message. Raises ValueError for a dangling reference or a wrong number of sample values."""
    try:
        tags = list(untrusted.profile_tags(data))
    except IndexError as error:
        raise _Truncated from error
    if tags.count(TIME_TAG) > 1:
        raise _Concatenated
    raw = _decode("Profile", data)
    texts = [untrusted.sanitise_line(text.decode("utf-8", "replace")) for text in raw.string_table]
    if not texts or texts[0]:
        raise ValueError("no string table")
    if not raw.sample_type:
        raise ValueError("no sample types")
    try:
        types = tuple(ValueType(texts[kind.type], texts[kind.unit]) for kind in raw.sample_type)
        samples = tuple(_samples(raw.sample, _locations(raw, texts), texts, len(types)))
        return Profile(
            types=types,
            default=texts[raw.default_sample_type],
            samples=samples,
            period_type=ValueType(texts[raw.period_type.type], texts[raw.period_type.unit]),
            period=raw.period,
            time=raw.time_nanos,
            duration=raw.duration_nanos,
            drop=texts[raw.drop_frames],
            keep=texts[raw.keep_frames],
            totals=totals(samples, len(types)),
        )
    except (IndexError, KeyError) as error:
        raise ValueError(f"a dangling reference: {error}") from error


def _locations(profile: t.Any, texts: list[str]) -> dict[int, Location]:
    functions = {
        raw.id: (_display_name(texts[raw.name], texts[raw.system_name]), texts[raw.filename], raw.start_line)
        for raw in profile.function
    }
    mappings = {}
    for raw in profile.mapping:
        # The key is the same in every process that runs the binary, like mappingKey in pprof's merge.go.
        size = -(-(raw.memory_limit - raw.memory_start) // 0x1000) * 0x1000
        file = texts[raw.filename]
        mappings[raw.id] = (raw.memory_start, (size, raw.file_offset, texts[raw.build_id] or file), file)
    locations: dict[int, Location] = {}
    for data in profile.location:
        raw = _decode("Location", data)
        _check_depth(len(raw.line))
        begin, key, file = mappings.get(raw.mapping_id, NO_MAPPING)
        frames = []
        for number, line in [(line.function_id, line.line) for line in raw.line] or ((0, 0),):
            name, source, start = functions[number] if number else ("", "", 0)
            frames.append(_tuple(Frame, (name or placeholder_name(file), source, line, start)))
        locations[raw.id] = _tuple(Location, (raw.address - begin, key, file, tuple(frames)))
    if 0 in functions or 0 in mappings or 0 in locations:
        raise ValueError("an entry without an id")
    distinct_ids = len(functions) + len(mappings) + len(locations)
    if distinct_ids < len(profile.function) + len(profile.mapping) + len(profile.location):
        raise ValueError("two entries with the same id")
    return locations


def _check_depth(calls: int) -> None:
    if calls > MAX_STACK_DEPTH:
        raise untrusted.TooLarge(f"a stack of more than {MAX_STACK_DEPTH} calls")


def _display_name(name: str, system_name: str) -> str:
    """Return the function name as pprof displays it. pprof mistakes some Go generics for C++ and strips arguments.

    See demangleSingleFunction in pprof's internal/symbolizer/symbolizer.go.
    """
    if name and name != system_name:
        return name
    name = system_name
    if TEMPLATE.search(name) and ".<" not in name and "])." not in name:
        for opening, closing in ("()", "<>"):
            name = _strip_brackets(name, opening, closing)
    return name


def _strip_brackets(name: str, opening: str, closing: str) -> str:
    position = begin = depth = 0
    while position < len(name):
        if name[position] == opening:
            depth += 1
            begin = position if depth == 1 else begin
        elif name[position] == closing:
            depth -= 1
            if depth < 0:
                return name
            if depth == 0:
                name = name[:begin] + name[position + 1 :]
                position = begin - 1
        position += 1
    return name


def _samples(
    encoded: t.Iterable[bytes], locations: dict[int, Location], texts: list[str], types: int
) -> t.Iterator[Sample]:
    location_of = locations.__getitem__
    label_sets: dict[tuple[bytes, ...], tuple[Label, ...]] = {}
    calls = 0
    for data in encoded:
        raw = _decode("Sample", data)
        stack = raw.location_id[:]
        _check_depth(len(stack))
        if (calls := calls + len(stack)) > MAX_CALLS:
            raise untrusted.TooLarge(f"more than {MAX_CALLS} calls in its stacks")
        values, encoded_labels = tuple(raw.value[:]), tuple(raw.label[:])  # a slice is faster than iterating
        if len(values) != types:
            raise ValueError(f"{len(values)} values in a sample, {types} types")
        labels = label_sets.get(encoded_labels)
        if labels is None:
            labels = label_sets[encoded_labels] = _labels(encoded_labels, texts)
        yield _tuple(Sample, (tuple(map(location_of, stack)), values, labels))


def _labels(encoded: t.Iterable[bytes], texts: list[str]) -> tuple[Label, ...]:
    labels: list[Label] = []
    for data in encoded:
        raw = _decode("Label", data)
        if raw.str:
            labels.append((texts[raw.key], texts[raw.str], ""))
        elif raw.num or raw.num_unit:
            labels.append((texts[raw.key], raw.num, texts[raw.num_unit]))
    return tuple(sorted(labels, key=lambda label: label[0]))
