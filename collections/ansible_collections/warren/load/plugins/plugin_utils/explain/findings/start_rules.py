# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about containers that failed to start."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.api.known_defects import DATA_FOLDER, SEEN, START_PANIC
from ....module_utils.judge.cause_key import crash_site
from ....module_utils.judge.cause_table import STATED_ERROR
from ....module_utils.records.measurements.containers import LogLocation
from ....module_utils.text.units import pluralize, truncate_list
from ...ansible_glue import shell
from ...measure.processes import start_crashes
from ...results import node_logs
from .evidence import Evidence, Finding, about, format_count, largest_first

HEADLINE, REASON = "starts-failed", "start-reason"  # the ids of the findings
_COMMANDS = {"file": "sudo cat {}", "journal": "sudo journalctl -u {}", "docker": "sudo docker logs {} 2>&1"}
_FILTER = "grep -iE 'fail.*(pull|creat|start|mount|prepar)' | tail"
_NOT_KEPT = {"terminal": "the terminal {}", "pipe": "a pipe", "discarded": "/dev/null"}
# Keyed by containerd's error text. Warren embeds only the daemon, version 1.7, which uses the host's shim and runc.
_SHIM_REMEDIES = {
    "binary not installed": "Install the packages containerd and runc on the worker's host, for their shim.",
    "unsupported shim version": (
        "The host's shim is too new for the containerd that Warren embeds: start Warren with --external-containerd."
    ),
}
# Prints the journal and a redirected stdout. `-D skip` keeps grep from reading a terminal or a pipe.
_ANY_LOG = "sudo sh -c 'journalctl -q {}; grep -D skip . /proc/{}/fd/1'"


@about("crash")
def crashed_nodes(evidence: Evidence) -> Iterator[Finding]:
    recorded = evidence.measurements.start_crashes
    for crash in start_crashes.distinct(evidence.measurements):
        # The crash may stand for several nodes. Show the log of the first.
        first = next((row for row in recorded if {**row, "node": crash.node} == crash), crash)
        yield Finding(
            start_crashes.FINDING,
            "problem",
            start_crashes.title(crash),
            ", ".join(start_crashes.evidence(crash)),
            objective="process-stability",
            defects=[START_PANIC.id] if crash.known else [],
            details=[*start_crashes.evidence(crash), *start_crashes.log_place(first, evidence.kept_logs)],
            advice=start_crashes.advice(crash.stack),
            sign=crash_site(crash.stack),
        )


@about("containers", "workers", "rollout")
def failed_starts(evidence: Evidence) -> Iterator[Finding]:
    measurements = evidence.measurements
    starts = measurements.failed_starts
    is_cause, reasons = starts.is_cause, starts.reasons
    started, expected = starts.started, starts.expected
    if is_cause and started is not None and expected is not None:
        attempts = format_count(starts.attempts, "failed attempt")
        attempts_text = f", after {attempts}" if started >= expected else ""
        objective = "containers-running" if "containers-running" in evidence.missed else "containers-stable"
        headline = f"{started} of {pluralize(expected, 'container')} started{attempts_text}"
        if ran_anyway := starts.ran_anyway:
            headline = f"Warren listed {pluralize(ran_anyway, 'container')} as failed while containerd was running them"
        elif measurements.container_trial.passed:
            headline += ", although the worker's containerd started one without Warren"
        yield Finding(HEADLINE, "problem", headline, objective=objective)
    remedy = ""
    if (defect := measurements.defects.get(DATA_FOLDER.id)) and defect.state == SEEN:
        remedy = f"Start Warren with an absolute path for --data-dir. {DATA_FOLDER.link}"
    texts = "\n".join(row.text for row in reasons)
    remedy = next((advice for phrase, advice in _SHIM_REMEDIES.items() if phrase in texts), remedy)
    for row in reasons:
        lead_in = f"{truncate_list(row.processes, 2)} logged" if row.processes else "Warren recorded"
        times = "once" if row.count == 1 else f"{row.count} times"
        severity, sentence = "problem" if evidence.missed else "warning", f"{lead_in} {times}: {row.text}"
        yield Finding(
            REASON, severity, sentence, role=STATED_ERROR if is_cause else "", advice=remedy if is_cause else ""
        )
    if is_cause and not (reasons or starts.ran_anyway):
        nodes = truncate_list(list(largest_first(starts.nodes)), 2)
        failure_text = f"{format_count(starts.attempts, 'attempt')} failed on {nodes}"
        why, advice, command = _where_to_look(next(iter(starts.logs), LogLocation()), evidence.kept_logs)
        yield Finding(
            REASON,
            "problem",
            f"{failure_text}. Warren's API gives no reason, and {why}",
            role=STATED_ERROR,
            advice=advice,
            command=command,
        )


def _where_to_look(log: LogLocation, kept_logs: list[str]) -> tuple[str, str, str]:
    """Return why a worker's log gave no reason, and the advice and the command that show that log."""
    name, output, place = log.name, log.output, log.place
    if output in _NOT_KEPT:
        lead_in = "Start" if output == "discarded" else "Look for the reason there. Or start"
        return (
            f"the output of {name} goes to {_NOT_KEPT[output].format(place)}, where this run cannot read it",
            f"{lead_in} Warren with its output in a file (add >warren.log 2>&1 to its command), and run again.",
            "",
        )
    if output in _COMMANDS:
        command = _COMMANDS[output].format(shell.quote(place))
    elif pid := log.pid:
        command = _ANY_LOG.format(f"_PID={pid}", pid)
    else:
        command = _ANY_LOG.format("_COMM=warren", "$(pgrep -xn warren)")
    command += " | less +G" if log.read else f" | {_FILTER}"
    if not log:
        return "this run could read no worker's log", "Look at Warren's terminal, or run this on its host", command
    why = f"none was recognised in the log of {name}" if log.read else f"the log of {name} could not be read"
    if copy := node_logs.kept_copy(kept_logs, name):
        return why, f"Read {copy}.", ""
    return why, f"To see the log, run this on {log.host}", command
