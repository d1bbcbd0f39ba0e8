# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Combine the ``host_info`` results of all hosts, for the preflight checks and the report."""

from __future__ import annotations

import typing as t

from ...module_utils.records.host_report import HostReport, ProgramFacts

# The keys of a host that are left out of the results.
INTERNAL = ("machine", "process_space", "own_memory", "_memory_for_containers", "_memory_group", "inotify", "disk_path")


class TestedHosts(t.TypedDict):
    reports: list[HostReport]
    hosts: list[dict[str, object]]
    program: ProgramFacts | dict[str, object]


def tested_hosts(answers: t.Mapping[str, HostReport]) -> TestedHosts:
    """Combine the ``host_info`` module's results, which ``answers`` holds by host name.

    The returned dictionary has three keys:
    ``reports``: the results that were not skipped.
    ``hosts``: a description of each host, including the other hosts and processes that share its machine.
    ``program``: a description of the first manager's Warren binary, or {}.
    """
    reports: list[HostReport] = [
        {"name": name, **answer} for name, answer in answers.items() if answer and "skipped" not in answer
    ]
    host_reports = [report for report in reports if "host" in report]
    return {
        "reports": reports,
        "hosts": [_host(report, host_reports) for report in host_reports],
        "program": next((program for report in reports for program in _programs(report)), {}),
    }


def _host(report: HostReport, host_reports: list[HostReport]) -> dict[str, object]:
    facts = report["host"]
    same_machine = [neighbour for neighbour in host_reports if neighbour["host"]["machine"] == facts["machine"]]
    names = [neighbour["host"]["name"] for neighbour in same_machine]
    names += [process["name"] for neighbour in same_machine for process in neighbour.get("processes", ())]
    return {
        **{name: value for name, value in facts.items() if name not in INTERNAL},
        "shared_with": [name for name in dict.fromkeys(names) if name != facts["name"]],
    }


def _programs(report: HostReport) -> list[ProgramFacts]:
    managers = (process for process in report.get("processes", ()) if process["kind"] == "manager")
    return [process["program"] for process in managers if process["program"]]
