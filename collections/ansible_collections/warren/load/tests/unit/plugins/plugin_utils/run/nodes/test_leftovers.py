# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A playbook that leaves nodes running after a failure names them, with the command."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.run.nodes import leftovers
from ansible_collections.warren.load.plugins.plugin_utils.run.stage_host import StageError
from ansible_collections.warren.load.plugins.plugin_utils.settings.follow_up import follow_up
from ansible_collections.warren.load.tests.support.runs import FakeHost, Tasks

pytestmark = pytest.mark.usefixtures("plain_shell")


@pytest.fixture
def sandbox(run, monkeypatch):
    def make(nodes, keep=False, **variables):
        monkeypatch.setattr(leftovers.identity, "running_node_names", lambda _folder: nodes)
        return Tasks(run("steps: [{phase: create}]", keep=keep)).run(**variables)

    return make


@pytest.mark.parametrize(("keep", "playbook"), [(False, "cleanup"), (True, "cluster-down")])
def test_a_run_names_what_it_could_not_stop(sandbox, keep, playbook):
    sentence, command = leftovers.after_run(sandbox(["manager-1"], keep, take_down_trouble="no space")).splitlines()
    assert sentence.startswith("Not stopped: manager-1.")
    assert command == follow_up(playbook).text()


def test_a_run_names_no_node_that_has_gone_or_is_meant_to_stay(sandbox):
    assert leftovers.after_run(sandbox([], take_down_trouble="no space")) == ""
    assert leftovers.after_run(sandbox(["manager-1"])) == ""


@pytest.mark.parametrize("nodes", [[], ["manager-1"]])
def test_a_failed_cluster_up_names_what_runs(sandbox, nodes):
    with pytest.raises(StageError, match="The cluster is not up") as error:
        leftovers.confirm_cluster(sandbox(nodes, bring_up_trouble="no space"), FakeHost())
    assert ("Still running: manager-1." in str(error.value)) is bool(nodes)
    assert str(error.value).endswith(follow_up("cluster-down").text()) is bool(nodes)


def test_a_cluster_that_is_up_has_no_last_words(sandbox):
    run = sandbox(["manager-1"])
    run.state.left_running = "The nodes keep running."
    leftovers.confirm_cluster(run, FakeHost())
    assert run.state.left_running == ""
