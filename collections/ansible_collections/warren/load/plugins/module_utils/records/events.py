# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The events of a run's journal. Times are Unix times. journal.py writes and reads them."""

# pylint: disable=invalid-field-call  # a Record is a dataclass

from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Iterable, Mapping, Sequence
from typing import ClassVar, Optional

from .figures import Real, Whole
from .record import ABSENT, Record
from .shapes import Damaged, fields_of

BY_TAG: dict[str, type[Event]] = {}
CREATING_PHASES = ("create", "hold")  # their options describe the services

Ids = Sequence[str]
Difference = Sequence[str]  # a field, the value that was returned, and the right one


def _check_sizes(size: int, rows: Iterable[Sequence[str]], field: str, noun: str) -> None:
    if any(len(row) != size for row in rows):
        raise Damaged(f"has {noun} without {size} fields", field)


class Event(Record):
    """Any event. The journal adds ``t`` and ``phase``, and the class's tag under the key "event"."""

    TAG: ClassVar[str]

    t: float = dataclasses.field(init=False)
    phase: str = ABSENT

    def __init_subclass__(cls, tag: str = "") -> None:
        super().__init_subclass__()
        if tag:
            cls.TAG, BY_TAG[tag] = tag, cls

    def check(self) -> None:
        """Raise Damaged if a field breaks a rule that its type cannot state."""


class Begins(Event, tag="phase-begins"):
    step: str = ABSENT
    options: Mapping[str, object] = ABSENT


class JournaledKind(Record):
    """A kind of service, as in generator/workload.py, but without the values of its environment and its command."""

    image: str
    replicas: int
    env: Sequence[str] = ABSENT
    command: Sequence[str] = ABSENT
    weight: Whole = ABSENT
    mode: str = ABSENT
    failing: bool = ABSENT
    bystander: bool = ABSENT
    temporary: bool = ABSENT
    _limits: Whole = ABSENT


class LoadOptions(Record):
    """Without ``kinds``, all services are alike. Without ``first``, the options apply to services of any number."""

    image: str
    replicas: int
    kinds: Sequence[JournaledKind] = ABSENT
    first: Whole = ABSENT
    services: Whole = ABSENT
    concurrency: Whole = ABSENT


class LoadBegins(Begins):
    """What the reader yields when one of the CREATING_PHASES begins."""

    options: LoadOptions = dataclasses.field()  # without a default, unlike the field that it overrides

    def check(self) -> None:
        options, kinds = self.options, self.options.kinds
        weights = [1 if kind.weight is None else kind.weight for kind in kinds]
        numbers = () if options.first is None else (options.first, options.services)
        if not all(isinstance(number, int) for number in numbers):
            raise Damaged("needs whole numbers as first and services", "options")
        if not all(kind.keys() <= fields_of(JournaledKind).keys() for kind in kinds):
            raise Damaged("has an unknown field", "options", "kinds")
        if not all(isinstance(weight, int) for weight in weights) or max(weights, default=1) <= 0:
            raise Damaged("has an unusable weight", "options", "kinds")


class Ended(Event, tag="phase-ended"):
    step: str = ABSENT
    result: Optional[Mapping[str, object]] = ABSENT  # what the step's module returned


class CreateSent(Event, tag="create"):
    service: str
    replicas: int  # for a global service, the number of nodes
    mode: str = ABSENT


class ProbeSent(Event, tag="probe"):
    service: str


class CreateOutcome(Event):
    """The outcome of a create, which api/cluster.py may have retried. ``id`` is empty if no service is known."""

    service: str
    id: str = ABSENT
    attempts: Whole = ABSENT
    error: str = ABSENT


class Created(CreateOutcome, tag="created"):
    id: str = dataclasses.field()


class Found(Created, tag="found"):
    """The acknowledgement was lost, but the service exists."""


class CreateFailed(CreateOutcome, tag="failed"):
    pass


class CreateAmbiguous(CreateOutcome, tag="ambiguous"):
    pass


class Probed(CreateOutcome, tag="probed"):
    id: str = dataclasses.field()


CREATE_OUTCOMES: dict[str, type[CreateOutcome]] = {
    kind.TAG: kind for kind in (Created, Found, CreateFailed, CreateAmbiguous)
}


class Capped(Event, tag="capped"):
    """The user's setting, not Warren, limited the rate of the creates from the service number ``first`` on."""

    first: int


class DeleteSent(Event, tag="delete"):
    ids: Ids


class Deleted(Event, tag="deleted"):
    ids: Ids


class Churned(Event, tag="churn"):
    services: Sequence[str]  # their names


class WriteSent(Event, tag="write"):
    """A write of generator/checks/writer.py. Its answer has the same ``key``."""

    key: str
    step: str
    kind: str
    name: str
    id: str
    manager: str
    fields: dict[str, object]


class WriteAnswered(Event, tag="answer"):
    key: str
    outcome: str
    id: str
    error: str = ABSENT


class LostWrites(Event):
    """Warren acknowledged these writes, but did not apply them."""

    services: Mapping[str, str]  # names by id


class LostCreates(LostWrites, tag="lost"):
    pass


class LostDeletes(LostWrites, tag="undeleted"):
    pass


class Edited(Event, tag="edited"):
    """A user's step, which began at ``since``, has ended and changed these services."""

    step: str = ABSENT
    since: float
    ids: Ids


class Compared(Event, tag="compared"):
    """A step that wrote to the services in ``ids`` from ``since`` on has ended."""

    step: str
    since: float
    ids: Ids
    altered: Mapping[str, Sequence[str]]  # the fields that changed although it did not write them, by service id
    values_: Mapping[str, Sequence[Difference]] = ABSENT
    gone: Ids

    def check(self) -> None:
        _check_sizes(3, itertools.chain.from_iterable(self.values_.values()), "values", "a difference")


class WrongReply(Event, tag="wrong-reply"):
    """An example of a wrong reply about the service ``name``, if any. Without ``differences``, ``found`` is wrong."""

    at: float
    name: str
    method: str
    differences: Sequence[Difference]
    container: str
    found: bool = ABSENT

    def check(self) -> None:
        _check_sizes(3, self.differences, "differences", "an entry")


class RolloutBegins(Event, tag="rollout"):
    replicas: Mapping[str, int]  # by service id
    writes_follow: bool = ABSENT  # see the migration


class RolledOut(Event, tag="rolled-out"):
    converged: Ids


class ContainersRetired(Event, tag="retired"):
    """A rollout asked for the stop of these containers."""

    of: Mapping[str, Ids]  # by service id


class ContainersSeen(Event, tag="containers"):
    """A poll returned these containers for the first time."""

    of: Mapping[str, Ids]  # by service id
    on: Mapping[str, Ids] = ABSENT  # by node
    at: float

    @property
    def nodes(self) -> dict[str, str]:
        """The node of each container."""
        return {container_id: node for node, ids in self.on.items() for container_id in ids}


class ContainersMoved(Event, tag="moved"):
    at: float
    to: Mapping[str, str]  # the node that the record now names, by container id


class RecordsChanged(Event, tag="records"):
    at: float
    of: Mapping[str, int]  # the number of running containers, by service id, where it has changed
    ended: Ids = ABSENT
    ran: Mapping[str, float] = ABSENT  # when those were last seen running


class RecordsRemoved(Event, tag="removed"):
    """Warren has deleted these records of failing services."""

    last_seen: Mapping[str, float]


class StateGroup(Record):
    state: Optional[Sequence[str]]  # the desired and the actual state, the image and the error; None if they are gone
    ids: Ids


class StatesChanged(Event, tag="states"):
    at: float
    groups: Sequence[StateGroup]

    def check(self) -> None:
        _check_sizes(4, (group.state for group in self.groups if group.state is not None), "groups", "a state")


class Polled(Event, tag="polled"):
    """A poll during the creates."""

    at: float
    running: Mapping[str, Ids]  # the containers that newly run, by service name


class ReportsIgnored(Event, tag="reports-ignored"):
    """A wait gave up, because Warren did not list the starts that it had acknowledged."""

    containers: int
    seconds: float


class NodesChanged(Event, tag="nodes"):
    to: Mapping[str, str]  # the status by node, or "" if it is gone


class WorkersSilent(Event, tag="silent"):
    seconds: Mapping[str, int]  # for how long each has had the same last heartbeat


class WorkersReady(Event, tag="workers"):
    ready: int


class Killed(Event, tag="killed"):
    """A step kills these containers from ``since`` on. Repeated with ``until`` once all replicas are back."""

    since: float
    until: Real = ABSENT
    ids: Ids


class WorkerHit(Event, tag="hit"):
    """The containers that came to ``node`` before it was ``back`` may end between ``since`` and ``until``."""

    node: str
    since: float
    back: Real = ABSENT
    until: Real = ABSENT


class WorkersBack(Event, tag="back"):
    """A fault that began at ``since`` is over."""

    since: float
    at: Mapping[str, Real]  # when each worker was back, if ever


class Excused(Event, tag="excused"):
    """In this period of a capacity search, any container may change. Without an end, it lasts until the next ends."""

    since: float
    until: Real = ABSENT


class SizeTried(Event, tag="size"):
    """Has the fields of a row of ``capacity.sizes``."""

    size: float


class CleanupBegins(Event, tag="cleanup"):
    services: Whole
    containers: Whole


class CleanedUp(Event, tag="cleaned"):
    services_left: Whole
    containers_left: Whole
