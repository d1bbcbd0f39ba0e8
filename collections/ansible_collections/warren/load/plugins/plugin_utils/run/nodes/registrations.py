# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compare the nodes that the playbooks started with what the cluster listed before the load."""

from __future__ import annotations

import typing as t

from ....module_utils.generator.checks.fields import FieldDifference, describe
from ....module_utils.records.cluster_view import ClusterView
from ....module_utils.records.measurements.checks import Replies
from ....module_utils.records.shapes import load

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from ..run import Run
    from ..state import Result

MAX_EXAMPLES = 2


class Start(t.NamedTuple):
    """How a node was started, and the fields that it must therefore register."""

    how: str
    fields: Mapping[str, object]


def record(run: Run) -> Result:
    """Return a step's record with a wrong reply for each node that differs, or {} if none does."""
    if not run.state.plan:
        return {}
    texts = list(differences(dict(_starts(run)), load(ClusterView, run.state.preflight)))
    count = len(texts)
    replies = Replies(answered=count, checked=count, wrong=count, examples=texts[:MAX_EXAMPLES])
    return {"measurements": {"replies": replies}} if texts else {}


def differences(starts: Mapping[str, Start], view: ClusterView) -> Iterator[str]:
    for node in (node for node in view.node_list if node.name in starts):
        start, listed = starts[node.name], {"role": node.role, **view._resources.get(node.name, {})}
        if wrong := [
            FieldDifference(field, repr(listed[field]), repr(value))
            for field, value in start.fields.items()
            if listed.get(field, value) != value
        ]:
            yield f"{node.name} was started {start.how}, but ListNodes returned {describe(wrong)}"


def _starts(run: Run) -> Iterator[tuple[str, Start]]:
    settings = run.settings
    if settings["ours"] and settings["_hybrid"]:  # Warren chooses its resources itself
        yield settings["manager_hosts"][0], Start("as a hybrid node", {"role": "hybrid"})
    for host in settings["worker_hosts"]:
        kept = run.state.surveyed.get(host, {}).get("processes", ()) if host in run.state.kept_workers else ()
        started = run.variables.of_host(host, "worker_start") or {}
        for labels in [process.get("labels", {}) for process in kept] or [started.get("labels") or {}]:
            if labels.get("role") == "worker" and "memory" in labels:
                cpu, memory = int(labels["cpu"]), int(labels["memory"])
                fields = {"role": "worker", "cpu_cores": cpu, "memory_bytes": memory << 30}
                yield host, Start(f"with --cpu {cpu} --memory {memory}", fields)
