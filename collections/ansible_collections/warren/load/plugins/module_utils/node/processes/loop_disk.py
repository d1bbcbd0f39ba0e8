# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A manager's data on a loop device. Its image holds what has reached the disk, and nothing that the kernel caches.

A device is ours if its image is in the folder `disk` beside its mount point. None is ever detached by its number: the
kernel frees it with its last mount.

For the fault `power_loss`, module `_process` starts the manager on such a device, and unmounts it when it removes the
data. node/faults/power_loss.py replaces the disk with a copy.
"""

from __future__ import annotations

import errno
import glob
import os
import shutil
import tempfile
from typing import NamedTuple

from ..state import state_folder
from ..system import commands, process_table

DATA, DISK = "data", "disk"  # in a manager's folder: the mount point, and the folder of the images
TIMEOUT = 60.0  # seconds for a command that may have to write the whole disk
SIZE = 8 << 30  # bytes; the image is sparse
TRIAL_SIZE = 16 << 20
COPY_CHUNK = 1 << 20
# The file system must not write on its own: no timed commits, no background zeroing, no flush on a rename.
MOUNT = ("mount", "-t", "ext4", "-o", "loop,nosuid,nodev,noatime,commit=86400,noinit_itable,noauto_da_alloc")


class Counters(NamedTuple):
    """A device's completed write requests, cache flushes (None before Linux 5.5), and requests in flight."""

    writes: int
    flushes: int | None
    in_flight: int


class LoopDisk:
    """The disk of the manager whose folder is ``node_dir``. Methods raise OSError."""

    def __init__(self, node_dir: str) -> None:
        self.node_dir = node_dir
        self.data, self.folder = os.path.join(node_dir, DATA), os.path.join(node_dir, DISK)
        self._image, self._image_copy = os.path.join(self.folder, "image"), os.path.join(self.folder, "image.copy")

    def create(self) -> None:
        """Mount an empty disk on the data folder. supervision.remove() unmounts it."""
        state_folder.make(self.folder)
        _format(self._image, SIZE)
        self._mount()
        os.chmod(self.data, 0o700)

    def sync(self) -> None:
        _run("sync", "-f", self.data)

    def counters(self) -> Counters:
        device = device_of(self.node_dir)
        if device is None or process_table.read_text(f"{device}/queue/iostats").strip() == "0":
            raise OSError(errno.ENODEV, "it is not on a loop device that counts its writes", self.data)
        fields = [int(field) for field in process_table.read_text(f"{device}/stat").split()]
        return Counters(fields[4], fields[15] if len(fields) > 15 else None, fields[8])

    def copy(self) -> None:
        """Copy the image as it is, without a sync."""
        copy_sparse(self._image, self._image_copy)

    def mount_copy(self) -> None:
        """Replace the disk with its copy. The mount replays the file system's journal, as a boot would."""
        _unmount(self.node_dir)
        os.replace(self._image_copy, self._image)
        self._mount()

    def _mount(self) -> None:
        os.mkdir(self.data, 0o700)
        _run(*MOUNT, self._image, self.data)


def copy_sparse(source: str, target: str) -> None:
    """Copy a file without reading its holes, as some versions of `cp` would. Raises OSError."""
    with open(source, "rb", buffering=0) as reader, open(target, "wb") as writer:
        descriptor, end = reader.fileno(), 0
        size = os.fstat(descriptor).st_size
        while (start := _next_data(descriptor, end)) is not None:
            end = os.lseek(descriptor, start, os.SEEK_HOLE)
            for offset in range(start, end, COPY_CHUNK):
                chunk = os.pread(descriptor, min(COPY_CHUNK, end - offset), offset)
                if chunk.count(0) < len(chunk):  # a file system may report a hole as data
                    writer.seek(offset)
                    writer.write(chunk)
        writer.truncate(size)


def _next_data(descriptor: int, offset: int) -> int | None:
    try:
        return os.lseek(descriptor, offset, os.SEEK_DATA)
    except OSError as error:
        if error.errno != errno.ENXIO:
            raise
        return None


def mount_error() -> str:
    """Return why this host cannot mount a loop device, or "". The trial's mount ends with its own namespace."""
    try:
        with tempfile.TemporaryDirectory(prefix="warren-load-") as folder:
            _format(f"{folder}/image", TRIAL_SIZE)
            _run("unshare", "--mount", *MOUNT, f"{folder}/image", folder)
    except OSError as error:
        return str(error.strerror)
    return ""


def _format(image: str, size: int) -> None:
    with open(image, "xb") as stream:
        stream.truncate(size)
    program = shutil.which("mkfs.ext4") or shutil.which("mkfs.ext4", path="/usr/sbin:/sbin") or "mkfs.ext4"
    _run(program, "-q", "-F", "-E", "lazy_itable_init=1,lazy_journal_init=1", image)


def device_of(node_dir: str) -> str | None:
    """Return the sysfs folder of our loop device that is mounted on a manager's data, or None if there is none."""
    try:
        device_number = os.lstat(os.path.join(node_dir, DATA)).st_dev
    except OSError:
        return None
    device = f"/sys/dev/block/{os.major(device_number)}:{os.minor(device_number)}"
    return device if _node_dir_of(device) == os.path.realpath(node_dir) else None


def unmount_within(path: str) -> None:
    """Unmount each of our devices whose mount point or image is in the folder ``path``. Raises OSError."""
    prefix = os.path.join(os.path.realpath(path), "")
    for node_dir in filter(None, map(_node_dir_of, glob.glob("/sys/block/loop*"))):
        if any(os.path.join(node_dir, name, "").startswith(prefix) for name in (DATA, DISK)):
            _unmount(node_dir)


def _unmount(node_dir: str) -> None:
    """Unmount our device from a manager's data, if it is mounted. Raises OSError."""
    if device_of(node_dir):
        data = os.path.join(node_dir, DATA)
        _run("umount", "--lazy", data)  # a sampler may be reading the folder
        os.rmdir(data)  # this also unmounts it in every namespace that has inherited the mount


def _run(*argv: str) -> None:
    """Run a command whose last argument is a path. Raises OSError."""
    if error := commands.run(argv, TIMEOUT)[1]:
        raise OSError(errno.EIO, " ".join(error.split()), argv[-1])


def _node_dir_of(device: str) -> str | None:
    """Return the manager's folder that holds the image of a block device, or None."""
    try:
        with open(f"{device}/loop/backing_file", "rb") as stream:
            node_dir, folder = os.path.split(os.path.dirname(os.fsdecode(stream.read())))
    except OSError:
        return None
    return node_dir if folder == DISK else None
