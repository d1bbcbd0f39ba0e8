# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge whether the managers of one run leaked goroutines or open files. PRIVATE to the collection.

node/sampler/retention.py says what counts as a leak.
"""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.node.sampler.captures import LEAKS
from ansible_collections.warren.load.plugins.module_utils.node.sampler.retention import (
    GOROUTINES,
    MIN_REPEATED_RISE,
    OPEN_FILES,
)
from ansible_collections.warren.load.plugins.module_utils.units import all_of
from ansible_collections.warren.load.plugins.plugin_utils.findings import cause_rules
from ansible_collections.warren.load.plugins.plugin_utils.findings.evidence import Finding
from ansible_collections.warren.load.plugins.plugin_utils.report.command import offered
from ansible_collections.warren.load.plugins.plugin_utils.report.model import Problem
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import (
    lookup,
    rows_at,
    text_at,
    texts_at,
    tree_at,
)

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from ansible_collections.warren.load.plugins.module_utils.node.sampler.row_types import Retained
    from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements, Results

_NOUNS = {GOROUTINES: "goroutines", OPEN_FILES: "open files"}
_SHORT_NOUNS = {GOROUTINES: "goroutines", OPEN_FILES: "files"}
_FINDING_PREFIXES = {GOROUTINES: ("rising-goroutines", f"cause-{LEAKS}-goroutines"), OPEN_FILES: ("rising-open-files",)}
MAX_SITE_RATIO = 1.25  # a leak also grows before the first reading and after the last, so its site may hold more


class LeakCheck(t.NamedTuple):
    judged: bool
    """False if this run cannot tell."""
    text: str
    """What was measured, short enough for a row. If not judged, a clause that says why."""
    problem: Problem | None


class _Usage(t.NamedTuple):
    manager: str
    resource: str
    retained: Retained


def check(document: Results) -> LeakCheck:
    """Judge the managers without an embedded worker. One leak fails, whatever else the run could not count."""
    measurements = document["measurements"]
    if rows_at(measurements, "faults.faults"):
        return LeakCheck(False, "the run had a fault", None)
    managers = [row for row in rows_at(measurements, "resources.managers") if not row.get("hybrid")]
    usages = [
        _Usage(text_at(row, "name"), resource, t.cast("Retained", retained))
        for row in managers
        for resource in _NOUNS
        if (retained := tree_at(row, f"retained.{resource}"))
    ]
    leaks = [usage for usage in usages if usage.retained["leaks"]]
    if leaks:
        return LeakCheck(True, _row_text(usages), _problem(document, leaks))
    reason = next(_gaps(tree_at(measurements, "resources"), managers), None)
    if reason is not None:
        return LeakCheck(False, reason, None)
    return LeakCheck(True, _row_text(usages), None)


def _gaps(resources: Measurements, managers: Sequence[Measurements]) -> Iterator[str]:
    """Yield the reasons why the run cannot rule out a leak."""
    if not rows_at(resources, "managers"):
        yield "no manager was sampled"
    if not managers:
        yield "every manager has an embedded worker"
    # Only one manager on a host can serve the metrics page, which has the number of goroutines.
    with_page = [row for row in managers if row.get("goroutines") is not None] or managers
    for row in managers:
        if row.get("ended") or row.get("restarts"):
            yield f"{row['name']} exited during the run"
        expected = list(_NOUNS) if row in with_page else [OPEN_FILES]
        uncounted = [_NOUNS[resource] for resource in expected if not tree_at(row, f"retained.{resource}")]
        if uncounted:
            yield f"the run has too few counts of the {all_of(uncounted)} of {row['name']}"
    if resources.get("interrupted") or lookup(resources, "manager_rss_max.complete") is False:
        yield "not every manager was sampled throughout"


def _worst_by_resource(usages: Sequence[_Usage]) -> list[_Usage]:
    ranked = sorted(usages, key=lambda usage: (usage.retained["leaks"], usage.retained["kept"]))
    worst = {usage.resource: usage for usage in ranked}
    return [worst[resource] for resource in _NOUNS if resource in worst]


def _row_text(usages: Sequence[_Usage]) -> str:
    manager_count = len({usage.manager for usage in usages})
    texts = []
    for _manager, resource, retained in _worst_by_resource(usages):
        counted = sum(usage.resource == resource for usage in usages)
        coverage = f" ({counted} of {manager_count} managers)" if counted < manager_count else ""
        texts.append(f"{_SHORT_NOUNS[resource]} {retained['first']:,} to {retained['last']:,}{coverage}")
    return ", ".join(texts)


def _problem(document: Results, leaks: Sequence[_Usage]) -> Problem:
    measurements = document["measurements"]
    worst = _worst_by_resource(leaks)
    managers = list(dict.fromkeys(leak.manager for leak in leaks))
    title = f"{all_of(managers)} leaked {all_of([_NOUNS[leak.resource] for leak in worst])}."
    prefixes = tuple(prefix for leak in worst for prefix in _FINDING_PREFIXES[leak.resource])
    covered = [Finding.from_row(row) for row in document["findings"] if row["id"].startswith(prefixes)]
    return Problem(
        "fail",
        title,
        evidence=[sentence for leak in worst for sentence in _evidence(measurements, leak)],
        brief=title,
        findings=[offered(finding, document["run"]) for finding in covered],
    )


def _evidence(measurements: Measurements, leak: _Usage) -> Iterator[str]:
    retained = leak.retained
    growth = (
        f"{leak.manager} went from {retained['first']:,} {_NOUNS[leak.resource]} before the load to "
        f"{retained['last']:,} after it. The count rose at {retained['rises']} of {retained['intervals']} readings."
    )
    if retained["new_connections"]:
        growth += f" New connections explain {retained['last'] - retained['first'] - retained['kept']:,}."
    yield growth
    site = _site(measurements, leak)
    if site is not None:
        yield f"{round(cause_rules.amount(site)):,} of the goroutines are in {cause_rules.where(site)}."
    files = retained.get("most_common")
    if files and _explains(files["count"], retained):
        yield f"{files['count']:,} of the open files are {files['name']}."


def _site(measurements: Measurements, leak: _Usage) -> Measurements | None:
    """Return the place in Warren's code where the leaked goroutines are, if a profile shows it."""
    for site in rows_at(measurements, "sites"):
        is_of_leak = (site["process"], site["kind"]) == (leak.manager, leak.resource)
        if is_of_leak and texts_at(site, "frames") and _explains(cause_rules.amount(site), leak.retained):
            return site
    return None


def _explains(count: float, retained: Retained) -> bool:
    """Return whether a group of this size can be the leak, and not a pool that started at once or before the load."""
    smallest = retained["largest_rise"] + MIN_REPEATED_RISE
    largest = MAX_SITE_RATIO * retained["kept"] + MIN_REPEATED_RISE
    return smallest <= count <= largest
