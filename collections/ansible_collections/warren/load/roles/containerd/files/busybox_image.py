# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build a container image from Debian's busybox-static, without a registry or Docker.

    python3 busybox_image.py busybox.tar
    python3 busybox_image.py broken.tar --command 'exit 1'

Pass the archive to `warren_load_image_archive` or to `ctr images import`. This script needs only the standard library
and the collection that it is in.
"""

from __future__ import annotations

import argparse
import os
import struct
import sys
from pathlib import Path

if __name__ == "__main__":
    sys.dont_write_bytecode = True  # under sudo, it would leave root's files in the collection
    sys.path.insert(0, str(Path(__file__).resolve().parents[6]))

from ansible_collections.warren.load.plugins.module_utils.api.images import SLEEP
from ansible_collections.warren.load.plugins.plugin_utils.deploy import image_archive

PROGRAM = "/bin/busybox"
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


def write_image(path: str, command: str = SLEEP, program: str = PROGRAM) -> None:
    """Write an image archive that runs ``command`` in busybox's shell. Raises ImageError on failure."""
    try:
        with open(program, "rb") as stream:
            busybox = stream.read()
    except OSError as error:
        raise ImageError(f"{program} cannot be read ({error.strerror}): install the package busybox-static.") from error
    if not is_static(busybox):
        raise ImageError(f"{program} needs libraries that the image does not have: install the package busybox-static.")
    layer = image_archive.tar({"bin/busybox": busybox}, links={"bin/sh": "busybox", "bin/sleep": "busybox"})
    architecture = ARCHITECTURES.get(os.uname().machine, os.uname().machine)
    settings = {"Entrypoint": ["/bin/sh", "-c", command], "Env": ["PATH=/bin"]}
    try:
        with open(path, "wb") as stream:
            stream.write(image_archive.pack(layer, architecture, {"busybox:latest": settings}))
    except OSError as error:
        raise ImageError(f"{path} cannot be written: {error.strerror}.") from error


def main() -> int:
    """Parse the command line and write the image archive. Return the exit code."""
    parser = argparse.ArgumentParser(description="Make a container image of busybox.")
    parser.add_argument("archive")
    parser.add_argument("--command", default=SLEEP, help="what the container runs (default: %(default)s)")
    arguments = parser.parse_args()
    try:
        write_image(arguments.archive, arguments.command)
    except ImageError as error:
        print(error, file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
