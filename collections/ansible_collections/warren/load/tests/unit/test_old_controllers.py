# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A controller that is too old gets one sentence, and every file asks for the same versions."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins import OLDEST_PYTHON
from ansible_collections.warren.load.tests.support.documented import REPOSITORY

COLLECTION = Path(__file__).resolve().parents[2]
REFUSAL = (
    f"warren.load needs Python 99.0 or later on the controller, but Ansible runs on Python 3.{sys.version_info.minor}: "
    "install 'ansible-core>=2.22' with Python 99.0."
)


def ansible(folder: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Run Ansible with a copy of the collection that asks for Python 99.0."""
    installed = folder / "collections/ansible_collections/warren/load"
    (installed / "plugins").mkdir(parents=True)
    for source in (COLLECTION / "meta", COLLECTION / "playbooks", COLLECTION / "roles", *COLLECTION.glob("plugins/*/")):
        if source.name != "__pycache__":
            (installed / source.relative_to(COLLECTION)).symlink_to(source)
    guard = (COLLECTION / "plugins/__init__.py").read_text(encoding="utf-8")
    guard = guard.replace(str(OLDEST_PYTHON), "(99, 0)")
    (installed / "plugins/__init__.py").write_text(guard, encoding="utf-8")
    (folder / "work").mkdir()
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    return subprocess.run(
        [sys.executable, "-m", "ansible", *arguments],
        cwd=folder / "work",
        env=environment | {"ANSIBLE_COLLECTIONS_PATH": str(folder / "collections")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )


@pytest.mark.slow
def test_a_playbook_ends_with_one_sentence_before_its_first_task(tmp_path):
    done = ansible(tmp_path, "playbook", "-i", "localhost,", "warren.load.init")
    assert (done.returncode, done.stdout, done.stderr) == (1, "", f"ERROR: {REFUSAL}\n")
    assert not any((tmp_path / "work").iterdir())


@pytest.mark.slow
def test_a_lookup_in_a_users_task_says_so_without_a_crash(tmp_path):
    task = {"ansible.builtin.debug": {"msg": "{{ lookup('warren.load.cluster') }}"}}
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": [task]}]))
    done = ansible(tmp_path, "playbook", "../play.yml")
    assert done.returncode == 2
    assert REFUSAL in done.stderr
    assert "Traceback" not in done.stdout + done.stderr


@pytest.mark.slow
def test_ansible_doc_still_lists_other_collections(tmp_path):
    done = ansible(tmp_path, "doc", "--list", "--type=inventory")
    assert REFUSAL in done.stderr
    assert "ansible.builtin.yaml" in done.stdout


def stated(pattern: str, *globs: str) -> set[str]:
    files = [file for glob in globs for file in REPOSITORY.glob(glob)]
    found = [re.findall(pattern, file.read_text(encoding="utf-8")) for file in files]
    assert all(found)
    return {version for versions in found for version in versions}


def test_all_files_ask_for_the_same_versions():
    collection = COLLECTION.relative_to(REPOSITORY)
    python = ".".join(map(str, OLDEST_PYTHON))
    assert stated(r".+", ".python-version") == {python}
    assert stated(r'python-version: "(.*?)"', ".github/actions/*/action.yml", "docs/workflows/release.yml") == {python}

    core = stated(r'requires_ansible: ">=(.*)\.0"', f"{collection}/meta/runtime.yml")
    in_collection = (f"{collection}/README.md", f"{collection}/plugins/__init__.py")
    files = ("requirements.txt", "execution-environment.yml", "README.md", *in_collection)
    assert stated(r"ansible-core>=([\d.]+)", *files) == core
    assert stated(r'min_ansible_version: "(.*)"', f"{collection}/roles/*/meta/main.yml") == core
