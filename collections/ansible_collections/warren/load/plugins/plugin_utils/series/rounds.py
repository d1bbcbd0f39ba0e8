# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Start a round: two simultaneous runs, each in its own network, mount and pid namespaces.

PRIVATE to the collection. Warren uses fixed ports and a fixed socket in /run, so two clusters cannot share a network or
that folder. When a run's playbook exits for any reason, the kernel removes its namespaces and kills their processes.
"""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import re
import sys
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.node import commands, state_folder
from ansible_collections.warren.load.plugins.module_utils.ownership import lock
from ansible_collections.warren.load.plugins.plugin_utils._common.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils.actions.playbook_process import raise_on_signals
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import ResultsError

from . import supervisor

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Mapping

    from ansible_collections.warren.load.plugins.plugin_utils.settings.model import Settings

    from .driver import RunSpec

PLAYBOOK = "warren.load._side"
ENTER = [
    # Raise the priority to reduce noise from other programs. If that is not permitted, nice only prints a warning.
    *("nice", "-n", "-15"),
    *("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"),
    # Keep the shell as pid 1, so that it reaps orphaned processes.
    *("sh", "-c", 'ip link set lo up && mount -t tmpfs -o mode=755 tmpfs /run && "$@"; exit $?', "sh"),
    # Temporary files vanish with the private /run, even if the run is killed.
    *("env", "TMPDIR=/run", "ANSIBLE_LOCAL_TEMP=/run/local", "ANSIBLE_REMOTE_TEMP=/run/remote"),
    # Disable the junit callback, so that the run writes junit.xml itself. Ansible rejects an empty callback list.
    "ANSIBLE_CALLBACKS_ENABLED=warren.load.quiet",
]
_HIDDEN = re.compile(r"(?:^|[=@\s\"'])(?:/var)?/run/")
_LOCK_EXPIRY = 3600.0  # seconds; for display only, because a local lock is held until its process exits
_PROBE_TIMEOUT = 30.0  # lock expiry in seconds; informational, since a local lock lasts until its process exits


def unsupported_reason(cluster: Settings, sources: Iterable[str], arguments: Iterable[str]) -> str:
    """Return the reason why this machine cannot run two clusters side by side, or "" if it can.

    ``sources`` are the locations of the Warren programs. ``arguments`` is the command line that the runs inherit.
    """
    if sys.platform != "linux" or not state_folder.is_root():
        return "network namespaces need root on Linux"
    if error := commands.run([*ENTER, "true"], _PROBE_TIMEOUT)[1]:
        return f"this machine cannot create namespaces ({error})"
    paths = [cluster["state_dir"], cluster["results_dir"], sys.executable, COLLECTION, os.curdir, *sources]
    if any(_HIDDEN.search(text) for text in (*map(os.path.realpath, paths), *arguments)):
        return "the runs need a file in /run, which their namespaces would hide"
    return ""


@contextlib.contextmanager
def sandbox_locked(cluster: Settings, series: str) -> Iterator[None]:
    """Hold the sandbox's lock, so that no other load test runs during the comparison. Raises ResultsError."""
    path, now = cluster["lock_file"], lock.uptime()
    with raise_on_signals():
        try:
            lock.acquire(path, lock.new_lock(cluster["name"], series, _LOCK_EXPIRY, now, os.getpid()), now)
        except (lock.Locked, state_folder.StateFolderError) as error:
            raise ResultsError(str(error)) from error
        except OSError as error:
            raise ResultsError(state_folder.write_error_message("The lock", path, error)) from error
        try:
            yield
        finally:
            lock.release(path, series, lock.uptime())


@dataclasses.dataclass(frozen=True)
class Rounds:
    """Builds the jobs for each round (a pair of simultaneous runs) of a series.

    ``variables`` apply to every run. ``binaries`` maps each side to the local path of its program. ``job`` is a
    callback that builds a job from a playbook, its variables and its log file.
    """

    series: str
    cluster: Settings
    variables: Mapping[str, object]
    binaries: Mapping[str, str]
    job: Callable[[str, dict[str, object], Path], supervisor.Job]

    def jobs(self, starts: list[RunSpec], number: int) -> list[supervisor.Job]:
        """Return the two jobs of round ``number``, after creating a temporary folder for each. Raises ResultsError."""
        folders = [f"{self.cluster['state_dir']}/{self.series}-{start.side}" for start in starts]
        jobs = []
        for start, own, other in zip(starts, folders, reversed(folders), strict=True):
            turns = {"round": f"{self.series}/{number}", "seed": start.variables["warren_load_seed"]}
            turns |= {"first": start is starts[0], "own": own, "other": other}
            variables = {**self.variables, **start.variables, "load_turns": turns, "warren_load_state_dir": own}
            variables |= {"warren_load_binary": self.binaries[start.side], "warren_load_binary_sha256": ""}
            job = self.job(PLAYBOOK, variables, start.log)
            job["arguments"].append(f"--inventory={self._prepare(own)}")
            jobs.append(job | {"enter": ENTER, "folder": own})
        return jobs

    def _prepare(self, folder: str) -> str:
        """Create an empty folder for a run, write an inventory of the sandbox's hosts into it, and return its path."""
        cluster, path = self.cluster, f"{folder}/hosts.json"
        host = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
        host["warren_load_sandbox"] = True
        groups = {
            "managers": {"hosts": {cluster["manager_hosts"][0]: host}},
            "generators": {"hosts": {cluster["generator"]: {**host, "generator_python": cluster["python"]}}},
        }
        try:
            state_folder.remove(folder)
            state_folder.make(folder)
            state_folder.write(path, json.dumps(groups))
        except state_folder.StateFolderError as error:
            raise ResultsError(str(error)) from error
        except OSError as error:
            raise ResultsError(state_folder.write_error_message("A round's state", folder, error)) from error
        return path
