# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Controller actions take the options that their modules document."""

from __future__ import annotations

import importlib

import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ansible_collections.warren.load.plugins.module_utils.judge.rows import MARKS
from ansible_collections.warren.load.plugins.plugin_utils.profiles.profile_views import VIEWS


def spec(name):
    return importlib.import_module(f"ansible_collections.warren.load.plugins.action.{name}").ActionModule.spec


@pytest.mark.parametrize(
    ("action", "option", "known"),
    [
        ("report", "marks", MARKS),
        ("profile_view", "view", VIEWS),
    ],
)
def test_the_documented_choices_are_those_that_the_code_knows(action, option, known):
    assert spec(action)[option]["choices"] == list(known)


def test_documented_defaults_are_applied():
    result = ArgumentSpecValidator(spec("_series")).validate({})
    assert result.error_messages == ["missing required arguments: kind"]
    assert result.validated_parameters["check_only"] is False
