# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Render JUnit XML that CI servers accept and that conforms to Jenkins' strict junit-10.xsd.

A run's junit.xml is written by the junit callback if that is enabled, and by the ``report`` module otherwise. Neither
reads what the other wrote.

A ``failure`` is an objective that was not met. An ``error`` is a measurement or step that could not be completed.
A ``skipped`` case was not judged or was inconclusive. Case names contain no values and no run id, so they are stable
across runs.
"""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import os
import platform
import re
import sys
import typing as t
import xml.etree.ElementTree as ET
from pathlib import Path

from ansible import constants as C  # noqa: N812, Ansible's own name for it

from ...module_utils.judge.conclusion import miss_text
from ...module_utils.judge.model import Judgement, RunVerdict
from ...module_utils.text.units import number, quantity
from ..ansible_glue import shell
from ..display.ci_commands import without_attachments
from ..measure.processes import start_crashes
from ..results.model import Results, program_of
from .banner import problem_lines
from .banner import render as render_lines
from .content import run_problems
from .model import CaseState, JUnitCase, Problem, Suite
from .wording import audit_text, containerd_text, limit_sign, manager_shortfall, sentence, why_skipped

try:
    from junit_xml import TestCase, TestSuite
except ImportError as error:
    TestCase, TestSuite = None, object
    MISSING = (
        f"No junit.xml is written: the controller's Python ({sys.executable}) has no junit-xml ({error}); "
        f"install it with: {shell.pip_install('junit-xml')}"
    )
else:
    MISSING = ""

CALLBACK = "warren.load.junit"
PHASES, OBJECTIVES = "warren.load.phases", "warren.load.objectives"
PLAYBOOK, TASKS, HOSTS = "warren.load.playbook", "warren.load.tasks", "warren.load.hosts"
"""The JUnit class names."""
ATTACHED = ("report.md", "report.txt", "results.json")
RED = ("failure", "error")

_ILLEGAL = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x84\x86-\x9f\ud800-\udfff\ufdd0-\ufdef\ufffe\uffff]")
_STATE_OF_PHASE: dict[str, CaseState] = {"ok": "passed", "failed": "error"}
_STATE_OF_VERDICT: dict[RunVerdict, CaseState] = {
    "pass": "passed",
    "fail": "failure",
    "invalid": "error",
    "inconclusive": "skipped",
    "not judged": "skipped",
}


class StrictSuite(TestSuite):
    """A test suite whose XML conforms to junit-10.xsd. Every case has a time attribute, which some CI tools require."""

    def build_xml_doc(self, encoding: str | None = None) -> ET.Element:
        """Return the suite as an XML element."""
        element: ET.Element = super().build_xml_doc(encoding)
        element.attrib.pop("disabled", None)
        element.set("time", f"{sum(case.elapsed_sec or 0.0 for case in self.test_cases):.3f}")
        for case in element.iter("testcase"):
            case.set("time", f"{float(case.get('time', '0')):.3f}")
        return element


def callback_writes() -> bool:
    """Return whether the junit callback is responsible for writing junit.xml.

    The callback is preferred, because only it sees failed tasks and unreachable hosts.
    """
    return not MISSING and CALLBACK in C.CALLBACKS_ENABLED


def build(
    cases: t.Sequence[JUnitCase],
    *,
    name: str,
    timestamp: str = "",
    hostname: str = "",
    properties: t.Mapping[str, str] | None = None,
    case_properties: bool = False,
) -> bytes:
    """Return the XML document. Raises RuntimeError if junit-xml is not installed.

    ``case_properties`` adds properties to each case. Newer CI tools show them, but junit-10.xsd rejects them.
    """
    if MISSING:
        raise RuntimeError(MISSING)
    suite = StrictSuite(
        _clean(name),
        [_test_case(case) for case in _attach_report(cases)],
        timestamp=_clean(timestamp) or None,
        hostname=_clean(hostname) or None,
        properties={_clean(key): _clean(value) for key, value in (properties or {}).items()} or None,
    )
    element = suite.build_xml_doc()
    if case_properties:
        for case, node in zip(cases, element.iter("testcase"), strict=True):
            _add_properties(node, case.properties)
    root = ET.Element("testsuites", {"name": "warren.load"})
    for attribute in ("tests", "failures", "errors", "time"):
        root.set(attribute, element.get(attribute, "0"))
    root.append(element)
    ET.indent(root)
    return b'<?xml version="1.0" encoding="utf-8"?>\n' + ET.tostring(root, encoding="utf-8") + b"\n"


def render(suite: Suite) -> bytes:
    """Return the XML of a report's suite. Raises RuntimeError without junit-xml."""
    return build(
        suite.cases, name=suite.name, timestamp=suite.timestamp, hostname=suite.hostname, properties=suite.properties
    )


def run_suite(document: Results, folder: str) -> Suite:
    """Return the suite of the run whose results are in ``folder``."""
    controller, cases = document["environment"].get("controller"), document_cases(document, folder)
    if duration := document["run"].get("duration"):
        rest = JUnitCase(PHASES, "set-up and teardown")
        cases = adding_up([rest, *cases], duration, rest)
    return Suite(
        suite_name(document["run"]),
        cases,
        str(document["run"].get("started") or "")[:19],
        controller.get("host") or "" if controller else "",
        suite_properties(document, folder),
    )


def current_suite(cases: t.Sequence[JUnitCase], *, green: bool = False, **properties: str) -> Suite:
    """Return a suite with the current time and the name of this host. If ``green``, none of its cases is red."""
    now = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S")
    return Suite("warren.load", tolerated(cases) if green else cases, now, platform.node(), properties)


def adding_up(cases: t.Sequence[JUnitCase], seconds: float, rest: JUnitCase) -> list[JUnitCase]:
    """Return the cases with times that add up to ``seconds``, because CI servers show their sum as the duration.

    The case ``rest`` gets the time that no other took. If more ran at once than leaves room for, they share the time.
    """
    taken = sum(case.seconds for case in cases if case is not rest)
    share = seconds / taken if taken > seconds else 1.0
    return [
        dataclasses.replace(case, seconds=max(0.0, seconds - taken) if case is rest else share * case.seconds)
        for case in cases
    ]


def tolerated(cases: t.Iterable[JUnitCase]) -> list[JUnitCase]:
    """Return the cases of a green run. What went wrong without making it red is skipped, and keeps its message."""
    return [dataclasses.replace(case, state="skipped") if case.state in RED else case for case in cases]


def suite_name(run: t.Mapping[str, object]) -> str:
    """Return a run's JUnit suite name, which contains the scenario's name, or the scale for the default scenario."""
    scenario = str(run.get("scenario") or "load")
    return f"warren.load.{run.get('scale') or 'custom'}" if scenario == "load" else f"warren.load.{scenario}"


def suite_properties(document: Results, folder: str = "") -> dict[str, str]:
    """Return the suite properties that identify a run: the program, the load and the cluster."""
    run, environment = document["run"], document["environment"]
    program = program_of(document)
    managers = environment.get("managers")
    properties = {
        "results": folder,
        "run_id": run.get("id"),
        "scenario": run.get("scenario"),
        "scale": run.get("scale"),
        "services": run.get("services"),
        "replicas": run.get("replicas"),
        "seed": run.get("seed"),
        "dialect": run.get("dialect"),
        "marks": " ".join(run["marks"]),
        "program": program.get("name"),
        "program_sha256": program.get("sha256"),
        "program_version": program.get("version"),
        "managers": None if managers is None else len(managers),
        "workers": environment.get("workers_ready"),
        "verdict": document["judgement"]["verdict"],
    }
    return {name: str(value) for name, value in properties.items() if value not in (None, "")}


def document_cases(document: Results, folder: str = "") -> list[JUnitCase]:
    """Return the test cases of a run: one for each phase and one for each objective."""
    judgement = document["judgement"]
    cases = []
    for phase in document["run"]["phases"]:
        state = _STATE_OF_PHASE.get(phase["status"], "skipped")
        message = phase.get("error") or ("the phase was not reached" if state == "skipped" else "")
        if state == "skipped" and "skipped_for" in phase:
            message = why_skipped(phase["skipped_for"], phase.get("spoiled_by", ""))
        kind, seconds = "phase-failed" if state == "error" else "", phase.get("duration") or 0.0
        cases.append(JUnitCase(PHASES, phase["name"], state, seconds, kind, message if state != "passed" else ""))
    if crashes := start_crashes.distinct(document["measurements"]):
        stacks = "\n\n".join(map(start_crashes.text, crashes))
        cases.insert(0, JUnitCase(PHASES, "start-up", "error", 0.0, "crash", start_crashes.title(crashes[0]), stacks))
    blocks: dict[str, Problem] = {}
    with contextlib.suppress(KeyError):  # incomplete results must still give CI their verdicts
        blocks = {name: problem for problem in reversed(run_problems(document)) for name in problem.objectives}
    objectives = [objective_case(entry, blocks.get(entry["id"])) for entry in judgement["objectives"]]
    judge = JUnitCase(PHASES, "judge")
    any_red = any(case.state in RED for case in (*cases, *objectives))
    if all("defect" in entry for entry in judgement["objectives"]) or not (any_red or judgement["green"]):
        # Add an error case, so that CI never shows only passing tests for a run that exits with code 2.
        judge = JUnitCase(PHASES, "judge", "error", 0.0, judgement["verdict"], judgement["summary"])
    attachments = [str(_in_project(folder) / name) for name in ATTACHED] if folder else []
    report = JUnitCase(PHASES, "report", output=report_output(document, folder), attachments=attachments)
    cases += [judge, report, *objectives]
    return tolerated(cases) if judgement["green"] else cases


def report_output(document: Results, folder: str) -> str:
    """Return the output text of the JUnit test case "report": the verdict, the findings and the results folder."""
    lines = [document["judgement"]["summary"], f"Generator: {audit_text(document)}"]
    facts = {
        "Managers": manager_shortfall(document["environment"]),
        "Containerd": containerd_text(document["environment"]),
    }
    lines += [f"{name}: {text}" for name, text in facts.items() if text]
    lines += [finding["sentence"] for finding in document["findings"]]
    return "\n".join([*lines, f"Results: {_in_project(folder)}"] if folder else lines)


def _in_project(folder: str) -> Path:
    """Make a path relative to the project, because GitLab looks attachments up in the job's artifacts."""
    path, project = Path(folder), os.environ.get("CI_PROJECT_DIR")
    return path.relative_to(project) if project and path.is_relative_to(project) else path


def _attach_report(cases: t.Sequence[JUnitCase]) -> t.Sequence[JUnitCase]:
    """Attach the report to every failing case, because GitLab shows no attachments for passing cases."""
    report = next((case.attachments[:1] for case in cases if case.attachments), [])
    return [
        dataclasses.replace(case, attachments=case.attachments or report) if case.state in RED else case
        for case in cases
    ]


def objective_case(judgement: Judgement, problem: Problem | None = None) -> JUnitCase:
    """Return the JUnit test case of a judged objective. Its name omits values, so it is stable across runs."""
    verdict = judgement["verdict"]
    state = _STATE_OF_VERDICT.get(verdict, "error")
    value_text = _value_text(judgement)
    message = _objective_message(judgement, value_text)
    lines = [*_value_lines(judgement, value_text), *_verdict_lines(judgement)]
    if problem and state in RED:
        message = _problem_message(judgement, problem, state)
        lines = [render_lines(list(problem_lines(problem))), "", *lines]
    lines += [f"- {advice}" for advice in judgement.get("advice") or [] if not (problem and advice == problem.advice)]
    case = JUnitCase(
        classname=OBJECTIVES,
        name=f"{judgement.get('id')}: {judgement.get('junit_name') or judgement.get('sentence')}",
        state=state,
        kind="objective" if state == "failure" else verdict,
        properties=_objective_properties(judgement),
    )
    text = "\n".join(lines)
    if state == "passed":
        return dataclasses.replace(case, output=text)
    return dataclasses.replace(case, message=message, text=text)


def _value_text(judgement: Judgement) -> str:
    value = judgement["value"]
    return judgement.get("shown") or ("not measured" if value is None else quantity(value, judgement["unit"]))


def _objective_message(judgement: Judgement, value_text: str) -> str:
    """Return the message of an objective that did not pass: its note, or else its value, limit and level."""
    if judgement["note"]:
        return f"{judgement['verdict']}: {judgement['note']}"
    if judgement["limit"] is None:
        return f"{value_text}, level {judgement['level']}"
    limit = f"{limit_sign(judgement)} {quantity(judgement['limit'], judgement['unit'])}"
    return f"{judgement['statistic']} {value_text}, limit {limit}, level {judgement['level']}"


def _problem_message(judgement: Judgement, problem: Problem, state: CaseState) -> str:
    """Return the message of an objective that ``problem`` explains. Only its first objective gets its title."""
    message = problem.title if problem.objectives[0] == judgement["id"] else f"{miss_text(judgement)}."
    if state == "failure":
        return message
    return f"{judgement['verdict']}: {message} {sentence(judgement['note'], capital=True)}"


def _value_lines(judgement: Judgement, value_text: str) -> t.Iterator[str]:
    """Yield the lines that say what was measured, and how precisely."""
    yield f"value      {value_text}"
    if judgement.get("by"):
        yield f"decided by {judgement['by']}"
    if (bounds := (judgement["low"], judgement["high"])) != (None, None):
        low, high = ("?" if bound is None else number(bound) for bound in bounds)
        yield f"interval   {low} to {high} {judgement['unit']} (95 %)"
    if judgement.get("n") is not None:
        yield f"samples    {judgement['n']}"


def _verdict_lines(judgement: Judgement) -> t.Iterator[str]:
    """Yield the lines that give the limits, and how the value was judged against them."""
    for level, bound in judgement["limits"].items():
        yield f"{level:<11}{number(bound)} {judgement['unit']}"
    yield f"level      {judgement.get('level') or 'none'}"
    yield f"verdict    {judgement['verdict']}"
    yield f"source     {judgement.get('source')}"
    if judgement.get("marks"):
        yield f"marks      {', '.join(judgement['marks'])}"


def _objective_properties(judgement: Judgement) -> dict[str, str]:
    return {
        key: "" if judgement.get(key) is None else str(judgement.get(key))
        for key in ("level", "verdict", "value", "unit", "limit", "statistic")
    }


def _test_case(case: JUnitCase) -> TestCase:
    output = [_clean(case.output), *(f"[[ATTACHMENT|{_clean(path)}]]" for path in case.attachments)]
    test_case = TestCase(
        _clean(case.name),
        classname=_clean(case.classname),
        elapsed_sec=max(case.seconds, 0.0),
        stdout="\n".join(filter(None, output)) or None,
    )
    message, text = _clean(case.message) or case.state, _clean(case.text)
    if case.state == "failure":
        test_case.add_failure_info(message, text, _clean(case.kind))
    elif case.state == "error":
        test_case.add_error_info(message, text, _clean(case.kind))
    elif case.state == "skipped":
        test_case.add_skipped_info(message, text)
    return test_case


def _add_properties(node: ET.Element, properties: t.Mapping[str, str]) -> None:
    if properties:
        group = ET.Element("properties")
        for name, value in properties.items():
            ET.SubElement(group, "property", {"name": _clean(name), "value": _clean(value)})
        node.insert(0, group)


def _clean(text: object) -> str:
    """Remove color codes, the characters that XML does not allow, and attachment markers."""
    return without_attachments(_ILLEGAL.sub("", re.sub("\x1b\\[[0-9;]*m", "", str(text))))
