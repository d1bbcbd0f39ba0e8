# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every error message of Warren's API, and what a client may conclude from each."""

from __future__ import annotations

import types

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import errors

TEXTS = [
    ("not the leader, current leader is at: 10.0.0.2:7946", errors.NotLeader),
    ("not leader, forward to leader", errors.NotLeader),
    ("failed to update node: failed to apply command: node is not the leader", errors.NotLeader),
    ("no leader elected yet", errors.NoLeader),
    (
        "failed to create service: failed to apply command: leadership lost while committing log",
        errors.OutcomeUnknown,
    ),
    ("failed to create service: failed to apply command: timed out enqueuing operation", errors.OutcomeUnknown),
    ("failed to create service: failed to apply command: raft is already shutdown", errors.OutcomeUnknown),
    ("service not found: service not found: web", errors.NotFound),
    ("task not found: task not found: 1", errors.NotFound),
    ("failed to get secret: secret not found: s", errors.NotFound),
    ("invalid token: token expired", errors.InvalidToken),
    ("invalid join token: invalid token", errors.InvalidToken),
    ("WatchContainers not yet implemented", errors.Unimplemented),
    ("either id or name must be specified", errors.Rejected),
    ("ingress web already exists", errors.Rejected),
]


@pytest.mark.parametrize(("text", "kind"), TEXTS)
def test_warrens_texts(text: str, kind: type[errors.WarrenError]) -> None:
    error = errors.classify("UNKNOWN", text, "CreateService")
    assert error.__class__ is kind
    assert text in str(error)
    assert errors.outcome_is_unknown(error) is (kind is errors.OutcomeUnknown)


def test_a_follower_names_the_leaders_raft_address() -> None:
    error = errors.classify("UNKNOWN", "not the leader, current leader is at: 10.0.0.2:7946")
    assert isinstance(error, errors.NotLeader)
    assert error.raft_address == "10.0.0.2:7946"


@pytest.mark.parametrize(
    ("code", "text", "kind", "unknown"),
    [
        (
            "UNAVAILABLE",
            "failed to connect to all addresses; last error: Connection refused",
            errors.Unreachable,
            False,
        ),
        ("UNAVAILABLE", "Socket closed", errors.Unreachable, True),
        ("UNAVAILABLE", "recvmsg:Connection reset by peer", errors.Unreachable, True),
        ("DEADLINE_EXCEEDED", "Deadline Exceeded", errors.DeadlineExceeded, True),
        ("CANCELLED", "Locally cancelled by application!", errors.OutcomeUnknown, True),
        ("RESOURCE_EXHAUSTED", "trying to send message larger than max", errors.ReplyTooLarge, False),
        ("UNIMPLEMENTED", "unknown method ListContainers", errors.Unimplemented, False),
        ("PERMISSION_DENIED", "write operations not allowed on Unix socket", errors.PermissionDenied, False),
        ("INTERNAL", "Received RST_STREAM with error code 2", errors.OutcomeUnknown, True),
        ("UNKNOWN", "Stream removed", errors.OutcomeUnknown, True),
        ("FAILED_PRECONDITION", "anything", errors.Rejected, False),
    ],
)
def test_codes(code: str, text: str, kind: type[errors.WarrenError], unknown: bool) -> None:
    error = errors.classify(code, text)
    assert error.__class__ is kind
    assert errors.outcome_is_unknown(error) is unknown


@pytest.mark.parametrize(
    ("target", "address"), [("ipv4:10.0.0.1:80", "10.0.0.1:80"), ("ipv6:%5B::1%5D:80", "[::1]:80")]
)
def test_a_refused_connection_has_a_short_message(target, address):
    last = f"UNKNOWN: {target}: Failed to connect to remote host: Connection refused"
    error = errors.classify("UNAVAILABLE", f"failed to connect to all addresses; last error: {last}")
    assert (error.details, error.sent, error.refused) == (f"connection refused by {address}", False, True)


@pytest.mark.parametrize("code", ["FAILED_PRECONDITION", "UNAVAILABLE", "INTERNAL", "ABORTED"])
@pytest.mark.parametrize(("text", "kind"), TEXTS[:7])
def test_texts_about_the_leadership_keep_their_meaning_under_any_code(code, text, kind):
    error = errors.classify(code, text, "CreateService")
    assert (error.__class__, error.code) == (kind, code)
    assert not errors.is_handler_error(error)


@pytest.mark.parametrize(
    ("code", "text", "method", "kind"),
    [
        ("NOT_FOUND", "nothing here", "GetService", errors.NotFound),
        ("INTERNAL", "failed to get secret: secret not found: s", "GetSecretByName", errors.NotFound),
        ("UNAUTHENTICATED", "credential rejected", "RequestCertificate", errors.InvalidToken),
        ("PERMISSION_DENIED", "wrong role", "JoinCluster", errors.InvalidToken),
        ("UNAUTHENTICATED", "client certificate not found", "DeleteService", errors.Rejected),
        ("FAILED_PRECONDITION", "only the Leader takes writes", "Heartbeat", errors.NotLeader),
        ("FAILED_PRECONDITION", "cannot roll back", "RollbackService", errors.Rejected),
        ("UNAVAILABLE", "this manager is a follower", "Heartbeat", errors.NotLeader),
        ("UNAVAILABLE", "election in progress", "Heartbeat", errors.NoLeader),
        ("ABORTED", "deposed", "CreateService", errors.OutcomeUnknown),
    ],
)
def test_proper_codes(code, text, method, kind):
    assert errors.classify(code, text, method).__class__ is kind


def test_a_follower_that_cannot_reach_the_leader_has_not_refused_our_connection():
    error = errors.classify("UNAVAILABLE", "cannot relay: dial tcp 10.0.0.1:8080: connect: connection refused")
    assert (error.sent, error.refused) == (True, False)


FORWARDED = "failed to forward to leader: rpc error: code ="


@pytest.mark.parametrize(
    ("code", "text", "kind"),
    [
        ("UNKNOWN", f"{FORWARDED} Unavailable desc = error reading from server: EOF", errors.OutcomeUnknown),
        ("UNKNOWN", f"{FORWARDED} DeadlineExceeded desc = too late", errors.OutcomeUnknown),
        ("UNKNOWN", "cannot relay: dial tcp 10.0.0.1:8080: connect: connection refused", errors.OutcomeUnknown),
        ("UNKNOWN", "leader's API address is not known yet", errors.OutcomeUnknown),
        ("FAILED_PRECONDITION", "lost leadership during commit", errors.OutcomeUnknown),
        ("FAILED_PRECONDITION", "not the leader, and forwarding failed: EOF", errors.OutcomeUnknown),
        ("UNKNOWN", f"{FORWARDED} NotFound desc = nothing here", errors.NotFound),
        ("UNKNOWN", f"{FORWARDED} Unknown desc = name is required", errors.Rejected),
        ("UNKNOWN", "failed to forward: service not found: x", errors.NotFound),
        ("UNKNOWN", "ingress leader-board already exists", errors.Rejected),
    ],
)
def test_a_forwarded_write_is_of_unknown_outcome_unless_the_leader_answered(code, text, kind):
    assert errors.classify(code, text, "CreateService").__class__ is kind


@pytest.mark.parametrize(
    ("code", "text", "gone"),
    [
        ("UNKNOWN", "failed to stop containers: container not found: x", False),
        ("INTERNAL", "failed to delete service: node not found", False),
        ("UNKNOWN", "service not found: x", True),
        ("NOT_FOUND", "nothing here", True),
        ("UNKNOWN", f"{FORWARDED} NotFound desc = nothing here", True),
    ],
)
def test_only_the_deleted_kind_can_be_gone_already(code, text, gone):
    assert isinstance(errors.classify(code, text, "DeleteService"), errors.AlreadyDeleted) is gone


@pytest.mark.parametrize(
    ("text", "is_ours"),
    [
        ("CLIENT: Received message larger than max (70000000 vs. 67108864)", True),
        ("grpc: received message larger than max (5000000 vs. 4194304)", False),
    ],
)
def test_a_large_request_is_not_called_a_large_reply(text, is_ours):
    status = types.SimpleNamespace(code=lambda: types.SimpleNamespace(name="RESOURCE_EXHAUSTED"), details=lambda: text)
    assert errors.from_rpc(status).details == (errors.too_large("").details if is_ours else text)
