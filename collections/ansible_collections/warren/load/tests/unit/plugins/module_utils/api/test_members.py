# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which listed manager leads, whatever names and addresses the inventory uses."""

from __future__ import annotations

import asyncio

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import members
from ansible_collections.warren.load.plugins.module_utils.api.channel import Security
from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster, Manager
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import UnlistedLeader, WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.schema import message

from .conftest import ScriptedManager, running

TWO = {"manager-1": "192.0.2.1:7946", "manager-2": "192.0.2.2:7946"}


def member(servers, *, leads, certificates=None):
    """A manager of a cluster whose first server leads."""
    leader_id, address = next(iter(servers.items()))

    def update(_request):
        raise WarrenError("service not found: x" if leads else f"not the leader, current leader is at: {address}")

    rows = [{"id": node, "address": raft, "suffrage": "Voter"} for node, raft in servers.items()]
    info = message("GetClusterInfoResponse")(leader_id=leader_id, leader_addr=address, servers=rows)
    manager = ScriptedManager(certificates)
    manager.handlers = {"GetClusterInfo": lambda _request: info, "UpdateService": update}
    return manager


def leader_among(listed, host="127.0.0.1"):
    async def find():
        async with running(*listed.values()):
            managers = [Manager(name, server.address.replace("127.0.0.1", host)) for name, server in listed.items()]
            async with await Cluster.connect(managers, Security(), "tasks") as cluster:
                name, _client = await cluster.leader(5)
                return name, cluster.managers[name].raft_address

    return asyncio.run(find())


@pytest.mark.parametrize("raft", ["127.0.0.1:7946", "192.0.2.1:7000"])
@pytest.mark.parametrize("host", ["localhost", "127.0.0.1"])
def test_the_only_manager_leads_under_any_name(host, raft):
    assert leader_among({"boss": member({"alpha": raft}, leads=True)}, host) == ("boss", raft)


def test_behind_tunnels_the_managers_are_asked_and_their_names_prove_nothing():
    listed = {"manager-1": member(TWO, leads=False), "manager-2": member(TWO, leads=True)}
    assert leader_among(listed) == ("manager-2", TWO["manager-1"])


def test_a_follower_with_the_name_of_the_leader_does_not_make_it_listed():
    with pytest.raises(UnlistedLeader):
        leader_among({"manager-1": member(TWO, leads=False)})


def test_the_certificate_tells_the_leader_from_a_follower_that_forwards_writes(certificates):
    listed = {"a": member(TWO, leads=True), "b": member(TWO, leads=True, certificates=certificates)}
    assert leader_among(listed)[0] == "b"


def test_an_address_that_fits_several_members_identifies_none():
    manager = members.Listed("a", "localhost:8080", None, b"")
    assert members.match([manager], {"x": "127.0.0.1:1", "y": "192.0.2.1:1"}) == {"a": "x"}
    assert members.match([manager], {"x": "127.0.0.1:1", "y": "127.0.0.1:2"}) == {}


@pytest.mark.parametrize("raft", ["127.0.0.1:7946", "localhost:7946", "[::1]:7946", "0.0.0.0:7946"])
def test_the_loopback_address_of_a_remote_leader_is_never_followed(raft):
    cluster = Cluster([Manager("a", "192.0.2.1:8080")], Security(unlisted=True), Dialect.TASKS)
    with pytest.raises(UnlistedLeader):
        cluster._add_unlisted_leader("a", "manager-2", raft)
    assert list(cluster.managers) == ["a"]


def test_the_default_raft_port_does_not_choose_among_the_members_of_one_host():
    follower = members.Listed("a", "localhost:8081", "localhost:7946", b"")
    assert members.match([follower], {"x": "127.0.0.1:7946", "y": "127.0.0.1:7947"}) == {}
