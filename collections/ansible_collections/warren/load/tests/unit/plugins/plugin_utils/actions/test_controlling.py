# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The base class of actions that work on the controller."""

from __future__ import annotations

from unittest.mock import Mock

from ansible_collections.warren.load.plugins.plugin_utils.actions.controlling import ControllerAction


def test_an_action_that_does_not_define_act_is_reported_as_a_bug(monkeypatch, tmp_path):
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    action = ControllerAction(Mock(args={}, async_val=0), Mock(), Mock(), Mock(), Mock())
    result = action.run()
    assert result["failed"]
    assert result["msg"].startswith("warren.load has a bug")
    assert "NotImplementedError" in result["msg"]
