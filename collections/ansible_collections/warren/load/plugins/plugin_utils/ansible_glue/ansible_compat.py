# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of Ansible that we use although they are not its public API.

test_ansible_compat.py fails if any file but this one and ansible_state.py uses Ansible's internals. Each use either
falls back or raises UnsupportedAnsibleError, so the internals are imported only where they are used. Review both files
for each new ansible-core release, and then raise NEWEST_TESTED.
"""

from __future__ import annotations

import contextlib
import importlib
import inspect
import json
import operator
import os
import re
import typing as t
from collections.abc import Callable, Iterable, Iterator, Mapping

from ansible import constants, context
from ansible.errors import AnsibleError, AnsibleValueOmittedError
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import module_loader
from ansible.release import __version__ as ansible_version
from ansible.template import Templar
from ansible.utils.display import Display

from ..paths import COLLECTION

if t.TYPE_CHECKING:
    from ansible import playbook as playbooks
    from ansible.executor import stats, task_result
    from ansible.inventory import data
    from ansible.inventory import host as hosts
    from ansible.parsing import dataloader
    from ansible.playbook import block, included_file
    from ansible.playbook import play as plays
    from ansible.playbook import task as tasks
    from ansible.plugins.callback import CallbackBase
    from ansible.vars.hostvars import HostVars

Variables = Mapping[str, object]

# For annotations only: these are never evaluated, and cannot be called or given to isinstance().
type AggregateStats = stats.AggregateStats
type Block = block.Block
type CallbackTaskResult = task_result.CallbackTaskResult
type DataLoader = dataloader.DataLoader
type Host = hosts.Host
type IncludedFile = included_file.IncludedFile
type InventoryData = data.InventoryData
type Play = plays.Play
type Playbook = playbooks.Playbook
type Task = tasks.Task

NEWEST_TESTED = (2, 22)
CHANGED = (ImportError, AttributeError, TypeError)  # what a moved name or a new signature raises
# What Ansible offers to every action plugin, and has no substitute for. Our plugins use these directly.
ACTION_METHODS = (
    "_execute_module",
    "_fixup_perms2",
    "_low_level_execute_command",
    "_make_tmp_path",
    "_remote_expand_user",
    "_remove_tmp_path",
    "_transfer_file",
)
ANSIBLE = os.path.dirname(constants.__file__)
LOADER = "ansible.module_utils._internal._ansiballz._loader"
PROFILE = "legacy"  # how Ansible serializes the arguments and the result of a module that declares nothing else


class UnsupportedAnsibleError(AnsibleError):
    """This ansible-core has changed a private API for which there is no fallback."""


def _install_advice() -> str:
    major, minor = NEWEST_TESTED
    return f"install ansible-core {major}.{minor} or a newer warren.load"


def version_warnings() -> list[str]:
    """Return a warning if ansible-core is newer than any release that we have tested."""
    if tuple(map(int, re.findall(r"\d+", ansible_version)[:2])) <= NEWEST_TESTED:
        return []
    return [f"warren.load is not tested with ansible-core {ansible_version}: if a playbook fails, {_install_advice()}."]


@contextlib.contextmanager
def needed_to(purpose: str) -> Iterator[None]:
    """Turn an error from a changed private API into UnsupportedAnsibleError, which names ``purpose``."""
    try:
        yield
    except CHANGED as error:
        raise UnsupportedAnsibleError(
            f"warren.load cannot {purpose} with ansible-core {ansible_version} ({error}): {_install_advice()}."
        ) from None


def check_action_api(action: ActionBase) -> None:
    """Raise UnsupportedAnsibleError now, rather than an AttributeError after hosts have been changed."""
    with needed_to("run commands on hosts"):
        operator.attrgetter(*ACTION_METHODS)(ActionBase)
        operator.attrgetter("quote", "join_path")(action._connection._shell)


def action_arguments(parent: ActionBase, task: Task) -> dict[str, t.Any]:
    """Return the constructor's arguments for an action plugin that runs ``task`` over the connection of ``parent``."""
    with needed_to("call one action plugin from another"):
        arguments = {
            "task": task,
            "connection": parent._connection,
            "loader": parent._loader,
            "templar": parent._templar,
        }
        signature = inspect.signature(ActionBase)
        if "play_context" in signature.parameters:  # Ansible plans to remove it
            arguments["play_context"] = parent._play_context
        signature.bind(**arguments)
    return arguments


@contextlib.contextmanager
def shell_executable(action: ActionBase) -> Iterator[str]:
    """Yield the shell for a host's commands. Restore it afterwards, or Ansible would keep a command's override."""
    with needed_to("run commands on hosts"):
        shell = action._connection._shell
    original_executable = getattr(shell, "executable", None)
    try:
        executable = action._play_context.executable
    except CHANGED:
        executable = original_executable or constants.DEFAULT_EXECUTABLE
    try:
        yield executable
    finally:
        shell.executable = original_executable


@contextlib.contextmanager
def unlogged_output(action: ActionBase) -> Iterator[None]:
    """Stop the connection from printing the output of commands, which ssh does with -vvv."""
    with needed_to("keep a copied file out of the log"):
        options = action._connection._play_context
        original_no_log, options.no_log = options.no_log, True
    try:
        yield
    finally:
        options.no_log = original_no_log


class ScriptedModules(ActionBase):
    """Lets a subclass replace the AnsiballZ wrapper of our modules with a script, which Ansible starts as usual."""

    def module_script(self, module: str, arguments: dict[str, object], variables: Variables) -> str | None:
        """Return a script that passes ``arguments`` to LOADER, or None to pack the module.

        ``variables`` are those of the host on which the module runs.
        """
        raise NotImplementedError

    def _configure_module(self, *args: t.Any, **kwargs: t.Any) -> t.Any:
        # A release of Ansible that passes other arguments, or has changed any part that we use, packs the module.
        with contextlib.suppress(*CHANGED, KeyError, ValueError):
            if scripted := self._scripted_module(*args, **kwargs):
                return scripted
        return super()._configure_module(*args, **kwargs)

    def _scripted_module(
        self, module_name: str, module_args: dict[str, object], task_vars: dict[str, t.Any]
    ) -> tuple[object, str] | None:
        """Return ``(built module, its path)``, or None if the module must be packed."""
        from ansible.executor.module_common import _BuiltModule

        if ActionBase._configure_module.__annotations__["return"] != "tuple[_BuiltModule, str]":
            return None
        if host := self._task.delegate_to:
            task_vars = {**task_vars["ansible_delegated_vars"][host], "inventory_hostname": host}
        path = module_loader.find_plugin(module_name, ".py", collection_list=self._task.collections) or ""
        folder, module = os.path.split(path.removesuffix(".py"))
        if folder != f"{COLLECTION}/plugins/modules" or not (python := self._plain_python(task_vars)):
            return None
        if not (script := self.module_script(module, loader_arguments(module, module_args), task_vars)):
            return None
        return _BuiltModule(
            b_module_data=f"#!{python}\n{script}".encode(),
            module_style="new",
            shebang=f"#!{python}",
            serialization_profile=PROFILE,
        ), path

    def _plain_python(self, variables: dict[str, t.Any]) -> str | None:
        """Return the host's Python, or None if Ansible has yet to find it, or a setting needs AnsiballZ."""
        python, file_limit = (
            constants.config.get_config_value(name, variables=variables)
            for name in ("INTERPRETER_PYTHON", "PYTHON_MODULE_RLIMIT_NOFILE")
        )
        if file_limit or constants.DEFAULT_KEEP_REMOTE_FILES or self._task.async_val:
            return None
        try:
            python = self._templar.template(python)
        except AnsibleError:
            return None  # Ansible reports the error when it packs the module
        discovered: str | None = variables.get("ansible_facts", {}).get("discovered_interpreter_python")
        return discovered if python in (None, "", "auto", "auto_silent") else str(python).strip()


def loader_arguments(module: str, module_args: dict[str, object]) -> dict[str, object]:
    """Return the arguments of LOADER's run_module(), but for modlib_path. Raises TypeError if it takes others."""
    from ansible.executor import module_common
    from ansible.module_utils.common.json import Direction, get_module_encoder

    encoder = get_module_encoder(PROFILE, Direction.CONTROLLER_TO_MODULE)
    params = json.dumps({"ANSIBLE_MODULE_ARGS": module_args}, cls=encoder)
    arguments: dict[str, object] = {
        "json_params": params.encode(),
        "profile": PROFILE,
        "module_fqn": f"ansible_collections.warren.load.plugins.modules.{module}",
        "extensions": {},
        "secrets": module_common._secrets._secret_masker.secrets_in_json(params),
        "init_globals": None,
    }
    inspect.signature(importlib.import_module(LOADER).run_module).bind(**arguments, modlib_path="")
    return arguments


def module_result(action: ActionBase, output: str, decoded: dict[str, object]) -> dict[str, object]:
    """Parse a module's ``output`` as Ansible does, so that the module's warnings are shown.

    ``decoded`` is the same output parsed as plain JSON. It is the fallback if Ansible's private parser has changed.
    """
    try:
        parsed = action._parse_returned_data({"stdout": output, "stderr": "", "rc": 0}, "legacy")
        return with_crash_message(parsed.as_result_dict(for_round_trip=True))
    except CHANGED:
        return {key: value for key, value in decoded.items() if not key.startswith("_ansible")}


def with_crash_message(result: Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Return a module's result with a "msg" if it raised an exception. Ansible adds one only when the task ends."""
    if result.get("failed") and not result.get("msg"):
        with contextlib.suppress(*CHANGED, KeyError):
            return {**result, "msg": f"the module crashed ({result['exception'].event.msg})"}
    return dict(result)


def is_pipelining_enabled(action: ActionBase) -> bool:
    """Return whether pipelining is on, which sends modules through standard input."""
    return bool(action._connection.is_pipelining_enabled()) and not constants.DEFAULT_KEEP_REMOTE_FILES


def raw_host_vars(hostvars: Mapping[str, Variables], host: str) -> tuple[Variables, Callable[[object], object]]:
    """Return a host's untemplated variables, and a function that templates a value.

    Use this instead of ``hostvars[host]``, which would run any lookups in the variables.
    """
    if isinstance(hostvars, dict):
        return hostvars[host], lambda value: value
    with needed_to("read the variables of hosts"):
        hosts = t.cast("HostVars", hostvars)
        raw = hosts.raw_get(host)
        return raw, Templar(loader=hosts._loader, variables={**raw, "hostvars": hosts}).template


def inventory_variables(hostvars: Mapping[str, Variables], host: str) -> dict[str, object]:
    """Return a host's untemplated variables, without those from -e, set_fact and include_vars."""
    raw, excluded_names = raw_host_vars(hostvars, host)[0], set[str]()
    if not isinstance(hostvars, dict):
        with needed_to("tell a playbook's arguments from the inventory's variables"):
            manager = t.cast("HostVars", hostvars)._variable_manager
            excluded_names = {
                *manager.extra_vars,
                *manager._nonpersistent_fact_cache.get(host, ()),
                *manager._vars_cache.get(host, ()),
            }
    return {name: raw[name] for name in raw if name not in excluded_names}


def unless_omitted(template: Callable[[object], object], value: object, default: object = None) -> object:
    """Template a value. Return ``default`` if the result is `omit`, which Ansible takes for a value that is not set."""
    try:
        return template(value)
    except AnsibleValueOmittedError:
        return default


def set_facts_of(hostvars: Mapping[str, Variables], host: str) -> Variables:
    """Return what a host has registered or got from set_fact, without loading its other variables."""
    if isinstance(hostvars, dict):
        return hostvars.get(host, {})
    with needed_to("read the variables of hosts"):
        return t.cast("HostVars", hostvars)._variable_manager._nonpersistent_fact_cache.get(host, {})


def controller_name(hostvars: Mapping[str, Variables]) -> str:
    """Return the name of the host that `localhost` stands for. An inventory or a play may call it 127.0.0.1 or ::1."""
    if isinstance(hostvars, dict):
        return "localhost"
    with needed_to("find the controller in the inventory"):
        return str(t.cast("HostVars", hostvars)._inventory.get_host("localhost").name)


def exempt_from_limit(hostvars: Mapping[str, Variables], marker: str) -> None:
    """Keep --limit from excluding the hosts that have the variable ``marker``. This works only in the main process."""
    with needed_to("add hosts despite --limit"):
        inventory = t.cast("HostVars", hostvars)._inventory
        marked = {name for name, host in inventory.hosts.items() if marker in host.vars}

        def included() -> list[str]:
            return [host.name for host in inventory.get_hosts("all:localhost", ignore_restrictions=True)]

        before = included()
        if excluded := sorted(marked.difference(before)):
            inventory.subset([*inventory._subset, *excluded])
        if not marked.issubset(included()):  # patterns with ! or & override names
            inventory.subset([*before, *excluded])


def variables_beside(hostvars: Mapping[str, Variables], host: str, folder: str) -> Variables:
    """Return the untemplated variables that a host would have in a play of a playbook in ``folder``."""
    with needed_to("read the variables beside a playbook"):
        hosts = t.cast("HostVars", hostvars)
        own_folder = hosts._loader.get_basedir()
        hosts._loader.set_basedir(folder)
        try:
            return hosts.raw_get(host)
        finally:
            hosts._loader.set_basedir(own_folder)


def vars_of_play(task: Task) -> dict[str, object]:
    """Return the untemplated `vars` of a task's play, with those of the imports that led to it."""
    with needed_to("read the variables of a play"):
        return dict(task.get_play().get_vars())


def play_variables(play: Play, **scope: t.Any) -> dict[str, t.Any]:
    """Return the untemplated variables of a play. ``scope`` may name a ``host`` and a ``task``."""
    with needed_to("read the variables of a play"):
        return play.get_variable_manager().get_vars(play=play, **scope)


def play_templar(play: Play, variables: dict[str, t.Any]) -> Templar:
    with needed_to("read the variables of a play"):
        return Templar(loader=play.get_loader(), variables=variables)


def load_extra_vars(loader: DataLoader | None = None) -> dict[str, t.Any]:
    """Return the variables given with -e. A playbook has read them at its start, and then no ``loader`` is needed."""
    with needed_to("read the variables given with -e"):
        from ansible.parsing.dataloader import DataLoader as AnsibleLoader
        from ansible.utils.vars import load_extra_vars as load

        return load(loader or AnsibleLoader())


def split_args(option: str) -> list[str]:
    """Split the value of an -e option into words, as Ansible does."""
    with needed_to("read the variables given with -e"):
        from ansible.parsing.splitter import split_args as split

        return split(option)


def parse_kv(option: str) -> dict[str, str]:
    """Return the variables of an -e option of the form name=value."""
    with needed_to("read the variables given with -e"):
        from ansible.parsing.splitter import parse_kv as parse

        return parse(option)


def is_vaulted(value: object) -> bool:
    """Return whether a value was written with !vault. There is no fallback, because a wrong answer reveals a secret."""
    with needed_to("recognise vaulted values"):
        from ansible.parsing.vault import EncryptedString

        return isinstance(value, EncryptedString)


def ciphertext_of(value: object) -> str | None:
    """Return the encrypted form of a !vault value, also after it was templated. Return None for any other value."""
    with needed_to("recognise vaulted values"):
        from ansible.parsing.vault import VaultHelper

        return VaultHelper.get_ciphertext(value, with_tags=False)


def decrypted(ciphertext: str) -> str:
    """Return the text of a !vault value. Raises AnsibleError or ValueError if it cannot be decrypted."""
    with needed_to("decrypt vaulted values"):
        from ansible.parsing.vault import EncryptedString

        return str(EncryptedString(ciphertext=ciphertext))


def show_warnings(callback: CallbackBase, result: CallbackTaskResult) -> None:
    """Print the warnings of a task's result."""
    try:
        callback._handle_warnings_and_exception(result)
    except CHANGED:
        with needed_to("show a task's warnings"):
            for warning in (*result.warnings, *result.deprecations):
                Display().warning(warning.event.msg)


def task_id(task: Task) -> str:
    """Return the id that all copies of a task share, or else the task's file and line."""
    with needed_to("tell tasks apart"):
        return getattr(task, "_uuid", None) or task.get_path()


def playbook_path(playbook: Playbook) -> str:
    """Return the playbook's file, or else the first playbook on the command line."""
    return str(getattr(playbook, "_file_name", "") or next(iter(context.CLIARGS.get("args") or ()), ""))


def variables_of_host(play: Play, host: str, task: Task | None = None) -> dict[str, t.Any]:
    """Return the untemplated variables that a host has in a play or its task, even if it takes no part in it."""
    with needed_to("read the variables of a play"):
        manager = play.get_variable_manager()
        return manager.get_vars(play=play, host=manager._inventory.get_host(host), task=task)


def parsed_inventories(hostvars: HostVars) -> set[str]:
    """Return the inventory sources that Ansible has already parsed. Parsing them again could call a cloud API."""
    with needed_to("check that the inventory was parsed"):
        return set(hostvars._inventory._inventory.processed_sources)


def inventory_entries(folder: str) -> list[str]:
    """Return the entries of an inventory folder that Ansible does not ignore."""
    pattern = "|".join([r"^\.|^(?:host_vars|group_vars|vars_plugins)$", *constants.INVENTORY_IGNORE_PATTERNS])
    endings = tuple(constants.INVENTORY_IGNORE_EXTS)
    return [name for name in sorted(os.listdir(folder)) if not (name.endswith(endings) or re.search(pattern, name))]


def modules_in(path: str, task: Task, loader: DataLoader) -> list[str]:
    """Return the modules that a task file calls. Raises ValueError with the file and line if Ansible rejects it."""
    source = {"hosts": "localhost", "tasks": [{"ansible.builtin.import_tasks": path}]}
    with needed_to(f"check the tasks in {path}"):
        from ansible.playbook.play import Play as AnsiblePlay

        try:
            play = AnsiblePlay.load(source, variable_manager=task.get_variable_manager(), loader=loader)
            return [_module_of(loaded_task) for loaded_task in tasks_in(play.tasks)]
        except AnsibleError as error:
            raise ValueError(f"{_location(error) or path}: {' '.join(error.message.split()).rstrip('.')}.") from error


def _module_of(task: Task) -> str:
    """Return the full name of a task's module, or its template. Raises AnsibleError if there is no such module."""
    if "{{" in task.action:  # Ansible warns if it is asked to resolve a template
        return str(task.action)
    if not (module := task.resolved_action):
        raise AnsibleError(f"there is no module {task.action}", obj=task.get_ds())
    return str(module)


def _location(error: AnsibleError) -> str:
    """Return the file and line of an error, or "" if they are unknown."""
    with contextlib.suppress(*CHANGED):
        from ansible._internal._datatag._tags import Origin

        origin = error.obj if isinstance(error.obj, Origin) else Origin.get_tag(error.obj)
        if origin and origin.path and origin.line_num:
            return f"{origin.path}, line {origin.line_num}"
    return ""


def tasks_in(entries: Iterable[Block | Task]) -> Iterator[Task]:
    for entry in entries:
        yield from tasks_in((*entry.block, *entry.rescue, *entry.always)) if hasattr(entry, "block") else [entry]
