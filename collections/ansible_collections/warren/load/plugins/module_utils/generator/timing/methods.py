# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The RPCs that can be called to measure latency: reads, and writes that change nothing.

Each write costs one Raft commit and leaves the cluster unchanged, in both API dialects (checked in Warren's source and
against both builds). UpdateService sets a service to its current replica count, so Warren rewrites the record with a
new updated_at, which the scheduler and the reconciler ignore. DeleteSecret deletes an id that does not exist, which
Warren still commits. Creates are excluded, because they would have to be undone.
"""

from __future__ import annotations

import itertools
import random
import typing as t

from ...api.schema import message
from ...records import defaults

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from ...records.messages import ServiceRecord

READS = ("GetClusterInfo", "GetService", "ListContainers", "ListNodes", "ListSecrets", "ListServices", "ListVolumes")
WRITES = ("DeleteSecret", "UpdateService")
METHODS = (*READS, *WRITES)
DEFAULT = defaults.LATENCY_METHODS

Mix = dict[str, int]
"""The relative weight of each method among the calls."""


def parse_mix(words: Iterable[str]) -> Mix:
    """Parse entries such as ``ListServices:8`` into a Mix. The default weight is 1. Raise ValueError if invalid."""
    mix: Mix = {}
    for word in words:
        name, _colon, weight = word.strip().partition(":")
        if name not in METHODS:
            raise ValueError(f"{name!r} is not one of {', '.join(METHODS)}")
        if name in mix:
            raise ValueError(f"{name} is named twice")
        if weight and not (weight.isascii() and weight.isdigit() and 0 < int(weight) <= 1_000_000):
            raise ValueError(
                f"{word.strip()!r} must end in a weight that is a whole number from 1 to 1000000, such as {name}:8"
            )
        mix[name] = int(weight or 1)
    if not mix:
        raise ValueError(f"no method is named; name one of {', '.join(METHODS)}")
    return mix


def shuffled_methods(mix: Mix, calls: int, seed: int) -> list[str]:
    """Return the method name for each call, in random order. Each method's share follows its weight in the mix."""
    total = sum(mix.values())
    ends = [calls * part // total for part in itertools.accumulate(mix.values())]
    starts = [0, *ends[:-1]]
    plan = [name for name, start, end in zip(mix, starts, ends, strict=True) for _call in range(end - start)]
    random.Random(seed).shuffle(plan)
    return plan


def requests(run_id: str, services: Sequence[ServiceRecord]) -> dict[str, list[bytes]]:
    """Return the encoded requests for each RPC method. Calls to a method use its requests in rotation.

    ``services`` must hold only this run's services. If it is empty, methods that need a service get an empty list.
    """
    get, update = message("GetServiceRequest"), message("UpdateServiceRequest")
    special = {
        "GetService": [get(name=service.name).SerializeToString() for service in services],
        "UpdateService": [update(id=service.id, replicas=service.replicas).SerializeToString() for service in services],
        "DeleteSecret": [message("DeleteSecretRequest")(id=f"wl-{run_id}-no-secret").SerializeToString()],
    }
    return {name: special.get(name, [b""]) for name in METHODS}
