# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run on a cluster whose node ids and roles are not those of its inventory."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.images import fingerprint
from ansible_collections.warren.load.plugins.plugin_utils.run.begin import builds, guards, memory_fit
from ansible_collections.warren.load.plugins.plugin_utils.run.load import watch
from ansible_collections.warren.load.plugins.plugin_utils.run.run import Run
from ansible_collections.warren.load.tests.support.runs import Tasks

BOSS, HAND = "boss.example", "192.0.2.2"
SOCKET = "/run/warren-containerd/containerd.sock"


def process(name, kind, node, socket=SOCKET, **other):
    facts = {"pid": hash(node), "program": None, "disk_free": 9000, "open_files_limit": 1024, "api_addresses": ["x:1"]}
    return facts | {"name": name, "kind": kind, "node_id": node, "containerd": socket, **other}


HYBRID, WORKER = process(BOSS, "manager", "alpha"), process(HAND, "worker", "beta")


def report(name, *processes, foreign=(), usable=True, answers=True, **facts):
    host = {"name": name, "machine": name, "process_space": name, "disk_path": "/state", "memory_available": 9000}
    runtimes = {"foreign": list(foreign), "default": SOCKET, "usable": usable, "answers": answers}
    return {"host": host | facts, "processes": list(processes), "_runtimes": runtimes}


def derived(tasks):
    """Return the run with settings that follow from what was inspected."""
    return Run(tasks.run().variables, tasks.run().state)


@pytest.fixture
def inspected(run):
    def make(*reports, workers=(HAND,), check=False, scenario="steps: [{phase: create}]", **settings):
        hosts = {"localhost": {"ansible_connection": "local"}, BOSS: {}, HAND: {}}
        groups = {"all": list(hosts), "managers": [BOSS], "workers": list(workers), "generators": ["localhost"]}
        facts = {"groups": groups, "hostvars": hosts, "ansible_check_mode": check}
        tasks = Tasks(run(scenario, facts, sandbox=False, **settings))
        assert not tasks("check").get("failed")
        tasks("begin")
        for host_info in reports:
            tasks.host.answers["host_info"] = host_info
            tasks("inspect", inventory_hostname=host_info["host"]["name"])
        return tasks

    return make


def test_a_hybrid_manager_is_watched_and_cleaned_through_its_own_containerd(inspected):
    tasks = inspected(report(BOSS, HYBRID), report(HAND, WORKER))
    assert tasks.run().nodes.hosts == {"alpha": BOSS, "beta": HAND}
    assert guards.warnings(tasks.run()) == []
    tasks("watch", BOSS)
    tasks("prepare")
    tasks.run().state.cleanup = {"containers": {"services": [{"ids": ["c"]}]}, "measurements": {"services_left": 0}}
    tasks("collect", BOSS)
    sampler = tasks.host.called("sampler")[0]
    assert (sampler["_sockets"], [target["kind"] for target in sampler["processes"]]) == ({BOSS: SOCKET}, ["manager"])
    assert tasks.host.called("preflight")[0]["worker_names"] == ["alpha", "beta"]
    assert [(call["ids"], call["_sockets"]) for call in tasks.host.called("_containers")] == [(["c"], [SOCKET])]


@pytest.mark.parametrize(("role", "cleaned"), [("hollow-worker", []), ("worker", [HAND])])
def test_a_cleanup_expects_no_containerd_beside_a_hollow_worker(inspected, role, cleaned):
    run = derived(inspected(report(HAND, process(HAND, "worker", "beta", labels={"role": role}), answers=False)))
    assert list(watch.runtimes_to_clean(run)) == cleaned


def test_a_run_without_the_binary_knows_a_hollow_worker_by_its_pid_file(inspected):
    run = derived(inspected(report(HAND, process(HAND, "worker", "beta", "", labels={"role": "hollow-worker"}))))
    assert (run.settings["hollow_hosts"], run.settings["container_hosts"], run.workers) == ([HAND], [], (0, 1))


def test_a_manager_beside_a_hollow_worker_needs_no_containerd_either(inspected):
    nodes = process(HAND, "manager", "alpha", ""), process(HAND, "worker", "beta", labels={"role": "hollow-worker"})
    assert list(watch.runtimes_to_clean(derived(inspected(report(HAND, *nodes, answers=False))))) == []


@pytest.mark.parametrize(("answer", "undoes"), [({"_found": []}, False), ({"unreachable": True}, True)])
def test_a_cleanup_passes_over_the_faults_only_where_it_saw_none(inspected, answer, undoes):
    tasks = inspected(report(HAND, WORKER))
    tasks.host.answers["host_info"] = report(HAND, WORKER) | answer
    tasks("find_nodes", inventory_hostname=HAND)
    (folder,) = tasks.host.called("host_info")[-1]["_look_for"]
    assert folder.endswith("/faults")
    assert watch.faults_to_undo(tasks.run(inventory_hostname=HAND)) == [folder] * undoes


def test_a_cleanup_searches_a_containerd_that_answers_beside_a_hollow_worker(inspected):
    run = derived(inspected(report(HAND, process(HAND, "worker", "beta", labels={"role": "hollow-worker"}))))
    assert list(watch.runtimes_to_clean(run)) == [HAND]


@pytest.mark.parametrize("host", [BOSS, "localhost"])
def test_a_worker_counts_in_any_group(inspected, host):
    run = inspected(report(host, process("beta", "worker", "beta")), workers=()).run()
    assert (run.worker_names, run.settings["container_hosts"]) == (["beta"], [host])
    assert "beta" in [target["name"] for sampler in run.settings["samplers"] for target in sampler["processes"]]


def test_a_machine_that_is_listed_twice_has_one_sampler_and_one_node(inspected):
    run = inspected(report(BOSS, HYBRID), report(HAND, process_space=BOSS)).run()
    assert (run.sampler_hosts, run.worker_names) == ([BOSS, "localhost"], ["alpha"])
    assert run.settings["container_hosts"] == [BOSS]


def test_an_endpoint_alone_touches_no_containerd(inspected):
    run = inspected(report("localhost", HYBRID), endpoint="localhost:8080").run()
    assert (run.settings["container_hosts"], run.nodes.runtimes) == ([], {})


def test_unknown_containers_are_spared_where_they_may_be_of_another_warren(inspected):
    nodes = inspected(report(BOSS) | {"absent": {BOSS: "ended"}}, report(HAND, WORKER, foreign=[SOCKET])).run().nodes
    assert (nodes.runtimes[HAND]["exclusive"], nodes.abandoned[BOSS]["exclusive"]) == (False, False)


def test_check_mode_refuses_a_load_that_does_not_fit(inspected):
    tasks = inspected(report(BOSS, HYBRID, memory_available=100), report(HAND, WORKER), check=True)
    tasks("prepare")
    assert tasks.run().first_error.startswith("alpha has 100 MB of memory left, and 150 containers")


def test_global_services_must_fit_every_worker(inspected, tmp_path):
    (tmp_path / "global.yml").write_text("- mode: global")
    reports = report(BOSS, HYBRID), report(HAND, WORKER, memory_available=100)
    run = inspected(*reports, services_file=str(tmp_path / "global.yml")).run()
    assert memory_fit.need(run) == {"name": "beta", "needed": 400, "available": 100}
    assert memory_fit.load(run).on_fullest_node == 50


@pytest.mark.parametrize(
    ("boss", "expected"),
    [
        (report(BOSS, HYBRID | {"containerd": ""}), "not checked for alpha, which may get 150 containers"),
        (report(BOSS, HYBRID, memory_available=None), "The memory of alpha is not checked"),
        (report(BOSS, HYBRID | {"disk_free": None}), f"cannot check the free disk space of {BOSS}"),
        (report(BOSS, HYBRID, usable=False), f"The containers on {BOSS} are not watched"),
        (report(BOSS, HYBRID, inotify={"limit": 128, "shims": 0}), "sysctl -w fs.inotify.max_user_instances=8192"),
        (report(BOSS, HYBRID, inotify={"limit": 256, "shims": 100}), f"On {BOSS}, 250 containers"),
    ],
)
def test_the_plan_names_what_is_not_guarded(inspected, boss, expected):
    tasks = inspected(boss, report(HAND, WORKER, inotify={"limit": 128, "shims": 0}))
    tasks.host.answers["preflight"]["workers_ready"] = ["alpha", "beta"]
    tasks("prepare")
    (warning,) = guards.warnings(tasks.run())
    assert expected in warning
    assert warning in tasks.run().state.plan["notes"]


def test_cleanup_stops_the_profiler_in_the_folder_that_a_run_uses(inspected):
    tasks = inspected()
    tasks("stop_watching", inventory_hostname=BOSS)
    assert tasks.host.called("profile") == [{"state": "stopped", "dir": tasks.run().settings["profilers"][0]["dir"]}]


@pytest.mark.parametrize(
    ("foreign", "images", "removed"), [((), (), True), ([SOCKET], (), False), ((), ["a/b:1"], False)]
)
def test_unrecorded_containers_are_removed_only_if_they_can_be_nobody_elses(inspected, foreign, images, removed):
    tasks = inspected(report(BOSS, HYBRID, foreign=foreign), image="a/b:1")
    tasks.host.answers["sampler"]["_containers"] = ["old"]
    tasks.host.answers["preflight"]["_foreign_images"] = list(map(fingerprint, images))
    tasks("watch", BOSS)
    tasks("prepare")
    tasks.run().state.cleanup = {"containers": {"services": []}, "measurements": {"services_left": 0}}
    tasks("collect", BOSS)
    assert tasks.host.called("_containers")[0].get("_strays") == (
        {"images": ["a/b:1"], "before": ["old"]} if removed else None
    )


@pytest.mark.parametrize(("fixed", "overdue"), [("", ["old"]), ("forgotten-containers", None)])
def test_warren_gets_no_more_time_for_containers_that_were_killed_long_ago(inspected, fixed, overdue):
    tasks = inspected(report(BOSS, HYBRID), fixed=fixed)
    tasks("watch", BOSS)
    tasks("prepare")
    ended = {"old": 0.0, "recent": 1e12, "retired": 0.0}
    containers = {"services": [], "killed": ["old", "recent", "unnoticed"], "records": {"ended": ended}}
    tasks.run().state.cleanup = {"containers": containers, "measurements": {"services_left": 0}}
    tasks("collect", BOSS)
    assert tasks.host.called("_containers")[0].get("_overdue") == overdue


def test_a_hybrid_manager_is_one_program_to_check():
    assert builds.coverage([report(BOSS, HYBRID | {"program": {"sha256": "ab"}})], 2)["unchecked_nodes"] == 0


def test_no_fixed_defect_relaxes_the_memory_check_of_a_cluster_that_we_did_not_start(inspected):
    run = inspected(report(BOSS, HYBRID), report(HAND, WORKER), fixed="placement").run()
    assert memory_fit.need(run)["needed"] == 150 * 8


@pytest.mark.parametrize(
    ("registered", "names"), [(["alpha"], ["alpha", HAND]), (["alpha", "beta"], ["alpha", "beta"])]
)
def test_a_worker_that_fits_only_by_its_port_must_be_registered_and_keeps_its_orphans(inspected, registered, names):
    run = inspected(report(BOSS, HYBRID), report(HAND, WORKER | {"only_port_fits": True})).run()
    run.state.registered = registered
    assert (run.worker_names, run.nodes.runtimes[HAND]["exclusive"]) == (names, False)


def test_two_processes_with_one_node_id_are_refused(inspected):
    tasks = inspected(report(BOSS, HYBRID), report(HAND, WORKER | {"node_id": "alpha"}))
    assert f"on {HAND}, {BOSS}, have the node id alpha" in tasks("prepare")["msg"]


def test_a_worker_that_the_controller_sees_too_is_watched_through_its_listed_login(inspected):
    controller = report("localhost", WORKER | {"name": "beta"}, usable=False, process_space=HAND, disk_path="/home")
    nodes = inspected(report(HAND, WORKER), controller).run().nodes
    assert (nodes.places, nodes.unwatched) == ({"beta": [HAND]}, [])


def test_a_hybrid_manager_is_watched_on_the_host_where_it_was_found(inspected):
    run = inspected(report(HAND, HYBRID | {"name": f"{BOSS}:8080"})).run()
    assert (run.nodes.hosts, run.sampler_hosts) == ({"alpha": HAND}, [HAND, "localhost"])
    assert [target["name"] for target in run.settings["samplers"][0]["processes"]] == [BOSS]


def test_check_mode_asks_the_cluster_which_worker_comes_first(inspected):
    tasks = inspected(report(HAND, WORKER, memory_available=100, usable=False), check=True)
    tasks.host.answers |= {
        "preflight": {"failed": True, "msg": "No."},
        "cluster_info": {"workers_ready": ["a", "beta"]},
    }
    tasks("prepare", generator_python="python")
    notes = " ".join(tasks.run().state.plan["notes"])
    assert not tasks.run().errors
    assert "not checked for a," in notes
    assert f"The containers on {HAND} are not watched" in notes


@pytest.mark.parametrize("usable", [True, False])
def test_cleanup_warns_of_containers_that_it_cannot_reach(inspected, usable):
    tasks = inspected(report(BOSS, HYBRID, usable=usable))
    tasks("stop_watching", inventory_hostname=BOSS)
    expected = [] if usable else [f"The containers on {BOSS} cannot be removed"]
    assert [warning.partition(":")[0] for warning in tasks.host.warnings] == expected


@pytest.mark.parametrize(("host", "node"), [(HAND, WORKER), (BOSS, HYBRID)])
def test_a_host_without_ctr_is_not_asked_and_one_with_a_silent_containerd_is(inspected, host, node):
    without_ctr = derived(inspected(report(host, node, usable=False)))
    assert host not in [*without_ctr.settings["container_hosts"], *watch.runtimes_to_clean(without_ctr)]
    assert host in derived(inspected(report(host, node, answers=False))).settings["container_hosts"]


def test_a_service_that_the_user_created_during_the_run_keeps_its_stopped_containers(inspected):
    tasks = inspected(report(BOSS, HYBRID), image="a/b:1")
    tasks.host.answers["sampler"]["_containers"] = ["old"]
    tasks("watch", BOSS)
    tasks("prepare")
    cleanup = {"containers": {"services": []}, "measurements": {"services_left": 0}}
    tasks.run().state.cleanup = cleanup | {"_foreign_images": [fingerprint("a/b:1")]}
    tasks("collect", BOSS)
    assert "_strays" not in tasks.host.called("_containers")[0]


def targets_of(inspected, *reports, **options):
    """Return the Tasks of worker-loss after the hosts were asked, and (target, _node) of each query."""
    tasks = inspected(*reports, scenario="worker-loss", **options)
    for name in tasks.run().sampler_hosts:
        tasks("watch", name, inventory_hostname=name)
    return tasks, [(call["target"], call.get("_node", {}).get("name")) for call in tasks.host.called("fault")]


def test_a_fault_hits_the_users_worker_by_its_node_id_and_ours_by_its_pid_file(inspected):
    reports = report(BOSS, HYBRID), report(HAND, WORKER)
    tasks, asked = targets_of(inspected, *reports, fault_anyway=True)
    assert asked == [("beta", "beta")]
    assert [(row["process"], row["host"]) for row in tasks.run().fault["candidates"]] == [(HAND, HAND)]
    ours = report(HAND, WORKER | {"labels": {"role": "worker"}})
    assert targets_of(inspected, reports[0], ours, fault_anyway=True)[1] == [(HAND, None)]


@pytest.mark.parametrize(
    ("host", "names", "settings", "refusal"),
    [
        (BOSS, "ab", {}, None),
        (BOSS, "a", {}, "Not enough workers are left: the fault `kill` hits 1 of 1"),
        (BOSS, "", {"fault_anyway": True}, "Fault `kill` has no worker to hit"),
        ("localhost", "ab", {"fault": "cut"}, "The load is sent from the host of a and b"),
    ],
)
def test_workers_that_the_inventory_does_not_list_are_counted_on_their_host(inspected, host, names, settings, refusal):
    workers = [process(name, "worker", name) for name in names]
    tasks, asked = targets_of(inspected, report(host, *workers), workers=(), **settings)
    assert (tasks.run().settings["errors"], asked) == ([], [(name, name) for name in names])
    message = tasks("prepare").get("msg")
    assert message.startswith(refusal) if refusal else message is None
