# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A side-by-side comparison without Ansible's playbooks, and without namespaces."""

from __future__ import annotations

import copy
import functools
import json
import re
import sys
import tempfile
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop
from ansible_collections.warren.load.plugins.module_utils.generator.side_by_side.program import Round
from ansible_collections.warren.load.plugins.module_utils.generator.side_by_side.side import Side
from ansible_collections.warren.load.plugins.module_utils.node.inspection import host
from ansible_collections.warren.load.plugins.module_utils.node.processes import supervision
from ansible_collections.warren.load.plugins.module_utils.node.rounds.namespaces import ADDRESSES
from ansible_collections.warren.load.plugins.plugin_utils.compare.thresholds import Threshold
from ansible_collections.warren.load.plugins.plugin_utils.deploy import simulator_archive
from ansible_collections.warren.load.plugins.plugin_utils.results import loader
from ansible_collections.warren.load.plugins.plugin_utils.series.record import SIDE_BY_SIDE, Series
from ansible_collections.warren.load.plugins.plugin_utils.series.request import SideProgram
from ansible_collections.warren.load.plugins.plugin_utils.series.round_host import RoundHost
from ansible_collections.warren.load.plugins.plugin_utils.series.round_runner import RoundBatch, Rounds
from ansible_collections.warren.load.plugins.plugin_utils.series.side_by_side import SideBySide

from .runs import make_run
from .worlds import free_ports

QUICK = {"services": 4, "replicas": 2, "clock_factor": 10, "latency_seconds": 1, "latency_rate": 200}


class Loopback:
    """Takes the place of a side's network namespace."""

    prefix = ()

    def create(self):
        pass

    enter = create


def on_loopback(spec, say=lambda phase, sides: None):
    """Run a round in this process, with free ports in place of namespaces. ``say`` gets each phase and the sides."""
    specs = []
    for side in spec["sides"]:
        text, first = json.dumps(side).replace(ADDRESSES[side["name"]], "127.0.0.1"), free_ports(3)
        ports = {f":{port}": f":{first + at}" for at, port in enumerate((8080, 7946, 9090))}
        specs.append(json.loads(re.sub(rf"({'|'.join(ports)})\b", lambda found, ports=ports: ports[found[0]], text)))
    with tempfile.TemporaryDirectory() as memory:
        sides = {side_spec["name"]: Side(side_spec, Loopback(), Path(memory, side_spec["name"])) for side_spec in specs}
        try:
            one_round = Round(spec, list(sides.values()), lambda phase: say(phase, sides))
            return json.loads(json.dumps(loop.run(lambda _stop: one_round.run())))
        finally:
            for side in sides.values():
                side.reporter.journal.close()
                for pid_file in Path(side.spec["folder"]).glob("*/pid.json"):
                    supervision.stop(str(pid_file), 0.0)
                supervision.remove([side.spec["folder"]])


class Comparison:
    """Compares the simulator with itself. ``answer`` gets each round's spec, and returns the result of `_round`."""

    def __init__(self, folder, answer, variables=(), **settings):
        run = make_run(folder, "quick", dict(variables), **settings)
        self.programs = {side: SideProgram(f"{side}_binary", "simulator") for side in ("base", "new")}
        self.series = Series.new(
            folder / "results", "ab", None, 7, {program.option: "simulator" for program in self.programs.values()}
        )
        self.series.method = SIDE_BY_SIDE
        self.series.save()
        self.answer, self.calls, self.specs, self.said = answer, [], [], []
        self.answers = {"_round_host": {"obstacles": [], "nodes": []}, "_python_libraries": {"python": sys.executable}}
        self.host = RoundHost(self._call, run.settings, self.programs, run.variables.context)
        self.rounds = Rounds(self.host, self.programs, run.variables.context)

    def _call(self, module, arguments, python="", on_status=None):
        self.calls.append((module, arguments))
        if module == "_simulator_archive":
            Path(arguments["dest"]).parent.mkdir(parents=True, mode=0o700)
            Path(arguments["dest"]).write_bytes(_archive())
        if module == "host_info":
            return {"host": {"name": arguments["name"], **host.gather_facts(arguments["path"], arguments["name"])[0]}}
        if module == "_round":
            self.specs.append(spec := json.loads(json.dumps(arguments["spec"] | {"kinds": arguments["kinds"]})))
            on_status({"text": "create"})
            return self.answer(spec)
        return self.answers.get(module, {})

    def say(self, text):
        self.said.append(text)

    def on_output(self, progress, line):
        pass

    def on_end(self, progress):
        pass

    def play(self, load=None):
        """Run one round, and return the results of its sides."""
        (folder := self.series.folder).joinpath("logs").mkdir(exist_ok=True)
        self.rounds.play(RoundBatch(self.series, load or self.rounds.load), folder / "logs/round.log", self.say)
        return {path.parts[-3]: loader.load(path, masked=False) for path in folder.glob("*/*/results.json")}

    def run(self, threshold=None):
        """Run all rounds, and return why they stopped early."""
        return SideBySide(self.series, self.programs, self.rounds, self, threshold or Threshold()).run()


_archive = functools.cache(simulator_archive.build)


@functools.cache
def _measured():
    with tempfile.TemporaryDirectory() as folder:
        found = {}
        Comparison(
            Path(folder).resolve(), lambda spec: found.update(on_loopback(spec)) or {"sides": {}}, **QUICK
        ).play()
    side = found["base"]
    # What depends on how busy this machine was.
    side["sampler"]["rows"][0] |= {"disturbed": None, "stolen": None}
    return side


def replayed(spec):
    """Return the same real measurements for both sides of a round."""
    sides = {name: copy.deepcopy(_measured()) for name in ("base", "new")}
    for side in sides.values():
        side["records"]["latency"]["measurements"]["turns"]["round"] = spec["round"]
    return sides
