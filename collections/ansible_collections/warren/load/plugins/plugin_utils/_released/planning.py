# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The planning functions of earlier releases, which take the options of the `plan` module."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from ansible_collections.warren.load.plugins.plugin_utils._phases.base import Span
from ansible_collections.warren.load.plugins.plugin_utils._phases.call_phase import MIN_DURATION_FRACTION as TOLERANCE
from ansible_collections.warren.load.plugins.plugin_utils._phases.create import MAX_KINDS_SHOWN as MOST_KINDS
from ansible_collections.warren.load.plugins.plugin_utils._phases.hold import MIN_STEADY_SECONDS as STEADY
from ansible_collections.warren.load.plugins.plugin_utils._phases.step import RunOptions
from ansible_collections.warren.load.plugins.plugin_utils._phases.throughput import (
    AB_CALLS,
    AB_CONCURRENCY,
    CALLS_EACH,
    CLIENTS,
)
from ansible_collections.warren.load.plugins.plugin_utils._phases.timing import (
    CALL,
    COLD,
    CREATE,
    PURGE,
    SCAN,
    SCHEDULE,
    WARM,
    span_text,
)
from ansible_collections.warren.load.plugins.plugin_utils._phases.timing import ESTIMATE_MARGIN as LIKE
from ansible_collections.warren.load.plugins.plugin_utils._phases.timing import estimate_calls as calls_in_turn
from ansible_collections.warren.load.plugins.plugin_utils.scenario.disk_space import PROFILE_BYTES as PROFILE
from ansible_collections.warren.load.plugins.plugin_utils.scenario.disk_space import hold_space_mb as room_held
from ansible_collections.warren.load.plugins.plugin_utils.scenario.disk_space import run_space_mb as room
from ansible_collections.warren.load.plugins.plugin_utils.scenario.expansion import built_in_steps, placeholder_settings
from ansible_collections.warren.load.plugins.plugin_utils.scenario.plan import COORDINATION_SECONDS as SHARING
from ansible_collections.warren.load.plugins.plugin_utils.scenario.plan import (
    HEAVY_NODE,
    SHARP_P99,
    Plan,
    PlanData,
    SampleCount,
)
from ansible_collections.warren.load.plugins.plugin_utils.scenario.schedule import Schedule
from ansible_collections.warren.load.plugins.plugin_utils.settings.load_plan import count_replacements as replaced

__all__ = [
    "AB_CALLS",
    "AB_CONCURRENCY",
    "CALL",
    "CALLS_EACH",
    "CLIENTS",
    "COLD",
    "CREATE",
    "HEAVY_NODE",
    "LIKE",
    "MOST_KINDS",
    "PROFILE",
    "PURGE",
    "SCAN",
    "SCHEDULE",
    "SHARING",
    "SHARP_P99",
    "STEADY",
    "TOLERANCE",
    "WARM",
    "Options",
    "calls_in_turn",
    "durations",
    "make_plan",
    "notes",
    "plan_facts",
    "plan_of",
    "plan_warnings",
    "replaced",
    "room",
    "room_held",
    "samples",
    "schedule_of",
    "span_text",
]

Options = Mapping[str, t.Any]


def schedule_of(options: Options) -> Schedule:
    defaults = {"containers": 0, "generators": [], "hold_profile_interval": 0.0}
    renamed = {"name": options.get("cluster", ""), "kinds": "", "kinds_shown": options.get("kinds") or []}
    settings = {**defaults, **{name: value for name, value in options.items() if value is not None}, **renamed}
    run = t.cast(RunOptions, placeholder_settings({"image_at_hand": None, **settings}))
    return Schedule(options.get("steps") or built_in_steps(options["scenario"], run), run)


def plan_of(options: Options) -> Plan:
    return Plan(
        schedule_of(options),
        judge_as=options["scenario"],
        managers=len(options.get("managers", ())),
        workers=options.get("workers", 0),
        results_path=options.get("results_path", ""),
        profiling=options.get("profiles", {}),
        given_notes=options.get("notes", ()),
    )


def make_plan(options: Options) -> PlanData:
    return plan_of(options).data()


def durations(options: Options) -> dict[str, Span]:
    return plan_of(options).durations()


def samples(options: Options) -> list[SampleCount]:
    return plan_of(options).samples


def notes(options: Options) -> list[str]:
    return [str(note) for note in plan_of(options).notes]


def plan_warnings(options: Options) -> list[str]:
    return plan_of(options).warnings


def plan_facts(options: Options, plan: PlanData) -> list[tuple[str, str]]:
    return plan_of(options).facts(plan)
