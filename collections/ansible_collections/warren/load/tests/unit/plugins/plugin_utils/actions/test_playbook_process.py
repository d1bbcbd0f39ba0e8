# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Signals that reach a worker while it handles an exception."""

from __future__ import annotations

import signal

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.actions.playbook_process import Ended, raise_on_signals


def is_ended_while_handling(error):
    try:
        raise error
    except OSError:
        try:
            signal.raise_signal(signal.SIGTERM)
        except Ended:
            return True
    return False


def test_a_signal_ends_a_worker_that_is_handling_an_error():
    with raise_on_signals():
        assert is_ended_while_handling(OSError())


def test_a_second_signal_does_not_interrupt_a_cleanup_that_is_handling_an_error():
    with raise_on_signals():
        try:
            signal.raise_signal(signal.SIGINT)
        except Ended:
            assert not is_ended_while_handling(OSError())
        else:
            pytest.fail("The first signal was ignored.")
