# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Add up the calls of all steps and hollow workers into ``measurements.rpcs``."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence

from ....module_utils.api.call_times import bucket_to_ms
from ....module_utils.api.schema import METHODS
from ....module_utils.records.call_counts import CallCounts, Hang, Timeout
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurements.calls import RpcRow, RpcTotals, Wait
from ....module_utils.stats.quantiles import nearest_rank
from ....module_utils.stats.summaries import PERCENTILES, has_enough_samples

GENERATOR, WORKERS, CHECKS = "generator", "hollow workers", "checks"
MIN_WAIT = 1.0  # a call that reports a timeout after fewer seconds has not waited for a CPU


Table = Mapping[str, CallCounts]  # by RPC


def rpc_totals(
    steps: Sequence[Table], hollow: Table, *, faults: bool = False, strict: bool = False, search: bool = False
) -> RpcTotals:
    """Return a row for each RPC and caller, and the number of refused calls. It is empty if no call was counted.

    With ``strict``, the statuses INTERNAL and UNAVAILABLE also count as refusals, except for transport failures.
    The checks make their calls outside of faults, so ``strict`` always applies to those.

    Their timeouts count as refusals too, unless ``faults`` or a capacity ``search`` overloaded the cluster on purpose.
    If all refused calls are timeouts after a wait, ``waited`` has the Unix times between which they waited.
    """
    callers = {GENERATOR: steps, WORKERS: [hollow]}
    rows = [row for caller, tables in callers.items() for row in _rows(caller, tables, strict=strict)]
    for row in rows:
        # In a run without faults, do not count refused creates here, because another objective already covers them.
        if row.method == "CreateService" and not faults:
            row.refused = 0
    of_checks = [{method: counts.checks for method, counts in table.items()} for table in callers[GENERATOR]]
    rows += _rows(CHECKS, of_checks, strict=True, with_timeouts=not (faults or search))
    refused_rows = [row for row in rows if row.refused]
    refused = Figure(value=sum(row.refused for row in refused_rows), unit="calls")
    if refused_rows:
        refused.example = next(iter(refused_rows[0].errors))
    totals = RpcTotals(rows=rows, refused=refused)
    timeouts = [] if faults or search else [call for method in METHODS for call in _timeouts(of_checks, method)]
    waits = [Hang(calls=1, sent=call.sent, failed=call.failed) for call in timeouts]
    waits += [hang for table in callers[GENERATOR] for counts in table.values() for hang in counts.hangs]
    if waits and sum(wait.calls for wait in waits if wait.failed - wait.sent >= MIN_WAIT) == refused.value:
        totals.waited = Wait(start=min(wait.sent for wait in waits), end=max(wait.failed for wait in waits))
    return totals if rows else RpcTotals()


def _timeouts(tables: Sequence[Table], method: str) -> list[Timeout]:
    return [call for table in tables if method in table for call in table[method].timeouts]


def _sum(counts: Iterable[Mapping[str, int]]) -> Counter[str]:
    return sum(map(Counter, counts), Counter[str]())


def _rows(caller: str, tables: Sequence[Table], *, strict: bool, with_timeouts: bool = False) -> Iterable[RpcRow]:
    for method in sorted({name for table in tables for name in table if name in METHODS}):
        parts = [table[method] for table in tables if method in table]
        answered, failed = _sum(part.answered for part in parts), _sum(part.failed for part in parts)
        if not answered.total() + failed.total():
            continue
        refused = _sum(part.refused for part in parts)
        if strict:
            refused |= _sum(part.from_handler for part in parts)
        if with_timeouts:
            refused |= Counter(call.error for call in _timeouts(tables, method))
        has_p99 = has_enough_samples(answered.total(), PERCENTILES["p99"])
        yield RpcRow(
            method=method,
            caller=caller,
            write=METHODS[method].write,
            calls=answered.total() + failed.total(),
            failed=failed.total(),
            refused=refused.total(),
            errors=dict([*refused.most_common(), *failed.most_common()]),
            p50=_quantile(answered, PERCENTILES["p50"]),
            p99=_quantile(answered, PERCENTILES["p99"]) if has_p99 else None,
            max=_quantile(answered, 1.0),
        )


def _quantile(histogram: Counter[str], q: float) -> float | None:
    remaining_rank = nearest_rank(histogram.total(), q) if histogram else 0
    for bucket in sorted(histogram, key=int):
        remaining_rank -= histogram[bucket]
        if remaining_rank <= 0:
            return bucket_to_ms(bucket)
    return None
