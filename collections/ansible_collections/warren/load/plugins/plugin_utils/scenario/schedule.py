# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the steps of a run add up to: sizes, deadlines and lanes. Pure. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import functools
import itertools
import typing as t
from collections.abc import Mapping, Sequence

from .estimates import Options, replaced
from .phases import PHASES, phase_of
from .rollouts import METHODS

Step = Mapping[str, t.Any]
CREATING = ("create", "capacity")  # of a search, only the load that it starts with is known
THROUGHPUT_CALLS = 300_000  # module throughput keeps no more samples


@dataclasses.dataclass(frozen=True)
class Schedule:
    """The steps of a run. ``settings``: the keys of lookup `cluster`, or the options of module `plan`."""

    steps: Sequence[Step]
    settings: Mapping[str, t.Any]

    def options(self, step: Step) -> Options:
        """What the functions of the step's phase take."""
        own = {**self.settings, **step["settings"], "step": step, "phases": self.phases}
        if step["phase"] == "create":
            own["await_follows"] = self._await_follows(step)
        return own | {"containers": own.get("containers") or own["services"] * own["replicas"]}

    def _await_follows(self, step: Step) -> bool:
        """Whether an await is the next step, and nothing runs beside either."""
        return any(
            one["key"] == step["key"] and then["phase"] == "await" and not (one["companions"] or then["companions"])
            for one, then in itertools.pairwise(self.steps)
        )

    def of_phase(self, phase: str) -> list[Options]:
        return [self.options(step) for step in self.steps if step["phase"] == phase]

    @property
    def phases(self) -> list[str]:
        """The phases that occur, in order."""
        return list(dict.fromkeys(step["phase"] for step in self.steps))

    @property
    def absent(self) -> list[str]:
        """The keys of the measurements that no step fills."""
        keys = {name: {name, *phase.yields} for name, phase in PHASES.items()}
        filled = {key for name in self.phases for key in keys.get(name, ())}
        return sorted({key for own in keys.values() for key in own} - filled)

    @property
    def companions(self) -> dict[str, str]:
        """The hosts that run steps beside others, with the phase of each."""
        return {step["host"]: step["phase"] for step in self.steps if step["beside"]}

    @functools.cached_property
    def shared(self) -> list[str]:
        """The keys of the steps that several generators share. Of steps that run side by side, only the first."""
        first: dict[str, str] = {}
        for step in self.steps:
            if phase_of(step).shared(self.options(step)):
                first.setdefault(step["beside"] or step["key"], step["key"])
        return list(first.values())

    def peak(self, what: str) -> int:
        """The most "services" or "containers" that the run asks for at one time."""
        most = live = 0
        for step in self.steps:
            if step["phase"] in CREATING:
                live += self.options(step)[what]
            elif step["phase"] == "scale" and what == "containers":
                live = self.options(step)[what]
            most, live = max(most, live), 0 if step["phase"] == "settle" else live
        return most

    @property
    def container_records(self) -> int:
        """How many there are before cleanup: the containers of deleted services run on until they are purged."""
        churned = sum(
            one["replicas"] * replaced(one["services"], one["churn"], one["hold"], one["churn_interval"])
            for one in self.of_phase("hold")
            if not one["churn_purge"]
        )
        created = sum(one["containers"] for phase in CREATING for one in self.of_phase(phase))
        added = max((one["containers"] - one["containers_created"] for one in self.of_phase("scale")), default=0)
        return int(churned + created + max(0, added))

    @property
    def methods(self) -> list[str]:
        """The RPCs that the steps need and a Warren may lack."""
        return [METHODS[phase] for phase in self.phases if phase in METHODS]

    @property
    def hold(self) -> float:
        """Seconds for which the load is held."""
        return float(sum(one["hold"] for one in self.of_phase("hold")))

    @property
    def calls(self) -> int:
        """How many calls are kept as samples at most."""
        planned = sum(one["latency_calls"] for one in self.of_phase("latency"))
        return int(planned + THROUGHPUT_CALLS * len(self.of_phase("throughput")))

    def deadline(self, step: Step) -> float:
        return float(phase_of(step).deadline(self.options(step)))

    @property
    def longest(self) -> float:
        """Seconds after which all steps have reached their deadlines."""
        seconds = {step["key"]: self.deadline(step) for step in self.steps}
        main = (step for step in self.steps if not step["beside"])
        return sum(max(seconds[key] for key in (step["key"], *step["companions"])) for step in main)

    @property
    def judged_apart(self) -> list[dict[str, t.Any]]:
        """Option `steps` of module judge."""
        return [
            {
                **{name: step[name] for name in ("key", "id", "phase")},
                "stands_for": [] if phase_of(step).merge else [step["phase"], *phase_of(step).yields],
            }
            for step in self.steps
            if step["separate"]
        ]

    @property
    def resumable(self) -> list[dict[str, t.Any]]:
        """Option `steps` of module resume."""
        return [
            {
                **{name: step[name] for name in ("key", "phase", "beside")},
                "resume": phase_of(step).resume,
                **{name: self.options(step)[name] for name in ("services", "replicas")},
            }
            for step in self.steps
        ]
