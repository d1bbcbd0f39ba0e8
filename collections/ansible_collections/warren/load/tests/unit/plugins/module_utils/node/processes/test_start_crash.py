# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which crashes are the known panic."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.cause_key import crash_site
from ansible_collections.warren.load.plugins.module_utils.node.processes import start_crash
from ansible_collections.warren.load.tests.support.panics import (
    FOLLOWS,
    FRAME,
    HEADING,
    KNOWN,
    LEADS,
    NO_TOKEN,
    OTHER,
    PANIC,
    STEPS,
)

SAME = {
    "v1.6.0": KNOWN,
    "reworded": FOLLOWS + "[ok] router\nsecrets for one day:\n" + PANIC.replace("319", "7"),
    "older Go": KNOWN.replace("init.func1", "glob..func3"),
    "elected a moment too late": KNOWN.replace("Worker", LEADS + "Worker"),
    "elected during the panic": KNOWN.replace("panic: ", "panic: " + LEADS),
}
DIFFERENT = {
    "function": OTHER,
    "message": KNOWN.replace("invalid memory address or nil pointer dereference", "index out of range"),
    "field": KNOWN.replace("addr=0x0", "addr=0x40"),
    "goroutine": KNOWN.replace("goroutine 1 ", "goroutine 17 "),
    "helper in main": OTHER.replace("example.org/manager", "main"),
    "as the leader": FOLLOWS + STEPS + LEADS + HEADING + PANIC,
    "earlier step": FOLLOWS + STEPS + PANIC,
    "before Raft": "starting\n" + PANIC,
    "no panic": FOLLOWS + STEPS + HEADING,
}


@pytest.mark.parametrize("name", [*SAME, *DIFFERENT])
def test_only_the_missing_token_is_the_known_panic(name):
    assert start_crash.is_known_panic((SAME | DIFFERENT)[name]) == (name in SAME)


@pytest.mark.parametrize(
    ("log", "may_exit", "lost"),
    [
        (f"{FOLLOWS}{STEPS}✓ Passes:\n{PANIC}", False, True),
        (f"{FOLLOWS}{STEPS}Error: only the primary hands out passes\n{LEADS}", True, True),
        (f"{FOLLOWS}{STEPS}Error: only the primary hands out passes\n", False, False),
        (f"{FOLLOWS}{LEADS}{STEPS}Error: no worker\n", True, False),
        ("Error: no data folder\n", True, False),
        (OTHER, True, False),
    ],
)
def test_the_race_with_the_election_is_recognised_in_any_words(log, may_exit, lost):
    assert start_crash.lost_election_race(log, may_exit=may_exit) == lost


def test_a_stack_is_that_of_the_first_goroutine():
    stack = start_crash.stack(OTHER + "\ngoroutine 2 [select]:\nmain.idle()\n\t/src/idle.go:1\n")
    assert stack[1:] == [FRAME, "main.init.func1 (main.go:319)"]


BOLT = "go.etcd.io/bbolt.(*DB).Update(...)\n\t/go/pkg/mod/go.etcd.io/bbolt@v1.4.3/db.go:1\n"
STORE = "example.org/storage.Put(...)\n\t/src/store.go:2\n"
HTTP = "net/http.(*conn).serve(...)\n\t/usr/local/go/src/net/http/server.go:3\n"
VENDORED = "github.com/hashicorp/raft.run(...)\n\t/src/vendor/github.com/hashicorp/raft/fsm.go:4\n"
MAIN = "main.main()\n\t/src/main.go:5\n"


@pytest.mark.parametrize(
    ("frames", "shown"),
    [
        (STORE + HTTP + VENDORED + MAIN, ["storage.Put"]),
        (BOLT + STORE + BOLT + STORE + BOLT, ["bbolt.(*DB).Update", "storage.Put", "storage.Put"]),
        (BOLT + VENDORED, ["bbolt.(*DB).Update", "raft.run"]),
        (BOLT + MAIN, ["bbolt.(*DB).Update", "main.main"]),
    ],
)
def test_a_stack_omits_the_libraries_that_only_called_warren(frames, shown):
    stack = start_crash.stack(f"panic: nil\n\ngoroutine 1 [running]:\n{frames}")
    assert [frame.rpartition(" ")[0] for frame in stack[1:]] == shown


@pytest.mark.parametrize(
    ("error", "is_known"),
    [
        (NO_TOKEN, True),
        ("cannot create the join token: node is not leader", True),
        ("failed to generate worker token for embedded worker: invalid role", False),
        ("failed to register hybrid mode: not the leader", False),
        ("failed to start embedded worker: failed to request certificate: invalid token", False),
    ],
)
def test_a_hybrid_node_s_exit_is_known_only_if_it_was_refused_a_token_as_a_follower(error, is_known):
    log = f"{FOLLOWS}{STEPS}Error: {error}\nUsage:\n  warren cluster init [flags]\n\n{LEADS}Error: {error}\n"
    assert start_crash.is_known_exit(log) == is_known


@pytest.mark.parametrize("depth", [1, 20])
def test_the_site_of_a_crash_is_warrens_own_frame_however_deep_the_libraries_are(depth):
    library = "time.NewTicker(0x0)\n\t/usr/local/go/src/time/tick.go:38 +0x1\n"
    vendored = "go.etcd.io/bbolt.(*Tx).Commit(0x0)\n\t/go/pkg/mod/go.etcd.io/bbolt@v1.4.3/tx.go:9 +0x1\n"
    own = "github.com/cuemby/warren/pkg/scheduler.run(0x0)\n\t/src/pkg/scheduler/scheduler.go:50 +0x1\n"
    stack = start_crash.stack(f"panic: no\n\ngoroutine 7 [running]:\n{library}{vendored * depth}{own}")
    assert stack[1:3] == ["time.NewTicker (time/tick.go:38)", "bbolt.(*Tx).Commit (bbolt@v1.4.3/tx.go:9)"]
    assert crash_site(stack) == "scheduler.run (scheduler.go:50)"
