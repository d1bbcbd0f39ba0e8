# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the steps that scale or update services: sizes, checks, times and plan lines. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Mapping

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.images import unfit
from ansible_collections.warren.load.plugins.module_utils.api.rollouts import SCALE, UPDATE, unsupported
from ansible_collections.warren.load.plugins.module_utils.api.timers import HEARTBEAT, SCHEDULER_TICK, WORKER_POLL
from ansible_collections.warren.load.plugins.module_utils.phases.rolling_update import SUFFIX
from ansible_collections.warren.load.plugins.module_utils.phases.scale import DOUBLE, MOST, scaled
from ansible_collections.warren.load.plugins.module_utils.units import many

from . import estimates
from .estimates import Options, Span
from .plan_text import NOTE, Lines

METHODS = {"scale": SCALE, "rolling_update": UPDATE}  # by phase
START = SCHEDULER_TICK + WORKER_POLL + HEARTBEAT  # seconds until a new replica is reported running, at most
STOP_TIMEOUT = 30.0  # seconds: a worker's poll, 10 s from SIGTERM to SIGKILL, a heartbeat, and a margin
POLL = 0.1  # seconds
LEAST_STOP_TIMEOUT, LEAST_POLL = 5.0, 0.02  # with a faster clock

Settings = Mapping[str, t.Any]


class RolloutError(Exception):
    """A step that cannot run. str() is a sentence with the remedy; ``setting`` is the one at fault, if any."""

    def __init__(self, sentence: str, setting: str = "") -> None:
        super().__init__(sentence)
        self.setting = setting


@dataclasses.dataclass
class _Group:
    services: int
    initial: int
    replicas: int


class Replicas:
    """Follows the replica counts of a run's services through its steps."""

    def __init__(self) -> None:
        self._groups: list[_Group] = []

    @property
    def total(self) -> int:
        return sum(one.services * one.replicas for one in self._groups)

    def create(self, settings: Settings) -> None:
        """Add the services of a create step."""
        for kind in settings.get("kinds_shown") or [settings]:
            self._groups.append(_Group(kind["services"], kind["replicas"], kind["replicas"]))

    def roll_out(self, phase: str, settings: Settings) -> dict[str, t.Any]:
        """Apply a step, and return what the functions below read of it. Raises RolloutError."""
        before = self.total
        own = self._scale(settings) if phase == "scale" else _update(settings)
        return own | {
            "containers": self.total,
            "containers_before": before,
            "containers_created": sum(one.services * one.initial for one in self._groups),
            "most_replicas": max(one.replicas for one in self._groups),
        }

    def _scale(self, settings: Settings) -> dict[str, t.Any]:
        to = str(settings.get("scale_to", DOUBLE))
        try:
            counts = [scaled(to, one.replicas, one.initial) for one in self._groups]
        except ValueError as error:
            raise RolloutError(f"scale_to is {to!r}: {error}.", "scale_to") from None
        if counts == [one.replicas for one in self._groups]:
            raise RolloutError(
                f"scale_to is {to}, which is already the replica count at this step: give another number.", "scale_to"
            )
        if max(counts) > MOST:
            raise RolloutError(f"this step gives a service more than {MOST} replicas: repeat it less often.")
        for group, count in zip(self._groups, counts, strict=True):
            group.replicas = count
        return {"scale_to": to}


def _update(settings: Settings) -> dict[str, t.Any]:
    if settings.get("simulated") and settings.get("dialect") == Dialect.TASKS:
        raise RolloutError(
            f"the simulator has no RPC {UPDATE} in the dialect `tasks`, and a rolling update needs it: set "
            "warren_load_dialect=containers and warren_load_managers=1."
        )
    if settings.get("dialect") == Dialect.TASKS:
        raise RolloutError(unsupported(UPDATE))
    image = settings.get("update_image") or ""
    # Only of a sandbox is it certain that no worker pulls images.
    hollow = bool(settings.get("sandbox")) and not settings.get("container_hosts")
    if image and not hollow and (wrong := unfit(image, "update_image")):
        raise RolloutError(wrong, "update_image")
    return {"update_image": image, "retag": hollow}


def conflict(anchor: str, phase: str, settings: Settings) -> str:
    """Why a step cannot run beside a step of phase ``anchor``; empty if it can."""
    if anchor not in METHODS:
        return ""
    if phase == "create" or (phase == "hold" and settings.get("churn")):
        return f"{phase} changes the services that {anchor} measures: remove `beside`."
    methods = settings.get("latency_methods", ()) if phase in ("latency", "throughput") else ()
    if any(word.partition(":")[0] == SCALE for word in methods):
        return f"calls of {SCALE} would undo the {anchor} step: take that method out of latency_methods."
    return ""


def scale_arguments(options: Options) -> dict[str, t.Any]:
    return {"to": options["scale_to"], **_timing(options)}


def update_arguments(options: Options) -> dict[str, t.Any]:
    return {"image": options["update_image"], "retag": options["retag"], **_timing(options)}


def scale_deadline(options: Options) -> float:
    """The deadline for starting the created containers, in proportion to how many there are now."""
    most = max(options["containers"], options["containers_before"])
    return float(options["await_deadline"] * max(1.0, most / options["containers_created"]))


def update_deadline(options: Options) -> float:
    """Long enough for a Warren that stops and replaces one replica at a time."""
    return float(
        scale_deadline(options) + options["most_replicas"] * (START + STOP_TIMEOUT) / estimates.speed_up(options)
    )


def scale_estimate(options: Options) -> Span:
    added = options["containers"] - options["containers_before"]
    return 0.0, min(_starting(options, abs(added)) + (_stopping(options) if added < 0 else 0), scale_deadline(options))


def update_estimate(options: Options) -> Span:
    """From all replicas at once to one after the other."""
    in_turn = (options["most_replicas"] - 1) * START / estimates.speed_up(options)
    return 0.0, min(_starting(options, options["containers"]) + in_turn + _stopping(options), update_deadline(options))


def scale_lines(options: Options) -> Lines:
    change = f"from {options['containers_before']} to {many(options['containers'], 'container')}"
    yield "Scales", f"all services at once, {change}" + (" in the first round" if options["step"]["rounds"] > 1 else "")


def update_lines(options: Options) -> Lines:
    default = f"a made-up tag ({SUFFIX}) of their image" if options["retag"] else "their current image"
    image = options["update_image"] or default
    yield "Updates", f"all services at once, {many(options['containers'], 'container')}, to {image}"
    if not (options["update_image"] or options["retag"]):
        yield (
            NOTE,
            "The rolling update redeploys the same image, since the workers may be unable to pull another. The run "
            "assumes that Warren still replaces the replicas. To change the image, set warren_load_update_image.",
        )


def _starting(options: Options, containers: int) -> float:
    return estimates.await_containers({**options, "containers": containers, "earlier": []})[1]


def _stopping(options: Options) -> float:
    return _stop_timeout(options) if options["real_workers"] else 0.0


def _timing(options: Options) -> dict[str, float]:
    return {"interval": max(LEAST_POLL, POLL / estimates.speed_up(options)), "stop_timeout": _stop_timeout(options)}


def _stop_timeout(options: Options) -> float:
    return max(LEAST_STOP_TIMEOUT, STOP_TIMEOUT / estimates.speed_up(options))
