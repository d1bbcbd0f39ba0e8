# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run's journal, in JSON Lines. Each write request to Warren is logged before sending and when acknowledged."""

from __future__ import annotations

import json
import os
import time
import typing as t
from pathlib import Path

from .events import BY_TAG, CREATING_PHASES, Begins, Event, LoadBegins
from .journal_migration import Line, Progress, migrate
from .shapes import Damaged, load

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator

# When a fault affects a node, a marker file named "hit-<node>" is created next to the journal.
FAULT_MARKER_PREFIX = "hit-"  # followed by a node's name: the fault is in effect
FAULT_STAYS = "fault-stays"  # marker file, created next to the journal if a fault could not be undone
GIVE_UP = ".give-up"  # after a step's key, in its folder: the file that says why the step must stop waiting
FAULT_OVER = "fault-over"  # marker file, created next to the journal once a run's last fault has ended


class Journal:
    """Appends events to a file. Writes are unbuffered, so no event is lost if the process is killed.

    A write error, such as a full disk, does not end the run, because cleanup can also find the run's objects by
    name. ``lost`` counts the events that could not be written, and ``error`` holds the error message.
    """

    def __init__(self, path: str | os.PathLike[str]) -> None:
        self.path = Path(path)
        self.lost = 0
        self.error: str | None = None
        self._torn = False  # whether the file may end with an incomplete line
        self._file: int | None = None
        self._clock_offset = time.time() - time.monotonic()
        try:
            self._file = os.open(self.path, os.O_RDWR | os.O_CREAT | os.O_APPEND | os.O_CLOEXEC, 0o644)
            size = os.fstat(self._file).st_size
            self._torn = size > 0 and os.pread(self._file, 1, size - 1) != b"\n"
        except OSError as error:
            self._record_error(error, 0)

    def write(self, phase: str, *events: Event) -> None:
        """Append a batch of events, adding ``t`` (Unix time in seconds) and ``phase`` to each."""
        now = time.time()
        lines = "".join(line_of(event, phase, now) for event in events)
        if self._file is None:
            self.lost += len(events)
            return
        data = (b"\n" if self._torn else b"") + lines.encode()
        try:
            while data:  # a write may be partial when the disk is nearly full
                data = data[os.write(self._file, data) :]
        except OSError as error:
            self._record_error(error, len(events))
        self._torn = bool(data)

    def clock_step(self) -> float:
        """Return the seconds by which the events' clock was set forward or back since the journal was opened."""
        return abs(time.time() - time.monotonic() - self._clock_offset)

    def _record_error(self, error: OSError, events: int) -> None:
        self.lost += events
        self.error = f"the journal {self.path} could not be written ({error.strerror})"

    def close(self) -> None:
        """Sync the journal to disk and close it."""
        if self._file is None:
            return
        try:
            os.fsync(self._file)
        except OSError as error:
            self._record_error(error, 0)
        os.close(self._file)
        self._file = None


def line_of(event: Event, phase: str, now: float) -> str:
    """Return an event as a line of the journal."""
    return json.dumps({"t": round(now, 6), "phase": phase, "event": event.TAG, **event}, default=str) + "\n"


def read(path: str | os.PathLike[str], damaged: Callable[[str], None] | None = None) -> Iterator[Event]:
    """Yield a journal's intact events in order, and in today's shape. A missing file yields nothing.

    Any other line is passed to ``damaged`` with the field that is wrong, and counts as missing evidence. Code that
    replays the events therefore catches no exceptions, so a bug in it cannot silently drop evidence.
    """
    return intact(migrate(_parse(_texts(Path(path)), damaged)), damaged)


class Tail:
    """Reads a journal that is still being written. ``damaged`` is as for read()."""

    def __init__(self, path: Path, damaged: Callable[[str], None] | None = None) -> None:
        self._path = path
        self._damaged = damaged
        self._offset = 0
        self._progress = Progress()

    def read(self) -> Iterator[Event]:
        """Yield the intact events that no earlier call has yielded."""
        return intact(migrate(self._lines(), self._progress), self._damaged)

    def _lines(self) -> Iterator[Line]:
        for text in _texts(self._path, self._offset):
            line = _decode(text)
            if line is None and not text.endswith(b"\n"):
                return  # another step is writing it
            self._offset += len(text)
            if line is not None:
                yield line
            elif self._damaged is not None and text.strip():
                self._damaged(text.decode(errors="replace"))


def intact(lines: Iterable[Line], damaged: Callable[[str], None] | None = None) -> Iterator[Event]:
    """Yield the lines that have the fields of their event, and tell ``damaged`` what is wrong with each other one."""
    for line in lines:
        try:
            yield _event_of(line)
        except Damaged as damage:
            if damaged is not None:
                damaged(f"{damage} in {json.dumps(line)}")


def of_texts(texts: Iterable[bytes], unreadable: Callable[[str], None] | None = None) -> Iterator[Event]:
    """Yield the intact events in the lines of a journal, in today's shape."""
    return intact(migrate(_parse(texts, unreadable)))


def _event_of(line: Line) -> Event:
    tag = line.get("event")
    if not isinstance(tag, str):
        raise Damaged("is not text", "event")
    is_load = tag == Begins.TAG and line.get("phase") in CREATING_PHASES
    event = load(LoadBegins if is_load else BY_TAG.get(tag, Event), line)
    event.check()
    return event


def _parse(texts: Iterable[bytes], unreadable: Callable[[str], None] | None) -> Iterator[Line]:
    for text in texts:
        if (line := _decode(text)) is not None:
            yield line
        elif unreadable is not None and text.strip():
            unreadable(text.decode(errors="replace"))


def _texts(path: Path, offset: int = 0) -> Iterator[bytes]:
    if path.exists():
        with path.open("rb") as file:
            file.seek(offset)
            yield from file


def _decode(text: bytes) -> Line | None:
    try:
        line = _DECODER.decode(text.decode())
    except (ValueError, OverflowError, RecursionError):
        return None
    return line if isinstance(line, dict) else None


def _parse_int(digits: str) -> int:
    """Parse a JSON integer. Raises OverflowError if it is too large to convert to a float."""
    number = int(digits)
    float(number)
    return number


_DECODER = json.JSONDecoder(parse_int=_parse_int)
