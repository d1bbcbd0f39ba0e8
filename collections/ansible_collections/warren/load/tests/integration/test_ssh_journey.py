# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""From nothing to a verdict and back, on hosts that an ordinary user logs in to."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

from ansible_collections.warren.load.tests.support.objectives import IMPOSSIBLE
from ansible_collections.warren.load.tests.support.ssh_hosts import PASSWORD, SUDOERS, USER, Login, SshHosts, made

OBJECTIVES = Path(__file__).with_name("counts.yml").read_text()
# Workers of Warren never turn to a new leader, and that is not what is looked at here.
ELECTION_ONLY = "".join(f"- {{id: {name}, disabled: true}}\n" for name in ("replicas-missing", "containers-stable"))
# Each host wants something else of who logs in.
LOGINS = {
    "manager-1": Login(umask="077"),
    "manager-2": Login(variables={"ansible_become_method": "su"}),
    "manager-3": Login(sudoers=f"Defaults requiretty\n{SUDOERS}", variables={"ansible_pipelining": False}),
}


def results(hosts: SshHosts) -> dict[str, Any]:
    found: dict[str, Any] = json.loads((hosts.folder / "results/latest/results.json").read_text(encoding="utf-8"))
    return found


def changed(said: str) -> set[str]:
    return set(re.findall(r"changed=(\d+)", said))


def test_from_cluster_up_to_cluster_down(tmp_path: Path) -> None:
    """By the groups' variables as they are shipped, with the password of --ask-become-pass."""
    asked = {"ansible_become": None, "ansible_become_password": None}
    with made(tmp_path, dict.fromkeys(LOGINS, "managers"), LOGINS, **asked) as hosts:
        (tmp_path / "password").write_text(PASSWORD)
        hosts.environment["ANSIBLE_BECOME_PASSWORD_FILE"] = str(tmp_path / "password")
        (tmp_path / "objectives.yml").write_text(OBJECTIVES)
        settings: dict[str, Any] = {
            "warren_load_binary": str(hosts.program("--clock-factor", "10", late=True)),
            "warren_load_workers": 2,
            "warren_load_clock_factor": 10,
            "warren_load_latency_seconds": 1,
            "warren_load_objectives_file": str(tmp_path / "objectives.yml"),
        }
        hosts.play("cluster-up", **settings)
        assert changed(hosts.play("cluster-up", **settings)) == {"0"}
        stranger, controller = hosts.stranger(), hosts.there().gateway
        assert all(hosts.answers(controller, name) for name in LOGINS)
        assert not any(hosts.answers(stranger, name, port) for name in LOGINS for port in (8080, 7946))

        (tmp_path / "objectives.yml").write_text(OBJECTIVES + IMPOSSIBLE)
        hosts.play("load-small", 2, **settings, services=4, replicas=2, warren_load_latency_calls=60)
        assert [row["id"] for row in results(hosts)["judgement"]["objectives"] if row["failing"]] == ["impossible"]
        assert {f"logs/{name}.log" for name in LOGINS} <= set(results(hosts)["files"])
        resources = results(hosts)["measurements"]["resources"]
        assert {row["name"] for row in resources["managers"] if row["log"]} == set(LOGINS)
        samples = {path.name for path in (tmp_path / "results/latest/samples").iterdir()}
        assert {f"resources-{name}.csv.gz" for name in LOGINS} < samples
        assert "latency-samples.csv.gz" in samples

        few = {"services": 16, "replicas": 1, "warren_load_create_rate": 8, "warren_load_fault_after": 1}
        (tmp_path / "objectives.yml").write_text(OBJECTIVES + ELECTION_ONLY)
        del settings["warren_load_latency_seconds"]
        hosts.play("leader-loss", **settings, **few, profile=True, warren_load_profile_seconds=1)
        assert results(hosts)["measurements"]["failover"]["recovered"] is True
        assert list((tmp_path / "results/latest/profiles").glob("manager-*-heap.pb.gz"))

        assert not any(hosts.answers(stranger, name) for name in LOGINS)

        assert "✗" not in hosts.play("diagnose", **settings)
        # What root wrote, the user who logs in cannot read.
        places = "/var/lib/warren-load /tmp /home"
        as_user = f"setpriv --reuid={USER} --regid={USER} --clear-groups"
        for name in LOGINS:
            assert hosts.run(name, f"test -s /var/lib/warren-load/manager-1/{name}/log && echo yes") == "yes\n"
            assert hosts.run(name, f"{as_user} find {places} -mindepth 1 -user root -readable 2>&-") == ""

        hosts.play("cluster-down", **settings, wipe=True)
        assert {hosts.run(name, "nft list ruleset") for name in LOGINS} == {""}
        assert changed(hosts.play("cluster-down", **settings, wipe=True)) == {"0"}
