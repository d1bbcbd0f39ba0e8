# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Findings: sentences that the run has evidence for. Each rule is a pure function of the measurements."""

from __future__ import annotations

import dataclasses
import datetime
import typing as t
from collections import Counter

from ansible_collections.warren.load.plugins.module_utils.api.timers import (
    HEALTH_CHECK,
    METRICS_TICK,
    MINUTE,
    RECONCILER_TICK,
    SCHEDULER_TICK,
    WORKER_POLL,
)
from ansible_collections.warren.load.plugins.module_utils.engine.arrivals import mean_share
from ansible_collections.warren.load.plugins.module_utils.faults.fault_kinds import FATAL
from ansible_collections.warren.load.plugins.module_utils.objectives.judging import audit_reasons, shortfalls
from ansible_collections.warren.load.plugins.module_utils.units import many, number
from ansible_collections.warren.load.plugins.plugin_utils.report.wording import highest_rate_text

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterator

SEVERITIES = ("problem", "warning", "note")
"""Most serious first: something went wrong; something limits what the numbers mean; something to know."""

# MB/min from which growth of memory is worth a warning: the limits of the objectives that ask for it.
BOUNDED, PLATEAU = 4.0, 1.0
TIMERS = (
    (WORKER_POLL, "poll of the workers"),
    (SCHEDULER_TICK, "tick of the scheduler and of the workers' heartbeats"),
    (RECONCILER_TICK, "reconciler tick"),
    (METRICS_TICK, "metrics tick"),
    (HEALTH_CHECK, "health check of containers"),
)
MOST_DEATHS = 5  # hosts that are named
_OMISSION = "While the server stalls, a closed loop asks less, so that its times hide the stall (coordinated omission)."


@dataclasses.dataclass(frozen=True)
class Finding:
    """``sentence`` is what was seen, ``because`` what is known of the reason (or empty)."""

    id: str
    severity: str
    sentence: str
    because: str = ""


def only_scheduler(phases: t.Iterable[t.Mapping[str, t.Any]]) -> bool:
    """Whether the steps of a run are a create and an await, so that it is about the scheduler."""
    names = [str(phase.get("name")) for phase in phases]
    return names[names.index("create") :][:3] == ["create", "await", "cleanup"] if "create" in names else False


class Evidence:
    """The measurements and what belongs to them, with look-ups that survive what was not measured."""

    def __init__(self, document: dict[str, t.Any]) -> None:
        self.measurements: dict[str, t.Any] = document.get("measurements") or {}
        self.audit: dict[str, t.Any] = document.get("audit") or {}
        self.environment: dict[str, t.Any] = document.get("environment") or {}
        run = document.get("run") or {}
        self.marks: list[str] = run.get("marks") or []
        self.phases: list[dict[str, t.Any]] = run.get("phases") or []
        self.keep = bool(run.get("keep"))
        self.scenario = str(run.get("scenario") or "load")
        rows = (document.get("judgement") or {}).get("objectives") or []
        self.missed = [entry["id"] for entry in rows if entry.get("failing")]

    def get(self, path: str) -> t.Any:
        """What is at ``path`` (``await.placement``), or None."""
        return lookup(self.measurements, path)

    def value(self, path: str) -> float | None:
        """The number at ``path``, whether it stands alone or in ``{"value": ...}``."""
        return value_of(self.get(path))

    def count(self, path: str) -> int:
        """The number at ``path`` as a count, 0 where it was not measured."""
        return int(self.value(path) or 0)

    def counts(self, path: str) -> dict[str, int]:
        """The {text: count} at ``path``, largest first."""
        found = self.get(path)
        if not isinstance(found, dict):
            return {}
        pairs = [(str(name), int(value_of(entry) or 0)) for name, entry in found.items()]
        return dict(sorted((pair for pair in pairs if pair[1]), key=lambda pair: (-pair[1], pair[0])))


def lookup(tree: t.Any, path: str) -> t.Any:
    """What is at a dotted path of a tree of dicts, or None."""
    for name in path.split("."):
        tree = tree.get(name) if isinstance(tree, dict) else None
    return tree


def value_of(entry: t.Any) -> float | None:
    """The number in a measured value, which is a number or a dict with ``value``; None where there is none."""
    if isinstance(entry, dict):
        entry = entry.get("value")
    return float(entry) if isinstance(entry, (int, float)) and not isinstance(entry, bool) else None


def find(document: dict[str, t.Any]) -> list[Finding]:
    """All findings of a results document, most serious first."""
    evidence = Evidence(document)
    found = [
        dataclasses.replace(finding, sentence=finding.sentence.rstrip(".") + ".")
        for rule in RULES
        for finding in rule(evidence)
    ]
    return sorted(found, key=lambda finding: SEVERITIES.index(finding.severity))


def phases_failed(evidence: Evidence) -> Iterator[Finding]:
    for phase in evidence.phases:
        if phase.get("status") == "failed":
            reason = " ".join(str(phase.get("error") or "no reason was given").split())
            yield Finding(
                f"phase-failed-{phase.get('name')}", "problem", f"The phase {phase.get('name')} failed: {reason}"
            )


def audit_void(evidence: Evidence) -> Iterator[Finding]:
    if reasons := audit_reasons(evidence.audit):
        yield Finding(
            "audit-void",
            "warning",
            f"The generator was not fit to measure: {'; '.join(reason.rstrip('.') for reason in reasons)}",
            "A latency fails only if it misses its limit without this delay, too. Use a generator with an idle CPU.",
        )
    if less := shortfalls(evidence.audit):
        yield Finding("less-offered", "warning", f"The generator sent less than planned: {'; '.join(less)}")
    if disturbance := lookup(evidence.audit, "managers.disturbance"):
        stolen, waited = (value_of(lookup(evidence.audit, f"managers.{name}")) or 0 for name in ("stolen", "disturbed"))
        remedy = "Let other programs run elsewhere, or later."
        if 2 * stolen > waited:
            remedy = "Give the managers dedicated cores."
        yield Finding(
            "manager-disturbed",
            "warning",
            f"The host was busy: {disturbance}",
            f"A time that misses its limit only because of that is invalid. {remedy}",
        )


def unreadable_records(evidence: Evidence) -> Iterator[Finding]:
    """One finding for each source of records that could not be parsed."""
    sources: dict[str, list[dict[str, t.Any]]] = {}
    for part in evidence.measurements.values():
        for row in lookup(part, "unreadable") or []:
            sources.setdefault(row["source"], []).append(row)
    for source, rows in sources.items():
        places = list(dict.fromkeys(filter(None, (row["process"] or row.get("host") for row in rows))))
        more = f" and {len(places) - 1} more" if len(places) > 1 else ""
        where = f" ({places[0]}{more})" if places else ""
        yield Finding(
            "unreadable-records",
            "warning",
            f"{many(sum(row['count'] for row in rows), 'record')} of {source} could not be parsed{where}; the first: "
            f"{rows[0]['example'] or 'an empty line'}",
            "An objective that depends on them can fail but not pass. Unless a disk was full, report this as a bug, "
            "with the version of the program that wrote them.",
        )


def creations(evidence: Evidence) -> Iterator[Finding]:
    services = evidence.count("create.services")
    failed, ambiguous = evidence.count("create.failed"), evidence.count("create.ambiguous")
    if failed:
        causes = _listed(evidence.counts("create.causes"))
        yield Finding("create-failed", "problem", f"{failed} of {services} creates failed{causes}")
    if ambiguous:
        yield Finding(
            "create-ambiguous",
            "problem",
            f"The outcome of {many(ambiguous, 'create')} is unknown: no answer came, and the name was not found",
        )
    if left_out := evidence.count("create.left_out"):
        yield Finding("create-left-out", "problem", f"{left_out} of {services} creates were not sent any more")
    if found := evidence.count("create.found"):
        yield Finding("create-found", "note", f"{many(found, 'service')} whose create got no answer had been created")
    if retries := evidence.count("create.retries"):
        yield Finding(
            "create-retries", "note", f"{many(retries, 'create')} had to be sent again, to another manager or later"
        )


def running(evidence: Evidence) -> Iterator[Finding]:
    expected, at_end = evidence.value("await.expected"), evidence.value("await.running")
    if expected is None or at_end is None or at_end >= expected:
        return
    states = {name: count for name, count in evidence.counts("await.states").items() if name != "running"}
    if missing := evidence.count("await.unscheduled"):
        states["without a record"] = missing
    duration = evidence.value("await.duration")
    after = f" after {number(duration)} s" if duration is not None else ""
    because = ""
    if evidence.count("hollow.missed_deadlines"):
        because = "Workers missed the deadlines of their heartbeats, which are all that tells the managers what runs."
    elif not evidence.count("await.nodes_ready"):
        because = "No node was ready, and Warren creates no containers without one."
    seen = evidence.get("await.missing")
    if isinstance(seen, list) and seen:
        because = " ".join([*map(str, seen), *([because] if because.startswith("Workers missed") else [])])
    yield Finding(
        "not-running",
        "problem",
        f"{int(at_end)} of {int(expected)} containers ran{after}{_listed(states, 'the others')}",
        because,
    )
    # Only a worker's log tells why a container does not start.
    complaints = {row.get("name"): lookup(row, "log.first_error") for row in _processes(evidence, "workers")}
    for name, line in [(name, line) for name, line in complaints.items() if line][:MOST_DEATHS]:
        yield Finding(f"not-running-{name}", "problem", f"{name} logged first: {line}")


def containers_died(evidence: Evidence) -> Iterator[Finding]:
    """What containerd saw, and Warren may not have said."""
    for row in (evidence.get("containers.deaths") or [])[:MOST_DEATHS]:
        how = "out of memory" if row["out_of_memory"] else f"with exit code {row['exit_code']}"
        how = "in a way that nobody saw" if row["exit_code"] is None else how
        one = row["count"] == 1
        age = f", {number(row['age'])} s after {'it' if one else 'they'} began" if row["age"] is not None else ""
        because = f"Warren did not replace {'it' if one else 'them'}."
        if row["replaced"]:
            which = "it after" if one else f"{row['replaced']} of them after a median of"
            because = f"Warren replaced {which} {number(row['replaced_after'])} s."
        if row["noticed"]:
            because += f" Its records showed the death after {number(row['noticed_after'])} s."
        sentence = f"{many(row['count'], 'container')} on {row['host']} ended {how}{age}"
        yield Finding(f"containers-died-{row['host']}-{row['exit_code']}", "problem", sentence, because)
    if evidence.get("containers.deaths") is None and (died := evidence.count("containers.died")):
        yield Finding(
            "containers-died",
            "problem",
            f"Warren's records of {many(died, 'container')} ended before the cleanup, and "
            f"{evidence.count('containers.came')} new ones came",
            "Why they ended, only the workers' hosts could tell.",
        )
    if unnoticed := evidence.count("containers.unnoticed"):
        yield Finding(
            "deaths-unnoticed",
            "problem",
            f"Warren reported {many(unnoticed, 'container')} as running that had ended more than 10 s before",
            "A worker looks at its containers every 5 s, and reports them every 5 s.",
        )


def containers_left(evidence: Evidence) -> Iterator[Finding]:
    """What Warren leaves on the hosts, and who cannot say."""
    running, stopped = evidence.count("containers.left_running"), evidence.count("containers.left_stopped")
    if running or stopped:
        removed = running + stopped - evidence.count("containers.left")
        yield Finding(
            "left-on-hosts",
            "warning",
            f"Warren left {many(running + stopped, 'container')} of the run on the hosts: {running} ran, {stopped} had "
            f"ended; {removed} {'was' if removed == 1 else 'were'} removed",
            "It forgets the containers of a worker that was started again, and never deletes one that ended by itself.",
        )
    for row in evidence.get("containers.silent") or []:
        lasted = "to the end" if row["seconds"] is None else f"for {number(row['seconds'])} s"
        yield Finding(
            f"containerd-silent-{row['host']}",
            "problem",
            f"containerd on {row['host']} did not answer {lasted}: {row['reason']}",
            "Warren's worker goes on without it, and reports its containers as before.",
        )
    if cold := evidence.get("containers.cold"):
        yield Finding(
            "image-cold",
            "note",
            f"The image was not on {', '.join(cold[:MOST_DEATHS])} before the load",
            "Warren pulled it for every container at once. The next run starts its containers faster.",
        )


def placement(evidence: Evidence) -> Iterator[Finding]:
    nodes = evidence.counts("await.placement")
    total = sum(nodes.values())
    ready = max(evidence.count("await.nodes_ready"), len(nodes))
    if total < 2 or ready < 2:
        return
    name = max(nodes, key=lambda node: nodes[node])
    most = nodes[name]
    because = (
        "Warren's scheduler gives all replicas that it places in one tick to the node that has the fewest of that "
        "service, and ties go to the smallest node id."
    )
    if most == total:
        yield Finding(
            "placement", "warning", f"{total} of {total} containers were placed on one of {ready} nodes", because
        )
    elif most >= 2 * total / ready or most > 0.6 * total:
        sentence = f"{most} of {total} containers were placed on {name}, one of {ready} nodes"
        yield Finding("placement", "warning", sentence, because)
    elif len(nodes) < ready:
        yield Finding("placement", "note", f"{total} containers were placed on {len(nodes)} of {ready} nodes")


def scheduling(evidence: Evidence) -> Iterator[Finding]:
    p99 = evidence.value("await.scheduling_latency.p99")
    if p99 is None:
        return
    if p99 <= SCHEDULER_TICK:
        sentence = f"Scheduling took {number(p99)} s at p99, which is within one 5 s tick of Warren's scheduler"
        yield Finding("scheduling", "note", sentence)
    else:
        sentence = (
            f"Scheduling took {number(p99)} s at p99, {number(p99 - SCHEDULER_TICK)} s more than one scheduler tick"
        )
        yield Finding("scheduling", "warning", sentence)


def burst(evidence: Evidence) -> Iterator[Finding]:
    """How the scheduler took a burst of creates."""
    rows = evidence.get("await.scheduler.rows")
    if not only_scheduler(evidence.phases) or not isinstance(rows, list) or not rows:
        return
    ticks, largest = evidence.count("await.scheduler.ticks"), evidence.count("await.scheduler.largest")
    placed = evidence.count("await.expected") - evidence.count("await.unscheduled")
    sentence = f"The scheduler placed {many(placed, 'container')} in {many(ticks, 'tick')}"
    if ticks > 1:
        sentence += f", {largest} of them in the largest"
    yield Finding("burst", "note", sentence)
    longest = max(float(row["duration"]) for row in rows)
    if longest > SCHEDULER_TICK:
        yield Finding(
            "burst-long-tick",
            "warning",
            f"A tick of the scheduler took {number(longest)} s, and one is due every 5 s",
            "Warren scans every container once for every service, and commits each new record by itself; ticks that "
            "are due meanwhile are dropped.",
        )


def clocks(evidence: Evidence) -> Iterator[Finding]:
    if impossible := evidence.count("await.impossible"):
        yield Finding(
            "impossible-times",
            "warning",
            f"{many(impossible, 'container time')} cannot be right: negative, or longer than the run waited",
            "A clock was set during the run, or a manager does not stamp its records. The other times can fail an "
            "objective but not pass it.",
        )


def heartbeats(evidence: Evidence) -> Iterator[Finding]:
    if missed := evidence.count("hollow.missed_deadlines"):
        yield Finding(
            "heartbeats-missed",
            "problem",
            f"Hollow workers missed {many(missed, 'heartbeat deadline')}: the managers are overloaded",
            "A heartbeat commits once for every container on its node and has to end within 5 s.",
        )
    if errors := evidence.counts("hollow.errors"):
        yield Finding(
            "worker-errors", "warning", f"Hollow workers met {many(sum(errors.values()), 'error')}{_listed(errors)}"
        )


def latency(evidence: Evidence) -> Iterator[Finding]:
    calls = evidence.count("latency.calls")
    if errors := evidence.count("latency.error_count"):
        causes = _listed(evidence.counts("latency.errors"))
        yield Finding("latency-errors", "problem", f"{errors} of {calls} measured calls failed{causes}")
    withheld = evidence.count("latency.withheld")
    if silent := evidence.count("latency.unsent") - withheld:
        sentence = f"{silent} of {calls} planned calls were not sent, because the server had not answered earlier ones"
        yield Finding("latency-unanswered", "problem", sentence)
    planned, achieved = evidence.value("latency.rate_planned"), evidence.value("latency.rate_achieved")
    if planned:
        planned *= mean_share(str(evidence.get("latency.arrivals")))
    if planned and achieved is not None and achieved < 0.9 * planned:
        sentence = f"{number(achieved)} calls a second were sent instead of the planned {number(planned)}"
        yield Finding("latency-rate", "warning", sentence)
    if evidence.count("latency.concurrency"):
        yield Finding(
            "closed-loop",
            "warning",
            f"Latency was measured in a closed loop of {evidence.count('latency.concurrency')} callers, so no "
            "objective judges it",
            _OMISSION,
        )
    lag, response = evidence.value("latency.send_lag.p99"), evidence.value("latency.response_time.p99")
    if lag is not None and response and lag > 1.0 and lag > 0.5 * response:
        own = value_of(lookup(evidence.audit, "generator.send_lag_p99_ms"))
        whose = "the generator's own send lag"
        if own is not None and own < 0.5 * lag:
            whose = "send lag: calls waited for a new connection, or until the server took more at the same time"
        yield Finding(
            "send-lag", "warning", f"{number(lag)} of the {number(response)} ms response time at p99 are {whose}"
        )


def floor(evidence: Evidence) -> Iterator[Finding]:
    """A latency that is for the most part that of the generator's own host."""
    for name in ("p99", "p50"):
        alone = evidence.value(f"latency.calibration.response_time.{name}")
        response = evidence.value(f"latency.response_time.{name}")
        if alone is not None and response and response > 1.0 and alone > 0.5 * response:
            yield Finding(
                "host-floor",
                "warning",
                f"Most of the {name} of {number(response)} ms comes from the generator's host: just before, calls "
                f"to a dummy server there took {number(alone)} ms",
            )
            return


def regular_stalls(evidence: Evidence) -> Iterator[Finding]:
    """Calls that had to wait each time some clock struck."""
    stalls = evidence.get("latency.stalls")
    if not isinstance(stalls, dict):
        return
    period, slower = float(stalls["period"]), value_of(stalls.get("slower"))
    factor = value_of(evidence.environment.get("clock_factor")) or 1.0
    named = next((name for every, name in TIMERS if abs(every / factor - period) < 0.03 * period), "")
    within, every = f"{number(float(stalls['length']))} s", f"{number(period)} s"
    took = f"took {number(slower)} times longer" if slower else "had to wait"
    sentence = f"Calls due up to {within} after Warren's {every} {named} {took}"
    because = "The period tells which timer it is."
    if not named:
        sentence = f"Every {every}, calls due within {within} {took}"
        because = "None of Warren's timers has that period."
        if period == MINUTE:
            because += " See what else its hosts do every minute, such as jobs of cron."
    started, first = value_of(evidence.get("latency.started")), value_of(stalls.get("first"))
    if started is not None and first is not None:
        began = datetime.datetime.fromtimestamp(started + first, datetime.UTC)
        because += f" The first time was at {began:%H:%M:%S}.{began.microsecond // 100_000} UTC."
    yield Finding("periodic-stall", "warning", f"{sentence}, in {stalls['seen']} of {stalls['cycles']} cycles", because)


def throughput(evidence: Evidence) -> Iterator[Finding]:
    for part, what in (("ab", "with several outstanding"), ("parallel", "by parallel clients")):
        if errors := evidence.count(f"throughput.{part}.error_count"):
            causes = _listed(evidence.counts(f"throughput.{part}.errors"))
            calls = evidence.count(f"throughput.{part}.calls")
            yield Finding(f"throughput-errors-{part}", "problem", f"{errors} of {calls} calls {what} failed{causes}")
    if evidence.value("throughput.highest_rate"):
        limit = evidence.get("throughput.limit.of")
        yield Finding(
            "throughput",
            "note" if limit == "server" else "warning",
            f"The server answered up to {highest_rate_text(evidence.get('throughput'))}",
            f"Objectives judge the planned calls at half of that rate, and no closed loop. {_OMISSION}",
        )


def writes_kept(evidence: Evidence) -> Iterator[Finding]:
    for defect, text in (
        ("lost", "acknowledged, and gone after the fault"),
        ("doubled", "there more than once after the fault"),
        ("resurrected", "refused, and there after the fault all the same"),
        ("unasked", "there after the fault, and never asked for"),
    ):
        if count := evidence.count(f"audit_writes.{defect}"):
            verb = "is" if count == 1 else "are"
            yield Finding(
                f"writes-{defect}",
                "problem",
                f"{many(count, 'service')} {verb} {text}",
                "Each create in the journal was looked for on the leader; measurements.audit_writes has names.",
            )


def held(evidence: Evidence) -> Iterator[Finding]:
    """What became of a load that was held."""
    if short := evidence.count("hold.short_looks"):
        least = evidence.value("hold.running_least")
        sentence = f"At {short} of {many(evidence.count('hold.looks'), 'look')} not all containers of the load ran"
        yield Finding("load-short", "problem", f"{sentence}, {number(least or 0)} % of them at worst")
    churn = evidence.get("hold.churn")
    if not isinstance(churn, dict):
        return
    left, deleted = churn["records_left"], churn["deleted"]
    if left:
        rest = f"; the run removed {churn['records_purged']}" if churn["purge"] else ", where they stayed"
        yield Finding(
            "churn-records",
            "warning",
            f"{many(deleted, 'service')} that {'was' if deleted == 1 else 'were'} replaced left "
            f"{many(left, 'container record')} behind{rest}",
            "DeleteService removes only the service, and no call removes a container record.",
        )
    if churn["late"]:
        sentence = f"{churn['late']} of {many(churn['cycles'], 'churn')} took longer than the interval between them"
        yield Finding("churn-late", "note", f"{sentence}: give a longer warren_load_churn_interval")
    if churn["slow"]:
        sentence = f"The containers of {many(churn['slow'], 'replaced service')} did not run within 60 s"
        yield Finding("churn-slow", "warning", sentence)


def leaked(evidence: Evidence) -> Iterator[Finding]:
    """What a cluster keeps of services that were deleted."""
    churned, each = evidence.count("leaks.churned"), evidence.value("leaks.container_records")
    if not churned:
        return
    if each:
        running = evidence.count("leaks.still_running")
        still = f", and {running} of them are still to run" if running else ""
        yield Finding(
            "leaked-records",
            "problem",
            f"Warren leaks container records: {churned} services were deleted and {round(each * churned)} records of "
            f"theirs stayed, {number(each)} for each{still}",
            "DeleteService removes only the service. Nothing removes the records, or stops their containers.",
        )
    elif each == 0:
        yield Finding("no-leaked-records", "note", f"{churned} deleted services left no container record behind")
    rows = evidence.get("leaks.held")
    for row in rows if isinstance(rows, list) else []:
        if row["grew"] and row["what"] in _LEAKED:
            figure = row["per_service"]
            span = f" ({number(figure['low'])} to {number(figure['high'])})" if figure["low"] != figure["high"] else ""
            sentence = f"{row['process']} keeps {number(figure['value'])} {row['unit']}{span} {_LEAKED[row['what']]}"
            because = _WHY_DATABASE if row["what"] == "database" and each else ""
            yield Finding(f"leaked-{row['what'].replace('_', '-')}", "warning", sentence, because)
        elif row.get("fills") and row["what"] in _LEAKED:
            sentence = f"The {row['what'].replace('_', ' ')} of {row['process']} fill up, which is no leak"
            if row["what"] in ("heap", "database"):
                sentence = sentence.replace("fill up", "fills up")
            yield Finding("fills-up", "note", sentence, "It grew less and less from round to round.")
    notes = evidence.get("leaks.unavailable")
    for sentence in notes if isinstance(notes, list) else []:
        yield Finding("leaks-unavailable", "warning", str(sentence))


_LEAKED = {
    "heap": "more on its heap for each service that came and went",
    "goroutines": "more for each service that came and went",
    "open_files": "more open for each service that came and went",
    "database": "more in its database for each service that came and went",
    "containers": "running for each service that was deleted",
    "containers_known": "in containerd for each service that was deleted",
}
_WHY_DATABASE = "The records of containers of deleted services stay there."


def outages(evidence: Evidence) -> Iterator[Finding]:
    if evidence.get("probe.writes.recovered") is False:
        yield Finding("writes-never-again", "problem", "No write was acknowledged any more after the fault")
    seconds = evidence.value("failover.write_outage")
    election = evidence.value("failover.election")
    if seconds:
        elected = "" if election is None else f"; another leader was there after {election:.2f} s"
        sentence = f"After the loss of {evidence.get('failover.was')} nothing was written for {seconds:.2f} s{elected}"
        yield Finding("write-outage", "note", sentence)
    later = evidence.value("failover.later_outage")
    if later and later >= 1:
        sentence = f"Later nothing was written for {later:.2f} s again, which the fault itself does not explain"
        yield Finding("later-outage", "warning", sentence)
    if evidence.count("failover.wrong_target"):
        yield Finding(
            "wrong-target",
            "problem",
            f"The leadership had just moved when {evidence.get('failover.was')} was hit: no leader was lost",
        )


def moved(evidence: Evidence) -> Iterator[Finding]:
    """A leadership that nobody took away, and went all the same."""
    found = evidence.get("probe.terms")
    terms = found if isinstance(found, list) else []
    was, rows = evidence.get("failover.was"), evidence.get("faults.faults")
    hit = min((one["start"] for one in rows or [] if one.get("target") == was), default=0.0)
    before = [term for term in terms if not was or term["start"] <= hit]
    parts = {"before the fault": before, "after another one led": terms[len(before) :]}  # between them the fault's move
    if not before or before[-1]["leader"] != was:
        parts = {"though the fault did not hit the leader": terms}
    for words, part in parts.items():
        leaders = [str(term["leader"]) for term in part]
        if len(leaders) > 1:
            yield Finding(
                "leader-moved",
                "warning",
                f"The leadership moved by itself, from {' to '.join(leaders[:5])}, {words}",
                "A stall of 250 ms of the leader's CPU or disk is enough. Workers stay with the manager that led "
                "before: what became of them says nothing about the fault.",
            )


def lost(evidence: Evidence) -> Iterator[Finding]:
    """What a fault did to workers and their containers."""
    down, workers = evidence.count("loss.down"), evidence.count("loss.workers")
    detection, restored = evidence.value("loss.detection"), evidence.value("loss.restored")
    hit = evidence.get("loss.targets")
    names = " and ".join(map(str, hit)) if isinstance(hit, list) else ""
    if down and not evidence.count("loss.ready_end"):
        replaced = evidence.count("loss.replaced")
        again = f", and {replaced} were placed again on workers that went down as well" if replaced else ""
        yield Finding(
            "workers-lost",
            "problem",
            f"After the loss of {names} all {many(workers, 'worker')} went down, the first after "
            f"{number(detection or 0)} s, and none came back: {many(evidence.count('loss.missing'), 'container')} ran "
            f"nowhere in the end{again}",
            "A worker of Warren knows one manager for its life. When that one does not lead any more, its heartbeats "
            "are refused, and it never turns to another one.",
        )
    elif down:
        one = not isinstance(hit, list) or len(hit) < 2
        again = f", and all {'its' if one else 'their'} replicas ran elsewhere " if restored is not None else ""
        again += f"after {number(restored)} s" if restored is not None else ""
        when = f"was taken for down {number(detection or 0)} s after the fault"
        if not one:
            when = (
                f"were hit, and {down} taken for down, at the latest {number(detection or 0)} s after the fault of each"
            )
            again += " from the first fault on" if again else ""
        yield Finding("workers-down", "note", f"{names} {when}{again}")
        if missing := evidence.count("loss.missing"):
            sentence = f"{many(missing, 'container')} did not run again ({evidence.get('loss.why') or 'in time'})"
            yield Finding("containers-missing", "problem", sentence)
    if placed := evidence.count("loss.placed_on_lost"):
        yield Finding(
            "placed-on-lost",
            "note",
            f"{many(placed, 'container')} were placed on a worker that was gone already",
            "Warren counts a worker as ready until 30 s after its last heartbeat.",
        )


def leftovers(evidence: Evidence) -> Iterator[Finding]:
    if evidence.keep:
        services = evidence.count("create.created") + evidence.count("create.found")
        stayed = many(services - evidence.count("cleanup.services_vanished"), "service")
        if evidence.get("settle"):  # which deleted them again
            records = many(evidence.count("settle.records_left"), "container record")
            stayed = f"{many(evidence.count('settle.services_left'), 'service')} and {records} of deleted ones"
        yield Finding("kept", "note", f"{stayed} stayed on the cluster as asked (keep)")
        return
    purged, left = evidence.count("cleanup.containers_purged"), evidence.count("cleanup.containers_left")
    if services := evidence.count("cleanup.services_left"):
        yield Finding("services-left", "problem", f"{many(services, 'service')} of the run could not be deleted")
    stuck = evidence.count("cleanup.stuck")
    if stuck:
        yield Finding(
            "records-stuck",
            "problem",
            f"{many(stuck, 'container record')} of the run cannot be removed, because their node is gone: Warren leaks "
            "them",
            "DeleteService removes only the service, and no call removes a container record.",
        )
    if left > stuck:
        yield Finding(
            "records-left",
            "problem",
            f"{many(left - stuck, 'container record')} of the run {'was' if left - stuck == 1 else 'were'} left when "
            "the cleanup ended before it was done",
            "This says nothing about Warren: the playbook cleanup removes them.",
        )
    orphans = evidence.count("cleanup.orphans_found")
    if orphans and not evidence.get("leaks"):
        sentence = f"Cleanup found {many(orphans, 'container record')} whose service had been deleted before"
        yield Finding("orphans", "note", sentence)
    if purged:
        duration = evidence.value("cleanup.duration")
        within = f" in {number(duration)} s" if duration is not None else ""
        yield Finding(
            "records-purged",
            "note",
            f"DeleteService left {many(purged + left, 'container record')} behind; the run removed {purged}{within}",
        )


def retried(evidence: Evidence) -> Iterator[Finding]:
    """Calls that failed and were repeated; under a fault of ours that is to be expected."""
    phases = {str(phase.get("name")): phase.get("retries") or {} for phase in evidence.phases}
    counts = {name: sum(texts.values()) for name, texts in phases.items() if texts}
    samplers = evidence.get("resources.sampler")
    if scrapes := sum(row.get("scrapes_failed") or 0 for row in samplers or []):
        counts["the sampler"] = scrapes
    if not counts:
        return
    texts: Counter[str] = sum((Counter(each) for each in phases.values()), Counter())
    total = sum(counts.values())
    where = ", ".join(f"{count} in {name}" for name, count in counts.items())
    yield Finding(
        "retries",
        "note" if evidence.get("faults.faults") else "warning",
        f"{many(total, 'call')} failed and {'was' if total == 1 else 'were'} repeated: {where}"
        f"{_listed(dict(texts.most_common()))}",
        "The managers, or the network to them, dropped connections or answered too late.",
    )


def generator(evidence: Evidence) -> Iterator[Finding]:
    shared: list[str] = []
    for part in [evidence.audit, *evidence.audit.values()]:
        if isinstance(part, dict) and isinstance(part.get("shares_host_with"), list):
            shared += [str(name) for name in part["shares_host_with"] if str(name) not in shared]
    if shared:
        names = shared[0] if len(shared) == 1 else f"{', '.join(shared[:3])}{' and more' if len(shared) > 3 else ''}"
        yield Finding("shared-host", "warning", f"The generator shared the CPU of its host with {names}")


def crashes(evidence: Evidence) -> Iterator[Finding]:
    faults = evidence.get("faults.faults")
    hit = {one.get("target") for one in faults if one.get("kind") in FATAL} if isinstance(faults, list) else set()
    for row in _processes(evidence):
        if row.get("name") in hit:
            continue  # that was us
        if row.get("restarts"):
            times = "once" if row["restarts"] == 1 else f"{row['restarts']} times"
            yield Finding("process-restarted", "problem", f"{row.get('name')} ended and was started again, {times}")
        if row.get("ended"):
            yield Finding("process-ended", "problem", f"{row.get('name')} ended while the run went on")


def logs(evidence: Evidence) -> Iterator[Finding]:
    reason = "Scheduler and reconciler run on every manager of Warren, and what they write on a follower is refused."
    kinds = (("error", "warning", ""), ("warning", "note", ""), ("refused", "note", reason))
    for level, severity, because in kinds:
        counts = [(int(value_of(lookup(row, f"log.{level}")) or 0), row) for row in _processes(evidence)]
        told = sorted((each for each in counts if each[0]), key=lambda each: -each[0])
        if not told:
            continue
        most, row = told[0]
        lines = many(sum(count for count, _row in told), "refused write" if level == "refused" else level)
        who = f"{row.get('name')} logged {lines}; the first"
        if len(told) > 1:
            who = f"{len(told)} processes logged {lines}, the most of them ({most}) {row.get('name')}; its first"
        yield Finding(f"log-{level}", severity, f"{who}: {lookup(row, f'log.first_{level}')}", because)
    if read := [row for row in _processes(evidence) if str(lookup(row, "log.place")).startswith("journalctl ")]:
        first = f"For {read[0].get('name')}, see {lookup(read[0], 'log.place')}"
        yield Finding("log-journal", "note", f"The sampler read {many(len(read), 'log')} from the journal. {first}")


def memory(evidence: Evidence) -> Iterator[Finding]:
    reasons: dict[str, str] = {}
    for row in _processes(evidence, "managers", "workers"):
        growth = row.get("growth")
        if not isinstance(growth, dict):
            continue
        rate, low, high = (value_of(lookup(growth, path)) for path in ("rate", "rate.low", "rate.high"))
        if rate is None:
            reasons.setdefault(str(growth.get("why")), str(row.get("name")))
        elif low is not None and high is not None and low > 0.1:
            yield Finding(
                "memory-grows",
                "warning" if low >= (PLATEAU if "hold" in evidence.measurements else BOUNDED) else "note",
                f"The memory of {row.get('name')} grew by {number(rate)} MB a minute ({number(low)} to {number(high)}) "
                "while the load was steady",
                "Memory that a file backs is not counted.",
            )
    # Where the load is not held, no objective asks for it.
    asked = bool({"latency", "hold"} & evidence.measurements.keys())
    if asked and evidence.get("resources.memory_growth") is None:
        for reason, name in list(reasons.items())[:1]:
            sentence = f"Whether the memory of {name} keeps growing is not known: {reason}"
            because = "A longer warren_load_latency_seconds lengthens the steady load; soak.yml holds one for that."
            if evidence.get("hold"):
                because = "A longer warren_load_hold lengthens the steady load."
            yield Finding("memory-unknown", "note", sentence, because)


def measuring(evidence: Evidence) -> Iterator[Finding]:
    """A peak of memory that our own measuring brought about."""
    phase, most = evidence.get("resources.peaks.manager.phase"), evidence.value("resources.manager_rss_max")
    if phase not in ("latency", "throughput") or "manager-memory" not in evidence.missed or most is None:
        return
    rate = evidence.value("latency.rate_planned")
    asked = f", at {number(rate)} calls a second of {evidence.get('latency.method')}" if rate else ""
    yield Finding(
        "measuring-was-the-load",
        "warning",
        f"The managers' peak of {number(most)} MB came while phase {phase} measured{asked}: the measuring was the load",
        "A lower warren_load_latency_rate tells what the services alone take.",
    )


def sampling(evidence: Evidence) -> Iterator[Finding]:
    """What samplers cost. A slow host takes more of its time for the same work, whoever does it."""
    samplers = evidence.get("resources.sampler")
    costly: dict[str, float] = {}
    slowness: list[float] = []
    for row in samplers if isinstance(samplers, list) else []:
        share = value_of(row.get("cpu_share")) or 0.0
        slow = max(1.0, value_of(row.get("slowness")) or 1.0)
        if share > slow:
            costly[str(row.get("host"))] = share
            slowness.append(slow)
    if not costly:
        return
    host = max(costly, key=lambda name: costly[name])
    who = f"The sampler on {host} used" if len(costly) == 1 else f"The samplers on {len(costly)} hosts used up to"
    where = "" if len(costly) == 1 else f" (on {host})"
    because = ""
    if max(slowness) >= 2:
        because = f"That is much even for hosts that are up to {number(max(slowness))} times slower than ordinary ones."
    sentence = f"{who} {number(costly[host])} % of a core{where}: a load in itself"
    yield Finding("sampler-cost", "warning", sentence, because)


def resources(evidence: Evidence) -> Iterator[Finding]:
    unavailable = evidence.get("resources.unavailable")
    for sentence in unavailable if isinstance(unavailable, list) else []:
        yield Finding("resources-unavailable", "warning", str(sentence))


def polling(evidence: Evidence) -> Iterator[Finding]:
    spent, duration = evidence.value("await.poll_time"), evidence.value("await.duration")
    if evidence.count("await.polls") > 1 and spent is not None and duration and spent > 0.1 * duration:
        yield Finding(
            "polling",
            "warning",
            f"Looking for running containers took {number(spent)} of {number(duration)} s: it was a load of its own",
        )


def profiles(evidence: Evidence) -> Iterator[Finding]:
    """What the functions of Warren hold, see profiles.py."""
    for found in evidence.get("profiles.findings") or []:
        yield Finding(found["id"], "note", found["sentence"], found["because"])
    missing = evidence.get("profiles.unavailable") or []
    for sentence in missing[:3]:
        yield Finding("profile-missing", "warning", sentence)
    if len(missing) > 3:
        yield Finding("profile-missing", "warning", f"{len(missing) - 3} profiles more are missing, see results.json")


RULES: tuple[Callable[[Evidence], Iterator[Finding]], ...] = (
    phases_failed,
    audit_void,
    unreadable_records,
    creations,
    running,
    clocks,
    containers_died,
    containers_left,
    heartbeats,
    latency,
    floor,
    regular_stalls,
    throughput,
    writes_kept,
    outages,
    held,
    leaked,
    moved,
    lost,
    leftovers,
    retried,
    placement,
    scheduling,
    burst,
    generator,
    crashes,
    logs,
    memory,
    measuring,
    sampling,
    resources,
    polling,
    profiles,
)


def _processes(evidence: Evidence, *kinds: str) -> list[dict[str, t.Any]]:
    """The rows of the processes that were watched."""
    found: list[dict[str, t.Any]] = []
    for kind in kinds or ("managers", "workers", "others"):
        rows = evidence.get(f"resources.{kind}")
        found += [row for row in rows if isinstance(row, dict)] if isinstance(rows, list) else []
    return found


def _listed(counts: dict[str, int], what: str = "") -> str:
    """`` (3 x no leader, 1 x timed out)``, at most three, or nothing."""
    if not counts:
        return ""
    shown = [f"{count} {name}" if what else f"{count} x {name}" for name, count in list(counts.items())[:3]]
    more = f", {len(counts) - 3} more kinds" if len(counts) > 3 else ""
    return f" ({what + ': ' if what else ''}{', '.join(shown)}{more})"
