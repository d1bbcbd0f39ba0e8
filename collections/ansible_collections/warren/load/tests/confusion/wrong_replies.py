# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lists of a manager that may lag or lie, beside creates and deletes, on a virtual clock."""

from __future__ import annotations

import dataclasses
import functools
import random
import types
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.checks.ledger import Ledger
from ansible_collections.warren.load.plugins.module_utils.generator.checks.reply_checks import FOLLOWER_LAG, ReplyTally
from ansible_collections.warren.load.plugins.module_utils.generator.engine.arrivals import schedule
from ansible_collections.warren.load.plugins.module_utils.generator.engine.calls import Recording
from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.records.run_names import probe_name, service_name
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.module_utils.records.step import StepRecord
from ansible_collections.warren.load.plugins.plugin_utils.measure.calls import replies
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster.topology import SCALES
from ansible_collections.warren.load.plugins.plugin_utils.settings.load_plan import latency_plan
from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public
from ansible_collections.warren.load.tests.support.journals import events_of

from .worlds import RUN_ID, rows

PROBES = 20
REQUEST = types.SimpleNamespace(method="ListServices", message=b"")


@dataclasses.dataclass(frozen=True)
class Lists:
    """A ``share`` of the replies has the ``defect``: empty, short, doubled or field. All are ``lag`` s old."""

    defect: str = ""
    share: float = 0.0
    lag: float = 0.0
    follower: bool = False

    def __call__(self, scale: str, seed: int) -> tuple[dict[str, str], list[str]]:
        source = random.Random(seed)
        settings = latency_plan(Public({}), scale, 1.0)
        lives = [(service_name(RUN_ID, n + 1), -30.0, 1e9) for n in range(SCALES[scale]["services"])]
        for number in range(PROBES):
            created = source.uniform(0.0, settings["latency_seconds"])
            lives.append((probe_name(RUN_ID, number + 1), created, created + source.uniform(0.1, 5.0)))
        recording = Recording()
        offsets = schedule("poisson", settings["latency_rate"], settings["latency_calls"], source.getrandbits(31))
        for index, sent in enumerate(offsets):
            done = sent + 0.003 * source.lognormvariate(0.0, 1.0)
            read = source.uniform(sent, done) - self.lag
            names = tuple(name for name, created, deleted in lives if created <= read < deleted)
            reply = _reply(names, self.defect if source.random() < self.share else "")
            recording.add(index, sent, sent, done)
            recording.replies.keep(index, t.cast("t.Any", types.SimpleNamespace(request=REQUEST, reply=reply)))
        checks = ReplyTally()
        events = sorted(_journal(lives, source), key=lambda event: event["t"])
        checks.check(recording, Ledger(events_of(events)), FOLLOWER_LAG if self.follower else 0.0)
        record = load(StepRecord, {"measurements": {"replies": checks.summary()}})
        measurements = {"replies": replies.reply_totals([record])}
        return {row["id"]: row["verdict"] for row in judge(measurements, {}, rows(), scale=scale)["judgements"]}, []


def _journal(lives: list[tuple[str, float, float]], source: random.Random) -> t.Iterator[dict[str, t.Any]]:
    """Each write is sent some time before it takes effect, and acknowledged some time after."""
    for name, created, deleted in lives:
        event = {"phase": "create", "service": name, "id": name, "ids": [name], "replicas": 3, "attempts": 1}
        midlife = (created + deleted) / 2  # the id is known before the delete is sent
        yield event | {"event": "create", "t": created - source.expovariate(10)}
        yield event | {"event": "created", "t": min(midlife, created + source.expovariate(10))}
        yield event | {"event": "delete", "t": max(midlife, deleted - source.expovariate(10))}
        yield event | {"event": "deleted", "t": deleted + source.expovariate(10)}


@functools.lru_cache(maxsize=64)
def _reply(names: tuple[str, ...], defect: str) -> bytes:
    listed = {"empty": (), "short": names[1:], "doubled": (*names, names[0])}.get(defect, names)
    services = [{"id": name, "name": name, "replicas": 3} for name in listed]
    if defect == "field":
        services[0]["replicas"] = 4
    return bytes(message("ListServicesResponse")(services=services).SerializeToString())
