# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The simulator's defects and repairs. Both are off by default.

A defect is a deliberately seeded bug. A repair turns off a real Warren bug that the simulator otherwise reproduces.
"""

from __future__ import annotations

import dataclasses

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import OF_THE_SIMULATOR

# Maps each defect's name to (default value of its parameter, description).
DEFECTS: dict[str, tuple[float, str]] = {
    "slow-list": (300, "ListServices takes this many ms longer"),
    "list-lock": (800, "a create holds a lock for this many ms, and ListServices waits for it"),
    "delete-lock": (800, "a delete holds a lock for this many ms, and ListServices waits for it"),
    "double-read": (0, "ListServices reads the store twice"),
    "empty-list": (10, "every Nth ListServices reply is empty"),
    "short-list": (10, "every Nth ListServices reply lacks its last service"),
    "twice-listed": (10, "every Nth ListServices reply repeats its first service in place of the last"),
    "wrong-field": (10, "every Nth ListServices reply has one replica too many in each service"),
    "newest-missing": (0, "ListServices lacks the newest service"),
    "broken-get": (0, "GetService always fails"),
    "stale-container": (0, "GetContainer returns the state that a container had when it was created"),
    "wrong-container": (0, "GetContainer returns another replica of the same service"),
    "refused-heartbeat": (5, "every Nth heartbeat is refused"),
    "slow-containers": (1500, "ListContainers takes this many ms longer"),
    "list-crash": (600, "the manager dies at its Nth ListServices"),
    "list-threads": (1, "each ListServices leaves this many threads that never end"),
    "list-files": (1, "each ListServices leaves this many files open"),
    "create-memory": (12, "each create keeps this many MiB in memory"),
    "heartbeat-garbage": (1, "each heartbeat allocates this many MiB"),
    "lost-delete": (10, "every Nth delete is acknowledged but not done"),
    "hung-delete": (30, "after this many deletes, each further one is neither done nor answered"),
    "collect": (30, "each reconciler pass deletes the record of a running container that is older than N seconds"),
    "replace": (1, "every Nth scheduler pass stops a healthy container, which is then replaced"),
    "extra-replica": (1, "the scheduler gives each service this many containers too many"),
    "scheduler-nap": (15, "every tenth scheduler pass first sleeps for N seconds"),
    "eager-scheduler": (0, "the scheduler runs after each create instead of on a timer"),
    "scheduler-tick": (20, "the scheduler runs every N seconds"),
    "reconciler-tick": (30, "the reconciler runs every N seconds"),
    "node-down": (60, "a node is down after N seconds without a heartbeat"),
    "periodic-stop": (1000, "the manager stalls for this many ms every 15 s"),
    "leak": (4, "memory grows by this many MiB a second"),
    "leak-threads": (1, "this many threads a second are started that never end"),
    "leak-files": (1, "this many files a second are opened and never closed"),
    "kept-memory": (64, "each deleted service leaves this many KiB in memory"),
    "kept-threads": (1, "each deleted service leaves this many threads that never end"),
    "kept-files": (1, "each deleted service leaves this many files open"),
    "crash": (100, "the manager dies when it has acknowledged this many creates"),
    "orphan": (10, "every Nth container record is never deleted"),
    "freeze": (500, "the manager stalls for this many ms every 5 s"),
    "lost-write": (10, "every Nth create is acknowledged but not stored"),
    "duplicate-write": (10, "every Nth create is stored twice"),
    "refused-create": (10, "every Nth create is refused"),
    "refused-update": (10, "every Nth UpdateService is refused"),
    "undead": (10, "every Nth deleted service is back a second later, until it is deleted again"),
    "short-handed": (10, "services older than N seconds have one container too few"),
    "late-schedule": (12, "the scheduler ignores a service for its first N seconds"),
    "unnoticed": (0, "silent nodes are never marked down"),
    "stranded": (0, "containers of a node that is down are never marked failed, so nothing replaces them"),
    "stuck-scale": (0, "the scheduler ignores a change of the replica count"),
    "service-limit": (100, "creates are refused beyond this many services"),
    "list-limit": (100, "ListServices takes 300 ms longer beyond this many services"),
    "scheduler-limit": (100, "the scheduler skips five of six ticks beyond this many services"),
    "memory-limit": (100, "the manager holds 100 MiB more beyond this many services"),
    "heartbeat-limit": (300, "a heartbeat with more than this many containers misses its deadline"),
    "node-limit": (50, "all heartbeats miss their deadline beyond this many nodes"),
    "rate-limit": (500, "ListServices answers this many calls a second, and the others queue"),
    "no-leader": (0, "this manager never knows a leader"),
    "client-certificates": (0, "every RPC but RequestCertificate demands a client certificate"),
    "join-quorum-loss": (0, "a `manager join` of dialect containers reaches the leader before it fails"),
}


@dataclasses.dataclass(frozen=True)
class Defects:
    """The simulated bugs (defects) and bug fixes (repairs) that are enabled.

    ``switches`` maps the name of each enabled defect to its numeric parameter.
    """

    switches: dict[str, float] = dataclasses.field(default_factory=dict)
    repairs: frozenset[str] = frozenset()

    def __contains__(self, name: str) -> bool:
        return name in self.switches

    def number(self, name: str) -> float:
        """Return the numeric parameter of the enabled defect ``name``."""
        return self.switches[name]

    def timer(self, name: str, default: float) -> float:
        """Return the timer period in seconds that the defect ``name`` sets, or ``default`` if it is not enabled."""
        return self.switches.get(name, default)

    def triggers(self, name: str, count: int) -> bool:
        """Return whether the defect ``name`` triggers on event number ``count`` (1-based).

        An enabled defect triggers on every Nth event, where N is its parameter.
        """
        return name in self.switches and count % max(1, int(self.switches[name])) == 0


def parse_defects(texts: list[str], repairs: list[str]) -> Defects:
    """Parse the `--defect NAME[=NUMBER]` and `--repair` values. Raises ValueError with a message for the user."""
    switches: dict[str, float] = {}
    for text in texts:
        name, equals, number = text.partition("=")
        if name not in DEFECTS:
            raise ValueError(f"--defect {text}: there is no such defect; choose from {', '.join(sorted(DEFECTS))}")
        try:
            switches[name] = float(number) if equals else DEFECTS[name][0]
        except ValueError:
            raise ValueError(f"--defect {text}: {number!r} is not a number") from None
        if name == "rate-limit" and not switches[name] > 0:
            raise ValueError(f"--defect {text}: the rate must be more than 0")
        if name.endswith("-tick") and not switches[name] > 0:
            raise ValueError(f"--defect {text}: the period must be more than 0")
    unknown = sorted(set(repairs) - set(OF_THE_SIMULATOR))
    if unknown:
        choices = ", ".join(sorted(OF_THE_SIMULATOR))
        raise ValueError(f"--repair {unknown[0]}: there is no such repair; choose from {choices}")
    return Defects(switches, frozenset(repairs))
