# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Raw samples, one row a call: CSV that grows while they come, and is compressed once all are there."""

from __future__ import annotations

import functools
import gzip
import os
import shutil
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.files import replacing
from ansible_collections.warren.load.plugins.module_utils.node.csv_cells import cell

from .calls import BATCH

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Sequence

    from .calls import Recording


class Table:
    """Appends rows to ``path`` (.csv); close() replaces it by ``path``.gz. A .csv that stays is one of a killed phase.

    What was appended has reached the kernel, so a kill loses none of it. Samples are worth having, but no reason to end
    a run: ``error`` is a sentence about what could not be written.
    """

    def __init__(self, path: str | os.PathLike[str], columns: Sequence[str]) -> None:
        self.path = Path(path)
        self.error: str | None = None
        self._packed = Path(f"{self.path}.gz")
        self._file: int | None = None
        try:
            self._packed.unlink(missing_ok=True)  # of the same phase, where the run was killed in it and goes on
            self._file = os.open(self.path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_CLOEXEC, 0o644)
        except OSError as error:
            self._failed(error)
        self.append(lines([columns]))

    def append(self, text: str) -> None:
        """Append whole rows, as lines() makes them."""
        if self._file is None:
            return
        data = text.encode("ascii", "backslashreplace")
        try:
            while data:  # a write may be short where the disk is filling up
                data = data[os.write(self._file, data) :]
        except OSError as error:
            self._failed(error)

    def tell(self) -> int:
        """The end of the rows so far, for truncate()."""
        return 0 if self._file is None else os.lseek(self._file, 0, os.SEEK_CUR)

    def truncate(self, position: int) -> None:
        """Drop the rows after ``position``, to append corrected ones."""
        if self._file is None:
            return
        try:
            os.ftruncate(self._file, position)
            os.lseek(self._file, position, os.SEEK_SET)
        except OSError as error:
            self._failed(error)

    def close(self) -> None:
        """Compress what is there, if it is all there."""
        if self._file is None:
            return
        os.close(self._file)
        self._file = None
        try:
            with self.path.open("rb") as rows, replacing(self._packed) as file, gzip.open(file, "wb", 5) as target:
                shutil.copyfileobj(rows, target, 1 << 20)
            self.path.unlink()
        except OSError as error:
            self._failed(error)

    def _failed(self, error: OSError) -> None:
        """Write no more: rows after a gap would hide it."""
        self.error = f"the samples {self.path} could not be written ({error.strerror})"
        if self._file is not None:
            os.close(self._file)
            self._file = None


def write(path: str | os.PathLike[str], columns: Sequence[str], rows: Iterable[Sequence[t.Any]]) -> str | None:
    """Deprecated, use Table: write all rows to ``path`` (.csv.gz). Returns the error message, or None."""
    table = Table(f"{path}.part", columns)
    table.append(lines(rows))
    table.close()
    if table.error is None:
        Path(f"{table.path}.gz").replace(path)
    return table.error


def lines(rows: Iterable[Sequence[t.Any]]) -> str:
    """Rows as CSV. Floats are written with µs and nothing below, as seconds. No text becomes a formula."""
    return "".join(",".join(map(_value, row)) + "\n" for row in rows)


def _value(value: t.Any) -> str:
    if isinstance(value, float):
        return f"{value:.6f}"
    return "" if value is None else _cell(str(value))


_cell = functools.lru_cache(maxsize=1000)(cell)


def calls_into(table: Table, what: Callable[[int], str], before: str = "") -> Callable[[Recording], None]:
    """For ``keep`` of a loop: appends a row for each call that ended since the last time, in calls.COLUMNS and more.

    ``what(index)`` are the cells behind those, ``before`` is one in front of them. This goes on beside the calls that
    are clocked, so a row takes 1 µs.
    """
    kept = 0

    def keep(recording: Recording) -> None:
        nonlocal kept
        failures = [_cell(text) for text in recording.texts]
        front = f"{before}{',' if before else ''}{recording.origin:.6f}"
        columns = (recording.intended, recording.sent, recording.done)
        for begin in range(kept, len(recording), BATCH):
            part = slice(begin, begin + BATCH)
            intended, sent, done = (column[part] for column in columns)
            left = _seconds(sent)
            times = (left if intended == sent else _seconds(intended), left, _seconds(done))
            new = zip(*times, recording.outcome[part], recording.index[part], strict=True)
            table.append("".join([f"{front},{a},{b},{c},{failures[how]},{what(at)}\n" for a, b, c, how, at in new]))
        kept = len(recording)

    return keep


def _seconds(column: Sequence[float]) -> list[str]:
    """Its cells. One format for all is faster than one for each."""
    return ("%.6f " * len(column) % tuple(column)).split()
