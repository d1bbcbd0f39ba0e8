# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's commands find their files in a folder that has only the README's install and what `init` writes."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.calls import init
from ansible_collections.warren.load.tests.support.documented import COLLECTION, DOCS, README, REPOSITORY, code_lines

INSTALLS = [REPOSITORY / "README.md#install-outside-the-checkout", COLLECTION / "README.md#install"]
PAGES = [README, COLLECTION / "README.md", *DOCS.glob("*.md"), *COLLECTION.glob("roles/*/README.md")]
PATH = re.compile(r"[\w.-]+(/[\w.-]+)+|[\w-]+\.(yml|py|txt|cfg)")
# Placeholders, what the reader or a run writes, and the names of platforms and images.
NOT_FROM_INIT = re.compile(r"(bin|old|new|results|inventories/(ours|lab)|playbooks/NAME|linux|registry\.k8s\.io)(/.*)?")
# The text before each of these says that it needs a checkout.
IN_A_CHECKOUT = {
    ("README.md", "make"),
    ("README.md", "collections/ansible_collections/warren/load"),
    ("guide-ci.md", "make"),
}


def needs(line):
    """The relative paths that a command needs."""
    words = [word.rpartition("=")[2] for word in shlex.split(line.removesuffix("\\"))]
    paths = {word for word in words if PATH.fullmatch(word) and not NOT_FROM_INIT.fullmatch(word)}
    if words[0] == "make" and "-C" not in words:
        paths.add("make")
    if "-m" in words and "PYTHONPATH=" in line:
        module = words[words.index("-m") + 1].replace(".", "/")
        paths.add(f"{words[0].rpartition(':')[2]}/{module}.py")
    return paths


def inline_commands(page):
    return re.findall(r"`([^`\n]*ansible-playbook [^`\n]+)`", page.read_text(encoding="utf-8"))


def commented_commands(file):
    return re.findall(r"#.*?((?:\S*/)?ansible-(?:playbook|inventory) .*)", file.read_text(encoding="utf-8"))


@pytest.mark.parametrize("install", INSTALLS, ids=["repository", "collection"])
def test_every_path_of_a_command_exists_after_init(install, tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path / "home"))
    installed = Path.home() / ".ansible/collections/ansible_collections/warren/load"
    installed.parent.mkdir(parents=True)
    installed.symlink_to(COLLECTION)
    project = tmp_path / "project"
    project.mkdir()
    for venv in re.findall(r"-m venv (\S+)", "\n".join(code_lines(install))):
        (project / venv / "bin").mkdir(parents=True)
        for program in ("activate", "ansible-playbook"):
            (project / venv / "bin" / program).touch()
    written = init.write_project(project)["written"]

    lines = [(page.name, line) for page in PAGES for line in (*code_lines(page), *inline_commands(page))]
    lines += [(name, line) for name in written for line in commented_commands(project / name)]
    needed = {(name, path) for name, line in lines for path in needs(line)}
    assert {("hosts.md", "inventories/netns"), ("examples/restart.yml", ".venv/bin/ansible-playbook")} <= needed
    assert {(name, path) for name, path in needed if not (project / Path(path).expanduser()).exists()} == IN_A_CHECKOUT
