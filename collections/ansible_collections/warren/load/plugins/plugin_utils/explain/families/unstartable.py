# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings of the objective `start-failures`, which belongs to the family `containers`."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.api.images import CREATION, START, UNSTARTABLE
from ....module_utils.generator.phases.unstartable import OVERDUE
from ....module_utils.node.containers.containerd import RUNNING, STOPPED
from ....module_utils.records.measurements.containers import UnstartableContainer, UnstartableResult
from ....module_utils.text.units import all_of, pluralize
from ...measure.containers.start_reports import IMAGE_ONLY, NO_IMAGE
from ..findings.evidence import Evidence, Finding, about, shown

OBJECTIVE = "start-failures"
_FLAWS = {
    CREATION: "names a user that does not exist, so containerd cannot create the container",
    START: "lacks its command, so containerd creates the container but cannot start its task",
}
_IN_CONTAINERD = {
    STOPPED: "had the container, but no process",
    RUNNING: "ran the container",
    IMAGE_ONLY: "had the image, but no such container",
    NO_IMAGE: "did not have the image",
    None: "could not be read",
}


@about("containers")
def unreported_failures(evidence: Evidence) -> Iterator[Finding]:
    result = evidence.measurements.unstartable
    if not result.overdue:
        return
    overdue = [row for row in result.containers if row.outcome == OVERDUE and row.containerd != RUNNING]
    examples = {row.fails_at: row for row in reversed(overdue)}
    states = " or ".join(sorted({f"`{row.state}`" for row in overdue}))
    yield Finding(
        "start-failures",
        "problem",
        f"Warren still listed {pluralize(len(overdue), 'container')} as {states} after "
        f"{shown(result.timeout)} s, although {'their' if overdue[1:] else 'its'} "
        f"{' or '.join(sorted(examples))} cannot succeed",
        objective=OBJECTIVE,
        details=[*map(_describe, examples.values()), *_reported_text(result)],
    )


def _describe(row: UnstartableContainer) -> str:
    fails_at, node = row.fails_at, row.node or "no node"
    sentences = [
        f"The image {UNSTARTABLE[fails_at]} {_FLAWS[fails_at]}.",
        f"Warren listed {row.id} on {node} as `{row.state}` {shown(row.listed_for)} s after it had appeared.",
        f"containerd {_IN_CONTAINERD[row.containerd]}.",
    ]
    if row.errors:
        sentences.append(f"{node} logged: {row.errors[0].rstrip('.')}.")
    elif row.errors is not None:
        sentences.append(f"{node} logged no reason why it did not start.")
    return " ".join(sentences)


def _reported_text(result: UnstartableResult) -> Iterator[str]:
    """Yield what Warren did report, which narrows down the bug."""
    flawless = UNSTARTABLE.keys() - {row.fails_at for row in result.containers if row.outcome == OVERDUE}
    if tested := flawless.difference(result.untested):
        yield f"Containers that failed at their {all_of(sorted(tested))} were reported in time."
    elif reported := result.reported:
        yield f"Warren reported {pluralize(reported, 'other container')} in time."


@about("containers")
def untested_failures(evidence: Evidence) -> Iterator[Finding]:
    result = evidence.measurements.unstartable
    for fails_at in result.untested:
        example = next((row for row in result.containers if row.fails_at == fails_at), None)
        reason = f"Warren listed no container of the image {UNSTARTABLE[fails_at]}"
        if example:
            reason = f"containerd on {example.node} {_IN_CONTAINERD[example.containerd]}"
        if not result.finished:
            reason = "the step ended early"
        sentence = f"A failure at a container's {fails_at} was not tested, because {reason}"
        yield Finding(f"untested-{fails_at}-failure", "problem", sentence)
