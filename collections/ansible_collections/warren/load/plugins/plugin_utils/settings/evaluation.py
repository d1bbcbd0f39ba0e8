# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluate the templates of the settings once for a run or series.

Ansible evaluates a template wherever it is used, and each task has a process of its own. So the call `_evaluate`
evaluates the settings at the start, and its registered result keeps their values in memory. A setting of the whole
cluster has one value, which is the generator's. A host's own setting has one for each host.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import hashlib
import json
import time
import typing as t
from collections.abc import Callable, Iterable, Iterator, Mapping

from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.template import Templar, trust_as_template

from ..ansible_glue import ansible_compat
from ..ansible_glue.variables import (
    EVALUATED,
    Variables,
    controller_of,
    generator_of,
    magic_variables,
    represented_host,
)
from .declarations import PER_HOST, PER_NODE, PREFIX, SHORT_NAMES
from .values import EMPTY

OF_SERIES = "_load_evaluated_by_series"  # in a run of a series, a fact of the controller
_WHOLE_CLUSTER = ""
_SANDBOX = f"{PREFIX}sandbox"


class _Result(t.TypedDict, total=False):
    settings: dict[str, object]
    time: int


@dataclasses.dataclass(frozen=True)
class Values:
    """The values of the settings' templates. A value counts only while its setting has the same template."""

    by_key: dict[str, object]

    @classmethod
    def of(cls, variables: Variables) -> Values:
        """Return the newest values that the playbook has registered."""
        hostvars = magic_variables(variables).get("hostvars") or {}
        hosts = (controller_of(variables), generator_of(variables))
        facts = [ansible_compat.set_facts_of(hostvars, host) for host in hosts]
        results = [t.cast(_Result, scope.get(EVALUATED, {})) for scope in (variables, *facts)]
        newest = max(results, key=lambda result: result.get("time", 0))
        return cls(dict(newest["settings"])) if "settings" in newest else cls.of_series(variables)

    @classmethod
    def of_series(cls, variables: Variables) -> Values:
        """Return the values with which a run begins: those of its series, if it has one."""
        facts = ansible_compat.set_facts_of(magic_variables(variables).get("hostvars") or {}, controller_of(variables))
        return cls(dict(t.cast(Mapping[str, object], facts.get(OF_SERIES, {}))))

    def as_result(self) -> _Result:
        return {"settings": self.by_key, "time": time.monotonic_ns()}

    def key_for(self, name: str, scope: Variables) -> str | None:
        """Return the key of the value that a setting has among a host's untemplated variables, or None."""
        owners = (represented_host(scope), _WHOLE_CLUSTER) if self.by_key else ()
        return next((key for key in (_key(owner, name, scope) for owner in owners) if key in self.by_key), None)

    def get(self, name: str, scope: Variables, template: Callable[[object], object]) -> object:
        """Return a setting's value, or "" if it is omitted. Raises AnsibleError if its template fails."""
        if key := self.key_for(name, scope):
            return self.by_key[key]
        return ansible_compat.unless_omitted(template, scope[name], "")

    def of_cluster(self, scope: Variables) -> dict[str, object]:
        """Return the values that the whole cluster has for the templates in ``scope``."""
        keys = {
            name: _key(_WHOLE_CLUSTER, name, scope) for name in scope if name.startswith(PREFIX) or name in SHORT_NAMES
        }
        return {name: self.by_key[key] for name, key in keys.items() if key in self.by_key}


def source_of(value: object) -> str:
    """Return an untemplated value as text to compare. Comparing the value itself would need the key of its vault."""
    return json.dumps(value, skipkeys=True, default=lambda item: ansible_compat.ciphertext_of(item) or str(item))


def _key(owner: str, name: str, scope: Variables) -> str:
    return f"{owner} {name} {hashlib.sha256(source_of(scope[name]).encode()).hexdigest()}"


def setting_names(scope: Variables, extra_vars: Variables) -> list[str]:
    """Return the variables that are settings. A short name counts only with -e, because an inventory may use it too."""
    return [name for name in scope if name.startswith(PREFIX) or (name in SHORT_NAMES and name in extra_vars)]


def evaluate(values: Values, scopes: Iterable[Variables], templar: Templar, extra_vars: Variables) -> None:
    """Add the values that are missing. ``scopes`` has the untemplated variables of each host, the generator's first."""
    evaluation = _Evaluation(values, templar, extra_vars)
    evaluation.in_play = {str(scope["inventory_hostname"]): _Evaluator(evaluation, scope) for scope in scopes}
    for evaluator in evaluation.in_play.values():
        evaluator.evaluate_all()


@dataclasses.dataclass
class _Evaluation:
    """What the evaluators share. A host has two, because `hostvars` lacks the variables of the play."""

    values: Values
    templar: Templar
    extra_vars: Variables
    in_play: dict[str, _Evaluator] = dataclasses.field(default_factory=dict)
    in_hostvars: dict[str, _Evaluator] = dataclasses.field(default_factory=dict)

    @property
    def hostvars(self) -> Mapping[str, Variables]:
        return magic_variables(self.templar.available_variables)["hostvars"]

    def variables_of(self, host: str) -> Variables:
        """Return what a template gets as ``hostvars[host]``."""
        if host not in self.in_hostvars:
            self.in_hostvars[host] = _Evaluator(self, ansible_compat.raw_host_vars(self.hostvars, host)[0])
        evaluator = self.in_hostvars[host]

        def read(name: str) -> object:
            try:
                return evaluator.read(name)
            except AnsibleError:
                return self.hostvars[host][name]  # Ansible's own mark for what is undefined, which `default` replaces

        return _View(evaluator.scope, read)


class _View(Variables):
    """A mapping with the keys of another one, whose values are computed when they are read."""

    def __init__(self, original: Variables, read: Callable[[str], object]) -> None:
        self._original, self._read = original, read

    def __getitem__(self, key: str) -> object:
        if key not in self:
            raise KeyError(key)
        return self._read(key)

    def __contains__(self, key: object) -> bool:
        return key in self._original

    def __iter__(self) -> Iterator[str]:
        return iter(self._original)

    def __len__(self) -> int:
        return len(self._original)


class _Evaluator:
    """Evaluates the templated settings of one host, each when it is first read, by us or by another template."""

    def __init__(self, evaluation: _Evaluation, scope: Variables) -> None:
        self._evaluation, self._values, self.scope = evaluation, evaluation.values, scope
        self._host, extra_vars = str(scope["inventory_hostname"]), evaluation.extra_vars
        names = filter(str.isidentifier, setting_names(scope, extra_vars))
        self._templated = [name for name in names if is_template(evaluation.templar, scope[name])]
        self._short_names = {
            name: short for short, name in SHORT_NAMES.items() if short in extra_vars and name not in extra_vars
        }
        self._started: set[str] = set()

    @functools.cached_property
    def _stand_ins(self) -> Variables:
        """What a template gets in place of the variables through which it could evaluate a setting again."""
        # If a setting has no value, Ansible evaluates its template itself, and reports a loop or applies a default.
        stand_in = "{{ _load_get(_load_find('NAME')) if _load_find('NAME') else _load_raw.NAME }}"
        names = [*self._templated, *self._short_names]
        stand_ins = {
            **{name: trust_as_template(stand_in.replace("NAME", name)) for name in names},
            "_load_get": self._get,
            "_load_find": self._find,
            "_load_raw": {name: self.scope[name] for name in names if name in self.scope},
            "hostvars": _View(self._evaluation.hostvars, self._evaluation.variables_of),
        }
        return {**stand_ins, "vars": {**self.scope, **stand_ins}}

    @functools.cached_property
    def _template(self) -> Callable[[object], object]:
        variables = {**self.scope, **self._stand_ins}
        return self._evaluation.templar.copy_with_new_env(available_variables=variables).template

    def evaluate_all(self) -> None:
        # A value that was needed to tell whether this is the sandbox can only now be shared.
        for name in filter(self._try, self._templated):
            self._store(name)

    def read(self, name: str) -> object:
        """Return the value of any variable, as a template gets it."""
        return self._template(self._stand_ins.get(name, self.scope[name]))

    def _get(self, name: str) -> object:
        return self._values.get(name, self.scope, self._template)

    def _find(self, name: str) -> str:
        """Return the variable that has a setting's value, which may be its short name, or "" if none has."""
        short = self._short_names.get(name)
        if short and self._try(short) and self._get(short) not in EMPTY:
            return short
        return name if self._try(name) else ""

    def _try(self, name: str) -> bool:
        """Evaluate a setting, unless that has been tried, and return whether it has a value."""
        if name not in self._templated:
            return name in self.scope
        if name not in self._started and not self._values.key_for(name, self.scope):
            self._started.add(name)
            in_play = self._evaluation.in_play
            first_host = self._host if self._is_own(name) else next(iter(in_play))
            in_play.get(first_host, self)._try(name)  # its value counts here too, if it has the same template
            # A template may need the facts of a later play. Whoever reads it reports the error, if it remains.
            with contextlib.suppress(AnsibleError):
                self._store(name)
        return self._values.key_for(name, self.scope) is not None

    def _store(self, name: str) -> None:
        owner = represented_host(self.scope) if self._is_own(name) else _WHOLE_CLUSTER
        self._values.by_key.setdefault(_key(owner, name, self.scope), self._get(name))

    def _is_own(self, name: str) -> bool:
        """Return whether hosts may differ in a setting. Those of the sandbox share one machine and one program."""
        setting = SHORT_NAMES.get(name, name).removeprefix(PREFIX)
        return setting in PER_HOST or (setting in PER_NODE and not self._is_sandbox())

    def _is_sandbox(self) -> bool:
        if not magic_variables(self.scope)["groups"]["all"]:
            return True
        return self._try(_SANDBOX) and boolean(str(self._get(_SANDBOX)), strict=False)


def is_template(templar: Templar, value: object) -> bool:
    return not ansible_compat.is_vaulted(value) and bool(templar.is_template(value))
