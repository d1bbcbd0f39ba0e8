# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which of the runs that have reserved a cluster are still active."""

from __future__ import annotations

import os
import time

from ansible_collections.warren.load.plugins.action import cluster_info
from ansible_collections.warren.load.plugins.plugin_utils.actions.owners import owner

from .conftest import make_action


def test_only_a_run_that_is_still_active_keeps_the_cluster_in_use():
    now = time.time()
    active = {"service_id": "s", "run_id": "active", "since": now, "seconds": 900.0, "renewed": now}
    active |= owner(os.getpid())
    expired = active | {"run_id": "expired", "machine": "another", "since": now - 1000}
    action = make_action(cluster_info, {})
    action._execute_module = lambda **_options: {"claims": [expired, active], "time": now}
    result = action.run(task_vars={})
    assert [claim["goes_on"] for claim in result["claims"]] == [False, True]
    assert result["in_use"].startswith(f"The cluster is in use by {active['owner']} (run active, since ")
