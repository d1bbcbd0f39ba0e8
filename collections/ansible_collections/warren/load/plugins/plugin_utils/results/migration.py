# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the results.json of any release today's shape.

Every release wrote ``schema`` 1, so each rule tests for keys. A rule only restates what the file says in another form,
such as a sentence or the prefix of an id. What the file does not say stays absent, and so does what is damaged.
"""

from __future__ import annotations

import json
import re
import shlex
import typing as t

from ...module_utils.api.errors import is_stored_timeout
from ...module_utils.judge import row_defaults
from ...module_utils.judge.blame import FULL_DISK
from ...module_utils.judge.cause_key import crash_site
from ...module_utils.node.sampler import error_kinds as kinds
from ...module_utils.node.sampler.start_errors import StartErrors
from ...module_utils.records.shapes import load
from ..display.wording import advice_and_command
from .model import Results

Row = dict[str, t.Any]

# Up to release 0.5, only an id said what a finding or an objective is. These are the prefixes of that time.
_FAMILIES = {
    "crash": "process-|log-|start-crash|worker-errors|retries",
    "writes": "writes-",
    "replies": "wrong-replies",
    "refusals": "rpc-refused",
    "failover": "writes-never|write-outage|later-outage|leader|wrong-target|slow-",
    "calls": "latency-|throughput-errors|periodic-stall|rpc-slow",
    "reads": "reads-",
    "creates": "create-|churn-(slow|late)|slow-",
    "workers": "start-reason|workers-|placed-on-lost|containers-missing",
    "containers": (
        "container|start-reason|starts-|nodes-skipped|not-running|load-short|heartbeats-|schedul|burst-|slow-"
    ),
    "rollout": "start-reason|unconverged-|downtime-|not-stopped-|slow-",
    "memory": "memory-|rising-memory|measuring-was",
    "leaks": "leak|failed-records",
    "capacity": "slow-",
    "cleanup": "records-(left|stuck)|services-left|left-on-hosts|slow-",
}
_ROLES = {
    "code": r"cause-.*-sleeping$",
    "commits": r"cause-.*-(raft|disk)$",
    "cause": r"cause-.*-(reply-size|stop-reports|reconnect)$|start-reason",
    "profile": "cause-",
    "hardware": "slow-",
    "busy": "audit-void|less-offered|send-lag|manager-disturbed|host-floor",
    "notice": "waste-|not-found-|fault-not-as-planned",
}
_STATED = {
    "process-stability": "process-",
    "calls-answered": "latency-errors|less-offered",
    "wrong-replies": "wrong-replies",
    "containers-running": "starts-failed|not-running$|phase-failed-await",
    "containers-stable": "containers-(bystanders|changed)",
    "replicas-missing": "workers-lost",
}
_ROUTINE = (
    "reads-during|failed-creations|list-average|calls-(answered|refused)|wrong-(replies|target)|writes-applied|"
    "containers-(died|stable|running|stopped)|containerd-|workers-kept|process-stability|no-leftover|left-on-hosts"
)


def migrate(document: Row) -> Results:
    """Migrate a parsed results.json in place, and return it as records. Raises Damaged."""
    _add_empty_sections(document)
    _add(document["run"], method=1)  # the numbering began with the second method
    _migrate_judgement(document["judgement"])
    for finding in _rows(document["findings"]):
        _migrate_finding(finding)
    for history in _object(document.get("histories")).values():
        _migrate_history(_object(history))
    _migrate_measurements(document["measurements"])
    if (failure := _object(_object(document["audit"]).get("test_bed"))).get("kind") == FULL_DISK:
        failure.setdefault("roles", ["manager", "worker"])  # up to release 0.6, a full disk was that of any node
    return load(Results, document)


def _object(value: object) -> Row:
    return value if isinstance(value, dict) else {}


def _rows(value: object) -> list[Row]:
    return [row for row in value if isinstance(row, dict)] if isinstance(value, list) else []


def _text(value: object) -> str:
    return value if isinstance(value, str) else ""


def _migrate_measurements(measurements: Row) -> None:
    for table in ("managers", "workers", "others"):
        for process in _rows(_object(measurements.get("resources")).get(table)):
            _migrate_log(_object(process.get("log")))
    search = _object(measurements.get("capacity"))
    if "holds" in search:
        search.setdefault("bracket", {"value": search["holds"], "unit": "1"})
    for size in _rows(search.get("sizes")):
        for failure in _rows(size.get("failures")):
            _migrate_capacity_failure(failure)


def _add_empty_sections(document: Row) -> None:
    empty_values: list[tuple[Row, Row]] = [
        (document, {"plan": {}, "audit": {}, "cleanup": None, "files": []}),
        (document["run"], {"started": None, "finished": None, "duration": None, "marks": [], "phases": []}),
        (document["environment"], {"program": None, "hosts": []}),
    ]
    for section, values in empty_values:
        section |= {key: value for key, value in values.items() if key not in section}


def _add(row: Row, **values: object) -> None:
    """Add the keys that ``row`` lacks. Like today's writers, leave out empty values."""
    row |= {key: value for key, value in values.items() if value and key not in row}


def _migrate_judgement(judgement: Row) -> None:
    _add(judgement, reason=_text(judgement.get("summary")).split(": ", 1)[-1])
    for objective in _rows(judgement.get("objectives")):
        if "family" not in objective:
            name = _text(objective.get("id"))
            _add(objective, family=row_defaults.family(name), folded=bool(re.match(_ROUTINE, name)))
        if "basis" not in objective:
            _add(objective, basis=_basis(_text(objective.get("shown"))))


def _basis(shown: str) -> dict[str, str]:
    """Return the phrases in the brackets of a text such as ``164 ms (96 to 210, worth 102 calls)``, by name."""
    text = shown.partition("(")[2].removesuffix(")")
    match = re.match(r"(?P<interval>\S+ to [^ ,]+)?(?P<samples>of [^,]+)?(, )?(?P<rest>.*)", text)
    return {name: part for name, part in match.groupdict().items() if part} if match else {}


def _migrate_finding(finding: Row) -> None:
    if "families" not in finding:
        name = _text(finding.get("id"))
        role = next(iter(_matching(_ROLES, name)), "")
        advice, command = advice_and_command(_text(finding.get("because")))
        _add(
            finding,
            families=name.split("-")[1].split("+") if name.startswith("cause-") else _matching(_FAMILIES, name),
            role=role,
            phase=name.partition("phase-failed-")[2],
            objective=next(iter(_matching(_STATED, name)), ""),
            advice=advice if command or role in ("cause", "hardware") else "",
            command=command,
        )
    if "offer" not in finding:
        finding |= _offer(_text(finding.get("command")))
    details = finding.get("details")
    if re.match("process-|start-crash|stop-", _text(finding.get("id"))) and isinstance(details, list):
        frames = [match[1] for line in details if (match := re.fullmatch("(?:in|called by) (.+)", _text(line)))]
        _add(finding, sign=crash_site(["", *frames]))


def _matching(prefixes: dict[str, str], name: str) -> list[str]:
    return [key for key, pattern in prefixes.items() if re.match(pattern, name)]


def _offer(command: str) -> Row:
    """Return the keys ``offer`` and ``arguments`` for a command that was stored only as text."""
    if "warren.load.profile_view" in command:
        arguments: dict[str, str] = {}
        try:
            for word in shlex.split(command)[3::2]:
                name, _equals, value = word.partition("=")
                arguments.update(json.loads(word) if word.startswith("{") else {name: value})
        except ValueError, RecursionError:  # it was cut short, or is damaged
            return {}
        return {"offer": "profile-view", "arguments": arguments}
    if "warren.load.cleanup" in command:
        return {"offer": "cleanup"}
    return {"offer": "real-workers"} if "warren_load_worker_kind=real" in command else {}


def _migrate_history(history: Row) -> None:
    entries = _rows(history.get("entries"))
    if entries[1:] and not any("gap" in entry for entry in entries):  # the omitted entries are those after the first
        _add(entries[1], gap=history.get("omitted"))
    for entry in entries:
        # Up to release 0.9, a wrong name was followed by the fields of the service that has this name.
        match entry.get("differences"):
            case [["name", *_values] as wrong_name, *_others]:
                entry["differences"] = [wrong_name]


def _migrate_log(log: Row) -> None:
    """Before errors were grouped, only the first one said of which kind they are."""
    first = _text(log.get("first_error"))
    if "error_groups" not in log and StartErrors().add(first.encode(errors="replace")):
        log["error_groups"] = [{"kind": kinds.FAILED_START, "count": log.get("error"), "first": first}]


def _migrate_capacity_failure(failure: Row) -> None:
    if failure.get("cause") == "creates":
        error = _text(failure.get("evidence")).partition(" creates failed: ")[2]
        failure.setdefault("timed_out", is_stored_timeout(error))
