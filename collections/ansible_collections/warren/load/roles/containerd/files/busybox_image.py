# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build a container image from Debian's busybox-static, without a registry or Docker.

    python3 busybox_image.py busybox.tar
    python3 busybox_image.py broken.tar --command 'exit 1'

Pass the archive to `warren_load_image_archive` or to `ctr images import`. The archive has the format that `docker save`
wrote before version 25. This script needs only the standard library.
"""

from __future__ import annotations

import argparse
import hashlib
import io
import json
import os
import struct
import sys
import tarfile

PROGRAM = "/bin/busybox"
# The first process of a container gets only the signals that it handles. Like the image `pause`, exit on SIGTERM.
COMMAND = "trap 'exit 0' TERM INT; sleep 2147483647 & wait"
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
PT_INTERP = 3  # the type of the ELF program header that names the dynamic linker


class ImageError(Exception):
    """The image cannot be built. The message gives the reason."""


def is_static(program: bytes) -> bool:
    """Return whether ``program`` is a statically linked 64-bit little-endian ELF binary. The image has no libraries."""
    if len(program) < 64 or program[:6] != b"\x7fELF\x02\x01":
        return False
    (headers_offset,) = struct.unpack_from("<Q", program, 32)
    header_size, count = struct.unpack_from("<HH", program, 54)
    return all(
        struct.unpack_from("<I", program, headers_offset + header_size * index)[0] != PT_INTERP
        for index in range(count)
    )


def write_image(path: str, command: str = COMMAND, program: str = PROGRAM) -> None:
    """Write an image archive that runs ``command`` in busybox's shell. Raises ImageError on failure."""
    try:
        with open(program, "rb") as stream:
            busybox = stream.read()
    except OSError as error:
        raise ImageError(f"{program} cannot be read ({error.strerror}): install the package busybox-static.") from error
    if not is_static(busybox):
        raise ImageError(f"{program} needs libraries that the image does not have: install the package busybox-static.")
    layer = _tar({"bin/busybox": busybox}, links={"bin/sh": "busybox", "bin/sleep": "busybox"})
    config = {
        "architecture": ARCHITECTURES.get(os.uname().machine, os.uname().machine),
        "os": "linux",
        "config": {"Entrypoint": ["/bin/sh", "-c", command], "Env": ["PATH=/bin"]},
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]},
    }
    manifest = [{"Config": "config.json", "RepoTags": ["busybox:latest"], "Layers": ["layer.tar"]}]
    content = {
        "manifest.json": json.dumps(manifest).encode(),
        "config.json": json.dumps(config).encode(),
        "layer.tar": layer,
    }
    try:
        with open(path, "wb") as stream:
            stream.write(_tar(content))
    except OSError as error:
        raise ImageError(f"{path} cannot be written: {error.strerror}.") from error


def _tar(files: dict[str, bytes], links: dict[str, str] | None = None) -> bytes:
    """Return a reproducible tar archive, so that the image's digest is the same in every build."""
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


def main() -> int:
    """Parse the command line and write the image archive. Return the exit code."""
    parser = argparse.ArgumentParser(description="Make a container image of busybox.")
    parser.add_argument("archive")
    parser.add_argument("--command", default=COMMAND, help="what the container runs (default: %(default)s)")
    arguments = parser.parse_args()
    try:
        write_image(arguments.archive, arguments.command)
    except ImageError as error:
        print(error, file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
