# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put the problems of the parts of qualify.yml on one scorecard."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Iterator, Sequence

from ...module_utils.text.units import all_of
from ..report.model import Problem
from ..report.wording import sentence
from ..results.model import RunCommand
from .part_results import PartResult
from .parts import HYBRID, LOAD, SERVICES, WORKER, command_for

# For a part that fails alone: the part that differs least from it, and how.
_CONTROLS = {
    WORKER: (SERVICES, "the same build's managers and hollow workers"),
    HYBRID: (WORKER, "the same build as a separate manager and worker"),
}


class Shown(t.NamedTuple):
    """A problem of a part."""

    part: PartResult
    problem: Problem


def by_cause(parts: Sequence[PartResult]) -> list[list[Shown]]:
    """Group the problems of all parts by their cause. The first of a group is the one that the scorecard shows."""
    groups: list[list[Shown]] = []
    for part in parts:
        earlier = [(shown, group) for group in groups for shown in group]
        for problem in part.problems:
            key = problem.cause_key
            alike = [
                (shown.problem.cause_key.covers, group)
                for shown, group in earlier
                if key.resembles(shown.problem.cause_key, does_more=_does_more(part.name, shown.part.name))
            ]
            new_signs = key.signs.difference(*(covered for covered, _group in alike))
            if alike and not new_signs:
                min(alike, key=lambda pair: key.signs.isdisjoint(pair[0]))[1].append(Shown(part, problem))
            else:
                groups.append([Shown(part, _led_by(new_signs, problem) if alike else problem)])
    return groups


def _does_more(part: str, earlier: str) -> bool:
    return (earlier in (LOAD, SERVICES) and part not in (LOAD, SERVICES)) or (earlier, part) == (WORKER, HYBRID)


def _led_by(signs: frozenset[str], problem: Problem) -> Problem:
    """Return the problem under a title that no earlier part's problem has, if one of its findings gives one."""
    new = [finding.sentence for finding in problem.findings if finding.sign in signs]
    if problem.stack or not new:
        return problem
    evidence = [text for text in problem.evidence if text != new[0]]
    return dataclasses.replace(problem, title=sentence(new[0]), brief=new[0].rstrip("."), evidence=evidence)


def of_part(problem: Problem, part: str, command: RunCommand) -> Problem:
    """Return a copy of the problem with the part's name in its title, and with the command that repeats the part."""
    return dataclasses.replace(problem, title=f"{part}: {problem.title}", repeat=command_for([part], command))


def merged(parts: Sequence[PartResult], causes: Sequence[Sequence[Shown]], command: RunCommand) -> Iterator[Problem]:
    """Yield one problem for each cause: that of the first part, which names the others."""
    green_parts = {part.name for part in parts if part.green}
    for (part, problem), *others in causes:
        effects = list(problem.effects)
        control, difference = _CONTROLS.get(part.name, ("", ""))
        if names := list(dict.fromkeys(other.part.name for other in others)):
            effects.append(f"The {'parts' if names[1:] else 'part'} {all_of(names)} failed in the same way.")
        elif problem.verdict == "fail" and control in green_parts:
            effects.append(f"The part {control} passed with {difference}.")
        yield of_part(dataclasses.replace(problem, effects=effects), part.name, command)


def with_one_command(problems: Sequence[Problem]) -> list[Problem]:
    """Keep the command that repeats a part only with its last problem."""
    last_by_command = {problem.repeat: problem for problem in problems}
    return [
        problem if last_by_command[problem.repeat] is problem else dataclasses.replace(problem, repeat="")
        for problem in problems
    ]
