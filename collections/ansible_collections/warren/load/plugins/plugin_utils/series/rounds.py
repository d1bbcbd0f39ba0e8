# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Start the rounds of a side-by-side comparison, each in its own network, mount and pid namespaces.

PRIVATE to the collection. When a round exits for any reason, the kernel removes its namespaces and kills their
processes.
"""

from __future__ import annotations

import contextlib
import datetime
import functools
import json
import os
import secrets
import shutil
import typing as t
from pathlib import Path

import ansible

from ansible_collections.warren.load.plugins.module_utils.node import state_folder
from ansible_collections.warren.load.plugins.module_utils.ownership import lock
from ansible_collections.warren.load.plugins.plugin_utils._common.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils._paired.spec import NICE, SideSpec, Spec
from ansible_collections.warren.load.plugins.plugin_utils._run import cluster_lookup
from ansible_collections.warren.load.plugins.plugin_utils.actions.playbook_process import raise_on_signals
from ansible_collections.warren.load.plugins.plugin_utils.deploy import simulator_archive
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import require
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import ResultsError
from ansible_collections.warren.load.plugins.plugin_utils.settings.public_variables import public_variables

from . import supervisor
from .sides import side_spec

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from ansible.template import Templar

    from ansible_collections.warren.load.plugins.plugin_utils._common.ansible_compat import DataLoader
    from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements
    from ansible_collections.warren.load.plugins.plugin_utils.settings.model import Settings

    from .record import Series
    from .request import Program

ENTER = [
    # Raise the priority to reduce noise from other programs. If that is not permitted, nice only prints a warning.
    *("nice", "-n", str(NICE)),
    *("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"),
    # Keep the shell as pid 1, so that it reaps orphaned processes.
    *("sh", "-c", 'ip link set lo up && mount -t tmpfs -o mode=755 tmpfs /run && "$@"; exit $?', "sh"),
]
TRACES = "traces"  # the folder of a series that has the profiles of the slower RPCs
DEFAULTS = {
    "profile": True,
    "latency_rate": 100.0,
    # From the managers' start. With the deletes, a manager then outlives the longest timer of v1.6.0, of 15 s.
    "latency_seconds": 14.0,
    "memory_profile_rate": 65536,  # Go's default yields too few samples to detect a small increase
}
# The objectives for which a round has measurements.
OBJECTIVES = (
    *("manager-memory", "api-latency-p50", "api-latency-p99", "list-average", "service-creation"),
    *(f"reads-during-{write}-{statistic}" for write in ("create", "delete") for statistic in ("p50", "p99")),
    *("failed-creations", "calls-answered", "wrong-replies", "calls-refused", "writes-applied"),
    *("containers-running", "containers-stable", "process-stability"),
)
_PROGRAM = (
    "import runpy, sys; sys.path[:] = [*filter(None, sys.path), *sys.argv[2:]]; "
    "runpy.run_module('ansible_collections.warren.load.plugins.plugin_utils._paired', run_name='__main__')"
)
_LOCK_EXPIRY = 3600.0  # seconds; for display only, because a local lock is held until its process exits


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


class Rounds:
    """Builds the job of each round of a series."""

    def __init__(
        self,
        series: Series,
        programs_by_side: Mapping[str, Program],
        variables: Mapping[str, object],
        templar: Templar,
        loader: DataLoader,
    ) -> None:
        self._series, self._programs, self._context = series, programs_by_side, (variables, templar, loader)
        self._cluster = cluster = cluster_lookup.derive(*self._context)
        self._folder = f"{cluster['state_dir']}/{series.folder.name}"
        public = public_variables(templar, loader, variables)
        self._settings: Measurements = {
            name: one if public.given(name) is None else public.get(name) for name, one in DEFAULTS.items()
        }

    @property
    def profiles(self) -> bool:
        return bool(self._settings["profile"]) and all(side["binary"] for side in self._sides)

    def job(self, log: Path, trace: Sequence[str] = ()) -> supervisor.Job:
        """Prepare the next round, or one that only profiles the RPCs in ``trace``. Raises ResultsError."""
        series, cluster, path = self._series, self._cluster, f"{self._folder}/round.json"
        shutil.rmtree(series.folder / TRACES, ignore_errors=True)
        sides = []
        for side in self._sides:
            run_id = f"{datetime.datetime.now(datetime.UTC):%Y%m%d-%H%M%S}-{secrets.token_hex(2)}"
            folder = series.folder / TRACES / side["name"] if trace else series.folder / side["name"] / run_id
            sides.append(side | {"id": run_id, "folder": str(folder)})
        objectives = self._context[2].load_from_file(f"{COLLECTION}/roles/load/files/objectives.yml")
        spec: Spec = {
            "round": f"{series.folder.name}/{len(series.attempts) // 2 + 1}",
            "seed": series.next_seed(),
            "sides": sides[:: 1 if series.pending()[:1] == ["base"] else -1],
            "services": cluster["services"],
            "replicas": cluster["replicas"],
            "image": cluster["images"][0],
            "kinds": cluster["kinds"],
            "workers": cluster["hollow_workers"],
            "rate": require(self._settings, "latency_rate"),
            "seconds": require(self._settings, "latency_seconds"),
            "profile": self.profiles,
            "trace": list(trace),
            "objectives": [one for one in objectives if one["id"] in OBJECTIVES],
        }
        try:
            state_folder.remove(self._folder)
            state_folder.make(self._folder)
            state_folder.write(path, json.dumps(spec))
            state_folder.write(f"{self._folder}/simulator.pyz", _simulator())
        except state_folder.StateFolderError as error:
            raise ResultsError(str(error)) from error
        except OSError as error:
            raise ResultsError(state_folder.write_error_message("A round's state", self._folder, error)) from error
        paths = (str(Path(COLLECTION).parents[2]), str(Path(ansible.__file__).parents[1]))
        command = [*ENTER, cluster["python"], "-c", _PROGRAM, path, *paths]
        job = supervisor.Job(playbook="", arguments=[], log=str(log), own_cluster=True, collections=[])
        return job | {"command": command, "folder": self._folder}

    @functools.cached_property
    def _sides(self) -> list[SideSpec]:
        return [
            side_spec(name, one, self._folder, self._settings, self._context) for name, one in self._programs.items()
        ]


_simulator = functools.cache(simulator_archive.build)
