# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find settings that are ignored because they were mistyped.

Messages name variables but show no values, which may be secret.
"""

from __future__ import annotations

import re
import typing as t
from collections.abc import Collection, Iterable, Iterator, Mapping
from pathlib import Path

from ...module_utils.text.units import all_of
from ..ansible_glue.ansible_compat import split_args
from ..paths import COLLECTION
from .declarations import ARGUMENTS, PREFIX, SETTINGS, SHORT_NAMES, setting_of
from .values import EMPTY, OWN_VARIABLE, closest, name_hint

_GATES = ("gate", "threshold", "playbook", "runs", "part")
_IF_YOUR_OWN = f"If it is your own variable, {OWN_VARIABLE}"


class SettingsProblem(t.NamedTuple):
    """A problem with the settings. It is fatal if ignoring it would make the playbook do something unintended."""

    text: str
    fatal: bool = False
    needless: tuple[str, ...] = ()  # the variables of -e without which the problem is gone
    setting: str = ""  # the setting that was given a wrong value, or misspelt with its prefix


def wrong_prefixes(variables: Iterable[str], used_settings: Collection[str]) -> Iterator[SettingsProblem]:
    """Report variables with a misspelt prefix, such as warren_laod_services or WARREN_LOAD_SERVICES."""
    for variable in sorted(name for name in variables if not name.startswith(PREFIX)):
        words = _words(variable)
        for prefix_length in (1, 2):
            close_prefix = closest("".join(words[:prefix_length]), ["warrenload"], 0.88)
            if close_prefix and (name := closest("_".join(words[prefix_length:]), SETTINGS, 0.8)):
                hint = name_hint("_".join(words[prefix_length:]))
                yield SettingsProblem(f"There is no variable {variable}: {hint}", name in used_settings, setting=name)
                break


def misspelt_short_names(typed: Iterable[str], *, fatal: bool) -> Iterator[SettingsProblem]:
    """Report typed variables that resemble the short name of a setting, or are another playbook's argument."""
    for variable in sorted(name for name in typed if not setting_of(name) and closest(name, SHORT_NAMES, 0.8)):
        if playbooks := [f"{name}.yml" for name, arguments in ARGUMENTS.items() if variable in arguments]:
            yield SettingsProblem(f"{variable} has no effect: it is for {all_of(playbooks)}.", fatal, (variable,))
        else:
            hint = name_hint(variable, SHORT_NAMES, prefix="")
            yield SettingsProblem(f"There is no variable {variable}: {hint}\n{_IF_YOUR_OWN}", fatal)


def missing_prefixes(
    extra_vars: Mapping[str, object],
    typed: Collection[str],
    current_values: Mapping[str, object],
    used_settings: Collection[str],
    critical: Collection[str],
) -> Iterator[SettingsProblem]:
    """Report -e variables that look like a setting without the prefix `warren_load_`.

    The problem is fatal only for the ``critical`` settings, and only if -e does not give the setting too.
    A variable that is not ``typed`` is the user's own, unless it names the build.
    """
    for variable in sorted(name for name in extra_vars if not (setting_of(name) or name.startswith(PREFIX))):
        bare_name = re.sub(r"^(warren|wl)_", "", "_".join(_words(variable)))
        name = bare_name if bare_name in SETTINGS else closest(bare_name, SETTINGS, 0.83)
        is_meant = not closest(variable, SHORT_NAMES, 0.8) if variable in typed else bare_name == "binary"
        if is_meant and name in used_settings and str(extra_vars[variable]) != str(current_values[name]):
            fatal = name in critical and name not in map(setting_of, extra_vars)
            yield SettingsProblem(f"{variable} is not a setting: {name_hint(bare_name)}\n{_IF_YOUR_OWN}", fatal)


def misspelt_arguments(
    playbook: str, extra_vars: Collection[str], typed: Collection[str], variables: Collection[str]
) -> Iterator[SettingsProblem]:
    """Report likely misspellings of playbook arguments and of the variables of host provisioning roles.

    One that is not ``typed`` may be the user's own, so it gets a warning, and only if it would decide the exit code.
    """
    candidates = [(variable, ARGUMENTS.get(playbook, ()), 0.65) for variable in extra_vars if not setting_of(variable)]
    for defaults in Path(COLLECTION, "roles").glob("*_hosts/defaults/main.yml") if playbook == "hosts-up" else ():
        names = tuple(re.findall(r"^(\w+):", defaults.read_text(encoding="utf-8"), re.MULTILINE))
        candidates += [(name, names, 0.92) for name in variables if name.startswith(defaults.parent.parent.name)]
    for variable, names, cutoff in sorted(candidates):
        if variable not in names and (suggestion := closest(variable.lower().removeprefix(PREFIX), names, cutoff)):
            hides_gate = _hides_gate(variable, suggestion, extra_vars)
            is_shared = variable in extra_vars and variable not in typed and names == ARGUMENTS.get(playbook)
            if not is_shared or (hides_gate and not any(variable in others for others in ARGUMENTS.values())):
                text = f"{variable} has no effect: did you mean {suggestion}?"
                yield SettingsProblem(text, hides_gate and not is_shared)


def _hides_gate(variable: str, suggestion: str, typed: Iterable[str]) -> bool:
    """Return whether ``variable`` is surely a typo for an argument that decides the exit code, and replaces it."""
    bare_name = "".join(_words(variable.removeprefix(PREFIX)))
    return (
        suggestion in _GATES
        and suggestion not in typed
        and bool(closest(bare_name, [suggestion], 0.8) or sorted(bare_name) == sorted(suggestion))
    )


def empty_settings(values: Mapping[str, object], critical: Collection[str]) -> Iterator[SettingsProblem]:
    """Report the settings whose evaluated values are empty, as after a mistake in a shell variable's name.

    An empty list of repairs is the true one for v1.6.0.
    """
    for variable in sorted(name for name, value in values.items() if value in EMPTY and setting_of(name) != "fixed"):
        if setting_of(variable) in critical:
            default = "the simulator" if setting_of(variable) == "binary" else "the default"
            yield SettingsProblem(f"{variable} is empty: give it a value, or leave it out to test {default}.", True)
        else:
            yield SettingsProblem(f"{variable} is empty, which counts as not given.")


def overridden_short_names(extra_vars: Mapping[str, object]) -> Iterator[str]:
    """Yield the short names that -e also gives under their full name, which takes precedence."""
    for variable, full_name in sorted(SHORT_NAMES.items()):
        values = extra_vars.get(variable), extra_vars.get(full_name)
        if not any(value in EMPTY for value in values) and str(values[0]) != str(values[1]):
            yield variable


def dropped_words(options: Iterable[str]) -> Iterator[SettingsProblem]:
    """Report words that Ansible silently drops from -e options, such as `30m` in ``-e "hold=1h 30m"``."""
    for option in (text for text in options if text[:1] not in "@[{"):
        variable = ""
        values: dict[str, list[str]] = {}
        for word in filter(None, map(str.strip, split_args(option))):
            first_part, *other_parts = re.split(r"[:,]", word)
            if "=" in word[1:]:
                variable, _equals, value = word.partition("=")
                values.setdefault(variable, [value])
            elif variable:
                values[variable].append(word)
            elif _names_setting(first_part):
                names = (
                    name if setting_of(name) else PREFIX + name
                    for name in (first_part, *filter(_names_setting, other_parts))
                )
                options_meant = " ".join(f"-e {name}=VALUE" for name in names)
                text = f"-e {first_part} sets nothing: write {options_meant}, without spaces."
                yield SettingsProblem(text, True, setting=setting_of(first_part))
            elif re.fullmatch(r".+\.(ya?ml|json)", word):
                yield SettingsProblem(f"-e {word} sets nothing: to read that file, write -e @{word}.", True)
        for variable, (value, *dropped) in values.items():
            if dropped and setting_of(variable):
                remedy = _remedy_for_space(variable, value, dropped)
                text = f"-e ends the value of {variable} at a space: {remedy}."
                yield SettingsProblem(text, True, setting=setting_of(variable))


def _names_setting(word: str) -> bool:
    return bool(setting_of(word)) or word in SETTINGS


def _remedy_for_space(variable: str, value: str, dropped: list[str]) -> str:
    """Return how to pass the words after a value: as a part of it if they can be one, and otherwise on their own."""
    setting = SETTINGS[setting_of(variable)]
    separate_remedy = "give it one value, each other setting as -e NAME=VALUE, and each file as -e @FILE"
    if any(setting_of(word) or word.startswith("@") for word in dropped):
        return separate_remedy
    if setting.type == "list":
        return "separate its items with commas, without spaces"
    try:
        setting.parse(" ".join([value, *dropped]).strip())
    except ValueError:
        return separate_remedy
    if not value and len(dropped) == 1:
        return "remove the space after ="
    return f'''quote it, as in -e "{variable}='one two'"'''


def _words(variable: str) -> list[str]:
    return re.split(r"[-_. ]+", re.sub(r"(?<=[a-z])(?=[A-Z])", "_", variable).lower().strip("-_"))
