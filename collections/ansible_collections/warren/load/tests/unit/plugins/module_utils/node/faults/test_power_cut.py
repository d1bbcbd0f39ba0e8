# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Power cuts, on a disk with scripted counters and on a real loop device."""

import ctypes
import os
import subprocess
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.faults import power_loss
from ansible_collections.warren.load.plugins.module_utils.node.faults.power_loss import (
    NO_CLEAN_COPY,
    WRITTEN_BACK,
    PowerCut,
)
from ansible_collections.warren.load.plugins.module_utils.node.processes import supervision
from ansible_collections.warren.load.plugins.module_utils.node.processes.loop_disk import Counters, LoopDisk
from ansible_collections.warren.load.plugins.module_utils.node.state import state_folder
from ansible_collections.warren.load.tests.support.loop_devices import require_loop_devices, traces
from ansible_collections.warren.load.tests.support.plays import eventually


@pytest.fixture(autouse=True)
def no_pauses(monkeypatch):
    monkeypatch.setattr(power_loss, "WATCH_SECONDS", 0)
    monkeypatch.setattr(power_loss, "COPY_PAUSE", 0)


class ScriptedDisk(LoopDisk):
    def __init__(self, folder, disturbed_copies):
        super().__init__(str(folder))
        os.mkdir(self.folder)
        self.now, self.disturbed_copies, self.copies, self.replaced = Counters(0, 0, 0), disturbed_copies, 0, False

    def counters(self):
        return self.now

    def copy(self):
        self.copies += 1
        if self.copies <= self.disturbed_copies:
            self.now = self.now._replace(writes=self.now.writes + 1)

    def mount_copy(self):
        self.replaced = True


@pytest.mark.parametrize(
    ("at_kill", "disturbed", "copies", "miss"),
    [
        pytest.param(Counters(400, 200, 0), 0, 1, None, id="syncs"),
        pytest.param(Counters(0, 0, 0), 0, 1, None, id="never syncs"),
        pytest.param(Counters(400, 200, 0), 2, 3, None, id="syncs, written during two copies"),
        pytest.param(Counters(400, 200, 0), 5, 5, NO_CLEAN_COPY, id="written during every copy"),
        pytest.param(Counters(400, 200, 1), 0, 5, NO_CLEAN_COPY, id="a request hangs"),
        pytest.param(Counters(9, 0, 0), 0, 1, WRITTEN_BACK, id="writeback before the kill"),
        pytest.param(Counters(0, 0, 0), 1, 2, WRITTEN_BACK, id="writeback during a copy"),
        pytest.param(Counters(9, 2, 0), 1, 2, WRITTEN_BACK, id="one sync, then writeback"),
        pytest.param(Counters(400, None, 0), 0, 1, None, id="old kernel"),
        pytest.param(Counters(400, None, 0), 1, 2, WRITTEN_BACK, id="old kernel, written during a copy"),
    ],
)
def test_only_an_undisturbed_copy_is_proof(tmp_path, at_kill, disturbed, copies, miss):
    disk = ScriptedDisk(tmp_path, disturbed)
    cut = PowerCut(disk)
    disk.now = at_kill
    assert (cut.cut(), disk.copies, disk.replaced) == (miss, copies, miss != NO_CLEAN_COPY)


def assert_nothing_is_left(folder):
    eventually(lambda: not traces(folder), 30, lambda: str(traces(folder)))


@pytest.fixture
def disk(tmp_path):
    require_loop_devices()
    disk = LoopDisk(str(tmp_path / "a manager"))
    state_folder.make(disk.node_dir)
    disk.create()
    disk.sync()
    yield disk
    supervision.remove([disk.node_dir])
    assert_nothing_is_left(tmp_path)


def test_each_cut_loses_exactly_what_was_not_synced(disk):
    for expected in (b"synced ", b"synced synced "):
        cut = PowerCut(disk)
        cut.watch()
        with Path(disk.data, "log").open("ab", buffering=0) as log:
            log.write(b"synced ")
            os.fsync(log.fileno())
            log.write(b"cached")
        assert cut.cut() is None
        assert Path(disk.data, "log").read_bytes() == Path(disk.folder, power_loss.SURVIVED).read_bytes() == expected
        assert expected + b"cached" in Path(disk.folder, power_loss.LIVE).read_bytes()


@pytest.mark.parametrize("whole_disk", [True, False])
def test_the_kernels_writeback_is_noticed(disk, whole_disk):
    with Path(disk.data, "log").open("wb", buffering=0) as log:
        log.write(b"before")
        disk.sync()
        cut = PowerCut(disk)
        cut.watch()
        os.pwrite(log.fileno(), b"cached", 0)
        if whole_disk:
            disk.sync()
        else:  # write the file's pages and wait, without a flush, as the kernel does with an old file
            assert ctypes.CDLL(None).sync_file_range(log.fileno(), ctypes.c_int64(0), ctypes.c_int64(0), 7) == 0
    assert (cut.cut(), Path(disk.data, "log").read_bytes()) == (WRITTEN_BACK, b"cached")


def test_removal_frees_a_device_that_another_namespace_inherited(disk, tmp_path):
    command = ["unshare", "--mount", "sh", "-c", "echo; cat"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as other:
        other.stdout.readline()
        supervision.remove([disk.data, disk.folder])
        assert_nothing_is_left(tmp_path)


def test_removal_spares_the_devices_of_other_folders(disk, tmp_path):
    state_folder.make(str(tmp_path / "a"))
    (tmp_path / "a/link").symlink_to(disk.node_dir)
    supervision.remove([str(tmp_path / "a/link"), str(tmp_path / "a"), f"{disk.node_dir}/home"])
    os.unlink(f"{disk.node_dir}/{state_folder.MARKER}")
    Path(disk.node_dir, "theirs").touch()
    with pytest.raises(state_folder.StateFolderError):
        supervision.remove([disk.node_dir])
    Path(disk.node_dir, state_folder.MARKER).touch()
    assert os.path.ismount(disk.data)


def test_a_failed_start_leaves_no_disk(tmp_path):
    require_loop_devices()
    disk = LoopDisk(str(tmp_path / "node"))
    files = f"{disk.node_dir}/pid.json", f"{disk.node_dir}/log"
    program = supervision.SupervisedProgram(
        "manager", ["df", disk.data], *files, unused=[disk.data, disk.folder], ready_pattern="never", new_disk=True
    )
    with pytest.raises(supervision.SupervisionError) as failure:
        supervision.start_retrying(program, 0, {"attempts": 0, "known_panics": 0})
    assert failure.value.log_tail[-1].startswith("/dev/loop")
    assert_nothing_is_left(tmp_path)
