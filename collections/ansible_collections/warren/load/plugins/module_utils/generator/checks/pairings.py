# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The writes to a service that are sent at the same moment, and the RPCs that they pair."""

from __future__ import annotations

import itertools
import typing as t

from .writer import RPCS
from .writes import DELETE, DEPLOY, UPDATE

if t.TYPE_CHECKING:
    from collections.abc import Iterable

RACED = (UPDATE, DEPLOY, DELETE)


class Change(t.NamedTuple):
    """A kind of write, and the field that it sets."""

    kind: str
    field: str = ""


Rivals = tuple[Change, Change]

SET_IMAGE, SET_ENV, RESIZE = Change(UPDATE, "image"), Change(UPDATE, "env"), Change(UPDATE, "replicas")
ROLL_OUT, REMOVE = Change(DEPLOY, "image"), Change(DELETE)
# How often each pair is sent when all are. An update beside a delete loses less often than one beside an update.
# A build may lock only one of UpdateService's fields, so each meets every RPC with which it can lose.
ALL_RIVALS: dict[Rivals, int] = {
    (SET_IMAGE, SET_ENV): 6,
    (RESIZE, SET_ENV): 6,
    (RESIZE, SET_IMAGE): 6,
    (SET_IMAGE, REMOVE): 12,
    (SET_ENV, REMOVE): 12,
    (RESIZE, REMOVE): 12,
    (ROLL_OUT, SET_ENV): 8,
    (ROLL_OUT, RESIZE): 8,
    (ROLL_OUT, REMOVE): 16,
    (ROLL_OUT, ROLL_OUT): 4,
    (REMOVE, REMOVE): 4,
}
MIN_RACES, MIN_RACES_OF_ONE_WRITE = 12, 3


def name(kinds: Iterable[str]) -> str:
    """Return the name of the pairing of two kinds of write, such as "UpdateService and DeleteService"."""
    return " and ".join(RPCS[kind] for kind in sorted(kinds, key=RACED.index))


def needed(*, deploys: bool) -> dict[str, int]:
    """Return how many races of each pairing rule out a lost write. ``deploys`` is whether the build has that RPC.

    Two deploys, or two deletes, set the same thing, so they can only both be lost, or block each other.
    """
    offered = [kind for kind in RACED if deploys or kind != DEPLOY]
    return {
        name(pair): MIN_RACES_OF_ONE_WRITE if pair in ((DEPLOY, DEPLOY), (DELETE, DELETE)) else MIN_RACES
        for pair in itertools.combinations_with_replacement(offered, 2)
    }
