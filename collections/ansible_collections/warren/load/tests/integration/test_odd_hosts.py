# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that are hardened, behind a proxy, without IPv4, or without room."""

from __future__ import annotations

import inspect
import json
import os
import subprocess
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.state import state_folder
from ansible_collections.warren.load.plugins.plugin_utils.calls import login as login_action
from ansible_collections.warren.load.tests.support import netns
from ansible_collections.warren.load.tests.support.ssh_hosts import PYTHON, SUDOERS, Login, SshHosts, made

PROXY = "http://127.0.0.1:9"  # nothing listens there
HARDENED = f"""set -e
for folder in /tmp /var/tmp /dev/shm /home; do mount -o remount,noexec,nosuid,nodev $folder; done
mount -o remount,hidepid=2 /proc
for name in http_proxy https_proxy grpc_proxy all_proxy HTTP_PROXY HTTPS_PROXY; do
    echo $name={PROXY}
done >/run/host/environment
echo 0 >/proc/sys/net/ipv6/conf/all/disable_ipv6
echo LC_ALL=POSIX >>/run/host/environment
"""


def edit_inventory(hosts: SshHosts, generator: str, **variables: dict[str, str]) -> None:
    """Has that host send the load, and gives the hosts of groups more variables."""
    file = hosts.inventory / "hosts.json"
    groups = json.loads(file.read_text())
    groups["generators"] = {"hosts": {generator: {}}}
    for group, more in variables.items():
        groups[group]["vars"] = more
    file.write_text(json.dumps(groups))


@pytest.mark.long
def test_hardened_hosts_behind_a_proxy_that_reach_each_other_by_ipv6(tmp_path: Path) -> None:
    groups = {"manager-1": "managers", "worker-1": "workers"}
    login = Login(sudoers=f"Defaults env_file=/run/host/environment\n{SUDOERS}")
    with made(tmp_path, groups, dict.fromkeys(groups, login)) as hosts:
        first, second = hosts.there().hosts.values()
        for number, (host, other) in enumerate([(first, second), (second, first)], 1):
            only_ipv6 = f"ip address add fd57::{number}/64 dev eth0 nodad; ip route add prohibit {other.address}"
            assert hosts.run(host.name, HARDENED + only_ipv6) == ""
        edit_inventory(
            hosts,
            "worker-1",
            managers={"warren_load_node_address": "fd57::1"},
            workers={"warren_load_node_address": "fd57::2"},
        )
        assert PROXY in hosts.ansible("ansible", "workers", "-mcommand", "-aenv").stdout
        settings: dict[str, Any] = {
            "warren_load_binary": os.environ.get("WARREN_BINARY") or str(hosts.program()),
            "warren_load_worker_kind": "hollow",
            "warren_load_latency_seconds": 1,
            "warren_load_objectives_file": str(Path(__file__).with_name("counts.yml")),
        }
        hosts.play("cluster-up", **settings)
        few = {"services": 4, "replicas": 2, "warren_load_latency_calls": 60, "warren_load_profile_seconds": 1}
        hosts.play("load-small", **settings, **few, profile=True)
        assert (tmp_path / "results/latest/samples/resources-manager-1.csv.gz").exists()
        assert list((tmp_path / "results/latest/profiles").glob("manager-1-*heap.pb.gz"))
        assert "✗" not in hosts.play("diagnose", **settings)
        hosts.play("cluster-down", **settings, wipe=True)


# A host, how one of its folders is mounted, and what the user reads.
UNUSABLE = [
    ("worker-1", "ro /var/lib", "(Read-only file system): set warren_load_state_dir to another folder."),
    ("worker-2", "noexec /var/lib", "set warren_load_state_dir to a folder on a file system that allows execution."),
    (
        "worker-3",
        "nr_inodes=20 /var/lib",
        "(No space left on device): free up space there, or set warren_load_state_dir",
    ),
    ("worker-4", "ro /home", "cannot create its temporary folder there (set ansible_remote_tmp to a writable folder)"),
]


@pytest.mark.long
def test_a_folder_that_cannot_be_used_gets_a_sentence_with_the_remedy(tmp_path: Path) -> None:
    with made(tmp_path, {"manager-1": "managers"} | {row[0]: "workers" for row in UNUSABLE}) as hosts:
        for name, mount, _sentence in UNUSABLE:
            assert hosts.run(name, f"mount -o remount,{mount}") == ""
        said = hosts.play("cluster-up", 2, warren_load_binary=str(hosts.program()), warren_load_worker_kind="hollow")
    for name, _mount, sentence in UNUSABLE:
        assert sentence in said.partition(f"FAILED    {name}: ")[2].splitlines()[1]
    assert "ansible_facts" not in said


@pytest.mark.long  # not slow, but many CI machines forbid user namespaces
@pytest.mark.skipif(not netns.usable(), reason="needs root on Linux, and namespaces")
@pytest.mark.parametrize("own_var", [False, True])
def test_rootless_root_has_roots_folder_only_with_a_var_that_it_owns(own_var: bool) -> None:
    """A rootless container has one. `unshare -r` and rootlesskit see the machine's."""
    mount = "mount -t tmpfs none /var;" if own_var else ""
    said = subprocess.check_output(
        ["unshare", "-Urm", "sh", "-c", f"{mount} {login_action.COMMAND}; {PYTHON} -"],
        input=f"import os\n{inspect.getsource(state_folder.is_root)}print(os.geteuid(), is_root())",
        user=65534,
        group=65534,
        cwd="/",
        env={"HOME": "/home/ada", "PATH": os.defpath},
        text=True,
    )
    folder = state_folder.ROOT_STATE_DIR if own_var else "/home/ada/.local/state/warren-load"
    assert said.splitlines()[-2:] == [login_action.MARK + folder, f"0 {own_var}"]


@pytest.mark.long
def test_the_status_names_the_hosts_that_it_cannot_reach_or_read(tmp_path: Path) -> None:
    with made(tmp_path, {"manager-1": "managers"}) as hosts:
        settings = {"warren_load_binary": os.environ.get("WARREN_BINARY") or str(hosts.program())}
        assert "cannot be re" not in hosts.play("cluster-up", **settings)
        file = hosts.inventory / "hosts.json"
        groups = json.loads(file.read_text())
        login = groups["managers"]["hosts"]["manager-1"]
        groups["workers"]["hosts"] = {f"worker-{n}": login | {"ansible_port": 2290 + n} for n in range(1, 5)}
        groups["workers"]["hosts"]["worker-5"] = login | {"ansible_python_interpreter": "/no/python3"}
        file.write_text(json.dumps(groups))
        said = hosts.play("cluster-status", **settings)
    assert [line for line in said.splitlines() if "cannot be re" in line] == [
        "worker-[1:4] cannot be reached: Connection refused.",
        "worker-5 cannot be read: /no/python3 was not found (install it, or set ansible_python_interpreter).",
    ]
