# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A refusal, and what it leaves for CI."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.plugin_utils.calls import beginning
from ansible_collections.warren.load.plugins.plugin_utils.report import pending_junit

from .conftest import make_call


def test_a_refusal_warns_if_junit_xml_cannot_record_it(tmp_path, monkeypatch):
    monkeypatch.setattr(beginning, "MISSING", "No junit.xml is written.")
    action = make_call("_fail", {"msg": "The inventory has no hosts."})
    result = action.run(task_vars={pending_junit.REGISTERED: {"path": str(tmp_path / "junit.xml")}})
    assert (result["msg"], result["warnings"]) == ("The inventory has no hosts.", ["No junit.xml is written."])
    assert "warnings" not in action.run(task_vars={})  # a playbook that writes no junit.xml
