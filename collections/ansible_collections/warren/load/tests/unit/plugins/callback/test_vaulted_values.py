# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible masks vaulted values in what callbacks get and print."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from ansible_collections.warren.load.plugins.plugin_utils.paths import COLLECTION

ROW = {
    "id": "failed-creations",
    "sentence": "No creation fails.",
    "source": "a test",
    "statistic": "count",
    "path": "create.failed",
    "unit": "creations",
    "direction": "below",
    "limits": {"target": 1},
    "timed": False,
}


@pytest.mark.slow
@pytest.mark.parametrize("stdout", ["warren.load.quiet", "default"])
def test_vaulted_words_change_neither_a_path_nor_the_verdict(tmp_path, stdout):
    results = tmp_path / "deploy" / "results"
    report = {"results_dir": "{{ folder }}", "run": {"id": "run-1"}, "judgement": "{{ judged }}"}
    tasks = [
        {"warren.load.judge": {"objectives": [ROW], "measurements": {"create": {"failed": 0}}}, "register": "judged"},
        {"warren.load.report": report, "register": "report"},
        {"ansible.builtin.debug": {"msg": "warren.load verdict: {{ report.verdict }}"}},
    ]
    variables = {"folder": str(results), "ansible_python_interpreter": sys.executable}
    play = {"hosts": "localhost", "gather_facts": False, "vars": variables, "vars_files": ["vault.yml"], "tasks": tasks}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    (tmp_path / "key").write_text("made-up")
    words = "{a: deploy, b: results, c: pass, d: load, e: creation, f: 1}"
    (tmp_path / "vault.yml").write_bytes(VaultLib([("default", VaultSecret(b"made-up"))]).encrypt(words))
    settings = {"STDOUT_CALLBACK": stdout, "CALLBACKS_ENABLED": "warren.load.junit", "VAULT_PASSWORD_FILE": "key"}
    settings["COLLECTIONS_PATH"] = str(Path(COLLECTION).parents[2])
    done = subprocess.run(
        [sys.executable, "-m", "ansible", "playbook", "play.yml"],
        cwd=tmp_path,
        env=os.environ | {f"ANSIBLE_{name}": value for name, value in settings.items()},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=200,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert "warren.load verdict: pass" in done.stdout
    assert list(tmp_path.rglob("junit.xml")) == [results / "run-1" / "junit.xml"]
    cases = ET.parse(results / "run-1" / "junit.xml").iter("testcase")
    (objective,) = (case for case in cases if case.get("classname").endswith("objectives"))
    assert objective.get("name") == "failed-creations: No creation fails."
    assert [child.tag for child in objective] == ["system-out"]
