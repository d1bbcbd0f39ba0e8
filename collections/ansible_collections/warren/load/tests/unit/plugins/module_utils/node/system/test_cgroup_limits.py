# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A container's CPUs and memory. The files follow cgroup-v2.rst and cgroup-v1/ of the kernel's documentation."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.checks import worker_memory
from ansible_collections.warren.load.plugins.module_utils.node.faults import host_faults
from ansible_collections.warren.load.plugins.module_utils.node.inspection import host
from ansible_collections.warren.load.plugins.module_utils.node.rounds import namespaces
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.plugins.plugin_utils.compare.conditions import machines
from ansible_collections.warren.load.plugins.plugin_utils.measure import tested_hosts
from ansible_collections.warren.load.plugins.plugin_utils.run.controller import describe_controller

MB = 1 << 20
NO_LIMIT_V1 = 9223372036854771712


class Kernel:
    """The files of a machine with 8 CPUs and 16000 MB, of which 12000 are available."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.write("proc", {"meminfo": f"MemTotal: {16000 * 1024} kB\nMemAvailable: {12000 * 1024} kB"})
        self.write("proc/self", {"stat": ""})

    def write(self, folder: str, files: dict[str, object]) -> None:
        (self.folder / folder).mkdir(parents=True, exist_ok=True)
        for name, value in files.items():
            (self.folder / folder / name).write_text(f"{value}\n")

    def enter(self, groups: str, *mounts: tuple[str, str, str]) -> None:
        """Each mount is (root, folder, its v1 controllers or "")."""
        lines = ["22 1 8:1 / / rw - ext4 /dev/sda1 rw"]
        for root, folder, controllers in mounts:
            kind = f"cgroup cgroup rw,{controllers}" if controllers else "cgroup2 cgroup2 rw,nsdelegate"
            mount_point = str(self.folder / folder).replace(" ", r"\040")
            lines.append(f"30 22 0:26 {root} {mount_point} rw,nosuid shared:4 - {kind}")
        self.write("proc/self", {"cgroup": groups, "mountinfo": "\n".join(lines)})

    def limit(self, files: dict[str, object]) -> None:
        """Enter a v2 container with a cgroup namespace."""
        self.enter("0::/", ("/", "v2", ""))
        self.write("v2", {"cgroup.controllers": "cpu memory", **files})


@pytest.fixture(name="kernel")
def fixture_kernel(tmp_path, monkeypatch):
    monkeypatch.setattr(process_table, "PROC", str(tmp_path / "proc"))
    monkeypatch.setattr(os, "cpu_count", lambda: 8)
    monkeypatch.setattr(os, "sched_getaffinity", lambda _pid: set(range(8)), raising=False)
    return Kernel(tmp_path)


def facts():
    return host.gather_facts("/", "host")[0]


def answers():
    found = facts()
    return found["cores"], found["memory"], found["memory_available"]


def v1_memory(limit, used=0, inherited=None):
    stat = f"cache {90 * MB}\ninactive_file 1\ntotal_inactive_file {20 * MB}\ntotal_active_file {30 * MB}"
    stat += f"\nhierarchical_memory_limit {inherited or limit}"
    return {"memory.limit_in_bytes": limit, "memory.usage_in_bytes": used, "memory.stat": stat}


def v1_cpu(quota):
    return {"cpu.cfs_quota_us": quota, "cpu.cfs_period_us": 50000}


@pytest.mark.parametrize(
    "files",
    [
        {},
        {"cpu.max": "max 100000", "memory.max": "max", "memory.high": "max", "memory.current": 9000 * MB},
        {"cpu.max": "6400000 100000", "memory.max": 64000 * MB, "memory.current": MB},
        {"cpu.max": "1 0", "memory.max": "?"},
        v1_cpu(-1) | v1_memory(NO_LIMIT_V1, 9000 * MB),
    ],
)
def test_an_unlimited_machine_keeps_its_facts(kernel, files):
    kernel.limit(files)
    assert repr(answers()) == "(8, 16000, 12000)"
    assert [name for name in facts() if name.startswith("_")] == []


@pytest.mark.parametrize(("quota", "affinity", "cpus"), [(150, 8, "1.5"), (50, 8, "0.5"), (200, 8, "2"), (400, 3, "3")])
def test_cpus_are_the_smallest_figure(kernel, monkeypatch, quota, affinity, cpus):
    monkeypatch.setattr(os, "sched_getaffinity", lambda _pid: set(range(affinity)))
    kernel.limit({"cpu.max": f"{quota}000 100000"})
    assert (repr(facts()["cores"]), facts()["_machine_cores"]) == (cpus, 8)


@pytest.mark.parametrize(("used", "available"), [(400, 660), (30, 1000), (1100, 0)])
@pytest.mark.parametrize("file", ["memory.max", "memory.high"])
def test_reclaimable_cache_is_available_and_tmpfs_is_not(kernel, file, used, available):
    stat = {"file": 150, "shmem": 100, "active_file": 30, "inactive_file": 20, "slab_reclaimable": 10}
    text = "\n".join(f"{key} {size * MB}" for key, size in stat.items())
    kernel.limit({"memory.max": "max", file: 1000 * MB, "memory.current": used * MB, "memory.stat": text})
    assert host.memory() == (1000, available)


def test_ancestors_count_with_the_usage_of_all_their_children(kernel):
    kernel.enter("0::/a/b:c/d", ("/", "v 2", ""))
    kernel.write("v 2/a", {"cpu.max": "300000 100000", "memory.max": 4000 * MB, "memory.current": 3900 * MB})
    kernel.write("v 2/a/b:c", {"cpu.max": "500000 100000", "memory.max": 1000 * MB, "memory.current": MB})
    kernel.write("v 2/a/b:c/d", {"cpu.max": "max 100000", "memory.max": "max"})
    assert answers() == (3, 1000, 100)


@pytest.mark.parametrize(("root", "folder"), [("/", "docker/x"), ("/docker/x", "")])
def test_v1_beside_an_empty_v2(kernel, root, folder):
    mounts = [(root, "cpu", "cpu,cpuacct"), (root, "memory", "memory"), (root, "set", "cpuset"), ("/", "v2", "")]
    kernel.enter("5:cpuset:/\n4:memory:/docker/x\n2:cpu,cpuacct:/docker/x\n0::/", *mounts)
    kernel.write(f"cpu/{folder}", v1_cpu(125000))
    kernel.write(f"memory/{folder}", v1_memory(1000 * MB, 400 * MB))
    assert answers() == (2.5, 1000, 650)


def test_each_controller_has_its_own_version(kernel):
    kernel.enter("2:cpu:/a\n0::/b", ("/", "cpu", "cpu"), ("/", "v2", ""))
    kernel.write("cpu/a", v1_cpu(50000))
    kernel.write("v2/b", {"memory.max": 1000 * MB, "memory.current": 0})
    assert answers() == (1, 1000, 1000)


@pytest.mark.parametrize("group", ["/pod/x", "/elsewhere"])
def test_v1_tells_the_limit_above_a_mount_that_covers_another(kernel, group):
    kernel.enter(f"4:memory:{group}", ("/", "memory", "memory"), ("/pod/x", "memory", "memory"))
    kernel.write("memory", v1_memory(NO_LIMIT_V1, 400 * MB, inherited=1000 * MB))
    assert host.memory() == (1000, 650)


def test_a_v1_parent_without_hierarchy_does_not_count(kernel):
    kernel.enter("4:memory:/a/b", ("/", "memory", "memory"))
    kernel.write("memory/a", v1_memory(500 * MB) | {"memory.use_hierarchy": 0})
    kernel.write("memory/a/b", v1_memory(1000 * MB))
    assert host.memory() == (1000, 1000)


def test_the_mount_of_another_cgroup_does_not_count(kernel):
    kernel.enter("0::/ab", ("/", "v2", ""), ("/a", "other", ""))
    kernel.write("v2/ab", {"cpu.max": "400000 100000"})
    kernel.write("other", {"cpu.max": "100000 100000"})
    assert facts()["cores"] == 4


@pytest.mark.parametrize(("quota", "text"), [(100, "one CPU"), (150, "1.5 CPUs"), (50, "0.5 CPUs")])
def test_a_quota_below_two_cpus_is_an_obstacle(kernel, monkeypatch, quota, text):
    monkeypatch.setattr("sys.platform", "linux")
    monkeypatch.setattr(namespaces.state_folder, "is_root", lambda: False)
    kernel.limit({"cpu.max": f"{quota}000 100000"})
    assert next(namespaces.obstacles())[0] == f"has only {text} available"
    assert describe_controller()["cpus"] == 1


def test_memory_pressure_stays_within_the_limit(kernel):
    kernel.limit({"memory.max": 1000 * MB, "memory.current": 400 * MB})
    assert host_faults._memory_free() == 600


def test_different_quotas_are_different_machines(kernel):
    found = []
    for quota in (100000, 150000):
        kernel.limit({"cpu.max": f"{quota} 100000", "memory.max": 1000 * MB})
        hosts = tested_hosts.tested_hosts({"host": {"host": facts() | {"name": "host"}}})["hosts"]
        assert "_memory_group" not in hosts[0]
        found += machines({"environment": {"hosts": hosts}})
    assert not found[0].is_equivalent(found[1])
    assert ", 1 core" in found[0].text
    assert ", 1.5 cores" in found[1].text


def test_workers_share_memory_only_under_the_same_limit(kernel):
    hosts = {}
    for node, group in (("a", "one"), ("b", "one"), ("c", "two")):
        kernel.enter(f"0::/{group}", (f"/{group}", f"v2/{group}", ""))
        kernel.write(f"v2/{group}", {"memory.max": 1000 * MB, "memory.current": 0})
        hosts[node] = facts()
    a, b, c = (found["machine"] for found in worker_memory._by_memory(hosts).values())
    assert a == b != c


def test_a_login_s_slice_limits_neither_containers_nor_a_node_outside_of_it(kernel):
    kernel.enter("0::/user.slice/session", ("/", "v2", ""))
    kernel.write("v2/user.slice", {"cpu.max": "100000 100000", "memory.max": 1000 * MB, "memory.current": 50 * MB})
    kernel.write("proc/7", {"cgroup": "0::/system.slice/warren.service"})
    kernel.write("v2/system.slice/warren.service", {"memory.max": 4000 * MB, "memory.current": 0})
    of_node = host.gather_facts("/", "host", 7)[0]
    assert (answers(), of_node["cores"], of_node["memory"]) == ((1, 1000, 950), 8, 4000)
    for found in (facts(), of_node):
        assert worker_memory.Forecast(["w"], 150, 0, None).tightest_fit({"w": found}, 10)["available"] == 12000


@pytest.mark.parametrize("folder", ["v2", "v2/warren"])
def test_the_limits_above_the_containers_count_for_them(kernel, folder):
    kernel.enter("0::/user.slice/session", ("/", "v2", ""))
    kernel.write(folder, {"memory.max": 1000 * MB, "memory.current": 50 * MB})
    assert worker_memory.Forecast(["w"], 150, 0, None).tightest_fit({"w": facts()}, 10)["available"] == 950


@pytest.mark.parametrize(("enabled", "missing"), [("memory pids", None), ("", ["memory"])])
def test_a_controller_may_be_of_either_version(kernel, enabled, missing):
    kernel.enter("2:cpu:/\n0::/", ("/", "cpu", "cpu,cpuacct"), ("/", "v2", ""))
    kernel.write("v2", {"cgroup.controllers": enabled})
    assert facts().get("_missing_controllers") == missing
