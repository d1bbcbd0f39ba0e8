# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Packaging the simulator on the controller."""

from __future__ import annotations

import functools

from ansible_collections.warren.load.plugins.plugin_utils.deploy import simulator_archive

from .conftest import make_call


def test_an_incomplete_collection_is_one_sentence(tmp_path, monkeypatch):
    monkeypatch.setattr(simulator_archive, "build", functools.partial(simulator_archive.build, tmp_path))
    result = make_call("_simulator_archive", {"dest": str(tmp_path / "simulator.pyz")}).run(task_vars={})
    assert result["failed"]
    assert result["msg"].startswith("The simulator's sources cannot be read (")
    assert result["msg"].endswith(".py'): install the collection again.")
