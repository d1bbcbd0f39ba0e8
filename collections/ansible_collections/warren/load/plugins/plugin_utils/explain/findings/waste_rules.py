# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Findings for a cost that is out of proportion to the load."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.records.measurement import require
from ....module_utils.records.measurements.processes import ProcessRow
from ....module_utils.records.measurements.resources import Waste
from ....module_utils.text.units import number, pluralize, quantity
from . import cause_rules
from .evidence import NOTICE, Evidence, Finding, about

# The first kind of waste in each pair implies the second, which is then not reported.
_IMPLIED = (("idle_cpu", "cpu"), ("folder_growth", "written"), ("log", "written"))


@about(role=NOTICE)
def waste(evidence: Evidence) -> Iterator[Finding]:
    """Report each kind of waste once, for the process that has the most of it."""
    ascending = sorted(evidence.measurements.cost.waste, key=lambda excess: excess.used.value or 0.0)
    worst_by_kind = {excess.what: excess for excess in ascending}
    processes = {row.name: row for row in evidence.processes()}
    for kind, excess in worst_by_kind.items():
        if not any(cause in worst_by_kind and effect == kind for cause, effect in _IMPLIED):
            row = processes[excess.process]
            if kind.endswith("cpu"):
                yield from _cpu(excess, evidence)
            elif kind == "log":
                yield Finding("waste-log", "warning", f"{row.name} logged {_excess_text(excess)}.{_longest_line(row)}")
            else:
                lead_in = f"{row.name} wrote" if kind == "written" else f"The data folder of {row.name} grew by"
                yield Finding(
                    f"waste-{kind.replace('_', '-')}",
                    "warning",
                    f"{lead_in} {_excess_text(excess)}.{_files_text(row, kind)}",
                )


def _cpu(excess: Waste, evidence: Evidence) -> Iterator[Finding]:
    sites = [site for site in evidence.measurements.sites if (site.kind, site.process) == ("cpu", excess.process)]
    if any(site.families != ["cost"] for site in sites) and evidence.missed:
        return  # already reported as the cause of a missed objective
    used, allowed = _amounts(excess)
    usage_text = f"{excess.process} used {number(round(used))} % of a core"
    sentence = f"{usage_text} before the load began"
    if excess.what == "cpu":
        sentence = f"{usage_text}, where {_work_text(excess)} justify at most {number(round(allowed))} %"
    # A profile explains the cost only if the process was still that busy while it was taken.
    busy_sites = [site for site in sites if 100 * cause_rules.amount(site) >= used / 4]
    if site := max(busy_sites, key=cause_rules.amount, default=None):
        sentence += f". {site.share:.0f} % of its CPU time is spent in {cause_rules.where(site)}"
        yield cause_rules.with_profile_view(Finding("waste-cpu", "warning", sentence), site)
    else:
        yield Finding("waste-cpu", "warning", sentence, advice="To find the function, run with -e profile=true.")


def _amounts(excess: Waste) -> tuple[float, float]:
    return require(excess.used), require(excess.allowed)


def _work_text(excess: Waste) -> str:
    return f"{pluralize(excess.calls, 'call')} and {pluralize(excess.records, 'record')}"


def _excess_text(excess: Waste) -> str:
    used, allowed = (quantity(amount, "MB") for amount in _amounts(excess))
    return f"{used}, where {_work_text(excess)} justify at most {allowed}"


def _files_text(row: ProcessRow, kind: str) -> str:
    """Name the files that grew. Writes can also go to files that do not grow."""
    grown = {name: size.value for name, size in row.grown_files.items()}
    rewritten = {name: size.value for name, size in row.rewritten_files.items() if name not in grown}
    groups = (("Rewritten in place", rewritten if kind == "written" else {}), ("What grew most", grown))
    lists = (
        (title, [f"{name} ({quantity(size, 'MB')})" for name, size in files.items() if size]) for title, files in groups
    )
    return "".join(f" {title}: {', '.join(files)}." for title, files in lists if files).removesuffix(".")


def _longest_line(row: ProcessRow) -> str:
    size, text = row.log.longest.bytes, row.log.longest.text
    return f" The longest line of its log has {quantity(size / 1024, 'KB')}: {text[:60]}" if size else ""
