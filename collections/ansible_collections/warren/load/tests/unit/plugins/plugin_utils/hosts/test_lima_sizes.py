# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The memory that a load gives each Lima VM."""

from __future__ import annotations

import re
from unittest.mock import Mock

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.calls import lima_vms
from ansible_collections.warren.load.plugins.plugin_utils.hosts import lima_checks, lima_hosts
from ansible_collections.warren.load.plugins.plugin_utils.hosts.lima_checks import VmCapabilities, WantedVm
from ansible_collections.warren.load.plugins.plugin_utils.hosts.lima_sizes import GIB, Sizing
from ansible_collections.warren.load.plugins.plugin_utils.hosts.suitability import containers_in, intended_use
from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public
from ansible_collections.warren.load.tests.support.runs import make_run

NAMES = ("manager-1", "manager-2", "manager-3", "worker-1", "worker-2")


def sizing(names=NAMES, memory="", existing=None, kinds="", **settings):
    """``existing`` maps a VM to its GiB and status, and ``kinds`` is the text of a services file."""
    settings |= {"services_file": "services.yml"} if kinds else {}
    public = Public({f"warren_load_{name}": value for name, value in settings.items()})
    use = intended_use(public, lambda path: kinds)
    assert public.errors == []
    requested = [
        WantedVm(name, name.partition("-")[0], {"cpus": 2, "memory": memory, "disk": "10GiB"}) for name in names
    ]
    there = {name: {"memory": int(gib * GIB), "status": status} for name, (gib, status) in (existing or {}).items()}
    return Sizing(requested, use, there)


def mac(total, free, running=0):
    return VmCapabilities("Darwin", "aarch64", False, frozenset(), int(free * GIB), None, total * GIB, running)


def gibs(sized):
    return [each.sizes[1] / GIB for each in sized.vms()]


@pytest.mark.parametrize(
    ("settings", "workers"),
    [
        ({}, [2, 2]),
        ({"scale": "small"}, [2, 2]),
        ({"scale": "medium"}, [6, 2]),
        ({"scale": "large"}, [27, 2]),
        ({"services": 100, "replicas": 5}, [5, 2]),
        ({"services": 100}, [3, 2]),
        ({"scale": "medium", "replicas": 6}, [11, 2]),
        ({"scale": "medium", "container_memory": 20}, [14, 2]),
        ({"scale": "medium", "container_memory": 0}, [2, 2]),
        ({"scale": "massive", "worker_kind": "hollow"}, [2, 2]),
        ({"services": 300, "kinds": "[{mode: global}]"}, [3, 3]),
        ({"services": 600, "kinds": "[{mode: global}, {replicas: 2}]"}, [9, 3]),
        ({"services": 400, "kinds": "[{replicas: 3}, {replicas: 3, failing: true}]"}, [6, 2]),
    ],
)
def test_only_workers_that_get_containers_grow(settings, workers):
    sized = sizing(**settings)
    assert gibs(sized) == [2, 2, 2, *workers]
    assert sized.warnings() == []


def test_the_worker_whose_name_sorts_first_grows():
    assert gibs(sizing(("generator-1", "worker-9", "worker-10"), scale="medium")) == [2, 2, 6]


@pytest.mark.parametrize(
    ("scenario", "settings"), [("load", {"scale": "medium"}), ("scale", {}), ("scheduler-burst", {}), ("capacity", {})]
)
def test_the_vms_of_scale_medium_carry_the_shipped_scenarios_within_16_gb(tmp_path, scenario, settings):
    run, sizes = make_run(tmp_path, scenario, **settings), gibs(sizing(scale="medium"))
    assert 0 < run.most_containers <= containers_in(max(sizes) * 1024, run.settings["container_memory"])
    assert sum(sizes) * GIB <= 16e9


def test_a_given_size_wins_with_a_warning():
    sized = sizing(memory="4GiB", scale="medium")
    assert gibs(sized) == [4] * 5
    (warning,) = sized.warnings()
    assert "600 containers of 8 MB on worker-1, and the 4 GiB that you gave it hold about 423. Give it 6 GiB" in warning
    assert sizing(memory="6GB", scale="medium").warnings() == []


@pytest.mark.parametrize(
    ("present", "settings", "wanted"),
    [
        (6, {}, 6),
        (1.3, {}, 1.3),
        (8, {"scale": "medium"}, 8),
        (5.75, {"scale": "medium"}, 5.75),
        (2, {"scale": "medium"}, 6),
    ],
)
def test_an_existing_vm_keeps_its_memory_if_that_is_enough(present, settings, wanted):
    (vm,) = sizing(["worker-1"], existing={"worker-1": (present, "Stopped")}, **settings).vms()
    assert vm.sizes[1] == int(wanted * GIB)


def test_each_remedy_for_a_machine_that_is_too_small_works():
    machine = mac(13, 12)
    told = sizing(scale="medium").shortage(machine)
    assert told.startswith(
        "worker-1 needs 6 GiB of memory for 600 containers of 8 MB, so the VMs would take another 14 GiB"
    )
    assert "-e managers=1 -e workers=1" in told
    assert sum(gibs(sizing(("manager-1", "worker-1"), scale="medium"))) <= 12
    most = int(re.search(r"at most (\d+) containers", told)[1])
    assert sum(gibs(sizing(services=most, replicas=1))) <= 12 < sum(gibs(sizing(services=most + 1, replicas=1)))
    assert "-e managers=1" not in sizing(scale="large").shortage(machine)
    unknown = machine._replace(memory=None, total_memory=None)
    assert sizing(scale="medium").shortage(mac(14, 3)) == sizing(scale="large").shortage(unknown) == ""


def test_running_vms_need_only_the_memory_that_they_grow_by():
    sized = sizing(scale="medium", existing=dict.fromkeys(NAMES, (2, "Running")))
    assert sized.shortage(mac(14, 1, sized.running_memory)) == ""
    told = sized.shortage(mac(13, 9, sized.running_memory))
    assert "another 4 GiB, but only 13 GiB are installed, and running VMs have 10 GiB: " in told
    most = int(re.search(r"at most (\d+) containers", told)[1])
    assert sum(gibs(sizing(services=most, replicas=1))) == 13


@pytest.mark.parametrize(
    ("total", "free", "scale", "refusal", "warning"),
    [
        (16, 12, "small", "", ""),
        (16, 3845 / 1024, "small", "", "another 4 GiB of memory, but only 3.8 GiB are free"),
        (16, 5, "medium", "", "another 8 GiB of memory, but only 5 GiB are free"),
        (16, 12, "large", "29 GiB, but only 16 GiB are installed: choose a load of at most", ""),
        (3, 2, "small", "4 GiB of memory, but only 3 GiB are installed: ask for smaller ones", ""),
    ],
)
def test_only_vms_beyond_the_physical_memory_are_refused(monkeypatch, total, free, scale, refusal, warning):
    sized = sizing(("manager-1", "worker-1"), scale=scale)
    monkeypatch.setattr(lima_checks, "this_machine", lambda home: mac(total, free))
    maker = Mock(mine=list, up=lambda wanted, before: lima_hosts.VmChanges(failed=before(wanted, wanted)))
    options = {"vms": [vars(each) for each in sized.requested], "disk_each": "3GiB", "emulation": False}
    monkeypatch.setattr(lima_vms, "_intended_use", lambda *_context: sized.use)
    change = lima_vms._up(Mock(), maker, options, {})
    assert [refusal in text for text in change.failed] == ([True] if refusal else [])
    if not refusal:
        assert [warning in text for text in change.warnings] == ([True] if warning else [])


def test_with_placement_fixed_the_workers_share_the_load():
    assert gibs(sizing(scale="medium"))[3:] == [6, 2]
    assert gibs(sizing(scale="medium", fixed="placement"))[3:] == [3, 3]


@pytest.mark.parametrize(("settings", "total"), [({}, 9), ({"fixed": "placement"}, 11)])
def test_no_load_is_named_if_the_other_vms_fill_the_machine_or_several_must_grow(settings, total):
    assert "choose a smaller load (-e services=" in sizing(scale="medium", **settings).shortage(mac(total, total))
