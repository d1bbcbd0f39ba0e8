# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The CPU time in which 50 hosts in network namespaces come and go, and a cluster on 10 of them. Needs root."""

from __future__ import annotations

import sys
import tempfile
from pathlib import Path

from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND
from ansible_collections.warren.load.tests.benchmark.playbooks import children_cpu, play_on_hosts
from ansible_collections.warren.load.tests.benchmark.releases import Figures, compare
from ansible_collections.warren.load.tests.support.netns import usable

HOSTS, CLUSTER = "CPU of hosts-up and hosts-down (s)", "CPU of cluster-up and cluster-down (s)"
LIMITS = {HOSTS: 1.1, CLUSTER: 1.1}


def measure() -> Figures:
    figures = dict.fromkeys(LIMITS, 0.0)
    with tempfile.TemporaryDirectory() as name:

        def play(figure: str, playbook: str, **settings: object) -> None:
            before = children_cpu()
            play_on_hosts(Path(name), playbook, warren_load_binary="simulator", **settings)
            figures[figure] += children_cpu() - before

        try:
            play(HOSTS, "hosts-up", managers=1, workers=9)
            play(CLUSTER, "cluster-up")
            play(CLUSTER, "cluster-down")
            play(HOSTS, "hosts-up", managers=1, workers=49)
        finally:
            play(HOSTS, "hosts-down")
    return figures


if __name__ == "__main__":
    if not usable():
        print("skipped: network namespaces need root and Linux")
        sys.exit(NOT_AT_HAND)
    sys.exit(compare(measure, LIMITS, rounds=3))
