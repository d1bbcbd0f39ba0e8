# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which settings a clean-up sees.

Only a setting that says what to remove can stop a clean-up. Any other counts as not given if the clean-up does not use
it, or if its value is wrong. Every play of a clean-up names it in the variable `settings_playbook`.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Callable

from ansible.errors import AnsibleError

from ..ansible_glue.variables import Variables
from .declarations import PREFIX, SETTINGS, setting_of
from .evaluation import Values
from .unused import USED
from .values import Public, meant_setting

_NAMING_A_CLUSTER = frozenset({"provider", "cluster", "sandbox", "endpoint", "state_dir"})
_SELECTORS = {
    "cleanup": _NAMING_A_CLUSTER | {"api_address", "orphans"},
    "cluster-down": _NAMING_A_CLUSTER | {"wipe"},
    "hosts-down": frozenset({"provider", "cluster"}),
}
# A sandbox has recorded how it was started, so it needs no setting that describes its nodes.
_USED_FOR_A_SANDBOX = frozenset({"confirm", "cleanup_deadline", "wheels", "api_address"})
ONLY_SELECTORS = "_load_only_selectors"  # a variable: a clean-up sees only the settings that say what to remove


@dataclasses.dataclass(frozen=True)
class CleanUp:
    """``selectors`` are the settings that say what to remove, and ``used`` the others that the clean-up reads."""

    selectors: frozenset[str]
    used: frozenset[str]

    @classmethod
    def of(cls, variables: Variables, template: Callable[[object], object]) -> CleanUp | None:
        """Return the clean-up to which a task belongs, or None."""
        playbook = str(variables.get("settings_playbook"))
        if playbook not in _SELECTORS:
            return None
        public = Public({PREFIX + name: _value(PREFIX + name, variables, template) for name in _NAMING_A_CLUSTER})
        selectors, used = _SELECTORS[playbook], frozenset(USED[playbook])
        if playbook == "hosts-down":
            used |= _NAMING_A_CLUSTER  # to find the client certificate of the hosts' cluster
        elif public.get("sandbox") and not public.get("endpoint"):
            selectors, used = selectors | {"netns_directory"}, used & _USED_FOR_A_SANDBOX
        if public.get("provider") == "netns":
            selectors |= {"netns_name", "netns_directory"}
        return cls(selectors, frozenset() if ONLY_SELECTORS in variables else used - selectors)

    def selects(self, variable: str) -> bool:
        """Return whether a variable is a setting that says what to remove, or misspells one with its prefix."""
        return meant_setting(variable) in self.selectors

    def sees(self, variable: str, read: Callable[[], object]) -> bool:
        """Return whether a variable counts. ``read`` evaluates it, and is called only if the clean-up uses it."""
        if (name := setting_of(variable)) not in self.used:
            return self.selects(variable)
        try:
            SETTINGS[name].parse(read())
        except AnsibleError, ValueError:
            return False
        return True


def _value(name: str, variables: Variables, template: Callable[[object], object]) -> object:
    try:
        return Values.of(variables).get(name, variables, template) if name in variables else None
    except AnsibleError:
        return None
