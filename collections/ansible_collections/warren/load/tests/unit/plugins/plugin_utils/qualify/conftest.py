# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.qualify import machine_needs, parts
from ansible_collections.warren.load.plugins.plugin_utils.settings import power_loss
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster import sandbox_network
from ansible_collections.warren.load.tests.support import qualifications


@pytest.fixture
def plan(tmp_path, monkeypatch):
    """Plans qualify.yml on a machine that lacks nothing."""
    monkeypatch.setattr(parts, "usable_cpus", lambda: 2)
    monkeypatch.setattr(power_loss, "machine_obstacle", lambda: None)
    monkeypatch.setattr(machine_needs, "of_outage", lambda: None)
    monkeypatch.setattr(sandbox_network, "machine_obstacle", lambda: None)
    return lambda *arguments, **options: qualifications.plan(tmp_path, *arguments, **options)
