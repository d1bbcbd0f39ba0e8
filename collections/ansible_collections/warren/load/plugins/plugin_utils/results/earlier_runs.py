# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the last runs on the same cluster took, for the plan of the next one."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils import untrusted
from .measurement import lookup
from .measurement import value_of

from .storage import run_folder
from .storage import runs_in
from .rounds import in_rounds

LOOKED_AT = 20  # runs, the newest first
TAKEN = 3


def with_containers(results_dir: str, cluster: str, *, at_hand: bool | None) -> list[dict[str, float]]:
    """The last runs in which containers of real workers came to run: ``{containers, await, cleanup}``, times in s.

    ``at_hand``: those alone that found the image at hand, or that did not; None for both.
    """
    found: list[dict[str, float]] = []
    home = run_folder(results_dir, "")
    for name in reversed(runs_in(home)[-LOOKED_AT:]):
        try:
            document = untrusted.load_json(untrusted.read_file(home / name / "results.json"))
        except (OSError, ValueError):
            continue
        row = _row(document, cluster, at_hand)
        if row:
            found.append(row)
        if len(found) == TAKEN:
            break
    return found


def _row(document: t.Any, cluster: str, at_hand: bool | None) -> dict[str, float]:
    """What a run tells; nothing if it was another cluster's, or not all of its containers ran."""
    measured = lookup(document, "measurements")
    hosts, cold = lookup(measured, "containers.hosts"), bool(lookup(measured, "containers.cold"))
    settled = lookup(measured, "await.settled") is True and not in_rounds(measured)
    if lookup(document, "run.cluster") != cluster or not hosts or not settled or at_hand is cold:
        return {}
    row = {
        "containers": value_of(lookup(measured, "await.expected")),
        "await": value_of(lookup(measured, "await.duration")),
        "cleanup": value_of(lookup(measured, "cleanup.duration")),
    }
    return {name: value for name, value in row.items() if value} if row["containers"] and row["await"] else {}
