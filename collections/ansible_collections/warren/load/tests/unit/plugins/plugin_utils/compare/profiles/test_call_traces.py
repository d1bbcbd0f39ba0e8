# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which function a trace of the slower RPCs names."""

import json
from collections import Counter

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.side_by_side import trace
from ansible_collections.warren.load.plugins.plugin_utils.compare import sizes
from ansible_collections.warren.load.plugins.plugin_utils.compare.changes import FASTER, SLOWER, Change
from ansible_collections.warren.load.plugins.plugin_utils.compare.profiles.call_traces import trace_gains
from ansible_collections.warren.load.plugins.plugin_utils.compare.sets import RunSet
from ansible_collections.warren.load.plugins.plugin_utils.measure.measures import Measure

WARREN = "github.com/cuemby/warren/"
GRPC = f"{WARREN}api/proto._WarrenAPI_CreateService_Handler /src/warren_grpc.pb.go:900"
CREATE = f"{WARREN}pkg/api.(*Server).CreateService /src/server.go"
COMMIT = f"github.com/hashicorp/raft.(*deferError).Error /raft/future.go:123\n{CREATE}:350\n{GRPC}"
SLEEP = f"time.Sleep /go/time.go:300\n{CREATE}:301\n{GRPC}"
AUDIT = f"encoding/json.Marshal /go/encode.go:160\n{WARREN}pkg/api.AuditInterceptor.func1 /src/audit.go:20\n{GRPC}"
LOCK = f"sync.(*RWMutex).RLock /go/rwmutex.go:72\n{CREATE}:207\n{GRPC}"
NAP = f"time.Sleep /go/time.go:300\n{WARREN}pkg/scheduler.(*Scheduler).schedule /src/scheduler.go:94"
OTHER_RPC = f"time.Sleep /go/time.go:300\n{WARREN}pkg/api.(*Server).Heartbeat /src/server.go:9"
SCHEDULER_COMMIT = COMMIT.partition("\n")[0] + f"\n{WARREN}pkg/scheduler.(*Scheduler).schedule /src/scheduler.go:99"


def applying(line, function=""):
    """Return a stack of the state machine, which has called a function of the store from a line of its own."""
    store = f"{WARREN}pkg/storage.(*BoltStore).{function} /src/boltdb.go:7\n" if function else ""
    return (
        f"time.Sleep /go/time.go:300\n{store}{WARREN}pkg/manager.(*WarrenFSM).Apply /src/fsm.go:{line}\n"
        "github.com/hashicorp/raft.(*Raft).runFSM.func1 /raft/fsm.go:101"
    )


@pytest.fixture
def sentences(tmp_path):
    """Compare two traces of 1000 calls. A goroutine in one dump stands for 0.02 ms per call."""

    def compare(base, new, slowdown=1.0, statistic="p50", longest=None, applied=None):
        for side, stacks in (("base", base), ("new", new)):
            (tmp_path / side).mkdir()
            content = {"calls": 1000, "cpu": "", "seconds_per_dump": 0.02, "stacks": stacks, "applied": applied or {}}
            content |= {"longest": longest} if longest and side == "new" else {}
            (tmp_path / side / "trace-churn.json").write_text(json.dumps(content))
        measure = Measure(f"create-{statistic}", "Create", "ms", tail=statistic != "p50", rpc="CreateService")
        change = Change(measure, [3], [3 + slowdown], SLOWER if slowdown > 0 else FASTER, 5)
        return [gain.sentence for gain in trace_gains(tmp_path, [change])]

    return compare


def test_a_call_that_only_waits_is_named_with_its_line(sentences):
    assert sentences({COMMIT: 150}, {COMMIT: 150, SLEEP: 50}) == [
        "api.(*Server).CreateService takes 1 ms longer per call, in time.Sleep (pkg/api/server.go:301)."
    ]


def test_a_wait_that_is_gone_is_named_without_the_line_of_the_base(sentences):
    assert sentences({COMMIT: 150, SLEEP: 50}, {COMMIT: 150}, -1) == [
        "api.(*Server).CreateService takes 1 ms less per call, in time.Sleep."
    ]


def test_an_interceptor_is_named(sentences):
    (sentence,) = sentences({COMMIT: 150}, {COMMIT: 150, AUDIT: 50})
    assert sentence.startswith("api.AuditInterceptor takes 1 ms longer per call, in json.Marshal")


@pytest.mark.parametrize(
    ("new", "slowdown"),
    [({COMMIT: 190}, 1), ({COMMIT: 150, SLEEP: 50}, 4), ({COMMIT: 150, SLEEP: 50}, 0.35)],
    ids=["may be chance", "explains a quarter", "three times the loss"],
)
def test_nothing_is_guessed(sentences, new, slowdown):
    assert sentences({COMMIT: 150}, new, slowdown) == []


@pytest.mark.parametrize("stack", [NAP, OTHER_RPC], ids=["background", "another RPC"])
def test_a_goroutine_for_which_the_call_does_not_wait_is_not_named(sentences, stack):
    assert sentences({COMMIT: 150}, {COMMIT: 150, stack: 400}) == []


@pytest.mark.parametrize(
    ("function", "name"), [("", "manager.(*WarrenFSM).Apply"), ("Save", "storage.(*BoltStore).Save")]
)
def test_the_state_machines_work_on_the_write_is_named_rather_than_the_wait_for_it(sentences, function, name):
    own = applying(50, function)
    (sentence,) = sentences({COMMIT: 150}, {COMMIT: 230, own: 50}, applied={"CreateService": {own: 3}})
    assert sentence.startswith(f"{name} takes 1 ms longer per call, in time.Sleep")


@pytest.mark.parametrize("writer", ["", "DeleteService", None], ids=["background", "another RPC", "unknown"])
def test_the_state_machines_work_for_others_is_not_named(sentences, writer):
    other = applying(60, "CreateContainer")
    applied = {"CreateService": {applying(50, "CreateService"): 40}} | ({} if writer is None else {writer: {other: 9}})
    assert sentences({COMMIT: 150}, {COMMIT: 150, other: 50}, applied=applied) == []


def test_work_that_others_cause_too_counts_by_the_share_of_the_rpc(sentences):
    shared = applying(60, "UpdateContainer")
    applied = {"CreateService": {shared: 10}, "Heartbeat": {shared: 30}}
    (sentence,) = sentences({COMMIT: 150}, {COMMIT: 150, shared: 200}, applied=applied)
    assert sentence.startswith("storage.(*BoltStore).UpdateContainer takes 1 ms longer per call")


def test_a_call_that_queues_behind_other_writes_is_named_for_its_wait(sentences):
    other = applying(60, "CreateContainer")
    (sentence,) = sentences({COMMIT: 150}, {COMMIT: 230, other: 80}, applied={"": {other: 9}})
    assert sentence.startswith("api.(*Server).CreateService takes 1.6 ms longer per call, in raft.(*deferError).Error")


@pytest.mark.parametrize(
    ("stacks", "writer"),
    [([COMMIT, NAP], "CreateService"), ([SCHEDULER_COMMIT, SLEEP], ""), ([], ""), ([COMMIT, SCHEDULER_COMMIT], None)],
)
def test_a_write_belongs_to_the_only_one_that_waits_for_raft(stacks, writer):
    assert trace._sole_writer(Counter(stacks)) == writer


@pytest.mark.parametrize(("slowdown", "named"), [(150, True), (1500, False)])
def test_a_wait_for_a_lock_explains_a_tail_only_if_it_is_long_enough(sentences, slowdown, named):
    found = sentences({COMMIT: 150}, {COMMIT: 150, LOCK: 50}, slowdown, "p99")
    assert any("in sync.(*RWMutex).RLock (pkg/api/server.go:207)" in sentence for sentence in found) == named


def test_a_rare_stall_explains_a_tail_by_its_length(sentences):
    assert sentences({COMMIT: 150}, {COMMIT: 150, LOCK: 50}, 700, "p99", {LOCK: 31}) == [
        "api.(*Server).CreateService takes 1 ms longer per call, in sync.(*RWMutex).RLock (pkg/api/server.go:207). "
        "One call waited there for 600 ms."
    ]


@pytest.mark.parametrize(("statistic", "dumps"), [("p99", 2), ("p50", 31)], ids=["short waits", "a median"])
def test_the_longest_wait_explains_nothing_else(sentences, statistic, dumps):
    assert sentences({COMMIT: 150}, {COMMIT: 150, LOCK: 50}, 700, statistic, {LOCK: dumps}) == []


def test_the_longest_wait_is_that_of_one_call():
    assert trace._longest(Counter({(1, LOCK): 2, (2, LOCK): 9, (3, LOCK): 1, (3, COMMIT): 1})) == {LOCK: 9, COMMIT: 1}


def test_a_missing_trace_names_nothing(tmp_path):
    assert trace_gains(tmp_path, [Change(Measure("a", "A", "ms"), [3], [4], SLOWER, 5)]) == []


def test_a_dump_is_counted_by_stack():
    dump = b"goroutine profile: total 3\n2 @ 0x1 0x2\n#\t0x1\ttime.Sleep+0xf4\t\t/go/time.go:300\n"
    dump += b"#\t0x2\tmain.run+0x1\t/src/main.go:7\n\n1 @ 0x3\n# labels: {}\n#\t0x3\tmain.main+0x2\t/src/main.go:3\n"
    assert trace._stacks(dump) == {
        "time.Sleep /go/time.go:300\nmain.run /src/main.go:7": 2,
        "main.main /src/main.go:3": 1,
    }


def test_without_a_change_no_trace_is_read(tmp_path):
    assert trace_gains(tmp_path, []) == []


def test_the_loss_of_a_size_is_explained_by_its_trace(sentences, tmp_path):
    expected = sentences({COMMIT: 150}, {COMMIT: 150, SLEEP: 50})
    rounds = sizes.SizeRounds("large", "1000 services", RunSet(), RunSet(), RunSet(), tmp_path, True)
    change = Change(Measure("create-p50", "Create p50", "ms", rpc="CreateService"), [3], [4], SLOWER, 5)
    assert [gain.sentence for gain in sizes._gains(rounds, [change])] == expected


def test_a_goroutine_in_a_traced_call_is_never_idle():
    assert trace._serves(LOCK, ["CreateService"])
    assert not trace._serves(LOCK, ["Heartbeat"])
    assert not trace._serves(NAP, ["CreateService"])
    assert trace._serves(applying(50), ["Heartbeat"])
