# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find out which of a run's services a user's task file changed, by listing them before and after it."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import time
import typing as t
from pathlib import Path

from ...records.events import Edited
from ...records.journal import Journal
from ...records.run_names import run_id_of
from ..checks.ledger import USER_TASKS_PHASE
from ..polling.observing import Observer, nanoseconds
from ..polling.retries import Query, Retries

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from ...api.cluster import Cluster
    from ...records.messages import ServiceRecord

PATIENCE = 15.0  # seconds to wait for a manager to answer


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of the ``_edits`` module, whose documentation describes each one."""

    run_id: str
    run_dir: str
    step: str
    ended: bool = False
    rewritten: bool = False


async def run(open_cluster: Callable[[], Awaitable[Cluster]], options: Options) -> dict[str, object]:
    """Before the user's step, save the state of the services. After it, journal those that have changed.

    Return the number of changed services as ``edited``, which is 0 before the step.
    """
    retries, listed_at = Retries(Query(PATIENCE)), time.time()
    async with await retries(open_cluster) as cluster:
        services = await retries(Observer(cluster).services)
    return _compare(services, listed_at, options)


def _compare(services: list[ServiceRecord], listed_at: float, options: Options) -> dict[str, object]:
    file = Path(options.run_dir, f"{options.step}.services")
    current_states = {
        # An update to the same image changes nothing but the timestamp, and yet replaces the containers.
        service.id: [service.replicas, service.image, 0 if options.rewritten else nanoseconds(service.updated_at)]
        for service in services
        if run_id_of(service.name) == options.run_id
    }
    if not options.ended:
        file.write_text(json.dumps({"since": listed_at, "services": current_states}), encoding="utf-8")
        return {"edited": 0}
    if not file.exists():
        raise ValueError("the services were not listed before the step")
    before = json.loads(file.read_text(encoding="utf-8"))
    file.unlink()
    edited_ids = sorted(
        service_id for service_id, state in before["services"].items() if current_states.get(service_id, state) != state
    )
    with contextlib.closing(Journal(Path(options.run_dir, "journal.jsonl"))) as journal:
        journal.write(USER_TASKS_PHASE, Edited(step=options.step, since=before["since"], ids=edited_ids))
    return {"edited": len(edited_ids)}
