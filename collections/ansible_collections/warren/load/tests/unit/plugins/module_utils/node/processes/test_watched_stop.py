# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import os
import signal
import sys

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.processes import identity, supervision, watched_stop

FRAMES = "goroutine 1 [running]:\ngithub.com/cuemby/warren/pkg/a.(*B).Stop(0x1)\n\t/src/pkg/a/b.go:39 +0x1\n"
PANIC = f"panic: close of nil channel\n\n{FRAMES}"
DUMP = f"SIGQUIT: quit\n\ngoroutine 7 [running]:\nmain.other()\n\t/src/main.go:1 +0x1\n\n{FRAMES}"
PLACE = "a.(*B).Stop (b.go:39)"
# Prints its first argument, then the second at SIGTERM, and the third at SIGQUIT. It exits after a non-empty one.
PROGRAM = """
import signal, sys, time
def on(text):
    return lambda *_: text and sys.exit(print(text, flush=True))
signal.signal(signal.SIGTERM, on(sys.argv[2]))
signal.signal(signal.SIGQUIT, on(sys.argv[3]))
print(sys.argv[1], "ready", sep="\\n", flush=True)
time.sleep(60)
"""


@pytest.fixture
def start(tmp_path):
    files = str(tmp_path / "node/pid.json"), str(tmp_path / "node/log")

    def started(at_start="", at_term="", at_quit=""):
        argv = [sys.executable, "-c", PROGRAM, at_start, at_term, at_quit]
        supervision.start(supervision.SupervisedProgram("node", argv, *files, ready_pattern="^ready"))
        return files

    yield started
    supervision.stop(files[0], 0.0)


def test_an_earlier_panic_that_the_node_survived_is_not_its_end(start):
    files = start(at_start=PANIC, at_term="bye")
    assert watched_stop.stop(*files) is None
    assert identity.running_record(files[0]) is None


def test_a_panic_is_returned_with_its_place_and_the_log(start):
    stop = watched_stop.stop(*start(at_term=PANIC))
    assert (stop.ending.how, stop.ending.stack) == ("panicked", ["panic: close of nil channel", PLACE])
    assert (stop.log_before.strip(), stop.log_after.strip()) == ("ready", PANIC.strip())


@pytest.mark.parametrize(("at_quit", "frames"), [(DUMP, [PLACE]), ("", [])])
def test_a_node_that_ignores_the_signal_is_asked_where_it_waits_and_killed(start, monkeypatch, at_quit, frames):
    monkeypatch.setattr(watched_stop, "TIMEOUT", 0.2)
    monkeypatch.setattr(watched_stop, "DUMP_SECONDS", 30.0 if at_quit else 0.1)
    files = start(at_quit=at_quit)
    ending = watched_stop.stop(*files).ending
    assert (ending.how, ending.stack[1:], identity.running_record(files[0])) == ("killed", frames, None)


@pytest.mark.parametrize(("logged", "found"), [(PANIC, True), ("", False)])
def test_a_node_that_has_already_ended_counts_only_with_a_panic(start, logged, found):
    files = start(at_start=logged)
    record = identity.running_record(files[0])
    os.kill(record.pid, signal.SIGKILL)
    assert supervision.exits_within(record, 30.0)
    stop = watched_stop.stop(*files)
    assert (stop is not None and stop.ending.seconds is None) == found
