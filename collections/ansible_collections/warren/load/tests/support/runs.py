# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Run without Ansible: the real settings of a sandbox, and a host that answers as the test says."""

from __future__ import annotations

import functools
import sys
import time
from pathlib import Path

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.warren.load.plugins.plugin_utils.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils.report import banner
from ansible_collections.warren.load.plugins.plugin_utils.run import cluster_lookup, stages
from ansible_collections.warren.load.plugins.plugin_utils.run.end import assembly
from ansible_collections.warren.load.plugins.plugin_utils.run.load import steps
from ansible_collections.warren.load.plugins.plugin_utils.run.run import Run
from ansible_collections.warren.load.plugins.plugin_utils.run.stage_host import StageError
from ansible_collections.warren.load.plugins.plugin_utils.run.state import RunState
from ansible_collections.warren.load.plugins.plugin_utils.run.task_variables import Variables

RUN_ID = "20261123-120102-4f1a"


class CachingLoader(DataLoader):
    """Parses the roles' files once for all tests. A test's own files are not shared."""

    _shared = DataLoader()

    def load_from_file(self, file_name, *args, **kwargs):
        loader = self._shared if str(file_name).startswith(f"{COLLECTION}/roles/") else super()
        return loader.load_from_file(file_name, *args, **kwargs)


class FixedRun(Run):
    """A run with a known id and folder, and with settings that are derived once, which saves most of a test's time."""

    id = RUN_ID

    @property
    def work_dir(self):
        return self.variables.get("work_dir", "/work")

    @functools.cached_property
    def _given_settings(self):
        return dict(self.variables.raw("load_cluster"))


def make_run(folder, scenario, facts=None, **settings):
    """Return the Run of a scenario's text or name. ``settings`` have no prefix; ``facts`` are other variables."""
    (folder / "mine-tasks.yml").write_text("- ansible.builtin.debug:\n")
    path = folder / "mine.yml"
    path.write_text(scenario)
    managers = [f"manager-{number}" for number in (1, 2, 3)]
    hosts = {name: {"ansible_connection": "local"} for name in ("localhost", *managers)}
    variables = {
        "warren_load_sandbox": True,
        "warren_load_state_dir": str(folder / "state"),
        "warren_load_results_dir": str(folder / "results"),
        "warren_load_scenario_file": str(path) if ":" in scenario else scenario,
        **{f"warren_load_{name}": value for name, value in settings.items()},
        "load_scenario": "",
        "inventory_hostname": "localhost",
        "ansible_connection": "local",
        "ansible_forks": 20,
        "ansible_playbook_python": sys.executable,
        "ansible_play_hosts_all": ["localhost"],
        "groups": {"all": list(hosts), "managers": managers, "generators": ["localhost"]},
        "hostvars": hosts,
        **(facts or {}),
    }
    loader = CachingLoader()
    templar = Templar(loader=loader, variables=variables)
    cluster_lookup._settled_cache.clear()  # another test may have had other hosts of these names
    variables["load_cluster"] = cluster_lookup.derive(variables, templar, loader) | variables.get("cluster", {})
    state = RunState(folder / "run")
    state.reserve.megabytes = state.reserve.files = 0
    return FixedRun(Variables(variables, templar, loader), state)


class FakeHost:
    """Answers from ``answers``, by "MODULE STATE" or by module. An answer can be a function of the arguments."""

    def __init__(self):
        self.calls, self.said, self.warnings, self.written, self.now = [], [], [], {}, 1000.0
        self.answers = {
            "preflight": {"leader": "manager-1", "measurements": {"duration": 0.1}, "workers_ready": ["worker-1"]},
            "sampler": {"pid": 7},
            "sampler stopped": {"rows": [], "unavailable": [], "sampler": {}},
            "cleanup": {"measurements": {"duration": 1.0, "services_left": 0, "containers_left": 0}},
            "report": self._report,
        }
        self.results, self.summaries, self.has_full_disk = None, [], False

    def call(self, module, arguments, *, check_mode=False):
        given = {name: value for name, value in arguments.items() if value is not None}
        self.calls.append((module, given | ({"check_mode": True} if check_mode else {}), self.now))
        answer = self.answers.get(f"{module} {given.get('state')}", self.answers.get(module, {}))
        return answer(given) if callable(answer) else dict(answer)

    def call_all(self, calls):
        return [self.call(call.module, call.arguments, check_mode=call.check_mode) for call in calls]

    def run_phase(self, module, arguments, label, polled):
        self.answers.setdefault(module, {"measurements": {"duration": 1.0}})
        return self.call(module, arguments)

    def called(self, module, state=None):
        """Return the arguments of each call of a module."""
        return [given for name, given, _time in self.calls if name == module and state in (None, given.get("state"))]

    def append(self, path, text):
        self.written[path] = self.written.get(path, "") + text
        return True

    write = append

    def files(self):
        return self

    def get(self, path, dest, offset=0):
        dest.write_bytes(self.written.get(path, "").encode()[offset:])

    def is_disk_full(self, path):
        return self.has_full_disk

    def modules_in(self, task_file):
        return [line.strip("- :") for line in Path(task_file).read_text().splitlines()]

    def say(self, text):
        self.said.append(text)

    def show(self, lines):
        """Keep the results whose summary is printed."""
        assert banner.render(lines) == self.results["judgement"]["summary"]
        self.summaries.append(self.results)

    def warn(self, text):
        self.warnings.append(text)

    def sleep(self, seconds):
        self.now += max(0.0, seconds)
        time.sleep(0.001)

    def _report(self, arguments):
        self.results = assembly.assemble(arguments)
        return {
            "results_path": "/results",
            "_lines": [[(self.results["judgement"]["summary"], "")]],
            **{key: self.results["judgement"][key] for key in ("verdict", "green", "summary")},
        }


class Tasks:
    """Runs stages as the role's tasks do: each on a new Run, and with a rescue section."""

    def __init__(self, run):
        self.host, self._first = FakeHost(), run

    def run(self, **variables):
        raw, templar, loader = self._first.variables.context
        return FixedRun(Variables({**raw, **variables}, templar, loader), self._first.state)

    def __call__(self, stage, host="", **variables):
        """Return the task's result."""
        try:
            return stages.run_stage(stage, self.run(**variables), self.host, host)
        except StageError as error:
            result = {"failed": True, "msg": str(error), "phase": error.phase}
            failed = error.result | result
        task = {"name": stage, "action": "warren.load._run", "no_log": False}
        rescuing = self.run(**variables, ansible_failed_result=failed, ansible_failed_task=task)
        stages.run_stage("record_error", rescuing, self.host)
        return result

    def load_test(self):
        """Run the stages of load.yml, for a scenario of modules that run one after another."""
        for stage in ("check", "begin", "inspect"):
            assert not self(stage).get("failed")
        self("watch", "localhost")
        self("prepare")
        for step in steps.steps_for_host(self.run()):
            self("start_step", load_step=step)
        self("end_steps")
        self("collect", "localhost")
        self("conclude")
        self("finish")
        return self.run()
