# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.engine.resuming import finished_steps
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.tests.support.journals import as_events

RUN_ID = "20261123-120102-4f1a"


KIND = {"image": "shop:1", "replicas": 3, "env": ["LEVEL"], "command": [], "weight": 1}


def work(services=50, **other):
    """What phase create was asked for."""
    return {"services": services, "kinds": [KIND | other]}


def phase(name, stopped=None, options=None, **measurements):
    """The journal's events of a phase that ended."""
    result = {"measurements": measurements, "stopped": stopped}
    begins = {"phase": name, "step": name, "event": ev.Begins.TAG, "options": options or {}}
    return [begins, {"phase": name, "step": name, "event": ev.Ended.TAG, "result": result}]


def resumed(events, asked):
    modes = {"create": "if finished", "await": "if finished", "latency": "again"}
    steps = [{"key": name, "phase": name, "beside": "", "resume": mode, "asked": asked} for name, mode in modes.items()]
    steps = [step | {"creates": step["key"] == "create", "awaits": step["key"] == "await"} for step in steps]
    return finished_steps(RUN_ID, as_events(events), steps)


CREATE = phase("create", options=work(), services=50, replicas=3, created=50)
AWAIT = phase("await", running=150)


def test_it_goes_on_with_the_phase_that_was_under_way():
    """A phase that ended because its run was killed has no result, though it returned one."""
    for cut in (phase("latency")[:1], phase("latency", stopped="ansible-playbook has ended", calls=7)):
        results = resumed([*CREATE, *AWAIT, *cut], work())
        assert list(results) == ["create", "await"]
        assert results["await"]["measurements"] == {"running": 150}
    assert list(resumed([*CREATE, *AWAIT, *phase("latency")], work())) == ["create", "await", "latency"]


@pytest.mark.parametrize(
    ("events", "asked", "said"),
    [
        ([], work(), "left no journal"),
        (CREATE[:1], work(), "before all its containers ran"),
        (
            [*CREATE, *phase("await", stopped="ansible-playbook has ended")],
            work(),
            "before all its containers",
        ),
        ([*CREATE, *AWAIT, *phase("latency"), *phase("cleanup")[:1]], work(), "while removing its services"),
        ([*CREATE, *AWAIT], work(20), "from the ones you asked for; these settings differ: number. Use"),
        ([*CREATE, *AWAIT], work(image="shop:2", replicas=2), "these settings differ: image, replicas. Use"),
        ([*CREATE, *AWAIT], work(env=[], command=["run"]), "these settings differ: env, command. Use"),
        ([*CREATE, *AWAIT], {"services": 50, "kinds": [KIND, KIND]}, "these settings differ: kinds. Use"),
    ],
)
def test_what_cannot_go_on_is_one_sentence(events, asked, said):
    with pytest.raises(ValueError, match=said):
        resumed(events, asked)
