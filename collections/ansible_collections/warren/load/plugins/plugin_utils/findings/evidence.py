# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the rules of findings read, and what they yield."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import lookup, value_of

MOST_DEATHS = 5  # hosts that are named


@dataclasses.dataclass(frozen=True)
class Finding:
    """``sentence`` is what was seen, ``because`` a possible reason or a remedy (or empty).

    What this run did not measure is worded as an assumption: "In v1.6.0 ...", "Check whether ...".
    """

    id: str
    severity: str
    sentence: str
    because: str = ""


def only_scheduler(phases: t.Iterable[t.Mapping[str, t.Any]]) -> bool:
    """Whether the steps of a run are a create and an await, so that it is about the scheduler."""
    names = [str(phase.get("name")) for phase in phases]
    return names[names.index("create") :][:3] == ["create", "await", "cleanup"] if "create" in names else False


class Evidence:
    """The measurements and what belongs to them, with look-ups that survive what was not measured."""

    def __init__(self, document: dict[str, t.Any]) -> None:
        self.measurements: dict[str, t.Any] = document.get("measurements") or {}
        self.audit: dict[str, t.Any] = document.get("audit") or {}
        self.environment: dict[str, t.Any] = document.get("environment") or {}
        run = document.get("run") or {}
        self.marks: list[str] = run.get("marks") or []
        self.phases: list[dict[str, t.Any]] = run.get("phases") or []
        self.keep = bool(run.get("keep"))
        self.scenario = str(run.get("scenario") or "load")
        rows = (document.get("judgement") or {}).get("objectives") or []
        self.missed = [entry["id"] for entry in rows if entry.get("failing")]

    def get(self, path: str) -> t.Any:
        """What is at ``path`` (``await.placement``), or None."""
        return lookup(self.measurements, path)

    def value(self, path: str) -> float | None:
        """The number at ``path``, whether it stands alone or in ``{"value": ...}``."""
        return value_of(self.get(path))

    def count(self, path: str) -> int:
        """The number at ``path`` as a count, 0 where it was not measured."""
        return int(self.value(path) or 0)

    @property
    def clock_factor(self) -> float:
        """How much faster than Warren's the simulator's timers ran."""
        return value_of(self.environment.get("clock_factor")) or 1.0

    @property
    def scheduler_period(self) -> float | None:
        """The period of the scheduler in s, if this run measured it."""
        return self.value("latency.probes.scheduler_period")

    def rows(self, path: str) -> list[t.Any]:
        """The list at ``path``, empty where it was not measured."""
        found = self.get(path)
        return found if isinstance(found, list) else []

    def processes(self, *kinds: str) -> list[dict[str, t.Any]]:
        """The rows of the processes that were sampled."""
        kinds = kinds or ("managers", "workers", "others")
        return [row for kind in kinds for row in self.rows(f"resources.{kind}") if isinstance(row, dict)]

    def counts(self, path: str) -> dict[str, int]:
        """The {text: count} at ``path``, largest first."""
        found = self.get(path)
        if not isinstance(found, dict):
            return {}
        pairs = [(str(name), int(value_of(entry) or 0)) for name, entry in found.items()]
        return dict(sorted((pair for pair in pairs if pair[1]), key=lambda pair: (-pair[1], pair[0])))


def listed(counts: dict[str, int], what: str = "") -> str:
    """`` (3 x no leader, 1 x timed out)``, at most three, or nothing."""
    if not counts:
        return ""
    shown = [f"{count} {name}" if what else f"{count} x {name}" for name, count in list(counts.items())[:3]]
    more = f", {len(counts) - 3} more kinds" if len(counts) > 3 else ""
    return f" ({what + ': ' if what else ''}{', '.join(shown)}{more})"
