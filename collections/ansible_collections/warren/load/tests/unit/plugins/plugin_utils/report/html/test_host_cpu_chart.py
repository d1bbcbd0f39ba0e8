# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The chart of each host's CPU use."""

from __future__ import annotations

from collections import namedtuple
from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.report.html import charts_processes


@pytest.mark.parametrize("cores", [{"cores": 8}, {"cores": 1.5, "_machine_cores": 8}])
def test_the_busy_time_of_a_machine_is_a_share_of_all_its_cores(monkeypatch, cores):
    monkeypatch.setattr(charts_processes, "_rates", lambda busy: busy)
    monkeypatch.setattr(charts_processes, "_peaks", lambda _run, busy, factor, cap: [min(cap, busy * factor)])
    monkeypatch.setattr(charts_processes, "_chart_by_process", lambda *given, **_layout: given[-1].values())
    metrics = {namedtuple("Process", "host")("a"): {"cpu_busy_s": 2}}
    run = SimpleNamespace(
        document={"environment": {"hosts": [{"name": "a", **cores}]}}, metrics=metrics, bin_centers=[0]
    )
    assert list(charts_processes.host_cpu(run)) == [[25]]
