# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about violated invariants: unstable containers, writes that were not applied, failing RPCs, and leaks."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import LOST_UPDATES
from ansible_collections.warren.load.plugins.module_utils.checks.writer import RPCS
from ansible_collections.warren.load.plugins.module_utils.units import (
    all_of,
    number,
    pluralize,
    quantity,
    truncate_list,
)
from ansible_collections.warren.load.plugins.plugin_utils._common.host_names import folded
from ansible_collections.warren.load.plugins.plugin_utils.results import fault_episodes, side_effects
from ansible_collections.warren.load.plugins.plugin_utils.results.invariants import describe_reply_limit
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import (
    count_at,
    counts_at,
    read,
    rows_at,
    text_at,
    texts_at,
    tree_at,
    value_at,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements
from ansible_collections.warren.load.plugins.plugin_utils.results.rpcs import CHECKS, GENERATOR

from . import fault_rules
from .evidence import (
    CAUSE,
    Evidence,
    Finding,
    about,
    format_counts,
)

# The (median, tail) latencies in ms above which an RPC counts as slow. They match the latency objectives' limits.
SLOW_READ, SLOW_WRITE = (100.0, 1000.0), (500.0, 2000.0)
_RISES = {"goroutines": "goroutines", "open_files": "open files", "memory": "MB of memory"}


@about("writes")
def disagreements(evidence: Evidence) -> Iterator[Finding]:
    leader = text_at(evidence.measurements, "agreement.leader")
    for row in evidence.table("agreement.differences"):
        record = (
            f"service {row['service']}" if row["kind"] == "service" else f"container {row['id']} of {row['service']}"
        )
        difference = (
            f"is missing on {row['missing_on']}"
            if row["missing_on"]
            else f"differs in {all_of(texts_at(row, 'fields'))}"
        )
        records = pluralize(count_at(row, "records") or 0, "record")
        sentence = f"{row['manager']} differs from the leader {leader} in {records}; for example, {record} {difference}"
        yield Finding("managers-disagree", "problem", sentence, objective="managers-agree")


@about("containers")
def containers(evidence: Evidence) -> Iterator[Finding]:
    # If the wait did not end, its own message names the skipped nodes.
    if evidence.get("await.settled") is not False:
        for sentence in texts_at(evidence.measurements, "invariants.examples.skipped"):
            yield Finding("nodes-skipped", "problem", sentence.removesuffix("."))
    yield from fault_rules.healthy_containers_stopped(evidence)
    faults = (episode for episode in fault_episodes.each(evidence.measurements) if count_at(episode, "loss.bystanders"))
    explained = sum(count_at(episode, "loss.bystanders", "recovery.bystanders_starting") or 0 for episode in faults)
    if evidence.count("invariants.containers_changed") <= explained:
        return
    ended, extra, moved = (evidence.count(f"invariants.containers_{name}") for name in ("ended", "extra", "moved"))
    parts = [f"{pluralize(ended, 'container')} stopped or failed although nothing asked for that"] if ended else []
    if moved:
        parts.append(f"Warren moved {pluralize(moved, 'container')} to another node")
    if extra:
        parts.append(f"Warren created {pluralize(extra, 'container')} beyond the services' replicas")
    examples = texts_at(evidence.measurements, "invariants.examples.containers")
    if parts:
        yield Finding(
            "containers-changed",
            "problem",
            ", and ".join(parts),
            f"For example, {examples[0]}.",
            objective="containers-stable",
        )


@about("containers")
def harmed_services(evidence: Evidence) -> Iterator[Finding]:
    for key, effects in side_effects.of_steps(evidence.measurements).items():
        if count := count_at(effects, "harmed"):
            step = f"the step `{key}`" if key else "the step"
            yield Finding(
                f"side-effects-{key}".rstrip("-"),
                "problem",
                f"During {step}, {pluralize(count, 'service')} changed in a way that no write asked for",
                f"For example, {_describe_harm(rows_at(effects, 'examples')[0])}.",
                objective="side-effects",
                step=key,
            )


def _describe_harm(harm: Measurements) -> str:
    name = f"{harm['service']}{'' if harm['written'] else ', to which the step sent no write,'}"
    if harm["gone"]:
        return f"{name} is gone"
    changes = []
    if fields := texts_at(harm, "fields"):
        changes.append(f"has another value in {all_of(fields)}")
    if stopped := count_at(harm, "stopped"):
        changes.append(f"lost {pluralize(stopped, 'container')} that should have stayed")
    if added := count_at(harm, "added"):
        changes.append(f"got {pluralize(added, 'container')} too many")
    return f"{name} {all_of(changes)}"


@about("containers")
def not_stopped(evidence: Evidence) -> Iterator[Finding]:
    if count := evidence.count("retired.not_stopped"):
        yield Finding(
            "containers-not-stopped",
            "problem",
            f"{count} of the {evidence.format_count('retired.observed', 'container')} that Warren retired still ran on "
            f"{truncate_list(list(evidence.counts('retired.nodes')), 2)} {evidence.read('retired.timeout')} s later",
            f"For example, {evidence.get('retired.example')}.",
            objective="containers-stopped",
        )


def lost_workers(evidence: Evidence) -> Iterator[Finding]:
    if lost := texts_at(evidence.measurements, "workers.lost_names"):
        sentence = f"Warren lost {folded(lost)}: ready at the start of the run, but not at its end"
        yield Finding("workers-gone", "problem", sentence, families=["workers"], objective="workers-kept")


@about("writes")
def writes(evidence: Evidence) -> Iterator[Finding]:
    for kind, key, effect in (("create", "lost", "does not exist"), ("delete", "undeleted", "still existed")):
        if count := evidence.count(f"invariants.{kind}s_lost"):
            names = texts_at(evidence.measurements, f"invariants.examples.{key}")
            sentence = f"Warren acknowledged {pluralize(count, kind)} without effect"
            yield Finding(
                f"writes-{key}",
                "problem",
                sentence,
                f"For example, {names[0]} {effect}." if names else "",
                objective="writes-applied",
            )


def lost_updates(evidence: Evidence) -> Iterator[Finding]:
    """Show the writes behind the known defect, if it is listed as fixed."""
    races = evidence.table("defect_signs.races.examples")
    if races and f"fixed-{LOST_UPDATES.id}" in evidence.missed:
        note = text_at(evidence.measurements, f"defects.{LOST_UPDATES.id}.note")
        details = [line for race in races[:1] for line in _describe_race(race)]
        sentence = f"{note}, such as these two writes to {races[0]['service']}"
        yield Finding("lost-updates", "problem", sentence, defects=[LOST_UPDATES.id], details=details)


def _describe_race(race: Measurements) -> Iterator[str]:
    def fields_text(fields: Measurements) -> str:
        env = " ".join(f"{key}={value}" for key, value in sorted(tree_at(fields, "env").items()))
        return " and ".join(f"{name} {env if name == 'env' else value}" for name, value in fields.items())

    writes = [
        f"{RPCS[text_at(write, 'kind')]} {fields_text(tree_at(write, 'fields'))}".strip()
        + f" ({write['outcome']}, {write['sent']} to {write['answered']} ms)"
        for write in rows_at(race, "writes")
    ]
    yield f"{' and '.join(writes)}."
    yield f"GetService then returned {fields_text(tree_at(race, 'record'))}."


def failed_or_slow_rpcs(evidence: Evidence) -> Iterator[Finding]:
    """Report the RPCs that refused calls or were slow, except those that an objective already covers."""
    timed = evidence.timed_methods()
    overloaded = evidence.get("capacity") or evidence.get("faults.faults")  # overload and faults make calls slow
    for row in evidence.table("rpcs.rows"):
        method = text_at(row, "method")
        from_generator = row["caller"] == GENERATOR
        calls = _describe_calls(row, count_at(row, "calls") or 0, "call")
        unreported = from_generator and row["failed"] and not overloaded and method not in (*timed, "CreateService")
        if row["refused"] or unreported:
            yield _failed_rpc(row, method, calls)
        if _is_latency_covered(evidence, row, method, timed):
            continue
        if latency_text := _describe_slow_latency(row, tail=not overloaded):
            yield _slow_rpc(row, method, calls, latency_text)


def _describe_calls(row: Measurements, count: int, noun: str) -> str:
    """Format a number of calls, with their caller unless that is the load generator."""
    calls = pluralize(count, noun)
    return calls if row["caller"] == GENERATOR else f"{calls} from {row['caller']}"


def _failed_rpc(row: Measurements, method: str, calls: str) -> Finding:
    errors = format_counts({text.removeprefix(f"{method}: "): n for text, n in counts_at(row, "errors").items()})
    sentence = f"{method} failed in {row['failed']} of {calls}{errors}"
    families = ("refusals", "cleanup", "leaks") if method == "DeleteService" else ("refusals",)
    return Finding(
        f"rpc-refused-{method}", "problem" if row["refused"] else "note", sentence, "", families, CAUSE, "calls-refused"
    )


def _is_latency_covered(evidence: Evidence, row: Measurements, method: str, timed: set[str]) -> bool:
    """Return whether an RPC's latency needs no finding: an objective covers it, or the calls were only checks."""
    if row["caller"] == GENERATOR:
        return method in timed
    if method == "Heartbeat" and evidence.count("hollow.missed_deadlines"):
        return True
    return row["caller"] == CHECKS


def _slow_rpc(row: Measurements, method: str, calls: str, latency_text: str) -> Finding:
    answered = (count_at(row, "calls") or 0) - (count_at(row, "failed") or 0)
    if row["failed"]:
        calls = _describe_calls(row, answered, "answered call")
    sentence = f"{method} took {latency_text} of {calls}"
    return Finding(f"rpc-slow-{method}", "warning", sentence, families=("calls", "containers"))


def _describe_slow_latency(row: Measurements, *, tail: bool) -> str:
    """Describe the RPC's median or tail latency if it is above the limit for a slow RPC, or else return ""."""
    median_limit, tail_limit = SLOW_WRITE if row["write"] else SLOW_READ
    median, p99, largest = (value_at(row, name) or 0.0 for name in ("p50", "p99", "max"))
    if median > median_limit:
        return f"{quantity(median, 'ms')}, as the median"
    if tail and (p99 or largest) > tail_limit:
        return f"{quantity(p99 or largest, 'ms')}, as the {'p99' if p99 else 'slowest'}"
    return ""


def leaks(evidence: Evidence) -> Iterator[Finding]:
    """Report each manager resource whose usage kept growing under load, which suggests a leak."""
    yield from _leaked_records(evidence)
    calls = Counter[str]()
    for row in evidence.table("rpcs.rows"):
        calls[text_at(row, "method")] += count_at(row, "calls") or 0
    top_calls = " and ".join(f"{pluralize(count, 'call')} of {name}" for name, count in calls.most_common(2))
    because = f"The run made {top_calls}." if top_calls else ""
    fault_targets = {text_at(fault, "target") for fault in evidence.table("faults.faults")}
    for row in evidence.processes("managers"):
        if row["name"] in fault_targets and (row.get("ended") or row.get("restarts")):
            continue  # a fault ended it under load, so it had no chance to release anything
        for name, label in _RISES.items():
            first, last = (value_at(row, f"rises.{name}.{end}") for end in ("first", "last"))
            if first is not None and last is not None:
                suffix = " while the load was steady" if name == "memory" else " and kept them"
                sentence = f"{row['name']} went from {number(first)} to {number(last)} {label}{suffix}"
                yield Finding(f"rising-{name.replace('_', '-')}", "warning", sentence, because, ("memory", "leaks"))


@about("leaks")
def _leaked_records(evidence: Evidence) -> Iterator[Finding]:
    failing = tree_at(evidence.measurements, "failing")
    if leaked := count_at(failing, "leaked"):
        leak_phrase = "hollow workers left" if evidence.count("hollow.limits.forgotten_stops") >= leaked else "leaked"
        sentence = (
            f"Warren replaced {read(failing, 'replacements')} failing containers a minute, and {leak_phrase} "
            f"{read(failing, 'leak_rate')} of their records a minute"
        )
        yield Finding("failed-records", "problem", sentence, describe_reply_limit(failing), objective="failed-records")
    elif failing and not failing["ended"]:
        sentence = f"No container of the failing services ended in {read(failing, 'seconds')} s"
        yield Finding("nothing-failed", "warning", sentence, "Real workers need an image whose default command exits.")
