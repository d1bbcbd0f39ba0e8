# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about the managers that a fault restarted. PRIVATE to the collection."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import MANAGER_RESTART
from ansible_collections.warren.load.plugins.plugin_utils.results import fault_episodes, fault_restarts, start_crashes

from .evidence import Evidence, Finding, about


@about("failover")
def failed_restarts(evidence: Evidence) -> Iterator[Finding]:
    for episode in fault_episodes.each(evidence.measurements):
        for restart in fault_restarts.recorded(episode):
            if restart.failed:
                details = [*_reasons(restart), f"Its folder {fault_restarts.snapshot_text(restart)}."]
                yield Finding(
                    "restart-failed",
                    "problem",
                    fault_restarts.outcome_text(restart),
                    " ".join(details),
                    objective="restart-state",
                    defects=[MANAGER_RESTART.id],
                    details=details,
                )


def _reasons(restart: fault_restarts.Restart) -> Iterator[str]:
    if crash := restart.crash:
        yield from [*crash["stack"][:1], *start_crashes.frames(crash["stack"])]
        yield from (f"Its log says: {line.strip().rstrip('.')}." for line in crash["last_lines"][-1:])
        yield from start_crashes.log_place(crash)
        return
    if example := fault_restarts.example_text(restart):
        yield example
    if error := restart.polls.get("error"):
        yield f"The last poll failed: {error}."
