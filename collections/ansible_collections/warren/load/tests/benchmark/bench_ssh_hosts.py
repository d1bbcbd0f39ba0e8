# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What clusters cost on hosts that an ordinary user logs in to by SSH, with sudo.

Figures to hold, with the Warren that ``WARREN_BINARY`` names (one that joins managers) and hollow workers:

- starts: module starts on a host from the end of hosts-up to a load-ready cluster, at most half of what they were;
- thirteen: cluster-up of 3 managers and 10 workers within 90 s;
- hundred: cluster-up of 3 managers and 100 workers within 6 min; load-massive, cleanup and cluster-down are timed, too.

Name some of them to measure only those. Without that program, root and Linux it is skipped (exit code 77); exit code 1
if a figure is missed.
"""

from __future__ import annotations

import contextlib
import io
import os
import re
import sys
import tempfile
import time
import typing as t
from collections import Counter
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.benchmark.playbooks import machine
from ansible_collections.warren.load.tests.support import executions, ssh_hosts

BINARY = os.environ.get("WARREN_BINARY", "")
SETTINGS: dict[str, t.Any] = {"warren_load_binary": BINARY, "warren_load_worker_kind": "hollow"}
# Module starts on a host at commit 7b957c4, with the libraries of hollow workers installed by hand.
BEFORE = {"manager-1": 6, "manager-2": 5, "worker-1": 7}


def names(managers: int, workers: int) -> dict[str, str]:
    """So many hosts, with their groups."""
    return {
        **{f"manager-{number}": "managers" for number in range(1, managers + 1)},
        **{f"worker-{number}": "workers" for number in range(1, workers + 1)},
    }


def play(hosts: ssh_hosts.SshHosts, name: str, **settings: t.Any) -> tuple[float, str]:
    """Run a playbook; seconds and output. What fails ends the benchmark."""
    began = time.monotonic()
    said = io.StringIO()
    try:
        with contextlib.redirect_stdout(said):
            hosts.play(name, **SETTINGS, **settings)
    except AssertionError:
        sys.exit(f"{name} failed:\n{said.getvalue()[-4000:]}")
    return time.monotonic() - began, said.getvalue()


def told(what: str, value: float, limit: float, unit: str = " s", good: bool = True) -> bool:
    """Print a figure; whether it holds."""
    good = good and value <= limit
    print(f"{what}: {value:.4g}{unit} (at most {limit:g}{unit}): {'holds' if good else 'MISSED'}", flush=True)
    return good


def ready(hosts: ssh_hosts.SshHosts) -> int:
    """How many nodes are ready."""
    found = re.search(r"^Nodes: +(\d+) ready\b", play(hosts, "cluster-status")[1], re.MULTILINE)
    return int(found.group(1)) if found else 0


def starts(folder: Path) -> list[bool]:
    """Count them on the hosts of a small cluster, by module."""
    with ssh_hosts.made(folder, names(3, 2)) as hosts:
        noted = folder / "executions"
        hosts.environment = executions.environment(noted) | {"ANSIBLE_FORKS": "1"}
        play(hosts, "cluster-up")
        name_of = {host.address: host.name for host in hosts.there().hosts.values()}
        lines = [(name_of.get(host, host), module) for host, module in executions.read(noted)]
    held = []
    for name, before in BEFORE.items():
        modules = Counter(module.rpartition(".")[2] for host, module in lines if host == name)
        listed = ", ".join(f"{module} {count}" for module, count in modules.most_common())
        held.append(told(f"module starts on {name}, {before} before", modules.total(), before / 2, ""))
        print(f"  {listed}")
    return held


def thirteen(folder: Path) -> list[bool]:
    """3 managers and 10 workers."""
    with ssh_hosts.made(folder, names(3, 10)) as hosts:
        seconds = play(hosts, "cluster-up")[0]
        return [told("cluster-up, 3 + 10 hosts", seconds, 90, good=ready(hosts) == 10)]


def hundred(folder: Path) -> list[bool]:
    """3 managers and 100 workers, under load."""
    ssh_hosts.TIME_LIMIT = 3600.0
    with ssh_hosts.made(folder, names(3, 100)) as hosts:
        seconds = play(hosts, "cluster-up")[0]
        held = [told("cluster-up, 3 + 100 hosts", seconds, 360, good=ready(hosts) == 100)]
        began = time.monotonic()
        with contextlib.redirect_stdout(io.StringIO()):  # any verdict will do: all hosts share one machine
            results = {"warren_load_results_dir": str(folder / "results")}
            said = hosts.ansible("ansible-playbook", "playbooks/load-massive.yml", **SETTINGS, **results).stdout
        if "\nVerdict: " not in said:
            sys.exit(f"load-massive gave no verdict:\n{said[-4000:]}")
        print(f"  load-massive: {time.monotonic() - began:.0f} s", flush=True)
        report = (folder / "results/latest/report.txt").read_text(encoding="utf-8")
        for line in re.findall(
            r"^ *((?:Total Duration:|Containers Running:|Cleanup:|✗|Verdict:) .*)", report, re.MULTILINE
        ):
            print(f"    {line}", flush=True)
        for name in ("cleanup", "cluster-down"):
            print(f"  {name}: {play(hosts, name, confirm=True)[0]:.0f} s", flush=True)
        return held


FIGURES = {"starts": starts, "thirteen": thirteen, "hundred": hundred}


def main() -> int:
    """Measure what was asked for, else all."""
    if not BINARY:
        print("skipped: set WARREN_BINARY to a Warren before v1.1")
        return 77
    print(f"{machine()}, {Path(BINARY).name}", flush=True)
    held: list[bool] = []
    for name in sys.argv[1:] or FIGURES:
        with tempfile.TemporaryDirectory(prefix="warren-load-bench-") as folder:
            try:
                held += FIGURES[name](Path(folder))
            except pytest.skip.Exception as reason:
                print(f"skipped: {reason}")
                return 77
    return 0 if all(held) else 1


if __name__ == "__main__":
    sys.exit(main())
