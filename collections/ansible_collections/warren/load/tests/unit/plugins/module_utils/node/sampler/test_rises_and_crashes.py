# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resources that keep rising, the stack of a crash, and the processes of a task that timed out."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.calls import kill_step_call
from ansible_collections.warren.load.plugins.module_utils.node.sampler import growth_rates
from ansible_collections.warren.load.plugins.module_utils.node.sampler.log_lines import LevelCounts
from ansible_collections.warren.load.plugins.module_utils.node.sampler.series_files import ProcessSeries
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table

SECONDS = range(80)


def risen(goroutines=lambda _second: 37, files=lambda _second: 12, memory=lambda _second: 30):
    sizes = [memory(second) << 20 for second in SECONDS]
    series = ProcessSeries(
        times=[float(second) for second in SECONDS],
        identities=[(1, "a")] * len(SECONDS),
        rss=sizes,
        private=sizes,
        open_files=[files(second) for second in SECONDS],
    )
    return growth_rates.find_rising(series, [goroutines(second) for second in SECONDS], (10.0, 70.0))


def test_a_steady_manager_has_no_rise():
    assert risen() == {}
    assert risen(goroutines=lambda second: 237 if second > 76 else 37) == {}
    assert risen(memory=lambda second: 30 + 2 * (second % 12)) == {}
    assert risen(memory=lambda second: 130 if second > 20 else 30) == {}
    assert risen(memory=lambda second: 60 + second if second < 75 else 17) == {}


def test_what_grows_with_the_calls_is_a_rise():
    assert risen(goroutines=lambda second: 37 + 14 * second) == {"goroutines": {"first": 37, "last": 1143}}
    assert risen(files=lambda second: 12 + min(second, 50)) == {"open_files": {"first": 12, "last": 62}}
    assert risen(memory=lambda second: 30 + second) == {"memory": {"first": 40, "last": 100}}


PANIC = b"""12:00:01 INF started
panic: assignment to entry in nil map

goroutine 1432 [running]:
runtime.mapassign_faststr(0x1, 0x2)
\t/usr/lib/go/src/runtime/map_faststr.go:205 +0x3a
example.org/warren/pkg/api.(*Server).ListServices(0xc0001, {0x1, 0x2}, 0x0?)
\t/src/pkg/api/server.go:512 +0x1d4
example.org/warren/api/proto.handler.func1({0x1, 0x2})
\t/src/api/proto/warren_grpc.pb.go:880 +0xcb
created by google.golang.org/grpc.(*Server).serveStreams.func2 in goroutine 90
\t/go/grpc/server.go:1072 +0x11d

goroutine 1 [select]:
main.main()
\t/src/cmd/main.go:10 +0x1
"""


def test_a_log_gives_the_top_of_the_crashing_stack():
    counts = LevelCounts()
    for line in PANIC.split(b"\n"):
        counts.add(line)
    assert counts.row()["crash"] == [
        "panic: assignment to entry in nil map",
        "api.(*Server).ListServices (server.go:512)",
        "proto.handler.func1 (warren_grpc.pb.go:880)",
    ]


@pytest.mark.skipif(not process_table.has_proc(), reason="needs /proc")
def test_only_the_young_processes_of_the_step_are_killed():
    def start(step):
        environment = os.environ | {kill_step_call.VARIABLE: step}
        argv = [sys.executable, "-S", "-c", "print(flush=True); input()"]
        process = subprocess.Popen(argv, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        process.stdout.readline()
        return process

    step = f"test-{os.getpid()}/own"
    with start(step) as own, start(step + "-other") as other:
        assert kill_step_call.kill(step, -1) == 0
        assert kill_step_call.kill(step, 600) == 1
        assert own.wait(10) == -9
        assert other.poll() is None
        other.kill()
