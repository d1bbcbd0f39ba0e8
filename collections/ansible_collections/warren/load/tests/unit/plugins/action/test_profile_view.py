# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The action prints a view of a profile, and returns its rows."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.action import profile_view
from ansible_collections.warren.load.tests.unit.fixtures.pprof.record import HERE

from .conftest import make_action


def test_a_view_is_printed_even_in_check_mode(shown):
    result = make_action(profile_view, {"file": str(HERE / "heap-after.pb.gz")}, check=True).run(task_vars={})
    assert shown[0][0].startswith("inuse_space of heap-after.pb.gz\n")
    assert (result["changed"], result["rows"][0]["flat"]) == (False, 22991806)
