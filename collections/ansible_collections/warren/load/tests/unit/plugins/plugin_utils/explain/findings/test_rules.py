# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.rows import SCENARIOS
from ansible_collections.warren.load.plugins.module_utils.records.measurements.resources import Waste
from ansible_collections.warren.load.plugins.module_utils.records.record import Record
from ansible_collections.warren.load.plugins.module_utils.records.shapes import fields_of
from ansible_collections.warren.load.plugins.plugin_utils.explain.families import (
    calls,
    cleanup,
    containers,
    crash,
    creates,
    leaks,
    writes,
)
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.findings import RULES, find
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings import cause_rules, waste_rules
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Evidence
from ansible_collections.warren.load.plugins.plugin_utils.measure.processes.raft_times import APPLY
from ansible_collections.warren.load.plugins.plugin_utils.plan.expansion import built_in_steps
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.plugins.plugin_utils.run.end.fold import fold
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives


def sentences(measurements=None, **rest):
    document = {"measurements": measurements or {}, "audit": {}, "run": {}, **rest}
    return [finding.sentence for finding in find(document)]


def fault(kind, target):
    return {"kind": kind, "target": target, "start": 1090.0, "end": None}


def test_nothing_measured_nothing_found():
    assert sentences() == []


def test_the_small_run(small):
    found = [finding["id"] for finding in assemble(small)["findings"]]
    assert found == ["placement", "records-purged", "memory-unknown"]


def test_the_large_run_has_it_all(large):
    found = [finding["sentence"] for finding in assemble(large)["findings"]]
    assert found == [
        "3 of 1000 creates failed (2 x no leader elected yet, 1 x deadline of 30 s passed).",
        "The outcome of 1 create is unknown: no answer came, and no service with that name was found.",
        "1931 of 2988 containers ran after 600 s (the others: 769 pending, 288 not created).",
        "Hollow workers missed 57 heartbeat deadlines.",
        '4 of 3000 measured calls failed with "DEADLINE_EXCEEDED".',
        "12 of 3000 planned calls were not sent, because the server had not answered earlier ones.",
        "200 container records of the run were left because the cleanup ended early.",
        "Hollow workers reported 57 errors (57 x deadline exceeded).",
        "2600 of 2700 containers were placed on worker-1, one of 10 nodes.",
        "worker-1: its process could not be read (no permission).",
        "Polling for running containers took 171 of 600 s, so the polling itself added load.",
        "2 services had been created although the create call got no reply.",
        "9 creates had to be sent again, to another manager or later.",
        "The cleanup removed 2500 container records in 300 s.",
        "The memory trend of manager-0 is unknown: the load never was steady, as not all containers ran.",
    ]


@pytest.mark.parametrize(
    ("placement", "ready", "sentence"),
    [
        ({"worker-1": 150}, 2, "150 of 150 containers were placed on one of 2 nodes."),
        ({"worker-1": 150}, 1, None),
        ({"worker-1": 75, "worker-2": 75}, 2, None),
        ({"worker-1": 50, "worker-2": 50, "worker-3": 50}, 4, "150 containers were placed on 3 of 4 nodes."),
        ({"worker-1": 100, "worker-2": 50}, 2, "100 of 150 containers were placed on worker-1, one of 2 nodes."),
        ({"a": 60, "b": 20, "c": 20, "d": 20}, 4, "60 of 120 containers were placed on a, one of 4 nodes."),
    ],
)
def test_placement(placement, ready, sentence):
    assert sentences({"await": {"placement": placement, "nodes_ready": ready}}) == ([sentence] if sentence else [])


def probed(period):
    return {"probes": {"scheduler_period": {"value": period, "unit": "s"}}}


@pytest.mark.parametrize(
    ("period", "found"),
    [
        (None, []),
        (20.0, [("warning", "The scheduler ran every 20 s.")]),
        (1.0, [("note", "The scheduler ran every 1 s.")]),
    ],
)
def test_the_period_and_the_rate_of_the_scheduler(period, found):
    placing = {"rate": {"value": 1800.0, "unit": "1/min"}, "duration": {"value": 5.0, "unit": "s"}}
    measured = {"await": {"scheduler": placing}, "latency": probed(period)}
    found = [*found, ("note", "The scheduler placed the load in 5 s, at 30 containers a second.")]
    assert [(finding.severity, finding.sentence) for finding in find({"measurements": measured})] == found


@pytest.mark.parametrize(("placement", "ready"), [({"a": 2, "b": 1}, 2), ({"a": 1, "b": 1, "c": 1}, 10)])
def test_the_most_even_placement_is_no_finding(placement, ready):
    assert sentences({"await": {"placement": placement, "nodes_ready": ready}}) == []


@pytest.mark.parametrize(
    ("behind", "removed", "sentence"),
    [
        (150, 0, "DeleteService left 150 container records behind; the run removed 150."),
        (0, 150, "Warren itself removed 150 container records of the deleted services."),
    ],
)
def test_delete_is_blamed_only_for_records_that_outlasted_it(behind, removed, sentence):
    counts = {"containers_left_behind": behind, "containers_purged": behind, "containers_removed_by_warren": removed}
    assert sentences({"cleanup": counts}) == [sentence]


def judged_as(scenario):
    """A judgement that lists the scenario's built-in objectives."""
    rows = built_in_objectives()
    return {"judgement": {"objectives": [row for row in rows if scenario in row.get("scenarios", [scenario])]}}


def test_a_tick_that_takes_longer_than_a_tick_is_told():
    def told(duration):
        rows = [{"t": 0.0, "duration": 0.2}, {"t": 5.0, "duration": duration}]
        burst = {"await": {"expected": 50, "unscheduled": 0, "scheduler": {"ticks": 2, "largest": 30, "rows": rows}}}
        return sentences(burst, run={"phases": fold(built_in_steps("scheduler-burst"), {}, {})["phases"]})

    placed = "The scheduler placed 50 containers in 2 ticks, 30 of them in the busiest tick."
    assert told(4.0) == [placed]
    assert told(7.25) == ["A tick of the scheduler took 7.25 s, more than its period (5 s assumed).", placed]


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_growth_that_is_not_known_is_told_where_an_objective_asks_for_it(scenario):
    growth = {"resources": {"managers": [{"name": "manager-1", "growth": {"why": "it was short"}}]}}
    asked = scenario in ("load", "api-throughput", "soak")
    assert len(sentences(growth | {"latency": {"calls": 10}}, **judged_as(scenario))) == asked


def test_audit_and_shared_host():
    audit = {"generator": {"valid": False, "reasons": ["send lag p99 80 ms"], "shares_host_with": ["manager-1"]}}
    assert sentences(audit=audit) == [
        "The generator was not fit to measure: send lag p99 80 ms.",
        "The generator shared the CPU of its host with manager-1.",
    ]
    disturbed = {"managers": {"disturbed": 0.3, "disturbance": "manager-1 waited for a CPU"}}
    assert sentences(audit=disturbed) == ["The host was busy: manager-1 waited for a CPU."]


@pytest.mark.parametrize(
    ("of", "said", "severity"),
    [
        ("generator", "possibly the generator's limit, not the server's", "warning"),
        ("server", "the limit of the server", "note"),
    ],
)
def test_the_highest_rate_is_told_with_whose_limit_it_is(of, said, severity):
    rate = {"value": 4312.0, "low": 4100.0, "high": 4500.0}
    measured = {"highest_rate": rate, "limit": {"of": of, "because": "it is so"}}
    (found,) = find({"measurements": {"throughput": measured}})
    assert found.severity == severity
    assert found.sentence == f"The server answered up to 4312 calls/s (4100 to 4500), {said}: it is so."


def test_a_latency_that_is_the_host_s_own():
    def told(alone):
        times = {"response_time": {"p99": {"value": 4.0}}}
        return sentences({"latency": {**times, "calibration": {"response_time": {"p99": {"value": alone}}}}})

    (sentence,) = told(3.0)
    assert sentence.startswith("Most of the p99 of 4 ms comes from the generator's host")
    assert told(1.0) == []


def test_a_word_that_was_not_kept_is_a_problem():
    assert sentences({"audit_writes": {"lost": 1, "doubled": 2, "resurrected": 0, "unasked": 0, "ambiguous": 5}}) == [
        "1 service is missing after the fault, although the create was acknowledged.",
        "2 services are duplicated after the fault.",
    ]


def test_what_a_lost_leader_cost():
    failover = {"was": "manager-2", "election": {"value": 0.93}, "write_outage": {"value": 1.02}}
    assert sentences({"failover": failover}) == [
        "After the loss of manager-2 nothing was written for 1.02 s; a new leader was elected after 0.93 s."
    ]
    assert sentences({"probe": {"writes": {"recovered": False}}}) == ["Writes still failed when the polls ended."]
    assert sentences({"probe": {"writes": {"recovered": True}}, "failover": {"write_outage": {"value": 0.0}}}) == []


def test_kept_services_are_not_called_leftovers():
    measured = {"create": {"created": 50}, "cleanup": {"containers_left": 150}}
    assert sentences(measured, run={"keep": True}) == [
        "50 services stayed on the cluster because warren_load_keep is set."
    ]
    measured["cleanup"] = {"services_vanished": 1}
    assert sentences(measured, run={"keep": True}) == [
        "49 services stayed on the cluster because warren_load_keep is set."
    ]


def test_kept_services_that_no_create_step_counted_get_no_number():
    assert sentences({}, run={"keep": True}) == [
        "The run's services stayed on the cluster because warren_load_keep is set."
    ]


def test_send_lag_is_set_against_the_response_time():
    measured = {"latency": {"send_lag": {"p99": {"value": 60.0}}, "response_time": {"p99": {"value": 80.0}}}}
    assert sentences(measured) == ["60 of the 80 ms response time at p99 is the generator's own send lag."]
    (sentence,) = sentences(measured, audit={"generator": {"send_lag_p99_ms": 2.0}})
    assert "calls waited for a new connection" in sentence
    measured["latency"]["send_lag"]["p99"]["value"] = 0.9
    assert sentences(measured) == []


def optional_fields(value):
    """Yield (record, key) for each field in a tree that may be absent."""
    if isinstance(value, Record):
        yield from (
            (value, key) for key, shape in fields_of(type(value)).items() if key in value and not shape.required
        )
    if isinstance(value, (dict, list)):
        for child in value.values() if isinstance(value, dict) else value[:1]:
            yield from optional_fields(child)


@pytest.mark.slow
def test_no_rule_stumbles_over_a_missing_measurement(large):
    evidence = Evidence(assemble(large))
    fields = list(optional_fields(evidence.measurements))
    assert len(fields) > 100
    for record, key in fields:
        value = record.pop(key)
        assert all(finding.sentence for rule in RULES for finding in rule(evidence)), key
        record[key] = value


def watched(*rows, **rest):
    return {"resources": {"managers": list(rows), "workers": [], "others": [], "memory_growth": None, **rest}}


def test_crashes_restarts_and_logs():
    log = {"error": 3, "warning": 1, "first_error": "Scheduler error: x", "first_warning": "2026 [WARN] raft: y"}
    log |= {"refused": 2, "first_refused": "Failed to schedule: not the leader"}
    assert sentences(
        watched(
            {"name": "manager-1", "ended": True, "restarts": 0, "log": log},
            {"name": "manager-2", "ended": False, "restarts": 1, "log": None},
            {"name": "manager-3", "ended": True, "restarts": 2},
        )
    ) == [
        "manager-1 exited during the run.",
        "manager-2 exited and was restarted once.",
        "manager-3 exited and was restarted 2 times.",
        "manager-3 exited during the run.",
        "manager-1 logged 3 errors; the first was: Scheduler error: x.",
        "manager-1 logged 1 warning; the first was: 2026 [WARN] raft: y.",
        "manager-1 logged 2 refused writes; the first was: Failed to schedule: not the leader.",
    ]


def test_what_several_processes_logged_is_one_finding():
    rows = [{"name": f"worker-{number}", "log": {"error": number, "first_error": "x"}} for number in range(1, 101)]
    assert sentences(watched(*rows)) == [
        "100 processes logged 5050 errors; worker-100 logged the most (100), starting with: x."
    ]


def growth(value, low, high):
    return {"rate": {"value": value, "unit": "MB/min", "low": low, "high": high, "n": 40}, "why": ""}


def test_growing_memory():
    found = find(
        {"measurements": watched({"name": "m", "growth": growth(240, 230, 250)}, memory_growth={"value": 240})}
    )
    assert [(each.severity, each.sentence) for each in found] == [
        ("warning", "The memory of m grew by 240 MB a minute (230 to 250) while the load was steady.")
    ]
    steady = watched({"name": "m", "growth": growth(0.2, -1, 1)}, memory_growth={"value": 0.2})
    assert find({"measurements": steady}) == []


def test_memory_that_was_not_watched_for_long_enough():
    why = "the load was steady for only 4 s, and a trend needs 90 s"
    rows = [{"name": name, "growth": {"rate": None, "why": why}} for name in ("manager-1", "manager-2")]
    (found,) = find({"measurements": watched(*rows) | {"latency": {"calls": 10}}, **judged_as("load")})
    assert found.sentence == f"The memory trend of manager-1 is unknown: {why}."
    assert "warren_load_latency_seconds" in found.because


@pytest.mark.parametrize(
    ("period", "factor", "scheduler", "because"),
    [
        (15.1, 1, None, "match the period of the metrics collector (assumed); a period alone does not prove"),
        (1.0, 5, None, "match the period of the scheduler and the workers' heartbeats (assumed);"),
        (5.0, 1, 20.0, "match the period of the workers' heartbeats (assumed);"),
        (20.0, 1, 20.0, "match the period of the scheduler, as measured;"),
        (7.0, 1, None, "matches no known timer"),
        (60.0, 1, None, "cron"),
    ],
)
def test_a_periodic_stall_has_its_period_and_names_no_cause(period, factor, scheduler, because):
    stalls = {"period": period, "length": 0.9, "first": 4.25, "slower": 31.0, "seen": 4, "cycles": 4}
    latency = {"started": 1767225600.0, "stalls": stalls, **probed(scheduler)}
    found = find({"measurements": {"latency": latency}, "environment": {"clock_factor": factor}})[0]
    assert found.sentence == f"Every {period:g} s, for about 900 ms, calls took 31 times longer, in 4 of 4 cycles."
    assert because in found.because
    assert found.because.endswith("The first stall was at 00:00:04.2 UTC.")


def test_a_costly_sampler():
    row = {"host": "node-1", "cpu_share": {"value": 2.5, "unit": "%"}}
    (sentence,) = sentences(watched(sampler=[row]))
    assert sentence == "The sampler on node-1 used 2.5 % of a core, which adds load."


def test_samplers_are_compared_with_the_speed_of_their_hosts():
    def rows(slowness):
        shares = {"vm-1": 3.1, "vm-2": 4.5, "vm-3": 2.9}
        return [
            {"host": host, "cpu_share": {"value": share}, "slowness": {"value": slowness}}
            for host, share in shares.items()
        ]

    assert sentences(watched(sampler=rows(12.0))) == []
    (found,) = find({"measurements": watched(sampler=rows(2.5))})
    assert found.sentence == "The samplers on 3 hosts used up to 4.5 % of a core (on vm-2), which adds load."
    assert "up to 2.5 times slower" in found.because


def test_calls_that_were_repeated_are_one_finding():
    lost = "ListServices: tcp handshaker shutdown (UNAVAILABLE)"
    phases = [
        {"name": "await", "status": "ok", "retries": {lost: 2}},
        {"name": "cleanup", "status": "ok", "retries": {lost: 1}},
        {"name": "create", "status": "ok"},
    ]
    document = {"run": {"phases": phases}, "measurements": watched(sampler=[{"host": "a", "scrapes_failed": 4}])}
    (found,) = find(document)
    assert found.sentence == (
        f"7 calls failed and were repeated: 2 in await, 1 in cleanup, 4 in the collection of metrics (3 x {lost})."
    )
    assert found.severity == "warning"


def test_stuck_records_are_counted_apart():
    found = sentences({"cleanup": {"containers_left": 5, "stuck": 2}})
    assert found == [
        "2 container records of the run could not be removed, and their node is gone.",
        "3 container records of the run were left because the cleanup ended early.",
    ]


def test_why_containers_are_missing_stands_below_that_they_are():
    why = ["3 containers without a record: the scheduler was still creating them."]
    measured = {"await": {"expected": 6, "running": 3, "missing": why, "nodes_ready": 2}}
    (found,) = [finding for finding in find({"measurements": measured}) if finding.id == "not-running"]
    assert found.because == why[0]
    measured["hollow"] = {"missed_deadlines": 2}
    (found,) = [finding for finding in find({"measurements": measured}) if finding.id == "not-running"]
    assert found.because.startswith(why[0])
    assert "Workers missed heartbeat deadlines" in found.because


@pytest.mark.parametrize(
    ("waited", "hosts", "settings", "named"),
    [
        ({}, ["worker-1"], {}, True),
        ({}, ["worker-1"], {"image_pull": "before"}, False),
        ({}, [], {}, False),
        ({"running": 1}, ["worker-1"], {}, False),
        ({"states": {"pending": 5, "failed": 1}}, ["worker-1"], {}, False),
        ({"nodes_ready": 0}, ["worker-1"], {}, False),
    ],
)
def test_image_pulls_are_suspected_if_no_container_of_real_workers_got_past_pending(waited, hosts, settings, named):
    waited = {"expected": 6, "running": 0, "states": {"pending": 6}, "nodes_ready": 1} | waited
    document = {"run": {"settings": settings}, "measurements": {"await": waited, "containers": {"hosts": hosts}}}
    (found,) = [finding for finding in find(document) if finding.id == "not-running"]
    assert ("warren_load_image_pull=before" in found.because) is named


def test_image_pulls_are_not_suspected_if_the_hosts_ran_the_image_without_warren():
    waited = {"expected": 6, "running": 0, "states": {"pending": 6}, "nodes_ready": 1}
    measured = {"await": waited, "containers": {"hosts": ["worker-1"]}, "container_trial": {"passed": True}}
    (found,) = [finding for finding in find({"measurements": measured}) if finding.id == "not-running"]
    assert not found.advice


def test_one_look_is_no_load():
    measured = {"await": {"polls": 1, "poll_time": 0.03, "duration": 0.06}}
    assert sentences(measured) == []
    measured["await"]["polls"] = 5
    assert len(sentences(measured)) == 1


CHURN = {"deleted": 70, "records_left": 210, "records_purged": 210, "purge": True, "late": 0, "cycles": 14, "slow": 0}


def test_a_load_that_did_not_stay():
    held = {"looks": 180, "short_looks": 3, "running_least": {"value": 98.0, "unit": "%"}, "churn": None}
    assert sentences({"hold": held}) == [
        "In 3 of 180 polls, some containers were not running; at worst, only 98 % were running."
    ]
    assert sentences({"hold": held | {"short_looks": 0}}) == []


def test_what_churn_left():
    held = {"looks": 180, "short_looks": 0, "churn": CHURN}
    assert sentences({"hold": held}) == [
        "70 services that were replaced left 210 container records behind; the run removed 210."
    ]
    late = CHURN | {"purge": False, "late": 2, "slow": 1}
    assert sentences({"hold": held | {"churn": late}}) == [
        "70 services that were replaced left 210 container records behind, still on the cluster.",
        "The containers of 1 replaced service did not run within 60 s.",
        "2 of 14 churn cycles took longer than the churn interval: raise warren_load_churn_interval.",
    ]


def kept(what, value, low, high, unit="KB", grew=True):
    figure = {"value": value, "unit": unit, "low": low, "high": high, "n": 150}
    return {"process": "manager-1", "what": what, "unit": unit, "grew": grew, "per_service": figure}


def test_leaks_are_named():
    found = {
        "churned": 150,
        "container_records": {"value": 3.0, "unit": "records"},
        "still_running": 450,
        "held": [kept("database", 2.86, 2.51, 3.21), kept("heap", 1, -1, 3, grew=False), kept("log", 20, 7, 32)],
        "unavailable": ["worker-1 cannot be checked for leaks: it was restarted between the measurements."],
    }
    assert sentences({"leaks": found}) == [
        "Warren leaks container records: 150 services were deleted and 450 of their records remained, 3 per service, "
        "and 450 of them still have the desired state running.",
        "manager-1 keeps 2.86 KB (2.51 to 3.21) more in its database per service created and deleted.",
        "worker-1 cannot be checked for leaks: it was restarted between the measurements.",
    ]
    clean = {**found, "container_records": {"value": 0.0}, "held": [], "unavailable": []}
    assert sentences({"leaks": clean}) == ["150 deleted services left no container record behind."]


def test_containers_that_containerd_still_knows_are_named():
    known = kept("containers_known", 3, 3, 3, "containers") | {"process": "worker-1"}
    found = {"churned": 150, "container_records": None, "held": [known], "unavailable": []}
    assert sentences({"leaks": found}) == [
        "worker-1 keeps 3 containers in containerd for each service that was deleted."
    ]


def test_what_stays_of_rounds_that_were_deleted_is_records():
    measured = {"create": {"services": 150, "created": 150}, "settle": {"services_left": 0, "records_left": 450}}
    (finding,) = [
        finding for finding in find({"measurements": measured, "run": {"keep": True}}) if finding.id == "kept"
    ]
    assert (
        finding.sentence
        == "0 services and 450 container records of deleted services stayed on the cluster because warren_load_keep "
        "is set."
    )


LOSS = {"targets": ["manager-1"], "workers": 5, "down": 5, "ready_end": 0, "replaced": 0, "missing": 150, "why": "none"}


def test_what_a_fault_did_to_workers():
    lost = {**LOSS, "detection": {"value": 38.9, "unit": "s"}}
    assert sentences({"loss": lost}) == [
        "After the loss of manager-1 all 5 workers went down, the first after 38.9 s, and none came back: 150 "
        "containers did not run again."
    ]
    (sentence,) = sentences({"loss": {**lost, "replaced": 111}})
    assert sentence.endswith("did not run again, and 111 were rescheduled to workers that went down as well.")
    one_down = {**lost, "targets": ["worker-1"], "down": 1, "ready_end": 4, "missing": 0, "placed_on_lost": 39}
    assert sentences({"loss": {**one_down, "restored": {"value": 45.7, "unit": "s"}}}) == [
        "worker-1 was marked down 38.9 s after the fault, and all its replicas ran elsewhere after 45.7 s.",
        "39 containers were placed on a worker that had already failed.",
    ]
    two_down = {**one_down, "targets": ["worker-1", "worker-2"], "down": 2, "placed_on_lost": 0}
    assert sentences({"loss": {**two_down, "restored": {"value": 95.7, "unit": "s"}}}) == [
        "worker-1 and worker-2 were hit, and Warren marked 2 workers down, each within 38.9 s of its fault, and all "
        "their replicas ran elsewhere after 95.7 s, counted from the first fault."
    ]
    assert (
        sentences({"loss": {**one_down, "missing": 2, "placed_on_lost": 0}})[0]
        == "2 containers did not run again after the fault on worker-1 (none)."
    )
    assert sentences({"loss": {**LOSS, "down": 0}}) == []


def test_whom_we_killed_did_not_crash():
    rows = [{"name": "manager-1", "ended": True}, {"name": "manager-2", "ended": True}]
    faults = [fault("kill", "manager-1"), fault("pause", "manager-2")]
    found = sentences({"resources": {"managers": rows}, "faults": {"faults": faults}})
    assert found == ["manager-2 exited during the run."]


@pytest.mark.parametrize(
    ("leaders", "was", "words"),
    [
        ("31", None, "from manager-3 to manager-1, though the fault did not hit the leader"),
        ("3", None, None),
        ("3|1", "3", None),  # that was the fault
        ("23|1", "3", "from manager-2 to manager-3, before the fault"),
        ("3|12", "3", "from manager-1 to manager-2, after the failover"),
        ("3|2", "1", "from manager-3 to manager-2, though the fault did not hit the leader"),
        ("3|", "1", None),
    ],
)
def test_a_leadership_that_moves_by_itself(leaders, was, words):
    before = len(leaders.partition("|")[0])
    starts = [(1000.0 if number < before else 1100.0) + 10 * number for number in range(len(leaders))]
    terms = [
        {"leader": f"manager-{who}", "start": start, "end": start + 10}
        for start, who in zip(starts, leaders.replace("|", ""), strict=False)
    ]
    measured: dict[str, Any] = {"probe": {"terms": terms}}
    if was:
        measured["failover"] = {"was": f"manager-{was}"}
        measured["faults"] = {"faults": [fault("kill", f"manager-{was}")]}
    expected = [f"The leader changed unexpectedly, {words}."] if words else []
    assert sentences(measured) == expected


def test_what_is_wrong_with_an_outage():
    assert sentences({"failover": {"was": "manager-1", "wrong_target": 1}}) == [
        "The leadership had just moved when manager-1 was hit, so the fault missed the leader."
    ]
    later = {"value": 3.5, "unit": "s"}
    assert sentences({"failover": {"was": "manager-1", "wrong_target": 0, "later_outage": later}}) == [
        "A later write outage of 3.5 s cannot be attributed to the fault itself."
    ]


@pytest.mark.parametrize(
    ("scenario", "rate", "severity"), [("load", 3.0, "note"), ("load", 5.0, "warning"), ("soak", 3.0, "warning")]
)
def test_growth_is_a_warning_where_it_misses_its_objective(scenario, rate, severity):
    growth = {"rate": {"value": rate, "unit": "MB/min", "low": rate - 0.1, "high": rate + 0.1}}
    measured = {"resources": {"managers": [{"name": "manager-1", "growth": growth}], "memory_growth": growth["rate"]}}
    (found,) = find({"measurements": measured, **judged_as(scenario)})
    assert (found.id, found.severity) == ("memory-grows", severity)


def test_a_log_in_the_journal_is_named():
    rows = [{"name": "m1", "log": {"place": "/var/log/warren"}}, {"name": "m2", "log": {"place": "journalctl -u w"}}]
    assert sentences(watched(*rows)) == ["The sampler read 1 log from the journal. For m2, see journalctl -u w."]


def test_wrong_replies_come_with_an_example():
    (found,) = find({"measurements": {"replies": {"checked": 1000, "wrong": 100, "examples": ["The list was empty"]}}})
    assert (found.sentence, found.because) == ("100 of 1000 checked replies were wrong.", "The list was empty.")


@pytest.mark.parametrize(
    ("during", "idle", "found"),
    [
        (90, 2, ["ListServices took 90 ms (median) while services were created, and 2 ms in the latency phase."]),
        (400, 300, []),
        (20, 2, []),
    ],
)
def test_reads_that_are_slow_only_during_writes(during, idle, found):
    reads = {"calls": 50, "response_time": {"p50": {"value": during}}}
    assert sentences({"create": {"reads": reads}, "latency": {"response_time": {"p50": {"value": idle}}}}) == found


def test_a_step_that_is_called_reads_is_no_write_phase():
    assert sentences({"steps": {"reads": {"calls": 30, "error_count": 3}}}) == []


@pytest.mark.parametrize(("phase", "blamed"), [("create", False), ("latency", True), ("throughput", True)])
def test_only_a_peak_during_the_measured_calls_is_blamed_on_them(phase, blamed):
    calls = {"method": "ListServices", "response_time": {}}
    measured = {
        "create": {"response_time": {"p50": 1.0}},
        "latency": calls,
        "throughput": {"planned": calls},
        "resources": {"manager_rss_max": 600.0, "peaks": {"manager": {"phase": phase, "after": 1.0}}},
    }
    found = find({"measurements": measured, "judgement": {"objectives": [{"id": "manager-memory", "failing": True}]}})
    assert ("measuring-was-the-load" in [finding.id for finding in found]) == blamed


def test_a_scenario_without_a_steady_load_gets_no_advice_on_the_memory_trend():
    growth = {"resources": {"managers": [{"name": "manager-1", "growth": {"why": "it was short"}}]}}
    assert sentences(growth, **judged_as("load")) == []


def test_records_that_are_left_come_with_the_reason_and_the_remedy():
    cleaned = {"containers_left": 3, "why_left": ["the purge had not reached 3 container records", "9 calls failed"]}
    (found,) = (finding for finding in find({"measurements": {"cleanup": cleaned}}) if finding.id == "records-left")
    assert found.sentence.endswith("ended early (the purge had not reached 3 container records; 9 calls failed).")
    assert found.because == "Run cleanup.yml to remove them."


def histogram(total, count):
    return {f"{APPLY}_{part}": {"start": 0, "end": end, "max": end} for part, end in (("sum", total), ("count", count))}


def syncing(share):
    manager = {"name": "m1", "metrics": histogram(90, 100)}
    return {"resources": {"managers": [manager]}, "sites": [{"kind": "disk", "process": "m1", "share": share}]}


def levelled_off(what):
    return {"leaks": {"churned": 9, "held": [{"what": what, "process": "m1", "grew": False, "fills": True}]}}


FAILING = {"leaked": 4, "ended": 6, "replacements": 12, "leak_rate": 8, "seconds": 30}
PENDING = {"expected": 3, "running": 0, "states": {"pending": 3}, "nodes_ready": 1}
CRASHED = {"resources": {"managers": [{"name": "m1", "restarts": 0, "ended": True}]}}
WASTED_CPU = Waste(process="m1", what="cpu", used=90, allowed=10, calls=5, listed=0, records=5, commits=5)


@pytest.mark.parametrize(
    ("rule", "measurements", "expected"),
    [
        (
            calls.latency,
            {"latency": {"rate_planned": 100, "rate_achieved": 89}},
            ["89 calls a second were answered instead of the planned 100"],
        ),
        (calls.latency, {"latency": {"rate_planned": 100, "rate_achieved": 90}}, []),
        (
            cause_rules.disk,
            syncing(60),
            ["The disk of m1 was slow under load: Warren was syncing in 60 % of the samples"],
        ),
        (cause_rules.disk, syncing(40), []),
        (creates.creations, {"create": {"services": 9, "left_out": 2}}, ["2 of 9 creates were never sent"]),
        (
            containers.running,
            {"await": PENDING, "resources": {"workers": [{"name": "w1", "log": {"first_error": "no shim"}}]}},
            ["0 of 3 containers ran", "First error logged by w1: no shim"],
        ),
        (
            containers.healthy_containers_stopped,
            {"loss": {"bystanders": 2, "ready_end": 1, "targets": ["w1"]}},
            ["Warren stopped 2 healthy containers on workers that the fault on w1 did not hit"],
        ),
        (containers.containers, {"invariants": {"examples": {"skipped": ["w2 got none."]}}}, ["w2 got none"]),
        (
            containers.containers,
            {"invariants": {"containers_changed": 1, "containers_moved": 1, "examples": {"containers": ["web"]}}},
            ["Warren moved 1 container to another node"],
        ),
        (
            writes.writes,
            {"invariants": {"creates_lost": 1, "deletes_lost": 2}},
            ["Warren acknowledged 1 create without effect", "Warren acknowledged 2 deletes without effect"],
        ),
        (
            leaks._leaked_records,
            {"failing": FAILING},
            ["Warren replaced 12 failing containers a minute, and leaked 8 of their records a minute"],
        ),
        (
            leaks._leaked_records,
            {"failing": FAILING, "hollow": {"limits": {"forgotten_stops": 4}}},
            ["Warren replaced 12 failing containers a minute, and hollow workers left 8"],
        ),
        (
            leaks._leaked_records,
            {"failing": FAILING | {"leaked": 0, "ended": 0}},
            ["No container of the failing services ended in 30 s"],
        ),
        (leaks.service_leaks, levelled_off("heap"), ["The heap of m1 fills up, which is not a leak"]),
        (
            leaks.service_leaks,
            levelled_off("open_files"),
            ["The open files of m1 fill up, which is not a leak"],
        ),
        (cleanup.leftovers, {"cleanup": {"services_left": 2}}, ["2 services of the run could not be deleted"]),
        (
            cleanup.leftovers,
            {"cleanup": {"orphans_found": 1}},
            ["Cleanup found 1 container record whose service had been deleted earlier"],
        ),
        (crash.crashes, CRASHED, ["m1 exited during the run"]),
        (
            crash.crashes,
            CRASHED
            | {
                "faults": {
                    "faults": [
                        fault("restart", "m1")
                        | {
                            "evidence": {
                                "crash": {
                                    "node": "m1",
                                    "code": 1,
                                    "stack": [],
                                    "last_lines": [],
                                    "log": "",
                                    "known": False,
                                }
                            }
                        }
                    ]
                }
            },
            [],
        ),
    ],
)
def test_how_the_findings_of_a_rule_begin(rule, measurements, expected):
    findings = list(rule(Evidence({"measurements": measurements})))
    assert len(findings) == len(expected)
    assert [finding.sentence[: len(start)] for finding, start in zip(findings, expected, strict=True)] == expected


@pytest.mark.parametrize("starts_failed", [False, True])
def test_failed_starts_rule_out_a_slow_pull(starts_failed):
    measurements = {"await": PENDING, "containers": {"hosts": ["w1"]}, "failed_starts": {"is_cause": starts_failed}}
    (finding,) = containers.running(Evidence({"measurements": measurements}))
    assert ("still be pulling" in finding.advice) != starts_failed


def test_a_measured_scheduler_period_replaces_the_assumed_one():
    evidence = Evidence({"measurements": {"latency": probed(2.0)}})
    assert containers._scheduler_period(evidence) == (2.0, "as measured")


def test_a_power_cut_without_a_recent_create_tested_nothing():
    evidence = Evidence({"measurements": {"audit_writes": {"files": {"tested": False, "shown": 5}}}})
    (finding,) = writes.untested_cut(evidence)
    assert "no create was acknowledged in the last second" in finding.sentence


def test_cpu_that_explains_a_missed_objective_is_not_also_called_waste():
    document = {
        "measurements": {"sites": [{"kind": "cpu", "process": "m1", "families": ["calls"]}]},
        "judgement": {"objectives": [{"id": "api-latency-p50", "failing": True}]},
    }
    assert not list(waste_rules._cpu(WASTED_CPU, Evidence(document)))


def test_a_process_that_exited_shows_the_end_of_its_log_and_the_path():
    row = {"name": "manager-1", "ended": True, "log": {"last_lines": ["Shutting down"], "place": "/var/log/warren"}}
    (finding,) = find({"measurements": {"resources": {"managers": [row]}}, "audit": {}, "run": {}})
    assert list(finding.details) == ["its log says: Shutting down", "Its log is /var/log/warren on manager-1."]


def test_a_kept_log_replaces_the_command_for_its_host():
    log = {"name": "worker-1", "host": "worker-1", "read": True, "output": "file", "place": "/host/log"}
    starts = {"is_cause": True, "attempts": 3, "nodes": {"worker-1": 3}, "logs": [log]}
    document = {"measurements": {"failed_starts": starts}, "audit": {}, "run": {}, "files": ["logs/worker-1.log"]}
    advice = [(finding.advice, finding.command) for finding in find(document) if finding.advice]
    assert advice == [("Read logs/worker-1.log in the results.", "")]
