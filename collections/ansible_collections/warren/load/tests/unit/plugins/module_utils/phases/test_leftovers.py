# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who gets the credit for a record that is gone."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.module_utils.phases.leftovers import Leftovers


def records(**states):
    made = (
        SimpleNamespace(id=name, service_id="s", desired_state=state, actual_state="pending")
        for name, state in states.items()
    )
    return {one.id: one for one in made}


@pytest.mark.parametrize(("state", "by_warren"), [("shutdown", {"early", "late"}), ("running", {"early"})])
def test_a_record_that_was_placed_between_the_last_poll_and_the_delete(state, by_warren):
    leftovers = Leftovers()
    leftovers.waiting = False
    leftovers.observe(records(early="running"), {"s"})
    leftovers.deleting()
    leftovers.observe(records(early="shutdown", late=state), set())
    leftovers.to_purge()
    leftovers.observe(records(early="shutdown", late="shutdown"), set())
    leftovers.observe({}, set())
    assert (leftovers.removed_by_warren, leftovers.left_behind) == (by_warren, 2 - len(by_warren))
