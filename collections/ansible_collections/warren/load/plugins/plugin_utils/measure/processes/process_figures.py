# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Merge the results of the samplers on all hosts into ``measurements.resources``."""

from __future__ import annotations

import typing as t

from ....module_utils.node.processes.targets import CONTAINERD
from ....module_utils.node.sampler.resource_sampling import PAGE
from ....module_utils.node.sampler.sampler import FILES, LOG_SOURCE
from ....module_utils.records.audit import Disturbance
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurement import require
from ....module_utils.records.measurements.processes import ProcessRow, SamplerRow
from ....module_utils.records.measurements.resources import Resources
from ....module_utils.records.record import ABSENT, NULL
from ....module_utils.records.sampling import SamplerResult, WatchedProcess
from ....module_utils.records.unreadable import Unreadable
from ....module_utils.stats import starvation
from ....module_utils.text.host_trouble import by_reason
from ....module_utils.text.units import pluralize, truncate_list
from ...display.host_names import folded
from .cpu_shortage import delay, most_delayed, small_host

IN_HYBRID_NODE = "the worker is part of a hybrid node, whose memory counts as the manager's"
SLACK = 3.0  # seconds at the load's start and end that may go unsampled, due to sample timing


Rates = list[tuple[str, Figure]]  # each process's name and growth rate, which is empty if unknown


class _Samples:
    """The rows that the samplers returned, and what is missing from them."""

    def __init__(self) -> None:
        self.rows: dict[str, list[ProcessRow]] = {"manager": [], "worker": [], CONTAINERD: [], "other": []}
        self.samplers: list[SamplerRow] = []
        self.unavailable: list[str] = []
        self.unreadable: list[Unreadable] = []
        self.lost_nodes: list[WatchedProcess] = []  # the managers and workers of hosts that did not answer
        self.expected_nodes: list[WatchedProcess] = []  # all managers and workers that should have been sampled
        self._samples_lost = False

    @property
    def nodes(self) -> list[ProcessRow]:
        """The managers and workers that were sampled."""
        return self.rows["manager"] + self.rows["worker"]

    def add(self, result: SamplerResult) -> None:
        """Add the result of one host."""
        host = result.item.host
        processes = [process for process in result.item.processes if process.kind != "other"]
        self.expected_nodes += [process for process in processes if process.name not in result._in_manager]
        if result.started and processes and not result.sampler:
            self._samples_lost = True
        if not result.answered:
            self.lost_nodes += processes
            return
        for row in result.rows:
            self.rows[row.kind].append(row | ProcessRow(host=host or row.host))
        self.unavailable += result.unavailable
        self.unreadable += [row.on(host) for row in result.unreadable]
        if result.sampler:
            self.samplers.append(result.sampler | SamplerRow(host=host or result.sampler.host))

    def expected_count(self, kind: str) -> int:
        """Return how many processes of a ``kind``, "manager" or "worker", should have been sampled."""
        return max(len(self.rows[kind]), sum(process.kind == kind for process in self.expected_nodes))

    def were_interrupted(self, *, is_partial: bool) -> bool:
        """Return whether samples were lost. ``is_partial`` says that only a part of the load was sampled."""
        if self._samples_lost:
            return True
        # A late start does not count as an interruption: it means that the run was resumed.
        if is_partial and any(row.missed for row in self.samplers):
            return True
        return any(gap.source != LOG_SOURCE for gap in self.unreadable)


def merge_sampler_results(
    results: t.Iterable[SamplerResult],
    managers: int = 0,
    span: t.Sequence[float | None] = (None, None),
    *,
    uncertainty: float = 0.0,
) -> Resources:
    """Merge the ``sampler`` module's results from all hosts. The record is empty if no sampler was started.

    ``span`` is the (start, end) of the load in Unix seconds; either may be None. The results must be on the same
    clock, to within ``uncertainty`` seconds.
    Each maximum and count is annotated with its coverage: the processes and the part of the load that were sampled.
    """
    host_results = [result for result in results if not result.skipped]
    if not host_results:
        return Resources()
    samples = _collect(host_results)
    resources = Resources(
        managers=samples.rows["manager"],
        workers=samples.rows["worker"],
        containerds=samples.rows[CONTAINERD] or ABSENT,
        others=samples.rows["other"],
        sampler=samples.samplers,
        unavailable=samples.unavailable,
        unreadable=samples.unreadable,
        not_found=[row for result in host_results for row in result.not_found] or ABSENT,
    )
    resources.small_host = small_host(resources) or ABSENT
    nodes = samples.nodes
    sampled_share = _sampled_fraction(samples.samplers, span, SLACK + uncertainty)
    is_partial = sampled_share is not None and sampled_share < 1
    manager_count, worker_count = max(managers, samples.expected_count("manager")), samples.expected_count("worker")
    resources.manager_rss_max = _highest_memory_peak(resources.managers, manager_count, "manager", sampled_share)
    resources.worker_rss_max = _highest_memory_peak(resources.workers, worker_count, "worker", sampled_share)
    if not resources.workers and worker_rows(resources):
        resources.worker_rss_max = Figure(value=None, unit="MB", unjudged=IN_HYBRID_NODE)
    if containerds := resources.containerds:
        resources.containerd_rss_max = _highest_memory_peak(containerds, len(containerds), CONTAINERD, sampled_share)
        sums = [row | ProcessRow(rss_peak=row.node_rss_peak) for row in containerds if row.node_rss_peak]
        resources.node_rss_max = _highest_memory_peak(sums, len(containerds), "node", sampled_share)
    resources.container_memory = _container_memory_peak(nodes)
    exited_count = sum(bool(row.ended or row.restarts) for row in resources.of_build)
    coverage = _coverage(_count_watched(resources), manager_count + worker_count, "process", sampled_share)
    resources.ended = Figure(value=exited_count, unit="processes") | coverage if nodes else NULL
    resources |= _log_totals(resources, samples.lost_nodes)
    resources |= _growth_figures(samples, coverage if is_partial else Figure())
    resources.unavailable = list(dict.fromkeys(samples.unavailable))
    _mark_gaps(resources)
    resources.interrupted = samples.were_interrupted(is_partial=is_partial) or ABSENT
    return resources


def _collect(host_results: list[SamplerResult]) -> _Samples:
    samples = _Samples()
    failures = ((result.item.host or "a host", result) for result in host_results if not result.answered)
    for trouble in by_reason(failures):
        samples.unavailable.append(f"There is no process data for {folded(trouble.hosts)}: {trouble.reason}.")
    for result in host_results:
        samples.add(result)
    return samples


def _count_watched(resources: Resources) -> int:
    """Count the processes whose end would be noticed. A metrics page shows a restart, but not that a process ended."""
    unwatched = {row.name for row in resources.not_found}
    return sum(row.name not in unwatched for row in resources.nodes)


def _log_totals(resources: Resources, lost_nodes: list[WatchedProcess]) -> Resources:
    """Return the numbers of errors and warnings in all logs. Both are None if no log was read."""
    rows = [*resources.nodes, *resources.others]
    logs = [row.log for row in rows if row.log]
    if not logs:
        return Resources(log_errors=None, log_warnings=None)
    errors, warnings = sum(log.error or 0 for log in logs), sum(log.warning or 0 for log in logs)
    are_whole = all(row.log and not row.log.lost for row in resources.nodes)
    if are_whole and not lost_nodes and not _has_gap(resources, rows, "log"):
        return Resources(log_errors=errors, log_warnings=warnings)
    partial = Figure(unit="1", low=None, high=None, n=1, coverage="not every log was read in full", complete=False)
    return Resources(log_errors=Figure(value=errors) | partial, log_warnings=Figure(value=warnings) | partial)


def _growth_figures(samples: _Samples, coverage: Figure) -> Resources:
    """Return each resource's highest growth rate, with ``coverage`` added. Note in ``samples`` what is unknown."""
    containerds = samples.rows[CONTAINERD]
    memory = [(row.name, row.growth.rate) for row in (*samples.nodes, *containerds)]
    memory += [(process.name, Figure()) for process in samples.lost_nodes]
    open_files = _count_rates(samples, "open files", lambda row: row.open_files, lambda row: row.open_files_growth)
    open_files += [(row.name, row.open_files_growth) for row in containerds if row.open_files is not None]
    goroutines = _count_rates(samples, "goroutines", lambda row: row.goroutines, lambda row: row.goroutines_growth)

    def highest(label: str, rates: Rates) -> Figure:
        growth = _highest_growth_rate(rates)
        if growth and growth.high is None:
            samples.unavailable.append(_unknown_growth_note(label, rates))
        return growth | coverage if growth else NULL

    return Resources(
        memory_growth=highest("memory", memory),
        open_files_growth=highest("open files", open_files),
        goroutines_growth=highest("goroutines", goroutines),
    )


def _count_rates(
    samples: _Samples,
    label: str,
    count_of: t.Callable[[ProcessRow], int | None],
    rate_of: t.Callable[[ProcessRow], Figure],
) -> Rates:
    """Return the growth rates of a count. Note in ``samples`` if only managers or only workers report it."""
    # If no manager reports this metric, do not expect it from managers. The same goes for workers.
    reporting_kinds = {row.kind for row in samples.nodes if count_of(row) is not None}
    silent_kinds = {row.kind for row in samples.nodes} - reporting_kinds
    rates = [(row.name, rate_of(row)) for row in samples.nodes if row.kind not in silent_kinds]
    rates += [(process.name, Figure()) for process in samples.lost_nodes if process.kind not in silent_kinds]
    if silent_kinds and _highest_growth_rate(rates):
        samples.unavailable.append(
            f"Growth of {label} covers only {min(reporting_kinds)}s: no {min(silent_kinds)} reports this figure."
        )
    return rates


def worker_rows(resources: Resources) -> list[ProcessRow]:
    """Return the processes that run containers: the workers and the hybrid managers."""
    return [*resources.workers, *(row for row in resources.managers if row.hybrid)]


def _mark_gaps(resources: Resources) -> None:
    """Mark each total that depends on an unreadable record as incomplete."""
    nodes = resources.nodes
    for total, rows, data in (
        (resources.manager_rss_max, resources.managers, ["samples"]),
        (resources.worker_rss_max, resources.workers, ["samples"]),
        (resources.container_memory, worker_rows(resources), ["metrics"]),
        (resources.ended, nodes, ["samples"]),
        (resources.memory_growth, nodes, ["samples"]),
        (resources.open_files_growth, nodes, ["samples"]),
        (resources.goroutines_growth, nodes, ["samples", "metrics"]),
    ):
        if total and _has_gap(resources, rows, *data):
            total.coverage = ", ".join(filter(None, [total.coverage, "unreadable records"]))
            total.complete = False


def _has_gap(resources: Resources, rows: t.Sequence[ProcessRow], *data: str) -> bool:
    """Return whether an unreadable record affects one of these kinds of ``data`` of one of the processes."""
    return any(
        gap.host in ("", row.host) and gap.process in ("", row.name) and _affected_data(gap, row) in data
        for gap in resources.unreadable
        for row in rows
    )


def _affected_data(gap: Unreadable, row: ProcessRow) -> str:
    """Return which kind of a process's data is affected by an unreadable record: "log", "metrics" or "samples"."""
    if gap.source == LOG_SOURCE:
        return "log"
    # If a process is sampled only through its metrics page, a damaged page affects all of its samples.
    return "metrics" if gap.source in (PAGE, FILES["metrics"]) and row.source != "metrics" else "samples"


def largest(rows: t.Sequence[ProcessRow]) -> ProcessRow:
    """Return the process with the highest peak RSS."""
    return max(rows, key=lambda row: row.rss_peak.value or 0.0)


def _highest_memory_peak(rows: t.Sequence[ProcessRow], expected: int, kind: str, share: float | None) -> Figure:
    """Return the highest peak RSS of any process, or NULL if no process was sampled."""
    return largest(rows).rss_peak | Figure(n=len(rows)) | _coverage(len(rows), expected, kind, share) if rows else NULL


def _coverage(sampled_count: int, expected: int, noun: str, share: float | None) -> Figure:
    """Return the ``coverage`` text and the ``complete`` flag of a measurement.

    ``sampled_count`` and ``expected`` are numbers of processes.
    ``share`` is the fraction of the load's duration that was sampled.
    """
    text = f"{sampled_count} of {pluralize(expected, noun, 'processes' if noun == 'process' else '')}"
    if share is not None and share < 1:
        text += f", {100 * share:.0f} % of the load"
    return Figure(coverage=text, complete=sampled_count >= expected and (share is None or share >= 1))


def _sampled_fraction(samplers: list[SamplerRow], span: t.Sequence[float | None], slack: float) -> float | None:
    """Return the fraction of the load's duration during which all samplers ran, or None if that is unknown."""
    begin, end = span
    spans = [(row.began, row.ended) for row in samplers if row.began is not None and row.ended is not None]
    if begin is None or not spans:
        return None
    # If the load has no end time (its services were never deleted), expect samples until the results were collected.
    collection_times = [row.ended + row.missed for row in samplers if row.ended and row.missed]
    until = end if end is not None else max([begin, *collection_times])
    last_start, first_end = max(began for began, _ended in spans), min(ended for _began, ended in spans)
    if last_start <= begin + slack and first_end >= until - slack:
        return 1.0
    return min(0.99, max(0.0, min(first_end, until) - max(last_start, begin)) / max(until - begin, SLACK))


def _container_memory_peak(rows: list[ProcessRow]) -> Figure:
    """Return the peak memory of all workers' containers, including their shims, or NULL if none were sampled."""
    usages = [row.containers for row in rows if row.containers]
    if not usages:
        return NULL
    size = sum(require(peak) for usage in usages for peak in (usage.memory_peak, usage.shims_peak))
    count = sum(int(require(usage.count_peak)) for usage in usages)
    return Figure(value=round(size, 1), unit="MB", low=None, high=None, n=count)


def _highest_growth_rate(rates: Rates) -> Figure | None:
    """Return the highest growth rate of any process, or None if it is unknown.

    If some processes have no known rate, the result is only a lower bound, so it can fail an objective but not pass it.
    In that case, return None unless the highest known rate is significantly positive.
    """
    known_rates = [rate for _name, rate in rates if rate]
    if not known_rates:
        return None
    low = max((rate.low for rate in known_rates if rate.low is not None), default=None)
    if len(known_rates) < len(rates) and (low is None or low <= 0):
        return None
    highs = [rate.high for rate in known_rates if rate.high is not None]
    return Figure(
        value=max((rate.value for rate in known_rates if rate.value is not None), default=None),
        unit=known_rates[0].unit,
        low=low,
        high=max(highs) if len(highs) == len(rates) else None,
        n=min((rate.n for rate in known_rates if rate.n is not None), default=None),
    )


def _unknown_growth_note(label: str, rates: Rates) -> str:
    unknown_names = [name for name, rate in rates if not rate]
    return (
        f"Growth of {label} of {truncate_list(unknown_names, 1)} is unknown, so the true growth may be "
        "higher than reported."
    )


def disturbance(resources: Resources) -> Disturbance:
    """Return the CPU wait of the most starved manager and a message about it. It is empty if none was starved.

    The wait includes time taken by other programs on the host and by other virtual machines (steal time).
    """
    manager = most_delayed(resources)
    waited, stolen = delay(manager), manager.stolen.value or 0.0
    if not manager or not starvation.is_starved(waited / 1e3):
        return Disturbance()
    sentence = starvation.describe_wait(manager.name, waited / 1e3)
    if stolen >= 1 and 2 * stolen > waited:
        sentence += ", mostly because of other virtual machines (steal time)"
    return Disturbance(disturbed=waited / 1e3, stolen=stolen / 1e3 if stolen >= 1 else ABSENT, disturbance=sentence)
