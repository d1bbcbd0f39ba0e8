# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send a write to a service, and enter it in the journal and the ledger."""

from __future__ import annotations

import secrets
import time
import typing as t

from ...api.errors import AlreadyExists, NotFound, WarrenError, outcome_is_unknown
from ...api.schema import METHODS, message
from ...records.events import Event, WriteAnswered, WriteSent
from ...records.record import ABSENT
from .ledger import Ledger
from .writes import ACKNOWLEDGED, AMBIGUOUS, CREATE, DELETE, DEPLOY, REFUSED, UPDATE

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from ...records.messages import ServiceRecord
    from ..engine.reporter import Reporter
    from .fields import Fields

    Call = Callable[[str, t.Any], Awaitable[t.Any]]  # takes an RPC's name and a request, and raises WarrenError

RPCS = {CREATE: "CreateService", UPDATE: "UpdateService", DEPLOY: "UpdateServiceImage", DELETE: "DeleteService"}


class WriteReply(t.NamedTuple):
    outcome: str
    record: ServiceRecord | None = None
    error: WarrenError | None = None


class Writer:
    def __init__(self, reporter: Reporter, ledger: Ledger | None = None) -> None:
        self.ledger = ledger or Ledger()
        self._reporter = reporter
        self._deploying: list[str] = []  # the keys of the accepted deploys
        self._clock_offset = time.time() - time.monotonic()

    def now(self) -> float:
        """Return the Unix time on a clock that cannot be set."""
        return self._clock_offset + time.monotonic()

    async def send(
        self, call: Call, kind: str, name: str, fields: Fields, service_id: str = "", manager: str = ""
    ) -> WriteReply:
        """Send one write. A new service gets the reply's id if the reply has its name. Read it before using it.

        A deploy that Warren accepts may take effect at any time, until end_deploys() is called.
        """
        method = RPCS[kind]
        request = message(METHODS[method].request)(**fields, **({} if kind == CREATE else {"id": service_id}))
        key = self.begin(kind, name, fields, service_id, manager)
        try:
            record = getattr(await call(method, request), "service", None)
        except WarrenError as error:
            outcome = outcome_of(kind, error)
            self.end(key, outcome, error=str(error))
            return WriteReply(outcome, None, error)
        if kind == DEPLOY:
            self._deploying.append(key)
            return WriteReply(ACKNOWLEDGED)
        is_ours = kind == CREATE and record is not None and record.name == name
        self.end(key, ACKNOWLEDGED, record.id if record and is_ours else "")
        return WriteReply(ACKNOWLEDGED, record)

    def begin(self, kind: str, name: str, fields: Fields, service_id: str, manager: str = "") -> str:
        """Enter a write that is about to be sent, and return its key for end()."""
        key = secrets.token_hex(6)
        step = self._reporter.step
        self._enter(WriteSent(key=key, step=step, kind=kind, name=name, id=service_id, manager=manager, fields=fields))
        return key

    def end(self, key: str, outcome: str, service_id: str = "", error: str | None = None) -> None:
        self._enter(WriteAnswered(key=key, outcome=outcome, id=service_id, error=ABSENT if error is None else error))

    def end_deploys(self) -> None:
        """Enter that the accepted deploys must be in effect by now."""
        while self._deploying:
            self.end(self._deploying.pop(), ACKNOWLEDGED)

    def _enter(self, event: Event) -> None:
        self._reporter.event(event)
        event.t = self.now()
        self.ledger.apply(event)


def outcome_of(kind: str, error: WarrenError) -> str:
    # A follower that forwards a create or delete twice reports the effect of its first attempt as an error.
    may_be_repeated = kind in (CREATE, DELETE) and isinstance(error, (NotFound, AlreadyExists))
    return AMBIGUOUS if may_be_repeated or outcome_is_unknown(error) else REFUSED
