# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Collect the secrets in variables, module arguments and facts, so that they can be masked."""

from __future__ import annotations

import contextlib
import functools
import json
import os
import re
import typing as t
from pathlib import Path

from ansible.errors import AnsibleError

from ...module_utils.api.schema import METHODS
from ...module_utils.records.measurement import text_at, texts_at, tree_at
from ...module_utils.text.masking import Secrets, is_secret
from ...module_utils.text.secret_values import is_distinctive
from ..ansible_glue import ansible_compat
from ..ansible_glue.ansible_compat import CallbackTaskResult, Play
from ..ansible_glue.variables import EVALUATED, SERVICE_VALUES, hosts_in_use
from ..paths import COLLECTION

DEPTH = 8  # how many levels of a nested variable are searched
SKIPPED_VARIABLES = ("hostvars", "vars", "groups")  # variables not searched, because they only duplicate other data
# The settings that name a file or folder, with their short names.
_SETS_PATH = re.compile(r"warren_load_(\w+_)?(dir|file|archive|binary)|(base|new)_binary|(services|scenario)_file")

_is_secret = functools.lru_cache(maxsize=16384)(is_secret)

_STATES = ("not judged", "not tested", "not enough runs", "no change", "scheduler tick", "worker poll", "timed out")
_VERDICTS = ("PASSED", "FAILED", "INVALID", "INCONCLUSIVE", "NOT JUDGED", "NO CHANGE", "SLOWER", "FASTER")
_STATUS_CODES = (
    *("CANCELLED", "UNKNOWN", "INVALID_ARGUMENT", "DEADLINE_EXCEEDED", "NOT_FOUND", "ALREADY_EXISTS", "ABORTED"),
    *("PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION", "OUT_OF_RANGE", "UNIMPLEMENTED", "INTERNAL"),
    *("UNAVAILABLE", "DATA_LOSS", "UNAUTHENTICATED"),
)


def find_secret_values(
    variables: t.Mapping[str, object], template: t.Callable[[object], object] = lambda value: value
) -> list[str]:
    """Return the values of all variables and nested keys whose names suggest a secret.

    Only these values are templated, because templating other variables could run lookups. A value that fails to
    template is skipped.
    """
    texts: list[str] = []
    for value in _secret_values({name: variables[name] for name in variables if name not in SKIPPED_VARIABLES}, DEPTH):
        with contextlib.suppress(Exception):
            _collect_texts(template(value), texts)
    return texts


def _secret_values(value: dict[str, object] | t.Sequence[object], depth: int) -> t.Iterator[object]:
    """Yield the values that a nested dictionary or list stores under secret-looking keys."""
    for name, entry in value.items() if isinstance(value, dict) else enumerate(value):
        if isinstance(name, str) and _is_secret(name):
            yield entry
        elif depth and isinstance(entry, (dict, list, tuple)):
            yield from _secret_values(entry, depth - 1)


def _collect_texts(value: object, texts: list[str]) -> None:
    if isinstance(value, (dict, list, tuple)):
        for entry in value.values() if isinstance(value, dict) else value:
            _collect_texts(entry, texts)
    elif isinstance(value, str):
        texts.append(value)  # with Ansible's tags, so that a vaulted value can be passed on encrypted
    elif isinstance(value, int) and is_distinctive(str(value)):
        texts.append(str(value))


def collect_secrets(
    task_vars: t.Mapping[str, object], template: t.Callable[[object], object], *, all_hosts: bool = False
) -> Secrets:
    """Return the secrets in a task's variables, in those of the hosts in use, and in the controller's environment.

    The output of a user's own task needs ``all_hosts``, because its templates may have read any host's variables.
    """
    values = {*find_secret_values(task_vars, template), *_secrets_of_hosts(task_vars, all_hosts)}
    return Secrets(values | _service_values(task_vars), _names(task_vars), _paths(task_vars))


def _service_values(task_vars: t.Mapping[str, object]) -> set[str]:
    """Return the values in the services file. They are registered on the hosts of some play, maybe not the task's."""
    hostvars = _hostvars(task_vars)
    scopes = [task_vars, *(ansible_compat.set_facts_of(hostvars, host) for host in hosts_in_use(task_vars)[:2])]
    texts = {text_at(scope, f"{EVALUATED}.{SERVICE_VALUES}") for scope in scopes}
    return {value for text in texts if text for value in json.loads(text)}


def _secrets_of_hosts(task_vars: t.Mapping[str, object], all_hosts: bool) -> t.Iterator[str]:
    yield from find_secret_values(os.environ)
    hostvars = _hostvars(task_vars)
    in_use = [*hosts_in_use(task_vars), *texts_at(task_vars, "ansible_play_hosts_all")]
    unused = set(texts_at(task_vars, "groups.all")).difference(in_use)
    for host in hostvars:
        if all_hosts or host not in unused:
            with contextlib.suppress(AnsibleError):  # no template can have read a file whose key is missing
                raw, template = ansible_compat.raw_host_vars(hostvars, host)
                yield from find_secret_values(raw, _without_lookups if host in unused else template)


def _without_lookups(value: object) -> object:
    return str(value) if ansible_compat.is_vaulted(value) else value


def _names(task_vars: t.Mapping[str, object]) -> set[str]:
    """Return the names of all hosts and groups, and our own terms, which must never be masked."""
    return {str(name) for name in (*_hostvars(task_vars), *tree_at(task_vars, "groups"))} | vocabulary()


def _paths(task_vars: t.Mapping[str, object]) -> set[str]:
    """Return the run's own files and folders, as they were given and in full. Reports and commands need them whole."""
    given = [task_vars[name] for name in task_vars if _SETS_PATH.fullmatch(name)]
    evaluated = tree_at(task_vars, f"{EVALUATED}.settings")  # by "HOST NAME CHECKSUM"
    given += [value for key, value in evaluated.items() if any(map(_SETS_PATH.fullmatch, key.split()))]
    given += [*texts_at(task_vars, "ansible_inventory_sources"), task_vars.get("playbook_dir"), COLLECTION, ".", "~"]
    paths = {str(path) for path in given if isinstance(path, (str, Path)) and path and "://" not in str(path)}
    paths |= {os.path.abspath(os.path.expanduser(path)) for path in paths}
    return {path.rstrip("/") for path in paths | set(map(os.path.relpath, paths)) if "/" in path.rstrip("/")}


def _hostvars(task_vars: t.Mapping[str, object]) -> t.Mapping[str, t.Mapping[str, object]]:
    hostvars = task_vars.get("hostvars")
    return hostvars if isinstance(hostvars, t.Mapping) else {}


def masked_verdict(result: CallbackTaskResult) -> str:
    """Return a task's original verdict line if Ansible has masked part of it, or else "".

    Ansible masks every vaulted value in its output, even common words such as "pass" or "load". Scripts parse
    the verdict line, which contains no secret, so the callbacks print the original line themselves.
    """
    line = str(getattr(result.task, "args", {}).get("msg"))
    return line if re.fullmatch(r"warren\.load verdict: [a-z]+", line) and result.result.get("msg") != line else ""


class SecretCollector:
    """The secrets that a callback has collected so far during a playbook."""

    def __init__(self) -> None:
        self._values: set[str] = set()
        self._names: set[str] = set()
        self._paths: set[str] = set()
        self._searched_task_ids: set[str] = set()
        self._secrets = Secrets()

    def learn(self, play: Play | None, result: CallbackTaskResult) -> None:
        """Collect the secrets to mask in a task's result.

        The variables of the result's host are searched every time. Those of the other hosts are searched once per task.
        """
        if play is None:
            return
        variables = ansible_compat.play_variables(play, host=result.host, task=result.task)
        templar = ansible_compat.play_templar(play, variables)
        values = {*find_secret_values(variables, templar.template)}
        arguments = (result.result.get("invocation") or {}).get("module_args")
        values.update(find_secret_values(arguments if isinstance(arguments, dict) else {}))
        if ansible_compat.task_id(result.task) not in self._searched_task_ids:
            self._searched_task_ids.add(ansible_compat.task_id(result.task))
            is_ours = str(result.task.get_path()).startswith(f"{COLLECTION}/")
            values.update(_secrets_of_hosts(variables, all_hosts=not is_ours), _service_values(variables))
            self._names |= _names(variables)
        paths = _paths(variables)
        if not (values <= self._values and paths <= self._paths):
            self._values |= values
            self._paths |= paths
            self._secrets = Secrets(self._values, self._names, self._paths)

    def out_of(self, text: str) -> str:
        """Mask the collected secrets in a text, and anything else that looks like a secret."""
        return self._secrets.out_of(text)


@functools.cache
def vocabulary() -> frozenset[str]:
    """Return the verdicts, status codes and RPCs, and the words of the built-in objectives, such as ids and paths.

    Our documents are read by these terms. A secret that equals one is not masked, since that would break them.
    """
    objectives = Path(COLLECTION, "roles/load/files/objectives.yml").read_text(encoding="utf-8")
    return frozenset((*_STATES, *_VERDICTS, *_STATUS_CODES, *METHODS, *re.findall(r"[\w.-]{6,}", objectives)))
