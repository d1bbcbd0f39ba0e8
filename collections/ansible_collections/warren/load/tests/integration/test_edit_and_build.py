# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A developer rebuilds Warren and tests it: in the sandbox with real workers, and on a cluster that keeps running."""

from __future__ import annotations

import json
import os
import shlex
import shutil
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.support import container_worlds, netns
from ansible_collections.warren.load.tests.support.ssh_hosts import made

WARREN = os.environ.get("WARREN_BINARY", "")
LITTLE = {"services": 2, "replicas": 1, "warren_load_latency_calls": 20, "warren_load_probe_services": 0}
COUNTS = str(Path(__file__).with_name("counts.yml"))
needs_containers = pytest.mark.skipif(
    not (netns.usable() and container_worlds.usable()), reason="needs root, network namespaces and containerd"
)


def results(folder):
    return json.loads((folder / "results/latest/results.json").read_text())


def rebuild(path):
    """Replace the file by another build, as `go build` does."""
    content = path.read_bytes()
    path.unlink()
    path.write_bytes(content + b"\n")
    path.chmod(0o755)


@needs_containers
@pytest.mark.long
def test_one_setting_gives_the_sandbox_real_workers(sandbox):
    settings = LITTLE | {
        "warren_load_binary": WARREN or str(container_worlds.write_program(sandbox.folder / "warren", defects=())),
        "warren_load_worker_kind": "real",
        "warren_load_netns_directory": str(sandbox.folder / "hosts"),
        "warren_load_objectives_file": COUNTS,
    }
    with netns.alone():
        assert sandbox.play_unattended("load-small", **settings).returncode == 0
    measured = results(sandbox.folder)["measurements"]
    assert (measured["containers"]["running"], measured["containers"]["hosts"]) == (2, ["worker-1", "worker-2"])
    assert len(measured["resources"]["workers"]) == 2
    assert not (sandbox.folder / "hosts").exists()
    assert not sandbox.processes()
    assert not list(sandbox.state.rglob("*.tar"))


@pytest.mark.long
def test_a_rebuild_is_refused_until_it_replaces_the_cluster_on_ssh_hosts(tmp_path):
    hosts = {"manager-1": "managers"} | ({"worker-1": "workers"} if WARREN and container_worlds.usable() else {})
    with made(tmp_path, hosts) as there:
        program = Path(shutil.copy(WARREN, tmp_path / "warren")) if WARREN else there.program("--clock-factor", "10")
        settings = {"warren_load_binary": str(program), "warren_load_workers": 2 - len(hosts)}
        if "worker-1" in hosts:
            container_worlds.start_containerd(there, "worker-1")
            settings["warren_load_image_archive"] = str(container_worlds.write_image(tmp_path / "image.tar"))
        load = settings | LITTLE | {"warren_load_latency_seconds": 1, "warren_load_objectives_file": COUNTS}

        def pids():
            return [there.run(name, "pgrep -f 'cluster ini[t]|worker star[t]'") for name in hosts]

        there.play("cluster-up", **settings)
        before = pids()
        there.play("cluster-up", **settings)
        rebuild(program)
        assert "-e wipe=true" in there.play("cluster-up", 2, **settings)
        said = there.play("load-small", 2, **load)
        assert all(name in said for name in hosts)
        assert pids() == before

        (offered,) = (line for line in said.splitlines() if line.endswith("-e wipe=true"))
        assert (
            there.ansible("ansible-playbook", *shlex.split(offered.partition("ansible-playbook ")[2])).returncode == 0
        )
        tested = results(tmp_path)["environment"]["program"]
        assert (len(tested["builds"]), tested["unchecked_nodes"]) == (1, 0)
        assert all(new and new != old for new, old in zip(pids(), before, strict=True))
        assert "wipe" not in there.play("cluster-up", **settings)
