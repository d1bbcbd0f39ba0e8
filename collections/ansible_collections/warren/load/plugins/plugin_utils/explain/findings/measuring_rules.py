# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about the test itself: its generator, samplers, clocks and faults."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.judge import causes
from ....module_utils.judge.validity import audit_reasons, shortfalls
from ....module_utils.records.measurement import tail_of
from ....module_utils.records.shapes import load
from ....module_utils.records.unreadable import Unreadable
from ....module_utils.text.units import all_of, number, pluralize, truncate_list
from ...measure.faults import fault_proof
from .evidence import BUSY, NOTICE, Evidence, Finding, about

_NEED_PROCESSES = ("crash", "memory", "leaks", "cpu")  # families of objectives


@about(role=BUSY)
def audit_void(evidence: Evidence) -> Iterator[Finding]:
    if reasons := audit_reasons(evidence.audit):
        yield Finding(
            "audit-void",
            "warning",
            f"The generator was not fit to measure: {'; '.join(reason.rstrip('.') for reason in reasons)}",
            "A latency objective fails only if it would also fail without the generator's delay. Use a generator with "
            "an idle CPU.",
            advice="Give the generator a host with an idle CPU.",
        )
    if shortfall_texts := shortfalls(evidence.audit):
        yield Finding(
            "less-offered",
            "warning",
            f"The generator sent less than planned: {'; '.join(shortfall_texts)}",
            objective="calls-answered",
        )
    managers, small_host = evidence.audit.managers, evidence.measurements.resources.small_host
    in_doubt = evidence.invalid and not evidence.audit.test_bed
    if small_host.host and (managers.disturbance or in_doubt):
        yield Finding(
            "manager-disturbed",
            "warning",
            f"The host is too small for this load: when the CPUs of {small_host.host} were all busy, the run's own "
            f"processes used {small_host.own_cpu:.0f} % of their time",
            advice="Use a host with more cores, give the managers their own hosts, or run a smaller load.",
        )
    elif managers.disturbance:
        remedy = "Run again when the host is less busy."
        if 2 * (managers.stolen or 0) > (managers.disturbed or 0):
            remedy = "Give the managers dedicated cores."
        yield Finding(
            "manager-disturbed",
            "warning",
            f"The host was busy: {managers.disturbance}",
            f"An objective that misses its limit only because of the busy host is marked invalid. {remedy}",
            advice=remedy,
        )


@about(role=BUSY)
def generator_overhead(evidence: Evidence) -> Iterator[Finding]:
    """Warn if most of the measured latency is overhead on the load generator's host rather than time in Warren."""
    latency = evidence.measurements.latency
    overheads, responses = latency.calibration.response_time.statistics, latency.response_time.statistics
    for percentile in (tail_of(latency.response_time), "p50"):
        if percentile not in overheads or percentile not in responses:
            continue
        overhead, response = overheads[percentile].value, responses[percentile].value
        if overhead is not None and response and response > 1.0 and overhead > 0.5 * response:
            yield Finding(
                "host-floor",
                "warning",
                f"Most of the {percentile} of {number(response)} ms comes from the generator's host: during "
                f"calibration, calls to a dummy server on that host took {number(overhead)} ms",
            )
            return


def generator(evidence: Evidence) -> Iterator[Finding]:
    if neighbours := list(dict.fromkeys(evidence.audit.generator.shares_host_with)):
        names = ", ".join(neighbours[:3]) + (" and more" if len(neighbours) > 3 else "")
        yield Finding("shared-host", "warning", f"The generator shared the CPU of its host with {names}")


def clocks(evidence: Evidence) -> Iterator[Finding]:
    if impossible := evidence.measurements.await_.impossible:
        yield Finding(
            "impossible-times",
            "warning",
            f"{pluralize(impossible, 'container time')} cannot be right: the time is negative, or longer than the run "
            "waited",
            "Check whether a clock was set during the run, and whether the managers timestamp their records. An "
            "objective that is judged on the remaining times can fail but not pass.",
        )


@about("containers")
def polling(evidence: Evidence) -> Iterator[Finding]:
    wait = evidence.measurements.await_
    poll_time, duration = wait.poll_time, wait.duration
    if (wait.polls or 0) > 1 and poll_time is not None and duration and poll_time > 0.1 * duration:
        yield Finding(
            "polling",
            "warning",
            f"Polling for running containers took {number(poll_time)} of {number(duration)} s, so the polling itself "
            "added load",
        )


@about(role=NOTICE)
def not_as_planned(evidence: Evidence) -> Iterator[Finding]:
    for row in fault_proof.failures(evidence.measurements):
        yield Finding("fault-not-as-planned", "problem", row.failure[0].upper() + row.failure[1:], advice=row.remedy)


def sampler_overhead(evidence: Evidence) -> Iterator[Finding]:
    """Warn if a sampler used more than 1 % of a core. The limit is scaled up on slow hosts."""
    shares: dict[str, float] = {}
    slowdowns: list[float] = []
    for row in evidence.measurements.resources.sampler:
        share = row.cpu_share.value or 0.0
        slowdown = max(1.0, row.slowness.value or 1.0)
        if share > slowdown:
            shares[row.host] = share
            slowdowns.append(slowdown)
    if not shares:
        return
    host = max(shares, key=lambda name: shares[name])
    lead_in = f"The sampler on {host} used" if len(shares) == 1 else f"The samplers on {len(shares)} hosts used up to"
    host_text = "" if len(shares) == 1 else f" (on {host})"
    because = ""
    if max(slowdowns) >= 2:
        because = (
            f"This overhead is high, even considering that the hosts are up to {number(max(slowdowns))} times slower "
            "than usual."
        )
    sentence = f"{lead_in} {number(shares[host])} % of a core{host_text}, which adds load"
    yield Finding("sampler-cost", "warning", sentence, because)


@about(role=NOTICE)
def processes_not_found(evidence: Evidence) -> Iterator[Finding]:
    """Report the listed hosts on which Warren's process was not found, and the objectives left unjudged as a result."""
    crashed = {crash.node for crash in evidence.measurements.start_crashes}
    rows = [row for row in evidence.measurements.resources.not_found if row.name not in crashed]
    if not rows:
        return
    names = [row.name for row in rows]
    found_kinds = {"manager", "worker"} - {row.kind for row in rows}
    unaffected = [f"{kind}-{resource}" for kind in found_kinds for resource in ("memory", "cpu")] + ["failed-records"]
    unjudged = [
        entry
        for entry in evidence.unjudged
        if causes.family(entry) in _NEED_PROCESSES and entry["id"] not in unaffected
    ]
    labels = [str(entry["label"]) for entry in unjudged if not entry.keys() & {"advisory", "disabled"}]
    why = rows[0].why if len(rows) == 1 else f"{names[0]}: {rows[0].why}"
    yield Finding(
        "not-found-processes",
        "warning",
        f"Warren's process was not found for {truncate_list(names, 2)} ({why}). "
        + (f"Not judged: {all_of(labels)}. " if labels else "")
        + "Check that Warren runs there, log in as root, and set warren_load_api_address to the address that the "
        "manager itself listens on.",
        "The playbook cluster-status shows which processes are found.",
    )


def resources(evidence: Evidence) -> Iterator[Finding]:
    for sentence in evidence.measurements.resources.unavailable:
        yield Finding("resources-unavailable", "warning", sentence)


def profiles(evidence: Evidence) -> Iterator[Finding]:
    """Report the findings from the profiles, and the profiles that are missing."""
    for row in evidence.measurements.profiles.findings:
        yield Finding(row.id, "note", row.sentence, row.because)
    missing = evidence.measurements.profiles.unavailable
    for sentence in missing[:3]:
        yield Finding("profile-missing", "warning", sentence)
    if len(missing) > 3:
        yield Finding("profile-missing", "warning", f"{len(missing) - 3} more profiles are missing, see results.json")


def unreadable_records(evidence: Evidence) -> Iterator[Finding]:
    """Report the records that could not be parsed, with one finding per source, such as a log or the journal."""
    sources: dict[str, list[Unreadable]] = {}
    for section in evidence.measurements.values():  # any section may list them
        for stored in section.get("unreadable") or () if isinstance(section, dict) else ():
            row = load(Unreadable, stored)
            sources.setdefault(row.source, []).append(row)
    for source, source_rows in sources.items():
        # Count a damaged journal only once, although every measurement that reads the journal reports the damage.
        rows = source_rows[:1] if source == "journal.jsonl" else source_rows
        places = list(dict.fromkeys(filter(None, (row.process or row.host for row in rows))))
        place_text = f" ({truncate_list(places, 1)})" if places else ""
        yield Finding(
            "unreadable-records",
            "warning",
            f"{pluralize(sum(row.count for row in rows), 'record')} of {source} could not be "
            f"parsed{place_text}; the first: {rows[0].example or 'an empty line'}",
            "An objective that depends on these records can fail but not pass. Unless a disk was full, report this as "
            "a bug, with the version of the program that wrote them.",
        )
