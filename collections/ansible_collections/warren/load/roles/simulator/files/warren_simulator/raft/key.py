# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The secret key that the managers of a cluster share, in a file that only its owner can read."""

from __future__ import annotations

import os
import re
import secrets
import stat
from pathlib import Path

KEY_PATTERN = re.compile(r"[0-9a-f]{64}")


class KeyFileError(Exception):
    """The Raft key file is unusable. The message says why, and how to fix it."""


def make_key(path: Path) -> None:
    """Atomically write a new random key to ``path``, unless the file already exists."""
    temporary = path.with_name(f"{path.name}.{secrets.token_hex(8)}")
    try:
        with open(os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, 0o600), "w") as file:
            file.write(secrets.token_hex(32) + "\n")
        try:
            os.link(temporary, path)  # fails if the path exists, even as a dangling symlink
        except FileExistsError:
            pass
        finally:
            temporary.unlink()
    except OSError as error:
        raise KeyFileError(f"--raft-key-file {path} cannot be created: {error.strerror}") from error


def read_key(path: Path) -> bytes:
    """Return the key in ``path``. Raises KeyFileError if the file is missing, malformed or open to other users."""
    try:
        with open(
            os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), encoding="ascii", errors="replace"
        ) as file:
            status = os.fstat(file.fileno())
            regular = stat.S_ISREG(status.st_mode)
            text = file.read(100).strip() if regular else ""
    except OSError as error:
        raise KeyFileError(
            f"--raft-key-file {path} cannot be read ({error.strerror}): copy the file of that name from the cluster's "
            "first manager"
        ) from error
    if not regular or status.st_uid != os.geteuid() or status.st_mode & 0o077:
        raise KeyFileError(
            f"--raft-key-file {path} must be owned by the user who runs the manager, and readable by nobody else: "
            "chown it, and chmod it to 600"
        )
    if not KEY_PATTERN.fullmatch(text):
        raise KeyFileError(f"--raft-key-file {path} does not hold 64 hex digits: copy it from the first manager again")
    return bytes.fromhex(text)
