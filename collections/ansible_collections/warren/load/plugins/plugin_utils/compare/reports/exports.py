# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Export runs as Go benchmark text, OpenMetrics and CSV."""

from __future__ import annotations

import collections
import dataclasses
import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from ....module_utils.text.csv_cells import format_cell
from ....module_utils.text.units import convert
from ...measure.measures import Measure
from ...results.model import Results
from ...results.run_folders import prepare, write
from ..run_summaries import RunSummary, measures_of, record

_ESCAPES = str.maketrans({"\\": "\\\\", '"': '\\"'})  # OpenMetrics escapes; records never contain line breaks
# Each entry is (our unit, conversion factor, unit in the export format).
_GO_UNITS = (("s", 1e9, "ns/op"), ("B", 1.0, "B"), ("1/s", 1.0, "ops/s"))
_BASE_UNITS = (("s", 1.0, "seconds"), ("B", 1.0, "bytes"), ("1/s", 1.0, "per_second"), ("%", 0.01, "ratio"))


def write_exports(folder: Path, documents: Sequence[Results]) -> list[Path]:
    """Export the runs of a comparison in every format. Raises ResultsError.

    All runs are assigned to the first run's group, so that benchstat shows a single table with the first run's program
    as the baseline.
    """
    records = [record(document) for document in documents]
    return write_records(folder, [dataclasses.replace(run, group=records[0].group) for run in records])


def write_records(folder: Path, records: Sequence[RunSummary]) -> list[Path]:
    """Write the records in every export format. Raises ResultsError."""
    prepare(folder)
    for name, lines in FORMATS.items():
        write(folder / name, "".join(f"{line}\n" for line in lines(records)).encode("utf-8", "replace"))
    return [folder / name for name in FORMATS]


def go_benchmarks(records: Sequence[RunSummary]) -> Iterator[str]:
    """Yield lines in the format golang.org/design/14313-benchmark-format, with a result for each run and measure.

    benchstat starts a new table for each value of a configuration key, so the run id is written as a comment.
    """
    measures = measures_of(records)
    names = _make_unique(
        {measure: "".join(word.capitalize() for word in _words(measure.id)) or "Unnamed" for measure in measures}
    )
    units = {measure: _go_unit(measure) for measure in measures}
    directions = collections.defaultdict(set)
    for measure, (_factor, unit) in units.items():
        directions[unit].add("higher" if measure.higher_is_better else "lower")
    yield from (f"Unit {unit} better={better.pop()}" for unit, better in directions.items() if len(better) == 1)
    for run in records:
        yield from ("", f"# run {run.id}, started {run.started.isoformat()}")
        keys = {"scenario": run.scenario, "scale": run.scale, "group": run.group, "program": str(run.program)}
        yield from (f"{key}: {value}".rstrip() for key, value in keys.items())
        for measure, value in run.readings.items():
            factor, unit = units[measure]
            yield f"Benchmark{names[measure]} 1 {value * factor:.15g} {unit}"


def open_metrics(records: Sequence[RunSummary]) -> Iterator[str]:
    """Yield OpenMetrics 1.0 lines: a gauge for each measure, with a point at the start time of each run."""
    series: dict[str, dict[int, RunSummary]] = collections.defaultdict(dict)
    for run in sorted(records, key=lambda run: run.started):
        labels = {"scenario": run.scenario, "scale": run.scale, "group": run.group, "program": run.program.name}
        labels |= {"version": run.program.version, "sha256": run.program.sha256}
        points = series[",".join(f'{name}="{value.translate(_ESCAPES)}"' for name, value in labels.items())]
        millisecond = round(run.started.timestamp() * 1000)
        if points:  # timestamps in a series must be unique, even if two runs started in the same second
            millisecond = max(millisecond, next(reversed(points), 0) + 1)
        points[millisecond] = run
    measures = measures_of(records)
    units = {
        measure: _unit(measure, _BASE_UNITS) or (1.0, "_".join(_words(measure.unit)).strip("1")) for measure in measures
    }
    stems = _make_unique({measure: "_".join(["warren_load", *_words(measure.id)]) for measure in measures})
    for measure in measures:
        factor, unit = units[measure]
        name = f"{stems[measure]}_{unit}" if unit else stems[measure]
        yield f"# TYPE {name} gauge"
        if unit:
            yield f"# UNIT {name} {unit}"
        yield f"# HELP {name} {measure.label.translate(_ESCAPES)}"
        for label_text, points in series.items():
            for millisecond, run in points.items():
                if measure in run.readings:
                    yield f"{name}{{{label_text}}} {run.readings[measure] * factor:.15g} {millisecond / 1000:.3f}"
    yield "# EOF"


def csv_lines(records: Sequence[RunSummary]) -> Iterator[str]:
    """Yield CSV lines, with a row for each run and a column for each measure."""
    measures = measures_of(records)
    header = ["run", "started", "scenario", "scale", "group", "verdict", "program", "version", "sha256"]
    yield ",".join(map(format_cell, [*header, *(f"{measure.id} ({measure.unit})" for measure in measures)]))
    for run in records:
        texts = [run.id, run.started.isoformat(), run.scenario, run.scale, run.group, run.verdict, *run.program]
        values = (f"{run.readings[measure]:.15g}" if measure in run.readings else "" for measure in measures)
        yield ",".join([*map(format_cell, texts), *values])


FORMATS = {"benchmarks.txt": go_benchmarks, "openmetrics.txt": open_metrics, "runs.csv": csv_lines}


def _words(text: str) -> list[str]:
    return re.findall(r"[a-z0-9]+", text.lower().replace("/", " per "))


def _make_unique(names: dict[Measure, str]) -> dict[Measure, str]:
    """Make names unique by appending numbers. The ids a-b and a_b, for example, would get the same name."""
    unique: dict[Measure, str] = {}
    for measure, name in names.items():
        numbered = (f"{name}_{number}" if number > 1 else name for number in range(1, len(names) + 1))
        unique[measure] = next(candidate for candidate in numbered if candidate not in unique.values())
    return unique


def _unit(measure: Measure, units: Sequence[tuple[str, float, str]]) -> tuple[float, str] | None:
    for target_unit, factor, name in units:
        if converted := convert(factor, measure.unit, target_unit):
            return converted, name
    return None


def _go_unit(measure: Measure) -> tuple[float, str]:
    fallback = "-".join(_words(measure.unit)).strip("1") or "count"
    factor, unit = _unit(measure, _GO_UNITS) or (1.0, "%" if measure.unit == "%" else fallback)
    return factor, "B/op" if unit == "B" and "-per-call" in measure.id else unit
