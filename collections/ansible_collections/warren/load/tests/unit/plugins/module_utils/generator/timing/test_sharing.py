# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The engines of three generators and their relays, in one process. Each relay polls as its task would."""

from __future__ import annotations

import array
import asyncio
import contextlib
import dataclasses
import json
import shutil
import time
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop, shares
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reply_store import StoredReply
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases import latency, throughput
from ansible_collections.warren.load.plugins.module_utils.generator.phases.arguments import RUN, spec_of
from ansible_collections.warren.load.plugins.module_utils.generator.timing import sharing
from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.plugin_utils.run.load import relay
from ansible_collections.warren.load.plugins.plugin_utils.run.load.lanes import Lanes
from ansible_collections.warren.load.tests.support.joined_samples import ROUNDING, own_samples, percentiles, rows_of
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.conftest import RUN_ID
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.test_latency import ROWS

NAMES = ["a", "b", "c"]


@dataclasses.dataclass
class Host:
    """This machine. ``ahead``: what its clock seems to be ahead by."""

    ahead: float = 0.0

    def clock(self):
        return time.time() + self.ahead

    def write(self, path, text):
        Path(path).write_text(text, encoding="utf-8")

    def put(self, source, path):
        shutil.copy(source, path)

    def get(self, path, dest):
        shutil.copy(path, dest)


@pytest.fixture
def share(virtual_clock, cluster, tmp_path, monkeypatch):
    """Runs a phase with three generators. ``third(relay, folder)`` replaces the end of the third one."""
    monkeypatch.setattr(relay, "START_LEAD_TIME", 0.5)
    monkeypatch.setattr(relay.measure_clock, "__defaults__", (virtual_clock.time,))
    lanes = Lanes(tmp_path / "lanes", "main")

    async def engine(phase, options, folder, step, own_relay):
        folder.mkdir(exist_ok=True)
        with Reporter(folder, step, 60.0) as reporter:
            task = asyncio.create_task(phase.run(cluster, options, reporter))
            while not (await asyncio.wait([task], timeout=0.02))[0]:
                with contextlib.suppress(FileNotFoundError):
                    own_relay.polled(json.loads((folder / "status.json").read_text()).get("asks") or {})
        return task.result(), reporter

    async def other(place, step, host, end):
        while not (plan := lanes.read(f"{step}.plan")):  # noqa: ASYNC110 - it waits for a file
            await asyncio.sleep(0.02)
        folder = tmp_path / NAMES[place]
        own = relay.OtherGeneratorRelay(host, lanes, step, str(folder), tmp_path / "samples", place)
        arguments = own.arguments(plan, [])
        fields = {field.name for field in dataclasses.fields(sharing.Options)}
        options = sharing.Options(**{name: arguments[name] for name in fields & set(arguments)})
        await engine(sharing, options, folder, step, own)
        end(own, folder)

    def run(phase, options, third=lambda own, _folder: own.end(""), ahead=0.0, absent=False):
        step = phase.__name__.rpartition(".")[2]
        arguments = dataclasses.asdict(options) | {"step": step, "work_dir": str(tmp_path / "a")}
        first = relay.FirstGeneratorRelay(Host(), lanes, arguments, tmp_path / "samples")

        async def main(_stop):
            others = [other(1, step, Host(), lambda own, _folder: own.end(""))]
            others += [] if absent else [other(2, step, Host(ahead), third)]
            return (await asyncio.gather(engine(phase, options, tmp_path / "a", step, first), *others))[0]

        return loop.run(main)

    return run


def options(**more):
    return latency.Options(RUN_ID, **{"calls": 200, "rate": 1000.0, "generators": NAMES, "window": 0.1} | more)


def test_three_generators_send_the_load_of_one(share, tmp_path):
    measured, reporter = share(latency, options(methods=["ListServices:3", "ListNodes:1"], warm_up=0.1))
    assert (measured["calls"], measured["ok"], measured["unsent"], reporter.ended_early) == (200, 200, 0, None)
    assert [(row["name"], row["sent"]) for row in measured["generators"]] == [("a", 67), ("b", 67), ("c", 66)]
    assert [(row["method"], row["ok"]) for row in measured["methods"]] == [("ListServices", 150), ("ListNodes", 50)]
    joined = percentiles(row for rows in own_samples(tmp_path) for row in rows)
    reported = {name: measured["response_time"][name]["value"] for name in joined}
    assert reported == pytest.approx(joined, abs=ROUNDING, rel=1e-5)
    assert len(rows_of(tmp_path / "a/latency-samples.csv.gz")) == 200
    assert all(row["audit"]["send_lag_p99_ms"] is not None for row in measured["generators"])


def test_there_may_be_fewer_calls_than_generators(share):
    measured, reporter = share(latency, options(calls=2))
    assert ([row["sent"] for row in measured["generators"]], reporter.audit["generator"]["offered"]) == (
        [1, 1, 0],
        True,
    )


@pytest.mark.slow
def test_they_share_the_planned_calls_of_a_throughput_test(share, tmp_path, monkeypatch):
    monkeypatch.setattr(throughput, "MAX_OPEN_LOOP_CALLS", 90)
    given = throughput.Options(RUN_ID, calls=20, calls_each=2, seconds=1.0, clock_factor=1000.0, generators=NAMES)
    planned = share(throughput, given)[0]["planned"]
    assert (planned["ok"], [row["sent"] for row in planned["generators"]]) == (90, [30, 30, 30])
    parts = [row["part"] for row in rows_of(tmp_path / "a/throughput-samples.csv.gz")]
    assert (parts.count("ab"), parts.count("planned")) == (20, 90)


def test_each_generator_gets_the_start_on_its_own_clock(share, tmp_path):
    measured, _reporter = share(latency, options(), ahead=0.4)
    offset = measured["generators"][2]["clock_offset"]
    assert offset["low"] - 1e-5 <= 0.4 <= offset["high"] + 1e-5
    first, _second, third = (float(rows[0]["origin_unix_s"]) for rows in own_samples(tmp_path))
    assert third - first == pytest.approx(0.4, abs=0.1)


def damaged(own, folder):
    (folder / shares.results_file_name(2)).write_bytes(b"x")
    own.end("")


def missing(own, folder):
    (folder / shares.results_file_name(2)).unlink()
    own.end("")


@pytest.mark.parametrize(
    ("how", "reason"),
    [
        ({"third": lambda own, _folder: own.end("its process is gone")}, "its process is gone"),
        ({"third": damaged}, "its samples are damaged"),
        ({"third": missing}, "its samples could not be fetched"),
        ({"third": lambda _own, _folder: None}, "it had no result within"),
        ({"absent": True}, "it was not ready within"),
    ],
)
def test_a_lost_generator_is_named_and_nothing_passes_on_less_load(share, monkeypatch, how, reason):
    monkeypatch.setattr(relay, "GENERATOR_TIMEOUT", 3.0 if "within" in reason else 60.0)
    measured, reporter = share(latency, options(), **how)
    assert f"generator c was lost with its 66 calls: {reason}" in reporter.ended_early
    assert (measured["ok"], measured["withheld"], measured["response_time"]["p50"]["n"]) == (134, 66, 134)
    assert [row["lost"] is None for row in measured["generators"]] == [True, True, False]
    judged = judge({"latency": measured}, reporter.audit, ROWS, scale="small")
    verdicts = {row["id"]: row["verdict"] for row in judged["judgements"]}
    assert verdicts["api-latency-p50"] in ("invalid", "inconclusive")
    assert not {"pass", "fail"} & {verdict for name, verdict in verdicts.items() if name.startswith("api-")}


def test_the_replies_of_the_other_generators_are_checked(share):
    def garbled(own, folder):
        path = folder / shares.results_file_name(2)
        part = shares.unpack(path.read_bytes(), range(2, 200, 3))
        part.recording.replies.add(StoredReply("ListServices", b"", b"\xff", 0.0, array.array("l", [2, 5])))
        path.write_bytes(shares.pack(part))
        own.end("")

    measured, _reporter = share(latency, options(), third=garbled)
    assert (measured["replies"]["wrong"], measured["error_count"], measured["generators"][2]["ok"]) == (2, 0, 66)


def test_nobody_waits_for_a_step_that_has_ended(tmp_path):
    lanes = Lanes(tmp_path / "lanes", "main")
    relay.FirstGeneratorRelay(Host(), lanes, {"step": "latency", "work_dir": "", "generators": NAMES}, tmp_path).close()
    other = relay.OtherGeneratorRelay(Host(), lanes, "latency", str(tmp_path), tmp_path, 1)
    assert other.wait_for_plan("main") == {}
    assert other.polled({"stage": shares.READY}) is False


def test_the_module_takes_what_the_relay_hands_out():
    assert {*relay.COMMON, *relay.TRUST} <= {*RUN, *spec_of(sharing.Options, {})}


def test_a_closed_loop_is_not_shared():
    with pytest.raises(ValueError, match="a closed loop has no schedule to share"):
        options(concurrency=4)


def test_the_clock_offset_lies_within_all_readings():
    """The host is 100 s ahead. One question is quick on its way there, and another on its way back."""
    now, trips = [0.0], iter([(0.5, 0.5), (0.001, 0.3), (0.3, 0.002), (0.2, 0.2), (0.1, 0.1)])

    def read():
        there, back = next(trips)
        now[0] += there + back
        return now[0] - back + 100

    assert relay.measure_clock(read, lambda: now[0]) == pytest.approx((99.998, 100.001, 1.0))
    assert relay.measure_clock(lambda: None) == (0, 0, 0)
