# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn the parsed options of ansible-playbook back into arguments for another playbook."""

from __future__ import annotations

import dataclasses
import json
import os
from collections.abc import Collection, Mapping
from pathlib import Path

import yaml
from ansible import constants, context

from ...module_utils.text.secret_values import REMOVED
from ..display.wording import display_path
from .ansible_compat import load_extra_vars, parse_kv
from .shell import INHERITED, PlaybookCommand, shell

_PARENT = "_WARREN_LOAD_PARENT"  # the environment variable in which a child playbook finds what the user typed
FROM_PARENT = "_load_from_parent"  # in a run of a series, the names of the variables that the series has given it
# Maps the keys of Ansible's parsed arguments to the corresponding command-line flags.
_OPTIONS = {
    "inventory": "--inventory",
    "extra_vars": "--extra-vars",
    "subset": "--limit",
    "vault_ids": "--vault-id",
    "vault_password_files": "--vault-password-file",
    "connection_password_file": "--connection-password-file",
    "become_password_file": "--become-password-file",
    "private_key_file": "--key-file",  # after its alias --private-key, the path would be masked
    "remote_user": "--user",
    "connection": "--connection",
    "timeout": "--timeout",
    "forks": "--forks",
    "module_path": "--module-path",
    "become_method": "--become-method",
    "become_user": "--become-user",
    **{f"{name}_extra_args": f"--{name}-extra-args" for name in ("ssh", "scp", "sftp")},
    "ssh_common_args": "--ssh-common-args",
}
# The options that Ansible fills in from its configuration.
_DEFAULTS = {
    "connection": "DEFAULT_TRANSPORT",
    **{
        key: f"DEFAULT_{key.upper()}" for key in ("forks", "become", "become_method", "remote_user", "private_key_file")
    },
}
TAG_OPTIONS = {"tags": "--tags=", "skip_tags": "--skip-tags="}
_PROMPTS = {"ask_vault_pass": "--ask-vault-pass", "ask_pass": "--ask-pass", "become_ask_pass": "--ask-become-pass"}


def options_of(options: Mapping[str, object]) -> list[str]:
    """Return the arguments that give another playbook the same inventory, credentials and variables."""
    arguments = ["--become"] if options.get("become") else []
    for key, option in _OPTIONS.items():
        parsed_value = options.get(key)
        values = parsed_value if isinstance(parsed_value, (list, tuple)) else [parsed_value]
        arguments += [f"{option}={value}" for value in values if value not in (None, "")]
    verbosity = options.get("verbosity")
    return arguments + ["--verbose"] * (verbosity if isinstance(verbosity, int) else 0)


def prompts_of(options: Mapping[str, object]) -> list[str]:
    """Return the arguments that make another playbook ask for the same passwords."""
    return [flag for key, flag in _PROMPTS.items() if options.get(key)]


def inventory_sources() -> list[str]:
    return [str(source) for source in context.CLIARGS.get("inventory") or ()]


def playbook_folders() -> list[Path]:
    """Return the folders of the playbooks on the command line, in which Ansible looks for roles and collections."""
    playbooks = filter(Path.is_file, map(Path, context.CLIARGS.get("args") or ()))
    return [playbook.absolute().parent for playbook in playbooks]


def typed() -> PlaybookCommand:
    """Return the command that started this playbook."""
    options = dict(context.CLIARGS)
    inventory = inventory_sources()
    if inventory == constants.DEFAULT_HOST_LIST and "ANSIBLE_INVENTORY" not in os.environ:
        inventory = []
    variables: dict[str, object] = {}
    for argument in options.get("extra_vars") or ():
        variables |= _variables(argument)
    defaults = {key: getattr(constants, name, None) for key, name in _DEFAULTS.items()}
    other_keys = options.keys() - {"inventory", "extra_vars", "verbosity"}
    changed_options = {key: options[key] for key in other_keys if options[key] != defaults.get(key)}
    if list(options.get("tags") or ()) == ["all"]:  # the default
        del options["tags"]
    tags = [f"{option}{tag}" for key, option in TAG_OPTIONS.items() for tag in sorted(options.get(key) or ())]
    return PlaybookCommand(
        [display_path(Path(playbook)) for playbook in options.get("args") or ()],
        [display_path(Path(source)) for source in inventory],
        with_home(variables),
        [*options_of(changed_options), *prompts_of(changed_options), *tags],
    )


def with_home(variables: Mapping[str, object]) -> dict[str, object]:
    """Spell out ~ in the paths of this machine's files, because it means another folder after sudo."""
    expanded = {}
    for name, value in variables.items():
        per_host = name == "warren_load_state_dir" or (name.startswith("ansible_") and not name.endswith("_file"))
        key = f"@{_expand_home(name[1:])}" if name.startswith("@") else name
        expanded[key] = _expand_home(value) if isinstance(value, str) and not per_host else value
    return expanded


def _expand_home(path: str) -> str:
    """Return the path with ~ spelled out if it exists, or else unchanged. With a {placeholder}, its folder counts."""
    if not path.startswith("~/"):
        return path
    full_path = os.path.expanduser(path)
    fixed_part, placeholder, _rest = full_path.partition("{")
    return full_path if os.path.exists(os.path.dirname(fixed_part) if placeholder else full_path) else path


class _TagHidingLoader(yaml.SafeLoader):
    """Reads a value with one of Ansible's tags, such as !vault, as a secret."""


_TagHidingLoader.add_multi_constructor("!", lambda _loader, _tag, _node: REMOVED)


def _variables(argument: str) -> dict[str, object]:
    """Parse the argument of -e as Ansible does, but read no file and decrypt nothing."""
    if argument == f"{FROM_PARENT}=" and (names := load_extra_vars().get(FROM_PARENT)):
        values = {name: load_extra_vars()[name] for name in [*names, FROM_PARENT]}
        return dict(json.loads(json.dumps(values, default=lambda _vaulted: REMOVED)))
    if argument.startswith("@"):
        return {argument: None}
    if not argument.startswith("{"):
        return {str(name): str(value) for name, value in parse_kv(argument).items()}
    try:
        return dict(json.loads(json.dumps(yaml.load(argument, _TagHidingLoader), default=str)))
    except yaml.YAMLError:  # Ansible refuses it too
        return {}


def parent() -> PlaybookCommand | None:
    """Return the command that the user typed, if this playbook was started by another, such as ab.yml."""
    return PlaybookCommand(**json.loads(os.environ[_PARENT])) if _PARENT in os.environ else None


def for_child() -> dict[str, str]:
    """Return the environment variables that make a child playbook print commands for our caller."""
    return {
        INHERITED: json.dumps(dataclasses.asdict(shell())),
        _PARENT: json.dumps(dataclasses.asdict(typed().without_secrets())),
    }


def repeated() -> PlaybookCommand:
    """Return the user's command, to be run once more. A dry run stays a dry run."""
    command = parent() or typed()
    dry_run = ["--check"] if context.CLIARGS.get("check") else []
    return dataclasses.replace(command, options=[*command.options, *dry_run])


def typed_names() -> set[str]:
    """Return the variables that stand on the user's command line. Those in a file are shared with other playbooks."""
    return {name for name in repeated().variables if not name.startswith("@")}


def with_settings(**settings: object) -> str:
    """Return the line that repeats the user's command with more settings, which override earlier ones."""
    return repeated().setting(**settings).text()


def advice_without(variables: Collection[str]) -> list[str]:
    """Return the advice to repeat the user's command without variables, if they all stand on its command line."""
    command = repeated()
    if not variables or set(variables) - command.variables.keys():
        return []
    remaining = {name: value for name, value in command.variables.items() if name not in variables}
    text = dataclasses.replace(command, variables=remaining).text()
    return [f"To run without {'them' if len(variables) > 1 else 'it'}:\n{text}"]


def with_sudo() -> str:
    """Return the line that repeats the user's command as root."""
    return repeated().text(sudo=True)
