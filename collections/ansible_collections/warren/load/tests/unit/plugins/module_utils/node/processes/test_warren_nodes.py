# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds real processes that were started in the ways that people start Warren.

The tests run on a stand-in, which is a copy of Python with Warren's signature appended, and on WARREN_BINARY if set.
"""

from __future__ import annotations

import contextlib
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.containers import runtimes
from ansible_collections.warren.load.plugins.module_utils.node.faults import fault_kinds, network, traffic
from ansible_collections.warren.load.plugins.module_utils.node.inspection import diagnostics
from ansible_collections.warren.load.plugins.module_utils.node.processes import (
    identity,
    supervision,
    targets,
    warren_command,
    warren_nodes,
)
from ansible_collections.warren.load.plugins.module_utils.node.processes.warren_nodes import Fit
from ansible_collections.warren.load.plugins.module_utils.node.profiler import profiling
from ansible_collections.warren.load.plugins.module_utils.node.sampler import resource_sampling
from ansible_collections.warren.load.plugins.module_utils.node.system import addresses, process_table

linux = pytest.mark.skipif(not process_table.has_proc(), reason="needs /proc")

# Python imports this at start-up, before it looks at its arguments.
NODE = """
import os, socket, sys, threading, time
host, _colon, port = os.environ["ADDRESS"].rpartition(":")
if os.environ["ROLE"] == "listen":
    held = socket.create_server((host, int(port)))
elif os.environ["ROLE"] == "connect":
    held = socket.create_connection((host, int(port)))
if "RUNTIME" in os.environ:
    runtime = socket.socket(socket.AF_UNIX)
    runtime.connect(os.environ["RUNTIME"])
threading.Thread(target=time.sleep, args=(120,), daemon=True).start()
print(os.getpid(), flush=True)
time.sleep(120)
os._exit(0)
"""


@pytest.fixture(scope="module")
def programs(tmp_path_factory):
    """Two copies of Python. Only `node` has Warren's signature."""
    folder = tmp_path_factory.mktemp("programs")
    for name, signature in (
        ("node", b" ".join([*warren_nodes.SIGNATURE, b"manager-only external-containerd"])),
        ("other", b""),
    ):
        (folder / name).write_bytes(Path(sys.executable).read_bytes() + signature)
        (folder / name).chmod(0o755)
    return list(folder.iterdir())


@pytest.fixture
def start(tmp_path, monkeypatch, programs):
    """Return a function that runs a shell command in a folder with `node` and `other`, and returns the node's pid.

    Only those commands are in the process table, because other tests start nodes at the same time.
    """
    sessions, all_arguments = set(), process_table.all_arguments

    def is_own(pid):
        with contextlib.suppress(OSError):
            return os.getsid(pid) in sessions

    monkeypatch.setattr(process_table, "all_arguments", lambda: {p: a for p, a in all_arguments().items() if is_own(p)})
    for program in programs:
        (tmp_path / program.name).hardlink_to(program)
    (tmp_path / "sitecustomize.py").write_text(NODE)
    libraries = {"LD_LIBRARY_PATH": f"{sys.base_prefix}/lib", "PYTHONHOME": sys.base_prefix}
    with contextlib.ExitStack() as stack:

        def run(command, address, role="listen"):
            environment = os.environ | libraries | {"PYTHONPATH": str(tmp_path), "ADDRESS": address, "ROLE": role}
            argv = ["bash", "-c", command.replace("ADDRESS", address)]
            child = stack.enter_context(
                subprocess.Popen(argv, cwd=tmp_path, env=environment, stdout=subprocess.PIPE, start_new_session=True)
            )
            sessions.add(child.pid)
            stack.callback(os.killpg, child.pid, signal.SIGKILL)
            return int(child.stdout.readline())

        yield run


@pytest.fixture
def port():
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return probe.getsockname()[1]


def hide_open_files(monkeypatch):
    """Leave only what Linux shows of another user's process: no exe, cwd or fd links."""

    def refuse(path):
        raise PermissionError(path)

    monkeypatch.setattr(os, "readlink", refuse)


@pytest.mark.parametrize(
    ("line", "kind", "address"),
    [
        ("cluster init", "manager", "127.0.0.1:8080"),
        ("--log-json cluster --log-level debug init --api-addr=:1", "manager", ":1"),
        ("--api-addr :1 manager --external-containerd join --api-addr :2", "manager", ":2"),
        ("--node-id manager manager join", "manager", "127.0.0.1:8081"),
        ("--new-switch worker --new-option 5 start --manager m:1 --log-json", "worker", "m:1"),
        ("--data-dir cluster --token -x worker start -- --manager m:1", "worker", "127.0.0.1:8080"),
        ("service list --manager m:1", "", ""),
        ("--log-json service create worker start", "", ""),
        ("help cluster init", "", ""),
        ("cluster join-token worker", "", ""),
    ],
)
def test_flags_may_stand_anywhere(line, kind, address):
    command = warren_command.parse(line.split())
    assert (command.kind, command.api_address) == (kind, address)


@pytest.mark.parametrize(("flag", "on"), [("", False), ("--a", True), ("--a=true", True), ("--a --a=False", False)])
def test_a_switch_may_have_a_value(flag, on):
    assert warren_command.parse(["cluster", "init", *flag.split()]).is_set("--a") is on


@pytest.mark.parametrize(
    ("used", "wanted", "fit"),
    [
        ("localhost:1", "127.0.0.1:1", Fit.EXACT),
        ("dns:///[2001:DB8:0::1]:1", "[2001:db8::1]:1", Fit.EXACT),
        ("::ffff:192.0.2.1:1", "192.0.2.1:1", Fit.EXACT),
        ("198.51.100.7:1", "203.0.113.1:1", Fit.TRANSLATED),
        ("203.0.113.1:2", "203.0.113.1:1", Fit.NONE),
        ("127.0.0.1:1", "203.0.113.1:1", Fit.NONE),
        ("127.0.0.2:1", "127.0.0.1:1", Fit.NONE),
        ("nonsense", "127.0.0.1:1", Fit.NONE),
    ],
)
def test_addresses_are_compared(used, wanted, fit):
    assert warren_nodes._compare(addresses.parse(used), addresses.parse(wanted)) is fit


WAYS = [
    "exec ./node ARGUMENTS",
    "exec $PWD/node ARGUMENTS",
    "ln -sf node link; exec ./link ARGUMENTS",
    "exec -a sleep ./node ARGUMENTS",
    "timeout --foreground 100 ./node ARGUMENTS; true",
    "sh -c './node ARGUMENTS; true'; true",
    """echo './node "$@"; true' >warren; sh warren ARGUMENTS; true""",
]


@pytest.mark.slow
@linux
@pytest.mark.parametrize("hidden", [False, True])
@pytest.mark.parametrize("way", WAYS)
def test_nodes_are_found_however_they_were_started(start, port, tmp_path, monkeypatch, way, hidden):
    address = f"127.0.0.1:{port}"
    manager = start(way.replace("ARGUMENTS", "cluster --log-json init --api-addr=ADDRESS"), address)
    worker = start(way.replace("ARGUMENTS", "worker --manager ADDRESS start"), address, "connect")
    if hidden:
        hide_open_files(monkeypatch)
    assert warren_nodes.find("manager", [address]) == (manager, "")
    assert warren_nodes.find("worker", [address]) == (worker, "")


@linux
def test_the_listener_is_found_with_any_arguments_and_a_replaced_file(start, port, tmp_path):
    pid = start("exec ./node serve --data-dir a --data-dir=b", f"127.0.0.1:{port}")
    os.replace(tmp_path / "other", tmp_path / "node")
    assert warren_nodes.find("manager", [f"127.0.0.1:{port}"]) == (pid, "")
    assert warren_nodes.data_dir(pid) == str(tmp_path / "b")


@linux
@pytest.mark.parametrize("command", ["./other", "./other host warren cluster init --api-addr ADDRESS"])
def test_a_proxy_on_the_port_is_not_the_manager(start, port, command):
    address = f"127.0.0.1:{port}"
    proxy = start(f"exec {command}", address)
    start("exec ./node cluster init --api-addr ADDRESS", address, "idle")
    why = f"process {proxy} (other) listens on {address}, but is not a Warren manager"
    assert warren_nodes.find("manager", [address]) == (None, why)


@linux
@pytest.mark.parametrize("hidden", [False, True])
def test_clients_and_editors_are_not_nodes(start, port, monkeypatch, hidden):
    address = f"127.0.0.1:{port}"
    start("exec ./node cluster init --api-addr ADDRESS", address)
    start("exec ./node service list --manager ADDRESS", address, "connect")
    start("exec $PWD/other worker start --manager ADDRESS", address, "connect")
    start("exec ./other host warren worker start --manager ADDRESS", address, "connect")
    if hidden:
        hide_open_files(monkeypatch)
    assert warren_nodes.find("worker", [address]) == (None, warren_nodes.NOT_RUNNING)


@pytest.mark.slow
@linux
@pytest.mark.parametrize("hidden", [False, True])
def test_two_clusters_on_one_host_are_told_apart(start, port, monkeypatch, hidden):
    pids = {}
    for address in (f"127.0.0.1:{port}", f"127.0.0.2:{port}"):
        pids["manager", address] = start("exec ./node cluster init --api-addr ADDRESS", address)
        pids["worker", address] = start("exec ./node worker start --manager ADDRESS", address, "connect")
    if hidden:
        hide_open_files(monkeypatch)
    assert {(kind, address): warren_nodes.find(kind, [address])[0] for kind, address in pids} == pids
    pid, why = warren_nodes.find("worker", [f"127.0.0.3:{port}"])
    assert pid is None
    assert why.endswith(f":{port}, not 127.0.0.3:{port}")


@linux
@pytest.mark.parametrize(("command", "used"), [("./node cluster init", False), ("./other", True)])
def test_the_metrics_page_of_another_manager_is_not_used_but_a_tunnel_is(start, port, tmp_path, command, used):
    start(f"exec {command}", f"127.0.0.1:{port}")
    target = resource_sampling.Target(
        "m", api_addresses=["127.0.0.1:1"], metrics_url=f"http://127.0.0.1:{port}/metrics"
    )
    with contextlib.closing(resource_sampling.Sampler([target], str(tmp_path), 1.0, 1.0)) as sampler:
        assert sampler._serves_own_page(sampler.states[0]) is used


@linux
def test_neither_profiles_nor_evidence_come_from_another_manager(start, port, tmp_path):
    start("exec ./node cluster init", f"127.0.0.1:{port}")
    target = resource_sampling.Target(
        "m", api_addresses=["127.0.0.1:1"], metrics_url=f"http://127.0.0.1:{port}/metrics"
    )
    assert diagnostics._process_row(target, os.getpid(), "")["page"] == "the port belongs to another process"
    (row,) = profiling.ProfileCapturer([target], str(tmp_path), 0).take("end", profiles=("heap",))
    assert "url" not in row


def test_without_proc_lsof_tells_whose_page_it_is(monkeypatch, port):
    monkeypatch.setattr(process_table, "has_proc", lambda: False)
    target = resource_sampling.Target("m", metrics_url=f"http://127.0.0.1:{port}/metrics")
    with socket.create_server(("127.0.0.1", port)):
        for listed, own in (("", True), ("p7\nf3\nn*:1\n", False), (f"p7\nn*:1\nn127.0.0.1:{port}\n", True)):
            monkeypatch.setattr(targets.commands, "output", lambda _argv, text=listed: text)
            assert targets.serves_metrics_page(target, 7) is own


@linux
@pytest.mark.parametrize(("mark", "anyway", "refused"), [("", False, True), ("", True, False), ("x", False, False)])
def test_a_cut_spares_the_users_warren_on_the_same_port(start, port, monkeypatch, mark, anyway, refused):
    start(f"{mark and identity.MARKER_VARIABLE + '=x'} exec ./node cluster init", f"127.0.0.1:{port}")
    monkeypatch.setattr(identity, "running_record", lambda _path: identity.PidRecord("w", 0, "", "", {}))
    for cut in (port, 1):
        ask = network.FaultRequest("cut", "w", "pid.json", addresses=[f"192.0.2.1:{cut}"], anyway=anyway)
        assert bool(network._other_warren_refusal(ask, all_ports=False)) is (refused and cut == port)


def fault_on(node_kind, name, address, kind="cut"):
    node = {"kind": node_kind, "api_addresses": [address], "name": name}
    return network.FaultRequest(kind, name, "/no/pid.json", addresses=[address], node=node)


@linux
def test_a_cut_knows_the_manager_that_the_user_started_and_its_workers(start, port):
    address = f"127.0.0.1:{port}"
    start("exec ./node cluster init --api-addr ADDRESS", address)
    start("exec ./node worker start --node-id a --manager ADDRESS", address, "connect")
    ask = fault_on("manager", "localhost", address)
    assert network._is_only_manager(ask)
    assert [remote for _local, remote in traffic.flows(fault_on("worker", "a", address))] == [address]
    assert network._other_warren_refusal(ask, all_ports=False) is None
    stranger = start("exec ./node cluster init --api-addr ADDRESS", f"127.0.0.2:{port}")
    assert f"another Warren (process {stranger})" in network._other_warren_refusal(ask, all_ports=False)
    assert "these playbooks did not start it" in fault_kinds.KINDS["restart"]().refusal(ask)


@linux
def test_a_worker_that_the_user_started_is_hit_and_its_neighbour_is_never_taken_for_it(start, port, tmp_path):
    address = f"127.0.0.1:{port}"
    start("exec ./node cluster init --api-addr ADDRESS", address)
    pid, _other = [
        start(f"exec ./node worker start --node-id {name} --manager ADDRESS", address, "connect") for name in "ab"
    ]
    ask, target = fault_on("worker", "a", address), resource_sampling.Target("a", "worker", api_addresses=[address])
    for kind in ("clock_step", "memory_pressure"):
        fault = fault_kinds.KINDS[kind]()
        assert fault.miss(fault.prepare(ask)) is None
    with contextlib.closing(resource_sampling.Sampler([target], str(tmp_path), 1.0, 1.0)) as sampler:
        (state,) = sampler.states
        sampler._sample_target(state, 0.0, 0.0)
        assert state.pid == pid
        for kind in ("pause", "kill"):
            fault = fault_kinds.KINDS[kind]()
            assert fault.refusal(ask) is None
            fault.apply(plan := fault.prepare(ask))
            assert (plan["pid"], fault.lapse(plan), fault.miss(plan)) == (pid, None, None)
            fault.undo(plan)
        sampler._sample_target(state, 1000.0, 1000.0)
        assert state.absent
    assert fault.refusal(ask) == "No such process: a has ended; start it again."


@linux
def test_of_two_workers_only_the_named_one_is_chosen(start, port):
    address = f"127.0.0.1:{port}"
    with socket.create_server(("127.0.0.1", port)):
        pids = [
            start(f"exec ./node worker start --node-id {name} --manager ADDRESS", address, "connect") for name in "ab"
        ]
        assert warren_nodes.find("worker", [address], "b") == (pids[1], "")
        assert warren_nodes.find("worker", [address], "c") == (None, "2 processes on the host match")


@linux
def test_a_worker_may_reach_a_wildcard_listener_on_its_host_by_loopback(start, port):
    manager = start("exec ./node cluster init --api-addr ADDRESS", f"0.0.0.0:{port}")
    worker = start("exec ./node worker start --manager ADDRESS", f"localhost:{port}", "connect")
    listed = f"203.0.113.1:{port}"
    assert warren_nodes.find("manager", [listed]) == (manager, "")
    assert warren_nodes.find("worker", [listed, f"0.0.0.0:{port}"]) == (worker, "")
    assert warren_nodes.find("worker", [listed])[0] is None


@linux
def test_without_proc_the_program_and_its_flags_decide(start, port, monkeypatch, tmp_path):
    address = f"127.0.0.1:{port}"
    manager = start("timeout --foreground 100 $PWD/node cluster --log-json init --api-addr ADDRESS; true", address)
    start("exec $PWD/other cluster init --api-addr ADDRESS", address, "idle")
    monkeypatch.setattr(process_table, "PROC", str(tmp_path / "no-proc"))
    assert warren_nodes.find("manager", [address]) == (manager, "")


@linux
def test_a_worker_of_a_manager_that_is_listed_by_loopback_fits_only_by_its_port(start):
    worker = start("exec ./node worker start --manager ADDRESS", "192.0.2.1:1", "idle")
    assert warren_nodes.find("worker", ["localhost:1", "*:1"]) == (worker, "")
    assert not warren_nodes.connects_to(worker, ["localhost:1", "*:1"])


@linux
def test_a_match_of_the_user_wins_over_the_addresses(start, port):
    address = f"127.0.0.1:{port}"
    manager = start("exec ./node cluster init --api-addr ADDRESS", address)
    other = start("exec ./other mine", address, "idle")
    ours = identity.generated("other mine")
    found = [
        identity.find(match=pattern, api_addresses=[address])[0]
        for pattern in (ours, "other mine", f"/{ours}", f"{ours}$")
    ]
    assert found == [manager, other, other, other]


@linux
def test_the_node_behind_our_script_is_recorded_and_stopped(start, port, tmp_path):
    environment = {
        "LD_LIBRARY_PATH": f"{sys.base_prefix}/lib",
        "PYTHONHOME": sys.base_prefix,
        "PYTHONPATH": str(tmp_path),
    }
    environment |= {"ADDRESS": f"127.0.0.1:{port}", "ROLE": "listen"}
    pid_file, log = str(tmp_path / "state/pid.json"), tmp_path / "state/log"
    argv = ["sh", "-c", './node "$@" --log-json; true', "warren", "cluster", "init"]
    supervision.start(
        supervision.SupervisedProgram(
            "m", argv, pid_file, str(log), str(tmp_path), environment, ready_pattern="^[0-9]+\n"
        )
    )
    try:
        assert identity.read_record(pid_file).pid == int(log.read_text())
    finally:
        supervision.stop(pid_file, 5)
    assert process_table.listener_pid(port) is None


@linux
def test_a_manager_at_another_address_is_named(start, port):
    start("exec ./node cluster init --api-addr ADDRESS", f"127.0.0.1:{port}")
    target = targets.Target("boss", api_addresses=[f"192.0.2.1:{port}"])
    assert targets.find(target)[0] is None
    assert f"127.0.0.1:{port}" in targets.other_servers(target)


@linux
def test_unexpected_workers_are_found_but_not_those_of_another_cluster(start, port, tmp_path):
    address, other = f"127.0.0.1:{port}", f"127.0.0.2:{port}"
    manager = start("exec ./node cluster init --api-addr ADDRESS", address)
    worker = start("exec ./node worker start --node-id beta --manager ADDRESS", address, "connect")
    start("exec ./node cluster init --api-addr ADDRESS", other)
    start("exec ./node worker start --manager ADDRESS", other, "connect")
    found = targets.find_all([targets.Target("boss", api_addresses=[address])], [address])
    assert [(target.name, pid) for target, pid, _why in found] == [("boss", manager), ("beta", worker)]
    assert targets.find(found[1][0]) == (worker, "")
    assert warren_nodes.data_dir(manager) == str(tmp_path / "warren-data")


@linux
@pytest.mark.parametrize(
    ("words", "folder"),
    [
        ("cluster init", "warren-containerd"),
        ("cluster init --manager-only", ""),
        ("manager join", ""),
        ("worker start --external-containerd --containerd-socket /ignored", "containerd"),
    ],
)
def test_without_a_connection_the_flags_name_the_containerd(start, words, folder):
    assert runtimes.containerd_socket_of(start(f"exec ./node {words}", ":1", "idle")) == (
        folder and f"/run/{folder}/containerd.sock"
    )


@linux
def test_the_connection_names_the_containerd_and_who_shares_it(start, monkeypatch):
    monkeypatch.setattr(runtimes.containerd, "is_listening", lambda _path: True)  # its connection would queue up
    with tempfile.TemporaryDirectory(dir="/tmp") as folder, socket.socket(socket.AF_UNIX) as server:
        server.bind(path := f"{folder}/c.sock")
        server.listen()
        Path(f"{path}.ttrpc").touch()
        own = start(f"RUNTIME={path} exec ./node worker start", ":1", "idle")
        with server.accept()[0]:
            assert runtimes.containerd_socket_of(own) == path
            assert path not in runtimes.survey({own: path})["foreign"]
        start(f"RUNTIME={path} exec ./node cluster init", ":1", "idle")
        with server.accept()[0]:
            assert path in runtimes.survey({own: path})["foreign"]


@linux
@pytest.mark.skipif(not os.environ.get("WARREN_BINARY") or os.geteuid(), reason="needs root and WARREN_BINARY")
def test_real_warren_is_found_under_another_name(tmp_path, port):
    address = f"127.0.0.1:{port}"
    shutil.copy(os.environ["WARREN_BINARY"], tmp_path / "node")
    flags = ["--manager-only", "--external-containerd"] if b"manager-only" in (tmp_path / "node").read_bytes() else []
    argv = ["timeout", "100", "./node", "--log-level", "warn", "cluster", "--log-json", "init", "--api-addr", address]
    environment = os.environ | {"HOME": str(tmp_path)}
    with subprocess.Popen([*argv, *flags], cwd=tmp_path, env=environment, stdout=subprocess.DEVNULL) as wrapper:
        try:
            while (listener := process_table.listener_pid(port)) is None:
                assert wrapper.poll() is None
                time.sleep(0.1)
            assert warren_nodes.find("manager", [address]) == (listener, "")
            assert not warren_nodes.is_hybrid(listener)
        finally:
            wrapper.terminate()
