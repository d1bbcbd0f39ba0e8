# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of the trees from which hosts run our modules: one for nodes, and a whole one for generators."""

from __future__ import annotations

import base64
import fcntl
import hashlib
import marshal
import os
import sys
import typing as t
import zlib
from collections.abc import Callable, Iterator
from importlib.util import MAGIC_NUMBER
from pathlib import Path

from ...module_utils.files import write_whole
from ..ansible_glue import bytecode
from ..ansible_glue.ansible_compat import ANSIBLE
from ..paths import COLLECTION
from . import archives

type Kind = t.Literal["node", "whole"]

PLUGINS = "ansible_collections/warren/load/plugins"
NODE_MODULES = ("_node", "diagnose", "evidence", "fault", "footprint", "host_info", "profile", "sampler")
NODE_PACKAGES = ("dispatch.py", "files.py", "node", "records", "stats/correlation.py", "stats/trends.py", "text")
UNUSED_OF_ANSIBLE = ("_embed", "csharp", "facts", "powershell", "urls.py")
UNCHECKED = b"\x01" + bytes(11)  # the flags and hash of a .pyc file that is not compared with its source (PEP 552)


def _python_files(path: str) -> Iterator[str]:
    if path.endswith(".py"):
        yield path
    for folder, _subfolders, names in os.walk(path):
        yield from (f"{folder}/{name}" for name in names if name.endswith(".py") and not name.startswith("."))


def paths(kind: Kind) -> dict[str, str]:
    """Return the installed files of a tree, by their names in it."""
    ours = ["modules", "module_utils"]
    if kind == "node":
        ours = [*(f"modules/{name}.py" for name in NODE_MODULES), *(f"module_utils/{name}" for name in NODE_PACKAGES)]
    theirs = [f"module_utils/{name}" for name in os.listdir(f"{ANSIBLE}/module_utils") if name not in UNUSED_OF_ANSIBLE]
    return {
        package + file.removeprefix(root): file
        for package, root, parts in ((PLUGINS, f"{COLLECTION}/plugins", ours), ("ansible", ANSIBLE, theirs))
        for part in parts
        for file in _python_files(f"{root}/{part}")
    }


def _sources(kind: Kind) -> dict[str, bytes]:
    return archives.with_packages({name: Path(path).read_bytes() for name, path in paths(kind).items()})


def _bytecode(kind: Kind) -> Iterator[tuple[str, bytes]]:
    for name, path in paths(kind).items():
        folder, file = os.path.split(name.removesuffix(".py"))
        content = MAGIC_NUMBER + UNCHECKED + marshal.dumps(bytecode.CachingLoader(file, path).get_code(file))
        yield f"{folder}/__pycache__/{file}.{sys.implementation.cache_tag}.pyc", content


def _once(name: str, compute: Callable[[], str]) -> str:
    """Compute a text once for the playbook, whose tasks are separate processes."""
    try:
        with open(f"{bytecode.CACHE}/{name}", "a+", encoding="ascii") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            file.seek(0)
            if not (text := file.read()).endswith("\n"):  # the process that began to write it may have been killed
                file.truncate(0)
                file.write(text := f"{compute()}\n")
    except OSError:  # as on a full disk, where cleanup.yml must still work
        return compute()
    return text.removesuffix("\n")


def _digest_of(sources: dict[str, bytes]) -> str:
    return hashlib.sha256(marshal.dumps(sorted(sources.items()), 2)).hexdigest()[:16]


def digest(kind: Kind) -> str:
    return _once(f"{kind}.digest", lambda: _digest_of(_sources(kind)))


def encoded(kind: Kind) -> tuple[str, str]:
    """Return a tree's digest, and its compressed zip archive in base64.

    The digest differs from digest() if the collection has been edited since.
    """

    def build() -> str:
        sources = _sources(kind)
        return f"{_digest_of(sources)} {base64.b64encode(zlib.compress(archives.pack(sources), 9)).decode()}"

    name, _space, content = _once(f"{kind}.encoded", build).partition(" ")
    return name, content


def compiled() -> tuple[str, str]:
    """Return the whole tree's digest, and the path of a zip archive with the controller's bytecode. Raises OSError."""
    path = Path(bytecode.CACHE, "whole.zip")

    def build() -> str:
        sources = _sources("whole")
        write_whole(path, archives.pack(sources | dict(_bytecode("whole"))))
        return _digest_of(sources)

    return _once("whole.compiled", build), str(path)
