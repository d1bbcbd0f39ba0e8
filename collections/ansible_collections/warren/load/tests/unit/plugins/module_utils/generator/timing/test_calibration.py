# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import contextlib
import inspect
import io
import socket
import typing as t

import grpc.aio
import pytest

from ansible_collections.warren.load.plugins.module_utils.api import lean_client
from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop, null_server
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases import latency
from ansible_collections.warren.load.plugins.module_utils.generator.timing.calibration import calibrate
from ansible_collections.warren.load.tests.unit.plugins.module_utils.generator.phases.conftest import RUN_ID


def calibrated(folder, seconds, rate, reply_bytes):
    async def main(stop):
        with Reporter(folder, "latency", 30.0, stop) as reporter:
            return await calibrate(seconds, "poisson", rate, reply_bytes, reporter), reporter.problems

    return loop.run(main)


@pytest.mark.parametrize(("rate", "calls"), [(16.7, 40), (1000.0, 200)])
def test_the_host_s_own_times_and_stalls(tmp_path, rate, calls):
    found, problems = calibrated(tmp_path, 0.2, rate, 50_000)
    assert problems == []
    assert (found["calls"], found["error_count"], found["reply_bytes"]) == (calls, 0, 50_000)
    assert found["response_time"]["p50"]["value"] > 0
    assert 0 <= found["stalled"]["value"] <= 100


def test_it_can_be_left_out(tmp_path):
    assert calibrated(tmp_path, 0.0, 10.0, 10) == (None, [])


def test_what_cannot_be_measured_is_said(tmp_path, monkeypatch):
    monkeypatch.setattr("sys.executable", "/nowhere/python")
    found, (problem,) = calibrated(tmp_path, 0.2, 10.0, 10)
    assert found is None
    assert "/nowhere/python" in problem


def test_a_stranger_who_connects_first_costs_a_run_its_calibration_only(run_phase, monkeypatch):
    running = null_server.running

    @contextlib.contextmanager
    def beset(source, reply_bytes):
        with running(source, reply_bytes) as address:
            host, port = address.split(":")
            with socket.create_connection((host, int(port))):
                yield address

    monkeypatch.setattr(null_server, "running", beset)
    monkeypatch.setattr(lean_client, "CONNECT_TIMEOUT", 0.5)
    ran = run_phase(latency, latency.Options(RUN_ID, calls=20, rate=1000.0, calibration=0.1))
    assert (ran.measurements["ok"], ran.measurements["calibration"]) == (20, None)
    assert [each for each in ran.reporter.problems if each.startswith("The generator's host could not be calibrated: ")]
    assert not ran.reporter.ended_early


class Flood:
    """A listener, and the connection of a stranger who sends ``calls`` calls at once and reads no answer."""

    def __init__(self, calls):
        call = null_server._frame(null_server.HEADERS, null_server.END_STREAM, 1)
        self.unread = io.BytesIO(bytes(null_server.PREFACE) + call * calls)
        self.recv = self.unread.read
        self.settimeout = self.setsockopt = lambda *_values: None
        self.sent = []

    def accept(self):
        return self, None

    def sendall(self, data):
        self.sent.append(len(data))


def test_the_server_holds_one_answer_at_a_time():
    flood: t.Any = Flood(5000)
    null_server.serve(flood, 10_000)
    assert sum(flood.sent) > 5000 * 10_000
    assert max(flood.sent) < 11_000


def test_the_server_speaks_as_grpc_understands_it():
    async def main(_stop):
        with null_server.running(inspect.getsource(null_server), 40_000) as address:
            async with grpc.aio.insecure_channel(address) as channel:
                return await channel.unary_unary("/any/Method")(b"x" * 70_000, timeout=10)

    assert loop.run(main) == bytes(40_000)
