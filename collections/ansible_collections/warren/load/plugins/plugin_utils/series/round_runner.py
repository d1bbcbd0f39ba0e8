# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Have a host run the rounds of a side-by-side comparison, and store their results.

A round is one call of the module `_round` on the first generator, with a lease like a phase's. Its program
(module_utils/generator/side_by_side/) runs in its own namespaces, starts two clusters with the roles' commands, makes
each call on both, and returns step records and a sampler's result for each side. round_results.py folds and judges
those.
"""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import functools
import os
import shutil
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from ...module_utils.generator.checks import read_back
from ...module_utils.generator.side_by_side.spec import SideResult, SideSpec, Spec
from ...module_utils.records import shapes
from ...module_utils.records.measurement import require
from ...module_utils.records.run_names import new_run_id
from ...module_utils.text.masking import Secrets
from ...module_utils.text.untrusted import displayable_url
from ..compare.compared_measures import compared_objectives
from ..paths import COLLECTION
from ..results.model import Environment, Results
from ..results.plain_data import plain
from ..results.redaction import collect_secrets
from ..results.run_folders import write
from ..run import cluster_lookup
from ..run.begin import recorded
from ..run.controller import describe_controller
from ..run.end.assembly import TimedRun
from ..settings.public_variables import public_variables
from . import round_results
from .driver import StoppedError
from .record import Series
from .request import QUICK, SIMULATOR, SideProgram
from .round_host import Installed, RoundHost
from .sides import Context, RoundLoad, side_settings, side_spec

TRACES = "traces"  # the folder of a series that has the profiles of the RPCs that changed
DEFAULTS = {
    "profile": True,
    "latency_rate": 100.0,
    # From the managers' start. With the deletes, a manager then outlives the longest timer of v1.6.0, of 15 s.
    "latency_seconds": 14.0,
    "memory_profile_rate": 65536,  # Go's default yields too few samples to detect a small increase
}


@dataclasses.dataclass(frozen=True)
class RoundBatch:
    """Rounds of one load, which ``series`` records. With ``only_base``, both sides run the base program."""

    series: Series
    load: RoundLoad
    only_base: bool = False

    def program_of(self, side: str) -> str:
        return "base" if self.only_base else side


class Rounds:
    """Runs rounds on ``host``. Its methods raise ResultsError if the host cannot be prepared, or a file not written."""

    def __init__(self, host: RoundHost, programs: Mapping[str, SideProgram], context: Context) -> None:
        variables, templar, loader = self._context = context
        self._host, self._programs = host, programs
        self._cluster = cluster_lookup.derive(*context)
        public = public_variables(templar, loader, variables)
        self._settings: dict[str, object] = {
            name: default if public.given(name) is None else public.get(name) for name, default in DEFAULTS.items()
        }
        self.load = RoundLoad.of(self._cluster, public)
        self.profiles = bool(self._settings["profile"]) and all(
            program.source != SIMULATOR for program in programs.values()
        )

    def prepare(self) -> Installed:
        """Lock the host and install the programs, unless that is done."""
        return self._host.installed

    def play(self, batch: RoundBatch, log: Path, on_output: Callable[[str], None]) -> None:
        """Run a batch's next round, and write the results of its sides. Raises StoppedError if the test bed fails."""
        shutil.rmtree(batch.series.folder / TRACES, ignore_errors=True)
        spec, started = self._spec(batch), _now().isoformat()
        sides = self._run(spec, log, on_output)
        # The rows are only read, and `unsafe` skips their deep copy.
        objectives = self._context[2].load_from_file(f"{COLLECTION}/roles/load/files/objectives.yml", unsafe=True)
        documents = {}
        for side in (side for side in spec["sides"] if side["name"] in sides):
            run_facts = self._run_facts(batch, side, reads_back=bool(spec["read_back"]))
            run_facts.run.update({"started": started, "finished": _now().isoformat(), "seed": spec["seed"]})
            documents[side["name"]] = round_results.judge(sides[side["name"]], run_facts, objectives, self._secrets)
        _check_test_bed(list(documents.values()))
        for name, document in documents.items():
            folder = batch.series.folder / name / document["run"]["id"]
            round_results.write_files(sides[name], folder, self._secrets)
            round_results.write_results(document, folder)

    def trace(self, batch: RoundBatch, methods: Sequence[str]) -> None:
        """Run a round that only profiles ``methods``. If it fails, the report names fewer functions."""
        spec, folder = self._spec(batch), batch.series.folder
        with contextlib.suppress(StoppedError):
            sides = self._run(spec | {"trace": list(methods)}, folder / "logs/traces.log", lambda _line: None)
            for name, side in sides.items():
                round_results.write_files(side, folder / TRACES / name, self._secrets)

    def _run(self, spec: Spec, log: Path, on_output: Callable[[str], None]) -> dict[str, SideResult]:
        lines: list[str] = []

        def show(*new_lines: str) -> None:
            lines.extend(plain(line, secrets=self._secrets) for line in new_lines)
            write(log, "".join(f"{line}\n" for line in lines).encode())

        def on_status(status: dict[str, object]) -> None:
            line = f"{status.get('text')} running"
            if status.get("text") in (None, "starting") or line in lines:
                line = ""
            else:
                show(line)
            on_output(line)

        sides = self._host.run(spec, on_status)
        show(
            *(
                line
                for name, side in sides.items()
                if side["error"]
                for line in (*side["log"], f"{name}: {side['error']}")
            )
        )
        return sides

    def _spec(self, batch: RoundBatch) -> Spec:
        series, load = batch.series, batch.load
        names = ("base", "new") if series.pending()[:1] == ["base"] else ("new", "base")
        return {
            "round": f"{series.id}/{len(series.attempts) // 2 + 1}",
            "seed": series.next_seed(),
            "sides": [self._side(batch, name) for name in names],
            "services": load.services,
            "replicas": load.replicas,
            "image": self._cluster["images"][0],
            "kinds": load.kinds,
            "workers": load.workers,
            "rate": require(self._settings["latency_rate"]),
            "seconds": require(self._settings["latency_seconds"]),
            "running_seconds": load.running_seconds,
            "profile": self.profiles,
            "trace": [],
            "read_back": read_back.CREATES if load is self.load else 0,  # only in the small rounds
        }

    def _side(self, batch: RoundBatch, name: str) -> SideSpec:
        installed, rate = self._host.installed, self._settings["memory_profile_rate"]
        program = installed.programs[batch.program_of(name)]
        settings = side_settings(name, f"{self._host.work_dir}/{name}", program, batch.load.workers, self._cluster)
        settings["python"], settings["simulator"] = installed.python, installed.simulator
        settings["environment"] = {"GODEBUG": f"memprofilerate={rate}"} if rate else {}
        return side_spec(name, new_run_id(_now()), settings, program, self._context)

    def _run_facts(self, batch: RoundBatch, side: SideSpec, *, reads_back: bool) -> round_results.Known:
        cluster, load, program_side = self._cluster, batch.load, batch.program_of(side["name"])
        program, recorded_inputs = self._host.installed.programs[program_side], self._recorded_inputs
        run: TimedRun = {
            "id": side["id"],
            "cluster": cluster["name"],
            "scenario": QUICK,
            "scale": cluster["scale"],
            "services": load.services,
            "replicas": load.replicas,
            "containers": load.containers,
            "image": cluster["image"],
            "dialect": side["dialect"],
            "fail_at": cluster["fail_at"],
            "fixed": cluster["fixed"] if program_side == "new" else [],
            "profiling": bool(self._settings["profile"] and program),
            # A round always has one manager, whether or not ab.yml had to set that.
            "settings": {name: value for name, value in recorded_inputs["settings"].items() if name != "managers"}
            | self._settings,
            "digests": recorded_inputs["digests"],
        }
        name = os.path.basename(displayable_url(self._programs[program_side].source))
        identity = {key: program[key] for key in ("path", "sha256", "version") if program}
        environment = {
            "program": {"name": name, "simulator": not program, **identity},
            "hosts": [self._host.installed.facts],
            "generator": cluster["generator"],
            "workers_ready": load.workers,
            "hollow_workers": load.workers,
            "costs": "real" if program else cluster["costs"],
            "clock_factor": cluster["clock_factor"],
            "controller": describe_controller(),
        }
        marks = ["hollow", "shared-host"] if program else ["simulator", "hollow", "shared-host"]
        return round_results.Known(run, shapes.load(Environment, environment), marks, reads_back)

    @functools.cached_property
    def _recorded_inputs(self) -> recorded.RecordedInputs:
        return recorded.settings_and_digests(*self._context, self._cluster)

    @functools.cached_property
    def _secrets(self) -> Secrets:
        return collect_secrets(self._context[0], self._context[1].template)


def _check_test_bed(documents: Sequence[Results]) -> None:
    """Raise StoppedError if the test bed broke, unless a side failed by itself, for example by filling the disk."""
    failed = [document for document in documents if document["judgement"]["verdict"] == "fail"]
    if not any(entry["verdict"] == "fail" for document in failed for entry in compared_objectives(document)):
        for bed in filter(None, (document["audit"].test_bed for document in documents)):
            remedy = f" {bed.remedy}" if bed.kind == "disk" else ""  # the other remedies name a round's files
            raise StoppedError(f"A round is invalid, because {bed.failure}.{remedy}")


def _now() -> datetime.datetime:
    return datetime.datetime.now(datetime.UTC)
