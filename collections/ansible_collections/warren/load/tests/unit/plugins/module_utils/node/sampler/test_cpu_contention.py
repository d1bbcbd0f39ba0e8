# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a manager waited for a CPU."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler import (
    cpu_contention,
)

from .conftest import NONE, made


@pytest.mark.parametrize(
    ("own", "busy", "window", "expected"),
    [
        (0.5, 2.0, NONE, 600.0),  # three quarters of the CPU time went to others
        (2.0, 2.0, NONE, 0.0),  # Warren itself keeps its host busy
        (0.5, 2.0, (1010.0, None), 600.0),
        (0.5, 2.0, (2000.0, None), None),  # nobody looked then
    ],
)
def test_waiting_for_a_cpu_that_others_use(own, busy, window, expected):
    manager = made([1] * 31)
    manager.cpu = [own * index for index in range(31)]
    times = manager.times[::5]
    waited = {now: 0.8 * (now - 1000) for now in times}
    used = {now: 7.0 + busy * (now - 1000) for now in times}
    assert cpu_contention.contention_wait_rate(waited, used, [manager], window) == pytest.approx(expected)
