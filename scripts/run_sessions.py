"""Runs sessions of noxfile.py in parallel, and prints one summary at the end.

    .venv/bin/python scripts/run_sessions.py NAME...

NAME is a session or a tag. nox runs the sessions; this script counts their tests, and ends with
`N passed, N failed, N skipped`. A session without tests counts as one. Nothing that the sessions started outlives this
script, even if it is interrupted.

With CI set, a skipped test fails unless its reason matches a line of .ci/allowed-skips.txt.
"""

from __future__ import annotations

import collections
import functools
import json
import os
import re
import runpy
import subprocess
import sys
import time
import xml.etree.ElementTree as ET
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

import clean_environment
import leftovers
import nox.registry

ROOT = Path(__file__).resolve().parent.parent
LOGS = ROOT / ".cache/logs"
ALLOWED_SKIPS = ROOT / ".ci/allowed-skips.txt"
SIDE_BY_SIDE = 2  # sessions; most have several workers, and more would starve the clusters under test
LINES = 60  # lines shown of each failure
ALL_LINES = 1000  # lines shown of all failures together; further failures are only named
COMMAND_LINES = 5  # before and after each failed command, in the summary
NAMES = 300  # maximum number of failures named in the summary
BLOCK = re.compile(r"=+ \S+ (\S+): \w+")  # what nox puts above the output of a session
FAILED_COMMAND = re.compile(r"nox > Command .* failed with exit code")


@dataclass
class Outcome:
    """The results of a session's tests. A session without tests counts as one test."""

    name: str
    seconds: float = 0.0
    passed: int = 0
    failures: dict[str, str] = field(default_factory=dict)  # name: text
    skips: list[tuple[str, str]] = field(default_factory=list)  # name and reason

    def __str__(self) -> str:
        return f"{self.passed} passed, {len(self.failures)} failed, {len(self.skips)} skipped"


def chosen(names: list[str], known: dict[str, list[str]]) -> list[str]:
    """Return the sessions with these names or tags. Raises SystemExit for an unknown name."""
    everything = {name for session, tags in known.items() for name in (session, *tags)}
    for name in names:
        if name not in everything:
            raise SystemExit(f"{name} is no part of the tests; these are: {', '.join(sorted(everything))}")
    return [session for session, tags in known.items() if {session, *tags} & set(names)]


@functools.cache
def known_sessions() -> dict[str, list[str]]:
    """The tags of each session; `nox --list` would list only the default sessions."""
    runpy.run_path(str(ROOT / "noxfile.py"))
    return {name: list(function.tags) for name, function in nox.registry.get().items()}


def outcome_of(session: dict[str, str], output: str) -> Outcome:
    """Combine nox's report of a session with pytest's JUnit file. ``output`` is what the session printed."""
    outcome = Outcome(session["name"], float(session.get("duration") or 0))
    tests = LOGS / f"{outcome.name}.xml"
    if tests.exists():
        read_tests(tests, outcome)
    if session["result"] == "skipped":
        outcome.skips.append((outcome.name, session.get("reason") or "no reason given"))
    elif session["result"] != "success":
        if not outcome.failures:
            outcome.failures[outcome.name] = output or session["result"]
    elif not tests.exists():
        outcome.passed = 1
    elif not outcome.passed:
        outcome.failures[outcome.name] = "no test ran"
    return outcome


def read_tests(file: Path, outcome: Outcome) -> None:
    """Adds the tests of a JUnit file of pytest."""
    for case in ET.parse(file).getroot().iter("testcase"):
        path, place = case.get("file", ""), case.get("classname", "")
        group = place.removeprefix(path.removesuffix(".py").replace("/", ".")).strip(".")  # a class, if any
        name = "::".join(filter(None, (path, group, case.get("name"))))  # pytest's node id
        skipped = case.find("skipped")
        broken = [child for child in case if child.tag in ("failure", "error")]
        if broken:
            printed = [case.findtext("system-out") or ""]
            text = "\n".join(printed + [problem.text or problem.get("message") or "" for problem in broken])
            outcome.failures[name] = text.strip()
        elif skipped is not None and skipped.get("type") != "pytest.xfail":
            outcome.skips.append((name, skipped.get("message", "")))
        else:
            outcome.passed += 1


def refuse_skips(outcome: Outcome, allowed: Iterable[str]) -> None:
    """Turns a skip into a failure if its reason matches none of these patterns."""
    kept = []
    for name, reason in outcome.skips:
        if any(re.search(pattern, reason) for pattern in allowed):
            kept.append((name, reason))
        else:
            outcome.failures[name] = f"skipped, which continuous integration does not allow: {reason}"
    outcome.skips = kept


def patterns(text: str) -> list[str]:
    return [line for line in text.splitlines() if line and not line.startswith("#")]


def details(outcome: Outcome) -> list[str]:
    """The end of each failure's text, under its name."""
    lines = []
    for name, text in outcome.failures.items():
        lines += [f"--- {name}", *text.rstrip().splitlines()[-LINES:]]
    return lines


def failed_commands(output: Iterable[str]) -> list[str]:
    """Return each failed command with the lines around it. This includes the commands of nested nox runs."""
    excerpts = []
    for text in output:
        lines = text.splitlines()
        for index, line in enumerate(lines):
            if FAILED_COMMAND.match(line):  # the output precedes this line, or follows it if the command was silent
                excerpts += lines[max(0, index - COMMAND_LINES) : index + 1 + COMMAND_LINES]
    return excerpts[:NAMES]


def summary(outcomes: list[Outcome], seconds: float, commands: Iterable[str] = ()) -> str:
    """Sessions, reasons of skips, failed commands, names of failures, and the count of all."""
    total = Outcome("")
    reasons: collections.Counter[str] = collections.Counter()
    lines = ["", "=" * 80]
    for outcome in outcomes:
        lines.append(f"{outcome.name:<24} {outcome.seconds:6.0f} s  {outcome}")
        total.passed += outcome.passed
        total.skips += outcome.skips
        total.failures |= {f"{outcome.name}: {name}": text for name, text in outcome.failures.items()}
        reasons.update(reason for _, reason in outcome.skips)
    lines += [f"skipped {count}: {reason}" for reason, count in reasons.most_common()]
    lines += commands
    lines += [f"FAILED {name}" for name in list(total.failures)[:NAMES]]
    if len(total.failures) > NAMES:
        lines.append(f"and {len(total.failures) - NAMES} more: see .cache/logs")
    minutes, rest = divmod(round(seconds), 60)
    lines += [f"done in {minutes} min {rest} s", str(total)]
    return "\n".join(lines)


def run_nox(sessions: list[str], env: dict[str, str]) -> tuple[dict[str, dict[str, str]], dict[str, str]]:
    """Return nox's report and each session's output. The output is also printed, live if there is one session."""
    file = LOGS / "nox.json"
    several = len(sessions) > 1
    command = [sys.executable, "-m", "nox", "--report", str(file), "-s", *sessions]
    process = subprocess.Popen(
        [*command, "--parallel", str(SIDE_BY_SIDE), "--allow-parallel"] if several else command,
        cwd=ROOT,
        env=env,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE if several else None,
        text=True,
        errors="replace",
        start_new_session=True,  # Ctrl-C reaches only this script, which stops the tests cleanly
    )
    output: dict[str, str] = collections.defaultdict(str)
    name = ""
    for line in process.stdout or ():
        print(line, end="", flush=True)
        if block := BLOCK.match(line):
            name = block[1]
        output[name] += line
    process.wait()
    report = json.loads(file.read_text(encoding="utf-8")) if file.exists() else {"sessions": []}
    return {session["name"]: session for session in report["sessions"]}, output


def main(names: list[str]) -> int:
    sessions = chosen(names, known_sessions())
    allowed = patterns(ALLOWED_SKIPS.read_text(encoding="utf-8")) if os.environ.get("CI") else [""]
    LOGS.mkdir(parents=True, exist_ok=True)
    for old in (LOGS / "nox.json", *(LOGS / f"{name}.xml" for name in sessions)):
        old.unlink(missing_ok=True)
    started = time.monotonic()
    env = clean_environment.variables()
    try:
        with leftovers.stopped_afterwards() as mark:
            report, output = run_nox(sessions, env | mark)
    except KeyboardInterrupt:
        print(f"interrupted after {time.monotonic() - started:.0f} s", flush=True)
        return 130
    outcomes = [outcome_of(report.get(name, {"name": name, "result": "not run"}), output[name]) for name in sessions]
    for outcome in outcomes:
        refuse_skips(outcome, allowed)
    shown = [line for outcome in outcomes for line in details(outcome)]
    print("\n".join(shown[:ALL_LINES]))
    print(summary(outcomes, time.monotonic() - started, failed_commands(output.values())), flush=True)
    return int(any(outcome.failures for outcome in outcomes))


if __name__ == "__main__":
    sys.exit(main([name for argument in sys.argv[1:] for name in argument.replace(",", " ").split()]))
