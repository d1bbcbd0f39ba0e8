# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read the user's services file, which holds either a list of service definitions or Warren manifests."""

from __future__ import annotations

import copy
import dataclasses
import functools
import os
import re
import typing as t
from collections.abc import Iterator, Sequence

from ansible.module_utils.parsing.convert_bool import boolean

from ....module_utils.api.images import image_name_error
from ....module_utils.generator.workload import GLOBAL, REPLICATED, Kind, Workload
from ....module_utils.records.defaults import MAXIMUM
from ....module_utils.records.limits import MAX_SERVICES
from ....module_utils.text import untrusted
from ....module_utils.text.spelling import correction
from . import user_yaml

KEYS = tuple(field.name for field in dataclasses.fields(Kind) if not field.name.startswith("_"))
MOST = {"replicas": MAXIMUM["replicas"], "weight": 1000, "_limits": 100}
MAX_KINDS = 1000
IMAGE = "docker.io/library/nginx:alpine"
EXAMPLE = f"{{image: {IMAGE}, replicas: 3}}"
VAULT, LIMIT = user_yaml.VAULT, user_yaml.LIMIT
_SETTING = "warren_load_services_file"
_FORMS = f"give a list of services, such as - {EXAMPLE}, or Warren's manifests of `kind: Service`."
_MANIFEST = ("apiVersion", "kind", "metadata", "spec")
# What Warren's API, manual and examples have besides. None of it changes the number of services or containers.
_OTHER_KINDS = ("Secret", "Volume", "Ingress", "NetworkPolicy")
_METADATA = ("name", "namespace", "labels", "annotations")
_UNSENT_SPEC = (
    *("deployStrategy", "updateConfig", "healthCheck", "restartPolicy", "stopTimeout"),
    *("resources", "networks", "ports", "volumes", "secrets", "labels"),
)

Entry = dict[str, object]


class _KindArguments(t.TypedDict, total=False):
    image: str
    replicas: int
    weight: int
    env: dict[str, str]
    command: list[str]
    mode: str
    failing: bool
    bystander: bool
    temporary: bool
    _limits: int


class ServicesFileError(Exception):
    """The services file is invalid. The message gives the file, the line and how to fix the problem."""


def read(path: str, decrypt: t.Callable[[str], str]) -> str:
    """Return the text of a services file, decrypting it if it is vault-encrypted. Raises ServicesFileError."""
    if not os.path.isfile(path):
        raise ServicesFileError(
            f"{_SETTING} {path} is not a file on the controller: give a file with a list of services, such as - "
            f"{EXAMPLE}."
        )
    try:
        return user_yaml.read(path, decrypt)
    except user_yaml.YamlError as error:
        raise ServicesFileError(f"{_SETTING} {error}") from None


def parse(text: str, path: str, image: str, replicas: int, *, whole_names: bool = True) -> list[Kind]:
    """Parse the text of a services file into a list of service kinds. Raises ServicesFileError.

    ``image`` and ``replicas`` are the defaults for entries that omit them.
    If ``whole_names`` is true, image names must be fully qualified, as Warren's workers require.
    """
    kinds = []
    for line, entry in _read_entries(text, path)[0]:
        arguments: _KindArguments = {"image": image, "replicas": replicas, **entry}
        kinds.append(Kind(**arguments))
        if whole_names and (name_error := image_name_error(kinds[-1].image, "image")):
            raise _error(path, line, name_error)
    return kinds


def unsent_part_warnings(text: str, path: str) -> list[str]:
    """Return a warning about the valid parts of manifests that a run cannot send, if there are any."""
    return [untrusted.sanitise_line(f"{_SETTING} {path}: {warning}") for warning in _read_entries(text, path)[1]]


def unused_entry_errors(text: str, path: str, services: int, typed: t.Collection[str] = ()) -> list[str]:
    """Return errors about the entries that get no service, and the settings from -e (``typed``) that all override."""
    entries, errors = _read_entries(text, path)[0], []
    shares = Workload(parse(text, path, IMAGE, 1, whole_names=False)).shares(services)
    if unused_lines := [line for (line, _entry), count in zip(entries, shares, strict=True) if not count]:
        total_weight = sum(entry.get("weight", 1) for _line, entry in entries)
        lines = _line_list(unused_lines)
        problem = (
            f"{len(unused_lines)} of {len(entries)} kinds of service get none of the {services} services ({lines})"
        )
        errors.append(f"{problem}: run with -e services={total_weight} or more.")
    errors += [
        f"every kind has its own {name}, so warren_load_{name} has no effect: leave it out."
        for name in ("image", "replicas")
        if name in typed and all(name in entry for _line, entry in entries)
    ]
    return [untrusted.sanitise_line(f"{_SETTING} {path}: {error}") for error in errors]


def values(path: str, decrypt: t.Callable[[str], str]) -> list[str]:
    """Return the environment values and command words in a services file. A file that no run accepts has none."""
    try:
        kinds = parse(read(path, decrypt), path, IMAGE, 1, whole_names=False)
    except ServicesFileError:
        return []
    return sorted({value for kind in kinds for value in kind.values()})


def _error(path: str, line: int, problem: str) -> ServicesFileError:
    return ServicesFileError(untrusted.sanitise_line(f"{_SETTING} {path}, line {line}: {problem}"))


def _line_list(lines: Sequence[int]) -> str:
    noun = "lines" if len(lines) > 1 else "line"
    ellipsis = ", ..." if len(lines) > 5 else ""
    return f"{noun} {', '.join(map(str, lines[:5]))}{ellipsis}"


@functools.lru_cache(maxsize=4)  # one task parses the same file several times
def _read_entries(text: str, path: str) -> tuple[list[tuple[int, _KindArguments]], list[str]]:
    """Parse a services file into ([(line number, validated entry), ...], warnings about ignored manifest parts)."""
    entries, lines_by_ignored_part = [], dict[str, list[int]]()
    try:
        for line, item in _items(user_yaml.parse(text, path, typed=False), path):
            entry, ignored_parts = _from_manifest(item, path) if "kind" in item else (item, [])
            for name in ignored_parts:
                lines_by_ignored_part.setdefault(name, []).append(line)
            if entry is not None:
                entries.append((line, _validate_entry(entry, path)))
    except user_yaml.YamlError as error:
        raise ServicesFileError(f"{_SETTING} {error}") from None
    if not entries:
        raise ServicesFileError(f"{_SETTING} {path} has no list of services: {_FORMS}")
    if len(entries) > MAX_KINDS:
        raise ServicesFileError(
            f"{_SETTING} {path} has {len(entries)} entries: give {MAX_KINDS} at most, and use `weight` to set each "
            "entry's share of the services."
        )
    if (weight := sum(entry.get("weight", 1) for _line, entry in entries)) > MAX_SERVICES:
        raise ServicesFileError(
            f"{_SETTING} {path} has weights that add up to {weight}, but the limit is {MAX_SERVICES}: lower them all."
        )
    names = ", ".join(f"{name} ({_line_list(lines)})" for name, lines in lines_by_ignored_part.items())
    warning = f"the run creates services with its own names and cannot send these parts of manifests: {names}."
    return entries, [warning] if lines_by_ignored_part else []


def _items(documents: list[object], path: str) -> Iterator[tuple[int, Entry]]:
    for document in documents:
        items = document if isinstance(document, list) else [document]
        for position, item in enumerate(items):
            line = user_yaml.line_of(document, position)
            if isinstance(item, dict):
                user_yaml.match_keys(item, (*KEYS, *_MANIFEST))
            if not isinstance(item, dict) or (item is document and "kind" not in item):
                raise _error(path, line, f"this is {_describe(item, secret=True)}: {_FORMS}")
            yield line, item


def _from_manifest(manifest: Entry, path: str) -> tuple[Entry | None, list[str]]:
    """Convert a `warren apply` manifest to (entry, ignored parts). The entry is None if it is not a service."""
    kinds = ("Service", *_OTHER_KINDS)
    kind = user_yaml.match_keyword(manifest["kind"], kinds)
    if kind not in kinds:
        problem = f"Warren has no kind {_describe(kind)}: {_hint(str(kind), kinds, 'kinds')}"
        raise _error(path, user_yaml.line_of(manifest, "kind"), problem)
    if kind != "Service":
        return None, [f"kind {_describe(kind)}"]
    spec, metadata = (value if isinstance(value := manifest.get(key), dict) else {} for key in ("spec", "metadata"))
    user_yaml.match_keys(spec, KEYS)
    _refuse_unknown_keys(manifest, _MANIFEST, "a manifest", path)
    _refuse_unknown_keys(metadata, _METADATA, "metadata", path)
    _refuse_unknown_keys(spec, (*KEYS, *_UNSENT_SPEC), "spec", path)
    if not spec.get("image"):
        raise _error(path, user_yaml.line_of(manifest, "spec"), "this service has no spec.image: add it.")
    is_global = str(spec.get("mode")).lower() == GLOBAL
    sent_keys = set(KEYS) - ({"replicas"} if is_global else set())  # Warren ignores the replicas of a global service
    ignored_parts = [f"metadata.{key}" for key in metadata if key.lower() != "name"]
    ignored_parts += [f"spec.{key}" for key in spec if key not in sent_keys]
    entry = copy.copy(spec)  # copy, because YAML aliases may share the spec; the copy keeps the line numbers
    for key in spec.keys() - sent_keys:
        del entry[key]
    entry["replicas"] = entry.get("replicas") or "1"  # Warren's default
    return entry, ignored_parts


def _refuse_unknown_keys(mapping: Entry, valid: Sequence[str], place: str, path: str) -> None:
    """Raise ServicesFileError for an unknown key. Warren writes its fields both as healthCheck and as health_check."""
    known = {name.lower() for name in valid}
    for key in mapping:
        if key not in valid and (key.lower().replace("_", "") not in known or key.lower().replace("_", "") in KEYS):
            problem = f"{place} has no key {_describe(key)}: {_hint(key, valid, 'keys')}"
            raise _error(path, user_yaml.line_of(mapping, key), problem)


def _hint(given: str, valid: Sequence[str], noun: str) -> str:
    names = {name.lower(): name for name in valid}
    suggestion = correction(given.lower().strip(" ."), names)
    return f"did you mean {names[suggestion]}?" if suggestion else f"the valid {noun} are {', '.join(valid)}."


def _validate_entry(entry: Entry, path: str) -> _KindArguments:
    """Validate an entry and return it as keyword arguments for Kind. Empty values are omitted."""
    arguments: dict[str, object] = {}
    flags = dict.fromkeys(("failing", "bystander", "temporary"), _boolean)
    parsers = {"image": _image, "env": _env, "command": _command, "mode": _mode, **flags}
    for key, value in entry.items():
        try:
            if key == "name":
                raise ValueError(
                    "the key `name` is not allowed: the run names its services itself so that the cleanup can find "
                    "them; remove the key."
                )
            if key not in (*KEYS, "_limits"):
                raise ValueError(f"there is no key {_describe(key)}: {_hint(key, KEYS, 'keys')}")
            if value != "":
                arguments[key] = parsers.get(key, _whole_number)(value, key)
        except ValueError as error:
            raise _error(path, user_yaml.line_of(entry, key), str(error)) from None
    if arguments.get("mode") == GLOBAL and arguments.setdefault("replicas", 1) != 1:
        problem = "a global service has one container on each node: remove `replicas`."
        raise _error(path, user_yaml.line_of(entry, "replicas"), problem)
    return t.cast("_KindArguments", arguments)


def _image(value: object, name: str) -> str:
    text = _validate_text(value, name)
    if not text.isprintable() or " " in text:
        raise ValueError(f"{name} is {_describe(value)}: give the full name of an image, such as {IMAGE}.")
    return str(value)


def _mode(value: object, name: str) -> str:
    if isinstance(value, str) and value.lower() in (REPLICATED, GLOBAL):
        return value.lower()
    raise ValueError(f"{name} is {_describe(value)}: give {REPLICATED} or {GLOBAL}.")


def _boolean(value: object, name: str) -> bool:
    try:
        return bool(boolean(str(value)))
    except TypeError:
        raise ValueError(f"{name} is {_describe(value)}: give true or false.") from None


def _env(value: object, name: str) -> dict[str, str]:
    if isinstance(value, list) and all(isinstance(pair, dict) for pair in value):
        value = _env_from_pairs(value)
    if not isinstance(value, dict):
        raise ValueError(
            f"{name} is {_describe(value, secret=True)}: give a mapping of names to values, such as "
            f"{{LOG_LEVEL: info}}."
        )
    for key in value:
        if not key or "=" in key or not key.isprintable():
            key_text = _describe(re.sub(r"(?s)=.+", "=…", key))
            raise ValueError(f"{name} contains {key_text}, which is not a valid variable name: correct it.")
    return {key: _validate_text(text, f"{name}.{key}") for key, text in value.items()}


def _env_from_pairs(pairs: list[Entry]) -> Entry:
    """Convert an environment from a list of `{name, value}` items, the form in most Warren examples, to a mapping."""
    lines: dict[str, int] = {}
    for pair in pairs:
        user_yaml.match_keys(pair, ("name", "value"))
        name, line = pair.get("name"), user_yaml.line_of(pair)
        if not isinstance(name, str) or pair.keys() - {"name", "value"}:
            raise ValueError(
                f"the variable in line {line} has the keys {', '.join(pair)}: give only `name` and `value`."
            )
        if name in lines:
            raise ValueError(f"env.{name} appears twice, in lines {lines[name]} and {line}: remove one.")
        lines[name] = line
    return {str(pair["name"]): pair.get("value", "") for pair in pairs}


def _command(value: object, name: str) -> list[str]:
    if not isinstance(value, list):
        raise ValueError(f"{name} is {_describe(value, secret=True)}: give a list of words, such as [sleep, 1h].")
    return [_validate_text(word, name) for word in value]


def _whole_number(value: object, name: str) -> int:
    if isinstance(value, str) and re.fullmatch(r"[0-9]{1,9}", value) and 1 <= int(value) <= MOST[name]:
        return int(value)
    raise ValueError(f"{name} is {_describe(value)}: give a whole number from 1 to {MOST[name]}.")


def _validate_text(value: object, name: str) -> str:
    """Return ``value`` if it is a string that can be sent in a request. Raises ValueError otherwise."""
    if not isinstance(value, str):
        raise ValueError(f"{name} is {_describe(value)}: give a string.")
    if value.startswith(VAULT):
        raise ValueError(f"{name} is encrypted, but has no tag: write `!vault |` before it.")
    if "\0" in value or value.encode(errors="replace").decode() != value:
        raise ValueError(f"{name} contains a character that cannot be passed to a process: remove the character.")
    return value


def _describe(value: object, *, secret: bool = False) -> str:
    if isinstance(value, (dict, list)):
        return "a mapping" if isinstance(value, dict) else "a list"
    if secret or isinstance(value, user_yaml.Vaulted):
        return "a string"
    text = str(value)
    return repr(text if len(text) <= 60 else f"{text[:59]}…")
