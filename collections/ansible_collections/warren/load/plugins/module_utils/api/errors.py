# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Typed errors for failed Warren calls, classified by gRPC status code and error text.

Warren's handlers return plain Go errors, so nearly every error has code UNKNOWN and only the text tells them apart.
"""

from __future__ import annotations

import re
import typing as t
import urllib.parse

from ansible_collections.warren.load.plugins.module_utils import untrusted

MAX_ERROR_LENGTH = 2000  # a server's error text is truncated to this many characters


class WarrenError(Exception):
    """A call to Warren failed.

    ``code`` is the name of the gRPC status code, such as UNKNOWN. ``details`` is the server's error text, ``method`` is
    the canonical RPC name (empty if no RPC was made), and ``attempts`` is how many times the call was sent.
    """

    def __init__(self, details: str, code: str = "UNKNOWN", method: str = "") -> None:
        super().__init__(details)
        self.code = code
        self.details = details
        self.method = method
        self.attempts = 1

    def __str__(self) -> str:
        call = f"{self.method}: " if self.method else ""
        return f"{call}{self.details or 'no text'} ({self.code})"


class NotLeader(WarrenError):
    """A follower rejected a write. ``raft_address`` is the leader's Raft address, or None if the error omits it."""

    def __init__(self, details: str, code: str = "UNKNOWN", method: str = "", raft_address: str | None = None) -> None:
        super().__init__(details, code, method)
        self.raft_address = raft_address


class UnlistedLeader(WarrenError):
    """The leader is not among the listed managers, and following an unlisted leader is not allowed."""


class NoLeader(WarrenError):
    """The cluster has no leader at the moment; nothing was written."""


class OutcomeUnknown(WarrenError):
    """A write may or may not have been committed, so it must not be retried blindly.

    ``sent_at`` is when the write was last sent, in seconds on the monotonic clock.
    """

    sent_at = 0.0


class NotFound(WarrenError):
    """The service, node, container, secret or volume does not exist."""


class InvalidToken(WarrenError):
    """The join token is unknown to the manager, has expired, or is for another role."""


class Unimplemented(WarrenError):
    """The server does not implement the RPC, either in this dialect or version, or at all."""


class ReplyTooLarge(WarrenError):
    """A message exceeds a size limit: either a reply is too large for this client, or a request exceeds 4 MiB."""


def too_large(method: str) -> ReplyTooLarge:
    """Build the ReplyTooLarge error for a reply that exceeds this client's size limit."""
    limit = untrusted.megabytes(untrusted.MAX_REPLY_BYTES)
    return ReplyTooLarge(
        f"the reply exceeds the limit of {limit}: check which program listens on that address, or remove old "
        "container records with the playbook cleanup",
        "RESOURCE_EXHAUSTED",
        method,
    )


class Unreachable(WarrenError):
    """The server could not be reached, or the connection was lost.

    ``sent`` is False if the request was never sent. ``refused`` is True if the host refused the connection.
    """

    def __init__(
        self, details: str, code: str = "UNAVAILABLE", method: str = "", sent: bool = True, refused: bool = False
    ) -> None:
        super().__init__(details, code, method)
        self.sent = sent
        self.refused = refused


class DeadlineExceeded(WarrenError):
    """The reply did not arrive before the deadline. For a write, the outcome is unknown."""


class PermissionDenied(WarrenError):
    """The server denied the call, as it does for writes on its read-only Unix socket."""


class Rejected(WarrenError):
    """The server rejected the call for a reason that has no specific error class. Carries Warren's error text."""


class SecurityError(WarrenError):
    """TLS negotiation failed: a wrong CA, a TLS/plaintext mismatch, or a certificate that differs from its pin."""

    def __str__(self) -> str:
        return self.details


_NOT_LEADER = re.compile(r"not the leader, current leader is at: (\S*)")
# Error texts after which a write's outcome is unknown: lost leadership, an enqueue timeout, or a Raft shutdown.
_UNKNOWN_OUTCOME = ("leadership lost while committing log", "timed out enqueuing operation", "raft is already shutdown")
# gRPC error texts that mean the connection broke during a call, or a proxy could not reach its backend.
_RESET = "rst_stream"
_STREAM_LOST = ("stream removed", _RESET, "no status received", "http2 header with status: 5")
_NO_LEADER = ("no leader elected yet",)
_FOLLOWER = ("node is not the leader", "not leader, forward to leader", "leadership transfer in progress")
_INVALID_TOKEN = ("invalid token", "invalid join token")
_NOT_FOUND = re.compile(r"\b(service|node|container|task|secret|volume|ingress|certificate) not found\b")
_NOT_IMPLEMENTED = ("not yet implemented",)
# gRPC's error texts for a request that was never processed: no connection, or a refused stream (REFUSED_STREAM).
_REFUSED = "connection refused"
_GRPC_REFUSED = re.compile(
    r"failed to connect to all addresses; last error: \w+: ipv[46]:(\S+): .*Connection refused.*"
)
_NEVER_SENT = (
    "failed to connect to all addresses",
    _REFUSED,
    "name resolution",
    "dns resolution",
    f"{_RESET} with error code 7",
)
# Matches words that identify an UNAVAILABLE or INTERNAL error as a connection failure.
_TRANSPORT = re.compile(
    r"connect|socket|stream|transport|channel|endpoint|http|tcp|tls|ssl|handshake|goaway|\bping|keepalive|\beof\b|pipe"
    r"|peer|frame|recvmsg|sendmsg|closed|cancel|timed out|timeout|network|route|resol|nothing answers|no text",
    re.IGNORECASE,
)
_MESSAGE = re.compile(r"(?:\w+: )?(.*) \(([A-Z_]+)\)")


def _classify_text(details: str, method: str) -> WarrenError:
    match = _NOT_LEADER.search(details)
    if match:
        return NotLeader(details, method=method, raft_address=match.group(1) or None)
    if any(text in details for text in _UNKNOWN_OUTCOME) or any(text in details.lower() for text in _STREAM_LOST):
        return OutcomeUnknown(details, method=method)
    kinds: tuple[tuple[type[WarrenError], tuple[str, ...]], ...] = (
        (NoLeader, _NO_LEADER),
        (NotLeader, _FOLLOWER),
        (InvalidToken, _INVALID_TOKEN),
        (Unimplemented, _NOT_IMPLEMENTED),
    )
    for kind, texts in kinds:
        if any(text in details for text in texts):
            return kind(details, method=method)
    if _NOT_FOUND.search(details):
        return NotFound(details, method=method)
    return Rejected(details, method=method)


def classify(code: str, details: str, method: str = "") -> WarrenError:
    """Return the typed error for a gRPC status. ``code`` is its name (``"UNKNOWN"``), ``details`` the server's text."""
    details = untrusted.sanitise_line(details[:MAX_ERROR_LENGTH])
    if code == "UNKNOWN":
        return _classify_text(details, method)
    if code == "UNAVAILABLE":
        if refusal := _GRPC_REFUSED.fullmatch(details):
            details = f"{_REFUSED} by {urllib.parse.unquote(refusal[1])}"
        never_sent = any(text in details.lower() for text in _NEVER_SENT)
        return Unreachable(details, code, method, sent=not never_sent, refused=_REFUSED in details.lower())
    if code != "DEADLINE_EXCEEDED" and _RESET in details.lower():
        return OutcomeUnknown(details, code, method)
    kinds: dict[str, type[WarrenError]] = {
        "DEADLINE_EXCEEDED": DeadlineExceeded,
        "CANCELLED": OutcomeUnknown,
        "INTERNAL": OutcomeUnknown,  # Warren never sends this code; it means a broken stream or an unreadable reply
        "RESOURCE_EXHAUSTED": ReplyTooLarge,
        "UNIMPLEMENTED": Unimplemented,
        "PERMISSION_DENIED": PermissionDenied,
    }
    return kinds.get(code, Rejected)(details, code, method)


def from_message(text: str) -> WarrenError | None:
    """Parse an error message back into a WarrenError, or return None if it contains no gRPC status.

    The error's ``method`` attribute is not restored.
    """
    match = _MESSAGE.fullmatch(text)
    return classify(match[2], match[1]) if match else None


def is_from_handler(text: str) -> bool:
    """Return whether ``text`` is an INTERNAL or UNAVAILABLE error that Warren's RPC handler itself returned.

    Return False if the error was caused by a broken connection, which produces the same two status codes.
    """
    error = from_message(text)
    return error is not None and error.code in ("INTERNAL", "UNAVAILABLE") and not _TRANSPORT.search(error.details)


def from_rpc(error: t.Any, method: str = "") -> WarrenError:
    """Convert a ``grpc.RpcError`` (sync or asyncio) raised by ``method`` to a typed WarrenError."""
    details = error.details() or ""
    if error.code().name == "RESOURCE_EXHAUSTED" and "eceived message larger than max" in details:
        return too_large(method)  # raised by our gRPC client, not by the server
    return classify(error.code().name, details, method)


def outcome_is_unknown(error: WarrenError) -> bool:
    """Return whether a write that failed with ``error`` may still have been committed."""
    if isinstance(error, Unreachable):
        return error.sent
    return isinstance(error, (OutcomeUnknown, DeadlineExceeded))


def is_transient(error: WarrenError) -> bool:
    """Return whether retrying a read that failed with ``error`` may succeed. For writes, see outcome_is_unknown()."""
    return isinstance(error, (Unreachable, DeadlineExceeded, OutcomeUnknown, NoLeader, NotLeader))


# Deprecated aliases
LONGEST = MAX_ERROR_LENGTH
