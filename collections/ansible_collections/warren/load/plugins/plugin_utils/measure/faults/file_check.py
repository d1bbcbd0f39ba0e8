# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check writes without a running manager: each acknowledged id must be in the files that survive a power cut."""

from __future__ import annotations

import mmap
import typing as t
from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from pathlib import Path

from ....module_utils.generator.checks import write_audit
from ....module_utils.generator.checks.ledger import Ledger
from ....module_utils.generator.checks.write_audit import SHOWN
from ....module_utils.generator.checks.writes import ACKNOWLEDGED, AMBIGUOUS, REFUSED
from ....module_utils.node.faults.power_loss import LIVE, SURVIVED
from ....module_utils.records.events import Event
from ....module_utils.records.measurements.faults import AuditWritesResult, Canaries, SurvivingFiles, WriteCounts
from ....module_utils.records.record import ABSENT
from ....module_utils.records.run_names import run_id_of_probe

MIN_ID_LENGTH = 8  # a shorter id, such as a counter, could match any database by chance


class FileCheck(t.NamedTuple):
    """The measurements of the step `audit_writes`, and those of the canaries. See write_check.py."""

    load: AuditWritesResult
    canaries: Canaries


def check(folder: Path, events: Iterable[Event], probe: str, at_risk_since: float) -> FileCheck:
    """Search the files that a power cut saved in ``folder``. ``probe`` is the key of its `probe` step. Raises OSError.

    If the files show any id, they must have every acknowledged create whose delete was not sent. The kernel has had
    time to write the older ids, so the check passes only if one of them was acknowledged since ``at_risk_since``.
    """
    ledger = Ledger(events)
    canaries = ledger.canaries(probe)
    load = [service for name, service in ledger.by_name.items() if not (service.is_canary or run_id_of_probe(name))]
    expected = [service for service in (*load, *canaries) if service.id and service.must_exist]
    searchable_ids = {service.id for service in (*load, *canaries) if len(service.id) >= MIN_ID_LENGTH}
    live_ids, surviving_ids = (_ids_in_file(folder / name, searchable_ids) for name in (LIVE, SURVIVED))
    due = {service for service in expected if service.id in searchable_ids} if live_ids | surviving_ids else set()
    lost = {service for service in due if service.id not in surviving_ids}
    tested = bool(lost) or any(canary in due and canary.create.answered >= at_risk_since for canary in canaries)
    shown = sum(service.id in live_ids for service in expected)
    outcomes = Counter(service.create.outcome for service in load)
    load_figures = AuditWritesResult(
        acknowledged=outcomes.get(ACKNOWLEDGED, ABSENT),
        refused=outcomes.get(REFUSED, ABSENT),
        ambiguous=outcomes.get(AMBIGUOUS, ABSENT),
        files=SurvivingFiles(ids=len(expected), shown=shown, tested=tested),
    )
    canary_figures = write_audit.of_canaries(canaries, None)
    if not tested:
        return FileCheck(load_figures, canary_figures)
    lost_canaries = [canary for canary in canaries if canary in lost]
    canary_figures.lost_by = dict(Counter(canary.create.manager for canary in lost_canaries))
    load_figures.update(_losses([service.name for service in load if service in lost]))
    canary_figures.update(_losses([canary.name for canary in lost_canaries]))
    return FileCheck(load_figures, canary_figures)


def _losses(names: Sequence[str]) -> WriteCounts:
    return WriteCounts(lost=len(names), broken=len(names), examples={"lost": names[:SHOWN]} if names else {})


def _ids_in_file(path: Path, ids: Collection[str]) -> set[str]:
    if not path.stat().st_size:
        return set()
    with path.open("rb") as stream, mmap.mmap(stream.fileno(), 0, access=mmap.ACCESS_READ) as content:
        return {service_id for service_id in ids if content.find(service_id.encode()) >= 0}
