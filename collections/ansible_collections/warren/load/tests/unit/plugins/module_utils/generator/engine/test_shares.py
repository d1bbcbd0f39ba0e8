# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Splitting a schedule among generators, and merging what they recorded."""

from __future__ import annotations

import array
import asyncio
import gzip
import json
import random
import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop
from ansible_collections.warren.load.plugins.module_utils.generator.engine.arrivals import schedule
from ansible_collections.warren.load.plugins.module_utils.generator.engine.calls import (
    Recording,
    ScheduleShare,
    open_loop,
)
from ansible_collections.warren.load.plugins.module_utils.generator.engine.generator_audit import Stalls
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reply_store import StoredReply
from ansible_collections.warren.load.plugins.module_utils.generator.engine.shares import (
    GeneratorResults,
    MergedRecording,
    merge_audits,
    pack,
    unpack,
)
from ansible_collections.warren.load.plugins.module_utils.generator.timing.calling import summarize_calls
from ansible_collections.warren.load.plugins.module_utils.records.audit import GeneratorAudit

FIT = {
    **dict.fromkeys(("send_lag_p99_ms", "run_delay_ms_per_s", "gc_pause_max_ms", "loop_stall_max_ms"), 1.0),
    **dict.fromkeys(("cpu_pressure_percent", "cpu_pressure_avg10", "steal")),
    "shares_host_with": [],
    "unavailable": [],
    "offered": True,
    "shortfall": "",
    "valid": True,
    "reasons": [],
}


def recorded(calls):
    """A part with ``(index, intended, sent, done, failure)``."""
    recording = Recording()
    for call in sorted(calls, key=lambda call: call[3]):
        recording.add(*call)
    recording.sending = recording.duration = 10.0
    return GeneratorResults(recording, Stalls(), FIT)


def sent(offsets, share, **options):
    async def call(_index):
        await asyncio.sleep(0)

    return loop.run(lambda _stop: open_loop(call, offsets, share=share, **options))


@pytest.mark.parametrize(("calls", "generators"), [(100, 3), (7, 7), (2, 3), (10, 1)])
def test_every_call_is_sent_once_at_its_own_time(calls, generators):
    offsets = schedule("poisson", 5000.0, calls, 1)
    parts = [sent(offsets, ScheduleShare(place, generators)) for place in range(generators)]
    assert sorted(call for part in parts for call in zip(part.index, part.intended, strict=True)) == list(
        enumerate(offsets)
    )
    assert max(map(len, parts)) - min(map(len, parts)) <= 1


def test_a_stopped_generator_leaves_out_only_its_own_calls():
    assert sent([100.0] * 10, ScheduleShare(1, 3), ended=lambda: True).left_out == 3


def test_a_late_start_counts_as_the_generators_lag():
    assert min(sent([0.0, 0.1], ScheduleShare(0, 2, start=time.monotonic() - 5)).own_lag()) >= 5000


@pytest.mark.parametrize("seed", range(5))
def test_merged_parts_have_the_statistics_of_one_recording(seed):
    """The third generator is far away, so the mean of the three p99 would be far too low."""
    source = random.Random(seed)
    calls = [
        (
            at,
            due,
            due + 1e-4,
            due + source.expovariate(2 if at % 3 == 2 else 500) + 1e-3,
            None if at % 97 else "no",
        )
        for at, due in enumerate(schedule("poisson", 100.0, 1000, seed))
    ]
    merged = MergedRecording([unpack(pack(recorded(calls[place::3])), range(place, 1000, 3)) for place in range(3)])
    whole = recorded(calls).recording
    assert summarize_calls(merged, 1000) == summarize_calls(whole, 1000)
    assert summarize_calls(merged.only(lambda at: at < 400), 400) == summarize_calls(
        whole.only(lambda at: at < 400), 400
    )


def test_a_stall_excuses_only_the_calls_of_the_generator_that_stalled():
    stalled, running = recorded([(0, 1.0, 1.0, 1.1, None)]), recorded([(1, 1.01, 1.01, 1.11, None)])
    stalled.recording.began = 500.0  # each has its own monotonic clock
    stalled.stalls.add(501.0, 501.08)
    merged = MergedRecording([unpack(pack(stalled), range(0, 2, 2)), running])
    assert merged.waits(10.0) == pytest.approx([100, 100])
    assert merged.waits(10.0, Stalls().within) == pytest.approx([20, 100])
    assert merged.only(lambda at: at == 0).waits(10.0, Stalls().within) == pytest.approx([20])


def test_unsent_calls_and_replies_travel_with_a_part():
    part = recorded([(1, 0.1, 0.1, 0.2, None)])
    part.recording.unanswered, part.recording.refused, part.recording.left_out = [(3, 0.3)], 1, 2
    part.recording.replies.add(StoredReply("ListServices", b"", b"\xff\x00", 0.0, array.array("l", [1])))
    arrived = unpack(pack(part), range(1, 10, 2))
    assert arrived.recording.replies.kept == part.recording.replies.kept
    merged = MergedRecording([recorded([]), arrived])
    assert (merged.unanswered, merged.refused, merged.left_out) == ([(3, 0.3)], 1, 2)


@pytest.mark.parametrize(
    "change",
    [
        {"index": [0, 2]},
        {"index": [1, 1]},
        {"left_out": 1},
        {"done": [1.0]},
        {"done": [1.0, float("nan")]},
        {"outcome": [0, 7]},
        {"replies": [["ListServices", "", "", [5]]]},
        {"audit": {}},
        {"stalls": None},
    ],
)
def test_a_part_that_does_not_fit_the_schedule_is_refused(change):
    packed = pack(recorded([(1, 0.1, 0.1, 0.2, None), (3, 0.3, 0.3, 0.4, None)]))
    assert len(unpack(packed, range(1, 4, 2)).recording) == 2
    for damaged in (gzip.compress(json.dumps(json.loads(gzip.decompress(packed)) | change).encode()), packed[:-20]):
        with pytest.raises(ValueError, match="its samples are damaged"):
            unpack(damaged, range(1, 4, 2))


def test_the_audit_has_the_worst_figures_and_names_the_generator():
    busy = FIT | {"send_lag_p99_ms": 80.0, "valid": False, "reasons": ["it was late"], "shortfall": "3 were not sent"}
    audit = merge_audits({"a": GeneratorAudit(**FIT), "b": GeneratorAudit(**busy)}, ["c was lost"])
    assert (audit["send_lag_p99_ms"], audit["steal"], audit["valid"], audit["offered"]) == (80.0, None, False, False)
    assert (audit["reasons"], audit["shortfall"]) == (["b: it was late"], "c was lost; b: 3 were not sent")
    assert merge_audits(dict.fromkeys("ab", GeneratorAudit(**FIT))) == FIT
