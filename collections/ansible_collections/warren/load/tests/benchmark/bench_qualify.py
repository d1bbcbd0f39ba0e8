# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run qualify.yml with its waiting parts side by side, then without real containers, and then with all parts in turn.

Figures to hold: the first playbook takes at most 125 % of the time of the second, and at most 60 % of the time of the
third one's parts. No row differs between the first and the third. With --quick, the third is left out.
Needs root, Linux and WARREN_BINARY (v1.1 or later).
"""

from __future__ import annotations

import json
import os
import sys
import tempfile
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.node.rounds import namespaces
from ansible_collections.warren.load.plugins.plugin_utils.series.record import Series
from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND, holds
from ansible_collections.warren.load.tests.benchmark.playbooks import machine, run

MAX_PERCENT = 60
MAX_PERCENT_WITH_WORKER = 125


def qualify(state: Path, environment: dict[str, str], **settings: str) -> tuple[float, Series, dict[str, str]]:
    """Return the playbook's seconds, its record, and the state of each row."""
    seconds, _output = run(state, "qualify", environment, warren_load_binary=os.environ["WARREN_BINARY"], **settings)
    series = Series.find(state / "results", "qualify", "latest")
    summary = json.loads((series.folder / "summary.json").read_bytes())
    print(f"{seconds:.0f} s:", ", ".join(f"{part['name']} {part['seconds']:.0f}" for part in summary["parts"]))
    return seconds, series, {row["id"]: row["state"] for row in summary["rows"]}


def password_from_the_network(folder: Path) -> dict[str, str]:
    """Return the environment for a vault password that no other network namespace gets, so the parts run in turn."""
    script, network = folder / "password", os.readlink("/proc/self/ns/net")
    script.write_text(f'#!/bin/sh\n[ "$(readlink /proc/self/ns/net)" = "{network}" ] && echo unused\n')
    script.chmod(0o700)
    return {"ANSIBLE_VAULT_PASSWORD_FILE": str(script)}


def main() -> int:
    if any(namespaces.obstacles()) or not os.environ.get("WARREN_BINARY"):
        print("skipped: this needs root, Linux, two CPUs and WARREN_BINARY")
        return NOT_AT_HAND
    print(machine())
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        seconds, _series, rows = qualify(folder / "side-by-side", {})
        hollow_seconds = qualify(folder / "hollow", {}, warren_load_worker_kind="hollow")[0]
        if rows["worker"] == "not tested":
            print("skipped: this machine cannot run the part worker")
            return NOT_AT_HAND
        cheap = holds(
            "with real containers, % of the time without", 100 * seconds / hollow_seconds, MAX_PERCENT_WITH_WORKER
        )
        if "--quick" in sys.argv:
            return 0 if cheap else 1
        _seconds, in_turn, rows_in_turn = qualify(folder / "in-turn", password_from_the_network(folder))
    differing = [row for row in rows_in_turn if rows[row] != rows_in_turn[row]]
    for row in differing:
        print(f"{row}: {rows[row]}, but in turn {rows_in_turn[row]}")
    fast = holds("side by side, % of the time in turn", 100 * seconds / in_turn.seconds, MAX_PERCENT)
    return 0 if holds("rows that differ", len(differing), 0) and fast and cheap else 1


if __name__ == "__main__":
    sys.exit(main())
