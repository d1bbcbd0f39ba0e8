# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find, create and write to the results folders of runs."""

from __future__ import annotations

import contextlib
import datetime
import functools
import os
import re
from collections.abc import Mapping
from pathlib import Path

from ...module_utils.files import write_whole
from ...module_utils.node.state import state_folder
from ...module_utils.records.measurement import tree_at
from ..ansible_glue import shell
from . import sudo_owner
from .loader import parse_timestamp
from .results_error import ResultsError
from .stored_files import read_json

RUN_ID = re.compile(r"\d{8}-\d{6}-[0-9a-f]{4}")


def run_id(run: Mapping[str, object]) -> str:
    """Return a run's id, which is also its folder's name. Raises ResultsError if it is not a valid name."""
    name = str(run.get("id") or "")
    if not state_folder.NAME.fullmatch(name):
        raise ResultsError(f"run.id is {run.get('id')!r}: give the id of the run, such as 20261123-120102-4f1a.")
    return name


def run_folder(results_dir: str, run_id: str) -> Path:
    """Return the absolute path of a run's results folder, which may not exist yet."""
    return Path(os.path.abspath(os.path.expanduser(results_dir))) / run_id


def find_run(results_dir: str, wanted: str) -> Path:
    """Find one run's results.json. See RunFinder.find()."""
    return RunFinder(results_dir).find(wanted)


class RunFinder:
    """Finds runs in a results folder, which it lists at most once."""

    def __init__(self, results_dir: str) -> None:
        self.home = run_folder(results_dir, "")

    @functools.cached_property
    def _names(self) -> dict[str, str]:
        return _names_by_id(self.home)

    def find(self, wanted: str) -> Path:
        """Find a run's results.json by run id, by path, or as ``latest`` or ``previous`` (the run before the latest).

        Raises ResultsError with a message that lists the available runs.
        """
        name = self._folder_name(wanted)
        typed_path = Path(os.path.abspath(os.path.expanduser(wanted)))
        candidates = [self.home / name / "results.json"] if name else []
        if "/" in wanted or wanted.endswith(".json"):
            candidates += [typed_path, typed_path / "results.json"]
        for candidate in candidates:
            if candidate.is_file():
                return candidate.resolve()
        missing = "no results before the latest run" if wanted == "previous" else f"no results of the run '{wanted}'"
        available = _describe_runs(list(self._names.values()))
        raise ResultsError(
            f"There are {missing} in {self.home}: {available}; give a run id, `latest`, `previous`, or a path."
        )

    def _folder_name(self, wanted: str) -> str | None:
        """Return the name in the folder that ``wanted`` stands for, or None if there is no latest or previous run."""
        folder = self.home / wanted
        if wanted in ("latest", "previous") and not (folder.is_symlink() and (folder / "results.json").is_file()):
            ids = list(self._names) if wanted == "latest" else self._ids_before_latest()
            return self._names[ids[-1]] if ids else None
        if state_folder.NAME.fullmatch(wanted) and not folder.exists():
            return self._names.get(wanted, wanted)
        return wanted

    def _ids_before_latest(self) -> list[str]:
        """Return the runs before the one that ``latest`` links to, or else before the newest."""
        latest, ids = self.home / "latest", list(self._names)
        latest_id = stored_id(latest.resolve())
        return ids[: ids.index(latest_id)] if latest.is_symlink() and latest_id in ids else ids[:-1]


def _describe_runs(runs: list[str]) -> str:
    if not runs:
        return "the folder has no runs yet"
    text = f"the folder has {', '.join(reversed(runs[-5:]))}"
    if len(runs) > 5:
        text += f" and {len(runs) - 5} older"
    return text


def runs_in(home: Path) -> list[str]:
    """Return the names of the folders in ``home`` that hold a run's results, oldest run first.

    Users rename and copy these folders, so each run is listed once, in the order of its own start time.
    """
    return list(_names_by_id(home).values())


def _names_by_id(home: Path) -> dict[str, str]:
    try:
        folders = [
            folder for folder in home.iterdir() if not folder.is_symlink() and (folder / "results.json").is_file()
        ]
    except OSError:
        return {}
    name_by_id: dict[str, str] = {}
    entries = ((*_time_and_id(folder), folder.name) for folder in folders if not folder.name.startswith("."))
    # Among the copies of a run, prefer the folder that is named after its id.
    for _time, identifier, name in sorted(entries, key=lambda entry: (*entry[:2], entry[1] != entry[2], entry[2])):
        name_by_id.setdefault(identifier, name)
    return name_by_id


def stored_id(folder: Path) -> str:
    """Return the id of the run in a folder. If its results cannot be read, return the folder's name."""
    return _time_and_id(folder)[1]


def _time_and_id(folder: Path) -> tuple[str, str]:
    """Return a run's start time as YYYYMMDD-HHMMSS, and the run's id."""
    identifier, started = folder.name, None
    # If the folder's name is a generated run id, skip reading results.json, which is slow for thousands of runs.
    if not RUN_ID.fullmatch(identifier):
        with contextlib.suppress(OSError, ValueError, ResultsError):
            run = tree_at(read_json(folder / "results.json"), "run")
            identifier, started = run_id(run), parse_timestamp(run.get("started"))
    if started and not RUN_ID.fullmatch(identifier):
        return f"{started.astimezone(datetime.UTC):%Y%m%d-%H%M%S}", identifier
    start_time = identifier[:15] if RUN_ID.fullmatch(identifier) else ""  # "" sorts first, so it is never the newest
    return start_time, identifier


def series_folder(home: Path, name: str) -> Path:
    """Return ``home / name``. If a name such as ``latest-ab`` is not a link, return the newest such series instead.

    An artifact store turns the link into a copy, which later series do not replace.
    """
    folder = home / name
    if name in ("latest-ab", "latest-repeat", "latest-qualify") and not folder.is_symlink():
        return max(home.glob(f"{name.removeprefix('latest-')}-[0-9]*"), default=folder)
    return folder


def prepare(folder: Path) -> None:
    """Create a results folder. Raises ResultsError."""
    try:
        sudo_owner.make_folder(folder)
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
        chown = shell.program("chown", "-R", str(os.geteuid()), str(path.parent), sudo=True)
        remedy = f"run `{chown}`" if isinstance(error, PermissionError) else "free space"
        raise ResultsError(
            f"{path} cannot be written ({error.strerror}): {remedy} or set warren_load_results_dir."
        ) from error
    sudo_owner.hand_over(path)


def unlink_previous_results(home: Path, *, junit: bool) -> list[str]:
    """Remove the ``latest`` link and, if ``junit`` is true, the previous run's junit.xml. Return the removed names.

    If they were kept and the new run ended without results, they could be mistaken for its results. Raises ResultsError
    if ``latest`` is not a symbolic link.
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
        except FileNotFoundError, NotADirectoryError:
            continue
        except OSError as error:
            raise ResultsError(
                f"{path} of an earlier run cannot be removed ({error.strerror}): set warren_load_results_dir to a "
                "folder that can be written."
            ) from error
    return removed


def point_latest(folder: Path, name: str = "latest") -> bool:
    """Point the symbolic link ``name``, which is next to ``folder``, at that folder. Return False on failure."""
    latest = folder.parent / name
    temporary_link = folder.parent / f".latest.{os.getpid()}"
    try:
        if latest.exists() and not latest.is_symlink():
            return False
        temporary_link.symlink_to(folder.name)
        os.replace(temporary_link, latest)
        sudo_owner.hand_over(latest)
    except OSError:
        return False
    return True
