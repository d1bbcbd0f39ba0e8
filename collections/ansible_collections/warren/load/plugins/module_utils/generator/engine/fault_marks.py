# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The marker files through which the steps of a run tell each other about a fault.

Each fault step has a folder of markers: the run's folder for a fault beside the first create, and otherwise the work
folder of its recovery step. Times are the files' modification times, so they are on the generator's clock.
"""

from __future__ import annotations

import dataclasses
import json
import math
import typing as t

from ...records.events import CreateSent
from ...records.journal import FAULT_MARKER_PREFIX, FAULT_OVER, read

if t.TYPE_CHECKING:
    from pathlib import Path

WATCHING = "watching"  # the recovery step has seen the cluster before the fault
HITTING = "hitting-"  # followed by a node's name: the fault is about to be injected
RECOVERED = "recovered"  # all containers run again
MARKER_DELAY = 5.0  # maximum seconds between injecting a fault and marking it as in effect


@dataclasses.dataclass(frozen=True)
class Episode:
    """What one fault step did. The fault began after ``began`` and was undone before ``ended``.

    Times are Unix times, and infinite for what has not happened. ``lost`` are the nodes that will not return.
    """

    nodes: frozenset[str]
    began: float
    ended: float = math.inf
    recovered: float = math.inf
    lost: frozenset[str] = frozenset()

    def end_on(self, node: str) -> float:
        """Return when the fault ended on a node. A kill never ends."""
        return math.inf if node in self.lost else self.ended


def modified(path: Path) -> float:
    """Return a marker's time, or infinity if it does not exist."""
    try:
        return path.stat().st_mtime
    except OSError:
        return math.inf


def load_began(folder: Path) -> float:
    """Return the time from which a fault's delay counts: the first create, or else the recovery step's first poll."""
    creates = (event.t for event in read(folder / "journal.jsonl") if isinstance(event, CreateSent))
    return next(creates, modified(folder / WATCHING))


def marked_nodes(folder: Path, prefix: str) -> dict[str, float]:
    """Return the time of each node's marker. A marker that is still being written ends in ".part"."""
    marks = (mark for mark in folder.glob(f"{prefix}*") if mark.suffix != ".part")
    return {mark.name.removeprefix(prefix): modified(mark) for mark in marks}


def read_episode(folder: Path) -> Episode | None:
    """Return the fault whose markers are in ``folder``, or None if it has not begun."""
    start_times = {node: hit_at - MARKER_DELAY for node, hit_at in marked_nodes(folder, FAULT_MARKER_PREFIX).items()}
    start_times |= marked_nodes(folder, HITTING)
    if not start_times:
        return None
    episode = Episode(frozenset(start_times), min(start_times.values()))
    try:
        lost = json.loads((folder / FAULT_OVER).read_text(encoding="utf-8")).get("lost") or []
    except (OSError, ValueError):  # the file is missing or only partly written
        return episode
    ended_at, recovered_at = modified(folder / FAULT_OVER), modified(folder / RECOVERED)
    return dataclasses.replace(episode, ended=ended_at, recovered=recovered_at, lost=frozenset(map(str, lost)))


def read_episodes(run_dir: Path) -> list[Episode]:
    """Return the faults that a run has injected so far, in order."""
    folders = [run_dir, *(mark.parent for mark in run_dir.glob(f"*/{WATCHING}"))]
    return sorted(filter(None, map(read_episode, folders)), key=lambda episode: episode.began)
