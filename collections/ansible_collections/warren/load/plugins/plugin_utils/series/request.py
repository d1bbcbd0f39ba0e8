# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Validate the options of a series before the first run."""

from __future__ import annotations

import dataclasses
import os
import typing as t
from collections.abc import Collection, Iterable, Sequence
from pathlib import Path

from ...module_utils.api.known_defects import MANAGER_JOIN
from ...module_utils.node.processes import embedded
from ...module_utils.records import limits
from ...module_utils.text import untrusted
from ...module_utils.text.units import all_of, truncate_list
from ..compare.changes import MIN_RUNS
from ..deploy import program_sources
from ..paths import COLLECTION
from ..plan.scenario_files import built_in_names
from ..results.results_error import ResultsError
from ..settings.declarations import PREFIX, as_text
from ..settings.follow_up import follow_up
from ..settings.model import RunningNode, Settings

MAX_RUNS = 1000
DURATIONS = ("hold", "settle", "latency_seconds", "capacity_budget")
# The quick scenario is used for up to QUICK_SERVICES services. With more, its call rate would be too high.
QUICK, QUICK_SERVICES = "quick", 50
SIMULATOR = "simulator"


@dataclasses.dataclass(frozen=True)
class SideProgram:
    """The program under test on one side of an A/B comparison."""

    option: str
    source: str
    sha256: object = None

    def settings(self) -> dict[str, object]:
        checksum = {"warren_load_binary_sha256": self.sha256} if self.sha256 else {}
        return {"warren_load_binary": self.source, **checksum}

    def variables(self) -> dict[str, object]:
        # Both sides get warren_load_fixed, so that their clusters are alike, but it judges only the new build.
        return {**self.settings(), "_load_is_base": self.option == "base_binary"}

    def identity(self) -> str:
        """Return the checksums of the program's files. Raises ResultsError if the program cannot be found."""
        if not self.source:
            raise ResultsError(f"{self.option} is missing: give -e base_binary=PATH -e new_binary=PATH.")
        if self.source == SIMULATOR:
            return SIMULATOR
        return ",".join(file["sha256"] for file in self._find(Path(os.devnull), only_look=True).values())

    def files(self, downloads: Path) -> dict[str, dict[str, str]]:
        """Return the program's files on the controller, by architecture. Raises ResultsError."""
        return self._find(downloads, only_look=False)

    def _find(self, downloads: Path, *, only_look: bool) -> dict[str, dict[str, str]]:
        try:
            return program_sources.find(self.source, self.sha256, downloads, program_sources.open_release, only_look)
        except (program_sources.SourceError, OSError) as error:
            raise ResultsError(str(error).replace("warren_load_binary", self.option)) from error


def manager_count_override(
    programs: Iterable[SideProgram], user_managers: object, downloads: Path, fixed: Sequence[str] = ()
) -> dict[str, int]:
    """Return variables that limit both programs to one manager, if one might get more than the other can run.

    ``fixed`` says nothing about the base, and several managers would prevent rounds, so it never adds any. Return {}
    if the user chose the number of managers, that is, if ``user_managers`` is not None.
    """
    is_limited = [
        program_sources.dialect_of(program.source, program.sha256, downloads) == "containers" for program in programs
    ]
    needs_limit = any(is_limited) if MANAGER_JOIN.id in fixed else len(set(is_limited)) > 1
    return {"warren_load_managers": 1} if user_managers is None and needs_limit else {}


def containerd_override(programs: Iterable[SideProgram], cluster: Settings) -> dict[str, bool]:
    """Return variables that give both programs the host's containerd, if only one embeds it. Raises ResultsError."""
    downloads = Path(cluster["programs_dir"])
    builds = (program.files(downloads).values() for program in programs if program.source != SIMULATOR)
    embeds = {any(embedded.version_in(file["path"]) for file in files) for files in builds}
    return {"warren_load_external_containerd": True} if len(embeds) > 1 else {}


def parse_runs(value: object) -> int | None:
    """Parse the number of runs, or return None if it was not given. Raises ResultsError."""
    if value in (None, ""):
        return None
    text = as_text(value).strip()
    if not (text.isascii() and text.isdigit() and MIN_RUNS <= float(text) <= MAX_RUNS):
        raise ResultsError(
            f"runs is {untrusted.sanitise_text(text)[:40]!r}: give a whole number from {MIN_RUNS} to {MAX_RUNS}."
        )
    return int(float(text))


def check_duration(runs: int, cluster: Settings, typed: Collection[str]) -> None:
    """Raise ResultsError if ``runs`` runs would last too long by the settings from -e alone, which each run uses."""
    seconds = {PREFIX + name: t.cast(float, cluster.get(name)) for name in DURATIONS if name in typed}
    cause = all_of(["runs", *seconds])
    days = runs * sum(seconds.values()) / limits.DAY
    for error in limits.excess(cause, days, "days of runs", limits.MAX_RUN_DAYS, "lower one of them"):
        raise ResultsError(error)


def resolve_playbook(playbook: str, cluster: Settings) -> tuple[str, dict[str, object]]:
    """Return the playbook that each run executes, and the variables that the playbook needs."""
    if not playbook:
        scenario = cluster["scenario_file"] or (QUICK if cluster["services"] <= QUICK_SERVICES else "load")
        return "warren.load.scenario", {} if cluster["scenario_file"] else {"warren_load_scenario_file": scenario}
    path = Path(playbook).expanduser()
    if path.is_file():
        return str(path.resolve()), {}
    known_names = sorted(
        file.stem.replace("_", "-")
        for file in Path(COLLECTION, "playbooks").glob("*.yml")
        if file.stem.replace("_", "-") in (*built_in_names(), "scenario") or file.stem.startswith("load_")
    )
    name = playbook.removeprefix("warren.load.").removesuffix(".yml").replace("_", "-")
    if name not in known_names:
        raise ResultsError(
            f"playbook is {playbook!r}: give the path of a load test, or one of {truncate_list(known_names, 20)}."
        )
    return f"warren.load.{name.replace('-', '_')}", {}


def check_cluster(kind: str, cluster: Settings, running: Sequence[RunningNode]) -> None:
    """Raise ResultsError if one run could affect the next, for example by leaving services or a cluster behind."""
    if cluster["keep"]:
        raise ResultsError("warren_load_keep would carry each run's services over to the next run: remove the setting.")
    if kind == "repeat":
        return
    if not cluster["ours"]:
        remedy = (
            "leave out warren_load_endpoint"
            if kind == "ab" or cluster["endpoint"]
            else "give the program in warren_load_binary"
        )
        playbooks = "repeat.yml and compare.yml" if kind == "ab" else "load-small.yml"
        raise ResultsError(
            f"{kind}.yml starts a new cluster for each run, so it cannot test a running one: {remedy}, or use "
            f"{playbooks}."
        )
    if any(node.get("labels", {}).get("run") != "yes" for node in running):
        raise ResultsError(
            f"Cluster {cluster['name']} is up, and {kind}.yml needs a new one for each run. "
            "First remove it, which deletes its services and data:\n"
            + follow_up("cluster-down").setting(wipe="true").text()
        )
