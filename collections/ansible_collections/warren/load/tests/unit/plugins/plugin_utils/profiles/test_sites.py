# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A whole run in process: what each error stops, and what still happens after it."""

from __future__ import annotations

import gzip
import io
import os
import tarfile

import pytest

from ansible_collections.warren.load.plugins.module_utils.records.measurements.profiles import Capture
from ansible_collections.warren.load.plugins.plugin_utils.profiles import captured, sites
from ansible_collections.warren.load.plugins.plugin_utils.profiles.pprof.profile import (
    Frame,
    Location,
    Profile,
    Sample,
    ValueType,
    totals,
)
from ansible_collections.warren.load.plugins.plugin_utils.profiles.profile_views import Question, answer
from ansible_collections.warren.load.tests.unit.fixtures.pprof import made

MB = 1 << 20
PKG = "example.org/team/warren/pkg/"
HANDLER = "example.org/team/warren/api/proto._WarrenAPI_ListServices_Handler"
LIST = (f"{PKG}api.(*Server).List", HANDLER, "google.golang.org/grpc.(*Server).handleStream")
PARKED = "runtime.gopark"
LOCKED = (PARKED, "sync.(*Mutex).Lock", *LIST)
TICKING = (PARKED, f"{PKG}scheduler.(*Scheduler).run")
HOLDING = (PARKED, "time.Sleep", f"{PKG}scheduler.(*Scheduler).pass", f"{PKG}scheduler.(*Scheduler).run")


def stack(functions):
    return tuple(
        Location(0, None, "", (Frame(name, "/src/file.go", 10 + depth, 1),)) for depth, name in enumerate(functions)
    )


def profile(types, samples, duration=0):
    found = tuple(Sample(stack(functions), values, ()) for functions, values in samples)
    return Profile(types, "", found, types[-1], 1, 0, duration, "", "", totals(found, len(types)))


def dump(*stacks):
    return profile((ValueType("goroutine", "count"),), [(functions, (1,)) for functions in stacks])


def cpu(counts):
    types = (ValueType("samples", "count"), ValueType("cpu", "nanoseconds"))
    return profile(types, [(functions, (count, count * 10**7)) for functions, count in counts.items()], 2 * 10**9)


def heap(sizes):
    return made.heap(Sample(stack(functions), (1, size, 1, size), ()) for functions, size in sizes.items())


def test_cpu_time_belongs_to_the_innermost_warren_function():
    scan = (f"{PKG}storage.(*Store).Scan.func1", f"{PKG}storage.(*Store).Scan", *LIST)
    counts = {("encoding/json.Unmarshal", *scan): 100, ("runtime.mallocgc", *scan): 50, LIST: 10, ("runtime.gc",): 40}
    assert sites.cpu_sites(cpu(counts)) == [
        {
            "kind": "cpu",
            "function": "storage.(*Store).Scan",
            "frames": ["storage.(*Store).Scan (file.go:11)", "api.(*Server).List (file.go:13)"],
            "share": 75.0,
            "total": 1.0,
        }
    ]


def test_too_few_cpu_samples_name_nothing():
    assert sites.cpu_sites(cpu({LIST: sites.MIN_CPU_SAMPLES - 1})) == []


def test_the_heap_s_largest_owner_is_named():
    (site,) = sites.heap_sites(heap({("bytes.Repeat", *LIST): 90 * MB, TICKING: 10 * MB}))
    assert (site["function"], site["share"], site["total"]) == ("api.(*Server).List", 90.0, 100.0)


def test_only_many_goroutines_are_a_leak():
    assert sites.goroutine_leak_sites(dump(*[TICKING] * 5)) == []
    assert [site["share"] for site in sites.goroutine_leak_sites(dump(*[TICKING] * 30, *[LIST] * 10))] == [75.0]
    assert [site["share"] for site in sites.goroutine_leak_sites(dump(*[TICKING] * 20, *[(PARKED,)] * 380))] == [5.0]


@pytest.mark.parametrize(
    ("inside", "state"),
    [
        ((PARKED, "time.Sleep"), "sleeping"),
        ((PARKED, "internal/sync.(*Mutex).Lock"), "lock"),
        ((PARKED, "sync.(*RWMutex).RLock"), "lock"),
        (("syscall.Syscall", "syscall.Fdatasync"), "disk"),
        ((PARKED, "github.com/hashicorp/raft.(*deferError).Error"), "raft"),
        ((PARKED, "runtime.selectgo"), "blocked"),
        (("encoding/json.Unmarshal",), "running"),
    ],
)
def test_what_calls_in_progress_wait_for(inside, state):
    site = next(sites.goroutine_dump_sites([dump((*inside, *LIST))] * 3))
    assert (site["kind"], site["rpc"], site["state"], site["share"]) == ("calls", "ListServices", state, 100.0)


def test_the_holder_of_a_lock_is_there_only_while_others_wait():
    idle = (PARKED, f"{PKG}metrics.collect")
    site = next(
        sites.goroutine_dump_sites(
            [dump(TICKING, idle), dump(LOCKED, HOLDING, idle), dump(LOCKED, LOCKED, HOLDING, idle)]
        )
    )
    assert site["holder"]["frames"][0] == "scheduler.(*Scheduler).pass (file.go:12)"
    assert (site["holder"]["state"], site["dump"]) == ("sleeping", 2)


def test_an_idle_goroutine_is_not_taken_for_the_holder():
    assert "holder" not in next(sites.goroutine_dump_sites([dump(LOCKED, TICKING)] * 3))


def archive(folder, members):
    with tarfile.open(folder / "captures.tar", "w") as packed:
        for name, content in members.items():
            info = tarfile.TarInfo(name)
            info.size = len(content)
            packed.addfile(info, io.BytesIO(content))
    return folder / "captures.tar"


def test_only_the_profiles_that_show_a_site_are_kept(tmp_path):
    content = made.encoded(heap({LIST: MB}))
    members = {
        "captures/manager-1/memory+calls-1/heap.pb.gz": content,
        "captures/manager-1/memory+calls-1/cpu.pb.gz": made.encoded(cpu({LIST: 1})),
        "captures/manager-2/calls-1/cpu.pb.gz": gzip.compress(b"\xff" * 20),
        "captures/../calls-1/heap.pb.gz": content,
    }
    (row,), (error,) = captured.analyze(archive(tmp_path, members), tmp_path / "profiles")
    (kept,) = (tmp_path / "profiles").iterdir()
    assert (kept.name, kept.read_bytes()) == ("manager-1-memory-calls-1-heap.pb.gz", content)
    assert (row["process"], row["families"]) == ("manager-1", ["memory", "calls"])
    assert error.startswith("A cpu profile of manager-2 cannot be read.")


def test_a_damaged_archive_is_an_os_error(tmp_path):
    (tmp_path / "captures.tar").write_bytes(b"not an archive")
    with pytest.raises(OSError, match="damaged"):
        captured.analyze(tmp_path / "captures.tar", tmp_path)


@pytest.mark.parametrize(("inside", "named"), [((PARKED, "time.Sleep"), True), (("syscall.Fdatasync",), False)])
def test_a_slow_state_machine_is_named_unless_it_syncs(inside, named):
    committing = (PARKED, "github.com/hashicorp/raft.(*deferError).Error", *LIST)
    applying = (*inside, f"{PKG}manager.(*FSM).Apply", "github.com/hashicorp/raft.(*Raft).runFSM")
    site = next(sites.goroutine_dump_sites([dump(committing, applying)] * 3))
    assert site.get("holder", {}).get("frames") == (["manager.(*FSM).Apply (file.go:12)"] if named else None)


def test_the_holder_of_a_channel_is_named():
    waiting = (PARKED, "runtime.chansend", *LIST)
    site = next(sites.goroutine_dump_sites([dump(TICKING), *[dump(waiting, HOLDING)] * 3]))
    assert site["holder"]["frames"][0].startswith("scheduler.(*Scheduler).pass")


def test_a_worker_s_active_goroutines_have_a_site():
    starting, idle = (PARKED, "time.Sleep", f"{PKG}worker.(*Worker).start"), (PARKED, f"{PKG}worker.(*Worker).monitor")
    (site,) = sites.goroutine_dump_sites([dump(starting, idle, idle)] * 3)
    assert (site["kind"], site["function"], site["share"]) == ("worker", "worker.(*Worker).start", 100.0)


def test_the_stacks_of_one_function_are_shown(tmp_path):
    (tmp_path / "dump.pb.gz").write_bytes(made.encoded(dump(TICKING, TICKING, LOCKED)))
    _lines, (row,) = answer(Question(str(tmp_path / "dump.pb.gz"), "stacks", "List"))
    assert row["stack"][1]["function"] == "sync.(*Mutex).Lock"


def test_under_sudo_the_caller_can_read_the_profiles(tmp_path, monkeypatch):
    owners = {}
    monkeypatch.setenv("SUDO_UID", "1234")
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(os, "chown", lambda path, uid, *_group, **_options: owners.update({path.name: uid}))
    members = {"captures/m/memory-1/heap.pb.gz": made.encoded(heap({LIST: MB}))}
    captured.analyze(archive(tmp_path, members), tmp_path / "profiles")
    assert owners == {"profiles": 1234, "m-memory-1-heap.pb.gz": 1234}


@pytest.mark.parametrize(("asleep", "state", "share"), [(4, "sleeping", 20.0), (2, "blocked", 90.0)])
def test_a_scheduler_that_is_mostly_idle_does_not_hide_a_stall(asleep, state, share):
    (site,) = sites.goroutine_dump_sites([dump(HOLDING)] * asleep + [dump(TICKING)] * (20 - asleep))
    assert (site["state"], site["share"]) == (state, share)


@pytest.mark.parametrize(("free", "named"), [(2, False), (3, True)])
def test_a_blocked_goroutine_is_the_holder_only_if_several_dumps_lack_it(free, named):
    blocked = (PARKED, "runtime.selectgo", f"{PKG}manager.(*Manager).Apply")
    site = next(sites.goroutine_dump_sites([dump(LOCKED, LOCKED, LOCKED, blocked), *[dump(TICKING)] * free]))
    assert ("holder" in site) == named


def test_a_lock_that_is_always_contended_blames_no_other_function():
    assert "holder" not in next(sites.goroutine_dump_sites([dump(LOCKED, LOCKED, HOLDING)] * 8))


def test_a_call_that_got_past_a_contended_lock_holds_it():
    inside = (PARKED, "time.Sleep", f"{PKG}storage.scan", *LIST)
    site = next(sites.goroutine_dump_sites([dump(LOCKED, LOCKED, LOCKED, inside, HOLDING)] * 8))
    assert site["holder"]["frames"][0].startswith("storage.scan")


@pytest.mark.parametrize(("began", "named"), [(990.0, True), (900.0, False)])
def test_the_user_s_profile_stands_in_for_one_that_it_prevented(tmp_path, began, named):
    rows, _errors = captured.analyze(archive(tmp_path, {"captures/manager-1/calls-1/busy": b"1000.5"}), tmp_path)
    (tmp_path / "cpu.pb.gz").write_bytes(
        gzip.compress(gzip.decompress(made.encoded(cpu({LIST: 150}))) + made.field(10, 2 * 10**9))
    )
    own = Capture(process="manager-1", profile="cpu", file="cpu.pb.gz", began=began, seconds=30.0)
    found, errors = captured.with_shared_profiles(rows, [own], tmp_path)
    expected = [("api.(*Server).List", ["calls"])] if named else []
    assert [(site["function"], site["families"]) for site in found] == expected
    assert bool(errors) != named


def test_the_share_of_dumps_with_a_sync_is_a_site_without_a_function():
    dumps = [*(dump(("syscall.Fdatasync", "main.main")) for _number in range(3)), dump((PARKED, "main.main"))]
    contents = [made.encoded(each) for each in dumps]
    assert [site for site, _content in captured._sites("calls", "goroutine", contents)] == [
        {"kind": "disk", "function": "", "frames": [], "share": 75.0, "total": 4}
    ]
