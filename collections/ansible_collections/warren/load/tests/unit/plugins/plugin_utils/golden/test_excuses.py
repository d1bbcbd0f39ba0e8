# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Trouble on another host excuses no crash: random runs go through the real stages, and are stored and read back."""

from __future__ import annotations

import copy
import json
import lzma
import random
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.plugin_utils.report.content import content
from ansible_collections.warren.load.plugins.plugin_utils.results.plain_data import encode
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold
from ansible_collections.warren.load.tests.support.documents import document_with
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives
from ansible_collections.warren.load.tests.support.observations import observations_of
from ansible_collections.warren.load.tests.support.panics import CRASH
from ansible_collections.warren.load.tests.support.process_measures import merge_sampler_results

ROWS = load_rows(built_in_objectives())
PASSING = json.loads(lzma.decompress(Path(__file__).with_name("runs").joinpath("passing.json.xz").read_bytes()))
PHASES = ("create", "await", "latency")
STEPS = [{"key": name, "id": name, "phase": name, "beside": "", "merged": True, "separate": False} for name in PHASES]
NODES = {"manager-1": "manager", "manager-2": "manager", "worker-1": "worker", "worker-2": "worker"}


class Cluster:
    """The records of a real run that passed, with a host for each node and one for the generator."""

    def __init__(self):
        measured = copy.deepcopy(PASSING["measurements"])
        self.records = {name: {"measurements": measured[name]} for name in (*PHASES, "cleanup")}
        self.errors, self.start_crashes, self.samplers = {}, [], {}
        for name, kind in (NODES | {"generator": "other"}).items():
            row = copy.deepcopy(measured["resources"]["managers"][0]) | {"name": name, "kind": kind}
            self.samplers[name] = {
                "item": {"host": f"host-of-{name}", "processes": [{"name": name, "kind": kind}]},
                "rows": [row],
                "sampler": dict(measured["resources"]["sampler"][0]),
                "started": True,
            }

    def process(self, node):
        return self.samplers[node]["rows"][0]

    def stored(self):
        samplers = list(self.samplers.values())
        seen = observations_of(
            resources=merge_sampler_results(samplers),
            generator="host-of-generator",
            required_workers=["worker-1", "worker-2"],
            start_crashes=self.start_crashes,
        )
        folded = fold(STEPS, self.records, self.errors, seen)
        judged = judge(folded["measurements"], folded["audit"], ROWS, scale="small", marks=["hollow"])
        assembled = assemble(PASSING | folded | {"marks": ["hollow"], "judgement": judged, "findings": []})
        return document_with(json.loads(encode(assembled)))


def exits(cluster, node):
    cluster.process(node)["ended"] = True


def restarts(cluster, node):
    cluster.process(node)["restarts"] = 1


def crashes_at_start_up(cluster, node):
    cluster.samplers[node] |= {"rows": [], "not_found": [{"name": node, "kind": NODES[node], "why": "it is gone"}]}
    cluster.start_crashes.append(CRASH | {"node": node, "host": f"host-of-{node}"})
    cluster.errors["bring-up"] = f"{node} crashed at start-up."


def full_disk(cluster, node):
    cluster.samplers[node]["sampler"]["free"] = {"value": 1.0, "unit": "MB"}


def full_data_disk(cluster, node):
    cluster.process(node)["disk"]["free"] = {"value": 0.0, "unit": "MB"}


def slow_hardware(cluster, node):
    cluster.process(node).update(disk={"sync_p50": 80.0}, round_trips={"manager-3": 90.0})


def busy_cpus(cluster, node):
    cluster.process(node).update(disturbed=900.0, stolen=50.0)


def hollow_workers_exit(cluster, node):
    cluster.samplers[node]["rows"].append(cluster.process(node) | {"name": "hollow", "kind": "other", "ended": True})


def unreachable(cluster, node):
    cluster.samplers[node] = {"item": cluster.samplers[node]["item"], "unreachable": True, "started": True}


def failed_task(cluster, node):
    cluster.errors["latency"] = f"A task failed on host-of-{node}: No space left on device"


def reported(kind):
    def report(cluster, _node):
        cluster.records["create"]["audit"] = {"test_bed": {"kind": kind, "failure": kind, "remedy": "Run again."}}

    return report


CRASHES = (exits, restarts, crashes_at_start_up)
TROUBLES = (
    *(full_disk, full_data_disk, slow_hardware, busy_cpus, hollow_workers_exit, unreachable, failed_task),
    *map(reported, ("disk", "foreign", "active-fault", "unproven-fault")),
)


@pytest.mark.parametrize("seed", range(len(CRASHES) * len(TROUBLES)))
def test_trouble_on_another_host_excuses_no_crash(seed):
    rng, cluster = random.Random(seed), Cluster()
    crash, trouble = divmod(seed, len(TROUBLES))
    victim = rng.choice(list(NODES))
    CRASHES[crash](cluster, victim)
    first, *others = rng.sample([name for name in cluster.samplers if name != victim], rng.randint(1, 3))
    for node in others:
        rng.choice(TROUBLES)(cluster, node)
    TROUBLES[trouble](cluster, first)
    report = content(cluster.stored())
    assert report.verdict == "fail"
    assert report.problems[0].objectives[0] == "process-stability"
    assert report.problems[0].title.startswith(victim)


@pytest.mark.parametrize("crash", CRASHES)
@pytest.mark.parametrize(("victims", "verdict"), [(["worker-1"], "invalid"), (["worker-1", "worker-2"], "fail")])
def test_a_full_disk_excuses_the_crashes_on_its_own_host(crash, victims, verdict):
    cluster = Cluster()
    for node in victims:
        crash(cluster, node)
    full_disk(cluster, "worker-1")
    assert cluster.stored()["judgement"]["verdict"] == verdict


@pytest.mark.parametrize(
    ("node", "verdict"), [("manager-2", "invalid"), ("generator", "invalid"), ("worker-1", "fail")]
)
def test_a_worker_s_full_disk_does_not_excuse_failed_creates(node, verdict):
    cluster = Cluster()
    cluster.records["create"]["measurements"]["failed"] = 3
    full_disk(cluster, node)
    assert cluster.stored()["judgement"]["verdict"] == verdict


def test_a_full_disk_does_not_hide_the_exit_of_hollow_workers():
    cluster = Cluster()
    cluster.records["cleanup"]["measurements"]["invariants"] = {"workers_ready": ["worker-1"]}
    full_disk(cluster, "worker-1")
    assert cluster.stored()["judgement"]["verdict"] == "fail"
    hollow_workers_exit(cluster, "generator")
    assert cluster.stored()["judgement"]["verdict"] == "invalid"


@pytest.mark.parametrize("crash", [exits, crashes_at_start_up])
@pytest.mark.parametrize(
    ("ready", "failed_creates", "blocks"), [(["worker-2"], 0, 1), ([], 0, 2), (["worker-2"], 3, 2)]
)
def test_a_worker_s_crash_explains_its_own_loss_but_nothing_on_other_nodes(crash, ready, failed_creates, blocks):
    cluster = Cluster()
    crash(cluster, "worker-1")
    cluster.records["cleanup"]["measurements"]["invariants"] = {"workers_ready": ready}
    cluster.records["create"]["measurements"]["failed"] = failed_creates
    report = content(cluster.stored())
    assert len(report.problems) == blocks
    assert [row.brief_value for row in report.objectives if row.id == "process-stability"] == ["1"]
    assert "not-found-processes" not in [finding.id for finding in report.findings]


@pytest.mark.parametrize(
    ("own_cpu", "worker_machine", "stolen", "advice"),
    [
        (90.0, "b", 0.0, "more cores"),
        (45.0, "a", 0.0, "more cores"),
        (45.0, "b", 0.0, "less busy"),
        (90.0, "b", 600.0, "dedicated cores"),
    ],
)
def test_a_host_is_too_small_if_the_run_used_up_its_cpus(own_cpu, worker_machine, stolen, advice):
    cluster = Cluster()
    cluster.records["latency"]["measurements"]["response_time"]["p99"] = {"value": 790.0, "unit": "ms"}
    cluster.process("manager-1").update(disturbed=500.0, stolen=stolen)
    cluster.samplers["manager-1"]["sampler"].update(own_cpu=own_cpu, machine="a")
    cluster.samplers["worker-1"]["sampler"].update(own_cpu=45.0, machine=worker_machine)
    results = cluster.stored()
    assert advice in content(results).problems[0].advice
    assert ("too small" in results["judgement"]["summary"]) == (advice == "more cores")
    assert "other program" not in json.dumps(results)
