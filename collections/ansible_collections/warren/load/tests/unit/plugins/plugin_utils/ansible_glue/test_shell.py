# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A printed command works in the shell that started the playbook."""

from __future__ import annotations

import ast
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible import constants, context
from ansible.parsing.splitter import parse_kv

from ansible_collections.warren.load.plugins.plugin_utils.actions.unreachable_hosts import unreached_result
from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import command_line, shell
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.findings import find
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import CLEANUP, Finding
from ansible_collections.warren.load.plugins.plugin_utils.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils.plan.short_plan import short_plan
from ansible_collections.warren.load.plugins.plugin_utils.report import command
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import plan_lines, render
from ansible_collections.warren.load.plugins.plugin_utils.results.migration import migrate
from ansible_collections.warren.load.plugins.plugin_utils.results.plain_data import plain
from ansible_collections.warren.load.plugins.plugin_utils.run.end.run_notes import restore_notes
from ansible_collections.warren.load.plugins.plugin_utils.settings.follow_up import follow_up

PROGRAM = ".venv/bin/ansible-playbook"
LOAD = shell.PlaybookCommand(["load.yml"])


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    """An ordinary user's folder, whose .venv is not on PATH."""
    program = tmp_path / PROGRAM
    program.parent.mkdir(parents=True)
    program.write_text('#!/bin/sh\nprintf "%s\\0" "$@"\n')
    program.chmod(0o755)
    (tmp_path / "ansible.cfg").touch()
    for name in [name for name in os.environ if name.startswith(("SUDO_", "ANSIBLE_", "CALLERS_", "XDG_"))]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("PATH", os.defpath)
    monkeypatch.setattr(sys, "argv", [PROGRAM])
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    monkeypatch.chdir(tmp_path)


def under_sudo(monkeypatch, started=f"{PROGRAM} load.yml"):
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setenv("SUDO_USER", "ann")
    monkeypatch.setenv("SUDO_COMMAND", started)


def typed(monkeypatch, *variables, **options):
    monkeypatch.setattr(context, "CLIARGS", {"args": ["load.yml"], "extra_vars": variables, **options})


@pytest.mark.parametrize("started", [PROGRAM, "/usr/bin/make load-small", "/bin/bash -c make", "/bin/sh nightly.sh"])
def test_sudo_is_repeated_with_the_path(monkeypatch, started):
    under_sudo(monkeypatch, started)
    monkeypatch.setenv("PATH", os.path.abspath(".venv/bin"))
    assert LOAD.text() == f"sudo {PROGRAM} load.yml"
    assert LOAD.text(sudo=False) == f"{PROGRAM} load.yml"


@pytest.mark.parametrize("started", ["/bin/bash", "/usr/bin/zsh -l", "/usr/bin/su"])
def test_a_root_shell_needs_no_sudo(monkeypatch, started):
    under_sudo(monkeypatch, started)
    assert LOAD.text() == LOAD.text(sudo=True) == f"{PROGRAM} load.yml"
    assert shell.program("sysctl", sudo=True) == "sysctl"


def test_the_path_is_left_out_only_if_the_caller_s_shell_finds_the_program(monkeypatch):
    monkeypatch.setenv("PATH", os.path.abspath(".venv/bin"))
    assert LOAD.text() == "ansible-playbook load.yml"
    assert LOAD.text(sudo=True) == f"sudo {PROGRAM} load.yml"
    monkeypatch.setenv("CALLERS_PATH", os.defpath)
    assert LOAD.text() == f"{PROGRAM} load.yml"


def test_the_configuration_is_named_only_if_ansible_would_ignore_it(monkeypatch, tmp_path):
    under_sudo(monkeypatch)
    monkeypatch.setenv("ANSIBLE_CONFIG", "ansible.cfg")
    assert LOAD.text() == f"sudo {PROGRAM} load.yml"
    tmp_path.chmod(0o777)
    assert LOAD.text() == f"sudo ANSIBLE_CONFIG=ansible.cfg {PROGRAM} load.yml"


@pytest.mark.parametrize("name", ["sh", "bash"])
def test_values_survive_the_shell_and_ansible(name):
    values = ["a b", "it's", '"x"', "w-{arch}", "~/w", "$HOME `id` !", "a\\n", "a=b", "", "é\n", "*", ["a", 1]]
    line = shell.PlaybookCommand(["=x.yml"], variables={f"v{at}": value for at, value in enumerate(values)}).text()
    assert "'=x.yml'" in line
    line = "\n".join(shell.continued(line, 20))
    words = subprocess.check_output([shutil.which(name) or "sh", "-c", line], encoding="utf-8").split("\0")[2::2]
    parsed = [yaml.safe_load(word) if word.startswith("{") else parse_kv(word) for word in words]
    assert [value for variables in parsed for value in variables.values()] == values


def test_a_follow_up_keeps_the_cluster_and_the_login_but_no_secret_or_consent(monkeypatch):
    given = "services=5 wipe=true warren_load_state_dir=/s ansible_password=x", "@v.yml", '{"ansible_port": 2}'
    typed(monkeypatch, *given, inventory=["mine"], remote_user="ann")
    assert follow_up("cleanup").text() == (
        f"{PROGRAM} -i mine warren.load.cleanup --user=ann -e warren_load_state_dir=/s -e @v.yml -e ansible_port=2"
    )


def test_the_repetition_of_a_dry_run_is_a_dry_run(monkeypatch):
    typed(monkeypatch, check=True)
    assert command_line.with_settings(wipe="true") == f"{PROGRAM} load.yml --check -e wipe=true"


def test_a_child_speaks_for_its_parent(monkeypatch):
    typed(monkeypatch, "runs=3 ansible_password=hunter", args=["repeat.yml"])
    for name, value in command_line.for_child().items():
        assert "hunter" not in value
        monkeypatch.setenv(name, value)
    typed(monkeypatch)
    monkeypatch.setattr(sys, "argv", ["ansible/__main__.py"])
    monkeypatch.setenv("ANSIBLE_COLLECTIONS_PATH", "/for/the/child")
    assert command_line.with_settings(services=2) == f"{PROGRAM} repeat.yml -e runs=3 -e services=2"
    assert command.record([], {"warren_load_results_dir": "results/series/base"})["settings"] == {}


def test_a_stored_run_of_root_is_cleaned_up_from_another_shell_and_folder(monkeypatch, tmp_path):
    (tmp_path / "old/mine").mkdir(parents=True)
    with monkeypatch.context() as then:
        under_sudo(then)
        typed(then)
        then.chdir("old")
        run = {"command": command.record(["mine"], {"warren_load_state_dir": "/s", "services": 5})}
        row = json.loads(json.dumps(command.offered(Finding("a", "note", "A.", advice="Do", offer=CLEANUP), run).row()))
    found = command.offered(Finding.from_row(row), run)
    assert found.because == f"Do: sudo {PROGRAM} -i old/mine warren.load.cleanup -e warren_load_state_dir=/s"


def test_the_profile_of_an_older_and_moved_run_is_found():
    old = 'See: ansible-playbook warren.load.profile_view -e \'{"file": "/a b/profiles/cpu.gz"}\' -e view=list'
    finding = {"id": "waste-cpu", "severity": "note", "sentence": "", "because": old}
    judgement = {"verdict": "pass", "green": True, "counts": {}, "summary": "pass", "objectives": []}
    sections = {"schema": 1, "run": {"id": "old"}, "environment": {}, "measurements": {}}
    document = migrate(sections | {"judgement": judgement, "findings": [finding]})
    command.relocate(document, Path("moved"))
    found = command.offered(Finding.from_row(document["findings"][0]), {})
    assert found.command == f"{PROGRAM} warren.load.profile_view -e file=moved/profiles/cpu.gz -e view=list"


def test_the_command_of_a_note_or_an_error_stays_whole():
    line = LOAD.setting(file="a  long name " * 20).text()
    message = f"Run this:\n{line}"
    for lines in (plan_lines([], [message], [], "Plan"), short_plan([], [message], "Plan")):
        assert f"    {line}" in render(lines).splitlines()
    phase = {"name": "bring-up", "status": "failed", "error": shell.shortened(message, 20)}
    assert [finding.command for finding in find({"run": {"phases": [phase]}})] == [line]
    assert not shell.split_error("The log says:\nEach run is a new ansible-playbook process")[1]


def texts(path):
    """Return what a source file may print: everything but its comments and documentation."""
    source = path.read_text(encoding="utf-8")
    if path.suffix != ".py":
        return [line for line in source.splitlines() if not line.lstrip().startswith("#")]
    if "ansible-" not in source:
        return []
    nodes = list(ast.walk(ast.parse(re.sub(r"(?m)^(DOCUMENTATION|EXAMPLES|RETURN) = ", "", source))))
    documentation = {node.value for node in nodes if isinstance(node, ast.Expr)}
    return [str(node.value) for node in nodes if isinstance(node, ast.Constant) and node not in documentation]


def test_no_other_source_spells_out_a_command():
    call = re.compile(r"ansible-(playbook|galaxy|doc)( *$| +(?!has ended))")
    paths = [
        path
        for folder in ("plugins", "roles", "playbooks")
        for path in Path(COLLECTION, folder).rglob("*")
        if path.suffix in (".py", ".yml", ".j2") and not path.samefile(shell.__file__)
    ]
    assert len(paths) > 500
    assert [(path.name, text) for path in paths for text in texts(path) if call.search(text)] == []


def repetition(monkeypatch, *given, in_file=None):
    """Return the stored form of a simulated run, and the command that repeats it."""
    typed(monkeypatch, *given)
    variables = {name: value for name, value in command_line.typed().variables.items() if name[0] != "@"}
    run = plain({"command": command.record(["sandbox"], (in_file or {}) | variables), "marks": ["simulator"]})
    return run, command.command(run)


def test_the_paths_of_keys_and_passwords_are_no_secrets(monkeypatch):
    files = dict.fromkeys(("private_key_file", "become_password_file", "connection_password_file"), "/k/id")
    given = "ansible_ssh_private_key_file=/k/id ansible_private_key_file=/k/id"
    typed(monkeypatch, given, vault_password_files=["/k/id"], vault_ids=["a@/k/id"], **files)
    assert plain(follow_up("cleanup").text()).count("/k/id") == 7


def test_root_keeps_its_state_home(monkeypatch):
    with monkeypatch.context() as then:
        under_sudo(then)
        then.setenv("XDG_STATE_HOME", "/x")
        assert LOAD.text() == f"sudo XDG_STATE_HOME=/x {PROGRAM} load.yml"
        assert LOAD.text(sudo=False) == f"{PROGRAM} load.yml"
        run = repetition(then)[0]
    assert command.offered(Finding("a", "note", "A.", offer=CLEANUP), run).command.startswith("sudo XDG_STATE_HOME=/x ")


def test_tags_apply_only_to_the_same_playbook(monkeypatch):
    typed(monkeypatch, tags=("all",), skip_tags=("take_down",))
    assert command_line.with_sudo().endswith("load.yml --skip-tags=take_down")
    assert "tags" not in follow_up("cluster-down").text()


@pytest.mark.parametrize("digest", ["aB" * 32, {"amd64": "aB" * 32}])
def test_checksums_are_repeated(monkeypatch, digest):
    assert "aB" * 32 in repetition(monkeypatch, json.dumps({"warren_load_binary_sha256": digest}))[1]


def test_a_file_brings_back_no_consent_and_beats_no_offer(monkeypatch):
    content = {"wipe": True, "warren_load_confirm": True, "warren_load_services": 9, "ansible_password": "x"}
    Path("v.yml").write_text(yaml.safe_dump(content), encoding="utf-8")
    for line in (repetition(monkeypatch, "@v.yml", in_file=content)[1], follow_up("cluster-down").text()):
        assert "-e @v.yml -e warren_load_confirm=false -e wipe=false" in line
    assert command_line.with_settings(services=2).endswith("-e @v.yml -e warren_load_services=2")


def test_a_template_keeps_its_variables(monkeypatch):
    run, again = repetition(monkeypatch, "build=.venv pat=hunter other=1 warren_load_binary={{build}}/{{pat}}")
    assert "hunter" not in json.dumps(run)
    for line in (again, follow_up("cleanup").text()):
        assert "-e build=.venv -e pat=YOUR_PAT" in line
        assert "other" not in line


def test_a_url_with_a_token_becomes_a_placeholder(monkeypatch):
    again = repetition(monkeypatch, "warren_load_binary=https://example.org/w?token=hunter")[1]
    for line in (again, command_line.with_sudo(), follow_up("cluster-up").text()):
        assert line.endswith("-e warren_load_binary=YOUR_BINARY")
    assert "binary" not in follow_up("cleanup").text()


def test_root_s_state_folder_needs_sudo_again(monkeypatch):
    with monkeypatch.context() as then:
        under_sudo(then)
        run = repetition(then, "warren_load_state_dir=/s")[0]
    assert command.command(run).startswith("sudo ")


def test_sudo_does_not_move_the_home_folder(monkeypatch, tmp_path):
    monkeypatch.setenv("HOME", str(tmp_path))
    typed(monkeypatch, "warren_load_binary=~/.venv warren_load_state_dir=~/.venv")
    assert command_line.with_sudo().endswith(f"binary={tmp_path}/.venv -e 'warren_load_state_dir=~/.venv'")


def test_advice_ends_with_the_whole_command(monkeypatch):
    under_sudo(monkeypatch)
    typed(monkeypatch, "warren_load_state_dir=/s", inventory=["mine"])
    line = f"sudo {PROGRAM} -i mine warren.load.%s -e warren_load_state_dir=/s"
    assert shell.split_error(unreached_result("a", OSError("gone"))["msg"])[1] == line % "cleanup"
    (note,) = restore_notes(["a"], "manager", True, "It crashed.", True)
    assert shell.split_error(note)[1] == line % "cluster_down" + " -e wipe=true"


def test_a_tagged_value_becomes_a_placeholder_beside_its_neighbours(monkeypatch):
    monkeypatch.setattr(context, "CLIARGS", {"extra_vars": ['{"services": 7, "warren_load_binary": !vault "0123"}']})
    assert command_line.typed().text().endswith(" -e services=7 -e warren_load_binary=YOUR_BINARY")


def test_the_default_inventory_and_unparsable_variables_are_not_repeated(monkeypatch):
    typed(monkeypatch, "{a: [", inventory=constants.DEFAULT_HOST_LIST)
    assert command_line.typed().text() == f"{PROGRAM} load.yml"


def test_a_child_run_repeats_its_parents_variables_without_the_vaulted_ones(monkeypatch):
    variables = {"services": 5, "token": object(), command_line.FROM_PARENT: ["services", "token"]}
    monkeypatch.setattr(command_line, "load_extra_vars", lambda: variables | {"other": 1})
    assert command_line._variables(f"{command_line.FROM_PARENT}=") == variables | {"token": command_line.REMOVED}


def test_sudo_is_told_where_the_users_own_collections_are(monkeypatch, tmp_path):
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setattr(shell, "COLLECTION", f"{tmp_path}/.ansible/collections/ansible_collections/warren/load")
    assert "ANSIBLE_COLLECTIONS_PATH=" in shell.ansible("playbook", sudo=True)
    assert "ANSIBLE_COLLECTIONS_PATH=" not in shell.ansible("playbook")
