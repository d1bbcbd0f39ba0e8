# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse the values of the settings according to their declarations."""

from __future__ import annotations

import dataclasses
import difflib
import typing as t

from ...module_utils.text.spelling import correction
from ..ansible_glue import command_line, shell
from .declarations import ARGUMENTS, PREFIX, SETTINGS, SHORT_NAMES, as_text, setting_of
from .declared import BoolName, FloatName, IntName, ListName, OptionalFloatName, OptionalIntName, TextName

EMPTY = (None, "", "None")
OWN_VARIABLE = "set it in the inventory instead."
MAX_SHOWN_LENGTH = 100  # maximum characters of a value in a message
# Factories for the empty value of an unset setting without a default, by type. Other types get None.
UNSET = {"boolean": bool, "list": list, "text": str}


class Public:
    """Typed access to the public `warren_load_*` settings in a set of variables.

    Methods take setting names without the prefix. An invalid value is recorded in `errors` and treated as unset.
    If ``known`` is given, any `warren_load_*` variable that is not in it is also an error.
    ``extra_var_names`` lists the variables that were given with -e.
    """

    def __init__(
        self, values: t.Mapping[str, object], known: t.Collection[str] = (), extra_var_names: t.Collection[str] = ()
    ) -> None:
        self._values = {name: value for name, value in values.items() if value not in EMPTY}
        self._short_names: dict[str, str] = {}  # by the setting to which each gave its value
        # Accept short names only from -e, because unrelated group variables may be called `services` or `profile`.
        for short_name, name in SHORT_NAMES.items():
            if (
                short_name in extra_var_names
                and short_name in self._values
                and not (name in extra_var_names and name in self._values)
            ):
                self._values[name], self._short_names[name] = self._values[short_name], short_name
        self.scenario_defaults: t.Collection[str] = ()  # the variables that only a scenario sets
        self.misspellings = list(_misspelling_errors(values, known)) if known else []
        self.errors: list[str] = list(self.misspellings)

    def given(self, name: str) -> object:
        """Return a setting's unparsed value, or None if it is missing or empty."""
        return self._values.get(PREFIX + name)

    def is_from_user(self, name: str) -> bool:
        """Return whether a setting has a value that is not a scenario's default."""
        return self.given(name) is not None and PREFIX + name not in self.scenario_defaults

    @t.overload
    def get(self, name: BoolName, default: bool | None = None) -> bool: ...
    @t.overload
    def get(self, name: TextName, default: str | None = None) -> str: ...
    @t.overload
    def get(self, name: ListName) -> list[str]: ...

    @t.overload
    def get[Default](
        self, name: IntName, default: Default | None = None, *, maximum: float | None = None
    ) -> int | Default: ...
    @t.overload
    def get(self, name: OptionalIntName) -> int | None: ...
    @t.overload
    def get[Default](self, name: OptionalIntName, default: Default) -> int | Default: ...
    @t.overload
    def get[Default](self, name: FloatName, default: Default | None = None) -> float | Default: ...
    @t.overload
    def get(self, name: OptionalFloatName) -> float | None: ...
    @t.overload
    def get[Default](self, name: OptionalFloatName, default: Default) -> float | Default: ...
    @t.overload
    def get(self, name: str, default: object = None) -> object: ...

    def get(self, name: str, default: object = None, *, maximum: float | None = None) -> object:
        """Return a setting's value in its declared type. ``default`` and ``maximum`` override the declared ones."""
        setting, value = SETTINGS[name], self.given(name)
        if value is not None:
            try:
                return (setting if maximum is None else dataclasses.replace(setting, maximum=maximum)).parse(value)
            except ValueError as error:
                self.record_invalid(name, value, str(error))
        default = setting.default if default is None else default
        if default is None:
            return UNSET[setting.type]() if setting.type in UNSET else None
        return setting.parse(default) if setting.type == "list" else default

    def record_invalid(self, name: str, value: object, remedy: str) -> None:
        """Record an error that quotes the setting's invalid value and says how to fix it."""
        short_name = self._short_names.get(PREFIX + name)
        may_be_own = short_name and short_name not in command_line.typed_names()
        hint = f" If {short_name} is your own variable, {OWN_VARIABLE}" if may_be_own else ""
        self.errors.append(f"{PREFIX}{name} is {truncated_text(value)!r}: {remedy}.{hint}")


def truncated_text(value: object) -> str:
    """Return ``value`` as text for a message, truncated if it is long."""
    text = as_text(value)
    return text if len(text) <= MAX_SHOWN_LENGTH else f"{text[:MAX_SHOWN_LENGTH]}…"


def closest(name: str, names: t.Iterable[str], cutoff: float) -> str:
    """Return the entry of ``names`` that is most similar to ``name``, or "" if none is similar enough."""
    return next(iter(difflib.get_close_matches(name, names, 1, cutoff)), "")


def meant_setting(variable: str) -> str:
    """Return the setting that a variable sets, or that it misspells with its prefix, or else ""."""
    if setting_of(variable) or not variable.startswith(PREFIX):
        return setting_of(variable)
    return correction(variable.removeprefix(PREFIX).lower(), SETTINGS, 0.7)


def name_hint(name: str, names: t.Iterable[str] = SETTINGS.keys(), prefix: str = PREFIX) -> str:
    """Return the setting that an unprefixed name misspells, as a question, or else how to list the settings."""
    is_argument = any(name in arguments for arguments in ARGUMENTS.values())
    if not is_argument and (suggestion := correction(name, names, 0.7)):
        return f"did you mean {prefix}{suggestion}?"
    return f"this command lists all of them: {shell.ansible('doc', '-t', 'role', 'warren.load.cluster')}"


def _misspelling_errors(values: t.Iterable[str], known_names: t.Collection[str]) -> t.Iterator[str]:
    """Yield an error for each unknown `warren_load_*` variable."""
    for name in sorted(name for name in values if name.startswith(PREFIX) and name not in known_names):
        # Compare the names without `warren_load_`, because the shared prefix would make all names look similar.
        yield f"There is no variable {name}: {name_hint(name.removeprefix(PREFIX).lower())}"
