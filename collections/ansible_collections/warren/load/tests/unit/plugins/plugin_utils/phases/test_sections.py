# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A number that was not measured is not shown as 0, in a phase's section or in a finding."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.display.blocks import Table
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.findings import find
from ansible_collections.warren.load.plugins.plugin_utils.phases import PHASES

FAULT = {"faults": [{"kind": "kill", "target": "manager-1", "start": 1.0, "end": None}]}
LEAKS = {"rounds": 1, "churned": 5, "still_running": 0, "held": []}


def facts(phase, measurements):
    document = {"run": {}, "measurements": load(Measurements, measurements)}
    entries = [entry for section in PHASES[phase].sections.values() for entry in section(document)]
    return {entry.name: entry.text for entry in entries if not isinstance(entry, str)}


@pytest.mark.parametrize(
    ("value", "write", "read"), [(None, "not measured", "manager-2 not measured"), (0.0, "none", "manager-2 0.00s")]
)
def test_outages(value, write, read):
    failover = {"recovered": True, "write_outage": {"value": value}, "reads": {"manager-2": {"value": value}}}
    shown = facts("faults", {"faults": FAULT, "failover": failover})
    assert (shown["Write Outage"], shown["Longest Read Outage"]) == (write, read)


@pytest.mark.parametrize(("value", "text"), [(None, "not measured"), (0.0, "0")])
def test_leaked_records(value, text):
    shown = facts("footprint", {"leaks": LEAKS | {"service_records": value, "container_records": value}})
    assert (shown["Services"], shown["Container Records"]) == (text, text)


@pytest.mark.parametrize(
    ("measurements", "sentence"),
    [
        ({"create": {"failed": 2}}, "2 of ? creates failed."),
        ({"latency": {"error_count": 2}}, "2 of ? measured calls failed."),
        (
            {"hold": {"short_looks": 2}},
            "In 2 of ? polls, some containers were not running; at worst, only ? % were running.",
        ),
        ({"loss": {"down": 1, "targets": ["worker-1"]}}, "worker-1 was marked down ? s after the fault."),
    ],
)
def test_findings(measurements, sentence):
    assert [finding.sentence for finding in find({"measurements": measurements})] == [sentence]


FAILING = {"services": 2, "seconds": 60, "replacements": 12, "leak_age": 30, "leaked": 5, "records": 20}
WRITES = {"lost": 1, "doubled": 0, "acknowledged": 9}
FILES = {"shown": 8, "ids": 9}
HELD = {"what": "goroutines", "unit": "goroutines", "per_service": 0, "before": 5, "after": 5, "grew": False}
GROWTH = {"process": "manager-1", "function": "store.Put", "per_service": {"value": 4, "low": 3, "high": 5}}


@pytest.mark.parametrize(
    ("phase", "measurements", "name", "text"),
    [
        ("create", {"failing": FAILING}, "Watched", "2 services for 60s"),
        ("create", {"failing": FAILING}, "Replacements", "12/min"),
        ("create", {"failing": FAILING}, "Leaked Records", "not known: no container ended over 30s ago"),
        (
            "create",
            {"failing": FAILING | {"leak_rate": 10}},
            "Leaked Records",
            "10/min; 5 of 20 records ended over 30s",
        ),
        (
            "create",
            {"failing": FAILING | {"reply_limit_in": 600, "fullest_node": "a"}},
            "Reply Size Limit",
            "In about 10 min, the records of a",
        ),
        (
            "kill_containers",
            {"kill_containers": {"killed": 3, "unreplaced": 0, "time": 8}},
            "Replaced",
            "3 of 3 within 8s",
        ),
        (
            "kill_containers",
            {"kill_containers": {"killed": 3, "unreplaced": 1, "time": 8}},
            "Replaced",
            "2 of 3 after 8s",
        ),
        (
            "faults",
            {"faults": FAULT, "audit_writes": WRITES | {"resent_doubled": 2}},
            "Creates",
            "2 duplicated by a retry",
        ),
        (
            "faults",
            {"faults": FAULT, "audit_writes": WRITES | {"files": FILES | {"tested": True}}},
            "Power Cut",
            "8 of 9 acknowledged ids were in the manager's files at the cut: 1 lost",
        ),
        (
            "faults",
            {"faults": FAULT, "audit_writes": {"files": FILES | {"tested": False}}},
            "Power Cut",
            "at the cut: not tested",
        ),
        (
            "footprint",
            {"leaks": LEAKS | {"held": [HELD | {"process": f"node-{at}"} for at in range(50)]}},
            "Not Shown",
            "of 50 processes",
        ),
        (
            "footprint",
            {"leaks": LEAKS | {"held": [HELD | {"process": "manager-1"}]}, "profiles": {"growth": [GROWTH]}},
            "manager-1",
            "heap of store.Put  4 KB (3 to 5)",
        ),
    ],
)
def test_facts_that_only_some_runs_have(phase, measurements, name, text):
    assert text in facts(phase, measurements)[name]


def test_each_generator_has_a_row():
    measured = {"name": "near", "sent": 10, "calls": 10, "lost": "", "audit": {"valid": True, "send_lag_p99_ms": 2.0}}
    measured["clock_offset"] = {"value": 0.004, "low": 0.003, "high": 0.005}
    rows = [measured, measured | {"audit": {"valid": False}}, {"name": "far", "sent": 0, "calls": 10, "lost": "gone"}]
    document = {"run": {}, "measurements": load(Measurements, {"latency": {"generators": rows}})}
    entries = (entry for section in PHASES["latency"].sections.values() for entry in section(document))
    (table,) = (entry for entry in entries if isinstance(entry, Table))
    assert [(*row[:2], *row[4:]) for row in table.rows] == [
        ("near", "10 of 10", "+4.0 ± 1.0 ms", "fit to measure"),
        ("near", "10 of 10", "+4.0 ± 1.0 ms", "not fit to measure"),
        ("far", "0 of 10", "–", "lost"),
    ]


@pytest.mark.parametrize("phase", ["latency", "throughput", "footprint"])
def test_a_killed_step_without_samples_has_no_measurements(tmp_path, phase):
    assert PHASES[phase].salvage(SimpleNamespace(samples=tmp_path, key=phase, options={})) == {}


def test_a_rollout_has_its_sizes_and_its_time():
    scaled = {
        "started": 1.0,
        "causes": {},
        "before": 3,
        "desired": 6,
        "time": 9,
        "resolution": 1,
        "fewest_available": {"value": 3, "low": 3},
    }
    shown = facts("scale", {"scale": scaled})
    assert (shown["scale"], shown["  Fewest Replicas Available"]) == (
        "3 to 6 replicas in 9s, to within 1s",
        "3 of a service",
    )


def test_a_burst_without_ticks_has_no_table():
    phases = [{"name": name} for name in ("create", "await", "cleanup")]
    awaited = {"scheduler": {"ticks": 0, "rows": []}, "placement": {"worker-1": 3}}
    document = {"run": {"phases": phases}, "measurements": load(Measurements, {"await": awaited})}
    title, placement = (entry for section in PHASES["await"].sections.values() for entry in section(document))
    assert (title, placement.text) == ("Scheduler Burst", "all on worker-1")
