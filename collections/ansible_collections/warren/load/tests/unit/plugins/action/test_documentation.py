# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The documentation of a module says what its action plugin takes."""

from __future__ import annotations

import importlib

import pytest
import yaml

PLUGINS = "ansible_collections.warren.load.plugins"
KEPT = ("type", "required", "default", "choices", "elements")


@pytest.mark.parametrize(
    "name", ["beforehand", "companion", "compare", "new_run", "plan", "profile_view", "render", "report"]
)
def test_the_documentation_says_what_is_taken(name):
    documented = yaml.safe_load(importlib.import_module(f"{PLUGINS}.modules.{name}").DOCUMENTATION)["options"]
    options = {name: {key: option[key] for key in KEPT if key in option} for name, option in documented.items()}
    assert options == importlib.import_module(f"{PLUGINS}.action.{name}").SPEC
