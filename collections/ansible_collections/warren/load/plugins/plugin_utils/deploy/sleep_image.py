# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build a container image from this machine's `sh` and `sleep`, without a registry."""

from __future__ import annotations

import os
import re
import shutil
from pathlib import Path

from ...module_utils.api.images import CREATION, SLEEP, START, UNSTARTABLE
from ...module_utils.files import write_whole
from ...module_utils.node.inspection import programs
from ...module_utils.node.system import commands
from . import image_archive

MISSING_COMMAND, UNKNOWN_USER = "/bin/no-such-command", "no-such-user"
_INTERPRETER = re.compile(rb"#! *(/\S+)")
_LIBRARY = re.compile(r"(/\S+) \(0x")


def write(path: Path) -> None:
    """Write the image, and two variants of it that cannot run, in the format of `docker save`. Raises OSError."""
    files: dict[str, bytes] = {}
    for name in ("sh", "sleep"):
        program = shutil.which(name, path="/bin:/usr/bin") or shutil.which(name) or f"/bin/{name}"
        files[f"bin/{name}"] = Path(program).read_bytes()
        # In the images of Rocky Linux and its relatives, sleep is a script for the program coreutils.
        if script := _INTERPRETER.match(files[f"bin/{name}"]):
            program = os.fsdecode(script[1])
            files[program.lstrip("/")] = Path(program).read_bytes()
        for library in _LIBRARY.findall(commands.output(["ldd", program])):
            files[library.lstrip("/")] = Path(library).read_bytes()
    folders = dict.fromkeys(f"/{Path(name).parent}" for name in files)
    layer = image_archive.tar(files | {"etc/passwd": b"root:x:0:0::/:/bin/sh\n"})
    environment = ["PATH=/bin", f"LD_LIBRARY_PATH={':'.join(folders)}"]
    settings_by_name: dict[str, dict[str, object]] = {
        "sleep:latest": {"Entrypoint": ["/bin/sh", "-c", SLEEP]},
        # Its command is missing too, so that it cannot run on a worker that ignores the user.
        UNSTARTABLE[CREATION].partition("/")[2]: {"Entrypoint": [MISSING_COMMAND], "User": UNKNOWN_USER},
        UNSTARTABLE[START].partition("/")[2]: {"Entrypoint": [MISSING_COMMAND]},
    }
    images = {name: {**settings, "Env": environment} for name, settings in settings_by_name.items()}
    write_whole(path, image_archive.pack(layer, programs.local_architecture(), images))
