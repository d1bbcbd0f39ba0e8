# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Numbers, times and flags count however people, the command line and YAML write them; all else is one sentence."""

from __future__ import annotations

import datetime as dt
from typing import Any

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.hosts import cloud_hosts, host_facts
from ansible_collections.warren.load.plugins.plugin_utils.settings import cluster_facts
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster_facts import Public
from ansible_collections.warren.load.plugins.plugin_utils.settings.public_variables import known


def names(text: str) -> list[str]:
    return text.split()


WHOLE = names("""services replicas managers workers manager_hosts worker_hosts generator_hosts machine_disk
expires_after rounds seed port_base create_concurrency latency_calls latency_concurrency memory_profile_rate
fault_count fault_memory fault_disk_rate fault_disk_iops""")
FRACTIONS = names("""create_rate create_deadline await_deadline cleanup_deadline clock_factor container_memory
missing_workers profile_seconds profile_interval churn latency_rate fault_after fault_seconds fault_loss fault_offset
probe_rate netns_latency netns_loss""")
TIMES = names("hold churn_interval settle latency_seconds latency_warm_up answer_deadline")
FLAGS = names("""sandbox wipe spot all_regions give_up follow_unlisted allow_foreign profile churn_purge
fault_together fault_anyway keep confirm install_runtime""")
OTHERS = names("""cluster endpoint binary binary_sha256 worker_kind provider wheels netns_range netns_name
netns_directory machine_types machine_image machine_prices owner zone ssh_from ssh_public_key scale image
image_archive dialect tls ca_file tls_name client_cert_file client_key_file state_dir results_dir fail_at
objectives_file latency_methods latency_arrivals
services_file scenario_file resume left_containers fault fault_target fault_interface image_pull orphans costs repairs
defects heartbeats api_address raft_address http_address log_file node_address host_id""")

FITTING = {
    "port_base": 20000,
    "managers": 5,
    "machine_disk": 30,
    "fault_seconds": 30,
    "probe_rate": 30,
}  # where 20 does not
HUGE = 10**5000  # Python refuses to write it in decimals
WRONG = ("many", "1,5", "5 apples", "nan", "-inf", "inf", "-1e7", "1:99", "9" * 400, HUGE, True, [5], {"a": 1})


def derived(name: str, value: Any) -> dict[str, Any]:
    """All that the settings decide, where ``name`` has that value; ``errors`` are the sentences about it."""
    given = {f"warren_load_{name}": value}
    managers = [f"manager-{number}" for number in range(1, 6)]
    around = cluster_facts.Surroundings(
        host="localhost",
        local=True,
        groups={"managers": managers, "workers": ["worker-1"] * 10, "generators": ["localhost"]},
        host_vars={},
        environment={"HOME": "/home/me"},
        playbook_python="/usr/bin/python3",
    )
    sandbox = {"warren_load_sandbox": True, "warren_load_fault_target": "follower"}
    clouds = cloud_hosts.Around([], {}, "me", dt.datetime(2026, 1, 1, tzinfo=dt.UTC), lambda _path: {})
    found = [
        cluster_facts.derive(Public(sandbox | given), around),
        cluster_facts.derive(Public(given), around),
        host_facts.derive(Public({"warren_load_provider": "netns"} | given), []),
        cloud_hosts.derive(Public({"warren_load_provider": "aws"} | given), clouds),
    ]
    errors = {error for one in found for error in one.pop("errors") if error.startswith(f"warren_load_{name} is ")}
    return {"errors": sorted(errors), "found": found}


def test_every_setting_is_here() -> None:
    named = [*WHOLE, *FRACTIONS, *TIMES, *FLAGS, *OTHERS]
    assert sorted(f"warren_load_{name}" for name in named) == sorted(known())


@pytest.mark.parametrize("name", [*WHOLE, *FRACTIONS, *TIMES])
def test_a_number(name: str) -> None:
    number = FITTING.get(name, 20)
    expected = derived(name, number)
    assert expected["errors"] == []
    assert expected != derived(name, None), "nothing reads it"
    for written in (f"{number}", f" {number} ", f"{number}.0", f"{number / 10:g}e1", f"+{number}", float(number)):
        assert derived(name, written) == expected, written
    for wrong in (*WRONG, *([20.5] if name in WHOLE else [])):
        (sentence,) = derived(name, wrong)["errors"]
        assert len(sentence) < 300


@pytest.mark.parametrize("name", FLAGS)
def test_a_flag(name: str) -> None:
    for value, ways in ((True, ("yes", "True", " on ", "1", 1, "y")), (False, ("no", "FALSE", "off", "0", 0, "n"))):
        assert [derived(name, way) == derived(name, value) for way in ways] == [True] * len(ways)
    for wrong in ("perhaps", 2, HUGE, ["yes"], {"a": True}):
        (sentence,) = derived(name, wrong)["errors"]
        assert sentence.endswith(": say true or false.")
