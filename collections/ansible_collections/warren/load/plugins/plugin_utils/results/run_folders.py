# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find, create and write to the results folders of runs. PRIVATE to the collection."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.files import write_whole
from ansible_collections.warren.load.plugins.module_utils.node import state_folder

from .errors import ResultsError


def run_id(run: Mapping[str, object]) -> str:
    """Return a run's id, which is also its folder's name. Raises ResultsError if it is not a valid name."""
    found = str(run.get("id") or "")
    if not state_folder.NAME.fullmatch(found):
        raise ResultsError(f"run.id is {run.get('id')!r}: give the id of the run, such as 20261123-120102-4f1a.")
    return found


def run_folder(results_dir: str, run_id: str) -> Path:
    """Return the absolute path of a run's results folder, which may not exist yet."""
    return Path(os.path.abspath(os.path.expanduser(results_dir))) / run_id


def find_run(results_dir: str, wanted: str) -> Path:
    """Find a run's results.json by run id, by path, or as ``latest`` or ``previous`` (the run before the latest).

    Raises ResultsError with a message that lists the available runs.
    """
    home = run_folder(results_dir, "")
    runs = runs_in(home)
    name = wanted
    link = home / wanted
    if wanted in ("latest", "previous") and not (link.is_symlink() and (link / "results.json").is_file()):
        newest = runs[-1] if runs else ""
        name = newest if wanted == "latest" else ""
    if wanted == "previous" and not name:
        target = (home / "latest").resolve().name
        before = [run for run in runs if run < target] if target in runs else runs[:-1]
        name = before[-1] if before else ""
    typed = Path(os.path.abspath(os.path.expanduser(wanted)))
    candidates = [home / name / "results.json"] if name else []
    if "/" in wanted or wanted.endswith(".json"):
        candidates += [typed, typed / "results.json"]
    for candidate in candidates:
        if candidate.is_file():
            return candidate.resolve()
    there = "the folder has no runs yet"
    if runs:
        shown = ", ".join(reversed(runs[-5:]))
        there = f"the folder has {shown}" + (f" and {len(runs) - 5} older" if len(runs) > 5 else "")
    missing = "no results before the latest run" if wanted == "previous" else f"no results of the run '{wanted}'"
    raise ResultsError(f"There are {missing} in {home}: {there}; give a run id, `latest`, `previous`, or a path.")


def runs_in(home: Path) -> list[str]:
    """Return the ids of the runs with results in a folder. Ids start with a timestamp, so the oldest comes first."""
    try:
        return sorted(
            entry.name
            for entry in home.iterdir()
            if not entry.is_symlink() and state_folder.NAME.fullmatch(entry.name) and (entry / "results.json").is_file()
        )
    except OSError:
        return []


def prepare(folder: Path) -> None:
    """Create a results folder. Raises ResultsError."""
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise ResultsError(
            f"The results folder {folder} cannot be created ({error.strerror}): set warren_load_results_dir to a "
            "folder that can be written."
        ) from error


def write(path: Path, content: bytes) -> None:
    """Write a file atomically. Raises ResultsError."""
    try:
        write_whole(path, content)
    except OSError as error:
        raise ResultsError(
            f"{path} cannot be written ({error.strerror}): free space or set warren_load_results_dir."
        ) from error


def part_with_earlier(home: Path, *, junit: bool) -> list[str]:
    """Remove the ``latest`` link and, if ``junit`` is set, the earlier junit.xml. Return the removed names.

    If the new run ends without results, these files could otherwise be mistaken for its results. Raises ResultsError if
    ``latest`` is not a symbolic link.
    """
    latest = home / "latest"
    if latest.exists() and not latest.is_symlink():
        raise ResultsError(
            f"{latest} is not a link to the newest run, so its contents could be mistaken for this run's results: "
            "move it away, or set warren_load_results_dir to another folder."
        )
    removed = []
    for path in (latest, *([home / "junit.xml"] if junit else [])):
        try:
            path.unlink()
            removed.append(path.name)
        except (FileNotFoundError, NotADirectoryError):
            continue
        except OSError as error:
            raise ResultsError(
                f"{path} of an earlier run cannot be removed ({error.strerror}): set warren_load_results_dir to a "
                "folder that can be written."
            ) from error
    return removed


def point_latest(folder: Path, name: str = "latest") -> bool:
    """Point the symbolic link ``name``, next to the folder, at the folder. Return False if that is not possible."""
    latest = folder.parent / name
    part = folder.parent / f".latest.{os.getpid()}"
    try:
        if latest.exists() and not latest.is_symlink():
            return False
        part.symlink_to(folder.name)
        os.replace(part, latest)
    except OSError:
        return False
    return True
