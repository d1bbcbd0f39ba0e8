# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import asyncio
import itertools
import shutil
import time

import pytest

from ansible_collections.warren.load.plugins.module_utils.engine import turns
from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter


@pytest.fixture
def pair(tmp_path):
    folders = [str(tmp_path / side) for side in ("base", "new")]
    for side in ("base", "new"):
        (tmp_path / side).mkdir()
    return turns.Turns("ab/1", 7, True, *folders), turns.Turns("ab/1", 7, False, *reversed(folders))


async def take(side, after=0.0):
    await asyncio.sleep(after)
    with Reporter(side.own, "latency", 600) as reporter:
        return await side.wait_for_slots(reporter, 100, 200)


def test_two_runs_get_alternate_calls_of_one_schedule(pair, monkeypatch):
    monkeypatch.setattr(turns, "START_DELAY", 600)

    async def both():
        return await asyncio.gather(take(pair[0]), take(pair[1], after=0.05))

    first, second = asyncio.run(both())
    assert (first.start, first.own, first.other) == (second.start, second.other, second.own)
    merged = [offset for both in zip(first.own, second.own, strict=True) for offset in both]
    gaps = [later - earlier for earlier, later in itertools.pairwise(merged)]
    assert len(merged) == 400
    assert 0.0038 < min(gaps) < 0.0045 < 0.0055 < max(gaps) < 0.0062
    assert merged[-1] == pytest.approx(2, abs=0.01)


@pytest.mark.parametrize("end", [turns.Turns.leave, lambda side: shutil.rmtree(side.own)], ids=["failed", "killed"])
def test_nobody_waits_for_a_run_that_has_ended(pair, end, monkeypatch):
    monkeypatch.setattr(turns, "SYNC_TIMEOUT", 3600)
    assert pair[0].other_is_pending("latency")
    end(pair[1])
    assert not pair[0].other_is_pending("latency")
    assert len(asyncio.run(take(pair[0])).own) == 200


def test_a_run_goes_on_alone_if_the_other_never_arrives(pair, monkeypatch):
    monkeypatch.setattr(turns, "SYNC_TIMEOUT", 0.3)
    began = time.monotonic()
    assert asyncio.run(take(pair[0])).start >= began + 0.3


def test_only_a_run_of_a_round_takes_turns(pair, tmp_path):
    with Reporter(tmp_path, "latency", 600) as reporter:
        assert turns.Turns.load_for_run(reporter) is None
        pair[0].save(tmp_path)
        assert turns.Turns.load_for_run(reporter) == pair[0]
