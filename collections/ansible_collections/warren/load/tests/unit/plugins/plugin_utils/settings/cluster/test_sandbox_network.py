# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The network of a sandbox with real workers, on a made-up machine."""

import sys
from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.netns import (
    cgroups,
    ip_ranges,
    iproute,
    model,
    netns_hosts,
)
from ansible_collections.warren.load.plugins.module_utils.node.processes import identity
from ansible_collections.warren.load.plugins.module_utils.node.state import state_folder
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster import sandbox_network


def unreadable(*_arguments):
    raise netns_hosts.NetnsError("unreadable")


@pytest.mark.parametrize(
    ("platform", "root", "need"),
    [("darwin", True, "needs Linux"), ("linux", False, "needs root"), ("linux", True, "needs writable control groups")],
)
def test_an_unfit_machine_says_what_it_lacks(monkeypatch, platform, root, need):
    monkeypatch.setattr(sys, "platform", platform)
    monkeypatch.setattr(state_folder, "is_root", lambda: root)
    monkeypatch.setattr(sandbox_network.shutil, "which", lambda name, **_options: name)
    monkeypatch.setattr(cgroups, "cgroup_mounts", list)
    (error,) = sandbox_network.machine_errors()
    assert need in error


@pytest.mark.parametrize(("worker_runs", "labels"), [(True, {"role": "manager"}), (False, {})])
def test_a_network_has_its_managers_labels_only_while_all_hosts_run(monkeypatch, worker_runs, labels):
    hosts = {
        "worker-1": SimpleNamespace(name="worker-1", group="workers", is_running=worker_runs),
        "manager-1": SimpleNamespace(name="manager-1", group="managers", is_running=True),
    }
    pid_file = f"/nets/sb-0/hosts/manager-1{state_folder.NAMESPACE_STATE_DIR}/sandbox/manager-1/pid.json"
    monkeypatch.setattr(state_folder, "is_root", lambda: True)
    monkeypatch.setattr(model, "read", lambda *_names: SimpleNamespace(range="10.77.0.0/24", hosts=hosts))
    monkeypatch.setattr(identity, "read_record", {pid_file: SimpleNamespace(labels={"role": "manager"})}.get)
    assert sandbox_network.read("/nets", "sb-0", "sandbox") == {"range": "10.77.0.0/24", "workers": 1, "labels": labels}


def test_a_damaged_network_still_exists_so_that_it_is_removed(monkeypatch):
    monkeypatch.setattr(state_folder, "is_root", lambda: True)
    monkeypatch.setattr(model, "read", unreadable)
    assert sandbox_network.read("/nets", "sb-0", "sandbox") == {"range": "", "workers": 0, "labels": {}}


@pytest.mark.parametrize(("ip_json", "place"), [(lambda *_words: [], 2), (unreadable, 1)])
def test_the_search_for_a_range_starts_at_the_name_and_skips_used_ones(monkeypatch, ip_json, place):
    monkeypatch.setattr(iproute, "ip_json", ip_json)
    monkeypatch.setattr(ip_ranges.reservations, "reserve_range", lambda _cidr: True)
    monkeypatch.setattr(ip_ranges, "find_conflict", lambda cidr, *_used: cidr == ip_ranges.DEFAULT_RANGES[1])
    assert sandbox_network._free_range("sb-1") == ip_ranges.DEFAULT_RANGES[place]
