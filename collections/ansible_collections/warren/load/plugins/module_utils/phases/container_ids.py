# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which containers a run had. Warren forgets them before their hosts do, so the journal keeps every id."""

from __future__ import annotations

import os
import time
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.run_names import is_run_id
from ansible_collections.warren.load.plugins.module_utils.engine import journal

if t.TYPE_CHECKING:
    from collections.abc import Iterable

    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

EVENT = "containers"
RECORDS = "records"  # the event of record_watch.py
CLEANUP = "cleanup"  # the folder of playbook cleanup, which sees the containers that came after their run had died


class Roll:
    """Journals each container of the run when a look shows its record for the first time.

    ``into``: the run's journal, for a phase that has a separate one.
    """

    def __init__(self, reporter: Reporter, into: journal.Journal | None = None) -> None:
        self._phase = reporter.phase
        self._journal = into or reporter.journal
        self._known = {each for row in of_run(journal.read(self._journal.path)) for each in row["ids"]}

    def take(self, records: Iterable[t.Any], at: float | None = None) -> None:
        """``records``: container records of the run, as they were at Unix time ``at`` (None: now)."""
        new: dict[str, list[str]] = {}
        for one in records:
            if one.id not in self._known:
                self._known.add(one.id)
                new.setdefault(one.service_id, []).append(one.id)
        if new:
            when = round(time.time(), 3) if at is None else at
            self._journal.write(self._phase, {"event": EVENT, "of": new, "at": when})


def of_run(events: Iterable[dict[str, t.Any]]) -> list[dict[str, t.Any]]:
    """A row a service that had containers: their ``ids``, when its create was ``sent``, and when it was ``deleted``.

    Also its ``id`` and ``replicas``, and ``running``: how many Warren reported from when on, as (time, count).
    A service that was scaled or updated also has ``rollouts``, as [began, converged, replicas], and may have
    ``retired``: the containers that those stopped. Unix times in s, None where the journal does not tell.
    The row of a probe service has ``probe``.
    """
    sent: dict[str, dict[str, t.Any]] = {}  # by name
    rows: dict[str, dict[str, t.Any]] = {}
    for event in events:
        name, kind, when = str(event.get("service", "")), event.get("event"), event.get("t")
        if kind == "create" and name:
            sent.setdefault(name, {"sent": when, "replicas": event.get("replicas")})
        elif event.get("id") and name in sent:
            _row(rows, str(event["id"])).update(sent[name])
        elif kind == "probed" and event.get("id"):
            _row(rows, str(event["id"]))["probe"] = True
        elif kind == "delete":
            for service_id in event.get("ids") or []:
                row = _row(rows, str(service_id))
                row["deleted"] = row["deleted"] or when
        elif kind == EVENT:
            for service_id, ids in (event.get("of") or {}).items():
                _row(rows, str(service_id))["ids"] += [str(each) for each in ids]
        elif kind == "rollout":
            for service_id, replicas in event["replicas"].items():
                _row(rows, str(service_id)).setdefault("rollouts", []).append([when, None, replicas])
        elif kind == "rolled-out":
            for service_id in event["converged"]:
                for rollout in _row(rows, str(service_id)).get("rollouts", [])[-1:]:
                    rollout[1] = when
        elif kind == "retired":
            for service_id, ids in event["of"].items():
                _row(rows, str(service_id)).setdefault("retired", []).extend(ids)
        elif kind == RECORDS:
            for service_id, count in (event.get("of") or {}).items():
                _row(rows, str(service_id))["running"].append((event["at"], count))
    # Phases that go on at the same time may both have seen one first.
    return [{**row, "ids": list(dict.fromkeys(row["ids"]))} for row in rows.values() if row["ids"]]


def of_runs(runs_dir: str) -> dict[str, list[str]]:
    """The ids of the containers of every run that has a journal below ``runs_dir``, by run."""
    names = sorted(filter(is_run_id, os.listdir(runs_dir))) if os.path.isdir(runs_dir) else []
    names.append(CLEANUP)
    found = {name: of_run(journal.read(os.path.join(runs_dir, name, "journal.jsonl"))) for name in names}
    return {name: [each for row in rows for each in row["ids"]] for name, rows in found.items() if rows}


def _row(rows: dict[str, dict[str, t.Any]], service_id: str) -> dict[str, t.Any]:
    return rows.setdefault(
        service_id, {"id": service_id, "sent": None, "replicas": None, "deleted": None, "ids": [], "running": []}
    )
