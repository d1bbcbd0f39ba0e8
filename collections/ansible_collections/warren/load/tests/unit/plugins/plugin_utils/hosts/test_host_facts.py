# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.hosts.host_facts import derive
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import SHORT_NAMES
from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public


def hosts(**values: Any) -> dict[str, Any]:
    public = Public({"warren_load_provider": "lima", **values}, extra_var_names=tuple(SHORT_NAMES))
    return derive(public, ["/home/me/inventories/lima"])


def test_three_managers_and_two_workers_unless_told_otherwise() -> None:
    found = hosts()
    assert found["managers"] == ["manager-1", "manager-2", "manager-3"]
    assert found["workers"] == ["worker-1", "worker-2"]
    assert (found["provider"], found["confirm"], found["errors"]) == ("lima", False, [])


def test_short_names_do() -> None:
    found = hosts(managers="1", workers=0, confirm="yes")
    assert (found["managers"], found["workers"], found["confirm"]) == (["manager-1"], [], True)


def test_the_mark_is_the_clusters_name_else_the_inventorys_place() -> None:
    assert hosts()["mark"] == "/home/me/inventories/lima"
    assert hosts(warren_load_cluster="blue")["mark"] == "blue"


@pytest.mark.parametrize(
    ("values", "sentence"),
    [
        ({"warren_load_provider": ""}, "This inventory has no warren_load_provider, so its hosts cannot be created"),
        ({"warren_load_provider": "azure"}, "warren_load_provider is 'azure', so its hosts cannot be created"),
        ({"managers": 0}, "warren_load_manager_hosts is '0': it must be a whole number, 1 to 100."),
        (
            {"warren_load_netns_latency": "slow"},
            "warren_load_netns_latency is 'slow': give a time from 0 to 60000 milli",
        ),
        ({"workers": "many"}, "warren_load_worker_hosts is 'many': it must be a whole number, 0 to 1000."),
    ],
)
def test_wrong_settings_are_a_sentence(values: dict[str, Any], sentence: str) -> None:
    (error,) = hosts(**values)["errors"]
    assert error.startswith(sentence)


@pytest.mark.parametrize(
    ("values", "count"),
    [({}, 1), ({"warren_load_managers": 1}, 1), ({"warren_load_managers": 3}, 3), ({"managers": 3}, 3)],
)
def test_the_default_is_one_manager_if_warren_can_have_no_more(values, count):
    release = "https://github.com/cuemby/warren/releases/download/v1.6.0/warren-linux-amd64.tar.gz"
    assert len(hosts(warren_load_binary=release, **values)["managers"]) == count


@pytest.mark.parametrize(
    ("values", "count"),
    [
        ({}, 0),
        ({"generators": 0}, 0),
        ({"generators": 1}, 1),
        ({"generators": 2}, 2),
        ({"warren_load_provider": "netns", "generators": 1}, 0),
        ({"warren_load_provider": "netns", "generators": 2}, 2),
    ],
)
def test_lima_gets_generators_only_on_request(values, count):
    assert len(hosts(**values)["generators"]) == count
