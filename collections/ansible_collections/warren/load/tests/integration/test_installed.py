# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A new user's way: the README's install commands, an empty folder, and no ansible.cfg."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import time
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.state import lock
from ansible_collections.warren.load.tests.support.documented import (
    COLLECTION,
    DOCS,
    README,
    REPOSITORY,
    adapted,
    command,
)
from ansible_collections.warren.load.tests.support.plays import LITTLE

SOURCE = str(COLLECTION.relative_to(REPOSITORY))
URL = "https://example.com/warren-load.git"
LOAD = ["ansible-playbook", "warren.load.load_small"]


def run(argv, cwd, home, rc=0, **settings):
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "XDG_"))}
    done = subprocess.run(
        argv,
        cwd=cwd,
        env=environment | {"HOME": str(home), "XDG_STATE_HOME": str(home / "state"), **settings},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
        timeout=300,
    )
    assert done.returncode == rc, done.stdout
    assert "Traceback" not in done.stdout
    return done.stdout


def stats(output):
    return json.loads(output.partition("RUN: ")[2])["warren_load"]


def errors(report):
    return [error.get("message") for error in ET.parse(report).getroot().iter("error")]


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    """A home folder with the collection installed from a tarball."""
    home = tmp_path_factory.mktemp("home")
    run(adapted(command(README, "collection build"), {SOURCE: COLLECTION}), home, home)
    run(command(README, "collection install", ".tar.gz"), home, home)
    return home


def test_install_from_git_and_init(tmp_path):
    origin, project = tmp_path / "origin", tmp_path / "my project"
    shutil.copytree(COLLECTION, origin / SOURCE, symlinks=True, ignore=shutil.ignore_patterns("tests", "__pycache__"))
    project.mkdir()
    for git in ("init", "add .", "-c user.name=test -c user.email=test@example.com commit -m test"):
        run(["git", *git.split()], origin, tmp_path)
    install = command(COLLECTION / "README.md", "collection install", "git+")
    run(adapted(install, {URL: origin.as_uri()}), project, tmp_path)

    assert "inventories/lima/: " in run(command(README, "warren.load.init"), project, tmp_path)
    plan = run([*command(README, "ansible-playbook load-small.yml"), "--check"], project, tmp_path)
    assert "50 services x 3" in plan
    assert "WARNING" not in plan
    assert "TASK [" not in plan


def test_the_load_playbooks_are_at_the_root_of_the_checkout(tmp_path):
    for playbook in (REPOSITORY / "playbooks").glob("load-*.yml"):
        assert (REPOSITORY / playbook.name).samefile(playbook)
    assert "200 services x 3" in run(["ansible-playbook", "load-medium.yml", "--check"], REPOSITORY, tmp_path)


def test_a_missing_inventory_is_refused_and_reported(home, tmp_path):
    (tmp_path / "results").mkdir()
    (tmp_path / "results/junit.xml").write_text("<testsuites/>")
    argv = adapted(command(DOCS / "guide-developers.md", "load-small"), {"playbooks/load-small.yml": LOAD[1]})
    output = run(argv, tmp_path, home, rc=2, ANSIBLE_SHOW_CUSTOM_STATS="1")
    (error,) = errors(tmp_path / "results/junit.xml")
    assert error.startswith(f"Inventory {tmp_path}/inventories/lima does not exist")
    assert stats(output) == {"verdict": "error", "green": False, "run_id": "", "results": ""}


@pytest.mark.long
def test_a_locked_cluster_is_reported(home, sandbox):
    held = lock.new_lock("sandbox", "20261123-120102-4f1a", 600, time.time(), os.getpid())
    lock.acquire(f"{sandbox.state}/sandbox/locks/sandbox.json", held, time.time())
    output = run(adapted(LOAD, **sandbox.variables), sandbox.folder, home, rc=2, ANSIBLE_SHOW_CUSTOM_STATS="1")
    (error,) = errors(sandbox.results / "junit.xml")
    assert error.startswith("Cluster sandbox is in use by ")
    assert stats(output)["verdict"] == "error"


@pytest.mark.long
@pytest.mark.parametrize(
    ("arguments", "settings", "reason"),
    [
        ("-e services=0", {}, "warren_load_services is '0'"),
        ("--tags nothing", {}, "--tags nothing skips the tasks"),
        ("-e warren_load_endpoint=127.0.0.1:1", {}, "No manager can be reached"),
        ("", {"ANSIBLE_INVENTORY": "typo"}, "typo does not exist"),
        ("-i localhost, -i typo", {}, "typo does not exist"),
        ("-i typo", {"ANSIBLE_CONFIG": str(REPOSITORY / "ansible.cfg")}, "typo does not exist"),
    ],
)
def test_other_refusals_are_reported(home, tmp_path, arguments, settings, reason):
    argv = adapted([*LOAD, *arguments.split()], warren_load_results_dir=tmp_path)
    output = run(argv, tmp_path, home, rc=2, ANSIBLE_SHOW_CUSTOM_STATS="1", **settings)
    (error,) = errors(tmp_path / "junit.xml")
    assert reason in error
    assert re.search(r"verdict\W+error", output.partition("RUN: ")[2])


@pytest.mark.long
def test_the_role_load_refuses_to_run_by_itself(home, tmp_path):
    (tmp_path / "site.yml").write_text("- {hosts: localhost, gather_facts: false, roles: [warren.load.load]}")
    assert "import the playbook warren.load.load" in run(["ansible-playbook", "site.yml"], tmp_path, home, rc=2)


@pytest.mark.long
def test_every_playbook_refuses_a_missing_inventory(home, tmp_path):
    for playbook in (REPOSITORY / "playbooks").glob("*.yml"):
        binaries = ["-ebase_binary=/bin/true", "-enew_binary=/bin/false"] if playbook.name == "ab.yml" else []
        argv = ["ansible-playbook", "-i", "typo", playbook, *binaries]
        assert "typo does not exist" in run(argv, tmp_path, home, rc=2)
    assert "--limit matches nothing" in run([*LOAD, "-i", "typo", "--limit", "managers"], tmp_path, home, rc=4)


@pytest.mark.long
def test_a_finished_run_replaces_the_pending_report_and_stats(home, sandbox):
    del sandbox.variables["warren_load_latency_seconds"]  # LITTLE sets calls and rate
    argv = adapted(LOAD, **LITTLE | sandbox.variables)
    published = stats(run(argv, sandbox.folder, home, ANSIBLE_SHOW_CUSTOM_STATS="1"))
    assert (published["verdict"], published["green"]) == ("pass", True)
    assert (sandbox.results / "junit.xml").read_text() == Path(published["results"], "junit.xml").read_text()
    assert errors(sandbox.results / "junit.xml") == []


NOISY = """
- hosts: all
  gather_facts: false
  tasks:
    - {name: Skipped, ansible.builtin.ping: {}, when: false}
    - {name: Skipped items, ansible.builtin.ping: {}, when: false, loop: [1, 2]}
    - {name: Discover Python, ansible.builtin.ping: {}}
    - {name: Show data, ansible.builtin.debug: {msg: {a: [1]}}}
"""


def test_the_callback_alone_gives_the_output_of_the_checkout(home, tmp_path):
    (tmp_path / "noisy.yml").write_text(NOISY)
    argv = ["ansible-playbook", "noisy.yml", "-i", "node,", "-c", "local", "--check"]
    alone = run(argv, tmp_path, home, ANSIBLE_STDOUT_CALLBACK="warren.load.quiet")
    checkout = run(argv, tmp_path, home, ANSIBLE_CONFIG=str(REPOSITORY / "ansible.cfg"))
    slow = re.compile(r"(?m)^\d+ s .*\n")
    assert slow.sub("", alone) == slow.sub("", checkout)
    assert "skipping" not in alone
