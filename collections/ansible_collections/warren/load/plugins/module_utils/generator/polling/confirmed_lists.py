# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read a list again before concluding that an item is missing.

A faulty Warren can omit items from a reply. A phase that believed a single reply would then stop measuring those items,
or never delete them. The caller counts such wrong replies.
"""

from __future__ import annotations

import typing as t

from ...records.digest import RECENT_RECORDS
from ...records.run_names import PURGE_MARK, run_id_of_trial

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from ...records.messages import HasId

    _Item = t.TypeVar("_Item", bound=HasId)

MAX_READS = 4


def must_stay(item: object) -> bool:
    """Return whether a list is wrong if it omits this item between two lists that have it.

    A retired container is exempt: a heartbeat can restore its record just after the reconciler has deleted it. That
    is the known defect `revived-records`, and the caller counts it as such.
    """
    return getattr(item, "desired_state", "") != "shutdown"


def is_revivable(item: object) -> bool:
    """Return whether an item's return would count as `revived-records`. Our own purge can restore a record too."""
    if run_id_of_trial(getattr(item, "service_name", "")):  # no other check may depend on these
        return False
    return not must_stay(item) and getattr(item, "runtime_container_id", "") != PURGE_MARK


class ConfirmedList:
    """Fetches a list from a manager, and fetches it again whenever the reply may be incomplete.

    By default, the first reply is double-checked, and so is any reply that lacks an item of the previous one. Pass
    ``polled=True`` for a large list that is polled frequently. A reply is then double-checked only if items have
    disappeared and none were added.
    """

    def __init__(self, *, polled: bool = False) -> None:
        self._polled = polled
        self._ids: set[str] | None = None
        self._staying: set[str] = set()
        self.omitted: set[str] = set()  # ids that one reply omitted, although an earlier and a later reply listed them
        self.revived: set[str] = set()  # the same for retired items
        self._retired_and_gone: dict[str, None] = {}  # oldest first
        self._most_items = 0

    async def read(self, fetch: Callable[[], Awaitable[list[_Item]]]) -> list[_Item]:
        """Fetch the list. If it may be incomplete, refetch it until two non-empty replies agree.

        Return the union of all replies, with the latest version of each item.
        """
        items = await fetch()
        by_id = {item.id: item for item in items}
        ids = set(by_id)
        absent_ids = self._staying - ids
        retired_and_gone = self._retired_and_gone | dict.fromkeys((self._ids or set()) - self._staying - ids)
        if self._needs_confirming(ids):
            for _read in range(MAX_READS - 1):
                reread = {item.id: item for item in await fetch()}
                replies_agree = bool(reread) and reread.keys() == by_id.keys()
                by_id |= reread
                if replies_agree:
                    break
            items, ids = list(by_id.values()), set(by_id)
        self._ids, self._staying = ids, {item_id for item_id, item in by_id.items() if must_stay(item)}
        self.omitted = absent_ids & self._staying
        self.revived = {item_id for item_id in retired_and_gone.keys() & ids if is_revivable(by_id[item_id])}
        self._most_items = max(self._most_items, len(ids))
        # Only a heartbeat that was in flight restores a record, so those that went long ago stay gone.
        still_gone = [item_id for item_id in retired_and_gone if item_id not in ids]
        self._retired_and_gone = dict.fromkeys(still_gone[-self._most_items - RECENT_RECORDS :])
        return items

    def _needs_confirming(self, ids: set[str]) -> bool:
        if self._ids is None:
            return not self._polled
        return ids < self._ids if self._polled else not ids >= self._ids
