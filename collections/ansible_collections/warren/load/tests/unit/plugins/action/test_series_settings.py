# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The runs of a series get its settings from every source. Ansible's own code reads both sides' variables."""

from __future__ import annotations

import base64
import json
from unittest.mock import Mock

import pytest
from ansible import constants
from ansible.parsing.vault import VaultLib, VaultSecretsContext

from ansible_collections.warren.load.plugins.action import _series
from ansible_collections.warren.load.plugins.plugin_utils.calls import check_settings
from ansible_collections.warren.load.plugins.plugin_utils.qualify import machine_needs
from ansible_collections.warren.load.plugins.plugin_utils.results.plain_data import plain
from ansible_collections.warren.load.plugins.plugin_utils.results.redaction import collect_secrets
from ansible_collections.warren.load.plugins.plugin_utils.run import cluster_lookup
from ansible_collections.warren.load.plugins.plugin_utils.run.begin import recorded
from ansible_collections.warren.load.plugins.plugin_utils.series import driver, launch, method
from ansible_collections.warren.load.plugins.plugin_utils.settings.public_variables import public_variables
from ansible_collections.warren.load.tests.support.playbook_processes import SECRETS, Playbook

pytestmark = pytest.mark.slow

IMAGE, SETTING = "example.org/ours:7", "warren_load_image"
CIPHERTEXT = VaultLib(SECRETS).encrypt(IMAGE).decode()
HOSTS = "[managers]\nm1\nm2\nm3\n[generators]\ng\n[all:vars]\nansible_connection=local\nwarren_load_sandbox=true\n"
ARGUMENTS = {"qualify": {"part": "load"}, "ab": {"base_binary": "simulator", "new_binary": "simulator"}, "repeat": {}}


def vaulted(name):
    return f"{name}: !vault {json.dumps(CIPHERTEXT)}"


SOURCES = {
    "inventory": {"inventory": f"{SETTING}={IMAGE}"},
    "group_vars of the inventory": {"files": {"inventory/group_vars/all.yml": f"{SETTING}: {IMAGE}"}},
    "import vars": {"play_vars": f"{SETTING}: {IMAGE}"},
    "import vars over the inventory": {"play_vars": f"{SETTING}: {IMAGE}", "inventory": f"{SETTING}=other"},
    "a template of import vars": {"play_vars": f"ours: {IMAGE}", "inventory": f"{SETTING}={{{{ ours }}}}"},
    "set_fact": {"facts": {SETTING: IMAGE}},
    "a registered result": {"play_vars": f"{SETTING}: '{{{{ built.image }}}}'", "facts": {"built": {"image": IMAGE}}},
    "-e": {"extra_vars": [f"{SETTING}={IMAGE}"], "play_vars": f"{SETTING}: other"},
    "-e with a template": {"extra_vars": [f"{SETTING}={{{{ ours }}}}"], "play_vars": f"ours: {IMAGE}"},
    "a vaulted value": {"play_vars": vaulted(SETTING)},
    "a template of a vaulted value": {"play_vars": f"{vaulted('vault_image')}\n{SETTING}: '{{{{ vault_image }}}}'"},
    "a vaulted file": {
        "files": {"vault.yml": VaultLib(SECRETS).encrypt(f"{SETTING}: {IMAGE}").decode()},
        "extra_vars": ["@vault.yml"],
    },
}


def recorded_by(run):
    variables, templar, _loader = seen = run.seen(load_scenario="")
    settings = recorded.settings_and_digests(*seen, cluster_lookup.derive(*seen))
    return plain(settings, secrets=collect_secrets(variables, templar.template))


class Series:
    """Runs the action up to its first run, which it does not start."""

    def __init__(self, folder, monkeypatch):
        self.folder, self.monkeypatch, self.job = folder, monkeypatch, None

    def start(self, kind, inventory="", files=None, extra_vars=(), prepare=lambda _parent: None, **sources):
        paths = f"warren_load_state_dir={self.folder}/state\nwarren_load_results_dir={self.folder}/results"
        for name, text in {"inventory/hosts.ini": f"{HOSTS}{paths}\n{inventory}\n", **(files or {})}.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(text)
        self.parent = Playbook(self.monkeypatch, extra_vars, **sources)
        prepare(self.parent)
        self.parent.evaluate()
        variables, templar, loader = self.parent.seen(load_series=kind)
        task = Mock(args={"kind": kind, **ARGUMENTS[kind]}, check_mode=False, async_val=0, no_log=False, tags=["ours"])
        task.get_play.return_value = self.parent.play
        action = _series.ActionModule(task, Mock(), Mock(), loader, templar, Mock())
        self.warnings = action._display = Mock()
        try:
            return action.run(task_vars=variables)["msg"]
        except KeyboardInterrupt:
            return "started"

    def launch(self, _key, job, *_unused):
        self.job = job
        raise KeyboardInterrupt

    def child(self, change=lambda _state: None):
        return Playbook.of_job(self.monkeypatch, self.job, change)

    def sent(self):
        return json.dumps(self.job["arguments"]).encode() + base64.b64decode(self.job["inheritance"])


@pytest.fixture
def series(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(VaultSecretsContext, "_current", VaultSecretsContext(SECRETS))
    monkeypatch.setattr(machine_needs, "of_outage", lambda: None)
    monkeypatch.setattr(_series.ActionModule, "_refuse_if_in_use", lambda *_arguments: None)
    monkeypatch.setattr(_series.RoundHost, "obstacles", lambda _self: [method.SideBySideObstacle("it is a test", "")])
    started = Series(tmp_path, monkeypatch)
    monkeypatch.setattr(launch.Supervisors, "start", started.launch)
    return started


@pytest.mark.parametrize("kind", ARGUMENTS)
@pytest.mark.parametrize("source", SOURCES)
def test_a_run_gets_the_setting(series, kind, source):
    assert series.start(kind, **SOURCES[source]) == "started"
    assert series.child().value(SETTING) == IMAGE
    if "vault" in source:
        assert IMAGE.encode() not in series.sent()


def test_a_secret_inside_a_setting_reaches_no_command_line_and_no_results(series):
    play_vars = f"registry_token: s3cret-of-ours\n{SETTING}: 'example.org/{{{{ registry_token }}}}/ours'"
    assert series.start("repeat", play_vars=play_vars) == "started"
    stored = next(series.folder.glob("results/repeat-*/series.json")).read_text()
    assert "s3cret" not in json.dumps([series.job["arguments"], stored, recorded_by(series.child())])
    assert series.child().value(SETTING) == "example.org/s3cret-of-ours/ours"


def test_each_host_keeps_its_own_value_of_a_template(series):
    play_vars = "warren_load_log_file: '/logs/{{ inventory_hostname }}'\nansible_user: ops"
    assert series.start("repeat", play_vars=play_vars) == "started"
    child = series.child()
    assert [child.value("warren_load_log_file", host) for host in ("m1", "m2")] == ["/logs/m1", "/logs/m2"]
    assert child.value("ansible_user", "m1") == "ops"


def test_text_that_looks_like_a_template_stays_text(series):
    assert series.start("repeat", play_vars="warren_load_tls_name: !unsafe '{{ 1 + 1 }}'") == "started"
    assert series.child().value("warren_load_tls_name") == "{{ 1 + 1 }}"


def test_variables_from_a_pipe_are_passed_on(series, tmp_path):
    (tmp_path / "piped.yml").write_text("{services: 7, warren_load_fixed: [records], warren_load_create_rate: 1.5}")
    with (tmp_path / "piped.yml").open() as pipe:
        assert series.start("repeat", extra_vars=[f"@/dev/fd/{pipe.fileno()}"]) == "started"
    variables, templar, loader = series.child().seen()
    public = public_variables(templar, loader, variables)
    assert [public.get(name) for name in ("services", "fixed", "create_rate")] == [7, ["records"], 1.5]


def test_facts_reach_only_the_host_that_has_them(series):
    facts = {"warren_load_log_file": "/logs/m1", "ansible_user": "ops", "ansible_host": "192.0.2.1", "token": "s3cret"}

    def prepare(parent):
        parent.manager.set_nonpersistent_facts("m1", facts)

    assert series.start("repeat", inventory="ansible_user=root", prepare=prepare) == "started"
    child = series.child()
    assert [child.value(name, "m1") for name in facts] == ["/logs/m1", "ops", "192.0.2.1", "s3cret"]
    assert [child.value(name, "m2") for name in facts] == [None, "root", None, None]


def test_hosts_and_groups_of_earlier_plays_reach_the_runs(series):
    def prepare(parent):
        parent.inventory.add_group("workers")
        parent.inventory.add_host("w1", "workers")
        parent.inventory.groups["workers"].add_host(parent.inventory.get_host("m3"))
        parent.inventory.add_group("warren_load_companions")
        parent.inventory.add_host("helper", "warren_load_companions")
        parent.inventory.add_group("warren_load_sharers")
        parent.inventory.add_host("g2", "warren_load_sharers")
        parent.inventory.reconcile_inventory()

    series.start("repeat", prepare=prepare)
    groups = series.child().inventory.get_groups_dict()
    assert (groups["workers"], sorted(groups["all"])) == (["w1", "m3"], ["g", "g2", "m1", "m2", "m3", "w1"])


def test_a_connection_variable_may_refer_to_the_import_s_variables_and_stays_encrypted(series):
    inventory = "ansible_become_password={{ sudo_pw }}"
    assert series.start("repeat", inventory=inventory, play_vars=vaulted("sudo_pw")) == "started"
    assert IMAGE.encode() not in series.sent()
    assert series.child().value("ansible_become_password", "m1") == IMAGE


def test_the_inventory_s_other_variables_reach_the_user_s_tasks_unevaluated(series):
    files = {"inventory/group_vars/all.yml": "db: '{{ inventory_hostname }}-db'\ntag: !unsafe '{{ 1 }}'"}
    assert series.start("repeat", files=files) == "started"
    assert [series.child().value(name, "m2") for name in ("db", "tag")] == ["m2-db", "{{ 1 }}"]


def test_a_template_given_with_e_keeps_its_value_on_each_host(series):
    extra_vars = ["warren_load_log_file=/{{ logs }}/{{ inventory_hostname }}"]
    assert series.start("repeat", extra_vars=extra_vars, inventory="logs=var") == "started"
    assert [series.child().value("warren_load_log_file", host) for host in ("m1", "m2")] == ["/var/m1", "/var/m2"]


RANDOM = "{{ 1000000 | random }}"


@pytest.mark.parametrize(
    "source",
    [
        {"inventory": f"warren_load_seed={RANDOM}"},
        {"extra_vars": [f"warren_load_seed={RANDOM}"]},
        {"play_vars": f"ours: '{RANDOM}'\nwarren_load_seed: '{{{{ ours }}}}'"},
    ],
)
def test_a_setting_is_evaluated_once(series, source):
    assert series.start("repeat", **source) == "started"

    def seed(host):
        variables, templar, loader = series.parent.seen(host)
        return public_variables(templar, loader, variables).get("seed")

    first = seed("g")
    with pytest.MonkeyPatch.context() as series.monkeypatch:
        assert (seed("g"), seed("m1"), int(series.child().value("warren_load_seed"))) == (first, first, first)
    series.parent.evaluate()
    assert seed("g") != first


def test_a_template_inside_a_list_given_with_e_is_evaluated_once(series):
    extra_vars = [json.dumps({"warren_load_fixed": ["records", "{{ ['orphans', 'placement'][turn] }}"]})]
    assert series.start("repeat", extra_vars=extra_vars, play_vars="turn: 0") == "started"
    child = series.child(lambda state: state.play_vars.update(turn=1))
    assert child.value("warren_load_fixed") == ["records", "orphans"]


def test_a_password_that_cannot_be_read_again_is_refused_before_the_first_run(series, monkeypatch):
    assert "/dev/fd/63 can be read only once" in series.start("repeat", vault_password_files=["/dev/fd/63"])
    monkeypatch.setattr(constants, "DEFAULT_VAULT_IDENTITY_LIST", ["ops@prompt"])
    assert "cannot ask for a password" in series.start("repeat")
    assert not (series.folder / "results").exists()


def test_tags_are_not_ignored_in_silence(series):
    assert series.start("repeat", tags=["ours"], skip_tags=["cleanup"]) == "started"
    assert "does not get --skip-tags=cleanup." in series.warnings.warning.call_args.args[0]


@pytest.mark.parametrize("kind", ARGUMENTS)
@pytest.mark.parametrize("lost", ["", SETTING, "warren_load_give_up", "managers"])
def test_a_run_that_lost_a_setting_is_an_error(series, monkeypatch, kind, lost):
    sources = {"play_vars": f"{SETTING}: {IMAGE}\nwarren_load_give_up: true"}
    errors = []

    def lose(state):
        state.play_vars.pop(lost, None)
        state.remove_hosts(["m3"] if lost == "managers" else [])

    def run(self):
        with pytest.raises(KeyboardInterrupt):
            self._start(self._next_sides())
        (((spec,), _earlier_runs),) = self._in_flight.values()
        with pytest.MonkeyPatch.context() as series.monkeypatch:
            results = {"run": recorded_by(series.child(lose))}
        errors.append(self.verify(spec, results))
        raise KeyboardInterrupt

    monkeypatch.setattr(driver.Driver, "run", run)
    assert series.start(kind, **sources) == "started"
    assert errors[0].startswith(f"The run did not have the planned {lost}:") if lost else errors == [""]


@pytest.mark.parametrize(
    ("kind", "setting", "resumes"),
    [
        ("qualify", "services=50", True),
        ("qualify", "warren_load_give_up=true", True),
        ("qualify", "services=51", False),
        ("repeat", "warren_load_profile_interval=30", False),  # by default, a long hold has a longer one
    ],
)
def test_resuming_compares_the_values_in_effect(series, kind, setting, resumes):
    for first, second in (([], [setting]), ([setting], [])):
        assert series.start(kind, extra_vars=first) == "started"
        assert (series.start(kind, extra_vars=[*second, "resume=latest"]) == "started") == resumes


@pytest.mark.parametrize(
    ("folder", "playbook", "play_vars", "fatal"),
    [
        ("team", "qualify", "{}", [True]),
        ("team", "run", "{}", [True]),
        ("team", "hosts-up", "{}", [False]),
        ("team", "qualify", "warren_load_services: 9", []),
        ("inventory", "qualify", "{}", []),
    ],
)
def test_a_setting_beside_an_importing_playbook_is_not_dropped(series, folder, playbook, play_vars, fatal):
    files = {f"{folder}/ours.yml": "[]", f"{folder}/group_vars/all.yml": "warren_load_services: 7"}
    series.start("repeat", files=files, play_vars=play_vars, args=[f"{folder}/ours.yml"])
    problems = list(check_settings._Check(playbook, *series.parent.seen("localhost"))._unread_beside_playbook())
    assert [problem.fatal for problem in problems] == fatal
    assert all("set warren_load_services in the import's `vars`" in problem.text for problem in problems)
