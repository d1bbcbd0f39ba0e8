# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read one setting."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _setting
short_description: (internal) Read a setting, with the value that the whole run sees
description: Internal.
options:
  _terms:
    description: The names of the settings, without C(warren_load_).
    type: list
    elements: str
    required: true
  or_default:
    description: Whether a setting that is not given has its declared default. Otherwise it is an empty string.
    type: bool
    default: false
"""

import functools

from ansible.plugins.lookup import LookupBase

from ..plugin_utils.ansible_glue.variables import Variables
from ..plugin_utils.settings import evaluation
from ..plugin_utils.settings.clean_ups import CleanUp
from ..plugin_utils.settings.declarations import PREFIX, SETTINGS


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Variables | None = None, **kwargs: object) -> list[object]:
        scope = variables or {}
        values, names = evaluation.Values.of(scope), [PREFIX + term for term in terms]
        clean_up = CleanUp.of(scope, self._templar.template)

        def find(name: str) -> object:
            read = functools.partial(values.get, name, scope, self._templar.template)
            return read() if name in scope and (not clean_up or clean_up.sees(name, read)) else None

        found = map(find, names)
        unset = [SETTINGS[term].default if kwargs.get("or_default") else "" for term in terms]
        return [default if value in (None, "") else value for value, default in zip(found, unset, strict=True)]
