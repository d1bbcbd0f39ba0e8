# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which function a trace of the slower RPCs names."""

import json

import pytest

from ansible_collections.warren.load.plugins.module_utils.paired import trace
from ansible_collections.warren.load.plugins.plugin_utils.comparing import sizes
from ansible_collections.warren.load.plugins.plugin_utils.comparing.call_traces import trace_gains
from ansible_collections.warren.load.plugins.plugin_utils.comparing.changes import FASTER, SLOWER, Change
from ansible_collections.warren.load.plugins.plugin_utils.comparing.sets import RunSet
from ansible_collections.warren.load.plugins.plugin_utils.results.measures import Measure

WARREN = "github.com/cuemby/warren/"
GRPC = f"{WARREN}api/proto._WarrenAPI_CreateService_Handler /src/warren_grpc.pb.go:900"
CREATE = f"{WARREN}pkg/api.(*Server).CreateService /src/server.go"
COMMIT = f"github.com/hashicorp/raft.(*deferError).Error /raft/future.go:123\n{CREATE}:350\n{GRPC}"
SLEEP = f"time.Sleep /go/time.go:300\n{CREATE}:301\n{GRPC}"
AUDIT = f"encoding/json.Marshal /go/encode.go:160\n{WARREN}pkg/api.AuditInterceptor.func1 /src/audit.go:20\n{GRPC}"


@pytest.fixture
def sentences(tmp_path):
    """Compare two traces of 1000 calls. A goroutine in one dump stands for 0.02 ms per call."""

    def compare(base, new, slowdown=1.0):
        for side, stacks in (("base", base), ("new", new)):
            (tmp_path / side).mkdir()
            content = {"calls": 1000, "cpu": "", "seconds_per_dump": 0.02, "stacks": stacks}
            (tmp_path / side / "trace.json").write_text(json.dumps(content))
        measure = Measure("create-p50", "Create p50", "ms", rpc="CreateService")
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
    [({COMMIT: 190}, 1), ({COMMIT: 150, SLEEP: 50}, 4)],
    ids=["may be chance", "explains a quarter"],
)
def test_nothing_is_guessed(sentences, new, slowdown):
    assert sentences({COMMIT: 150}, new, slowdown) == []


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
    assert [gain.sentence for gain in sizes._gains(rounds, change)] == expected
