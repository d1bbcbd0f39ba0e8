# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import errno
import grp
import hashlib
import json
import os
import pwd
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.calls import program_call as program_module
from ansible_collections.warren.load.plugins.module_utils.node.calls import python_libraries_call as python_libraries
from ansible_collections.warren.load.plugins.module_utils.node.calls import simulator_archive_call as simulator_archive
from ansible_collections.warren.load.plugins.module_utils.node.faults import watchdog
from ansible_collections.warren.load.plugins.module_utils.node.inspection import host, pythons
from ansible_collections.warren.load.plugins.module_utils.node.processes import identity, supervision
from ansible_collections.warren.load.plugins.module_utils.node.profiler import profiler
from ansible_collections.warren.load.plugins.module_utils.node.sampler import sampler
from ansible_collections.warren.load.plugins.module_utils.node.state import lock, state_folder, trusted_paths
from ansible_collections.warren.load.plugins.module_utils.node.state.state_folder import StateFolderError
from ansible_collections.warren.load.plugins.module_utils.node.system import namespaces, ports, process_table
from ansible_collections.warren.load.plugins.plugin_utils.deploy import program_sources

NOBODY = pwd.getpwnam("nobody")
stranger_needed = pytest.mark.skipif(os.geteuid() != 0, reason="another user's files need root to make them")
AsNobody = Callable[..., None]
PLANTED = b"#!/bin/sh\n"


@pytest.fixture
def open_place(tmp_path: Path) -> Path:
    """A folder that everybody may write to, as /tmp is, which everybody can reach."""
    above = tmp_path
    while above != above.parent:
        if above.stat().st_uid == os.geteuid() and not above.stat().st_mode & 0o001:
            above.chmod(above.stat().st_mode | 0o011)
        above = above.parent
    place = tmp_path / "shared"
    place.mkdir()
    place.chmod(0o1777)
    return place


@pytest.fixture
def as_nobody() -> AsNobody:
    def run(*words: str) -> None:
        subprocess.run(words, user=NOBODY.pw_uid, group=NOBODY.pw_gid, extra_groups=[], cwd="/", check=True)

    return run


def test_what_cannot_be_made_is_named_in_full(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def full(name: str, *_more: object, **_options: object) -> None:
        raise OSError(errno.ENOSPC, "No space left on device", name)

    monkeypatch.setattr(os, "mkdir", full)
    with pytest.raises(OSError, match="No space left") as caught:
        state_folder.make(str(tmp_path / "new"))
    assert caught.value.filename == str(tmp_path / "new")


def plant(as_nobody: AsNobody, folder: Path, **files: str) -> None:
    """A folder of nobody's in our name, with files in it."""
    as_nobody("mkdir", "-p", str(folder))
    for name, content in files.items():
        as_nobody("sh", "-c", 'printf %s "$1" >"$2"', "sh", content, str(folder / name.replace("__", ".")))


def test_a_folder_is_made_for_us_alone_and_marked(tmp_path: Path) -> None:
    state_folder.make(str(tmp_path / "a/b"))
    assert [(tmp_path / name).stat().st_mode & 0o777 for name in ("a", "a/b")] == [0o700, 0o700]
    assert state_folder.created_by_us(str(tmp_path / "a/b"))
    assert not state_folder.check(str(tmp_path / "none"))


def test_a_private_folder_below_a_shared_one_is_safe(open_place: Path) -> None:
    state_folder.make(str(open_place / "mine"))
    assert state_folder.check(str(open_place / "mine"))


@stranger_needed
@pytest.mark.parametrize("below", ["planted", "planted/sandbox", "planted/sandbox/manager-1"])
def test_a_folder_that_somebody_planted_is_refused(open_place: Path, as_nobody: AsNobody, below: str) -> None:
    plant(as_nobody, open_place / below)
    for use in (state_folder.check, state_folder.make, state_folder.remove):
        with pytest.raises(StateFolderError, match=r"planted\S* belongs to nobody, who could .* set warren_load_state"):
            use(str(open_place / below))
    assert (open_place / below).is_dir()


@stranger_needed
def test_a_link_that_somebody_planted_is_not_followed(open_place: Path, as_nobody: AsNobody, tmp_path: Path) -> None:
    state_folder.make(str(tmp_path / "ours/sandbox"))
    as_nobody("ln", "-s", str(tmp_path / "ours"), str(open_place / "state"))
    for path in ("state", "state/sandbox"):
        with pytest.raises(StateFolderError, match="state is a link owned by nobody, and is not followed: remove it"):
            state_folder.check(str(open_place / path))


def test_a_link_in_place_of_a_folder_is_not_followed_and_one_on_the_way_is(tmp_path: Path) -> None:
    state_folder.make(str(tmp_path / "disk/sandbox"))
    (tmp_path / "state").symlink_to("disk")
    assert state_folder.check(str(tmp_path / "state/sandbox"))
    with pytest.raises(StateFolderError, match="is a link"):
        state_folder.check(str(tmp_path / "state"))
    (tmp_path / "round").symlink_to("round")
    with pytest.raises(StateFolderError, match="is a link"):
        state_folder.check(str(tmp_path / "round/x"))


@pytest.mark.parametrize(("mode", "parent"), [(0o777, True), (0o777, False), (0o1777, False), (0o757, False)])
def test_a_folder_that_others_can_write_to_is_refused(tmp_path: Path, mode: int, parent: bool) -> None:
    (tmp_path / "open/inner").mkdir(parents=True)
    (tmp_path / "open").chmod(mode)
    with pytest.raises(StateFolderError, match=r"open, which belongs to \S+, can be written to by other users.*go-w"):
        state_folder.check(str(tmp_path / ("open/inner" if parent else "open")))


def test_the_owners_own_group_may_write(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Systems that give each user a group of that name make folders writable to it."""
    (tmp_path / "state").mkdir()
    (tmp_path / "state").chmod(0o775)
    user = trusted_paths.user_name(os.geteuid())
    monkeypatch.setattr(grp, "getgrgid", lambda _gid: type("", (), {"gr_name": user, "gr_mem": []}))
    assert state_folder.check(str(tmp_path / "state"))
    monkeypatch.setattr(grp, "getgrgid", lambda _gid: type("", (), {"gr_name": "staff", "gr_mem": ["eve"]}))
    with pytest.raises(StateFolderError, match="can be written to by other users"):
        state_folder.check(str(tmp_path / "state"))


# --- what is believed, run, killed or removed -------------------------------------------------------------------------


@stranger_needed
def test_a_planted_pid_file_has_nothing_killed(open_place: Path, as_nobody: AsNobody) -> None:
    with subprocess.Popen(["sleep", "60"]) as victim:
        start = process_table.start_time(victim.pid)
        record = {"name": "x", "pid": victim.pid, "start_time": start, "argv_sha256": "", "labels": {}}
        plant(as_nobody, open_place / "node", pid__json=json.dumps(record))
        try:
            with pytest.raises(StateFolderError, match="belongs to nobody"):
                supervision.stop(str(open_place / "node/pid.json"), 0.1)
            assert victim.poll() is None
        finally:
            victim.kill()


@stranger_needed
@pytest.mark.parametrize(
    "use",
    [
        lambda path: sampler.start(path, "r", [], interval=1, scrape=1, seconds=1),
        lambda path: sampler.collect(path, "r", (None, None)),
        lambda path: profiler.start(path, "r", [], cpu_seconds=0, interval=0, seconds=1),
        lambda path: profiler.collect(path, "r"),
        lambda path: lock.acquire(f"{path}/x.json", lock.new_lock("c", "r", 60, 0, None), 0),
        lambda path: lock.stop_abandoned_runs(path, 0),
        watchdog.undo,
        lambda path: supervision.start(supervision.SupervisedProgram("p", ["true"], f"{path}/pid.json", f"{path}/log")),
    ],
)
def test_nothing_is_done_in_a_planted_folder(open_place: Path, as_nobody: AsNobody, use: Callable[[str], Any]) -> None:
    plant(as_nobody, open_place / "state", settings__json="{}")
    before = sorted(os.listdir(open_place / "state"))
    with pytest.raises(StateFolderError, match="belongs to nobody"):
        use(str(open_place / "state"))
    assert sorted(os.listdir(open_place / "state")) == before


@stranger_needed
@pytest.mark.parametrize(
    ("use", "nothing"),
    [
        (
            lambda path, digest: program_module.ensure_installed(
                {"files": {"any": {"path": "x", "sha256": digest}}, "dest": path, "in_place": False}, True
            )["changed"],
            True,
        ),
        (lambda path, _digest: simulator_archive.write_files(path, {"x": PLANTED}, True), True),
        (lambda path, _digest: settle_libraries(path)["changed"], True),
        (
            lambda path, digest: program_sources.find(
                "https://example.org/x", digest, Path(path), lambda _url: None, skip_download=True
            ),
            {},
        ),
    ],
    ids=["program", "simulator", "libraries", "download"],
)
def test_what_is_planted_between_a_look_and_its_use_is_not_ours(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, use: Callable[[str, str], Any], nothing: Any
) -> None:
    """Whoever renames a folder of theirs to and fro is there at the wrong moment sooner or later."""
    place, look = tmp_path / "state", state_folder.check
    digest = hashlib.sha256(PLANTED).hexdigest()
    python = pythons.library_folder(str(place), "x", pythons.find())

    def check(path: str) -> bool:
        found = look(path)
        for name in ("x", f"warren-{digest[:12]}", f"{digest[:16]}/warren", f"{os.path.basename(python)}/python"):
            (place / name).parent.mkdir(parents=True, exist_ok=True)
            (place / name).write_bytes(PLANTED)
        os.chown(place, NOBODY.pw_uid, NOBODY.pw_gid)
        return found

    monkeypatch.setattr(state_folder, "check", check)
    try:
        assert use(str(place), digest) == nothing
    except StateFolderError as refused:  # which is as good
        assert "state belongs to nobody" in str(refused)


def settle_libraries(path: str) -> dict[str, Any]:
    return python_libraries.ensure_installed({"python": "", "dest": path, "asked": "x", "arrived": None}, True)


def test_a_record_that_others_can_write_to_is_not_believed(tmp_path: Path) -> None:
    file = tmp_path / "pid.json"
    file.write_text("{}")
    file.chmod(0o666)
    with pytest.raises(StateFolderError, match=r"pid\.json, which belongs to \S+, can be written to by other users"):
        identity.read_record(str(file))
    file.rename(tmp_path / "other")
    file.symlink_to("other")
    with pytest.raises(StateFolderError, match=r"pid\.json is a link"):
        identity.read_record(str(file))


# --- what may go ------------------------------------------------------------------------------------------------------


def test_only_a_folder_that_was_made_here_goes(tmp_path: Path) -> None:
    (tmp_path / "home/sandbox").mkdir(parents=True)
    (tmp_path / "home/sandbox/thesis.txt").write_text("mine")
    state_folder.make(str(tmp_path / "home/sandbox"))  # marks nothing that holds files
    with pytest.raises(StateFolderError, match=r"warren\.load did not create \(thesis\.txt\)\. Nothing in it was"):
        state_folder.remove(str(tmp_path / "home/sandbox"))
    assert (tmp_path / "home/sandbox/thesis.txt").exists()
    state_folder.make(str(tmp_path / "state/sandbox"))
    (tmp_path / "state/sandbox/data").mkdir()
    state_folder.remove(str(tmp_path / "state/sandbox/data"))
    state_folder.remove(str(tmp_path / "state/sandbox"))
    assert os.listdir(tmp_path / "state") == []


def test_a_folder_that_was_made_on_the_way_is_marked_before_it_gets_files(tmp_path: Path) -> None:
    state_folder.make(str(tmp_path / "sandbox/logs"))
    state_folder.make(str(tmp_path / "sandbox"))
    assert (tmp_path / "sandbox" / state_folder.MARKER).exists()


def test_a_folder_beside_one_of_ours_is_not_ours(tmp_path: Path) -> None:
    """Whatever it is called."""
    state_folder.make(str(tmp_path / "state/sandbox"))
    (tmp_path / "state/runs").mkdir()
    (tmp_path / "state/runs/marathon.gpx").write_text("mine")
    with pytest.raises(StateFolderError, match=r"did not create \(marathon\.gpx\)"):
        state_folder.remove(str(tmp_path / "state/runs"))
    assert (tmp_path / "state/runs/marathon.gpx").exists()


def test_a_link_to_somebodys_folder_does_not_take_it_along(tmp_path: Path) -> None:
    (tmp_path / "thesis").mkdir()
    (tmp_path / "thesis/text").write_text("mine")
    (tmp_path / "sandbox").symlink_to("thesis")
    with pytest.raises(StateFolderError, match="sandbox is a link"):
        state_folder.remove(str(tmp_path / "sandbox"))
    assert (tmp_path / "thesis/text").exists()


@pytest.mark.parametrize(
    ("files", "ours"),
    [
        ({"manager-1/.warren-load": "", "manager-1/log": "", "runs/x/.warren-load": ""}, True),
        ({"pin": json.dumps({"10.0.0.1:8080": "0" * 64})}, True),
        ({"pin": json.dumps({"10.0.0.1:8080": "0" * 64}), "logs/mine": ""}, False),
        ({"network.json": '{"gateway": "10.0.0.1"}', "hosts": ""}, False),
        ({"manager-1/.warren-load": "", "thesis/data/text": ""}, False),
        ({"locks/sandbox.json.guard": "", "runs/marathon.gpx": ""}, False),
        ({"pid.json": '{"argv_sha256": "x"}', "log": ""}, False),
        ({"manager-1/pid.json": '{"argv_sha256": "x"}', "thesis.txt": ""}, False),
        ({"pid.json": '{"argv_sha256": "x"}', "thesis.txt": ""}, False),
        ({"runs/marathon.gpx": ""}, False),
        ({"logs/x": "", "data/x": ""}, False),
        ({}, False),
    ],
)
def test_names_do_not_make_a_folder_ours(tmp_path: Path, files: dict[str, str], ours: bool) -> None:
    (tmp_path / "sandbox").mkdir()
    for name, content in files.items():
        (tmp_path / "sandbox" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "sandbox" / name).write_text(content)
    assert state_folder.created_by_us(str(tmp_path / "sandbox")) is ours


@pytest.mark.parametrize("name", ["", ".", "..", "../x", "/x", "a/b", "-x", ".x", "x\n", "a b", "x" * 101, "é"])
def test_what_cannot_be_a_folders_name(name: str) -> None:
    assert state_folder.name_error("warren_load_cluster", name).startswith(f"warren_load_cluster is {name!r}, ")


@pytest.mark.parametrize("name", ["sandbox", "10.0.0.1_8080", "manager-1", "node_1.example.org", "2001:db8::1"])
def test_what_can(name: str) -> None:
    assert state_folder.name_error("warren_load_cluster", name) == ""


# --- whose a process is -----------------------------------------------------------------------------------------------

SERVE = (
    "import socket, sys, time; s = socket.create_server(('127.0.0.1', 0)); "
    "print(f'port {s.getsockname()[1]}', flush=True); time.sleep(60)"
)


def serving(folder: Path, *more: str) -> tuple[supervision.SupervisedProgram, str]:
    """A program that listens, and its address."""
    program = supervision.SupervisedProgram(
        "node", [sys.executable, "-c", SERVE, *more], f"{folder}/pid.json", f"{folder}/log", ready_pattern="^port"
    )
    supervision.start(program)
    return program, "127.0.0.1:" + (folder / "log").read_text().split()[1]


@pytest.mark.skipif(not process_table.has_proc(), reason="needs /proc")
def test_a_program_is_stopped_though_its_pid_file_is_gone(tmp_path: Path) -> None:
    program, address = serving(tmp_path / "node")
    os.unlink(program.pid_file)
    assert ports.is_in_use(address)
    assert identity.recover_record(str(tmp_path / "other/pid.json"), [address]) is None
    assert identity.running_node_names(str(tmp_path)) == ["node"]
    assert supervision.stop(program.pid_file, 10) == (True, False)
    assert not ports.is_in_use(address)


@pytest.mark.skipif(not process_table.has_proc(), reason="needs /proc")
def test_one_without_our_mark_is_known_by_its_address_and_folder(tmp_path: Path) -> None:
    """As an older version started it; and a stranger on the same port stays."""
    node = tmp_path / "node"
    with subprocess.Popen([sys.executable, "-c", SERVE, f"--data-dir={node}/data"], stdout=subprocess.PIPE) as started:
        assert started.stdout is not None
        address = "127.0.0.1:" + started.stdout.readline().split()[1].decode()
        assert supervision.stop(str(tmp_path / "other/pid.json"), 0.1, [], [address]) == (False, False)
        assert started.poll() is None
        assert supervision.stop(str(node / "pid.json"), 10, [], [address])[0] is True
        started.wait(10)


def test_a_child_that_inherits_the_mark_is_not_the_program(tmp_path: Path) -> None:
    """Containers go on when containerd's process has ended."""
    child = "import subprocess; print(subprocess.Popen(['sleep', '60']).pid, flush=True)"
    program = supervision.SupervisedProgram(
        "node",
        [sys.executable, "-c", f"{child}; import time; time.sleep(60)"],
        f"{tmp_path}/n/pid.json",
        f"{tmp_path}/n/log",
        ready_pattern=r"^\d+$",
    )
    supervision.start(program)
    pid = int((tmp_path / "n/log").read_text())
    try:
        assert supervision.stop(program.pid_file, 10) == (True, False)
        assert process_table.start_time(pid)
    finally:
        os.kill(pid, 9)


def test_a_record_of_another_boot_names_no_process(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    program, _address = serving(tmp_path / "node")
    record = identity.running_record(program.pid_file)
    assert record is not None
    assert record.boot == process_table.boot_id() != ""
    with monkeypatch.context() as later:
        later.setattr(process_table, "boot_id", lambda: "the next")
        assert identity.running_record(program.pid_file) is None
        assert identity.find(pid_file=program.pid_file)[0] is None
    supervision.stop(program.pid_file, 10)


@stranger_needed
@pytest.mark.parametrize("mode", [0o755, 0o4755], ids=["as nobody", "with root's rights"])
def test_a_mark_that_a_stranger_gives_a_process_is_not_ours(open_place: Path, mode: int) -> None:
    """Root would enter the stranger's namespaces, and run what is called /bin/sh there."""
    program = open_place / "wait"
    shutil.copy(shutil.which("sleep") or "sleep", program)
    program.chmod(mode)
    pid_file = open_place / "sandbox/manager-1/pid.json"
    marks = {
        namespaces.LABEL_VARIABLE: f"{open_place}/warren/manager-1",
        **identity.marker_environment(str(pid_file), ["wait", "60"]),
    }
    with subprocess.Popen(
        [str(program), "60"], env=marks, user=NOBODY.pw_uid, group=NOBODY.pw_gid, extra_groups=[], cwd="/"
    ) as planted:
        try:
            assert namespaces.find_holder_pids(str(open_place)) == {}
            assert identity.recover_record(str(pid_file)) is None
            assert identity.running_node_names(str(open_place / "sandbox")) == []
        finally:
            planted.kill()


@stranger_needed
def test_a_strangers_program_is_not_taken_for_warrens_and_never_run(open_place: Path) -> None:
    """Whoever calls a program of theirs like a worker had root run it, to be told its version."""
    program, ran = open_place / "warren", open_place / "ran"
    shutil.copy(shutil.which("sleep") or "sleep", program)
    # Not Popen's user=, which forks this process with all the threads that earlier tests left in it.
    as_stranger = ["setpriv", f"--reuid={NOBODY.pw_uid}", f"--regid={NOBODY.pw_gid}", "--clear-groups"]
    with subprocess.Popen([*as_stranger, program, "3600"], cwd="/") as planted:
        try:
            while process_table.command_line(planted.pid)[:1] != [str(program)]:
                assert planted.poll() is None
            pid, why = identity.find(match=f"^{open_place}/warren")
            assert pid is None
            assert "belongs to nobody, not to root or the login" in why
            program.unlink()
            for place in (program, open_place / "warren (deleted)"):
                place.write_text(f"#!/bin/sh\necho v1; touch {ran}\n")
                place.chmod(0o755)
            told, _why = host.identify_program(planted.pid)
            assert told is not None
            assert told["version"] == ""
            assert not ran.exists()
        finally:
            planted.kill()


@pytest.mark.skipif(not process_table.has_proc(), reason="needs /proc")
def test_the_address_decides_between_two_with_the_same_command_line(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    pair = [serving(tmp_path / name, f"--mark={tmp_path.name}") for name in ("one", "two")]
    try:
        for program, address in pair:
            record = identity.running_record(program.pid_file)
            assert record is not None
            assert identity.find(match=f"--mark={tmp_path.name}$", listens=address) == (record.pid, "")
        assert identity.find(match=f"--mark={tmp_path.name}$")[1].startswith("2 processes on the host match")
        monkeypatch.setattr(process_table, "is_trusted", lambda _pid: False)  # as if a user of their own ran them
        assert identity.find(match=f"--mark={tmp_path.name}$", listens=pair[0][1])[0] is not None
    finally:
        for program, _address in pair:
            supervision.stop(program.pid_file, 10)


@stranger_needed
def test_a_process_that_may_not_be_seen_is_not_said_to_be_gone(monkeypatch: pytest.MonkeyPatch) -> None:
    """With hidepid a user sees no more of another's process than that its number is taken."""
    held = lock.new_lock("c", "r", 3600, 0.0, os.getpid())
    monkeypatch.setattr(process_table, "_stat_fields", lambda _pid: None)

    def refused(_pid: int, _signal: int) -> None:
        raise PermissionError(1, "Operation not permitted")

    with monkeypatch.context() as hidden:
        hidden.setattr(os, "kill", refused)
        assert held.stale_reason(1.0) is None
    assert held.stale_reason(1.0) is not None
