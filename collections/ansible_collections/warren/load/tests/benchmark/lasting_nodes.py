# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The workloads of bench_growth that run on nodes. Each takes a folder and seconds, and returns what is measured."""

import collections
import contextlib
import dataclasses
import io
import json
import os
import time
import types
import uuid

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.node.containers import containerd, containerd_events
from ansible_collections.warren.load.plugins.module_utils.node.processes.targets import Target
from ansible_collections.warren.load.plugins.module_utils.node.profiler import download, profiling
from ansible_collections.warren.load.plugins.module_utils.node.sampler import metrics_page, resource_sampling, sampler
from ansible_collections.warren.load.plugins.module_utils.node.state import state_folder
from ansible_collections.warren.load.plugins.module_utils.records.hollow_log import HollowLogWriter
from ansible_collections.warren.load.roles.simulator.files.warren_simulator.hollow import Behaviour, HollowWorker

RUN_ID = "20261123-120102-4f1a"
METRICS = ("go_goroutines", "go_memstats_alloc_bytes_total", "process_resident_memory_bytes", "warren_services_total")
CONTAINERS = 20


def _manager():
    """This process, with a metrics page on which every value changes, and with profiles."""
    patches = pytest.MonkeyPatch()
    patches.setattr(
        metrics_page, "get", lambda *_url, **_how: "".join(f"{name} {time.time():.0f}\n" for name in METRICS)
    )
    patches.setattr(download, "get", lambda *_url: bytes(20_000))
    for module in (resource_sampling, profiling):
        patches.setattr(module, "serves_metrics_page", lambda *_process: True)
    return Target("manager-1", pid=os.getpid(), metrics_url="http://127.0.0.1:9/metrics")


def sampling(folder, seconds):
    recorder = resource_sampling.Sampler([_manager()], str(folder), 1.0, 5.0)

    def run():
        with contextlib.redirect_stdout(io.StringIO()):
            recorder.run(seconds)

    return run


def collecting(folder, seconds):
    sampling(folder, seconds)()
    settings = {
        "run_id": RUN_ID,
        "targets": [dataclasses.asdict(_manager())],
        "interval": 1.0,
        "images": [],
        "stats": {},
    }
    for name, content in (("settings.json", settings), ("logs.json", {})):
        state_folder.write(str(folder / name), json.dumps(content))

    def run():
        rows = sampler.collect(str(folder), RUN_ID, (None, None)).rows
        assert rows[0].rss_peak.n >= seconds - 1

    return run


def profiling_a_load(folder, seconds):
    capturer = profiling.ProfileCapturer([_manager()], str(folder), 0)
    return lambda: profiling.run(capturer, 30, seconds, types.SimpleNamespace(is_set=False))


def containerd_watch(folder, seconds):
    """A container starts and exits every second. cat stands in for `ctr events`."""
    head = "2026-12-25 18:18:46.515432076 +0000 UTC warren /tasks/"
    with (folder / "events").open("w") as file:
        for _second in range(int(seconds)):
            name = str(uuid.uuid4())
            fields = json.dumps({"container_id": name, "id": name, "exited_at": {"seconds": 1798222726}})
            file.write(f"{head}start {fields}\n{head}exit {fields}\n")
    patches = pytest.MonkeyPatch()
    patches.setattr(containerd, "run_ctr", lambda *_words, **_options: "")
    patches.setattr(containerd, "ctr_command", lambda *_words: ["cat", str(folder / "events")])

    def run():
        with (folder / "watch").open("w") as file:
            containerd_events.EventRecorder(file.write)._follow("")
        assert (folder / "watch").stat().st_size > 100 * seconds

    return run


def hollow_worker(folder, seconds):
    """A container is replaced at every poll, and swept as after a purge."""
    worker, log = HollowWorker("worker-1", Behaviour()), HollowLogWriter(str(folder / "stats.json"))
    worker.on_change, worker.on_ack = log.add, log.add_ack

    def run():
        records = collections.deque(maxlen=CONTAINERS)
        for now in range(int(seconds)):
            records.append({"id": str(uuid.uuid4()), "desired_state": "running"})
            worker.observe(message("ListContainersResponse")(containers=records).SerializeToString(), now, sweep=True)
            for beat in worker.heartbeats_to_send():
                worker.mark_acknowledged(beat)
            log.flush()
        assert len(worker.held) == CONTAINERS

    return run
