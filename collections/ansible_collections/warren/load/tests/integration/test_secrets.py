# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a playbook shows and reports while it runs holds no secret, whichever host, fact or task has it."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.support.secret_forms import FORMS, SECRET

REPOSITORY = Path(__file__).parents[6]
PLAYBOOK = [
    {
        "hosts": "all",
        "gather_facts": False,
        "tasks": [
            {"ansible.builtin.set_fact": {"made_token": "tok-fact-0123456789"}},
            {
                "name": "A log-in is refused with {{ api_token }}",
                "ansible.builtin.fail": {
                    "msg": "{{ api_token }} {{ hostvars['node-2'].api_token | b64encode }} {{ made_token }} "
                    "{{ task_token }} \u001b[2J{{ texts | join('\n\n') }}"
                },
                "vars": {"task_token": "tok-task-0123456789"},
            },
        ],
    }
]


@pytest.mark.parametrize("verbose", [[], ["-v"]], ids=["quiet", "verbose"])
def test_nothing_secret_is_shown_or_reported(tmp_path: Path, verbose: list[str]) -> None:
    hosts = {
        f"node-{number}": {
            "api_token": f"tok-of-{number}-0123456789",
            "ansible_connection": "local",
            "ansible_python_interpreter": sys.executable,
        }
        for number in (1, 2)
    }
    (tmp_path / "hosts.json").write_text(json.dumps({"all": {"hosts": hosts}}))
    (tmp_path / "play.json").write_text(json.dumps(PLAYBOOK))
    (tmp_path / "texts.json").write_text(json.dumps({"texts": list(FORMS)}))
    inventory, texts = tmp_path / "hosts.json", tmp_path / "texts.json"
    done = subprocess.run(
        [
            *(str(Path(sys.executable).with_name("ansible-playbook")), "-i", str(inventory), "-e", f"@{texts}"),
            *(*verbose, str(tmp_path / "play.json")),
        ],
        cwd=REPOSITORY,
        env={
            **os.environ,
            "WARREN_LOAD_JUNIT_PATH": str(tmp_path / "junit.xml"),
            "ANSIBLE_LOG_PATH": str(tmp_path / "log"),
        },
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 2, done.stderr
    outputs = {
        "screen": done.stdout,
        "errors": done.stderr,
        "log": (tmp_path / "log").read_text(),
        "junit.xml": (tmp_path / "junit.xml").read_text(),
    }
    left = [
        f"{name}: {value}"
        for name, text in outputs.items()
        for value in (SECRET, "0123456789", "\x1b[2J")
        if value in text
    ]
    print(f"{len(FORMS)} forms, {len(outputs)} outputs: {len(left)} survive")
    assert left == []
    assert "A log-in is refused with (removed)" in done.stdout
    assert "A log-in is refused with (removed)" in outputs["junit.xml"]


@pytest.mark.parametrize("setting", ["services_file", "scenario_file"])
def test_the_values_of_services_are_known_from_the_start(tmp_path: Path, setting: str) -> None:
    (tmp_path / "services_file").write_text("- {env: {SALT: MadeUp1salt}, command: [mysql, -pMadeUp2word]}")
    (tmp_path / "scenario_file").write_text("{settings: {services_file: services_file}, steps: [{phase: create}]}")
    tasks = [
        {"warren.load._call": {"call": "_evaluate"}, "register": "_load_evaluated", "no_log": True},
        {"ansible.builtin.fail": {"msg": "{{ ['MadeUp', '1salt and MadeUp', '2word'] | join }} are refused"}},
    ]
    (tmp_path / "play.json").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    program = str(Path(sys.executable).with_name("ansible-playbook"))
    done = subprocess.run(
        [program, "-e", f"{setting}={tmp_path / setting}", str(tmp_path / "play.json")],
        cwd=REPOSITORY,
        env={**os.environ, "WARREN_LOAD_JUNIT_PATH": str(tmp_path / "junit.xml")},
        capture_output=True,
        text=True,
        check=False,
    )
    for output in (done.stdout, (tmp_path / "junit.xml").read_text()):
        assert "(removed) and (removed) are refused" in output
