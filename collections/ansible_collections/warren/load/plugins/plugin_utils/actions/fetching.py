# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Copy a file from a task's host to the controller, reading it as the user that the task runs as."""

from __future__ import annotations

import base64
import contextlib
import functools
import itertools
import stat
import typing as t

from ansible.errors import AnsibleError

from ...module_utils.files import replacing
from ...module_utils.text import untrusted
from ..results.stored_files import MAX_BYTES
from .framing import OutputFrame, failure_reason

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence
    from pathlib import Path

    from ansible.plugins.action import ActionBase

# Bytes to read with one command. The time that Ansible takes to collect output grows with the square of its size.
CHUNK_BYTES = 4 * untrusted.MEGABYTE


class FileTooLargeError(AnsibleError):
    """A file on the host exceeds the limit."""


def fetch(action: ActionBase, source: str, dest: Path, limit: int = MAX_BYTES, *, offset: int = 0) -> None:
    """Copy a file of at most ``limit`` bytes from the host to ``dest``, from ``offset`` on.

    Ansible's own transfer reads as the login user, who may be unable to read a file that a task wrote as root. It also
    adds the login shell's greeting to the file. Raises AnsibleError or OSError, and then leaves ``dest`` as it was.
    """
    _store(dest, _chunks(action, source, offset, limit))


class Fetcher:
    """Copies files from a host. One command reads the first chunk of all ``sources``, which is all that most have."""

    def __init__(self, action: ActionBase, sources: Sequence[str]) -> None:
        self._action, self._sources = action, sources

    def __call__(self, source: str, dest: Path) -> None:
        """Copy a file to ``dest``. Raises AnsibleError or OSError."""
        first = self._first_chunks.get(source, b"")
        is_complete = source in self._first_chunks and len(first) < CHUNK_BYTES
        rest = () if is_complete else _chunks(self._action, source, len(first), MAX_BYTES)
        _store(dest, itertools.chain([first], rest))

    @functools.cached_property
    def _first_chunks(self) -> dict[str, bytes]:
        """The chunks that arrived intact. Any other file is read by itself, which tells what is wrong with it."""
        commands = (
            f"{_read_command(self._action, source, 0, CHUNK_BYTES)} || echo '!'; echo ," for source in self._sources
        )
        parts = OutputFrame().run(self._action._low_level_execute_command, "; ".join(commands))["stdout"].split(",")
        chunks = {}
        for source, text in zip(self._sources, parts[:-1], strict=False):
            with contextlib.suppress(ValueError):
                chunks[source] = base64.b64decode("".join(text.split()), validate=True)
        return chunks if len(parts) == len(self._sources) + 1 else {}


def _store(dest: Path, chunks: Iterable[bytes]) -> None:
    with replacing(dest, stat.S_IMODE(dest.stat().st_mode) if dest.exists() else 0o666) as file:
        file.writelines(chunks)


def _chunks(action: ActionBase, source: str, offset: int, limit: int) -> Iterator[bytes]:
    """Yield a file from ``offset`` on. Raises FileTooLargeError if it has more than ``limit`` bytes."""
    while True:
        chunk_size = min(CHUNK_BYTES, limit + 1 - offset)
        chunk = _read(action, source, offset, chunk_size)
        offset += len(chunk)
        if offset > limit:
            raise FileTooLargeError(f"{source} has more than {untrusted.megabytes(limit)}")
        yield chunk
        if len(chunk) < chunk_size:
            return


def _read_command(action: ActionBase, source: str, offset: int, size: int) -> str:
    quoted = action._connection._shell.quote(source)
    read_check = f"head -c 1 <{quoted} >/dev/null"  # check first, because the pipeline would hide a read error
    return f"{read_check} && tail -c +{offset + 1} <{quoted} 2>/dev/null | head -c {size} | base64"


def _read(action: ActionBase, source: str, offset: int, size: int) -> bytes:
    """Return at most ``size`` bytes of the remote file, starting at ``offset``."""
    # The action may be a user's own, which does not frame its commands.
    reply = OutputFrame().run(action._low_level_execute_command, _read_command(action, source, offset, size))
    if reply["rc"]:
        raise AnsibleError(f"{source} cannot be read ({failure_reason(reply)})")
    try:
        return base64.b64decode("".join(reply["stdout"].split()), validate=True)
    except ValueError as error:
        raise AnsibleError(f"{source} arrived damaged") from error
