# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Join tokens: kept in the memory of the manager that issued them, and passed to joining nodes by flag or file.

Warren accepts a token only on the command line, where any local user can read it. `--token-file` exists only in the
simulator.
"""

from __future__ import annotations

import dataclasses
import secrets
import time
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.files import replacing

if t.TYPE_CHECKING:
    import argparse

LIFETIME = 24 * 3600.0  # seconds until a join token expires


@dataclasses.dataclass(frozen=True)
class Token:
    """A join token. ``text`` is 64 lowercase hex digits, and ``expires`` is a Unix time in seconds."""

    text: str
    role: str
    expires: float


class Tokens:
    """The join tokens that one manager has issued."""

    def __init__(self) -> None:
        self._issued: dict[str, Token] = {}

    def generate(self, role: str) -> Token:
        """Issue a new token. Like Warren, accept any string as the role."""
        token = Token(secrets.token_hex(32), role, time.time() + LIFETIME)
        self._issued[token.text] = token
        return token

    def role(self, text: str) -> str:
        """Return a token's role. Raises ValueError with Warren's message if the token is unknown or expired."""
        token = self._issued.get(text)
        if token is None:
            raise ValueError("invalid token")
        if time.time() > token.expires:
            raise ValueError("token expired")
        return token.role


def add_flags(parser: argparse.ArgumentParser, help_text: str) -> None:
    """Add Warren's `--token` flag, with ``help_text`` as its help text, and the alternative `--token-file`."""
    parser.add_argument("--token", default="", help=help_text)
    parser.add_argument(
        "--token-file", default="", metavar="PATH", help="file with that token, which `ps` does not show"
    )


def read_token(arguments: argparse.Namespace) -> str:
    """Return the token from `--token` or `--token-file`, or "" if neither is set.

    Raises ValueError if both are set or the file cannot be read.
    """
    path = arguments.token_file
    if not path:
        return str(arguments.token)
    if arguments.token:
        raise ValueError("--token and --token-file exclude each other: drop one of them")
    try:
        with open(path, encoding="ascii", errors="replace") as file:
            return file.read(1000).strip()
    except OSError as error:
        raise ValueError(
            f"--token-file {path} cannot be read ({error.strerror}): write it with `cluster join-token --token-file`"
        ) from error


def write(path: Path, text: str) -> None:
    """Write a token to a file that only its owner can read, replacing any existing file."""
    with replacing(path, 0o600) as file:
        file.write(f"{text}\n".encode())
