# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put the problems of the parts of qualify.yml on one scorecard."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Sequence

from ...module_utils.text.units import all_of
from ..report.command import repeating
from ..report.model import Problem
from ..results.model import RunCommand
from .failures import RowFailure
from .part_results import PartResult
from .parts import HYBRID, SERVICES, WORKER

# For a part that fails alone: the part that differs least from it, and how.
_CONTROLS = {
    WORKER: (SERVICES, "the same build's managers and hollow workers"),
    HYBRID: (WORKER, "the same build as a separate manager and worker"),
}


def of_part(problem: Problem, part: str, command: RunCommand) -> Problem:
    """Return a copy of the problem with the part's name in its title, and with the command that repeats the part."""
    return dataclasses.replace(problem, title=f"{part}: {problem.title}", repeat=repeating(command, part=part))


def merged(parts: Sequence[PartResult], failures: Sequence[RowFailure], command: RunCommand) -> Iterator[Problem]:
    """Yield the problems of all parts. One that several parts have is yielded for the first, and names the others."""
    by_cause: dict[object, list[tuple[Problem, str]]] = {}
    firsts: list[Problem] = []
    for part in parts:
        for problem in part.problems:
            origins = [failure.cause or failure for failure in failures if failure.problem is problem]
            is_repeat = origins and all(origin.part is not part for origin in origins)
            first = origins[0].problem if is_repeat else problem
            first = next((other for other in firsts if _share_cause(other, first)), first)
            firsts.append(first)
            by_cause.setdefault(part.host_error or id(first), []).append((problem, part.name))
    green_parts = {part.name for part in parts if part.green}
    for (problem, name), *others in by_cause.values():
        if others:
            names = all_of(list(dict.fromkeys(other_name for _problem, other_name in others)))
            also = f"The {'parts' if others[1:] else 'part'} {names} failed in the same way."
            yield of_part(dataclasses.replace(problem, effects=[*problem.effects, also]), name, command)
        elif name in _CONTROLS and problem.verdict == "fail" and _CONTROLS[name][0] in green_parts:
            control, difference = _CONTROLS[name]
            also = f"The part {control} passed with {difference}."
            yield of_part(dataclasses.replace(problem, effects=[*problem.effects, also]), name, command)
        else:
            yield of_part(problem, name, command)


def _share_cause(first: Problem, second: Problem) -> bool:
    if first.verdict == second.verdict == "error":
        return first.title == second.title
    return bool(first.cause_key and second.cause_key and first.cause_key.is_shared_by(second.cause_key))


def with_one_command(problems: Sequence[Problem]) -> list[Problem]:
    """Keep the command that repeats a part only with its last problem."""
    last_by_command = {problem.repeat: problem for problem in problems}
    return [
        problem if last_by_command[problem.repeat] is problem else dataclasses.replace(problem, repeat="")
        for problem in problems
    ]
