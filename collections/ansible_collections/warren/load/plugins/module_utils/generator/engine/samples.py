# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes the raw samples as CSV, one row per call. The file grows during a phase and is compressed at the end."""

from __future__ import annotations

import functools
import gzip
import os
import shutil
import typing as t
from pathlib import Path

from ...files import replacing
from ...text.csv_cells import format_cell
from .recording import BATCH

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Sequence

    from .recording import Recording


class SampleTable:
    """A CSV file that is written incrementally, and compressed to ``path``.gz when it is closed.

    Writes are unbuffered, so if the process is killed, the uncompressed file remains with all its rows. A write
    error does not end the run; its message is stored in ``error``.
    """

    def __init__(self, path: str | os.PathLike[str], columns: Sequence[str]) -> None:
        self.path = Path(path)
        self.error: str | None = None
        self._gzip_path = Path(f"{self.path}.gz")
        self._file: int | None = None
        try:
            self._gzip_path.unlink(missing_ok=True)  # a resumed run that repeats this phase may find an old .gz file
            self._file = os.open(self.path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_CLOEXEC, 0o644)
        except OSError as error:
            self._record_error(error)
        self.append(lines([columns]))

    def append(self, text: str) -> None:
        """Append complete CSV rows, as formatted by lines()."""
        if self._file is None:
            return
        data = text.encode("ascii", "backslashreplace")
        try:
            while data:  # a write may be partial when the disk is nearly full
                data = data[os.write(self._file, data) :]
        except OSError as error:
            self._record_error(error)

    def tell(self) -> int:
        """Return the current end of the file, as a position for truncate()."""
        return 0 if self._file is None else os.lseek(self._file, 0, os.SEEK_CUR)

    def truncate(self, position: int) -> None:
        """Delete the rows after ``position``, so that corrected rows can be appended."""
        if self._file is None:
            return
        try:
            os.ftruncate(self._file, position)
            os.lseek(self._file, position, os.SEEK_SET)
        except OSError as error:
            self._record_error(error)

    def close(self) -> None:
        """Close and compress the file. After a write error, the incomplete file stays uncompressed."""
        if self._file is None:
            return
        os.close(self._file)
        self._file = None
        try:
            with self.path.open("rb") as rows, replacing(self._gzip_path) as file, gzip.open(file, "wb", 5) as target:
                shutil.copyfileobj(rows, target, 1 << 20)
            self.path.unlink()
        except OSError as error:
            self._record_error(error)

    def _record_error(self, error: OSError) -> None:
        """Record a write error and stop writing, so that the file has no hidden gaps."""
        self.error = f"the samples {self.path} could not be written ({error.strerror})"
        if self._file is not None:
            os.close(self._file)
            self._file = None


def lines(rows: Iterable[Sequence[object]]) -> str:
    """Format rows as CSV. Floats get six decimals (microseconds), and text is escaped against spreadsheet formulas."""
    return "".join(",".join(map(_format_value, row)) + "\n" for row in rows)


def _format_value(value: object) -> str:
    if isinstance(value, float):
        return f"{value:.6f}"
    return "" if value is None else _cell(str(value))


_cell = functools.lru_cache(maxsize=1000)(format_cell)


def calls_into(table: SampleTable, what: Callable[[int], str], before: str = "") -> Callable[[Recording], None]:
    """Return a callback that appends a CSV row to ``table`` for each newly finished call of a recording.

    Each row consists of:
        1. the cell ``before``, if it is not empty
        2. the timing columns (calls.COLUMNS)
        3. the cells that the function ``what`` returns for the call's number

    The callback runs while other calls are being timed, so it is optimised to take about 1 µs per row.
    """
    written_rows = 0

    def keep(recording: Recording) -> None:
        nonlocal written_rows
        failures = [_cell(text) for text in recording.texts]
        prefix = f"{before}{',' if before else ''}{recording.origin:.6f}"
        columns = (recording.intended, recording.sent, recording.done)
        for begin in range(written_rows, len(recording), BATCH):
            batch = slice(begin, begin + BATCH)
            intended, sent, done = (column[batch] for column in columns)
            sent_cells = _format_seconds(sent)
            times = (sent_cells if intended == sent else _format_seconds(intended), sent_cells, _format_seconds(done))
            new_rows = zip(*times, recording.outcome[batch], recording.index[batch], strict=True)
            csv_rows = [
                f"{prefix},{intended_cell},{sent_cell},{done_cell},{failures[outcome]},{what(index)}\n"
                for intended_cell, sent_cell, done_cell, outcome, index in new_rows
            ]
            table.append("".join(csv_rows))
        written_rows = len(recording)

    return keep


def _format_seconds(column: Sequence[float]) -> list[str]:
    """Format a column of seconds as CSV cells. One format operation for all values is faster than one per value."""
    return ("%.6f " * len(column) % tuple(column)).split()
