# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pack container images in the format that `docker save` wrote before version 25.

The archives are reproducible, so an image's digest is the same in every build. The script busybox_image.py imports
this module without Ansible, so it uses only the standard library.
"""

from __future__ import annotations

import hashlib
import io
import json
import tarfile
from collections.abc import Mapping


def pack(layer: bytes, architecture: str, settings_by_tag: Mapping[str, Mapping[str, object]]) -> bytes:
    """Return an archive of images that share one layer. An image's settings have keys such as ``Entrypoint``."""
    common = {
        "architecture": architecture,
        "os": "linux",
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]},
    }
    members, manifest = {"layer.tar": layer}, []
    for index, (tag, settings) in enumerate(settings_by_tag.items()):
        config_file = f"config-{index}.json" if index else "config.json"
        members[config_file] = json.dumps({**common, "config": settings}).encode()
        manifest.append({"Config": config_file, "RepoTags": [tag], "Layers": ["layer.tar"]})
    return tar({"manifest.json": json.dumps(manifest).encode(), **members})


def tar(files: Mapping[str, bytes], links: Mapping[str, str] | None = None) -> bytes:
    """Return a tar archive of executable ``files``, and of symbolic ``links`` with their targets."""
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size, member.mode = len(content), 0o755
            archive.addfile(member, io.BytesIO(content))
        for name, target in (links or {}).items():
            member = tarfile.TarInfo(name)
            member.type, member.linkname = tarfile.SYMTYPE, target
            archive.addfile(member)
    return packed.getvalue()
