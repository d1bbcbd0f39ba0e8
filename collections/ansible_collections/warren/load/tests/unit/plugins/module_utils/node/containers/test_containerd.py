# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is made of containerd's words; tests/integration/test_containers.py asks a real one."""

from __future__ import annotations

import os
import shutil
import subprocess
import threading
from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.calls import containers_call
from ansible_collections.warren.load.plugins.module_utils.node.calls.containers_call import clean
from ansible_collections.warren.load.plugins.module_utils.node.containers import containerd, containers
from ansible_collections.warren.load.plugins.module_utils.node.sampler import resource_sampling, sampler
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table


class Clock:
    """A time that only sleeping makes pass, for module containerd."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.now = 0.0
        monkeypatch.setattr(containerd, "time", self)

    def monotonic(self) -> float:
        return self.now

    def sleep(self, seconds: float) -> None:
        self.now += seconds


def test_a_container_whose_image_is_still_pulled_comes_later(monkeypatch):
    clock = Clock(monkeypatch)
    # 40 s of a download, and 30 s of a layer that is being unpacked.
    answers = {
        "content": lambda: f"REF SIZE AGE\nlayer-sha256:1 {clock.now} MB 1 second\n" if clock.now < 40 else "REF",
        "snapshots": lambda: f"KEY\nextract-1-a sha256:2 {clock.now}\n" if 40 <= clock.now < 70 else "KEY\n",
    }
    monkeypatch.setattr(containerd, "run_ctr", lambda _address, what, *_words, **_options: answers[what]())
    monkeypatch.setattr(
        containerd, "container_states", lambda _address, _timeout=0.0: {"a": "stopped"} if clock.now > 70 else {}
    )
    monkeypatch.setattr(containerd, "PULL_TIMEOUT", 100.0)
    assert containerd.wait_for_removal("", ["a"], stall_timeout=15) == {"a": "stopped"}


@pytest.mark.parametrize(
    ("there", "pulls", "told"),
    [
        ({}, 0, "nothing yet"),
        ({}, 1, "1 download"),
        ({"a": "stopped", "b": "running"}, 2, "2 downloads, 2 created, 1 running"),
    ],
)
def test_what_containerd_does_is_shown_without_zeros(monkeypatch, there, pulls, told):
    monkeypatch.setattr(containerd, "_active_pulls", lambda _address: ["layer-sha256:1 2.1 MB"] * pulls)
    monkeypatch.setattr(containerd, "container_states", lambda _address, _timeout=0.0: there)
    assert containerd.describe_progress(containerd.progress("")) == told


def test_a_pull_that_somebody_gave_up_is_not_waited_for(monkeypatch):
    clock = Clock(monkeypatch)
    # containerd lists it for a day.
    said = {
        "content": "REF SIZE AGE\nlayer-sha256:1 2.1 MB %d seconds\n",
        "snapshots": "KEY\nextract-1-a sha256:2 Active\n",
    }
    monkeypatch.setattr(
        containerd, "run_ctr", lambda _address, what, *_words, **_options: said[what].replace("%d", str(int(clock.now)))
    )
    monkeypatch.setattr(containerd, "container_states", lambda _address, _timeout=0.0: {})
    assert containerd.wait_for_removal("", ["a"], stall_timeout=15) == {}
    assert clock.now <= containerd.PULL_STALL_TIMEOUT + 2 * containerd.POLL_INTERVAL


def test_pulls_that_go_on_for_ever_are_waited_for_a_minute(monkeypatch):
    clock = Clock(monkeypatch)
    monkeypatch.setattr(containerd, "_active_pulls", lambda _address: [f"layer-sha256:1 {clock.now} MB"])
    monkeypatch.setattr(containerd, "container_states", lambda _address, _timeout=0.0: {})
    assert containerd.wait_for_removal("", ["a"], stall_timeout=15) == {}
    assert clock.now == containerd.PULL_TIMEOUT


def test_images_are_at_hand_if_all_are(monkeypatch):
    monkeypatch.setattr(containerd, "run_ctr", lambda *_words: "registry.example/a:1\nsha256:00\n")
    assert sampler.images_present(["registry.example/a:1"]) is True
    assert sampler.images_present(["registry.example/a:1", "registry.example/b:1"]) is False


@pytest.mark.parametrize("count", [1, 25, 1000])
def test_containers_are_removed_side_by_side(monkeypatch, count):
    """In turn where they are few: each start of ctr costs something."""
    deleted: dict[str, list[str]] = {"tasks": [], "containers": []}
    lock = threading.Lock()
    going_on, most = 0, 0
    enough = threading.Event()

    def ask(_address, what, _delete, *words, **_options):
        nonlocal going_on, most
        with lock:
            going_on += 1
            most = max(most, going_on)
            if most == min(containerd.PARALLEL_DELETES, -(-count // containerd.DELETE_BATCH_SIZE)):
                enough.set()
        assert enough.wait(60)
        with lock:
            going_on -= 1
            deleted[what] += [word for word in words if word != "--force"]

    monkeypatch.setattr(containerd, "run_ctr", ask)
    monkeypatch.setattr(containerd, "container_states", lambda _address, _timeout=0.0: {"others": "running"})
    ids = [f"no-such-{number}" for number in range(count)]
    assert containerd.remove("", ids) == set()
    assert most <= containerd.PARALLEL_DELETES
    assert sorted(deleted["tasks"]) == sorted(deleted["containers"]) == sorted(ids)


@pytest.mark.parametrize(("rounds", "left"), [(3, set()), (2, {"0"})])
def test_a_slow_host_may_take_several_rounds(monkeypatch, rounds, left):
    """Each ends one container, and has ctr give up."""
    there = {"0": "running", "1": "running", "2": "running", "others": "running"}

    def ask(_address, what, _delete, *words, **_options):
        if what == "tasks" and len(there) > 4 - rounds:
            del there[words[-1]]
            raise containerd.ContainerdError("containerd did not answer within 30 s")

    monkeypatch.setattr(containerd, "run_ctr", ask)
    monkeypatch.setattr(containerd, "container_states", lambda _address, _timeout=0.0: dict(there))
    assert containerd.remove("", ["0", "1", "2"]) == left


def test_a_busy_containerd_is_not_called_silent(monkeypatch):
    """It took more than 30 s for a list while 150 containers ended on a machine with too little CPU."""

    def ask(_address, *words, timeout=containerd.CTR_TIMEOUT, **_options):
        if timeout < 120:
            raise containerd.ContainerdError(f"containerd did not answer within {timeout:g} s")
        return "" if "list" not in words else "one" if "--quiet" in words else "TASK PID STATUS\none 7 RUNNING"

    monkeypatch.setattr(containerd, "run_ctr", ask)
    assert containerd.wait_for_removal("", ["one"], stall_timeout=0) == {"one": "running"}
    assert containerd.remove("", ["one"]) == {"one"}


def test_who_removes_hears_that_containerd_is_silent(monkeypatch):
    def refuse(*_words, **_options):
        raise containerd.ContainerdError("nobody listens")

    monkeypatch.setattr(containerd, "run_ctr", refuse)
    with pytest.raises(containerd.ContainerdError, match="nobody listens"):
        containerd.remove("", [str(number) for number in range(100)])


@pytest.mark.parametrize("step", [1, 10])
@pytest.mark.parametrize("stays", [{}, {"left": "running"}, {"left": "stopped"}])
def test_what_warren_still_removes_is_not_left(monkeypatch, step, stays):
    """In each step one of five containers ends. Then they are deleted, one in each step."""
    clock = Clock(monkeypatch)

    def look(_address, _timeout):
        done = clock.now // step
        ours = {str(number): "stopped" if number < done else "running" for number in range(5) if number >= done - 5}
        return ours | stays | {"others": "running"}

    monkeypatch.setattr(containerd, "_active_pulls", lambda _address: [])
    monkeypatch.setattr(containerd, "container_states", look)
    monkeypatch.setattr(
        containers, "running_by_container", lambda _address: {}
    )  # skip a scan of all processes on each poll
    assert containerd.wait_for_removal("", ["0"], stall_timeout=0) == {"0": "running"}
    assert containerd.wait_for_removal("", [*"01234", "left"], stall_timeout=15) == stays
    assert clock.now == 10 * step + (15 if stays else 0)


def test_a_container_that_restarts_for_ever_is_left(monkeypatch):
    clock = Clock(monkeypatch)
    states = ["running", "stopped"] * 10
    monkeypatch.setattr(containerd, "container_states", lambda _address, _timeout: {"a": states[int(clock.now)]})
    assert list(containerd.wait_for_removal("", ["a"], stall_timeout=15)) == ["a"]


@pytest.mark.parametrize(("ran", "until"), [("run", None), ("", 10.0)])
def test_a_watch_that_was_killed_says_so(tmp_path, monkeypatch, ran, until):
    settings = {"run_id": "run", "interval": 1.0, "images": ["a"], "image_at_hand": True}
    monkeypatch.setattr(resource_sampling, "load", lambda _path: ([], settings))
    monkeypatch.setattr(sampler, "stop", lambda _folder: ran)
    for name in ("logs.json", *sampler.FILES.values()):
        (tmp_path / name).write_text("{}")
    (tmp_path / "containers.csv").write_text("heading\n10.0,answers,,\n")
    assert sampler.collect(str(tmp_path), "run", (None, None))["containerd"]["until"] == until


@pytest.mark.parametrize(
    ("running", "sample_age", "last_event", "until"),
    [
        pytest.param(True, 1.0, "answers", None, id="healthy"),
        pytest.param(True, 100.0, "answers", 20.0, id="hung"),
        pytest.param(False, 1.0, "answers", 20.0, id="killed"),
        pytest.param(True, 100.0, "full", 15.0, id="hung-after-the-watch-ended"),
        pytest.param(False, 1.0, "full", 15.0, id="killed-after-the-watch-ended"),
    ],
)
def test_a_watch_ends_at_the_last_sample_unless_it_ended_before(
    tmp_path, monkeypatch, running, sample_age, last_event, until
):
    settings = {"run_id": "run", "interval": 1.0, "images": ["a"], "image_at_hand": True}
    monkeypatch.setattr(resource_sampling, "load", lambda _path: ([], settings))
    monkeypatch.setattr(sampler, "stop", lambda _folder: "run" if running else "")
    monkeypatch.setattr(sampler, "time", SimpleNamespace(time=lambda: 20.0 + sample_age))
    (tmp_path / "logs.json").write_text("{}")
    (tmp_path / "metrics.csv").write_text("heading\n")
    (tmp_path / "resources.csv").write_text(f"heading\n20.0,{resource_sampling.OWN},7,1,1000,1000,0.1,5,1\n")
    (tmp_path / "containers.csv").write_text(f"heading\n10.0,answers,,\n15.0,{last_event},,\n")
    assert sampler.collect(str(tmp_path), "run", (None, None))["containerd"]["until"] == until


@pytest.mark.skipif(not process_table.has_proc(), reason="needs Linux")
@pytest.mark.parametrize("ours", [True, False])
def test_a_shim_that_containerd_forgot_is_counted_and_killed(tmp_path, monkeypatch, ours):
    address, name = str(tmp_path / "sock"), f"forgotten-{os.getpid()}"
    monkeypatch.setattr(containerd, "POLL_INTERVAL", 0.01)
    monkeypatch.setattr(containerd, "socket_path", lambda: address)
    monkeypatch.setattr(containerd, "run_ctr", lambda *_words, **_options: "")
    program = tmp_path / "containerd-shim"
    program.symlink_to(shutil.which("sh"))
    words = [program, "-c", "sh -c 'echo; read x'; read x", "-namespace", "warren", "-id", name, "-address", address]
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as shim:
        shim.stdout.readline()
        found = clean({"ids": [name] if ours else [], "known": [], "orphans": True, "patience": 0}, check_mode=False)
        assert (found["running"], found["orphans"]) == ((1, {}) if ours else (0, {name: "running"}))
        assert (found["left"], found["orphans_left"]) == (0, 0)
        assert list(found["_running_at"]) == ([name] if ours else [])
        assert shim.stdout.read() == b""  # the container's process held it open, too


@pytest.mark.parametrize(
    ("usage", "options"),
    [
        ("   --all-metadata  Pull metadata for all platforms", ()),  # ctr 1.6
        ("   --skip-metadata  Skips metadata for unused platforms", ("--local", "--skip-metadata")),  # ctr 2.2
    ],
)
def test_a_pull_fetches_only_the_platform_of_the_host(monkeypatch, usage, options):
    calls = []
    monkeypatch.setattr(containerd, "run_ctr", lambda _address, *words, **_options: calls.append(words) or usage)
    containerd.pull("", "registry.k8s.io/pause:3.9", 10)
    assert calls[-1] == ("images", "pull", *options, "registry.k8s.io/pause:3.9")


@pytest.mark.parametrize(
    ("failing", "later_status", "message"),
    [
        ({"images remove"}, "RUNNING", None),
        ({"tasks delete", "containers delete"}, "RUNNING", None),
        ({"run --detach", "containers list"}, "RUNNING", "run"),
        (set(), "STOPPED", "its container ended within 1 s"),
    ],
)
def test_a_trial_passes_if_its_container_keeps_running(monkeypatch, failing, later_status, message):
    clock = Clock(monkeypatch)

    def ask(_address, *words, **_options):
        if " ".join(words[:2]) in failing:
            raise containerd.ContainerdError(words[0])
        tasks = f"TASK PID STATUS\n{containerd.TRIAL_ID} 7 {later_status if clock.now else 'RUNNING'}"
        return tasks if words[:2] == ("tasks", "list") else ""

    monkeypatch.setattr(containerd, "run_ctr", ask)
    result = containers_call.run({"runs_dir": None, "doing": False, "_try": "image", "patience": 1}, False)
    assert (result.get("msg"), result.get("_ended", False)) == (message, later_status == "STOPPED")


@pytest.mark.parametrize(("overdue", "seconds"), [([], 18), (["killed"], 3)])
def test_a_container_that_has_had_its_time_is_not_waited_for(monkeypatch, overdue, seconds):
    clock = Clock(monkeypatch)
    monkeypatch.setattr(containerd, "_await_pulls", lambda _address, _ids: None)
    monkeypatch.setattr(
        containerd,
        "states_with_orphans",
        lambda _address: {"killed": "stopped"} | ({"a": "running"} if clock.now < 3 else {}),
    )
    assert containerd.wait_for_removal("", ["a", "killed"], 15, overdue) == {"killed": "stopped"}
    assert clock.now == seconds
