# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a report says, whatever its format. PRIVATE to the collection.

Every text is plain and may come from a server or a user: renderers escape it.
"""

from __future__ import annotations

import dataclasses

from ansible_collections.warren.load.plugins.plugin_utils._common.blocks import Fact, Section, Table


@dataclasses.dataclass(frozen=True)
class Objective:
    id: str
    label: str
    sentence: str
    kind: str
    """``judged``, ``advisory`` (measured, but does not count) or ``not judged``."""
    verdict: str
    advisory: str
    """The verdict that an advisory row would get."""
    sign: str
    level: str
    value: str
    interval: str
    """``1.72 to 1.78``, in the unit of the value; empty if it has none."""
    limit: str
    """The limit that decides: ``< 100``."""
    target: str
    acceptable: str
    detail: str
    """The value with its interval, sample count and coverage; empty if the value says it all."""
    decided: str
    note: str
    marks: tuple[str, ...]
    direction: str
    advice: tuple[str, ...]


@dataclasses.dataclass(frozen=True)
class Finding:
    id: str
    severity: str
    sentence: str
    because: str
    needs_action: bool


@dataclasses.dataclass(frozen=True)
class Problem:
    """One cause of a run that did not pass."""

    title: str
    verdict: str
    symptoms: tuple[str, ...]
    """The other objectives that failed with it."""
    evidence: tuple[str, ...]
    next_steps: tuple[str, ...]
    objectives: tuple[str, ...] = ()
    findings: tuple[Finding, ...] = ()


@dataclasses.dataclass(frozen=True)
class Trust:
    """Whether the figures can be trusted."""

    fit: bool | None
    """Whether the generator was fit to measure; None if it was not audited."""
    audit: str
    calibration: str
    marks: tuple[Fact, ...]
    """The name of each mark, with its sentence."""
    incomplete: str


@dataclasses.dataclass(frozen=True)
class Report:
    run_id: str
    subject: str
    """``scale small, 50 services of 3, 109 s``."""
    started: str
    verdict: str
    green: bool
    headline: str
    """``✓ PASS``."""
    sentence: str
    trust: Trust
    problems: tuple[Problem, ...]
    objectives: tuple[Objective, ...]
    findings: tuple[Finding, ...]
    sections: tuple[Section, ...]
    anatomy: Table | None
    slowest: Table | None
    environment: tuple[Fact, ...]
    command: str
    command_recorded: bool
    """False if the command was derived from the results, and may lack the inventory and settings."""
