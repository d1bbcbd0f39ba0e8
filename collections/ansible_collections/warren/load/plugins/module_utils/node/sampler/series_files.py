# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the CSV files that the sampler recorded."""

from __future__ import annotations

import csv
import math
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field

from ...records.measurements.processes import MetricRange
from ...records.unreadable import UnreadableTally
from ...text.csv_cells import parse_cell, unescape_formula
from . import resource_sampling

# Matches a timestamp. If one appears in the middle of a CSV line, two lines have run together.
JOINED_LINES = re.compile(r"\d{10}\.\d\d,")


@dataclass
class ProcessSeries:
    """The samples of one process. All lists have the same length, with None where the OS gave no value."""

    times: list[float] = field(default_factory=list)
    identities: list[tuple[int, str]] = field(default_factory=list)
    rss: list[int] = field(default_factory=list)
    private: list[int] = field(default_factory=list)
    cpu: list[float | None] = field(default_factory=list)
    open_files: list[int | None] = field(default_factory=list)
    threads: list[int | None] = field(default_factory=list)
    absent: bool = False  # the process was not running at the last sample
    began_absent: bool = False  # the process was not running at the first sample


def _ignore(_record: str) -> None:
    """Discard an unparsable line. Used on a second pass over a file, when such lines have already been counted."""


def read_parse_failures(path: str) -> UnreadableTally:
    """Read unreadable.csv, which lists the records that the sampler could not parse, and return their counts."""
    tally = UnreadableTally()
    on_unreadable = tally.callback_for(resource_sampling.UNREADABLE_FILE)
    for line in data_lines(path, on_unreadable):
        try:
            source, name, count, example = map(unescape_formula, next(csv.reader([line]), []))
            tally.add(source, example, name, int(count))
        except (ValueError, csv.Error):
            on_unreadable(line)
    return tally


def read_series(path: str, on_unreadable: Callable[[str], None] = _ignore) -> dict[str, ProcessSeries]:
    """Read resources.csv into a series for each process name. ``on_unreadable`` is called with each corrupt line."""
    series_by_name: dict[str, ProcessSeries] = {}
    for line in data_lines(path, on_unreadable):
        cells = line.rstrip("\n").split(",")
        # A full disk can truncate a line, and the next line is then joined to it.
        if len(cells) < 9 or JOINED_LINES.search(",".join(cells[1:-7])):
            on_unreadable(line)
            continue
        # The process name comes from the inventory, and is the only field that may contain commas.
        name = parse_cell(",".join(cells[1:-7]))
        pid, start_time, rss, private, cpu, files, threads = cells[-7:]
        series = series_by_name.setdefault(name, ProcessSeries())
        try:
            if not any(cells[-7:]):
                series.absent = True
                series.began_absent = series.began_absent or not series.times
                continue
            timestamp, process = _finite(cells[0]), (int(pid), start_time)
            rss_bytes, private_bytes = int(rss), int(private or rss)
            cpu_seconds = _finite(cpu) if cpu else None
            file_count, thread_count = int(files) if files else None, int(threads) if threads else None
        except ValueError:
            on_unreadable(line)
            continue
        series.absent = False
        series.times.append(timestamp)
        # A soak has a sample for every second, so those of one process share its identity.
        series.identities.append(series.identities[-1] if series.identities[-1:] == [process] else process)
        series.rss.append(rss_bytes)
        series.private.append(private_bytes)
        series.cpu.append(cpu_seconds)
        series.open_files.append(file_count)
        series.threads.append(thread_count)
    return series_by_name


def read_metrics(path: str, on_unreadable: Callable[[str], None] = _ignore) -> dict[str, dict[str, MetricRange]]:
    """Return each metric's first, last and highest value in metrics.csv, by process and metric."""
    ranges: dict[str, dict[str, tuple[float, float, float]]] = {}  # tuples are faster, and a file has many lines
    for _time, name, metric, value in _metric_lines(path, on_unreadable):
        if value is not None:
            start, _end, highest = ranges.setdefault(name, {}).get(metric, (value, value, value))
            ranges[name][metric] = start, value, max(highest, value)
    return {
        name: {metric: MetricRange(start=start, end=end, max=highest) for metric, (start, end, highest) in own.items()}
        for name, own in ranges.items()
    }


def read_metric(path: str, metric: str) -> dict[str, dict[float, float | None]]:
    """Return one metric's recorded values as ``{process: {Unix time: value}}``.

    Most metrics are recorded only when they change. A value of None marks when the metric became unavailable.
    """
    values: dict[str, dict[float, float | None]] = {}
    for timestamp, name, line_metric, value in _metric_lines(path, _ignore, metric):
        if line_metric == metric:
            values.setdefault(name, {})[timestamp] = value
    return values


def _metric_lines(
    path: str, on_unreadable: Callable[[str], None], containing: str = ""
) -> Iterator[tuple[float, str, str, float | None]]:
    """Yield ``(Unix time, process, metric, value)`` for each line of metrics.csv."""
    for line in data_lines(path, on_unreadable):
        if containing.partition("{")[0] not in line:
            continue
        try:
            # Parse each line separately, so that an unclosed quote cannot swallow the following lines.
            timestamp, name, metric, value = map(unescape_formula, next(csv.reader([line]), []))
            yield (
                _finite(timestamp),
                name,
                metric,
                None if (metric, value) == (resource_sampling.GOROUTINES, "") else _finite(value),
            )
        except (ValueError, csv.Error):
            on_unreadable(line)


def _finite(text: str) -> float:
    number = float(text)
    if not math.isfinite(number):
        raise ValueError(f"{text} is not a finite number")
    return number


def data_lines(path: str, on_unreadable: Callable[[str], None] = _ignore) -> Iterator[str]:
    """Yield the lines of a CSV file after its header.

    A last line without a newline may be truncated in the middle of a number, so it is passed to the callback
    ``on_unreadable`` instead.
    """
    try:
        with open(path, encoding="utf-8", errors="replace", newline="") as stream:
            next(stream, None)
            for line in stream:
                if line.endswith("\n"):
                    yield line
                else:
                    on_unreadable(line)
    except FileNotFoundError:
        return  # the file is missing if nothing was sampled; the callers report that case
    except OSError as error:
        on_unreadable(f"{error.strerror}")
