# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of Ansible that we use although they are not its public API. PRIVATE to the collection.

test_ansible_compat.py fails if any other file uses Ansible's internals. Review this file for each new ansible-core
release.
"""

from __future__ import annotations

import contextlib
import dataclasses
import importlib
import inspect
import json
import os
import shlex
import sys
import typing as t
from collections.abc import Callable, Iterable, Iterator, Mapping

from ansible import constants
from ansible.errors import AnsibleError
from ansible.executor import module_common
from ansible.executor.stats import AggregateStats
from ansible.executor.task_result import CallbackTaskResult
from ansible.inventory.data import InventoryData
from ansible.inventory.host import Host
from ansible.inventory.manager import IGNORED
from ansible.module_utils.common.json import Direction, get_module_encoder
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.splitter import split_args
from ansible.parsing.vault import EncryptedString
from ansible.playbook import Playbook
from ansible.playbook.block import Block
from ansible.playbook.play import Play
from ansible.playbook.task import Task
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import module_loader
from ansible.template import Templar
from ansible.utils.vars import load_extra_vars
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

from ansible_collections.warren.load.plugins.module_utils.node.netns.resources import PRIVATE_FOLDERS

from .paths import COLLECTION
from .variables import Variables

if t.TYPE_CHECKING:
    from ansible._internal._datatag._tags import Origin

# Re-exported from Ansible: classes of a play and its results, the type of !vault values, and the --extra-vars parsers.
__all__ = [
    "AggregateStats",
    "CallbackTaskResult",
    "DataLoader",
    "EncryptedString",
    "InventoryData",
    "Play",
    "load_extra_vars",
    "split_args",
]

ANSIBLE = os.path.dirname(constants.__file__)
LOADER = "ansible.module_utils._internal._ansiballz._loader"
PROFILE = "legacy"  # how Ansible serializes the arguments and the result of a module that declares nothing else
# Like the AnsiballZ wrapper, this imports nothing from the current folder or the script's.
SCRIPT = """\
#!{python}
import sys
del sys.path[: 0 if sys.flags.safe_path else 1]
with open({launcher!a}, "rb") as file:
    exec(compile(file.read(), file.name, "exec"))
launch(*{arguments!a})
"""


class UnpackedLocalModules(ActionBase):
    """Runs the collection's modules from their installed files if they run on this machine, in Ansible's own Python.

    Ansible would zip each module with all its imports, and Python would compile that source at every start. The module
    still gets its own process, which Ansible starts as usual. Anywhere else, the module is packed.
    """

    def _configure_module(
        self, module_name: str, module_args: dict[str, object], task_vars: dict[str, t.Any]
    ) -> tuple[t.Any, str]:
        if self._shares_installation(task_vars):
            path = module_loader.find_plugin(module_name, ".py", collection_list=self._task.collections) or ""
            # A release of Ansible that has moved or changed any of these parts packs the module.
            with contextlib.suppress(ImportError, AttributeError, TypeError):
                if name := _import_name(path):
                    return module_common._BuiltModule(
                        b_module_data=launch_script(name, module_args),
                        module_style="new",
                        shebang=f"#!{sys.executable}",
                        serialization_profile=PROFILE,
                    ), path
        built, path = super()._configure_module(module_name=module_name, module_args=module_args, task_vars=task_vars)
        return built, path

    def _shares_installation(self, task_vars: dict[str, t.Any]) -> bool:
        """Return whether the module has the controller's files, user and Python, and no setting needs AnsiballZ."""
        transport = self._connection.transport
        sees_files = transport == "local" or (transport == "warren.load.netns" and not _is_hidden_in_namespaces())
        if not sees_files or self._connection.become or constants.DEFAULT_KEEP_REMOTE_FILES:
            return False
        if self._task.delegate_to:
            task_vars = task_vars["ansible_delegated_vars"][self._task.delegate_to]
        if constants.config.get_config_value("PYTHON_MODULE_RLIMIT_NOFILE", variables=task_vars):
            return False
        try:
            return bool(self._templar.template(task_vars.get("ansible_python_interpreter")) == sys.executable)
        except AnsibleError:
            return False  # Ansible reports the error when it packs the module


def _is_hidden_in_namespaces() -> bool:
    folders = tuple(f"{folder}/" for folder in PRIVATE_FOLDERS)
    return any(os.path.realpath(path).startswith(folders) for path in (COLLECTION, ANSIBLE))


def _import_name(path: str) -> str | None:
    """Return the import name of one of our modules, or of the one with which Ansible starts them asynchronously."""
    folder, file = os.path.split(path)
    if folder == f"{COLLECTION}/plugins/modules":
        return f"ansible_collections.warren.load.plugins.modules.{file.removesuffix('.py')}"
    return "ansible.modules.async_wrapper" if path == f"{ANSIBLE}/modules/async_wrapper.py" else None


def launch_script(import_name: str, module_args: dict[str, object]) -> bytes:
    """Return a script that runs an installed module. Raises TypeError if Ansible's loader takes other arguments."""
    encoder = get_module_encoder(PROFILE, Direction.CONTROLLER_TO_MODULE)
    params = json.dumps({"ANSIBLE_MODULE_ARGS": module_args}, cls=encoder)
    arguments: dict[str, object] = {
        "json_params": params.encode(),
        "profile": PROFILE,
        "module_fqn": import_name,
        "modlib_path": os.path.normpath(f"{COLLECTION}/../../.."),
        "extensions": {},
        "init_globals": None,
    }
    signature = inspect.signature(importlib.import_module(LOADER).run_module)
    if "secrets" in signature.parameters:  # since ansible-core 2.22
        arguments["secrets"] = module_common._secrets._secret_masker.secrets_in_json(params)
    signature.bind(**arguments)
    # Ansible keeps its packed modules in that folder too, and deletes it when the playbook ends.
    cache = str(constants.DEFAULT_LOCAL_TMP)
    return os.fsencode(
        SCRIPT.format(
            python=sys.executable,
            launcher=os.path.join(os.path.dirname(__file__), "launcher.py"),
            arguments=(COLLECTION, ANSIBLE, cache, LOADER, arguments),
        )
    )


class QuotedAsyncPython(ActionBase):
    def _configure_module(self, *args: object, **words: object) -> tuple[object, str]:
        """Build the module. For an async task, launch Python through sh if the interpreter's path needs quoting.

        This works around ansible-core 2.19, which splits such a path into words.
        """
        built, path = super()._configure_module(*args, **words)
        python = (built.shebang or "").removeprefix("#!")
        if self._task.async_val and shlex.quote(python) != python:
            # This header is both a shell script that starts Python, and a Python string literal. pip does the same.
            head = f"#!/bin/sh\n''':'\nexec {shlex.quote(python)} \"$0\" \"$@\"\n'''\n"
            built = dataclasses.replace(built, shebang="#!/bin/sh", b_module_data=head.encode() + built.b_module_data)
        return built, path


def module_result(action: ActionBase, output: str, decoded: dict[str, object]) -> dict[str, object]:
    """Parse a module's ``output`` as Ansible does, so that the module's warnings are shown.

    ``decoded`` is the same output parsed as plain JSON. It is the fallback if Ansible's private parser has changed.
    """
    try:
        parsed = action._parse_returned_data({"stdout": output, "stderr": "", "rc": 0}, "legacy")
        # The parsed result is a dict in ansible-core 2.19, and an object in 2.21.
        return dict(parsed.as_result_dict(for_round_trip=True) if hasattr(parsed, "as_result_dict") else parsed)
    except (AttributeError, TypeError):
        return {key: value for key, value in decoded.items() if not key.startswith("_ansible")}


def is_pipelining_enabled(action: ActionBase) -> bool:
    """Return whether pipelining is on, which sends modules through standard input."""
    return action._is_pipelining_enabled("new")


def raw_host_vars(hostvars: Mapping[str, Variables], host: str) -> tuple[Variables, Callable[[object], object]]:
    """Return a host's untemplated variables, and a function that templates a value.

    Use this instead of ``hostvars[host]``, which would run any lookups in the variables.
    """
    if not isinstance(hostvars, HostVars):
        return hostvars[host], lambda value: value
    raw = hostvars.raw_get(host)
    return raw, Templar(loader=hostvars._loader, variables=raw).template


def inventory_variables(hostvars: Mapping[str, Variables], host: str) -> dict[str, object]:
    """Return a host's untemplated variables, without those from -e, set_fact and include_vars."""
    raw, others = raw_host_vars(hostvars, host)[0], set[str]()
    if isinstance(hostvars, HostVars):
        manager = hostvars._variable_manager
        others = {
            *manager.extra_vars,
            *manager._nonpersistent_fact_cache.get(host, ()),
            *manager._vars_cache.get(host, ()),
        }
    return {name: raw[name] for name in raw if name not in others}


def task_id(task: Task) -> str:
    """Return the id that all copies of a task share."""
    return task._uuid


def playbook_path(playbook: Playbook) -> str:
    return str(getattr(playbook, "_file_name", ""))


def first_host(variable_manager: VariableManager) -> Host | None:
    """Return the inventory's first host regardless of --limit, or None if there is none."""
    inventory = getattr(variable_manager, "_inventory", None)
    return next(iter(inventory.get_hosts(ignore_limits=True)), None) if inventory else None


def parsed_inventories(hostvars: HostVars) -> set[str]:
    """Return the inventory sources that Ansible has already parsed. Parsing them again could call a cloud API."""
    return set(hostvars._inventory._inventory.processed_sources)


def inventory_entries(folder: str) -> list[str]:
    """Return the entries of an inventory folder that Ansible does not ignore."""
    return [name for name in sorted(os.listdir(folder)) if not IGNORED.search(os.fsencode(name))]


def modules_in(path: str, task: Task, loader: DataLoader) -> list[str]:
    """Return the modules that a task file calls. Raises ValueError with the file and line if Ansible rejects it."""
    play = {"hosts": "localhost", "tasks": [{"ansible.builtin.import_tasks": path}]}
    try:
        tasks = list(_tasks(Play.load(play, variable_manager=task.get_variable_manager(), loader=loader).tasks))
        for one in tasks:
            if not (one.resolved_action or "{{" in one.action):
                raise AnsibleError(f"there is no module {one.action}", obj=one.get_ds())
    except AnsibleError as error:
        origin = error.obj if hasattr(error.obj, "line_num") else _origin(error.obj)
        place = f"{origin.path}, line {origin.line_num}" if origin and origin.path and origin.line_num else path
        raise ValueError(f"{place}: {' '.join(error.message.split()).rstrip('.')}.") from error
    return [one.resolved_action or one.action for one in tasks]


def _origin(value: object) -> Origin | None:
    from ansible._internal._datatag._tags import Origin

    return Origin.get_tag(value)


def _tasks(entries: Iterable[Block | Task]) -> Iterator[Task]:
    for entry in entries:
        yield from _tasks((*entry.block, *entry.rescue, *entry.always)) if hasattr(entry, "block") else [entry]
