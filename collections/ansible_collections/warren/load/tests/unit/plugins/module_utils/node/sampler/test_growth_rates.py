# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Trends in memory, open files and goroutines."""

from __future__ import annotations

import math
import random
import re

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler import (
    growth_rates,
    resource_sampling,
    series_files,
)

from .conftest import NONE, made


def grown(sizes, **options):
    return growth_rates.memory_growth(made(sizes, **options), (1000.0, None), 90.0)


def noise(seed, count, spread=0.3):
    source = random.Random(seed)
    return [source.gauss(0, spread) for _value in range(count)]


def test_a_leak_is_seen():
    told = grown([30 + 0.2 * index + part for index, part in enumerate(noise(1, 95))])
    assert told["why"] == ""
    assert told["rate"]["low"] > 4
    assert told["rate"]["low"] < 12 < told["rate"]["high"]


def test_what_settles_is_no_leak():
    told = grown([60 - 30 * math.exp(-index / 15) + part for index, part in enumerate(noise(2, 120))])
    assert told["rate"]["high"] < 4


def test_a_window_too_short_says_how_long_it_takes():
    told = grown([30 + index for index in range(20)])
    assert told["rate"] is None
    assert told["needs"] == 90
    assert told["why"] == "the load was steady for only 19 s, and a trend needs 90 s"
    assert (
        growth_rates.memory_growth(made([1] * 200), NONE)["why"]
        == "the load was never steady, because not all containers ran"
    )
    assert growth_rates.memory_growth(made([1] * 200), (1000.0, 1050.0))["rate"] is None


@pytest.mark.slow
@pytest.mark.parametrize(("cycle", "size"), [(120, 12.0), (60, 24.0), (120, 24.0)])
def test_the_saw_tooth_of_a_collector_is_no_growth(cycle, size):
    """Go collects after 120 s at the latest: in 90 s, a third of the steady heaps seemed to grow."""
    source = random.Random(cycle)
    alarms = 0
    for _run in range(40):
        begin, steady = source.randrange(cycle), int(growth_rates.MIN_MEMORY_WINDOW) + 2
        heap = [60 + size * ((begin + at) % cycle) / cycle + part for at, part in enumerate(noise(begin, steady))]
        rate = growth_rates.memory_growth(made(heap), (1000.0, None))["rate"]
        alarms += rate is not None and rate["low"] > 4
    assert alarms == 0
    assert growth_rates.memory_growth(made(heap[:200]), (1000.0, None))["rate"] is None


def test_a_wild_one_takes_longer():
    told = grown([100 + part for part in noise(3, 95, spread=40)])
    assert told["rate"] is None
    assert told["needs"] >= 150
    assert "unevenly" in told["why"]


def test_how_long_it_takes_is_told_for_each_limit():
    """Four times as fine takes 4 to the power of 2/3 as long."""
    told = grown([100 + part for part in noise(3, 400, spread=40)])
    first, second = (float(word) for word in re.findall(r"(\d+) s to detect", told["why"]))
    assert "growth of 4 MB a minute" in told["why"]
    assert second == told["needs"]
    assert second / first == pytest.approx(4 ** (2 / 3), rel=0.1)


def test_numbers_that_keep_growing():
    known = made([30] * 300)
    known.open_files = [15 + index // 20 for index in range(300)]
    told = growth_rates.count_growth(known, known.open_files, (1000.0, None))
    assert told["unit"] == "1/min"
    assert 1 < told["low"] <= told["value"] <= told["high"] < 6
    known.open_files = [15 + index % 2 for index in range(300)]
    assert growth_rates.count_growth(known, known.open_files, (1000.0, None))["high"] <= 0.2
    known.open_files = [15] * 300
    still = growth_rates.count_growth(known, known.open_files, (1000.0, None))
    assert (still["value"], still["low"], still["high"]) == (0, 0, 0)
    # Too short, never steady, and a system that does not tell.
    assert growth_rates.count_growth(known, known.open_files, (1250.0, None)) is None
    assert growth_rates.count_growth(known, known.open_files, (1250.0, None), 40.0) is not None
    assert growth_rates.count_growth(known, known.open_files, NONE) is None
    assert growth_rates.count_growth(known, [None] * 300, (1000.0, None)) is None


def test_goroutines_are_told_when_their_number_changes(tmp_path):
    path = tmp_path / "metrics.csv"
    path.write_text(
        f"{resource_sampling.METRIC_COLUMNS}\n1.0,m,go_goroutines,29\n2.0,m,other,1\n4.0,m,go_goroutines,31\nx"
    )
    changes = series_files.read_metric(str(path), "go_goroutines")
    assert changes == {"m": {1.0: 29, 4.0: 31}}
    assert growth_rates.values_at([0.5, 1.5, 3.5, 4.5, 9.5], changes["m"]) == [None, 29, 29, 31, 31]
    # Until its page was silent.
    path.write_text(f"{path.read_text()[:-1]}6.0,m,go_goroutines,\n8.0,m,go_goroutines,31\n9.0,m,go_goroutines")
    changes = series_files.read_metric(str(path), "go_goroutines")
    assert growth_rates.values_at([4.5, 5.5, 6.5, 8.5, 9.5], changes["m"]) == [31, 31, None, 31, 31]
    assert series_files.read_metrics(str(path))["m"]["go_goroutines"] == {"start": 29, "end": 31, "max": 31}


def test_goroutines_that_leak_until_their_page_is_silent_are_no_plateau():
    known = made([30] * 600)
    changes = {1000.0 + second: 20.0 + second for second in range(0, 240, 5)}
    silent = {**changes, 1240.0: None}
    told = growth_rates.count_growth(known, growth_rates.values_at(known.times, silent), (1000.0, None))
    assert told["low"] > 30  # a minute
    # A number that is not known for most of the time is no plateau either, and one that is is.
    flat = {1000.0: 20.0, 1240.0: None}
    assert growth_rates.count_growth(known, growth_rates.values_at(known.times, flat), (1000.0, None)) is None
    flat = {1000.0: 20.0, 1240.0: None, 1300.0: 20.0}
    assert growth_rates.count_growth(known, growth_rates.values_at(known.times, flat), (1000.0, None))["high"] == 0


def test_growth_is_that_of_the_last_life():
    known = made([10 + index for index in range(200)])
    known.identities = [(1, "a")] * 150 + [(2, "b")] * 50
    assert growth_rates.memory_growth(known, (1000.0, None))["why"].startswith("the load was steady for only 49 s")
