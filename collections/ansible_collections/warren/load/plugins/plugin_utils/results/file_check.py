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
    creates, _deletes, kept = canary_writes.acknowledged(canaries)
    services = {write.id: write.service for write in writes if write.said == ACKNOWLEDGED}
    searchable = {key for key in (*services, *(create.id for create in creates)) if len(key) >= MIN_ID_LENGTH}
    ids = {*services, *(create.id for create in kept)} - deleted_services(events).keys()
    live, survived = (_found(folder / name, searchable) for name in (LIVE, SURVIVED))
    due = ids & searchable if live | survived else set()
    lost = due - survived
    tested = bool(lost) or any(create.id in due and create.time >= at_risk_since for create in kept)
    load: Measurements = {
        **Counter(write.said for write in writes),
        "files": {"ids": len(ids), "shown": len(ids & live), "tested": tested},
    }
    sent = canary_writes.measurements(canaries, None)
    if not tested:
        return FileCheck(load, sent)
    lost_canaries = [create for create in creates if create.id in lost]
    lost_by = {"lost_by": dict(Counter(create.manager for create in lost_canaries))}
    return FileCheck(
        load | _losses([name for service_id, name in services.items() if service_id in lost]),
        sent | _losses([create.name for create in lost_canaries]) | lost_by,
    )


def _losses(names: Sequence[str]) -> Measurements:
    return {"lost": len(names), "broken": len(names), "examples": {"lost": names[:SHOWN]} if names else {}}


def _found(path: Path, ids: Collection[str]) -> set[str]:
    if not path.stat().st_size:
        return set()
    with path.open("rb") as stream, mmap.mmap(stream.fileno(), 0, access=mmap.ACCESS_READ) as content:
        return {service_id for service_id in ids if content.find(service_id.encode()) >= 0}
