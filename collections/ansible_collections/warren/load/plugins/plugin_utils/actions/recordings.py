# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fetch the files that a sampler or a profiler has recorded on a host.

An error is not fatal: it goes to the result's `unavailable` list. The code that reads profiles is imported only when
there are some, because Ansible compiles it anew for every host.
"""

from __future__ import annotations

import re
import tempfile
import typing as t
from pathlib import Path

from ansible.errors import AnsibleError

from ..results import sudo_owner
from .fetching import Fetcher
from .framing import FramedAction
from .task_results import without_records

if t.TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from ansible.plugins.action import ActionBase

Result = dict[str, t.Any]


class ModuleReply(t.NamedTuple):
    """A module's name and arguments, and what it returned."""

    module: str
    arguments: Mapping[str, object]
    result: Result


def fetch_files(action: ActionBase, host: str, replies: Sequence[ModuleReply]) -> None:
    """Fetch the files that the results name to the folders in ``fetch_to``, and update the results."""
    results_to_fetch = (reply.result for reply in replies if reply.arguments.get("fetch_to"))
    sources = [
        path
        for result in results_to_fetch
        for path in (*result.get("files", ()), result.get("captures"), result.get("archive"))
    ]
    fetch = Fetcher(action, list(filter(None, sources)))
    for module, arguments, result in replies:
        target = arguments.get("fetch_to")
        folder = Path(str(target)).expanduser()
        if module == "sampler":
            archive = result.pop("captures", "")
            if target and result.get("files"):
                label = re.sub(r"[^A-Za-z0-9._-]+", "_", str(arguments.get("label") or "host"))
                _fetch_samples(fetch, result, folder, label)
                if archive:
                    _fetch_captures(fetch, result, archive, folder.parent / "profiles", label)
        elif (archive := result.pop("archive", "")) and target:
            _fetch_profiles(fetch, result, archive, folder, host)


def _fetch_samples(fetch: Fetcher, result: Result, folder: Path, label: str) -> None:
    result["fetched"] = []
    try:
        sudo_owner.make_folder(folder)
        for path in result["files"]:
            stem = path.rpartition("/")[2].partition(".")[0]
            name = f"{stem}-{label}.csv.gz"
            fetch(path, folder / name)
            result["fetched"].append(f"{folder.name}/{name}")
    except (AnsibleError, OSError) as error:
        note = f"The process samples from {label} were not fetched: {_one_line(error)}"
        result["unavailable"] = [*result.get("unavailable", []), note]


def _fetch_captures(fetch: Fetcher, result: Result, archive: str, folder: Path, label: str) -> None:
    from ..profiles import captured

    try:
        with tempfile.TemporaryDirectory(prefix="warren-load-") as temporary:
            fetch(archive, Path(temporary, "captures.tar"))
            result["sites"], errors = captured.analyze(Path(temporary, "captures.tar"), folder)
    except (AnsibleError, OSError) as error:
        errors = [f"The profiles from {label} were not fetched: {_one_line(error)}."]
    result["capture_errors"] = [*result["capture_errors"], *errors]


def _fetch_profiles(fetch: Fetcher, result: Result, archive: str, folder: Path, host: str) -> None:
    from ..profiles import unpacking

    try:
        sudo_owner.make_folder(folder, 0o700)
        with tempfile.TemporaryDirectory(prefix="warren-load-") as temporary:
            fetch(archive, Path(temporary, "profiles.tar"))
            result["rows"], notes = unpacking.unpack(Path(temporary, "profiles.tar"), folder, result["rows"])
    except (AnsibleError, OSError) as error:
        result["rows"], notes = [], [f"The profiles of {host} were not fetched: {_one_line(error)}."]
    result["unavailable"] = [*result["unavailable"], *notes]


def _one_line(error: Exception) -> str:
    return " ".join(str(error).split())


class RecordingAction(FramedAction):
    """Base class for action plugins whose module records files on the host. A subclass sets ``module``."""

    TRANSFERS_FILES = False
    _requires_connection = True
    _supports_check_mode = True

    module: str

    def run(self, tmp: str | None = None, task_vars: dict[str, object] | None = None) -> dict[str, object]:
        """Run the module and fetch its files. Fetch errors go to the result's `unavailable` list and are not fatal."""
        super().run(tmp, task_vars)
        result = dict(self._execute_module(task_vars=task_vars))
        host = str((task_vars or {}).get("inventory_hostname") or "the host")
        fetch_files(self, host, [ModuleReply(self.module, self._task.args, result)])
        return without_records(result)
