# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes without resources, against managers that are repaired in whole or in part."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.errors import NotFound, Rejected, Unreachable
from ansible_collections.warren.load.plugins.module_utils.generator.phases import bare_nodes

from .conftest import RUN_ID

pytestmark = pytest.mark.usefixtures("virtual_clock")


class Manager:
    """``bare`` says what it does with a node without resources. It crashes if the RPC ``trips`` finds one stored."""

    def __init__(self, bare, trips="", roles=bare_nodes.ROLES):
        self.nodes, self._bare, self._trips, self._roles = {}, bare, trips, roles

    async def call(self, method, request=None):
        uses_resources = method != "Heartbeat" or request.HasField("available_resources")
        if method == self._trips and uses_resources and not all(self.nodes.values()):
            raise Unreachable("connection reset", method=method)
        if method == "RegisterNode":
            self._register(request)
        elif method == "RemoveNode":
            del self.nodes[request.id]
        elif method == "GetNode" and request.id not in self.nodes:
            raise NotFound("no such node")

    def _register(self, request):
        if request.role not in self._roles:
            raise Rejected("unknown role")
        action = "store" if request.HasField("resources") else self._bare(request.role, request.id in self.nodes)
        if action == "crash":
            raise Unreachable("connection reset", method="RegisterNode")
        if action == "refuse":
            raise Rejected("resources are required")
        self.nodes[request.id] = request.HasField("resources")


@pytest.fixture
def register(cluster, run_phase):
    def run(manager):
        async def leader():
            return "manager-1", manager

        cluster.leader = leader
        return run_phase(bare_nodes, bare_nodes.Options(RUN_ID, own_cluster=True), bare_nodes.DEADLINE).measurements

    return run


@pytest.mark.parametrize(("action", "accepted"), [("refuse", 0), ("store", 6)])
def test_a_sound_manager_answers_everything_and_keeps_no_node(register, action, accepted):
    manager = Manager(lambda _role, _known: action)
    result = register(manager)
    assert (result.sent, result.accepted, result.finished, result.unanswered) == (6, accepted, True, "")
    assert manager.nodes == {}


@pytest.mark.parametrize(
    ("bare", "trips", "unanswered"),
    [
        (lambda _role, _known: "crash", "", "RegisterNode"),
        (lambda role, _known: "refuse" if role == "worker" else "crash", "", "RegisterNode"),
        (lambda _role, known: "crash" if known else "refuse", "", "RegisterNode"),
        *((lambda _role, _known: "store", method, method) for method in ("ListNodes", "GetNode", "Heartbeat")),
    ],
)
def test_a_crash_on_any_path_is_found(register, bare, trips, unanswered):
    result = register(Manager(bare, trips))
    assert (result.unanswered, result.finished) == (unanswered, False)


def test_a_manager_that_refuses_every_node_is_not_tested(register):
    assert register(Manager(lambda _role, _known: "crash", roles=())).sent == 0


def test_the_module_refuses_any_other_cluster_before_it_connects():
    with pytest.raises(ValueError, match="only to a cluster that this run started"):
        bare_nodes.Options(RUN_ID)
