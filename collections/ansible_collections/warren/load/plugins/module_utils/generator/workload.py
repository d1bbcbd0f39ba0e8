# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Define a run's services: either all identical, or a weighted mix of several kinds."""

from __future__ import annotations

import dataclasses
import hashlib
import json
import typing as t
from collections import Counter

from ..api.schema import message
from ..records.run_names import extended_name, failing_name, service_name
from ..text.secret_values import REMOVED

if t.TYPE_CHECKING:
    from collections.abc import Sequence

REPLICATED, GLOBAL = "replicated", "global"
CAP = "warren_load_create_rate"
_MIB = 2**20


def limit_fields(variant: int) -> dict[str, object]:
    """Return resources and a restart policy whose values depend on ``variant``.

    Warren's API and its types agree on no restart condition but this one.
    """
    return {
        "resources": {
            "cpu_shares": 100 + variant,
            "memory_bytes": (128 + variant) * _MIB,
            "memory_reservation_bytes": (16 + variant) * _MIB,
        },
        "restart_policy": {"condition": "on-failure", "max_attempts": 10 + variant, "delay_seconds": 1 + variant % 3},
    }


@dataclasses.dataclass(frozen=True)
class Kind:
    """A template for identical services. ``weight`` sets this kind's share of the services, relative to other kinds.

    A global service has one container on each ready node, and its ``replicas`` is 1. The containers of a ``failing``
    kind are expected to exit. The steps `scale` and `rolling_update` leave a ``bystander`` alone, and the step `delete`
    deletes a ``temporary`` service. With ``_limits`` other than 0, a service gets that variant of limit_fields().
    """

    image: str
    replicas: int
    env: dict[str, str] = dataclasses.field(default_factory=dict)
    command: list[str] = dataclasses.field(default_factory=list)
    weight: int = 1
    mode: str = REPLICATED
    failing: bool = False
    bystander: bool = False
    temporary: bool = False
    _limits: int = 0

    def name(self, run_id: str, number: int) -> str:
        """Return the name of the run's service number ``number``, if it is of this kind."""
        return (failing_name if self.failing else service_name)(run_id, number)

    def containers(self, nodes: int) -> int:
        """Return how many containers a service of this kind has on a cluster with ``nodes`` ready workers."""
        return nodes if self.mode == GLOBAL else self.replicas

    def limit_fields(self) -> dict[str, object]:
        """Return the resources, and for odd variants the restart policy, which need not restart after code 0."""
        fields = limit_fields(self._limits) if self._limits else {}
        return {name: value for name, value in fields.items() if name == "resources" or self._limits % 2}

    def values(self) -> list[str]:
        """Return the values of the environment and the words of the command."""
        return [str(value) for value in (*self.env.values(), *self.command)]

    def journaled(self) -> dict[str, object]:
        """Return the fields to record in the journal. They have none of the values(), since any may be a secret."""
        fields = {**vars(self), "env": sorted(self.env), "command": [REMOVED] * len(self.command)}
        # Omit these defaults, so that a workload has the same digest as in the results of earlier releases.
        omitted = (("mode", REPLICATED), ("failing", False), ("bystander", False), ("temporary", False), ("_limits", 0))
        return {key: value for key, value in fields.items() if (key, value) not in omitted}

    def request(self, name: str) -> t.Any:
        """Return the CreateServiceRequest for a service of this kind with the given name."""
        return message("CreateServiceRequest")(
            name=name,
            image=self.image,
            replicas=self.replicas,
            mode=self.mode,
            env=self.env,
            command=self.command,
            **self.limit_fields(),
        )


class Workload:
    """Assigns a kind to each service. Kinds are interleaved, so that every part of a run gets the same mix."""

    def __init__(self, kinds: Sequence[Kind]) -> None:
        self.kinds = kinds
        turns = [
            ((turn + 0.5) / kind.weight, kind_index)
            for kind_index, kind in enumerate(kinds)
            for turn in range(kind.weight)
        ]
        self._kind_cycle = [kind_index for _when, kind_index in sorted(turns)]

    def of(self, number: int) -> Kind:
        """Return the Kind (service template) to use for the run's service number ``number``, counting from 1."""
        return self.kinds[self._kind_cycle[(number - 1) % len(self._kind_cycle)]]

    def name(self, run_id: str, number: int) -> str:
        """Return a service's name. It begins with the previous service's name if that service is temporary."""
        kind = self.of(number)
        if number > 1 and self.of(number - 1).temporary and not kind.failing:
            return extended_name(run_id, number)
        return kind.name(run_id, number)

    def digest(self) -> str:
        """Return a short hash of the workload. It omits the kinds' values(), as a hash can reveal a short secret."""
        return hashlib.sha256(json.dumps([kind.journaled() for kind in self.kinds]).encode()).hexdigest()[:8]

    def shares(self, services: int) -> list[int]:
        """Return the number of services of each kind, given the total number of ``services``."""
        rounds, remainder = divmod(services, len(self._kind_cycle))
        partial_round = Counter(self._kind_cycle[:remainder])
        return [rounds * kind.weight + partial_round[kind_index] for kind_index, kind in enumerate(self.kinds)]


def workload(kinds: str, image: str, replicas: int) -> Workload:
    """Build a Workload from module options. ``kinds`` is a JSON list, or "" to make all services identical."""
    if not kinds:
        return Workload([Kind(image, replicas)])
    try:
        parsed = [Kind(**kind) for kind in json.loads(kinds)]
    except (TypeError, ValueError) as error:
        raise ValueError(f"kinds: {error}") from None
    if not parsed:
        raise ValueError("kinds: the list is empty")
    if not all(isinstance(kind.weight, int) for kind in parsed) or all(kind.weight < 1 for kind in parsed):
        raise ValueError("kinds: each weight must be a whole number, and one must be 1 or more")
    if all(kind.failing for kind in parsed):
        raise ValueError("kinds: every kind is failing")
    return Workload(parsed)
