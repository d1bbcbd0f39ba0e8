# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A number that was not measured is not shown as 0, in a phase's section or in a finding."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils._phases import PHASES
from ansible_collections.warren.load.plugins.plugin_utils.findings.rules import find

FAULT = {"faults": [{"kind": "kill", "target": "manager-1", "start": 1.0, "end": None}]}
LEAKS = {"rounds": 1, "churned": 5, "still_running": 0, "held": []}


def facts(phase, measurements):
    document = {"run": {}, "measurements": measurements}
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
