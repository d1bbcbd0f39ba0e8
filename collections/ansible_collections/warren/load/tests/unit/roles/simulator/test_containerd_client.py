# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The simulated worker's client for containerd."""

from __future__ import annotations

import asyncio
import subprocess

from warren_simulator.containers import Containerd


def test_a_burst_of_commands_does_not_hold_up_heartbeats(tmp_path, monkeypatch):
    (tmp_path / "ctr").write_text('#!/bin/sh\necho "$5"\n')
    (tmp_path / "ctr").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    events = []

    class RecordedPopen(subprocess.Popen):
        def __init__(self, *arguments, **options):
            events.append("spawn")
            super().__init__(*arguments, **options)

    monkeypatch.setattr(subprocess, "Popen", RecordedPopen)

    async def heartbeats():
        while True:
            events.append("beat")
            await asyncio.sleep(0)

    async def burst():
        beating = asyncio.create_task(heartbeats())
        containerd = Containerd()
        answers = await asyncio.gather(*(containerd.run_ctr(str(number)) for number in range(5)))
        beating.cancel()
        return answers

    assert asyncio.run(burst()) == [f"{number}\n" for number in range(5)]
    assert events.count("spawn") == 5
    assert "spawn spawn" not in " ".join(events)
