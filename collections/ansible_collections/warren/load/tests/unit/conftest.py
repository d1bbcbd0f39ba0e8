# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings for all unit tests."""

from __future__ import annotations

import gc
from collections.abc import Iterator

import hypothesis
import pytest

from ansible_collections.warren.load.plugins.module_utils.node.system import reservations
from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import shell
from ansible_collections.warren.load.plugins.plugin_utils.settings import follow_up

hypothesis.settings.register_profile("seeded", deadline=None, derandomize=True)
hypothesis.settings.load_profile("seeded")

# Each worker keeps all tests and their imports in memory. At the default threshold, it scans them far too often.
gc.set_threshold(50_000)


@pytest.fixture(autouse=True)
def _no_earlier_task():
    """Ansible forks for each task, so that none sees the cluster of an earlier one."""
    follow_up._selected_by_play.clear()


@pytest.fixture(autouse=True)
def _no_lasting_reservation() -> Iterator[None]:
    """This process outlives a playbook, and would keep ports and ranges from the others."""
    yield
    for held in reservations._sockets.values():
        while held:
            held.pop().close()


@pytest.fixture
def plain_shell(monkeypatch):
    """Format commands for an ordinary user who has Ansible on PATH, however the tests were started."""
    monkeypatch.setenv(shell.INHERITED, "{}")
