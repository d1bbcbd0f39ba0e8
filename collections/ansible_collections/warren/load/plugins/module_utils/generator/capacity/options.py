# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the ``capacity`` module."""

from __future__ import annotations

import dataclasses
import typing as t

from ...judge.rows import ObjectiveError, ValidObjective, load_rows
from ...records import defaults
from ..polling.observing import check_positive, check_run_id
from ..timing.methods import DEFAULT, parse_mix
from ..workload import workload
from .search import DIMENSIONS

SCENARIO = "capacity"  # the scenario name used when checking a load size against the objectives
MAX_SIZES = {"services": 20_000, "replicas": 2000, "nodes": 5000, "rate": 50_000}
FIRST_SIZES = {"nodes": 25, "rate": 200}


def size_that_fits(containers: int | None, dimension: str, kinds: str, services: int, replicas: int) -> int | None:
    """Return the largest size with at most ``containers``, or None if that does not limit the search."""
    heaviest = max(kind.replicas for kind in workload(kinds, "", replicas).kinds)
    per_unit = {"services": heaviest, "replicas": services}.get(dimension)
    return max(1, containers // per_unit) if per_unit and containers else None


@dataclasses.dataclass(frozen=True)
class Options:
    """The options of a capacity search, as documented in the ``capacity`` module."""

    run_id: str
    image: str
    objectives: list[dict[str, object]]
    dimension: str = defaults.CAPACITY_DIMENSION
    budget: float = defaults.CAPACITY_BUDGET
    start: int | None = None
    max_size: int | None = None
    max_containers: int | None = None
    predict: int | None = None
    services: int = 50
    replicas: int = 3
    kinds: str = ""
    rate: float = 50.0
    seconds: float = 20.0
    methods: list[str] = dataclasses.field(default_factory=lambda: [DEFAULT])
    scale: str = defaults.SCALE
    fail_at: str = defaults.FAIL_AT
    clock_factor: float = defaults.CLOCK_FACTOR
    hollow_workers: str | None = None
    hollow_command: list[str] = dataclasses.field(default_factory=list)
    processes: list[dict[str, t.Any]] = dataclasses.field(default_factory=list)
    _stop_at_failure: bool = False

    def __post_init__(self) -> None:
        check_run_id(self.run_id)
        if self.dimension not in DIMENSIONS:
            raise ValueError(f"dimension: {self.dimension!r} is unknown; use one of {', '.join(DIMENSIONS)}")
        numbers = ("budget", "services", "replicas", "rate", "seconds", "clock_factor")
        optional = ("start", "max_size", "max_containers", "predict")
        check_positive(**{name: getattr(self, name) for name in numbers + optional if getattr(self, name) is not None})
        if self.dimension == "nodes" and not self.hollow_command:
            raise ValueError("hollow_command: give the command that starts hollow workers, or choose another dimension")
        if self.dimension == "replicas" and self.kinds:
            raise ValueError(
                "kinds: each kind of service sets its own number of replicas; leave this option out, or choose "
                "another dimension"
            )
        if any(kind.failing for kind in workload(self.kinds, self.image, self.replicas).kinds):
            raise ValueError("kinds: the records of failing services grow with time, not with size; leave those out")
        parse_mix(self.methods)
        self.objective_rows()

    def objective_rows(self) -> list[ValidObjective]:
        """Validate the objectives and return them as ValidObjective objects. Raise ValueError if any is invalid."""
        try:
            return load_rows(self.objectives)
        except ObjectiveError as error:
            raise ValueError(f"objectives: {error}") from error

    @property
    def stop_at_failure(self) -> bool:
        return self._stop_at_failure

    @property
    def largest_size(self) -> int:
        """The largest load size that the capacity search may try."""
        largest = self.max_size or MAX_SIZES[self.dimension]
        fitting = size_that_fits(self.max_containers, self.dimension, self.kinds, self.services, self.replicas)
        return min(largest, fitting or largest)

    @property
    def capped_by(self) -> str:
        """The name of the limit on the load size, for reports: the workers' free memory or the configured maximum."""
        limited = self.largest_size < (self.max_size or MAX_SIZES[self.dimension])
        return "the workers' free memory" if limited else "warren_load_capacity_max"

    @property
    def first_size(self) -> int:
        """The first load size that the capacity search tries."""
        return min(self.largest_size, self.start or FIRST_SIZES.get(self.dimension) or getattr(self, self.dimension))

    def journaled(self) -> dict[str, object]:
        """Return the options to record in the journal."""
        return {
            name: getattr(self, name) for name in ("run_id", "dimension", "budget", "services", "replicas", "image")
        }
