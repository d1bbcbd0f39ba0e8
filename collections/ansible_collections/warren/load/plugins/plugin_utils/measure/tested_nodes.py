# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say what kind of nodes a run tests, from the ``host_info`` results of its hosts."""

from __future__ import annotations

import collections
from collections.abc import Iterator, Sequence

from ...module_utils.node.processes import embedded
from ...module_utils.records.host_report import NO_CONTAINERD, HostReport, ProcessFacts, runs_containers
from ...module_utils.text.units import truncate_list

MIXED = "mixed"


def containerd(reports: Sequence[HostReport]) -> str:
    """Return which containerd the nodes have, or "" if no node was seen. A manager that joins starts none."""
    kinds = {kind for node in _nodes(reports) if (kind := node.get("_containerd_kind"))}
    kinds = kinds - {NO_CONTAINERD} or kinds
    return MIXED if len(kinds) > 1 else "".join(kinds)


def hybrid_count(reports: Sequence[HostReport]) -> int:
    return sum(node["kind"] == "manager" and runs_containers(node) for node in _nodes(reports))


def warnings(reports: Sequence[HostReport]) -> Iterator[str]:
    """Name the nodes that we could not start as their build ships, and those that then started no containerd."""
    names_by_label = collections.defaultdict(list)
    for node in _nodes(reports):
        labels = node.get("labels", {})
        if obstacle := labels.get(embedded.OBSTACLE_LABEL):
            names_by_label[f"The embedded containerd is not tested on {{}}, because {obstacle}."].append(node["name"])
        elif labels.get(embedded.LABEL) and containerd(reports) == NO_CONTAINERD:
            names_by_label["The build embeds containerd, but none runs on {}."].append(node["name"])
    for text, names in names_by_label.items():
        yield text.replace("{}", truncate_list(names, 3), 1)


def _nodes(reports: Sequence[HostReport]) -> Iterator[ProcessFacts]:
    return (process for report in reports for process in report.get("processes", ()) if process["kind"] != "other")
