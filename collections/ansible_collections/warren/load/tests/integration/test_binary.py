# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Programs that warren_load_binary names: refused before anything is started, and brought to hosts once."""

from __future__ import annotations

import hashlib
import json
import os
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from .conftest import Sandbox
from .test_host_keys import Hosts, needs_ssh, start_sshd

__all__ = ["start_sshd"]  # the fixture

TLS_WORLD = """#!/bin/sh
case "$*" in
--help) echo "  cluster  x"; echo "  init     x";;
*init*) echo "  --data-dir x";;
--version) echo "warren version dev";;
*) touch "$0.started"; exit 1;;
esac
"""
OTHER = 62 if os.uname().machine in ("aarch64", "arm64") else 183  # of ELF headers


@pytest.fixture
def program(tmp_path: Path) -> Path:
    """A stand-in that says what a Warren of v1.1 or later says, and remembers if it was asked to do more."""
    path = tmp_path / "warren"
    path.write_text(TLS_WORLD)
    path.chmod(0o755)
    return path


def test_what_is_no_warren_for_this_host_is_refused(sandbox: Sandbox, program: Path) -> None:
    """One play tries every program, since the start of a play costs more than what it refuses."""
    tries = []
    refused = {
        f"but warren_load_binary_sha256 expects sha256:{'0' * 64}: the file is not": program.read_bytes(),
        "warren_load_binary has no program for ": b"\x7fELF\x02\x01" + bytes(12) + bytes((OTHER, 0)) + bytes(44),
        "is not a Warren program that runs on this host: check the output of ": b"#!/bin/sh\nexit 1\n",
    }
    for number, content in enumerate(refused.values()):
        path = program.with_name(f"program-{number}")
        path.write_bytes(content)
        path.chmod(0o755)
        settings = {"warren_load_binary": str(path)} | ({} if number else {"warren_load_binary_sha256": "0" * 64})
        role = {"ansible.builtin.include_role": {"name": "warren.load.binary"}}
        through = {"ansible.builtin.fail": {"msg": "it was let through"}}
        told = {"ansible.builtin.debug": {"msg": "refused: {{ ansible_failed_result.msg }}"}}
        tries.append({"vars": settings, "block": [role, through], "rescue": [told]})
    play = {"hosts": "localhost", "gather_facts": False, "tasks": tries}
    (sandbox.folder / "refused.yml").write_text(json.dumps([play]))
    run = sandbox.play(str(sandbox.folder / "refused"))
    assert run.rc == 0
    said = " ".join(run.stdout.split()).split("refused: ")[1:]
    assert len(said) == len(refused)
    for sentence, text in zip(refused, said, strict=True):
        assert sentence in text
    assert not list(sandbox.folder.glob("*.started"))


def test_refused_before_anything_is_started(sandbox: Sandbox, program: Path) -> None:
    run = sandbox.play("cluster-up", warren_load_binary=str(program), warren_load_managers=3)
    assert run.rc == 2
    assert (
        "A cluster of 3 managers cannot be started, because a failed join can cost the first manager its quorum: "
        "set warren_load_managers=1." in " ".join(run.stdout.split())
    )
    assert "Traceback" not in run.stdout
    assert sandbox.processes() == {}
    assert not program.with_name("warren.started").exists()


@pytest.mark.long
@needs_ssh
def test_a_host_gets_it_once_and_one_that_lets_nobody_in_is_named(
    start_sshd: Callable[[], int], tmp_path: Path, program: Path
) -> None:
    port = start_sshd()
    hosts = Hosts(tmp_path, {"manager-1": ("managers", port), "worker-1": ("workers", 1)})
    (tmp_path / "binary.yml").write_text("""
- hosts: all
  gather_facts: false
  tasks:
    - ansible.builtin.import_role: {name: warren.load.binary}
""")
    digest = hashlib.sha256(program.read_bytes()).hexdigest()
    words = ("ansible-playbook", str(tmp_path / "binary.yml"), "-e", f"warren_load_binary={program}")
    # Hosts may share a folder, so each has one of its own there.
    kept = tmp_path / f"my state/127.0.0.1-{port}/programs/warren-{digest[:12]}"
    for changed in (1, 0):
        done = hosts.run(*words)
        assert done.returncode == 2
        assert f"manager-1                  : ok=4    changed={changed}" in done.stdout
        assert "worker-1: the host cannot be reached (" in done.stdout
        assert "unreachable=1" not in done.stdout
        assert kept.read_bytes() == program.read_bytes()
    header, sentence = b"\xcf\xfa\xed\xfe", "was built for macOS, and this host is Linux: run `make build-linux-"
    if sys.platform == "darwin":
        header, sentence = b"MZ", "was built for Windows, and this host is macOS: run `GOOS=darwin "
    foreign = program.with_name("foreign")
    foreign.write_bytes(header + bytes(64))
    assert sentence in " ".join(hosts.run(*words[:-1], f"warren_load_binary={foreign}").stdout.split())
    assert list(kept.parent.glob("warren-*")) == [kept]
    kept.write_bytes(b"torn")
    assert "manager-1                  : ok=4    changed=1" in hosts.run(*words).stdout
    assert kept.read_bytes() == program.read_bytes()
