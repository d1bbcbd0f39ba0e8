# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The templates of the settings are evaluated once. Ansible's own code reads the variables."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
from ansible import constants
from ansible.parsing.vault import VaultLib, VaultSecretsContext
from ansible.plugins.loader import lookup_loader

from ansible_collections.warren.load.plugins.lookup import _play_hosts, _setting
from ansible_collections.warren.load.plugins.plugin_utils.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils.results.redaction import collect_secrets
from ansible_collections.warren.load.plugins.plugin_utils.run import cluster_lookup
from ansible_collections.warren.load.plugins.plugin_utils.run.task_variables import Variables
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import VARIABLES
from ansible_collections.warren.load.plugins.plugin_utils.settings.evaluation import Values
from ansible_collections.warren.load.plugins.plugin_utils.settings.public_variables import public_variables
from ansible_collections.warren.load.tests.support.playbook_processes import SECRETS, Playbook

RANDOM = "{{ 1000000000 | random }}"
HOSTS = "[managers]\nm1\nm2\n[generators]\ng ansible_connection=local\n[databases]\ndb\n"


@pytest.fixture
def start(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(VaultSecretsContext, "_current", VaultSecretsContext(SECRETS))

    def playbook(variables=None, files=None, **options):
        texts = {"hosts.ini": HOSTS, "group_vars/all.json": json.dumps(variables or {}), **(files or {})}
        for name, text in texts.items():
            Path("inventory", name).parent.mkdir(parents=True, exist_ok=True)
            Path("inventory", name).write_text(text)
        made = Playbook(monkeypatch, **options)
        made.evaluate()
        return made

    return playbook


def public(playbook, host="g"):
    variables, templar, loader = playbook.seen(host)
    return public_variables(templar, loader, variables)


@pytest.mark.parametrize("order", [1, -1])
def test_other_settings_read_the_same_value(start, order):
    variables = {
        "warren_load_cluster": f"job-{RANDOM}",
        "folder": "/results/{{ warren_load_cluster }}",
        "warren_load_results_dir": "{{ folder }}",
        "warren_load_log_file": "/{{ {'a': {'b': inventory_hostname}}.a.b }}/{{ warren_load_cluster }}",
    }
    playbook = start(dict(list(variables.items())[::order]))
    name = public(playbook).get("cluster")
    for host in ("g", "m1", "m2"):
        settings = [public(playbook, host).get(setting) for setting in ("cluster", "results_dir", "log_file")]
        assert settings == [name, f"/results/{name}", f"/{host}/{name}"]


@pytest.mark.parametrize(
    ("sandbox", "folders"),
    [
        (False, 3),
        (True, 1),
        ("{{ false }}", 3),
        ("{{ true }}", 1),
        ("{{ 'ye' ~ 's' }}", 1),
        ("{{ warren_load_state_dir != '' }}", 1),
    ],
)
def test_a_host_s_own_setting_has_one_value_for_that_host(start, sandbox, folders):
    playbook = start({"warren_load_state_dir": f"/{RANDOM}", "warren_load_sandbox": sandbox})
    assert len({public(playbook, host).get("state_dir") for host in ("g", "m1", "m2") * 2}) == folders


@pytest.mark.parametrize("order", [1, -1])
@pytest.mark.parametrize(
    "reading",
    [
        "hostvars.g.warren_load_cluster",
        "hostvars['m2']['warren_load_cluster']",
        "hostvars.localhost.get('warren_load_cluster')",
        "hostvars.db.warren_load_cluster",
        "hostvars.m1.indirect",
        "groups.managers | map('extract', hostvars, 'warren_load_cluster') | last",
        "hostvars | dict2items | map(attribute='value.warren_load_cluster') | first",
        "vars.warren_load_cluster",
        "lookup('vars', 'warren_load_cluster')",
    ],
)
def test_every_way_to_read_a_setting_gives_its_value(start, reading, order):
    variables = {
        "warren_load_cluster": f"{{{{ inventory_hostname }}}}-{RANDOM}",
        "indirect": "{{ warren_load_cluster }}",
        "warren_load_results_dir": f"{{{{ {reading} }}}}",
    }
    settings = public(start(dict(list(variables.items())[::order])))
    assert settings.get("results_dir") == settings.get("cluster")
    assert settings.get("cluster").startswith("g-")


@pytest.mark.parametrize("sandbox", [False, True])
def test_another_host_s_setting_is_read_as_that_host_has_it_in_the_play(start, sandbox):
    variables = {
        "warren_load_results_dir": "{{ hostvars.m2.warren_load_state_dir }}",
        "warren_load_state_dir": f"/{{{{ root | default('none') }}}}/{{{{ inventory_hostname }}}}/{RANDOM}",
        "warren_load_sandbox": sandbox,
    }
    playbook = start(variables, play_vars="root: srv")
    assert public(playbook).get("results_dir") == public(playbook, "m2").get("state_dir")
    assert public(playbook).get("results_dir").startswith("/srv/g/" if sandbox else "/srv/m2/")


def test_hostvars_otherwise_works_as_in_ansible(start):
    variables = {
        "broken": "{{ unknown }}",
        "warren_load_services": 3,
        "warren_load_seed": "{{ hostvars.m1.broken | default(1) + hostvars.m1.unknown | default(2) }}",
        "warren_load_replicas": "{{ hostvars.nobody.port | default(4) if 'nobody' not in hostvars else 0 }}",
        "warren_load_rounds": "{{ hostvars.m1.keys() | select('eq', 'broken') | list | length + 2 }}",
        "warren_load_cluster": "{{ hostvars.g.warren_load_cluster }}",
    }
    playbook = start(variables, play_vars="warren_load_services: '{{ hostvars.g.warren_load_services * 2 }}'")
    evaluated = {key.split(" ")[1]: value for key, value in Values.of(playbook.seen()[0]).by_key.items()}
    assert evaluated == {
        "warren_load_seed": 3,
        "warren_load_replicas": 4,
        "warren_load_rounds": 3,
        "warren_load_services": 6,
    }
    assert [error.split()[0] for error in public(playbook).errors] == ["warren_load_cluster"]


@pytest.mark.parametrize("in_inventory", [{}, {"warren_load_services": 50}])
@pytest.mark.parametrize("given", ["7", "{{ 1000 | random(1) }}", "{{ warren_load_services | default(1) * 2 }}"])
def test_other_settings_read_the_value_of_a_short_name(start, given, in_inventory):
    variables = {"warren_load_seed": "{{ warren_load_services }}", **in_inventory}
    settings = public(start(variables, extra_vars=[json.dumps({"services": given})]))
    assert settings.get("seed") == settings.get("services") != 50


@pytest.mark.parametrize("typed", [["services="], ["services=7", "warren_load_services=50"]])
def test_a_short_name_that_does_not_count_is_not_read(start, typed):
    variables = {"warren_load_seed": "{{ warren_load_services }}", "warren_load_services": 50}
    assert public(start(variables, extra_vars=typed)).get("seed") == 50


@pytest.mark.parametrize(("group", "host"), [("warren_load_companions", "g"), ("warren_load_standby", "localhost")])
def test_a_helper_has_the_values_of_the_host_that_it_stands_for(start, group, host):
    playbook = start(extra_vars=[json.dumps({"warren_load_state_dir": f"/{RANDOM}"})])
    playbook.inventory.add_host("helper", playbook.inventory.add_group(group))
    playbook.inventory.reconcile_inventory()
    assert public(playbook, "helper").get("state_dir") == public(playbook, host).get("state_dir")


def test_a_stage_reads_the_evaluated_value(start):
    playbook = start({"warren_load_binary_sha256": f"sum-{RANDOM}"})
    assert Variables(*playbook.seen()).get("warren_load_binary_sha256") == public(playbook).get("binary_sha256")


def test_no_template_of_ours_reads_a_setting_s_variable():
    """It would evaluate the setting again. The lookups `cluster` and `_setting` have the run's value."""
    expression = re.compile(r"\{\{.*?\}\}|\{%.*?%\}|when:(?: [^\n]*|(?:\n +- [^\n]*)+)", re.DOTALL)
    files = [*Path(COLLECTION).glob("playbooks/*.yml"), *Path(COLLECTION).glob("roles/*/[dtv]*/**/*.*")]
    readers = {
        f"{path.name}: {name}"
        for path in files
        for found in expression.findall(path.read_text(encoding="utf-8"))
        for name in re.findall(r"\w+", re.sub(r"'[^']*'", "", found))
        if name in VARIABLES
    }
    assert files
    assert readers == set()


@pytest.mark.parametrize(
    ("given", "expected"),
    [({}, "warren"), ({"warren_load_netns_name": None}, "warren"), ({"warren_load_netns_name": "{{ 'a' }}"}, "a")],
)
def test_the_lookup_can_add_the_declared_default(start, given, expected):
    variables, templar, loader = start(given).seen()
    lookup = _setting.LookupModule(loader, templar)
    assert lookup.run(["netns_name"], variables, or_default=True) == [expected]
    assert lookup.run(["netns_name"], variables) == [expected.replace("warren", "")]


@pytest.mark.parametrize(
    ("endpoint", "is_sandbox"), [(None, True), ("{{ '' }}", True), ("{{ 'a:1' }}", False), ("{{ unknown }}", False)]
)
def test_without_hosts_or_an_endpoint_the_playbook_uses_the_sandbox(start, monkeypatch, endpoint, is_sandbox):
    def lookup(name, **arguments):
        plugin = _setting.LookupModule(**arguments)
        plugin.ansible_name = name
        return plugin

    monkeypatch.setattr(lookup_loader, "get", lookup)
    _variables, templar, loader = start(
        files={"hosts.ini": ""}, play_vars=json.dumps({"warren_load_endpoint": endpoint})
    ).seen("localhost")
    tasks = loader.load_from_file(f"{COLLECTION}/playbooks/tasks/add_hosts.yml", trusted_as_template=True)
    assert templar.evaluate_conditional(tasks[0]["when"]) == is_sandbox


def test_a_name_that_is_no_identifier_is_refused_and_spoils_no_other_setting(start):
    variables = {"warren_load_node-count": "{{ 2 }}", "warren_load_it's": "{{ 3 }}"}
    variables["warren_load_cluster"] = f"{{{{ lookup('vars', \"warren_load_it's\") }}}}-{RANDOM}"
    playbook = start(variables)
    assert public(playbook).get("cluster") == public(playbook).get("cluster")
    assert public(playbook).get("cluster").startswith("3-")
    assert [error.partition(":")[0] for error in public(playbook).errors] == [
        "There is no variable warren_load_it's",
        "There is no variable warren_load_node-count",
    ]


def test_a_value_outlasts_new_hosts_until_the_next_run(start):
    playbook = start({"warren_load_image": f"{{{{ groups.managers | length }}}}-{RANDOM}"})
    image = public(playbook).get("image")
    playbook.inventory.add_host("m3", "managers")
    playbook.evaluate(anew=False)
    assert public(playbook, "m3").get("image") == image
    playbook.evaluate()
    assert public(playbook).get("image").startswith("3-")


def test_a_later_play_may_give_a_setting_another_template(start):
    playbook = start({"warren_load_services": "{{ 1 + 1 }}"})
    playbook.play.vars["warren_load_services"] = 7
    assert public(playbook).get("services") == 7


def test_no_secret_goes_to_disk(start):
    token = json.dumps(VaultLib(SECRETS).encrypt("s3cret-of-ours").decode())
    playbook = start(
        {"warren_load_image": f"{{{{ token }}}}:{RANDOM}"},
        {"group_vars/managers.yml": "{}"},
        play_vars=f"token: !vault {token}",
    )
    assert public(playbook).get("image").startswith("s3cret-of-ours:")
    files = [path for folder in (Path(), Path(constants.DEFAULT_LOCAL_TMP)) for path in folder.rglob("*")]
    assert not [path for path in files if path.is_file() and b"s3cret-of-ours" in path.read_bytes()]


def test_errors_name_their_setting_and_a_default_still_applies(start):
    variables = {
        "warren_load_image": "{{ warren_load_image }}",
        "warren_load_seed": "{{ unknown }}",
        "warren_load_services": "{{ warren_load_seed | default(5) }}",
        "warren_load_replicas": "{{ unknown | default(omit) }}",
    }
    settings = public(start(variables))
    assert [error.split()[0] for error in settings.errors] == ["warren_load_image", "warren_load_seed"]
    assert (settings.get("services"), settings.given("replicas")) == (5, None)


@pytest.mark.parametrize("name", ["connection", "host", "port", "user", "become_user", "ssh_common_args"])
def test_an_omitted_connection_variable_is_not_set(start, name):
    plain = cluster_lookup.derive(*start().seen("m1"))
    assert cluster_lookup.derive(*start({f"ansible_{name}": "{{ unknown | default(omit) }}"}).seen("m1")) == plain


def test_an_unused_host_is_not_read(start):
    playbook = start(files={"host_vars/db.yml": "db_password: s3cret-of-the-db"})
    variables, templar, loader = playbook.seen()
    cluster_lookup.derive(variables, templar, loader)
    collect_secrets(variables | {"ansible_play_hosts_all": ["g"]}, templar.template)
    assert not [path for path in loader._FILE_CACHE if path.endswith("db.yml")]
    assert "s3cret" not in collect_secrets(variables, templar.template, all_hosts=True).out_of("s3cret-of-the-db")


@pytest.mark.parametrize("limit", ["managers,g", "m1,m2,g", "!databases", "all:&managers", "!workers:!db"])
def test_the_limit_keeps_the_hosts_that_we_add_and_no_others(start, limit):
    playbook = start(subset=limit)
    before = [host.name for host in playbook.inventory.get_hosts()]
    playbook.inventory.add_host("w1", playbook.inventory.add_group("workers"))
    playbook.inventory.get_host("w1").set_variable(_play_hosts.MARKER, True)
    playbook.inventory.reconcile_inventory()
    lookup = _play_hosts.LookupModule()
    lookup.set_options, lookup.get_option = lambda **_: None, lambda _name: None
    assert lookup.run([], playbook.seen()[0] | {"ansible_limit": limit}) == ["g", "localhost", "m1", "m2"]
    assert {host.name for host in playbook.inventory.get_hosts()} == {*before, "w1"}
