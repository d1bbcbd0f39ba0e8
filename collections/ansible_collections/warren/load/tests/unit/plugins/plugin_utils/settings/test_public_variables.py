# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.warren.load.plugins.plugin_utils.settings import public_variables

PLAYBOOKS = "/venv/bin/python"


@pytest.mark.parametrize(
    ("said", "refused"), [("/usr/bin/python3", True), ("{{ ansible_playbook_python }}", False), (None, False)]
)
def test_one_python_for_everything(monkeypatch: pytest.MonkeyPatch, said: str | None, refused: bool) -> None:
    """On the command line it wins over what the roles found out."""
    given = {"ansible_python_interpreter": trust_as_template(said)} if said else {}
    monkeypatch.setattr(public_variables, "load_extra_vars", lambda _loader: given)
    loader = DataLoader()
    variables = {"ansible_playbook_python": PLAYBOOKS, **given}
    errors = public_variables.public_variables(Templar(loader, variables), loader, variables).errors
    assert [error.startswith("ansible_python_interpreter is given on the command line") for error in errors] == (
        [True] if refused else []
    )


def test_settings_of_ansible_that_no_play_can_change(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(public_variables, "load_extra_vars", lambda _loader: {})
    monkeypatch.setenv("ANSIBLE_TASK_TIMEOUT", "20")
    loader = DataLoader()
    (error,) = public_variables.public_variables(Templar(loader, {}), loader, {}).errors
    assert error.startswith(
        "Ansible's setting task_timeout is 20, but a task timeout could interrupt a phase or the cleanup"
    )
    assert error.endswith(": remove the setting (ANSIBLE_TASK_TIMEOUT in the environment).")


@pytest.mark.parametrize("template", ["{{ stage }}-admin", "{{ 1 / 0 }}", "{{ lookup('file', '/no/such/file') }}"])
def test_foreign_variables_with_short_names_are_not_resolved(monkeypatch: pytest.MonkeyPatch, template: str) -> None:
    monkeypatch.setattr(public_variables, "load_extra_vars", lambda _loader: {})
    loader, variables = DataLoader(), dict.fromkeys(public_variables.SHORT_NAMES, trust_as_template(template))
    public = public_variables.public_variables(Templar(loader, variables), loader, variables)
    assert (public.errors, public.given("profile")) == ([], None)


@pytest.mark.parametrize("name", ["warren_load_services", "services"])
def test_a_setting_that_cannot_be_resolved_is_named(monkeypatch: pytest.MonkeyPatch, name: str) -> None:
    loader, variables = DataLoader(), {name: trust_as_template("{{ count }}")}
    monkeypatch.setattr(public_variables, "load_extra_vars", lambda _loader: variables)
    (error,) = public_variables.public_variables(Templar(loader, variables), loader, variables).errors
    assert error == f"{name} cannot be resolved ('count' is undefined): correct its value, or leave it out."
