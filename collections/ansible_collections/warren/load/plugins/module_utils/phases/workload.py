# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the services of a run ask for: all the same, or what a list of kinds says, each as often as its weight."""

from __future__ import annotations

import dataclasses
import hashlib
import json
import typing as t
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.masking import masked

if t.TYPE_CHECKING:
    from collections.abc import Sequence


@dataclasses.dataclass(frozen=True)
class Kind:
    """Services that are alike; of ``weight`` times as many as of a kind with weight 1."""

    image: str
    replicas: int
    env: dict[str, str] = dataclasses.field(default_factory=dict)
    command: list[str] = dataclasses.field(default_factory=list)
    weight: int = 1

    def journaled(self) -> dict[str, t.Any]:
        """What a journal may hold of it: values of the environment can be secrets, whatever their names are."""
        command = json.loads(masked(json.dumps(self.command)))
        return {**dataclasses.asdict(self), "env": sorted(self.env), "command": command}

    def request(self, name: str) -> t.Any:
        """The CreateServiceRequest for a service of that name."""
        return message("CreateServiceRequest")(
            name=name,
            image=self.image,
            replicas=self.replicas,
            mode="replicated",
            env=self.env,
            command=self.command,
        )


class Workload:
    """Which kind each service is of. Kinds take turns, so that every part of a run has its share of each."""

    def __init__(self, kinds: Sequence[Kind]) -> None:
        self.kinds = kinds
        turns = [((turn + 0.5) / kind.weight, place) for place, kind in enumerate(kinds) for turn in range(kind.weight)]
        self._turns = [place for _when, place in sorted(turns)]

    def of(self, number: int) -> Kind:
        """The kind of a run's service ``number`` (from 1)."""
        return self.kinds[self._turns[(number - 1) % len(self._turns)]]

    def digest(self) -> str:
        """Tells workloads apart. It leaves out values of the environment: a short secret can be guessed from a hash."""
        return hashlib.sha256(json.dumps([kind.journaled() for kind in self.kinds]).encode()).hexdigest()[:8]

    def shares(self, services: int) -> list[int]:
        """How many of the first ``services`` are of each kind."""
        rounds, rest = divmod(services, len(self._turns))
        begun = Counter(self._turns[:rest])
        return [rounds * kind.weight + begun[place] for place, kind in enumerate(self.kinds)]


def workload(kinds: str, image: str, replicas: int) -> Workload:
    """The workload that modules take: ``kinds`` as a list in JSON, or "" for services that are all alike."""
    if not kinds:
        return Workload([Kind(image, replicas)])
    try:
        found = [Kind(**kind) for kind in json.loads(kinds)]
    except (TypeError, ValueError) as error:
        raise ValueError(f"kinds: {error}") from None
    if not found:
        raise ValueError("kinds: the list is empty")
    return Workload(found)
