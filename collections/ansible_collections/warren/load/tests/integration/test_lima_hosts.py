# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""hosts-up, hosts-list and hosts-down on inventories/lima, with a STUB of limactl (tests/support/stub_limactl.py).

There is no VM, so nobody logs in: the connection is local.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[6]
STUB = Path(__file__).resolve().parents[1] / "support/stub_limactl.py"
VMS = ["warren-manager-1", "warren-worker-1"]
TWO = ("-e", "managers=1", "-e", "workers=1")


class Lima:
    """A LIMA_HOME of a test's own, with a stub of limactl and stand-ins for QEMU on PATH."""

    def __init__(self, folder: Path, wrapper: list[str] | None = None) -> None:
        self.folder = folder
        self.wrapper = wrapper or []  # a command that runs ansible-playbook
        self.home = folder / "lima"
        self.stub = folder / "stub"
        self.stub.mkdir()
        for name, script in {
            "limactl": f'exec "{sys.executable}" "{STUB}" "$@"',
            "qemu-system-x86_64": "exit 1",
            "qemu-system-aarch64": "exit 1",
            "qemu-img": "exit 1",
        }.items():
            (folder / "bin").mkdir(exist_ok=True)
            (folder / "bin" / name).write_text(f"#!/bin/sh\n{script}\n")
            (folder / "bin" / name).chmod(0o755)

    def play(
        self, playbook: str, *arguments: str, inventory: str = "lima", settings: dict[str, Any] | None = None
    ) -> subprocess.CompletedProcess[str]:
        """Run a playbook of the repository, or of a path without its suffix, without a terminal."""
        environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
        environment |= {
            "HOME": str(self.folder),
            "XDG_STATE_HOME": str(self.folder / "state"),
            "LIMA_HOME": str(self.home),
            "STUB_LIMACTL": str(self.stub),
            "COLUMNS": "2000",
            "PATH": f"{self.folder / 'bin'}{os.pathsep}{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
        }
        fixed = {"ansible_connection": "local", "warren_load_results_dir": str(self.folder / "results")}
        given = settings or {"lima_hosts_emulation": True, "lima_hosts_memory": "64MiB"}
        path = ROOT / "playbooks" / f"{playbook}.yml"
        argv = [*self.wrapper, "ansible-playbook", "-i", str(ROOT / "inventories" / inventory), str(path)]
        done = subprocess.run(
            [*argv, "-e", json.dumps(fixed | given), *arguments],
            cwd=ROOT,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        print(f"--- {playbook} {' '.join(arguments)}: {done.returncode}\n{done.stdout}{done.stderr}")
        assert "Traceback" not in done.stdout + done.stderr
        return done

    def there(self) -> list[str]:
        return sorted(path.name for path in self.home.iterdir()) if self.home.is_dir() else []


@pytest.fixture
def lima(tmp_path: Path) -> Lima:
    return Lima(tmp_path)


def test_up_twice_listed_and_down_twice(lima: Lima) -> None:
    up = lima.play("hosts-up", *TWO)
    assert up.returncode == 0
    assert "lima       warren-worker-1 is started (2 of 2)" in up.stdout
    assert lima.there() == VMS
    assert "lima_address" not in up.stdout
    definition = yaml.safe_load((lima.home / VMS[0] / "lima.yaml").read_text())
    assert definition["param"] == {"internal_netplanOptional": "true"}
    assert "PARAM_internal_netplanOptional" in str(definition["provision"]), "Lima before 2.2 would refuse it"

    again = lima.play("hosts-up", *TWO)
    assert again.returncode == 0
    assert "changed=0" in again.stdout
    assert "changed=1" not in again.stdout

    listed = lima.play("hosts-list").stdout.split("PLAY RECAP")[0]
    assert [line.split()[0] for line in listed.splitlines() if "this inventory" in line] == VMS

    refused = lima.play("hosts-down")
    assert refused.returncode == 2
    assert f"2 Lima VMs and all their data will be deleted: {', '.join(VMS)}. Nothing was removed" in refused.stdout
    assert "without a terminal, set -e confirm=yes." in refused.stdout
    assert lima.there() == VMS

    down = lima.play(
        "hosts-down", "-e", "confirm=yes", "-e", "runs=12 warren_load_state_dri=a warren_load_binary={{nope}}"
    )
    assert (down.returncode, lima.there()) == (0, [])
    twice = lima.play("hosts-down")
    assert twice.returncode == 0
    assert "This inventory has no VMs." in twice.stdout
    assert "changed=0" in twice.stdout
    assert not list((lima.folder / "state").rglob("*.json"))


@pytest.mark.long
def test_the_load_sizes_the_worker_and_an_existing_one_is_resized_by_the_printed_command(lima: Lima) -> None:
    def memory() -> dict[str, str]:
        return {name: yaml.safe_load((lima.home / name / "lima.yaml").read_text())["memory"] for name in lima.there()}

    small = {"memory": "64MiB"}
    settings = {"lima_hosts_emulation": True, "lima_hosts_manager": small}
    assert lima.play("hosts-up", *TWO, settings=settings).returncode == 0
    assert memory() == {"warren-manager-1": "64MiB", "warren-worker-1": "2GiB"}

    load = ("-e", "services=50", "-e", "replicas=6", "-e", "generators=1")
    grown = lima.play("hosts-up", *TWO, *load, settings=settings)
    assert grown.returncode == 0
    assert re.findall(r"(\w+) ha\w+ no effect", grown.stderr) == ["warren_load_results_dir"]
    (command,) = re.findall(r"limactl stop .*", grown.stderr)
    environment = {"PATH": str(lima.folder / "bin"), "LIMA_HOME": str(lima.home), "STUB_LIMACTL": str(lima.stub)}
    subprocess.run(command, shell=True, env=environment, check=True)
    assert memory() == {"warren-generator-1": "2GiB", "warren-manager-1": "64MiB", "warren-worker-1": "3GiB"}

    again = lima.play("hosts-up", *TWO, settings=settings)
    assert "limactl" not in again.stdout + again.stderr


def test_without_hosts_a_load_test_says_how_to_make_them(lima: Lima) -> None:
    done = lima.play("load-small")
    assert done.returncode == 2
    assert "None of this inventory's managers exists: create the hosts with hosts-up" in done.stdout


def test_in_check_mode_it_says_what_it_would_do(lima: Lima) -> None:
    done = lima.play("hosts-up", "--check", "-e", "managers=1", "-e", "workers=0")
    assert done.returncode == 0
    assert "lima       warren-manager-1 would be created and started" in done.stdout
    assert lima.there() == []


REFUSED: dict[str, dict[str, Any]] = {
    "lima_hosts_image is 'ubuntu': choose one of ubuntu-24.04, ubuntu-26.04, debian-12": {"lima_hosts_image": "ubuntu"},
    "of memory, but only ": {"lima_hosts_memory": "9000GiB"},
    "The size '2 gigs' in lima_hosts_memory or lima_hosts_disk cannot be parsed": {"lima_hosts_memory": "2 gigs"},
    "warren-worker-1 needs 2171 GiB of memory for 250000 containers of 8 MB": {
        "lima_hosts_memory": "",
        "warren_load_services": 1000,
        "warren_load_replicas": 250,
    },
    "warren_load_scale is 'huge'": {"warren_load_scale": "huge"},
    "of disk, but only ": {"lima_hosts_disk_used": "90TiB"},
    "There is no no-limactl here: install Lima 1.0 or later": {"lima_hosts_limactl": "no-limactl"},
}


def test_wrong_use_is_one_sentence_and_nothing_is_made(lima: Lima) -> None:
    """One play tries every setting, since the start of a play costs more than what it refuses."""
    role = {"name": "warren.load.lima_hosts", "rolespec_validate": False}
    says = {"ansible.builtin.debug": {"msg": "refused: {{ ansible_failed_result.msg }}"}}
    tries: list[dict[str, Any]] = [
        {
            "vars": {"lima_hosts_memory": "64MiB", **settings},
            "block": [{"ansible.builtin.include_role": role}, {"ansible.builtin.fail": {"msg": "it was let through"}}],
            "rescue": [says],
        }
        for settings in REFUSED.values()
    ]
    play = {"hosts": "localhost", "connection": "local", "gather_facts": False, "tasks": tries}
    (lima.folder / "refused.yml").write_text(json.dumps([play]))
    done = lima.play(str(lima.folder / "refused"), settings={"lima_hosts_emulation": True})
    assert done.returncode == 0
    told = [line for line in done.stdout.splitlines() if "refused: " in line]
    assert len(told) == len(REFUSED)
    for sentence, line in zip(REFUSED, told, strict=True):
        assert sentence in line
    assert lima.there() == []


def test_hosts_up_needs_an_inventory_of_a_provider(lima: Lima) -> None:
    done = lima.play("hosts-up", inventory="sandbox")
    assert done.returncode == 2
    assert "This inventory has no warren_load_provider" in done.stdout


@pytest.mark.long
def test_two_inventories_with_the_same_names(lima: Lima) -> None:
    assert (
        lima.play("hosts-up", "-e", "managers=1", "-e", "workers=0", "-e", "warren_load_cluster=blue").returncode == 0
    )
    other = lima.play("hosts-up", "-e", "managers=1", "-e", "workers=0")
    assert other.returncode == 2
    assert "was created by inventory blue, and is left alone: set lima_hosts_prefix" in other.stdout
    assert "This inventory has no VMs." in lima.play("hosts-down", "-e", "confirm=yes").stdout
    assert lima.there() == ["warren-manager-1"]


@pytest.mark.long
@pytest.mark.skipif(not os.environ.get("WARREN_BINARY") or os.geteuid() != 0, reason="needs WARREN_BINARY and root")
def test_a_series_runs_on_the_vms(lima: Lima) -> None:
    assert lima.play("hosts-up", *TWO).returncode == 0
    settings = {
        "runs": 2,
        "services": 3,
        "warren_load_binary": os.environ["WARREN_BINARY"],
        "warren_load_worker_kind": "hollow",
        "warren_load_node_address": "127.0.0.1",
        "warren_load_state_dir": str(lima.folder / "nodes"),
        "warren_load_objectives_file": str(Path(__file__).with_name("counts.yml")),
        "ansible_become": False,
    }
    assert lima.play("repeat", settings=settings).returncode == 0
    runs = [json.loads(path.read_text())["run"] for path in (lima.folder / "results").rglob("results.json")]
    assert [run["groups"] for run in runs] == [{"managers": VMS[:1], "workers": VMS[1:]}] * 2
    assert all(run["command"]["inventory"] == ["inventories/lima"] for run in runs)
