# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.actions.delegation import action_of


@pytest.mark.parametrize(("arguments", "name"), [({"call": "_join"}, "_join"), ({}, "_call")])
def test_a_call_is_named_after_its_module_if_it_has_one(arguments, name):
    assert action_of(SimpleNamespace(action="warren.load._call", args=arguments)) == f"warren.load.{name}"
