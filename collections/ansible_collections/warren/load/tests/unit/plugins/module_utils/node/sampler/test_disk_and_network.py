# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The disk and round trips of a manager. The test process stands in for the manager."""

from __future__ import annotations

import os
import socket
import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler import (
    disk_and_network,
    resource_sampling,
    sampler,
)
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.plugins.module_utils.records.measurements.processes import (
    MetricRange,
)

from .conftest import NONE, start

needs_proc = pytest.mark.skipif(not process_table.has_proc(), reason="needs /proc")


@pytest.fixture(name="data")
def open_databases(tmp_path):
    path = tmp_path / "data"
    path.mkdir()
    with open(path / "warren.db", "wb") as database, open(path / "raft-log.db", "wb") as log:
        database.truncate(2 << 20)
        log.truncate(3 << 20)
        yield path


@needs_proc
def test_a_manager_s_row_has_its_disk_and_round_trips(folder, data):
    with socket.create_server(("127.0.0.1", 0)) as peer, socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        peers = {name: f"127.0.0.1:{sock.getsockname()[1]}" for name, sock in (("up", peer), ("down", refusing))}
        start(folder, [resource_sampling.Target("manager-1", pid=os.getpid())], peers=peers)
    (row,) = sampler.collect(folder, "run-1", NONE)["rows"]
    disk = {name: figure["value"] for name, figure in row["disk"].items()}
    assert (disk["database"], disk["raft_log"]) == (2, 3)
    assert 0 <= disk["sync_p50"] <= disk["sync_max"]
    assert disk["free"] > 0
    assert list(row["round_trips"]) == ["up"]
    assert not row["metrics"]
    assert sorted(os.listdir(data)) == ["raft-log.db", "warren.db"]


@needs_proc
def test_the_probe_of_a_slow_disk_is_bounded_and_has_no_name(data, monkeypatch):
    names = set()

    def slow_sync(_file):
        names.update(os.listdir(data))
        time.sleep(0.05)

    monkeypatch.setattr(os, "fdatasync", slow_sync)
    monkeypatch.setattr(disk_and_network, "TIME_LIMIT", 0.2)
    times = disk_and_network.measure_sync_times(os.getpid())
    assert 1 <= len(times) <= 4
    assert min(times) >= 50
    assert names == {"raft-log.db", "warren.db"}


@pytest.mark.usefixtures("data")
def test_without_proc_nothing_is_reported(tmp_path, monkeypatch):
    monkeypatch.setattr(process_table, "PROC", str(tmp_path / "none"))
    monkeypatch.delattr(os, "fdatasync", raising=False)
    pid = os.getpid()
    assert disk_and_network.usage(pid, disk_and_network.data_files(pid)) == {}
    assert disk_and_network.disk_row(disk_and_network.measure_sync_times(pid), {}, 0) == {}


def test_bytes_written_are_unknown_after_a_restart():
    metrics = {disk_and_network.WRITTEN: MetricRange(start=1 << 20, end=5 << 20, max=5 << 20)}
    assert disk_and_network.disk_row([], metrics, 0)["written"]["value"] == 4
    assert disk_and_network.disk_row([], metrics, 1) == {}


@pytest.mark.parametrize("address", ["", "7946", ":7946", "[]:7946", "host", "host:0", "host:73482", "host:http"])
def test_a_malformed_address_is_not_dialed(address, monkeypatch):
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_arguments, **_options: pytest.fail("resolved"))
    assert disk_and_network.measure_round_trip(address) is None
