# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find an earlier capture of the same processes, to compare heaps with."""

from __future__ import annotations

import re
import typing as t

from ...module_utils.records.measurements.profiles import (
    Capture,
    Profiles,
)
from ...module_utils.records.shapes import load
from ...module_utils.text.units import number, pluralize
from ..display.wording import display_path
from ..results.stored_files import read_json

if t.TYPE_CHECKING:
    from collections.abc import Iterable
    from pathlib import Path


MAX_FOLDERS_SEARCHED = 50  # maximum number of earlier profile folders to search for the same process
FILE = re.compile(r"[A-Za-z0-9_][A-Za-z0-9._-]*\.pb\.gz")
# The capture moments at which heap profiles are taken after a garbage collection, which makes them comparable.
COMPARABLE = ("baseline", "settled", "after", "now")


class Earlier(t.NamedTuple):
    """An earlier capture of the same processes: its folder, and those processes' entries in its profile index."""

    folder: Path
    rows: list[Capture]


def _host_time(row: Capture) -> float:
    """Return a capture's start time on its host's clock, the only clock that two captures are sure to share."""
    return row.began + (row.clock_correction or 0.0)


def find_earlier_capture(folders: Iterable[Path], rows: list[Capture]) -> Earlier | None:
    """Find the most recent earlier capture that has a post-GC heap profile of one of the processes in ``rows``."""
    pids = {(row.process, row.host): row.pid for row in rows if row.pid}
    began = {row.host: _host_time(row) for row in sorted(rows, key=_host_time, reverse=True)}  # earliest per host
    candidates: list[tuple[float, Earlier]] = []
    for folder in sorted(folders, key=lambda path: path.stat().st_mtime if path.is_dir() else 0.0, reverse=True)[
        :MAX_FOLDERS_SEARCHED
    ]:
        try:
            captures = load(Profiles, read_json(folder / "index.json")).captures
            matches = [
                row
                for row in captures
                if row.moment in COMPARABLE
                and row.pid
                and pids.get((row.process, row.host)) == row.pid
                and _host_time(row) < began[row.host]
                and FILE.fullmatch(row.file)
            ]
        except OSError, ValueError:
            continue
        if any(row.profile == "heap" for row in matches):
            candidates.append((max(_host_time(row) - began[row.host] for row in matches), Earlier(folder, matches)))
    return max(candidates, key=lambda candidate: candidate[0])[1] if candidates else None


def comparison_message(rows: list[Capture], earlier: Earlier) -> str:
    """Return a message that says which earlier heap profiles the new ones are compared with.

    It also gives the cluster's load at both times. Return "" if the new profiles (``rows``) include no heap profile.
    """
    new_heaps = [row for row in rows if row.profile == "heap"]
    old_heaps = [row for row in earlier.rows if row.profile == "heap"]
    if not new_heaps:
        return ""
    gaps = (_host_time(new) - _host_time(row) for new in rows for row in old_heaps if new.host == row.host)
    minutes = min(gaps, default=0.0) / 60
    ago = f"{number(round(minutes))} min" if minutes >= 1 else f"{number(round(60 * minutes))} s"
    old_load, new_load = (_describe_load(heaps) for heaps in (old_heaps, new_heaps))
    loads = f" ({old_load} then, {new_load} now)" if old_load and new_load else ""
    return f"Heaps are compared with those captured {ago} earlier in {display_path(earlier.folder.absolute())}{loads}."


def _describe_load(rows: list[Capture]) -> str:
    for row in reversed(rows):
        if (services := row.load.services) is not None:
            # Warren's container gauge may keep its last value after the last container is gone.
            # Omit the count if there are no services, because it may then be stale.
            containers = row.load.containers
            running = f", {pluralize(int(containers), 'running container')}" if services and containers else ""
            return pluralize(int(services), "service") + running
    return ""
