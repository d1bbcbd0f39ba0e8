# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The format-independent content of a report on a run, a comparison or a history.

Texts are plain and may come from a server or a user, so renderers escape them.
"""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Mapping, Sequence

from ...module_utils.judge.cause_key import CauseKey
from ...module_utils.judge.model import RunVerdict, Verdict
from ..display.blocks import Chart, Fact, Note, Section, Table
from ..explain.findings.evidence import Finding

ChangeVerdict = t.Literal["slower", "faster", "no change", "not enough runs"]
"""The verdict on one measure of a comparison."""
ComparisonVerdict = t.Literal[ChangeVerdict, "fails", "invalid", "error"]
CaseState = t.Literal["passed", "failure", "error", "skipped"]


@dataclasses.dataclass(frozen=True)
class ReportedObjective:
    id: str
    label: str
    sentence: str
    kind: str
    """``judged``, ``advisory`` (measured, but does not count) or ``not judged``."""
    verdict: Verdict
    advisory: Verdict | t.Literal[""]
    """For an objective that is measured but does not count, the verdict that it would get if it counted."""
    sign: str
    level: str
    value: str
    interval: str
    """The value's interval in the same unit, such as ``1.72 to 1.78``. Empty if there is none."""
    limit: str
    """The limit that decides the verdict, such as ``< 100``."""
    target: str
    acceptable: str
    detail: str
    """The value with its interval, sample count and coverage; empty if the value has none of these."""
    decided: str
    note: str
    marks: tuple[str, ...]
    direction: str
    advice: tuple[str, ...]
    brief_value: str = ""
    """The value in the summary, which gives memory in whole MB throughout."""
    remark: str = ""
    """What the summary says after the limit."""
    evidence: str = ""
    """What the value and the verdict rest on."""
    listed: bool = True
    """Whether the summary gives it a line of its own."""


class ExampleStory(t.NamedTuple):
    """The history of a problem's example. Each line has a time and a text."""

    title: str
    brief: Sequence[tuple[str, str]]
    whole: Sequence[tuple[str, str]]


@dataclasses.dataclass(frozen=True)
class Problem:
    """One cause of a run's verdict. Every format shows its parts in this order."""

    verdict: RunVerdict
    title: str
    """What happened."""
    stack: Sequence[str] = ()
    evidence: Sequence[str] = ()
    """Best first."""
    effects: Sequence[str] = ()
    """What else it broke, and why the result is in doubt."""
    advice: str = ""
    """The one next step. It introduces ``command``, if there is one."""
    command: str = ""
    brief: str = ""
    """A clause that names the problem in the verdict."""
    objectives: Sequence[str] = ()
    findings: Sequence[Finding] = ()
    """The findings that it covers, whether or not it quotes them."""
    repeat: str = ""
    """The command that repeats only the run that had it, in a report on several kinds of run."""
    history: ExampleStory | None = None
    cause_key: CauseKey = dataclasses.field(default_factory=CauseKey)

    def offers(self, offer: str) -> bool:
        """Return whether the next step is that of a finding with this offer."""
        return any(finding.offer == offer and finding.command == self.command for finding in self.findings)


@dataclasses.dataclass(frozen=True)
class Trust:
    """The information needed to decide whether a run's measurements are reliable."""

    fit: bool | None
    """Whether the load generator passed its audit. None if it was not audited."""
    audit: str
    calibration: str
    marks: tuple[Fact, ...]
    """The run's caveats, such as ``simulator``, each with its explanation."""
    incomplete: str


@dataclasses.dataclass
class JUnitCase:
    """A JUnit test case.

    ``kind`` is the ``type`` attribute of its failure or error element. ``properties`` is not written if the XML must
    conform to junit-10.xsd.
    """

    classname: str
    name: str
    state: CaseState = "passed"
    seconds: float = 0.0
    kind: str = ""
    message: str = ""
    text: str = ""
    output: str = ""
    properties: dict[str, str] = dataclasses.field(default_factory=dict)
    attachments: list[str] = dataclasses.field(default_factory=list)  # paths; no other field can attach a file


@dataclasses.dataclass(frozen=True)
class Suite:
    """The JUnit test suite of a report."""

    name: str = ""
    cases: Sequence[JUnitCase] = ()
    timestamp: str = ""
    hostname: str = ""
    properties: Mapping[str, str] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Report:
    """The content of a report on a run, a comparison or a history. Renderers skip the fields that are empty."""

    title: str
    terminal_title: str = ""
    """Replaces the title in a terminal."""
    subject: str = ""
    """One line on what the report covers, such as ``scale small, 50 services of 3, 109 s``."""
    verdict: RunVerdict | ComparisonVerdict | t.Literal[""] = ""
    green: bool = False
    style: str = ""
    """The objective verdict whose symbol and color the headline uses."""
    headline: str = ""
    """The verdict with its sign, such as ``✓ PASS``."""
    sentence: str = ""
    """The reason for the verdict."""
    sections: Sequence[Section] = ()
    links: Sequence[Note] = ()
    """The navigation links of the HTML page."""
    logs: Sequence[str] = ()
    """The nodes' logs that were kept, as paths relative to the report's folder."""
    chart_legend: str = ""
    playbook: str = "report"
    """The playbook that renders the HTML page again."""
    footer: str = ""
    suite: Suite = dataclasses.field(default_factory=Suite)
    command: str = ""
    """The command that repeats it."""

    # The remaining fields are set only in the report of a single run.
    run_id: str = ""
    started: str = ""
    answer: Fact | None = None
    """The main result of a phase such as the capacity search, shown next to the verdict."""
    trust: Trust | None = None
    problems: tuple[Problem, ...] = ()
    objectives: tuple[ReportedObjective, ...] = ()
    findings: tuple[Finding, ...] = ()
    warnings: Sequence[Finding] = ()
    """The findings that need attention and belong to no problem, most important first."""
    defects: Sequence[tuple[str, str]] = ()
    """Sentences on the known defects that belong to no problem, each with an option to copy or ""."""
    loaded: bool = True
    """False if the run ended before its load started."""
    figures: tuple[Section, ...] = ()
    charts: Sequence[Chart] = ()
    anatomy: Table | None = None
    slowest: Table | None = None
    environment: tuple[Fact, ...] = ()
    command_recorded: bool = False
    """False if the command was derived from the results, and may lack the inventory and settings."""
