# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Assemble results.json from the measurements and the judgement of a run."""

from __future__ import annotations

import datetime
import json
import typing as t
from collections.abc import Mapping

from ansible_collections.warren.load.plugins.module_utils.masking import NOTHING_KNOWN, Secrets
from ansible_collections.warren.load.plugins.module_utils.objectives import causes
from ansible_collections.warren.load.plugins.module_utils.objectives.conclusion import conclude_with_reason
from ansible_collections.warren.load.plugins.module_utils.objectives.model import Judgement
from ansible_collections.warren.load.plugins.module_utils.objectives.per_step import unused_id
from ansible_collections.warren.load.plugins.plugin_utils._common.shell import split_error
from ansible_collections.warren.load.plugins.plugin_utils.findings.evidence import FROM_ERROR, Finding
from ansible_collections.warren.load.plugins.plugin_utils.findings.rules import find
from ansible_collections.warren.load.plugins.plugin_utils.report.command import offered
from ansible_collections.warren.load.plugins.plugin_utils.report.problems import problems, verdict_reason
from ansible_collections.warren.load.plugins.plugin_utils.results import (
    cpu_shortage,
    defects,
    failed_starts,
    missing_verdicts,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.anatomy import anatomy
from ansible_collections.warren.load.plugins.plugin_utils.results.clocks import Clocks
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import (
    require,
    rows_at,
    texts_at,
    tree_at,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.model import (
    Audit,
    FindingRow,
    Measurements,
    PhaseRow,
    Record,
    Results,
    Timeline,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import (
    SCHEMA,
    parse_timestamp,
    plain,
    run_id,
    truncate_to_fit,
)

from .timeline import timeline

# The version of the measurement method. Results that record no version are treated as version 1.
# Raise the version whenever a value in the results changes its meaning.
METHOD = 5


class JudgeResult(t.TypedDict, total=False):
    """The result of the `judge` module. It has only ``msg`` if the module failed, and is empty if it did not run."""

    judgements: list[Judgement]
    msg: str


class ReportOptions(t.TypedDict):
    """The arguments of the ``report`` module."""

    run: dict[str, object]
    marks: list[str]
    phases: list[PhaseRow]
    environment: dict[str, object]
    plan: dict[str, object]
    measurements: Measurements
    audit: Audit
    judgement: JudgeResult | None
    findings: list[str]
    records: Mapping[str, Record]
    files: t.NotRequired[list[str]]
    results_dir: t.NotRequired[str]
    work_dir: t.NotRequired[str | None]
    _print: t.NotRequired[bool]


def assemble(options: ReportOptions, secrets: Secrets = NOTHING_KNOWN) -> Results:
    """Build the content of results.json from the ``report`` module's arguments, with ``secrets`` masked."""
    run = dict(options["run"])
    run["id"] = run_id(run)
    started, finished = parse_timestamp(run.get("started")), parse_timestamp(run.get("finished"))
    for name, value in (("started", started), ("finished", finished)):
        run[name] = value.isoformat(timespec="seconds") if value else None
    lasted = (finished - started).total_seconds() if started and finished else None
    run["duration"] = None if lasted is None or lasted < 0 else round(lasted, 3)
    services, replicas = run.get("services"), run.get("replicas")
    if isinstance(services, int) and isinstance(replicas, int):
        run.setdefault("containers", services * replicas)
    run.setdefault("method", METHOD)
    run["marks"] = list(options["marks"])
    run["phases"] = list(options["phases"])
    measurements = dict(options["measurements"])
    judged = options["judgement"] or {}
    measurements["defects"] = known_defects = defects.observe(measurements, options["environment"], options["marks"])
    if judgements := judged.get("judgements", []):
        judgements = missing_verdicts.enforce(
            t.cast("list[missing_verdicts.Owed]", rows_at(options["plan"], "owed")), judgements, measurements
        )
    listed, taken = defects.judge(known_defects, texts_at(run, "fixed")), {row["id"] for row in judgements}
    for row in listed:
        row["id"] = unused_id(row["id"], taken)
    # An absent defect must not pass a run in which no objective passed.
    proven = any(row["verdict"] == "pass" for row in judgements)
    deciding = [*judgements, *(row for row in listed if proven or row["failing"])]
    # If a phase timed out for lack of CPU, its objective is already marked invalid, so do not report an error too.
    invalid = {causes.family(entry) for entry in judgements if entry["verdict"] == "invalid"}
    starved = cpu_shortage.shortages_by_phase(measurements)
    broken = [
        str(phase.get("name"))
        for phase in options["phases"]
        if phase.get("status") == "failed"
        and not (phase.get("name") in starved and causes.phase_family(phase) in invalid)
    ]
    leading = failed_starts.leading_objective(measurements)
    unjudged = " ".join(str(judged.get("msg") or "").split())
    unjudged = unjudged or ("" if broken else "the run ended before its objectives could be judged")
    concluded, reason = conclude_with_reason(deciding, options["audit"], broken, unjudged, leading)
    steps = anatomy(measurements, run, options["environment"])
    raw = {
        "schema": SCHEMA,
        "run": run,
        "environment": options["environment"],
        "plan": options["plan"],
        "measurements": measurements,
        "audit": options["audit"],
        "cleanup": measurements.get("cleanup", {}),
        **_timeline(measurements, started, Clocks.of_environment(options["environment"])),
        **({"anatomy": steps} if steps else {}),
        "findings": [],
        "judgement": {**concluded, "reason": reason, "objectives": [*judgements, *listed]},
        "files": list(options.get("files") or []),
    }
    secrets = _secrets_in(secrets, [raw, options["findings"]])
    document = t.cast("Results", plain(raw, secrets=secrets))
    findings = [offered(finding, document["run"]).row() for finding in find(document)]
    if lasted is not None and lasted < 0:
        findings.insert(0, _clock_set_back(-lasted))
    known = {finding["sentence"] for finding in findings}
    for text in options["findings"]:
        note, command = split_error(plain(str(text), secrets=secrets).strip())
        sentence = note.rstrip(".") + "."
        if sentence not in known:
            known.add(sentence)
            if command:
                findings.append(
                    Finding("given", "note", sentence, advice="Run", command=command, offer=FROM_ERROR).row()
                )
            else:
                findings.append({"id": "given", "severity": "note", "sentence": sentence, "because": ""})
    document["findings"] = findings
    if reason := verdict_reason(document, problems(document, list(map(Finding.from_row, findings)))):
        document["judgement"].update({"reason": reason, "summary": f"{concluded['verdict']}: {reason}"})
    return truncate_to_fit(document)


def _clock_set_back(seconds: float) -> FindingRow:
    return {
        "id": "clock-set-back",
        "severity": "warning",
        "sentence": f"The controller's clock was set back by {seconds:.0f} s or more during the run.",
        "because": "The run's duration is therefore unknown, and its timestamps are inconsistent.",
    }


def _secrets_in(secrets: Secrets, value: object) -> Secrets:
    """Return only the secrets that occur in ``value``, so that masking need not search each string for all secrets."""
    try:
        return secrets.restricted_to(json.dumps(value, ensure_ascii=False, default=str))
    except (TypeError, ValueError):
        return secrets


def _timeline(measurements: Measurements, started: datetime.datetime | None, clocks: Clocks) -> dict[str, Timeline]:
    """Return ``{"timeline": ...}`` for the results, or {} if the run neither injected faults nor polled for outages."""
    faults, polls = rows_at(measurements, "faults.faults"), tree_at(measurements, "probe")
    if not (faults or polls):
        return {}
    if started:
        zero = clocks.from_controller(started.timestamp())
    else:
        zero = require(polls, "started") if polls else require(faults[0], "start")
    return {"timeline": timeline(zero, faults, measurements)}
