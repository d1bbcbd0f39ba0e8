# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Group the results of many hosts, so that the output does not grow with them."""

from __future__ import annotations

import dataclasses
import typing as t

from ...module_utils.text.host_trouble import gist
from ..ansible_glue.ansible_compat import AggregateStats, Task
from ..display.host_names import folded

MAX_LISTED_HOSTS = 3  # hosts that a line names; more are counted
MAX_RECAP_LINES = 10  # with more hosts, those with equal counts share a line
COUNTERS = ("ok", "failures", "dark", "changed", "skipped", "rescued", "ignored")


@dataclasses.dataclass
class HostGroup:
    """The hosts on which a task had the same outcome. ``details`` are the lines of the first of them."""

    word: str
    task: Task
    details: list[str]
    hosts: list[str] = dataclasses.field(default_factory=list)


class Groups:
    """The outcomes that are yet to be printed."""

    def __init__(self) -> None:
        self._groups: dict[tuple[str, str, str], HostGroup] = {}

    def __len__(self) -> int:
        return len(self._groups)

    def add(self, word: str, host: str, task: Task, details: t.Sequence[str] = ()) -> None:
        reason = gist(host.partition(" ")[0], " ".join(details))
        group = self._groups.setdefault((word, task.get_name(), reason), HostGroup(word, task, list(details)))
        group.hosts.append(host)
        if host == min(group.hosts, key=lambda name: (len(name), name)):
            group.details = list(details)

    def take(self) -> list[HostGroup]:
        groups, self._groups = list(self._groups.values()), {}
        return groups


def folded_stats(stats: AggregateStats) -> AggregateStats:
    """Return the recap's statistics without hosts that skipped every task. Many hosts share entries if they can."""
    hosts_by_counts: dict[tuple[int, ...], list[str]] = {}
    action_counters = [getattr(stats, name) for name in COUNTERS if name != "skipped"]
    active_hosts = [host for host in stats.processed if any(counter.get(host) for counter in action_counters)]
    for host in active_hosts:
        hosts_by_counts.setdefault(tuple(getattr(stats, name).get(host, 0) for name in COUNTERS), []).append(host)
    result = type(stats)()
    result.custom = stats.custom
    for counts, hosts in hosts_by_counts.items():
        for label in [folded(hosts, MAX_LISTED_HOSTS)] if len(active_hosts) > MAX_RECAP_LINES else hosts:
            result.processed[label] = 1
            for name, count in zip(COUNTERS, counts, strict=True):
                getattr(result, name)[label] = count
    return result
