# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The same scenarios on Warren's worker and on a hollow one: the same verdicts, and about as many records left.

Each kind of worker has its own cluster in network namespaces, and the two clusters run at the same time.

Whether the record of a stopped container is left depends on the poll that shows the worker the stop. The worker then
knows the container as complete for 2 s, and sends a heartbeat every 5 s. Polls are 3 s apart, so of any five in a row,
two lead to a report and three do not, whatever the phase of the timers and however long a stop takes. One rollout
meets one poll, and leaves all of its records or none. So the records are counted on stops that are spread evenly over
five polls.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import io
import json
import os
import shutil
import tarfile
import time
import typing as t
from collections.abc import Callable
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.channel import Security
from ansible_collections.warren.load.plugins.module_utils.api.cluster import Manager
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.timers import (
    HEARTBEAT,
    RECONCILER_TICK,
    SCHEDULER_TICK,
    WORKER_POLL,
)
from ansible_collections.warren.load.plugins.module_utils.records.run_names import new_run_id, service_name
from ansible_collections.warren.load.tests.support import container_worlds, netns
from ansible_collections.warren.load.tests.support.container_worlds import PATIENCE, Plays, write_image
from ansible_collections.warren.load.tests.support.plays import eventually
from ansible_collections.warren.load.tests.support.worlds import Api, real

WARREN = os.environ.get("WARREN_BINARY", "")
pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not WARREN, reason="WARREN_BINARY does not name a real Warren"),
    pytest.mark.skipif(not netns.usable() or not shutil.which("nft"), reason="needs root, namespaces and nft"),
    pytest.mark.skipif(not container_worlds.usable(), reason=container_worlds.WHY_NOT or "needs control groups"),
]

COMMANDS = {"good:1": "trap 'exit 0' TERM; sleep 2147483647 & wait", "bad:1": "exit 1"}
COMMANDS["good:2"] = COMMANDS["good:1"]
GOOD, NEXT, BAD = (f"127.0.0.1:5000/{name}" for name in ("good:1", "good:2", "bad:1"))
UPDATES = 15  # one a second, so three for each of five polls
SCALE_DOWNS = 3  # one for each tick of the scheduler in the same 15 s
# Nine of the updates' records are left. If stops take unequal times, one poll more or fewer leads to a report (3), and
# an update may slip into the next poll (1).
UPDATES_LEFT, UPDATE_TOLERANCE = 9, 4
# Three ticks meet only three of the five polls, so the scheduler's phase decides whether one, two or three records of
# the scale-downs are left. That is too coarse to compare alone, so they count towards the total.
SCALE_TOLERANCE = 2
# Seconds from a request until its record is deleted, if it ever is: a tick, a poll, a stop, a heartbeat, and a pass.
SETTLED = SCHEDULER_TICK + WORKER_POLL + 2 * HEARTBEAT + RECONCILER_TICK
# The objectives that judge what workers do. The others judge the manager's speed, which varies with the machine.
JUDGED = (
    *("containers-running", "containers-stable", "calls-refused", "wrong-replies", "process-stability", "load-held"),
    *("scale-converged", "update-finished", "update-available", "failed-records"),
)


@dataclasses.dataclass
class Seen:
    """What one kind of worker did. A run is its results.json."""

    rollouts: dict[str, t.Any]
    left: dict[str, int]
    cut: dict[str, t.Any]
    oversized: dict[str, t.Any]


def write_images(path: Path) -> Path:
    """One archive with every image of COMMANDS."""
    manifest = []
    with tarfile.open(path, "w") as archive:

        def add(name: str, content: bytes) -> None:
            member = tarfile.TarInfo(name)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))

        for number, (name, command) in enumerate(COMMANDS.items()):
            with tarfile.open(write_image(path.with_name("part.tar"), command)) as part:
                for file in ("config.json", "layer.tar"):
                    add(f"{number}/{file}", t.cast("t.IO[bytes]", part.extractfile(file)).read())
            manifest.append({"Config": f"{number}/config.json", "RepoTags": [name], "Layers": [f"{number}/layer.tar"]})
        add("manifest.json", json.dumps(manifest).encode())
    return path


class Side:
    """A cluster of one manager and one worker of ``kind``, and the scenarios."""

    def __init__(self, kind: str, hosts: netns.Hosts) -> None:
        self.kind = kind
        self.hosts = hosts
        self.plays = Plays(hosts, hosts.folder, WARREN)
        self.plays.settings |= {
            "warren_load_worker_kind": kind,
            "warren_load_image_archive": str(write_images(hosts.folder / "images.tar")),
            "warren_load_image": GOOD,
            "warren_load_allow_foreign": True,
            "warren_load_probe_services": 0,
            "warren_load_keep": True,  # a purge of real containers takes minutes, and the hosts go anyway
        }
        del self.plays.settings["replicas"]  # each kind has its own
        if kind == "hollow":
            del self.plays.settings["warren_load_image_archive"]
        self.api: Api

    def observe(self) -> Seen:
        with self.plays.up():
            address = self.hosts.there().hosts["manager-1"].address
            (ca_file,) = self.hosts.folder.glob("state/*/ca.crt")
            manager = Manager("manager-1", f"{address}:8080", f"{address}:7946")
            self.api = Api([manager], Security(mode="tls", ca_file=str(ca_file)), Dialect.CONTAINERS)
            with contextlib.closing(self.api):
                steps = [
                    {"phase": "scale", "with": {"scale_to": 1}},
                    {"phase": "rolling_update", "with": {"update_image": NEXT}},
                    # The rollouts may take only seconds. Hold until failures of 30 s are old enough to have leaked.
                    {"phase": "hold", "with": {"hold": 60}},
                ]
                kinds = [{"replicas": 2}, {"image": BAD, "failing": True, "replicas": 1}]
                finish = self.start_run(kinds, steps)
                left = self.spread_stops()
                rollouts = finish()
                self.delete_services(GOOD, NEXT, BAD)  # the scheduler decodes all records once for each service
                outage = {"phase": "faults", "with": {"fault_target": "leader", "fault_after": 1}}
                cut = self.start_run([{"replicas": 2}], [outage])()
                self.delete_services(GOOD)
                # 20 records of 250 KB. The wait ends early, because the containers will never run.
                kinds = [{"replicas": 10, "env": {"PADDING": "x" * 250_000}}]
                return Seen(rollouts, left, cut, self.start_run(kinds, [], warren_load_await_deadline=30)())

    def start_run(self, kinds: list[t.Any], steps: list[t.Any], **settings: object) -> Callable[[], dict[str, t.Any]]:
        """Start a run that creates two services and then takes ``steps``. The result waits for its results.json."""
        services, scenario = self.hosts.folder / "services.yml", self.hosts.folder / "scenario.yml"
        services.write_text(json.dumps(kinds))
        scenario.write_text(json.dumps({"steps": [{"phase": "create"}, {"phase": "await"}, *steps]}))
        play = self.plays.start("scenario", services_file=str(services), scenario_file=str(scenario), **settings)

        def finish() -> dict[str, t.Any]:
            self.plays.end(play, code=2 if play.wait(600) else 0)  # the tests compare the verdicts
            return dict(json.loads((self.hosts.folder / "results/latest/results.json").read_text()))

        return finish

    def records(self) -> dict[str, t.Any]:
        return {record.id: record for record in self.api.read("ListContainers").containers}

    def running(self) -> dict[str, t.Any]:
        return {
            key: record
            for key, record in self.records().items()
            if record.desired_state == record.actual_state == "running"
        }

    def until(self, check: Callable[[], object]) -> None:
        eventually(check, PATIENCE, lambda: f"{self.kind}: {list(self.records().values())}")

    def spread_stops(self) -> dict[str, int]:
        """Stop containers evenly over 15 s, and return how many records each way of stopping them leaves."""
        run_id = new_run_id()  # a hollow worker runs only the services of load tests

        def create(number: int, replicas: int) -> str:
            name = service_name(run_id, number)
            reply = self.api.write("CreateService", name=name, image=GOOD, mode="replicated", replicas=replicas)
            return str(reply.service.id)

        updated = [create(number, 1) for number in range(1, UPDATES + 1)]
        scaled = create(UPDATES + 1, SCALE_DOWNS + 1)

        def ours() -> dict[str, t.Any]:
            return {key: record for key, record in self.running().items() if record.service_id in (*updated, scaled)}

        self.until(lambda: len(ours()) == UPDATES + SCALE_DOWNS + 1)
        old, began = ours(), time.monotonic()
        for second, service in enumerate(updated):
            time.sleep(max(0, began + second - time.monotonic()))
            self.api.write("UpdateServiceImage", id=service, image=NEXT, strategy="rolling")
            if second % SCHEDULER_TICK == 0:
                self.api.write("UpdateService", id=scaled, replicas=SCALE_DOWNS - int(second / SCHEDULER_TICK))
        self.until(lambda: len(old.keys() & ours().keys()) == 1)  # all others were told to stop
        time.sleep(SETTLED)
        left = [record for key, record in self.records().items() if key in old and record.desired_state == "shutdown"]
        by_scale = sum(record.service_id == scaled for record in left)
        return {"update": len(left) - by_scale, "scale": by_scale}

    def delete_services(self, *images: str) -> None:
        for service in self.api.read("ListServices").services:
            if service.image in images:
                self.api.write("DeleteService", id=service.id)


@pytest.fixture(scope="module")
def seen(tmp_path_factory: pytest.TempPathFactory) -> tuple[Seen, Seen]:
    """What the real worker and the hollow one did."""
    if real(WARREN).dialect is not Dialect.CONTAINERS:
        pytest.skip("this Warren has no rolling update")
    with contextlib.ExitStack() as stack:
        sides = [
            Side(kind, stack.enter_context(netns.reserved_network(tmp_path_factory.mktemp(kind))))
            for kind in ("real", "hollow")
        ]
        with concurrent.futures.ThreadPoolExecutor() as threads:
            first, second = threads.map(Side.observe, sides)
    return first, second


def verdicts(run: dict[str, t.Any], *names: str) -> dict[str, str]:
    """A miss on a busy machine is `invalid`, and one cluster may be starved more than the other."""
    rows = [row for row in run["judgement"]["objectives"] if row["id"] in names]
    return {row["id"]: "fail" if row["verdict"] == "invalid" else row["verdict"] for row in rows}


def test_the_same_verdicts_on_rollouts_beside_a_failing_service(seen: tuple[Seen, Seen]) -> None:
    on_real, on_hollow = (verdicts(side.rollouts, *JUDGED) for side in seen)
    assert on_real.keys() == set(JUDGED)
    assert on_hollow == on_real


def test_stops_leave_about_as_many_records(seen: tuple[Seen, Seen]) -> None:
    on_real, on_hollow = (side.left for side in seen)
    print(on_real, on_hollow)
    assert on_real["update"] == pytest.approx(UPDATES_LEFT, abs=UPDATE_TOLERANCE)
    assert on_hollow["update"] == pytest.approx(on_real["update"], abs=UPDATE_TOLERANCE)
    assert sum(on_hollow.values()) == pytest.approx(sum(on_real.values()), abs=UPDATE_TOLERANCE + SCALE_TOLERANCE)


def test_a_failing_image_is_replaced_about_as_often(seen: tuple[Seen, Seen]) -> None:
    """A replacement fails and is replaced after two to four ticks of the scheduler, by the phase of the timers."""
    on_real, on_hollow = (side.rollouts["measurements"]["failing"] for side in seen)
    print(on_real, on_hollow)
    assert 1 / 2 <= on_hollow["replacements"]["value"] / on_real["replacements"]["value"] <= 2
    for failing in (on_real, on_hollow):
        # The reconciler's passes meet three of the five polls, so at least a third of the records are left.
        assert failing["leaked"] >= max(1, failing["leak_rate"]["n"] // 3)


def test_a_manager_that_was_cut_off_replaces_every_container(seen: tuple[Seen, Seen]) -> None:
    """One poll shows the worker all these stops, so the number of records that they leave says nothing."""
    on_real, on_hollow = (verdicts(side.cut, *JUDGED, "workers-back", "replicas-missing") for side in seen)
    assert (on_real["containers-stable"], on_real["replicas-missing"]) == ("fail", "pass")
    assert on_hollow == on_real
    assert [side.cut["measurements"]["loss"]["bystanders"] for side in seen] == [4, 4]


def test_an_oversized_reply_stops_the_worker(seen: tuple[Seen, Seen]) -> None:
    on_real, on_hollow = (verdicts(side.oversized, *JUDGED) for side in seen)
    assert on_real["containers-running"] == "fail"
    assert on_hollow == on_real
    causes = [finding["because"] for finding in seen[1].oversized["findings"] if finding["id"].endswith("-reply-size")]
    assert "add reply-size to warren_load_fixed" in causes[0]
    assert "-e warren_load_worker_kind=real" in causes[0]
