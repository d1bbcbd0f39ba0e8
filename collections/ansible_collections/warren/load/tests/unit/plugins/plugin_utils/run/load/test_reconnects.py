# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Timing a worker's attempts to reconnect."""

from __future__ import annotations

import bisect
import itertools
import os
import socket

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.timers import LONG_BACK_OFF
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.plugins.plugin_utils.run.load import reconnects


@pytest.fixture
def longest_wait(monkeypatch):
    """Watches a worker that waits so long between its attempts. Each sleep of the watcher takes ``stall`` longer."""

    def watch(waits, begins=0.0, stall=0.0):
        attempts, now = list(itertools.accumulate(waits)), [begins]
        monkeypatch.setattr(reconnects.time, "monotonic", lambda: now[0])

        def sleep(seconds):
            now[0] += seconds + stall

        result = reconnects.time_attempts(lambda: bisect.bisect(attempts, now[0]), sleep)
        assert result.attempts
        return result.longest_wait

    return watch


def back_off(most, jitter=1.0):
    return [jitter * min(1.6**turn, most) for turn in range(200)]


@pytest.mark.parametrize("begins", [0, 30, 60])
@pytest.mark.parametrize("jitter", [0.8, 1.0, 1.2])
@pytest.mark.parametrize("most", [120, 30])
def test_a_growing_wait_is_found(longest_wait, most, jitter, begins):
    assert longest_wait(back_off(most, jitter), begins) >= LONG_BACK_OFF


@pytest.mark.parametrize("stall", [0, 25])
@pytest.mark.parametrize("most", [1, 5, 15])
def test_a_short_wait_is_not_made_long_by_a_busy_controller(longest_wait, most, stall):
    assert longest_wait(back_off(most, 1.2), stall=stall) < LONG_BACK_OFF


@pytest.mark.skipif(not process_table.has_proc(), reason="needs Linux")
def test_the_kernel_counts_a_refused_connection():
    before = process_table.failed_connections(os.getpid())
    with socket.socket() as closed, socket.socket() as client:
        closed.bind(("127.0.0.1", 0))
        assert client.connect_ex(closed.getsockname())
    assert process_table.failed_connections(os.getpid()) > before
