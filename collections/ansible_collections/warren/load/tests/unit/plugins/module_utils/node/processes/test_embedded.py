# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node with an embedded containerd. A script stands in for Warren, and starts this machine's containerd."""

from __future__ import annotations

import glob
import os
import shutil
import signal
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.calls import process_call
from ansible_collections.warren.load.plugins.module_utils.node.containers import containerd, containers, runtimes
from ansible_collections.warren.load.plugins.module_utils.node.processes import (
    embedded,
    embedded_runtime,
    identity,
    supervision,
)
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.plugins.plugin_utils.deploy import sleep_image
from ansible_collections.warren.load.plugins.plugin_utils.run.nodes.container_trial import CONFIG

NODE = """
import pathlib, socket, subprocess, sys, time
config, data = pathlib.Path("/etc/warren-containerd/config.toml"), sys.argv[2]
config.parent.mkdir(exist_ok=True)
config.write_text(pathlib.Path(sys.argv[1]).read_text().replace("/var/lib/containerd/opt", "/opt/of-the-test"))
address = "/run/warren-containerd/containerd.sock"
subprocess.Popen(["containerd", "-c", config, "-a", address, "--root", f"{data}/root", "--state", f"{data}/state"])
connection = socket.socket(socket.AF_UNIX)
while connection.connect_ex(address):
    time.sleep(0.05)
print("ready on", pathlib.Path("/etc/hosts").stat().st_size, flush=True)
time.sleep(120)
"""
FIXED_PATHS = ("/etc/warren-containerd", "/run/warren-containerd", "/opt/of-the-test")


@pytest.fixture
def start(tmp_path):
    if not shutil.which("containerd") or embedded_runtime.obstacle("other", str(tmp_path), runs_containers=True):
        pytest.skip("needs root, containerd and overlays")
    pid_files = []

    def start_node(name):
        folder = tmp_path / name
        argv = [sys.executable, "-c", NODE, CONFIG, str(folder / "data")]
        pid_files.append(str(folder / "pid.json"))
        program = supervision.SupervisedProgram(
            name, argv, pid_files[-1], str(folder / "log"), labels={embedded.LABEL: "yes"}, ready_pattern="^ready"
        )
        return program, supervision.start(program)[0]

    yield start_node
    for pid_file in pid_files:
        supervision.stop(pid_file, 0.0)


def run_container(address, folder, name):
    sleep_image.write(folder / "image.tar")
    containerd.run_ctr(
        address, "images", "import", "--base-name", "x.test/sleep", "--digests", str(folder / "image.tar")
    )
    image = containerd.run_ctr(address, "images", "list", "--quiet").split()[0]
    containerd.run_ctr(address, "run", "--detach", "--null-io", image, name)
    return process_table.with_descendants([containers.shim_pids({name})[name]])


@pytest.mark.slow
def test_two_nodes_have_a_containerd_each_and_leave_the_fixed_paths_alone(start):
    existed = [os.path.exists(path) for path in FIXED_PATHS]
    nodes = [start("one"), start("two")]
    sockets = [runtimes.containerd_socket_of(record.pid) for _program, record in nodes]
    assert sockets == [embedded.socket_of(program.pid_file) for program, _record in nodes]
    assert len(set(sockets)) == 2
    assert all(map(containerd.is_listening, sockets))
    assert runtimes.kind_of(nodes[0][1].pid, "") == "embedded"
    assert [os.path.exists(path) for path in FIXED_PATHS] == existed
    assert f"ready on {os.path.getsize('/etc/hosts')}" in Path(nodes[0][0].log_file).read_text()


@pytest.mark.slow
@pytest.mark.parametrize("with_shims", [False, True], ids=["alone", "as under systemd"])
def test_nothing_is_left_of_a_node_that_was_killed(start, tmp_path, with_shims):
    program, record = start("one")
    other, _record = start("two")
    name = f"of-the-test-{record.pid}"
    pids = [*run_container(embedded.socket_of(program.pid_file), tmp_path, name), embedded.daemon_of(record.pid)]
    folder = embedded.run_folder(program.pid_file)
    for pid in identity.family(program.pid_file) if with_shims else [record.pid]:
        os.kill(pid, signal.SIGKILL)
    supervision.stop(program.pid_file, 0.0)
    assert [pid for pid in pids if process_table.start_time(pid)] == []
    assert glob.glob(f"/sys/fs/cgroup/*/warren/{name}") + glob.glob(f"/sys/fs/cgroup/warren/{name}") == []
    assert not os.path.exists(folder)
    assert containerd.is_listening(embedded.socket_of(other.pid_file))


@pytest.mark.slow
def test_a_restart_on_the_same_data_gets_a_new_containerd_and_keeps_the_containers(start, tmp_path):
    program, record = start("one")
    address, name = embedded.socket_of(program.pid_file), f"of-the-test-{record.pid}"
    run_container(address, tmp_path, name)
    old_daemon = embedded.daemon_of(record.pid)
    os.kill(record.pid, signal.SIGKILL)
    supervision.restart(program, record)
    assert process_table.start_time(old_daemon) is None
    assert containerd.container_states(address) == {name: containerd.RUNNING}


@pytest.mark.parametrize(
    ("content", "version"),
    [
        (b"binaries/%s binaries/README.md", ""),
        (b"binaries/containerd-linux-amd64 path\tgithub.com/containerd/containerd/cmd/containerd\n", "1.x"),
        (b"binaries/containerd-linux-arm64 path\tgithub.com/containerd/containerd/v2/cmd/containerd\n", "other"),
    ],
)
def test_what_a_build_embeds(tmp_path, content, version):
    (tmp_path / "warren").write_bytes(content)
    assert embedded.version_in(str(tmp_path / "warren")) == version


@pytest.mark.parametrize(
    ("shim", "version", "fits"),
    [("1.6.20~ds1", "1.x", True), ("v1.7.34", "1.x", True), ("v2.2.7", "1.x", False), ("v2.2.7", "other", True)],
)
def test_a_shim_may_be_too_new(tmp_path, monkeypatch, shim, version, fits):
    (tmp_path / embedded.SHIM).write_text(f"#!/bin/sh\necho 'containerd-shim-runc-v2:\n  Version:  {shim}'\n")
    (tmp_path / embedded.SHIM).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(embedded.systemd, "is_available", lambda: False)
    assert (embedded.shim_mismatch(version) == "") is fits
    assert embedded.missing_programs() == ["runc"]


@pytest.mark.parametrize("obstacle", ["", "that needs Linux and root"])
def test_a_node_starts_plainly_unless_its_host_is_in_the_way(monkeypatch, obstacle):
    monkeypatch.setattr(embedded_runtime, "obstacle", lambda *_arguments, **_options: obstacle)
    program = supervision.SupervisedProgram("w", ["warren", "worker", "start", embedded.EXTERNAL_FLAG], "/p", "/l")
    fingerprint = program.fingerprint()
    process_call._use_embedded_containerd(program, "1.x")
    assert (embedded.EXTERNAL_FLAG in program.argv) is bool(obstacle)
    assert program.labels == ({embedded.OBSTACLE_LABEL: obstacle} if obstacle else {embedded.LABEL: "yes"})
    assert program.fingerprint() == fingerprint  # or else the next cluster-up would restart it
