# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers that a scale step or an update stops have not died, but every other one has."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.tests.support.journals import container_times, events_of, service_histories

from ..measure.containers.test_container_lives import containers_of


def counts(at, count, *ended):
    return {"event": "records", "at": at, "of": {"s": count}, "ended": list(ended)}


def came(at, ids):
    return {"event": "containers", "at": at, "of": {"s": list(ids)}}


def rollout(began, converged, replicas, retired, *between):
    return [
        {"event": "rollout", "t": began, "replicas": {"s": replicas}},
        {"event": "retired", "of": {"s": list(retired)}},
        *between,
        {"event": "rolled-out", "t": converged, "converged": ["s"]},
    ]


EVENTS = [
    {"event": "create", "service": "n", "t": 10.0, "replicas": 2},
    {"event": "created", "service": "n", "id": "s"},
    came(12.0, "ab"),
    counts(20.0, 2),
    *rollout(30.0, 36.0, 3, "", came(32.0, "c"), counts(35.0, 3)),
    *rollout(40.0, 43.0, 1, "ab", counts(42.0, 1)),
    counts(45.0, 1, "a", "b"),
    *rollout(50.0, 56.0, 1, "c", counts(51.0, 0), came(52.0, "d"), counts(55.0, 1, "c")),
]
LIVES = {"a": (13.0, 44.0), "b": (13.0, 44.0), "c": (33.0, 53.0), "d": (54.0, None)}


@pytest.mark.parametrize("watched", [True, False])
@pytest.mark.parametrize("dies", [True, False])
def test_only_a_death_counts(watched, dies):
    events = events_of({"t": 10.0} | line for line in EVENTS + ([counts(75.0, 0, "d")] if dies else []))
    lives = LIVES | ({"d": (54.0, 70.0)} if dies else {})
    watch = {"lives": [[name, *life, 0, False] for name, life in lives.items()], "silent": [], "image_at_hand": True}
    seen = [{"item": {"host": "w"}, "containerd": watch | {"since": 1.0, "until": None}}] if watched else []
    run = {"time": 99.0, "running": [], "services": service_histories(events), "records": container_times(events)}
    found = containers_of(seen, run, {"await": {"expected": 2, "running": 2, "last_running": 20.0}})
    values = {
        name: metric["value"] if isinstance(metric, dict) and "value" in metric else metric
        for name, metric in found.items()
    }
    assert (values["died"], values["running"]) == ((1, 1) if dies else (0, 2))
    assert not values.get("came")
