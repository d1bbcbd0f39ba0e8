# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Journals for tests, given as the JSON of their lines."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.generator.polling.record_watch import TimeKeeper
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.plugins.module_utils.records.container_ids import ServiceLogs, service_row
from ansible_collections.warren.load.plugins.module_utils.records.events import BY_TAG

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from ansible_collections.warren.load.plugins.module_utils.records.events import Event


def events_of(lines: Iterable[Mapping[str, object]]) -> list[Event]:
    """Return the lines as events, none of which may be damaged."""
    damaged: list[str] = []
    events = list(journal.intact(map(dict, lines), damaged.append))
    assert not damaged, damaged
    return events


def as_events(lines: Iterable[Mapping[str, object]]) -> list[Event]:
    """Return lines that have only the fields which a test needs as events, without checking them."""
    return [BY_TAG[str(line["event"])](**line) for line in lines]


def container_times(events):
    """Return when the polls in a journal saw each container change."""
    keeper = TimeKeeper()
    for event in events:
        keeper.apply(event)
    return keeper.times()


def service_histories(events):
    """Return the history of each service that had containers."""
    return [service_row(log) for log in ServiceLogs(events).by_id.values() if log.ids]
