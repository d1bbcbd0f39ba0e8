# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host on which the rounds of a comparison run: the first generator."""

from __future__ import annotations

import functools
import secrets
import typing as t
from collections.abc import Callable, Mapping
from pathlib import Path

from ...module_utils.generator.side_by_side.spec import SideResult, Spec
from ...module_utils.node.inspection.host import parse_version
from ...module_utils.node.rounds import work_folder
from ..measure.tested_hosts import INTERNAL
from ..results.results_error import ResultsError
from ..run.state import Result
from ..settings.model import Settings
from .driver import StoppedError
from .method import SideBySideObstacle
from .request import SIMULATOR, SideProgram
from .sides import Context, role_defaults

DEADLINE = 3600.0  # seconds that a round may take beyond its planned calls; each call has its own timeout
LOCK_EXPIRY = 3600.0  # the lock also lasts for as long as a round renews its lease


class Modules(t.Protocol):
    def __call__(
        self, module: str, arguments: Result, python: str = "", on_status: Callable[[Result], None] | None = None
    ) -> Result:
        """Run one of the collection's modules on the host. The result has "failed" set if that fails."""


class Installed(t.NamedTuple):
    """What is installed on the host. ``programs`` has each result of the module `_program`, or {} for the simulator."""

    python: str
    simulator: str
    programs: dict[str, Result]
    facts: Result


class RoundHost:
    """Locks the host and installs the programs when the first round needs them. close() undoes the lock."""

    def __init__(self, call: Modules, cluster: Settings, programs: Mapping[str, SideProgram], context: Context) -> None:
        self._call, self._cluster, self._programs, self._context = call, cluster, programs, context
        self._name, self._run_id = cluster["generator"], work_folder.PREFIX + secrets.token_hex(4)
        self.work_dir = f"{cluster['dir']}/runs/{self._run_id}"
        self._paths = {"work_dir": self.work_dir, "lock_file": cluster["lock_file"]}
        self._locked = False

    def obstacles(self) -> list[SideBySideObstacle]:
        """Return the reasons why the host cannot run two clusters. Raises ResultsError."""
        name = "this machine" if self._cluster["local"] else self._name
        return [SideBySideObstacle(f"{name} {reason}", remedy) for reason, remedy in self._check_result["obstacles"]]

    def refuse_running_nodes(self) -> None:
        """Raise ResultsError if Warren runs on an inventory's host. The rounds would take the CPUs from it."""
        if not self._cluster["sandbox"] and (nodes := self._check_result["nodes"]):
            raise ResultsError(
                f"Warren is running on {self._name} (process {nodes[0]}), and ab.yml needs that host for itself: "
                "put another host first in the group generators, or stop that Warren, which may lose its services."
            )

    @functools.cached_property
    def _check_result(self) -> Result:
        return self._require("_round_host", {"state": "checked", **self._paths})

    @functools.cached_property
    def installed(self) -> Installed:
        """What the rounds need on the host. The first use locks the host and installs it. Raises ResultsError."""
        cluster, self._locked = self._cluster, True
        lock = {"cluster": cluster["name"], "run_id": self._run_id, "expiry": LOCK_EXPIRY}
        self._require("_run_lock", {"path": cluster["lock_file"], "runs_dir": f"{cluster['dir']}/runs", **lock})
        programs = {side: self._install(program) for side, program in self._programs.items()}
        simulator = f"{self.work_dir}/warren-simulator.pyz"
        self._require("_simulator_archive", {"dest": simulator})
        facts = self._require("host_info", {"name": self._name, "path": cluster["state_dir"]})["host"]
        facts = {key: fact for key, fact in facts.items() if key not in INTERNAL}
        return Installed(install_libraries(self._call, cluster, self._context), simulator, programs, facts)

    def _install(self, program: SideProgram) -> Result:
        if program.source == SIMULATOR:
            return {}
        cluster = self._cluster
        files, dest = program.files(Path(cluster["programs_dir"])), f"{cluster['state_dir']}/programs"
        result = self._call("_program", {"files": files, "dest": dest, "in_place": cluster["local"]})
        if result.get("failed"):
            message = str(result.get("msg")).replace("warren_load_binary", program.option)
            raise ResultsError(message if program.option in message else f"{program.option}: {message}")
        return {key: result[key] for key in ("path", "sha256", "dialect", "flags")} | {
            "version": parse_version(result["version"])
        }

    def run(self, spec: Spec, on_status: Callable[[Result], None]) -> dict[str, SideResult]:
        """Run a round, and return each side's result. Raises StoppedError if a failure is not Warren's fault."""
        arguments = {"spec": spec | {"kinds": ""}, "kinds": spec["kinds"], "deadline": DEADLINE + spec["seconds"]}
        result = self._call("_round", arguments | self._paths, self.installed.python, on_status)
        if result.get("failed"):
            raise StoppedError(f"A round failed on {self._name}: {str(result.get('msg')).rstrip('.')}.")
        return result["sides"]

    def close(self) -> None:
        """Remove the comparison's folder and its lock. If the host does not answer, its last round does that."""
        if self._locked:
            self._call("_round_host", {"state": "absent", **self._paths})

    def _require(self, module: str, arguments: Result) -> Result:
        return _require(self._call(module, arguments))


def install_libraries(call: Modules, cluster: Settings, context: Context) -> str:
    """Do what the role `generator` does, and return the Python that has the libraries. Raises ResultsError."""
    default = role_defaults("generator", cluster, context)
    if "generator_python" in context[0]:
        return str(default("generator_python"))
    optional = {"wheels": cluster["wheels"], "python": default("generator_base_python")}
    arguments = {
        "requirements": default("generator_requirements"),
        "dest": cluster["libraries_dir"],
        "cache": cluster["packed_dir"],
        **{name: value for name, value in optional.items() if value},
    }
    return str(_require(call("_python_libraries", arguments))["python"])


def _require(result: Result) -> Result:
    """Return a module's result. Raises ResultsError if the module failed."""
    if result.get("failed"):
        raise ResultsError(str(result.get("msg")))
    return result
