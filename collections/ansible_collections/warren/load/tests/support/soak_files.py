# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The made-up files of a soak with churn."""

from __future__ import annotations

import collections
import itertools
import json
import random
import uuid

ZERO = 1_800_000_000
RUN = "20270115-080000-abcd"
REPLICAS = 3
CALLS = "origin_unix_s,intended_s,sent_s,done_s,error,method\n"


def name_of(number):
    return f"wl-{RUN}-{number:04}"


def id_of(number, container=0):
    return str(uuid.UUID(int=number << 8 | container))


def journal(minutes, services=10, churned=5, surplus=()):
    """Yield the lines of a run that replaces ``churned`` services a minute. Those in ``surplus`` get one too many."""

    def line(second, event, phase="hold", **fields):
        return json.dumps({"t": ZERO + second, "phase": phase, "event": event, **fields}) + "\n"

    def containers(number):
        return [id_of(number, index + 1) for index in range(REPLICAS + (number in surplus))]

    def created(at, numbers, phase):
        for number in numbers:
            yield line(at, "create", phase, service=name_of(number), replicas=REPLICAS, mode="replicated")
            yield line(at, "created", phase, service=name_of(number), id=id_of(number), attempts=1, error="")
        of = {id_of(number): containers(number) for number in numbers}
        ids = [*itertools.chain(*of.values())]
        yield line(at + 5, "containers", phase, at=ZERO + at + 5, of=of, on={"w1": ids})
        groups = [{"state": ["running", "running", "a", ""], "ids": ids}]
        yield line(at + 10, "states", phase, at=ZERO + at + 10, groups=groups)
        yield line(at + 10, "records", phase, at=ZERO + at + 10, of={key: len(of[key]) for key in of})

    options, numbers = {"image": "a", "replicas": REPLICAS}, itertools.count(1)
    live = collections.deque(itertools.islice(numbers, services))
    yield line(0, "phase-begins", "create", step="create", options=options)
    yield line(0, "nodes", "create", to={"w1": "ready"})
    yield from created(1, live, "create")
    yield line(20, "phase-ended", "create", step="create", result={"measurements": {"services": services}})
    yield line(30, "phase-begins", step="hold", options=options)
    for at in range(60, 60 * minutes + 1, 60):
        gone, new = [live.popleft() for _number in range(churned)], [*itertools.islice(numbers, churned)]
        live += new
        yield line(at, "churn", services=[*map(name_of, gone)])
        yield line(at, "delete", ids=[*map(id_of, gone)])
        yield from (line(at, "deleted", ids=[id_of(number)]) for number in gone)
        groups = [{"state": None, "ids": [*itertools.chain(*map(containers, gone))]}]
        yield line(at + 1, "states", at=ZERO + at + 1, groups=groups)
        yield from created(at + 2, new, "hold")


def calls(seconds, rate=50):
    """Yield the lines of the samples of ``rate`` calls a second, with a median of about 2 ms."""
    took = random.Random(1).lognormvariate
    yield CALLS
    for number in range(int(seconds * rate)):
        due = number / rate
        yield f"{ZERO + 30}.000000,{due:.6f},{due + 1e-4:.6f},{due + 2e-3 * took(0, 0.5):.6f},,ListServices\n"
