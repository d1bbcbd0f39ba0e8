# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the measurements of the steps that killed containers. PRIVATE to the collection."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

from ansible_collections.warren.load.plugins.module_utils.phases.victims import PHASE

from .container_records import Watch
from .measurement import tree_at
from .model import Measurements


def kills(measurements: Measurements) -> dict[str, Measurements]:
    """Return the measurements of each `kill_containers` step, by its key."""
    return _kill_steps_in(tree_at(measurements, "steps")) or _kill_steps_in({PHASE: measurements.get(PHASE)})


def _kill_steps_in(steps: Measurements) -> dict[str, Measurements]:
    return {key: tree_at(step) for key, step in steps.items() if {"killed", "unreplaced"} <= tree_at(step).keys()}


def with_exit_codes(measurements: Measurements, samplers: Sequence[Measurements]) -> Measurements:
    """Add to each step the exit code of the container that got SIGTERM. It is None if there was none, or unknown."""
    if not (steps := kills(measurements)):
        return measurements
    codes: dict[object, int | None] = {name: 0 for result in samplers for name in tree_at(result, "_exits")}  # hollow
    for result in (result for result in samplers if result.get("containerd")):
        codes |= {name: code for name, _start, _end, code, _oom in t.cast(Watch, result["containerd"])["lives"]}

    def with_exit_code(step: Measurements) -> Measurements:
        return step | {"exit_code": codes.get(step["terminated"])} if "terminated" in step else step

    separate_steps = {key: with_exit_code(step) for key, step in steps.items() if key in tree_at(measurements, "steps")}
    steps_update = {"steps": tree_at(measurements, "steps") | separate_steps} if separate_steps else {}
    return measurements | steps_update | {PHASE: with_exit_code(tree_at(measurements, PHASE))}
