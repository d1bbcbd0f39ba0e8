# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read a file with the services of a user's own workload, and say in one sentence what is wrong with it."""

from __future__ import annotations

import dataclasses
import difflib
import os
import re
import typing as t

import yaml
from ansible.errors import AnsibleError

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.api.images import unfit
from ansible_collections.warren.load.plugins.module_utils.phases.workload import Kind

KEYS = tuple(field.name for field in dataclasses.fields(Kind))
MOST = {"replicas": 10_000, "weight": 1000}
MOST_KINDS = 1000
IMAGE = "docker.io/library/nginx:alpine"
EXAMPLE = f"{{image: {IMAGE}, replicas: 3}}"
VAULT = "$ANSIBLE_VAULT"
LIMIT = untrusted.MEGABYTE


class ServicesFileError(Exception):
    """A file that describes no services; str() is one sentence with the file, the entry and the remedy."""


class _Loader(yaml.BaseLoader):
    """Takes every value as the text that is written: ``on`` and ``1.10`` mean themselves in an environment."""

    def construct_mapping(self, node: t.Any, deep: bool = False) -> dict[t.Any, t.Any]:
        seen: set[str] = set()
        for key in (key for key, _value in node.value if isinstance(key, yaml.ScalarNode)):
            if key.value in seen:
                raise yaml.constructor.ConstructorError(None, None, f"{key.value} is there twice", key.start_mark)
            seen.add(key.value)
        found: dict[t.Any, t.Any] = super().construct_mapping(node, deep=deep)
        return found


def read(path: str, decrypt: t.Callable[[str], str]) -> str:
    """The text of a file; ``decrypt`` gives that of a vault. Raises ServicesFileError."""
    where = f"warren_load_services_file {path}"
    if not os.path.isfile(path):
        raise ServicesFileError(f"{where} is no file here: give one with a list of services, such as - {EXAMPLE}.")
    try:
        content = untrusted.read_file(path, LIMIT)
        return decrypt(path) if content.startswith(VAULT.encode()) else content.decode("utf-8-sig")
    except UnicodeDecodeError:
        raise ServicesFileError(f"{where} is no text in UTF-8: save it as that.") from None
    except OSError as error:
        raise ServicesFileError(f"{where} cannot be read ({error.strerror}): let this user read it.") from None
    except untrusted.TooLarge as error:
        raise ServicesFileError(f"warren_load_services_file {error}") from None
    except AnsibleError as error:
        reason = untrusted.line(str(error)).rstrip(".")
        raise ServicesFileError(f"{where} cannot be decrypted ({reason}): give the password of its vault.") from None


def parse(text: str, path: str, image: str, replicas: int, *, whole_names: bool = True) -> list[Kind]:
    """The kinds of services that a file asks for. Raises ServicesFileError.

    ``image`` and ``replicas`` are for entries that say none. ``whole_names``: images must be named as Warren's workers
    need it.
    """
    where = f"warren_load_services_file {path}"
    try:
        entries = yaml.load(text, Loader=_Loader)
    except (yaml.YAMLError, RecursionError, ValueError) as error:
        mark = getattr(error, "problem_mark", None)
        line = f", line {mark.line + 1}" if mark is not None else ""
        told = [getattr(error, part, None) for part in ("context", "problem", "reason")]
        reason = untrusted.line(", ".join(str(part) for part in told if part) or "it is nested too deeply")
        raise ServicesFileError(f"{where}{line}: {reason}: correct its YAML.") from None
    if isinstance(entries, dict) and entries:
        raise ServicesFileError(f"{where} is a mapping: make it a list of services, such as - {EXAMPLE}.")
    if not isinstance(entries, list) or not entries:
        raise ServicesFileError(f"{where} has no list of services: give one at least, such as - {EXAMPLE}.")
    if len(entries) > MOST_KINDS:
        raise ServicesFileError(f"{where} has {len(entries)} entries: give {MOST_KINDS} at most, with weights.")
    kinds = []
    for number, entry in enumerate(entries, 1):
        try:
            kinds.append(_kind(entry, image, replicas, whole_names))
        except ValueError as error:
            raise ServicesFileError(f"{where}, entry {number}: {untrusted.line(str(error))}") from None
    return kinds


def _kind(entry: t.Any, image: str, replicas: int, whole_names: bool) -> Kind:
    """One entry. ValueError with a sentence."""
    if not isinstance(entry, dict):
        raise ValueError(f"it is {_shown(entry)}, and has to be a mapping, such as {EXAMPLE}.")
    for key in entry:
        if key == "name":
            raise ValueError(
                "there is no key name: the run names its services, so that cleanup finds them; leave it out."
            )
        if key not in KEYS:
            near = difflib.get_close_matches(key, KEYS, 1, 0.6)
            hint = f"did you mean {near[0]}?" if near else f"there are {', '.join(KEYS)}."
            raise ValueError(f"there is no key {_shown(key)}: {hint}")
    entry = {key: value for key, value in entry.items() if value != ""}  # what is left empty is not given
    named = _text(entry.get("image", image), "image")
    if not named.isprintable() or " " in named:
        raise ValueError(f"image is {_shown(named)}: give the full name of an image, such as {IMAGE}.")
    if whole_names and (wrong := unfit(named, "image")):
        raise ValueError(wrong)
    env, command = entry.get("env", {}), entry.get("command", [])
    if not isinstance(env, dict):
        raise ValueError(
            f"env is {_shown(env, secret=True)}: give a mapping of names to values, such as {{LOG_LEVEL: info}}."
        )
    for name in env:
        if not name or "=" in name or not name.isprintable():
            shown = _shown(re.sub(r"(?s)=.+", "=…", name))
            raise ValueError(f"env has the name {shown}: no variable can have it; correct it.")
    if not isinstance(command, list):
        raise ValueError(f"command is {_shown(command, secret=True)}: give a list of words, such as [sleep, 1h].")
    return Kind(
        image=named,
        replicas=_whole(entry.get("replicas", str(replicas)), "replicas"),
        env={_text(name, "env"): _text(value, f"env.{name}", secret=True) for name, value in env.items()},
        command=[_text(word, "command") for word in command],
        weight=_whole(entry.get("weight", "1"), "weight"),
    )


def _whole(value: t.Any, name: str) -> int:
    if isinstance(value, str) and re.fullmatch(r"[0-9]{1,9}", value) and 1 <= int(value) <= MOST[name]:
        return int(value)
    raise ValueError(f"{name} is {_shown(value)}: give a whole number from 1 to {MOST[name]}.")


def _text(value: t.Any, name: str, *, secret: bool = False) -> str:
    """A text that a request can carry. The value of a variable is not shown."""
    if not isinstance(value, str):
        raise ValueError(f"{name} is {'no text' if secret else _shown(value)}: give a text.")
    if value.startswith(VAULT):
        raise ValueError(f"{name} is encrypted by itself: encrypt the whole file (ansible-vault encrypt) instead.")
    if "\0" in value or any("\ud800" <= character <= "\udfff" for character in value):
        raise ValueError(f"{name} has a character that no process can be given: take it out.")
    return value


def _shown(value: t.Any, *, secret: bool = False) -> str:
    if isinstance(value, (dict, list)):
        return "a mapping" if isinstance(value, dict) else "a list"
    if secret:
        return "a text"
    return repr(value if len(value) <= 60 else f"{value[:59]}…")
