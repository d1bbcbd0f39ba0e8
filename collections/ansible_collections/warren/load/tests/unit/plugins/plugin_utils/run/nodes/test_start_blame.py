# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who is to blame if the cluster does not come up."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.node import symptoms
from ansible_collections.warren.load.plugins.plugin_utils.report.content import content
from ansible_collections.warren.load.tests.support.panics import CRASH, FRAME
from ansible_collections.warren.load.tests.support.runs import Tasks

ADVICE = "set warren_load_tls_name"
MANAGER_ERROR, ROUTINE = "Failed to issue a certificate", "Ingress proxy listening"
BUILD = {"path": "/srv/warren", "sha256": "ab" * 32, "version": "v1.6.0"}
WORKERS = ["worker-1", "worker-2"]


def call(kind, text, rpc="", load=1.0):
    return {"failed": True, "msg": f"{text}: {ADVICE}.", "_symptom": symptoms.symptom(kind, text, rpc) | {"load": load}}


def exited(node, line, code=1, **crash):
    crash = {"node": node, "code": code, "stack": [], "last_lines": [line], "known": False, **crash}
    return call(symptoms.EXITED, f"{node} ended") | {"log_tail": [line], "returncode": code, "_crash": crash}


def hung(load):
    return call(symptoms.TIMED_OUT, "manager-1 was not ready", load=load) | {"log_tail": ["starting"]}


@pytest.fixture
def conclude(run):
    def conclude(*failures, preflight=None, cluster=None, attempts=1, **settings):
        """Return the verdict, the missed objectives and the problems of a run whose tasks failed on these hosts."""
        cluster = {"simulated": False, "worker_hosts": WORKERS, "hollow_hosts": [], **(cluster or {})}
        tasks = Tasks(run("steps: [{phase: create}]", {"cluster": cluster, "bring_up_run": True}, **settings))
        tasks.host.answers["_process queried"] = {
            "_log_tail": [MANAGER_ERROR, ROUTINE, "Scheduler error: not the leader"]
        }
        for stage in ("check", "begin"):
            assert not tasks(stage).get("failed")
        tasks.run().state.manager_starts = {"attempts": attempts, "known_panics": 0}
        for host, result in failures:
            stage = "record_missing_worker" if host in WORKERS else "record_failed_start"
            founded = result if host == "manager-1" else {}
            tasks(stage, inventory_hostname=host, ansible_failed_result=result, manager_founded=founded)
        tasks("read_manager_log", "manager-1")
        tasks.host.answers["preflight"] = preflight
        printed = tasks("prepare", bring_up_trouble="" if preflight else ADVICE)
        tasks("conclude", hostvars={"manager-1": {"binary_program": BUILD | {"version": "Warren version v1.6.0"}}})
        if not (results := tasks.host.results):
            return "error", [], ()
        missed = [row["id"] for row in results["judgement"]["objectives"] if row["verdict"] == "fail"]
        assert not (missed and ADVICE in f"{results} {printed}")
        assert not missed or results["environment"]["program"].items() >= BUILD.items()
        return results["judgement"]["verdict"], missed, content(results).problems

    return conclude


@pytest.mark.parametrize(
    ("host", "result", "objective", "quoted"),
    [
        ("manager-1", exited("manager-1", "Error: bucket not found"), "cluster-starts", "bucket not found"),
        ("manager-1", exited("manager-1", "", 2, stack=CRASH["stack"]), "cluster-starts", FRAME),
        ("manager-1", hung(load=1.0), "cluster-starts", "manager-1 logged: starting"),
        ("manager-1", call(symptoms.WRONG_REPLY, "The TLS handshake failed"), "cluster-starts", "TLS handshake"),
        ("localhost", exited("hollow-workers", "RegisterNode: no bucket (UNKNOWN)"), "cluster-starts", "RegisterNode"),
        (
            "worker-1",
            exited("worker-1", "Error: missing address"),
            "workers-join",
            f"manager-1 logged: {MANAGER_ERROR}",
        ),
    ],
)
def test_a_node_that_does_not_start_fails_the_build(conclude, host, result, objective, quoted):
    verdict, missed, (problem,) = conclude((host, result))
    assert (verdict, missed, problem.advice.startswith("Look at") or not problem.advice) == ("fail", [objective], True)
    assert quoted in " ".join([problem.title, *problem.stack])


@pytest.mark.parametrize(
    ("host", "result"),
    [
        ("localhost", exited("hollow-workers", "RequestCertificate: tls: certificate required (UNAVAILABLE)")),
        ("manager-1", call(symptoms.WRONG_REPLY, "The TLS handshake failed")),
    ],
)
def test_of_a_manager_that_runs_only_the_errors_are_shown(conclude, host, result):
    (problem,) = conclude((host, result))[2]
    assert [line for line in problem.stack if line.startswith("manager-1")] == [f"manager-1 logged: {MANAGER_ERROR}"]


@pytest.mark.parametrize(("rpc", "objective"), [("ListNodes", "cluster-starts"), ("CreateService", "first-create")])
def test_a_refused_call_fails_the_build_even_if_an_allowed_worker_is_missing(conclude, rpc, objective):
    refusal = call(symptoms.WRONG_REPLY, f"{rpc} failed", rpc)
    verdict, missed, (problem,) = conclude(("worker-1", {"msg": "no route", "unreached": True}), preflight=refusal)
    assert (verdict, missed, problem.title, list(problem.effects)) == ("fail", [objective], f"{rpc} failed.", [])


@pytest.mark.parametrize(
    ("host", "result"),
    [
        ("manager-1", {"msg": "Port 8080 is in use.", "log_tail": []}),
        ("manager-1", {"msg": "manager-1 cannot start: Exec format error.", "log_tail": []}),
        ("manager-1", exited("manager-1", "Error: listen tcp 10.9.9.9:7946: bind: cannot assign requested address")),
        ("manager-1", exited("manager-1", "Error: mkdir /var/lib/warren: permission denied")),
        ("manager-1", exited("manager-1", "Error: unknown flag: --mine")),
        ("manager-1", exited("manager-1", "sh: warren: not found", 127)),
        ("manager-1", exited("manager-1", "Done", 0) | {"log_tail": ["Error: permission denied", "", "", "Done"]}),
        ("manager-1", exited("manager-1", "", -9)),
        ("manager-1", exited("manager-1", "", 2, stack=CRASH["stack"], known=True)),
        ("localhost", exited("hollow-workers", "ModuleNotFoundError: grpc")),
        ("worker-1", exited("worker-1", "Error: failed to connect to containerd")),
        ("worker-1", {"msg": "no route to host", "unreached": True}),
    ],
)
def test_what_the_machine_or_a_known_defect_can_explain_stays_an_error(conclude, host, result):
    assert conclude((host, result))[:2] == ("error", [])


@pytest.mark.parametrize(
    "given",
    [{"tls_name": "mine"}, {"cluster": {"ours": False}}, {"cluster": {"simulated": True}}, {"attempts": 0}],
    ids=["a setting", "their own cluster", "our simulator", "started earlier"],
)
def test_a_failed_call_stays_an_error_if_the_user_can_be_the_cause(conclude, given):
    assert conclude(preflight=call(symptoms.WRONG_REPLY, "The TLS handshake failed"), **given)[:2] == ("error", [])


def test_a_dialect_of_the_users_can_be_why_a_manager_never_seems_ready(conclude):
    assert conclude(("manager-1", hung(load=1.0)), dialect="containers")[0] == "error"


def test_a_warning_about_a_port_does_not_excuse_a_later_error(conclude):
    log = ["Warning: DNS: address already in use", "Error: bucket not found"]
    assert conclude(("manager-1", exited("manager-1", log[-1]) | {"log_tail": log}))[0] == "fail"


def test_an_allowed_missing_worker_does_not_turn_a_refusal_into_a_failure(conclude):
    missing = ("worker-1", exited("worker-1", "Error: missing address"))
    assert conclude(missing, preflight={"failed": True, "msg": "The disk is too small."})[:2] == ("error", [])


@pytest.mark.parametrize(("embedded", "verdict"), [(True, "fail"), (False, "error")])
def test_only_the_network_between_the_users_hosts_explains_a_timeout(conclude, embedded, verdict):
    timeout = exited("worker-1", "Error: dial tcp 10.0.0.1:8080: i/o timeout")
    assert conclude(("worker-1", timeout), cluster={"_embedded": embedded})[0] == verdict


def test_a_timeout_on_an_overloaded_host_is_invalid(conclude):
    verdict, missed, (problem,) = conclude(("manager-1", hung(load=20.0)))
    assert (verdict, missed, "load of 20 per CPU" in problem.title) == ("invalid", [], True)


NOT_ADVERTISABLE = "Error: failed to create transport: local bind address is not advertisable"
NO_SUCH_HOST = "Error: failed to resolve bind address: lookup edge-1: no such host"


@pytest.mark.parametrize(
    ("line", "given", "verdict"),
    [
        (NOT_ADVERTISABLE, {"raft_address": "0.0.0.0:17011", "cluster": {"_embedded": True}}, "error"),
        (NO_SUCH_HOST, {"api_address": "edge-1:8080", "cluster": {"_embedded": True}}, "error"),
        (NO_SUCH_HOST, {"cluster": {"_embedded": False}}, "error"),
        (NOT_ADVERTISABLE, {"cluster": {"_embedded": True}}, "fail"),
        ("Error: bucket not found", {"raft_address": "127.0.0.1:17011"}, "fail"),
    ],
)
def test_an_unusable_address_is_the_fault_of_whoever_chose_it(conclude, line, given, verdict):
    assert conclude(("manager-1", exited("manager-1", line)), **given)[0] == verdict


def test_an_address_of_the_users_can_be_why_a_call_fails(conclude):
    handshake = call(symptoms.WRONG_REPLY, "The TLS handshake failed")
    assert conclude(preflight=handshake, api_address="0.0.0.0:17010")[0] == "error"


@pytest.mark.parametrize("given", [{"tls": "auto"}, {"dialect": "auto"}])
def test_a_default_that_is_written_out_excuses_nothing(conclude, given):
    assert conclude(preflight=call(symptoms.WRONG_REPLY, "ListNodes failed", "ListNodes"), **given)[0] == "fail"


@pytest.mark.parametrize(
    ("reply", "given", "verdict"),
    [
        ("no bucket", {"tls": "auto"}, "fail"),
        ("no bucket", {"tls_name": "mine"}, "fail"),
        ("the name is already in use", {}, "fail"),
        ("permission denied", {}, "fail"),
        ("write warren.db: no space left on device", {}, "error"),
    ],
)
def test_only_a_lack_of_resources_excuses_a_refused_create(conclude, reply, given, verdict):
    refusal = call(symptoms.WRONG_REPLY, f"CreateService: {reply} (UNKNOWN)", "CreateService")
    assert conclude(preflight=refusal, **given)[0] == verdict


def test_a_reply_that_a_worker_quotes_is_not_an_error_of_its_machine(conclude):
    line = "Error: failed to register: rpc error: code = Unknown desc = address already in use"
    assert conclude(("worker-1", exited("worker-1", line)))[0] == "fail"


@pytest.mark.parametrize(("hybrid", "verdict"), [(True, "error"), (False, "fail")])
def test_containerd_can_be_why_a_hybrid_node_does_not_start(conclude, hybrid, verdict):
    failure = exited("manager-1", "Error: failed to connect to containerd")
    assert conclude(("manager-1", failure), cluster={"_hybrid": hybrid})[0] == verdict
