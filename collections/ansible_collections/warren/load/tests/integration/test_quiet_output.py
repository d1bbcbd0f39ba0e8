# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a person sees beside progress and banner: changes, failures once, and a sign of life for slow tasks."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pexpect
import pytest

ROOT = Path(__file__).resolve().parents[6]

PLAYBOOK = """
- name: Output
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Fast
      ansible.builtin.set_fact: {fast: true}
      timeout: 60  # which wants the alarm for itself
    - name: Not run
      ansible.builtin.command: sleep 9
      when: false
    - name: Slow
      ansible.builtin.command: sleep 11
    - name: Break
      block:
        - name: First
          ansible.builtin.fail: {msg: the same sentence}
          retries: 3
          delay: 0
      rescue:
        - name: Again
          ansible.builtin.fail: {msg: the same sentence}
"""

DELEGATED = """
- name: Hosts
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Two more
      ansible.builtin.add_host: {name: "{{ item }}", ansible_connection: local}
      loop: [node-1, node-2]
- name: Output
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Elsewhere
      ansible.builtin.command: "true"
      delegate_to: node-1
    - name: On each
      ansible.builtin.command: "true"
      loop: [node-1, node-2]
      delegate_to: "{{ item }}"
    - name: Here
      ansible.builtin.command: "true"
      delegate_to: "{{ inventory_hostname }}"
    - name: Broken
      ansible.builtin.command: "{{ item.run }}"
      loop: [{host: node-1, run: "true"}, {host: node-2, run: "false"}]
      loop_control: {label: "{{ item.host }}"}
      delegate_to: "{{ item.host }}"
"""


MANY = """
- name: Hosts
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Add
      ansible.builtin.add_host: {name: "node-{{ item }}", groups: [nodes], number: "{{ item }}"}
      loop: "{{ range(1, 13) | list }}"
      changed_when: false
- name: Output
  hosts: nodes
  gather_facts: false
  tasks:
    - name: Change
      ansible.builtin.set_fact: {changed_it: true}
      changed_when: true
    - name: Break
      ansible.builtin.fail:
        msg: >-
          {{ 'The disk is full.' if number | int == 10 else inventory_hostname ~ ' has no route to 10.0.0.' ~ number }}
      when: number | int <= 10
"""

# A step whose engine is the test.
STEP = """
import json, os, pathlib
from ansible_collections.warren.load.plugins.plugin_utils.actions.progress import ProgressAction

class ActionModule(ProgressAction):
    phase = "latency"

    def _execute_module(self, _module, arguments, **_more):
        folder = pathlib.Path(arguments["work_dir"])
        (folder / "status.json").write_text(json.dumps({"done": 1, "total": 2, "text": "1 of 2 calls"}))
        return {"results_file": str(folder / "result"), "pid": os.getpid()}
"""

ENDED = """
import atexit, signal, sys
sys.path[:0] = ["collections"]
from ansible_collections.warren.load.plugins.callback import quiet
shown = quiet.CallbackModule()
signal.setitimer(signal.ITIMER_REAL, 60)  # as a task does that has just begun
atexit._run_exitfuncs()
print(signal.getitimer(signal.ITIMER_REAL)[0])
"""


def test_no_alarm_rings_when_python_ends() -> None:
    """It would kill ansible-playbook, whose exit code would no longer be that of the run."""
    done = subprocess.run([sys.executable, "-c", ENDED], cwd=ROOT, capture_output=True, text=True, check=True)
    assert done.stdout == "0.0\n"


def output(playbook: Path, text: str, recap: bool = False) -> list[str]:
    """What is shown of a playbook that fails."""
    playbook.write_text(text, encoding="utf-8")
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    done = subprocess.run(
        ["ansible-playbook", str(playbook)], cwd=ROOT, env=environment, capture_output=True, text=True, check=False
    )
    assert done.returncode == 2
    return (done.stdout if recap else done.stdout.split("PLAY RECAP")[0]).strip().splitlines()


def test_a_delegated_task_says_where_it_ran(tmp_path: Path) -> None:
    lines = [line for line in output(tmp_path / "play.yml", DELEGATED) if re.match(r"changed|FAILED|failed", line)]
    assert "{{" not in str(lines)
    assert lines[:4] == [
        "changed   localhost: Two more",
        "changed   localhost -> node-1: Elsewhere",
        "changed   localhost: On each",
        "changed   localhost: Here",
    ]
    assert "localhost -> node-2" in lines[4]
    assert "node-1" not in lines[4]


@pytest.mark.parametrize("ending", ["result", pytest.param("ctrl-c", marks=pytest.mark.long)])
def test_a_step_has_one_line_on_a_terminal(tmp_path: Path, ending: str) -> None:
    (tmp_path / "action_plugins").mkdir()
    (tmp_path / "action_plugins/step.py").write_text(STEP, encoding="utf-8")
    play, log = tmp_path / "play.yml", tmp_path / "log"
    play.write_text(f"- {{hosts: localhost, gather_facts: false, tasks: [step: {{work_dir: {tmp_path}}}]}}")
    environment = {name: value for name, value in os.environ.items() if not re.match("ANSIBLE_|CI$|NO_COLOR", name)}
    utf8 = "en_US.UTF-8" if sys.platform == "darwin" else "C.UTF-8"
    environment |= {"TERM": "xterm", "LC_ALL": utf8, "ANSIBLE_LOG_PATH": str(log)}
    with pexpect.spawn(
        "ansible-playbook", [str(play)], cwd=ROOT, env=environment, encoding="utf-8", timeout=120
    ) as run:
        run.expect(r"latency +█+░+ \d:\d\d so far  1 of 2 calls\x1b\[J")
        if ending == "ctrl-c":
            run.sendintr()
        else:
            (tmp_path / "result").write_text('{"changed": false}', encoding="utf-8")
        rest = run.read()
    last_row, erased, after = rest.rpartition("\r\x1b[J")
    assert erased
    assert "█" not in after
    logged = log.read_text(encoding="utf-8")
    assert not re.search("[\0\x1b█]", logged)
    if ending == "result":
        assert "\n" not in last_row
        assert after.startswith("latency    1 of 2 calls\r\n")
        assert "latency    1 of 2 calls" in logged


def test_quiet_output(tmp_path: Path) -> None:
    lines = output(tmp_path / "play.yml", PLAYBOOK)
    signs = [line for line in lines if re.match(r"\d+ s +localhost: ", line)]
    # On a busy machine another task may take as long.
    assert any(line.endswith("localhost: Slow") for line in signs)
    assert all(int(line.partition(" ")[0]) >= 10 for line in signs)
    assert [line for line in lines if line not in signs] == [
        "changed   localhost: Slow",
        "retrying  localhost: First",
        "FAILED    localhost: First",
        "  the same sentence",
        "FAILED    localhost: Again",
        "  as above",
    ]


def test_the_output_does_not_grow_with_the_hosts(tmp_path: Path) -> None:
    lines = output(tmp_path / "many.yml", MANY, recap=True)
    assert [" ".join(line.split()[:5]) for line in lines if not re.match(r"\d+ s |$|PLAY RECAP", line)] == [
        "changed 12 hosts: Change",
        "FAILED node-[1:9]: Break",
        "node-1 has no route to",
        "FAILED node-10: Break",
        "The disk is full.",
        "localhost : ok=1 changed=0 unreachable=0",
        "node-11, node-12 : ok=1 changed=1",
        "node-[1:10] : ok=1 changed=1 unreachable=0",
    ]


def test_the_last_hosts_to_fail_share_the_line_of_the_others(tmp_path: Path) -> None:
    lines = output(tmp_path / "all.yml", MANY.replace("<= 10", "<= 12").replace("== 10", "== 0"))
    assert [line for line in lines if line.startswith("FAILED")] == ["FAILED    node-[1:12]: Break"]
