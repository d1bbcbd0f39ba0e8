# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choosing address ranges and the hosts' addresses."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.netns import ip_ranges
from ansible_collections.warren.load.plugins.module_utils.node.netns.model import Network, SimulatedHost
from ansible_collections.warren.load.plugins.module_utils.node.netns.netns_hosts import NetnsError


def network(*names: str) -> Network:
    made = Network(owner="/inventory", range="10.9.0.0/29", gateway="10.9.0.6")
    for number, name in enumerate(names, 1):
        made.hosts[name] = SimulatedHost(name, "workers", f"10.9.0.{number}")
    return made


def test_new_hosts_get_the_lowest_free_addresses() -> None:
    there = network("worker-1", "worker-2")
    del there.hosts["worker-1"]
    assert ip_ranges.assign_addresses(there, ["a", "b"]) == {"a": "10.9.0.1", "b": "10.9.0.3"}


def test_a_range_that_is_too_small_is_said() -> None:
    with pytest.raises(NetnsError, match=r"warren_load_netns_range is 10\.9\.0\.0/29, which is too small"):
        ip_ranges.assign_addresses(network(), [f"worker-{number}" for number in range(6)])


@pytest.mark.parametrize(
    ("interfaces", "routes", "said"),
    [
        ([], [], ""),
        ([("eth0", "10.9.3.4", 24)], [], "interface eth0 (10.9.3.4/24)"),
        ([("vpn", "10.0.0.1", 8)], [], "interface vpn (10.0.0.1/8)"),
        ([("wl-us", "10.9.255.254", 16)], [{"dst": "10.9.0.0/16", "dev": "wl-us"}], ""),
        ([("eth0", "10.8.0.1", 16)], [{"dst": "default", "dev": "eth0"}], ""),
        ([], [{"dst": "10.9.7.1", "dev": "tun0"}], "the route to 10.9.7.1 over tun0"),
        ([], [{"dst": "10.9.0.0/16", "dev": "if1024"}], ""),  # its interface went while ip listed the routes
        ([("if1", "10.8.0.1", 16)], [{"dst": "10.9.7.1", "dev": "if1"}], "the route to 10.9.7.1 over if1"),
        ([], [{"dst": "10.0.0.0/8", "gateway": "192.0.2.1"}], "the route to 10.0.0.0/8 over another machine"),
    ],
)
def test_a_range_is_in_use(interfaces: list[tuple[str, str, int]], routes: list[dict[str, Any]], said: str) -> None:
    shown = [
        {"ifname": name, "addr_info": [{"local": local, "prefixlen": length}]} for name, local, length in interfaces
    ]
    assert ip_ranges.find_conflict("10.9.0.0/16", shown, routes, "wl-us") == said


@pytest.mark.parametrize(
    ("used", "chosen"),
    [("10.8.0.0/16", "10.213.0.0/16"), ("10.213.4.0/24", "10.214.0.0/16"), ("10.0.0.0/8", "")],
)
def test_the_default_range_yields_to_the_machine(monkeypatch: pytest.MonkeyPatch, used: str, chosen: str) -> None:
    monkeypatch.setattr(ip_ranges.reservations, "reserve_range", lambda _cidr: True)
    assert ip_ranges.reserve_free_range([], [{"dst": used, "dev": "tun0"}], "wl-us") == chosen
