# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings, as roles/cluster/files/settings.yml declares them."""

from __future__ import annotations

import math
import typing as t
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

import yaml
from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.text.units import duration_seconds
from ..paths import COLLECTION

PREFIX = "warren_load_"
AB_ARGUMENTS = (
    *(f"{side}_binary{suffix}" for side in ("base", "new") for suffix in ("", "_sha256")),
    *("runs", "threshold", "playbook"),
)
# The variables that a playbook takes without the prefix, and that are not settings.
ARGUMENTS = {
    "report": ("run",),
    "compare": ("base", "new", "threshold"),
    "history": ("gate", "accept"),
    "ab": AB_ARGUMENTS,
    "qualify": ("part",),
    "repeat": ("runs", "playbook"),
    "profile-view": ("file", "view", "function", "base", "diff_base", "sample_type", "rows"),
}
# The settings that size the latency test. Any two of them determine the third.
LATENCY_PLAN = ("latency_calls", "latency_rate", "latency_seconds")
NUMERIC = ("integer", "number", "duration")
MAX_CHARACTERS = 4096  # of a text, or of an entry of a list
MAX_ENTRIES = 1000
SMALLEST = 1e-6  # of the numbers above 0, so that a quotient stays finite
UNITS = {"milliseconds": 0.001, "seconds": 1.0, "hours": 3600.0}

Kind = t.Literal["text", "boolean", "integer", "number", "duration", "list"]
Scope = t.Literal["cluster", "node", "host", "new_hosts"]


@dataclass(frozen=True)
class Setting:
    """The declaration of one setting. The head of settings.yml explains the fields."""

    section: str
    description: str
    type: Kind = "text"
    choices: Sequence[str] = ()
    unit: str = ""  # it applies to input without a unit, and to the parsed value
    minimum: float = 0
    maximum: float = 0
    default: object = None
    short: str = ""
    scope: Scope = "cluster"
    incidental: bool = False
    ansible_type: str = ""
    plugin_options: Sequence[str] = ()

    def parse(self, value: object) -> str | bool | float | list[str]:
        """Convert ``value`` to the setting's type. If it is invalid, raise a ValueError that says how to fix it."""
        text = as_text(value)
        if self.type == "list":
            words = value if isinstance(value, list) else text.split(",")
            if len(words) > MAX_ENTRIES:
                raise ValueError(f"give at most {MAX_ENTRIES} entries")
            return [_short(as_text(word).strip()) for word in words]
        if self.type == "boolean":
            try:
                return boolean(text)
            except TypeError:
                raise ValueError("use true or false") from None
        if self.type == "duration":
            return self._parse_duration(text)
        if self.type in ("integer", "number"):
            return self._parse_number(text)
        if self.choices and text not in self.choices:
            raise ValueError(f"choose one of {', '.join(self.choices)}")
        return _short(text)

    @property
    def limit(self) -> str:
        """The maximum of a numeric setting, as messages and the manual give it."""
        return self._longest() if self.unit else f"{self.maximum:.10g}"

    def _longest(self) -> str:
        days, rest = divmod(self.maximum * UNITS[self.unit], 24 * UNITS["hours"])
        return self._format_duration(self.maximum) if rest else f"{days:.0f} days"

    def _parse_duration(self, text: str) -> float:
        unit = UNITS[self.unit]
        seconds = duration_seconds(text, unit)
        if self.minimum * unit <= seconds <= self.maximum * unit:
            return seconds / unit
        minimum_text = self._format_duration(self.minimum) if self.minimum else "0"
        plain_example = "90" if self.unit == "seconds" else f"90 ({self.unit})"
        examples = f"{plain_example}, 15m or 1h30m" if self.maximum * unit > 3600 else f"{plain_example} or 30s"
        raise ValueError(f"give a time from {minimum_text} to {self.limit}, such as {examples}")

    def _format_duration(self, value: float) -> str:
        return f"{value:.10g} {self.unit.removesuffix('s') if value == 1 else self.unit}"

    def _parse_number(self, text: str) -> float:
        is_integer = self.type == "integer"
        try:
            number = float(text)
        except ValueError:
            number = math.nan
        if 0 < number < SMALLEST and not (is_integer or self.minimum):
            raise ValueError(f"it must be 0, or {SMALLEST:f} to {self.limit}")
        if self.minimum <= number <= self.maximum and (number.is_integer() or not is_integer):
            return int(number) if is_integer else number
        raise ValueError(
            f"it must be {'a whole number' if is_integer else 'a number'}, {self.minimum:g} to {self.limit}"
        )


def _short(text: str) -> str:
    if len(text) > MAX_CHARACTERS:
        raise ValueError(f"give at most {MAX_CHARACTERS} characters")
    return text


def as_text(value: object) -> str:
    """Return ``value`` as a string. An integer over Python's limit of 4300 digits is written in hexadecimal."""
    try:
        return str(value)
    except ValueError:
        return hex(value) if isinstance(value, int) else f"<{type(value).__name__}>"  # one that holds such an integer


def read(text: str) -> dict[str, Setting]:
    """Return the settings that a text in the format of settings.yml declares, by name, in file order."""
    sections = yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    return {name: Setting(title, **fields) for title, section in sections.items() for name, fields in section.items()}


def setting_of(variable: str) -> str:
    """Return the unprefixed name of the setting that ``variable`` sets, or "" if it sets none. Accepts short names."""
    variable = SHORT_NAMES.get(variable, variable)
    return variable.removeprefix(PREFIX) if variable in VARIABLES else ""


def in_sections(*titles: str) -> frozenset[str]:
    return frozenset(name for name, setting in SETTINGS.items() if setting.section in titles)


def _in_scopes(*scopes: Scope) -> frozenset[str]:
    return frozenset(name for name, setting in SETTINGS.items() if setting.scope in scopes)


SETTINGS = read(Path(COLLECTION, "roles/cluster/files/settings.yml").read_text(encoding="utf-8"))
VARIABLES = frozenset(PREFIX + name for name in SETTINGS)
SHORT_NAMES = {setting.short: PREFIX + name for name, setting in SETTINGS.items() if setting.short}
HOST_CREATION = _in_scopes("new_hosts")
PER_HOST = _in_scopes("host")
PER_NODE = _in_scopes("host", "node")
# Hosts may need different builds, but only the generator's `binary` says whether the playbooks start the cluster.
PER_NODE_SETTINGS = PER_NODE - {"binary"}
