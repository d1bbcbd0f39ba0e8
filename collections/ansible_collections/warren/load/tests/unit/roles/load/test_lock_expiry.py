# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a run holds its cluster at most."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.warren.load.plugins.module_utils.ownership.lock import SILENCE

ROLE = Path(__file__).parents[4] / "roles/load"


def evaluated(name: str, **cluster: t.Any) -> float:
    """A default of the role, for a load test of 25 workers from which 20 can be asked at a time."""
    loader = DataLoader()
    deadlines = dict.fromkeys(("create_deadline", "await_deadline", "cleanup_deadline"), 100.0)
    latency = {"latency_seconds": 60.0, "latency_warm_up": 5.0}
    work = {"services": 10, "replicas": 3, "rounds": 1, "hold": 0, "settle": 0, "images": ["a:1", "b:1"]}
    hosts = {"container_hosts": [f"worker-{place}" for place in range(25)], "pull_before": False}
    variables = {
        **loader.load_from_file(str(ROLE / "defaults/main.yml"), trusted_as_template=True),
        "load_cluster": {**deadlines, **latency, **work, **hosts, **cluster},
        "ansible_forks": 20,
    }
    return float(Templar(loader=loader, variables=variables).template(variables[name]))


def test_images_that_are_pulled_before_the_load_are_waited_for() -> None:
    """Two images, each at 20 hosts and then at 5; nobody who holds the lock gives a sign of life meanwhile."""
    pulls = 4 * evaluated("load_pull_patience")
    assert pulls > 0
    assert evaluated("load_lock_expiry", pull_before=True) == evaluated("load_lock_expiry") + pulls
    assert evaluated("load_lock_silence", pull_before=True) == SILENCE + pulls
    assert evaluated("load_lock_silence") == SILENCE
