# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result row of a process."""

from __future__ import annotations

import json

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler import (
    data_gaps,
    process_rows,
)
from ansible_collections.warren.load.plugins.module_utils.node.sampler.resource_sampling import Target
from ansible_collections.warren.load.plugins.module_utils.records.measurements.processes import (
    MetricRange,
)

from .conftest import NONE, made


def test_peak_and_end():
    known = made([10, 30, 20])
    known.cpu = [1.0, 1.1, 1.9]
    row = process_rows.row_from_samples(Target("m"), known, {"go_goroutines": MetricRange(start=5, end=7, max=9)}, NONE)
    assert (row["rss"]["value"], row["rss_peak"]["value"]) == (20, 30)
    assert (row["cpu"]["value"], row["cpu_share"]["value"], row["cpu_share_peak"]["value"]) == (0.9, 45, 80)
    assert (row["goroutines"], row["goroutines_peak"]) == (7, 9)


def test_cpu_of_every_life_counts():
    known = made([1, 1, 1, 1])
    known.identities = [(1, "a"), (1, "a"), (2, "b"), (2, "b")]
    known.cpu = [10.0, 11.0, 0.25, 0.5]
    assert process_rows.cpu_use(known)[0] == pytest.approx(1.5)
    known.began_absent = True  # what the first life used before its first sample, it used meanwhile
    assert process_rows.cpu_use(known)[0] == pytest.approx(11.5)


def test_what_was_not_sampled_is_not_told():
    """A laptop that slept: a minute of samples, and one a quarter of an hour later."""
    known = made([30] * 61)
    known.times[-1] = 2000.0
    row = process_rows.row_from_samples(Target("m"), known, {}, (1000.0, None))
    assert row["growth"]["rate"] is None
    assert row["growth"]["why"] == "nothing was sampled for 941 of the 1000 s of steady load"
    assert (row["open_files_growth"], row["rss"]["value"]) == (None, 30)


def test_the_result_does_not_grow_with_time(tmp_path):
    sizes = []
    for hours in (1, 2):
        known = made([30 + (index % 7) for index in range(hours * 3600)])
        row = process_rows.row_from_samples(Target("m"), known, {}, (1000.0, None))
        sizes.append(len(json.dumps(row)))
    assert abs(sizes[1] - sizes[0]) < 40


def test_from_a_page_alone():
    def page(*values):
        return MetricRange(**dict(zip(("start", "end", "max"), values, strict=True)))

    pages = {
        "process_resident_memory_bytes": page(1 << 20, 3 << 20, 5 << 20),
        "process_cpu_seconds_total": page(1.0, 3.5, 3.5),
        "process_open_fds": page(4, 5, 6),
        "process_start_time_seconds": page(100.0, 200.0, 200.0),
    }
    target = Target("10.0.0.1:8080", metrics_url="http://10.0.0.1:9090/metrics")
    row = process_rows.row_from_metrics(target, pages)
    assert (row["rss"]["value"], row["rss_peak"]["value"], row["cpu"]["value"]) == (3, 5, 2.5)
    assert (row["source"], row["restarts"], row["open_files_peak"]) == ("metrics", 1, 6)
    assert "Only the metrics page" in data_gaps.missing_data_notes(target, row)[0]
    assert process_rows.row_from_metrics(target, {}) is None


def test_mapped_files_are_taken_at_the_peak():
    known = made([10, 30, 20])
    known.private = made([9, 12, 1]).private
    assert process_rows.row_from_samples(Target("m"), known, {}, NONE)["mapped_at_peak"]["value"] == 18


@pytest.mark.parametrize(("last", "leaks"), [(254, False), (1000, True)])
def test_the_goroutines_that_stop_a_hybrid_manager_s_containers_are_no_leak(last, leaks):
    known = made([30] * 30)
    pages = {
        name: MetricRange(start=0.0, end=29.0, max=30.0) for name in ("containers", "containers_bytes", "shims_bytes")
    }
    row = process_rows.row_from_samples(Target("m"), known, pages, NONE, {known.times[0]: 45, known.times[9]: last})
    assert ("goroutines" in row["rises"]) == leaks
