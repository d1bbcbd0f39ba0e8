# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import contextlib
import io
import subprocess
import time
import uuid
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.node.processes.targets import Target
from ansible_collections.warren.load.plugins.module_utils.node.sampler import log_lines, log_times, sampler
from ansible_collections.warren.load.plugins.module_utils.node.system import journald

from .conftest import NONE, start

ERRORS = [f"Failed to get container status: {uuid.UUID(int=number)}" for number in range(3)]


def add(path, text):
    with open(path, "a", encoding="utf-8") as log:
        log.write(f"{text}\n")


def test_a_line_has_the_time_of_the_first_sample_that_included_it_also_after_a_rotation(tmp_path):
    add(path := tmp_path / "warren.log", "before the run")
    begin, growth, sizes = log_lines.end_position(str(path)), log_times.Growth(str(path)), {}
    for now, text in enumerate(["started", ERRORS[0], "going on", ERRORS[1]]):
        if text == ERRORS[1]:
            path.rename(tmp_path / "warren.log.1")
        add(path, text)
        assert growth.poll()
        sizes[float(now)] = growth.total
    assert not growth.poll()
    add(path, ERRORS[2])
    assert log_times.in_file(log_lines.count_since(begin).first_ends, sizes) == {ERRORS[0]: 1.0, ERRORS[1]: 3.0}


def test_the_systemd_journal_has_its_own_times(monkeypatch):
    entries = f"10.5 host warren[7]: started\n11.5 host warren[7]: {ERRORS[0]}\n12.5 host warren[7]: {ERRORS[0]}\n"
    monkeypatch.setattr(journald, "open_log", lambda *_, **__: contextlib.nullcontext(io.BytesIO(entries.encode())))
    assert log_times.in_journal(ERRORS, log_lines.LogPosition("journal:warren", [], "cursor")) == {ERRORS[0]: 11.5}


def test_the_sampler_tells_when_each_container_had_its_first_error(folder, tmp_path):
    def wait_for_a_sample():
        sample = f",{log_times.METRIC},{path.stat().st_size}\n"
        metrics, deadline = Path(folder, "metrics.csv"), time.monotonic() + 60
        while not (metrics.exists() and sample in metrics.read_text(encoding="utf-8")):
            assert time.monotonic() < deadline
            time.sleep(0.05)

    add(path := tmp_path / "warren.log", "before the run")
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as process:
        start(folder, [Target("manager-1", "manager", pid=process.pid, log_file=str(path))], interval=0.05)
        moments = [time.time()]
        for line in ERRORS[:2]:
            add(path, line)
            wait_for_a_sample()
            moments.append(time.time())
        (row,) = list(sampler.collect(folder, "run-1", NONE).rows)
    first, second = (group.at for group in row.log.error_groups)
    assert moments[0] - 0.01 <= first <= moments[1] + 0.01
    assert moments[1] - 0.01 <= second <= moments[2] + 0.01
    assert log_times.METRIC not in row.metrics
