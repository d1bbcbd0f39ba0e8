# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A playbook whose output can no longer be written."""

from __future__ import annotations

import os
import pty
import subprocess

import pytest

from ansible_collections.warren.load.tests.support.plays import PATIENCE, ROOT, eventually

# An action prints more than a buffer holds, and the slow task gets a reminder.
PLAYBOOK = """
- hosts: localhost
  gather_facts: false
  tasks:
    - warren.load._call: {call: _state_folder, path: "{{ playbook_dir }}/begun"}
    - ansible.builtin.wait_for: {path: "{{ playbook_dir }}/lost"}
    - warren.load.report:
        run: {id: only}
        results_dir: "{{ playbook_dir }}/results"
        findings: ["{{ 'word ' * 4000 }}"]
    - ansible.builtin.wait_for: {timeout: 11}
    - warren.load._call: {call: _state_folder, path: "{{ playbook_dir }}/ended"}
    - ansible.builtin.fail:
      when: red
"""
OURS = {"ANSIBLE_STDOUT_CALLBACK": "warren.load.quiet"}
ANSIBLES = {"ANSIBLE_STDOUT_CALLBACK": "default", "ANSIBLE_CALLBACKS_ENABLED": "default", "ANSIBLE_VERBOSITY": "1"}


def full_disk():
    if not os.path.exists("/dev/full"):
        pytest.skip("needs Linux")
    return os.open(os.devnull, os.O_RDONLY), os.open("/dev/full", os.O_WRONLY)


@pytest.mark.parametrize(
    ("output", "callbacks", "code"),
    [
        (os.pipe, OURS, 0),
        pytest.param(os.pipe, ANSIBLES, 2, marks=pytest.mark.long),
        pytest.param(pty.openpty, OURS, 2, marks=pytest.mark.long),
        pytest.param(pty.openpty, ANSIBLES, 0, marks=pytest.mark.long),
        pytest.param(full_disk, OURS, 0, marks=pytest.mark.long),
        pytest.param(full_disk, ANSIBLES, 0, marks=pytest.mark.long),
    ],
)
def test_the_playbook_runs_to_its_end_and_keeps_its_exit_code(tmp_path, output, callbacks, code):
    (tmp_path / "play.yml").write_text(PLAYBOOK)
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTHONUNB"))}
    reader, writer = output()
    with subprocess.Popen(
        ["ansible-playbook", str(tmp_path / "play.yml"), f'-e{{"red": {str(bool(code)).lower()}}}'],
        cwd=ROOT,
        env=environment | callbacks | {"TERM": "xterm"},
        stdin=subprocess.DEVNULL,
        stdout=writer,
        stderr=writer,
    ) as play:
        try:
            os.close(writer)
            eventually(lambda: (tmp_path / "begun").exists() or play.poll() is not None, PATIENCE, lambda: "a task ran")
            os.close(reader)
            (tmp_path / "lost").touch()
            assert play.wait(PATIENCE) == code
        finally:
            play.kill()
    assert (tmp_path / "results/only/results.json").exists()
    assert (tmp_path / "ended").exists()
