# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Join tokens: in the memory of the manager that made them (facts/warren.md 3.2), and on their way to who joins.

Warren takes them on the command line alone, where every user of the machine can read them. `--token-file` is ours.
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

LIFETIME = 24 * 3600.0  # seconds


@dataclasses.dataclass(frozen=True)
class Token:
    """``text``: 64 lowercase hex digits; ``expires``: seconds since 1970."""

    text: str
    role: str
    expires: float


class Tokens:
    """The tokens of one manager."""

    def __init__(self) -> None:
        self._known: dict[str, Token] = {}

    def generate(self, role: str) -> Token:
        """A new token; any text will do for a role, as with Warren."""
        token = Token(secrets.token_hex(32), role, time.time() + LIFETIME)
        self._known[token.text] = token
        return token

    def role(self, text: str) -> str:
        """The role of a live token; ValueError with Warren's text otherwise."""
        token = self._known.get(text)
        if token is None:
            raise ValueError("invalid token")
        if time.time() > token.expires:
            raise ValueError("token expired")
        return token.role


def add_flags(parser: argparse.ArgumentParser, what: str) -> None:
    """`--token` as Warren has it, and a file in its place."""
    parser.add_argument("--token", default="", help=what)
    parser.add_argument(
        "--token-file", default="", metavar="PATH", help="file with that token, which `ps` does not show"
    )


def given(arguments: argparse.Namespace) -> str:
    """The token that the flags give, "" if they give none; ValueError with a sentence where the file cannot be read."""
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
    """Put a token into a file that its owner alone can read, in place of the one that was there."""
    with replacing(path, 0o600) as file:
        file.write(f"{text}\n".encode())
