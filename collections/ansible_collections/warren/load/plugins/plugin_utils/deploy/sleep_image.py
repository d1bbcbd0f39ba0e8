# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build a container image from this machine's `sh` and `sleep`, without a registry. PRIVATE to the collection."""

from __future__ import annotations

import hashlib
import io
import json
import re
import shutil
import tarfile
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.files import write_whole
from ansible_collections.warren.load.plugins.module_utils.node import commands, programs

# The first process of a container gets only the signals that it handles. Like the image `pause`, exit on SIGTERM.
COMMAND = "trap 'exit 0' TERM INT; sleep 2147483647 & wait"
_LIBRARY = re.compile(r"(/\S+) \(0x")


def write(path: Path) -> None:
    """Write the image in the format of `docker save`. Raises OSError."""
    files: dict[str, bytes] = {}
    for name in ("sh", "sleep"):
        program = shutil.which(name, path="/bin:/usr/bin") or shutil.which(name) or f"/bin/{name}"
        files[f"bin/{name}"] = Path(program).read_bytes()
        for library in _LIBRARY.findall(commands.output(["ldd", program])):
            files[library.lstrip("/")] = Path(library).read_bytes()
    folders = dict.fromkeys(f"/{Path(name).parent}" for name in files)
    layer = _tar(files)
    config = {
        "architecture": programs.local_architecture(),
        "os": "linux",
        "config": {
            "Entrypoint": ["/bin/sh", "-c", COMMAND],
            "Env": ["PATH=/bin", f"LD_LIBRARY_PATH={':'.join(folders)}"],
        },
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]},
    }
    manifest = [{"Config": "config.json", "RepoTags": ["sleep:latest"], "Layers": ["layer.tar"]}]
    documents = {"manifest.json": manifest, "config.json": config}
    write_whole(
        path, _tar({name: json.dumps(document).encode() for name, document in documents.items()} | {"layer.tar": layer})
    )


def _tar(files: dict[str, bytes]) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size, member.mode = len(content), 0o755
            archive.addfile(member, io.BytesIO(content))
    return packed.getvalue()
