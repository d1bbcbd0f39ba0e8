# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check writes without a running manager: each acknowledged id must be in the files that survive a power cut."""

from __future__ import annotations

import mmap
import typing as t
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.checks.expected_services import deleted_services
from ansible_collections.warren.load.plugins.module_utils.engine import canary_writes, write_audit
from ansible_collections.warren.load.plugins.module_utils.engine.write_audit import ACKNOWLEDGED, SHOWN
from ansible_collections.warren.load.plugins.module_utils.faults.power_cut import LIVE, SURVIVED

from .model import Measurements

MIN_ID_LENGTH = 8  # a shorter id, such as a counter, could match any database by chance


class FileCheck(t.NamedTuple):
    """The measurements of the step `audit_writes`, and those of the canaries. See write_check.py."""

    load: Measurements
    canaries: Measurements


def check(folder: Path, events: Sequence[Mapping[str, t.Any]], probe: str, at_risk_since: float) -> FileCheck:
    """Search the files that a power cut saved in ``folder``. ``probe`` is the key of its `probe` step. Raises OSError.

    If the files show any id, they must have every acknowledged create whose delete was not sent. The kernel has had
    time to write the older ids, so the check passes only if one of them was acknowledged since ``at_risk_since``.
    """
    writes, canaries = write_audit.writes(events).values(), canary_writes.from_journal(events, probe)
    creates, _deletes, kept_creates = canary_writes.acknowledged(canaries)
    service_names = {write.id: write.service for write in writes if write.said == ACKNOWLEDGED}
    searchable_ids = {key for key in (*service_names, *(create.id for create in creates)) if len(key) >= MIN_ID_LENGTH}
    expected_ids = {*service_names, *(create.id for create in kept_creates)} - deleted_services(events).keys()
    live_ids, surviving_ids = (_ids_in_file(folder / name, searchable_ids) for name in (LIVE, SURVIVED))
    due_ids = expected_ids & searchable_ids if live_ids | surviving_ids else set()
    lost_ids = due_ids - surviving_ids
    tested = bool(lost_ids) or any(create.id in due_ids and create.time >= at_risk_since for create in kept_creates)
    load: Measurements = {
        **Counter(write.said for write in writes),
        "files": {"ids": len(expected_ids), "shown": len(expected_ids & live_ids), "tested": tested},
    }
    canary_figures = canary_writes.measurements(canaries, None)
    if not tested:
        return FileCheck(load, canary_figures)
    lost_canaries = [create for create in creates if create.id in lost_ids]
    lost_by = {"lost_by": dict(Counter(create.manager for create in lost_canaries))}
    return FileCheck(
        load | _losses([name for service_id, name in service_names.items() if service_id in lost_ids]),
        canary_figures | _losses([create.name for create in lost_canaries]) | lost_by,
    )


def _losses(names: Sequence[str]) -> Measurements:
    return {"lost": len(names), "broken": len(names), "examples": {"lost": names[:SHOWN]} if names else {}}


def _ids_in_file(path: Path, ids: Collection[str]) -> set[str]:
    if not path.stat().st_size:
        return set()
    with path.open("rb") as stream, mmap.mmap(stream.fileno(), 0, access=mmap.ACCESS_READ) as content:
        return {service_id for service_id in ids if content.find(service_id.encode()) >= 0}
