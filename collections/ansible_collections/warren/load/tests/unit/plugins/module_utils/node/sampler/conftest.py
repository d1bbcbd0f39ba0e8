# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Processes and series for the sampler's tests."""

from __future__ import annotations

import sys

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.processes import supervision
from ansible_collections.warren.load.plugins.module_utils.node.sampler import row_figures, sampler, series_files

NONE = (None, None)


@pytest.fixture
def program(tmp_path):
    """Starts programs as module process does; returns the pid file's path."""
    started = []

    def start(name="manager-1", log=""):
        pid_file = tmp_path / name / "pid.json"
        code = f"print({log!r}, flush=True); print('ready', flush=True); import time; time.sleep(600)"
        supervision.start(
            supervision.SupervisedProgram(
                name, [sys.executable, "-c", code], str(pid_file), str(tmp_path / name / "log"), ready_pattern="^ready"
            )
        )
        started.append(str(pid_file))
        return str(pid_file)

    yield start
    for pid_file in started:
        supervision.stop(pid_file, 0.0)


@pytest.fixture
def folder(tmp_path):
    path = str(tmp_path / "sampler")
    yield path
    sampler.stop(path)


def start(folder, targets, **options):
    return sampler.start(folder, "run-1", targets, **{"interval": 1.0, "scrape": 5.0, "seconds": 600.0, **options})


def made(sizes, *, step=1.0, life=(7, "a")):
    count = len(sizes)
    return series_files.ProcessSeries(
        times=[1000 + step * index for index in range(count)],
        identities=[life] * count,
        rss=[int(size * row_figures.MEGABYTE) for size in sizes],
        private=[int(size * row_figures.MEGABYTE) for size in sizes],
        cpu=[0.5 * index for index in range(count)],
        open_files=[5] * count,
        threads=[2] * count,
    )
