# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluate a setting once for a run, although its template gives another value each time. PRIVATE to the collection.

Ansible evaluates a template wherever it is used, and each task has a process of its own. So the first value of a
template that can vary is kept in a file. Hosts share it if the variables that it refers to are the same.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import re
import shutil
import typing as t
from collections.abc import Mapping
from pathlib import Path

from ansible import constants

from ansible_collections.warren.load.plugins.module_utils.masking import is_secret
from ansible_collections.warren.load.plugins.plugin_utils._common import ansible_compat

if t.TYPE_CHECKING:
    from collections.abc import Callable

    from ansible_collections.warren.load.plugins.plugin_utils._common.variables import Variables

_TEMPLATE = re.compile(r"\{\{.*?\}\}|\{%.*?%\}", re.DOTALL)
_WORD = re.compile(r"[A-Za-z_]\w*")
# The functions and filters that can give another result for the same arguments.
_VARYING = frozenset(("lookup", "query", "q", "now", "strftime", "random", "shuffle", "random_mac", "password_hash"))
# With these, a template reads variables that it does not name.
_READ_OTHER_VARIABLES = frozenset(("vars", "varnames", "template"))


def evaluate(name: str, variables: Variables, template: Callable[[object], object]) -> object:
    """Return the value of a setting among a host's untemplated variables. Raises AnsibleError."""
    sources, words = _sources(name, variables)
    if _VARYING.isdisjoint(words) or is_secret(name):
        return template(variables[name])
    if not _READ_OTHER_VARIABLES.isdisjoint(words):
        sources["inventory_hostname"] = str(variables.get("inventory_hostname"))
    path = _folder() / hashlib.sha256(json.dumps(sources, sort_keys=True).encode()).hexdigest()
    if not path.exists():
        value = template(variables[name])
        if ansible_compat.ciphertext_of(value) or not _store_first(path, value):
            return value
    return json.loads(path.read_bytes())


def forget() -> None:
    """Let the next run of this playbook evaluate its settings again."""
    shutil.rmtree(_folder(), ignore_errors=True)


def _folder() -> Path:
    return Path(constants.DEFAULT_LOCAL_TMP, "warren-load-settings")


def _sources(name: str, variables: Variables) -> tuple[dict[str, str], set[str]]:
    """Return the untemplated text of a variable and of all that it refers to, and the words in their templates."""
    sources: dict[str, str] = {}
    words: set[str] = set()
    pending = [name]
    while pending:
        current = pending.pop()
        sources[current] = _text(variables[current])
        new_words = set(_WORD.findall(" ".join(_TEMPLATE.findall(sources[current])))) - words
        words |= new_words
        pending += [word for word in new_words - {"hostvars", "vars", name} if word in variables]
    return sources, words


def _text(value: object) -> str:
    """Return a value as text, without decrypting or templating any of it."""
    if ciphertext := ansible_compat.ciphertext_of(value):
        return ciphertext
    if isinstance(value, Mapping):
        return repr([(str(key), _text(item)) for key, item in value.items()])
    return repr([_text(item) for item in value]) if isinstance(value, (list, tuple)) else str(value)


def _store_first(path: Path, value: object) -> bool:
    """Store a value, unless another process was faster. Return False if the disk has no room."""
    draft = path.with_suffix(f".{os.getpid()}")
    with contextlib.suppress(OSError):
        path.parent.mkdir(exist_ok=True)
        draft.write_text(json.dumps(value, default=str), encoding="utf-8")
        os.link(draft, path)
    draft.unlink(missing_ok=True)
    return path.exists()
