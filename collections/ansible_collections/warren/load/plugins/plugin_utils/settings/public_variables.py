# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Collect and template a host's `warren_load_*` variables, and track which of them were given with -e."""

from __future__ import annotations

import functools
import typing as t

from ansible import constants
from ansible.errors import AnsibleError
from ansible.template import Templar

from ...module_utils.text import untrusted
from ..ansible_glue.ansible_compat import DataLoader, load_extra_vars, raw_host_vars, unless_omitted
from ..ansible_glue.variables import Variables, magic_variables
from . import evaluation
from .clean_ups import CleanUp
from .declarations import AB_ARGUMENTS, LATENCY_PLAN, PREFIX, SHORT_NAMES, VARIABLES
from .values import EMPTY, Public

_LATENCY_PLAN = {PREFIX + name for name in LATENCY_PLAN}
SERIES_ARGUMENTS = (*AB_ARGUMENTS, "part")
BUILD = ("binary", "binary_sha256")
type _Source = tuple[str, Variables, t.Callable[[object], object]]  # a variable, its scope, and how to template it
PYTHON = "ansible_python_interpreter"
# Ansible options that break a run and that a play cannot override, as (constant name, ansible.cfg key, reason).
INCOMPATIBLE_OPTIONS = (
    ("DEFAULT_PRIVATE_ROLE_VARS", "private_role_vars", "the roles of a load test share variables"),
    ("TASK_TIMEOUT", "task_timeout", "a task timeout could interrupt a phase or the cleanup"),
)


def extra_variables(loader: DataLoader, variables: Variables) -> dict[str, object]:
    """Return the variables given with -e. During a series, the arguments of its playbook are excluded."""
    excluded = SERIES_ARGUMENTS if "load_series" in variables else ()
    return {name: value for name, value in load_extra_vars(loader).items() if name not in excluded}


def public_variables(
    templar: Templar,
    loader: DataLoader,
    variables: Variables,
    defaults: Variables | None = None,
    changes: Variables | None = None,
) -> Public:
    """Return the `warren_load_*` settings among a host's variables.

    The variables override the scenario's ``defaults``, and a step's ``changes`` override both. The keys of ``defaults``
    and ``changes`` have no `warren_load_` prefix.
    """
    extra_vars = extra_variables(loader, variables)
    user_values, template_errors = {}, []
    evaluated = evaluation.Values.of(variables)
    names = evaluation.setting_names(variables, extra_vars)
    if clean_up := CleanUp.of(variables, templar.template):
        read = functools.partial(evaluated.get, scope=variables, template=templar.template)
        names = [name for name in names if clean_up.sees(name, functools.partial(read, name))]
        extra_vars = {name: extra_vars[name] for name in names if name in extra_vars}
    sources = {name: (name, variables, templar.template) for name in names}
    for name, source in (sources | ({} if clean_up else _sources_of_build(variables, templar))).items():
        try:
            user_values[name] = evaluated.get(*source)
        except AnsibleError as error:
            reason = untrusted.sanitise_line(error.message).rstrip(".")
            template_errors.append(f"{name} cannot be resolved ({reason}): correct its value, or leave it out.")
    layers = [
        {f"warren_load_{name}": value for name, value in (defaults or {}).items()},
        user_values,
        {f"warren_load_{name}": value for name, value in (changes or {}).items()},
    ]
    values: dict[str, object] = {}
    for layer in layers:
        replaced_names = _LATENCY_PLAN if _LATENCY_PLAN & layer.keys() else ()
        values = {name: value for name, value in values.items() if name not in replaced_names} | layer
    public = Public(
        values, VARIABLES, frozenset(name for name in extra_vars if SHORT_NAMES.get(name) not in layers[-1])
    )
    public.errors += template_errors
    public.scenario_defaults = layers[0].keys() - {SHORT_NAMES.get(name, name) for name in user_values}
    python, own_python = extra_vars.get(PYTHON), variables.get("ansible_playbook_python")
    if python is not None and unless_omitted(templar.template, python, own_python) != own_python:
        public.errors.append(
            f"{PYTHON} is given on the command line, so it overrides Python for every task on every host, but the "
            "load engine needs its own Python: leave it out, or set it in the inventory for the hosts that need it."
        )
    public.errors.extend(
        f"Ansible's setting {setting} is {value}, but {why}: remove the setting (ANSIBLE_{setting.upper()} in the "
        "environment)."
        for option, setting, why in INCOMPATIBLE_OPTIONS
        if (value := constants.config.get_config_value(option))
    )
    return public


def _sources_of_build(variables: Variables, templar: Templar) -> dict[str, _Source]:
    """Return where a host finds the build, if not in its own settings.

    The series ab.yml plans with its base. A host without a build has that of the first manager.
    """
    if variables.get("load_series") == "ab":
        scope = {"base_binary": "", "base_binary_sha256": "", **variables}
        return {PREFIX + name: (f"base_{name}", scope, templar.template) for name in BUILD}
    magic = magic_variables(variables)
    if PREFIX + "binary" in variables or not (magic.get("hostvars") and magic.get("groups", {}).get("managers")):
        return {}
    raw, template = raw_host_vars(magic["hostvars"], magic["groups"]["managers"][0])
    names = (PREFIX + name for name in BUILD if PREFIX + "binary" in raw)
    return {name: (name, raw, template) for name in names if name in raw and name not in variables}


def host_settings(
    raw: Variables, template: t.Callable[[object], object], evaluated: evaluation.Values | None = None
) -> dict[str, object]:
    """Return a host's non-empty `warren_load_*` variables, templated and without the prefix."""
    settings, evaluated = {}, evaluated or evaluation.Values({})
    for name in (name for name in raw if name.startswith(PREFIX)):
        try:
            settings[name.removeprefix(PREFIX)] = evaluated.get(name, raw, template)
        except AnsibleError:
            continue  # skip a value that cannot be templated yet: it may need facts from a later play
    return {name: value for name, value in settings.items() if value not in EMPTY}
