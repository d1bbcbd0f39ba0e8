# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one reader of YAML files that users write. PRIVATE to the collection."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Iterator

import yaml
from ansible.errors import AnsibleError

from ansible_collections.warren.load.plugins.module_utils import untrusted

VAULT = b"$ANSIBLE_VAULT"


class YamlError(Exception):
    """str() is one sentence with the file, the line and the remedy."""


class _Mapping(dict[t.Any, t.Any]):
    line = 1
    lines: dict[t.Any, int]


class _List(list[t.Any]):
    line = 1
    lines: dict[t.Any, int]


class _Loader(yaml.SafeLoader):
    def construct_yaml_map(self, node: t.Any) -> Iterator[_Mapping]:
        found = _Mapping()
        yield found
        found.update(self.construct_mapping(node))
        found.line = node.start_mark.line + 1
        found.lines = {self.construct_object(key): key.start_mark.line + 1 for key, _value in node.value}

    def construct_yaml_seq(self, node: t.Any) -> Iterator[_List]:
        found = _List()
        yield found
        found.extend(self.construct_sequence(node))
        found.line = node.start_mark.line + 1
        found.lines = {position: item.start_mark.line + 1 for position, item in enumerate(node.value)}


_Loader.add_constructor("tag:yaml.org,2002:map", _Loader.construct_yaml_map)
_Loader.add_constructor("tag:yaml.org,2002:seq", _Loader.construct_yaml_seq)


def read(path: str, decrypt: Callable[[str], str]) -> str:
    """The text of a file. ``decrypt`` reads a vault. Raises YamlError."""
    try:
        content = untrusted.read_file(path, untrusted.MEGABYTE)
        return decrypt(path) if content.startswith(VAULT) else content.decode("utf-8-sig")
    except (OSError, ValueError, AnsibleError) as error:
        raise YamlError(f"{path} cannot be read ({untrusted.line(str(error))}).") from None


def parse(text: str, name: str) -> list[t.Any]:
    """The documents of the file ``name`` that are not empty. Raises YamlError."""
    try:
        return [document for document in yaml.load_all(text, Loader=_Loader) if document is not None]
    except (yaml.YAMLError, RecursionError, ValueError) as error:
        mark = getattr(error, "problem_mark", None)
        problem = untrusted.line(str(getattr(error, "problem", error)))
        raise YamlError(f"{name}, line {mark.line + 1 if mark else 1}: {problem}: correct the YAML.") from None


def line_of(container: t.Any, key: t.Any = None) -> int:
    """The line of a mapping or list from parse(), or of one of its keys or positions."""
    return int(getattr(container, "lines", {}).get(key, getattr(container, "line", 1)))
