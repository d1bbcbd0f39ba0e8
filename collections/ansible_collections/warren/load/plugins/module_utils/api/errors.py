# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Typed errors for failed Warren calls, classified by gRPC status code and error text.

The handlers of v1.6.0 return plain Go errors, so nearly every error has code UNKNOWN and only the text tells them
apart. A proper status code means the same whatever its text. gRPC has no code for a change of leader, so texts about
the leadership count under every code. A text that is not recognised here is explained by wording.py, which asks the
manager.

A failed call is counted under its message, an ErrorText, which also carries facts such as TIMEOUT. Other code decides
by those facts, and writes them to fields before they leave the process. Only stored results, samples, and the error of
a manager that cannot start in a round are judged by their wording.
"""

from __future__ import annotations

import functools
import re
import typing as t
import urllib.parse

from ..text import untrusted
from ..text.masking import CONTEXT_BYTES, without_known
from .schema import METHODS

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

# The facts of an ErrorText.
TIMEOUT = "timeout"  # no reply came in time, which a busy host can cause
REFUSAL = "refusal"  # an error that no retry cures
FROM_HANDLER = "from-handler"  # a handler returned a status that a broken connection also produces
ABOUT_LEADER = "about-leader"  # a follower may say this: it mentions the leader, or refuses a write in unknown words
WRONG_REPLY = "wrong-reply"  # the call was answered, but the reply failed its check

MAX_ERROR_LENGTH = 2000  # a server's error text is truncated to this many characters


class WarrenError(Exception):
    """A call to Warren failed.

    ``code`` is the name of the gRPC status code, such as UNKNOWN. ``details`` is the server's error text, ``method`` is
    the canonical RPC name (empty if no RPC was made), and ``attempts`` is how many times the call was sent. ``span``
    has the Unix times at which the call was sent and failed, if it was timed.
    """

    def __init__(self, details: str, code: str = "UNKNOWN", method: str = "") -> None:
        super().__init__(details)
        self.code = code
        self.details = details
        self.method = method
        self.attempts = 1
        self.span = (0.0, 0.0)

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


class AlreadyDeleted(NotFound):
    """A delete found nothing to delete. Both clients take that for a success with an empty reply."""


class AlreadyExists(Rejected):
    """The name is taken. v1.6.0 allows several services of one name."""


class SecurityError(WarrenError):
    """TLS negotiation failed: a wrong CA, a TLS/plaintext mismatch, or a certificate that differs from its pin."""

    def __str__(self) -> str:
        return self.details


_ADDRESS = re.compile(r"(?:\[[\w:.%]+\]|(?<![\w.-])[\w.-]+):\d+")
# Error texts after which a write's outcome is unknown: lost leadership, an enqueue timeout, or a Raft shutdown.
_UNKNOWN_OUTCOME = re.compile(
    r"leadership (was )?(lost|changed)|lost (\w+ )?leadership|\b(during|while) (the )?(commit|appl|replicat)"
    r"|timed out enqueuing operation|raft is already shutdown"
)
# A follower that forwards a call wraps the status of that call, or reports its own failure to reach the leader.
_FORWARDING = re.compile(r"(?<![\w\"'/-])(leader|(forward|relay)(ing|ed)?)(?![\w\"/-])", re.IGNORECASE)
_WRAPPED = re.compile(r"(.*?)rpc error: code = (\w+) desc = (.*)")
_TIMED_OUT = re.compile(r"timed out|timeout|deadline exceeded", re.IGNORECASE)
_BROKEN = re.compile(r"\beof\b|connection (refused|reset|closed)|broken pipe|i/o timeout|context (deadline|cancel)")
# gRPC error texts that mean the connection broke during a call, or a proxy could not reach its backend.
_RESET = "rst_stream"
_STREAM_LOST = ("stream removed", _RESET, "no status received", "http2 header with status: 5")
_BAD_REQUEST = "http2 header with status: 400"  # what nginx answers to a missing or untrusted client certificate
_NO_LEADER = re.compile(r"\bno (\w+ )?leader\b|\belection (is )?in progress")
_FOLLOWER = re.compile(
    r"\bnot (the |a )?(raft |cluster |current )?leader\b|\bis a follower|leadership transfer in progress"
)
_ABOUT_LEADERS = re.compile(r"\b(leader|follower|election)")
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
    "name resolution",
    "dns resolution",
    f"{_RESET} with error code 7",
)
# Matches words that identify an UNAVAILABLE or INTERNAL error as a connection failure.
_TRANSPORT = re.compile(
    r"connect|socket|stream|transport|channel|endpoint|http|tcp|tls|ssl|handshake|goaway|\bping|keepalive|\beof\b|pipe"
    r"|peer|frame|recvmsg|sendmsg|closed|cancel|timed out|timeout|network|route|resol|nothing answers|no text|^$",
    re.IGNORECASE,
)
_MESSAGE = re.compile(r"(?:\w+: )?(.*) \(([A-Z_]+)\)")
_KINDS_BY_CODE: dict[str, type[WarrenError]] = {
    "CANCELLED": OutcomeUnknown,
    "ABORTED": OutcomeUnknown,
    "NOT_FOUND": NotFound,
    "ALREADY_EXISTS": AlreadyExists,
    "RESOURCE_EXHAUSTED": ReplyTooLarge,
    "UNIMPLEMENTED": Unimplemented,
    "PERMISSION_DENIED": PermissionDenied,
    "UNAUTHENTICATED": Rejected,
}
_VAGUE_CODES = ("UNKNOWN", "INTERNAL", "INVALID_ARGUMENT")
_TAKE_A_TOKEN = ("RequestCertificate", "JoinCluster")
# What each call deletes. v1.6.0 acknowledges these for any id.
DELETES = {"DeleteService": "service", "DeleteSecret": "secret", "DeleteVolume": "volume", "RemoveNode": "node"}


def _innermost_status(code: str, details: str) -> tuple[str, str]:
    """Return ``(code, lower-case text)`` of the forwarded call that ``details`` quotes, or else of the call itself."""
    wrapped = _WRAPPED.fullmatch(details)
    if wrapped and code not in ("UNAVAILABLE", "DEADLINE_EXCEEDED"):
        if wrapped[2] in ("Unavailable", "DeadlineExceeded", "Canceled"):
            return "ABORTED", wrapped[3].lower()  # our own connection is healthy
        if not wrapped[1] or _FORWARDING.search(wrapped[1]):
            return _innermost_status(re.sub(r"\B(?=[A-Z])", "_", wrapped[2]).upper(), wrapped[3])
    return code, details.lower()


def _leadership_kind(code: str, text: str) -> type[WarrenError] | None:
    """Return the class of an error that concerns the leadership, or None for any other error."""
    if _UNKNOWN_OUTCOME.search(text) or (code != "UNAVAILABLE" and _FORWARDING.search(text) and _BROKEN.search(text)):
        return OutcomeUnknown
    if _NO_LEADER.search(text):
        return NoLeader
    # FAILED_PRECONDITION itself says that nothing was written, so any wording will do.
    return NotLeader if (_ABOUT_LEADERS if code == "FAILED_PRECONDITION" else _FOLLOWER).search(text) else None


def _kind(code: str, text: str) -> type[WarrenError]:
    """Return the class of an error. ``text`` is in lower case."""
    if code == "DEADLINE_EXCEEDED":
        return DeadlineExceeded
    if kind := _leadership_kind(code, text):
        return kind
    if code == "UNAVAILABLE":
        return Unreachable
    if any(phrase in text for phrase in (_STREAM_LOST if code == "UNKNOWN" else (_RESET,))):
        return OutcomeUnknown
    return _KINDS_BY_CODE.get(code) or _kind_by_text(code, text)


def _kind_by_text(code: str, text: str) -> type[WarrenError]:
    if any(phrase in text for phrase in _INVALID_TOKEN):
        return InvalidToken
    if any(phrase in text for phrase in _NOT_IMPLEMENTED):
        return Unimplemented
    if _NOT_FOUND.search(text):
        return NotFound
    if code == "UNKNOWN" and (_FORWARDING.search(text) or _BROKEN.search(text)):
        return OutcomeUnknown
    return OutcomeUnknown if code == "INTERNAL" else Rejected  # a broken stream or a failed commit may have written


def _unreachable(details: str, method: str) -> Unreachable:
    if refusal := _GRPC_REFUSED.fullmatch(details):
        details = f"{_REFUSED} by {urllib.parse.unquote(refusal[1])}"
    text = details.lower()
    # A manager that forwards a call may quote the refusal of its own connection to the leader.
    never_sent = text.startswith(_REFUSED) or any(phrase in text for phrase in _NEVER_SENT)
    return Unreachable(details, method=method, sent=not never_sent, refused=never_sent and _REFUSED in text)


def classify(code: str, details: str, method: str = "") -> WarrenError:
    """Return the typed error for a gRPC status. ``code`` is its name (``"UNKNOWN"``), ``details`` the server's text."""
    original = untrusted.sanitise_line(details[:MAX_ERROR_LENGTH])
    kind = _kind(*_innermost_status(code, original))
    details = untrusted.sanitise_line(without_known(details[: MAX_ERROR_LENGTH + CONTEXT_BYTES])[:MAX_ERROR_LENGTH])
    if kind is Unreachable:
        return _unreachable(details, method)
    if kind is NotLeader:
        return NotLeader(details, code, method, next(reversed(_ADDRESS.findall(original)), None))
    if code in ("UNAUTHENTICATED", "PERMISSION_DENIED") and method in _TAKE_A_TOKEN:
        kind = InvalidToken
    if kind is NotFound and method in DELETES:
        code_inside, text = _innermost_status(code, original)
        if code_inside == "NOT_FOUND" or _NOT_FOUND.findall(text)[-1:] == [DELETES[method]]:
            kind = AlreadyDeleted
    return kind(details, code, method)


def is_unrecognised(error: WarrenError) -> bool:
    """Return whether only Warren's own words could tell what an error means, and they are not those of v1.6.0."""
    code, text = _innermost_status(error.code, error.details)
    if type(error) not in (Rejected, OutcomeUnknown) or code not in _VAGUE_CODES:
        return False
    return not (_UNKNOWN_OUTCOME.search(text) or _BROKEN.search(text) or any(map(text.count, _STREAM_LOST)))


def from_message(text: str) -> WarrenError | None:
    """Parse a stored error message back into a WarrenError, or return None if it contains no gRPC status.

    The error's ``method`` attribute is not restored.
    """
    match = _MESSAGE.fullmatch(text)
    return classify(match[2], match[1]) if match else None


def is_handler_error(error: WarrenError) -> bool:
    """Return whether ``error`` is an INTERNAL, UNAVAILABLE or ABORTED error with which a handler refused a call.

    Return False for a broken connection or a change of leader, which produce the same status codes.
    """
    if error.code not in ("INTERNAL", "UNAVAILABLE", "ABORTED"):
        return False
    return not (_TRANSPORT.search(error.details) or _leadership_kind(error.code, error.details.lower()))


def from_rpc(error: t.Any, method: str = "") -> WarrenError:
    """Convert a ``grpc.RpcError`` (sync or asyncio) raised by ``method`` to a typed WarrenError."""
    details = error.details() or ""
    # Our client and the server use the same words, but grpc-go puts "grpc:" before them.
    if (
        error.code().name == "RESOURCE_EXHAUSTED"
        and "eceived message larger than max" in details
        and "grpc:" not in details
    ):
        return too_large(method)
    if details.endswith(_BAD_REQUEST):
        details += (
            ": a proxy refused the call; one likely cause is that it demands a client certificate, which "
            "warren_load_client_cert_file and warren_load_client_key_file provide"
        )
    return classify(error.code().name, details, method)


def outcome_is_unknown(error: WarrenError) -> bool:
    """Return whether a write that failed with ``error`` may still have been committed."""
    if isinstance(error, Unreachable):
        return error.sent
    return isinstance(error, (OutcomeUnknown, DeadlineExceeded))


def is_transient(error: WarrenError) -> bool:
    """Return whether retrying a read that failed with ``error`` may succeed. For writes, see outcome_is_unknown()."""
    return isinstance(error, (Unreachable, DeadlineExceeded, OutcomeUnknown, NoLeader, NotLeader))


def is_timeout(error: WarrenError) -> bool:
    """Return whether a transient error says that our deadline passed, or one of Warren's own."""
    return isinstance(error, DeadlineExceeded) or (is_transient(error) and bool(_TIMED_OUT.search(error.details)))


def shows_election(error: WarrenError) -> bool:
    """Return whether an error says that the manager does not lead, or no longer does."""
    return isinstance(error, (NoLeader, NotLeader)) or (is_transient(error) and "leadership" in error.details.lower())


class ErrorText(str):
    """An error message with flags (``facts``) for code to test. JSON drops them, so store them in a separate field."""

    facts: frozenset[str]

    def __new__(cls, text: str, facts: Iterable[str] = ()) -> ErrorText:
        self = super().__new__(cls, text)
        self.facts = frozenset(facts)
        return self


def facts_of(text: str) -> frozenset[str]:
    return text.facts if isinstance(text, ErrorText) else frozenset()


def without_ids(text: str) -> ErrorText:
    """Return the text with a placeholder for each id, so that the errors of different services count as one kind."""
    return ErrorText(untrusted.UUID.sub("<id>", text), facts_of(text))


def having(fact: str, errors: Mapping[str, int]) -> dict[str, int]:
    """Return the counts of the errors of which ``fact`` is true."""
    return {str(text): count for text, count in errors.items() if fact in facts_of(text)}


def text_of(error: WarrenError) -> ErrorText:
    if isinstance(error, SecurityError):
        return ErrorText(str(error))
    facts = _facts(error.code, error.details, error.method)
    # The text alone does not say what wording.py has found out.
    return ErrorText(str(error), facts - {REFUSAL} if is_transient(error) or isinstance(error, NotFound) else facts)


@functools.lru_cache(maxsize=256)  # during an outage, thousands of calls a second fail alike
def _facts(code: str, details: str, method: str) -> frozenset[str]:
    error = classify(code, details)
    truth_by_fact = {
        TIMEOUT: code == "DEADLINE_EXCEEDED" or "DEADLINE_EXCEEDED" in details,
        REFUSAL: not (is_transient(error) or isinstance(error, NotFound)),
        FROM_HANDLER: is_handler_error(error),
        ABOUT_LEADER: "leader" in details or (method in METHODS and METHODS[method].write and is_unrecognised(error)),
    }
    return frozenset(fact for fact, is_true in truth_by_fact.items() if is_true)


def other_than_timeouts(measured: Mapping[str, t.Any]) -> dict[str, int]:
    """Return the ``errors`` of a measurement that are not among its ``timeouts``."""
    errors, timeouts = measured.get("errors"), measured.get("timeouts")
    if not isinstance(errors, dict):
        return {}
    if not isinstance(timeouts, dict):
        timeouts = set(filter(is_stored_timeout, errors))
    return {text: count for text, count in errors.items() if text not in timeouts}


def is_stored_timeout(text: str) -> bool:
    """Return whether an error is a timeout, for stored results that have only its message."""
    return "DEADLINE_EXCEEDED" in text or text.startswith("cut off")
