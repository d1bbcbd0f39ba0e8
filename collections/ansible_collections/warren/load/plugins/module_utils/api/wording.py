# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find out what an error means if a build has its own words for it, from calls whose answers are known.

These calls only read, or name a record that cannot exist. They are sent only after such an error.
"""

from __future__ import annotations

import asyncio
import re
import typing as t
import uuid

from . import errors
from .errors import (
    AlreadyDeleted,
    DeadlineExceeded,
    NoLeader,
    NotFound,
    NotLeader,
    OutcomeUnknown,
    Unreachable,
    WarrenError,
)
from .schema import METHODS, message

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from google.protobuf.message import Message

    from ..records.messages import ClusterInfo

# The lookup of each kind of record, and its list.
_LISTS = {
    "GetService": "ListServices",
    "GetNode": "ListNodes",
    "GetContainer": "ListContainers",
    "GetSecretByName": "ListSecrets",
    "GetVolumeByName": "ListVolumes",
    "GetIngress": "ListIngresses",
    "GetTLSCertificate": "ListTLSCertificates",
}
# The lookup of the record that each write needs.
_LOOKUP_OF = {
    **dict.fromkeys(("UpdateService", "UpdateServiceImage", "RollbackService", "DeleteService"), "GetService"),
    **dict.fromkeys(("Heartbeat", "RemoveNode"), "GetNode"),
    **dict.fromkeys(("UpdateContainerStatus", "ReportContainerHealth"), "GetContainer"),
    **dict.fromkeys(("UpdateIngress", "DeleteIngress"), "GetIngress"),
    "DeleteTLSCertificate": "GetTLSCertificate",
}
_KEYS = ("container_id", "node_id", "id", "name")  # the first that a request has names its record
_WORD = re.compile(r"\b[^\W\d]+\b")


class _Lookup(t.NamedTuple):
    method: str
    field: str
    key: str


class Wording:
    """What one manager's errors mean. ``send`` makes a call to it, and ``is_own`` recognises its node id."""

    def __init__(self, send: Callable[[str, Message], Awaitable[t.Any]], is_own: Callable[[str], bool]) -> None:
        self._send = send
        self._is_own = is_own
        self._missing: dict[tuple[str, str], list[str] | None] = {}  # by lookup and field
        self._learning = asyncio.Lock()

    async def explain(self, error: WarrenError, request: Message) -> WarrenError:
        """Return an error of the class that v1.6.0's words would have had, or else ``error`` itself."""
        if not errors.is_unrecognised(error):
            return error
        try:
            kind = await self._kind(error, request)
        except WarrenError as failure:  # the manager may be going down
            kind = OutcomeUnknown if errors.is_transient(failure) else None
        return kind(error.details, error.code, error.method) if kind else error

    async def _kind(self, error: WarrenError, request: Message) -> type[WarrenError] | None:
        lookup, is_write = _lookup_of(error.method, request), METHODS[error.method].write
        if lookup and await self._says_missing(lookup, error):
            return AlreadyDeleted if error.method in errors.DELETES else NotFound
        info: ClusterInfo = await self._send("GetClusterInfo", message("GetClusterInfoRequest")())
        if not (info.leader_addr and (len(info.servers) == 1 or self._is_own(info.leader_id))):
            # If it answers another write in the same words, it has refused the call unread.
            refusal = await self._error_of("UpdateService", id=str(uuid.uuid4()))
            if refusal and refusal.details == error.details:
                return NotLeader if info.leader_addr else NoLeader
            return OutcomeUnknown if is_write else None
        # A write may have other words than the lookup. But a delete that removed the record must not fail.
        if lookup and is_write and not error.method.startswith(("Delete", "Remove")):
            answer = await self._error_of(lookup.method, **{lookup.field: lookup.key})
            if answer and (isinstance(answer, NotFound) or await self._says_missing(lookup, answer)):
                return NotFound
        return None

    async def _says_missing(self, lookup: _Lookup, error: WarrenError) -> bool:
        """Return whether an error has the same cause as the lookup of a record that cannot exist."""
        method, field, key = lookup
        async with self._learning:
            if (method, field) in self._missing:
                return self._missing[method, field] == _cause(error, key)
            cause, listed = await self._cause_if_missing(method, field), await self._listed(method, field)
            # A manager that refuses every read, or a few in a row, teaches nothing.
            if listed is None or cause != await self._cause_if_missing(method, field):
                return False
            # Nor does a lookup that also fails for a record that exists. Without such a control, nothing is kept.
            for control in listed[-1:]:
                if not await self._error_of(method, **{field: control}):
                    self._missing[method, field] = cause
                elif control in (await self._listed(method, field) or ()):
                    return False
            return cause == _cause(error, key)

    async def _listed(self, method: str, field: str) -> list[str] | None:
        """Return the keys of all records that a lookup could find, or None if the manager refuses the list."""
        listing = _LISTS[method]
        try:
            reply = await self._send(listing, message(METHODS[listing].request)())
        except (Unreachable, DeadlineExceeded):
            raise
        except WarrenError:
            return None
        return [getattr(record, field) for _descriptor, records in reply.ListFields() for record in records]

    async def _cause_if_missing(self, method: str, field: str) -> list[str] | None:
        absent = str(uuid.uuid4())
        answer = await self._error_of(method, **{field: absent})
        return _cause(answer, absent) if answer else None

    async def _error_of(self, method: str, **fields: str) -> WarrenError | None:
        """Return the error with which the manager answers a call. Raises WarrenError if no answer comes."""
        try:
            await self._send(method, message(METHODS[method].request)(**fields))
        except WarrenError as error:
            if isinstance(error, (Unreachable, DeadlineExceeded)):
                raise
            return error
        return None


def _lookup_of(method: str, request: Message) -> _Lookup | None:
    """Return how to look up the one record that a request is about, if there is one."""
    lookup = _LOOKUP_OF.get(method, method)
    for field in _KEYS if lookup in _LISTS else ():
        if key := getattr(request, field, ""):
            return _Lookup(lookup, field.rpartition("_")[2], key)
    return None


def _cause(error: WarrenError, key: str) -> list[str]:
    """Return the words of the last clause, where a Go error has its cause. The key and numbers are left out."""
    clauses = map(_WORD.findall, reversed(error.details.replace(key, "").split(": ")))
    return next(filter(None, clauses), [])
