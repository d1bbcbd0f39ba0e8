# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What was typed takes effect, or the playbook says so. Ansible's own code reads the inventory and the options."""

from __future__ import annotations

import itertools
import re
import sys
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible import context
from ansible.errors import AnsibleFilterError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultSecretsContext
from ansible.template import Templar, trust_as_template
from ansible.utils.context_objects import CLIArgs
from ansible.utils.vars import load_extra_vars
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

from ansible_collections.warren.load.plugins.filter._seconds import seconds
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import ansible_compat
from ansible_collections.warren.load.plugins.plugin_utils.calls import check_settings
from ansible_collections.warren.load.plugins.plugin_utils.calls.check_settings import _Check
from ansible_collections.warren.load.plugins.plugin_utils.hosts import host_facts
from ansible_collections.warren.load.plugins.plugin_utils.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils.run import cluster_lookup
from ansible_collections.warren.load.plugins.plugin_utils.settings import follow_up, other_account, unused
from ansible_collections.warren.load.plugins.plugin_utils.settings.clean_ups import CleanUp
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import (
    SETTINGS,
    SHORT_NAMES,
    VARIABLES,
    setting_of,
)
from ansible_collections.warren.load.plugins.plugin_utils.settings.mistyped import SettingsProblem
from ansible_collections.warren.load.plugins.plugin_utils.settings.public_variables import public_variables

from .conftest import make_call

HOSTS = "[managers]\nm1\nm2\nm3\n[generators]\ng\n[all:vars]\nansible_connection=local\n"
SANDBOX = "warren_load_sandbox=true\n"
REAL = f"warren_load_binary={sys.executable}"


@pytest.fixture
def load(tmp_path, monkeypatch):
    """The variables, templar and loader of a task on localhost. ``inventory`` continues [all:vars]."""

    def run(*options, inventory=SANDBOX, **play_vars):
        path = tmp_path / "hosts.ini"
        path.write_text(f"{HOSTS}warren_load_state_dir={tmp_path}/state\n{inventory}\n")
        monkeypatch.setattr(
            context, "CLIARGS", CLIArgs({"extra_vars": [trust_as_template(option) for option in options]})
        )
        monkeypatch.setattr(load_extra_vars, "extra_vars", None, raising=False)
        loader = DataLoader()
        hosts = InventoryManager(loader, [str(path)])
        manager = VariableManager(loader, hosts)
        HostVars(hosts, manager, loader)
        variables = manager.get_vars(host=hosts.get_host("localhost")) | play_vars | dict(load_extra_vars(loader))
        return variables, Templar(loader, variables), loader

    return run


@pytest.fixture
def check(load):
    """The problems, each as "refused: text" or "warning: text"."""

    def run(*options, playbook="run", **sources):
        found = _Check(playbook, *load(*options, **sources)).problems(valid=True)
        return [f"{'refused' if problem.fatal else 'warning'}: {problem.text}" for problem in found]

    return run


@pytest.mark.parametrize(
    ("option", "start"),
    [
        ("binary=/w", "refused: binary is not a setting: did you mean warren_load_binary?"),
        ("warren_binary=/w", "refused: warren_binary is not a setting"),
        ("endpoint=127.0.0.1:1", "refused: endpoint is not a setting"),
        ("objectives-file=o.yml", "refused: objectives-file is not a setting"),
        ("latency_rate=5", "refused: latency_rate is not a setting"),
        ("binray=/w", "refused: binray is not a setting: did you mean warren_load_binary?"),
        ("SERVICES=5", "refused: SERVICES is not a setting"),
        ("warren_laod_services=7", "refused: There is no variable warren_laod_services: did you mean warren_load_se"),
        ("warren-load-servces=7", "refused: There is no variable warren-load-servces"),
        ("WARREN_LOAD_SERVICES=7", "refused: There is no variable WARREN_LOAD_SERVICES"),
        ("warrenload_hold=7", "refused: There is no variable warrenload_hold"),
        ("WARREN_LOAD_SPOT=1", "warning: There is no variable WARREN_LOAD_SPOT"),
        ("hold=1h 30m", "refused: -e ends the value of hold at a space"),
        ("warren_load_latency_methods=GetService, ListNodes", "refused: -e ends the value of warren_load_latency_m"),
        ("a=1 warren_load_results_dir=/my results b=2", "refused: -e ends the value of warren_load_results_dir"),
        ("services= 10", "refused: -e ends the value of services"),
        ("services = 10", "refused: -e services sets nothing"),
        ("services:10", "refused: -e services sets nothing"),
        ("keep", "refused: -e keep sets nothing"),
        ("vars.yml", "refused: -e vars.yml sets nothing"),
        ("warren_load_binary=", "refused: warren_load_binary is empty"),
        ("services=5 warren_load_services=7", "refused: services has no effect: warren_load_services is also given"),
        ("workers=5", "refused: workers has no effect: only hosts-up reads it. Did you mean warren_load_workers?"),
        ("warren_load_spot=1 orphans=keep", "warning: orphans, warren_load_spot have no effect: this playbook does"),
        (f"{REAL} warren_load_defects=slow-list=3", "refused: warren_load_defects has no effect: the managers are not"),
        (f"{REAL} warren_load_endpoint=127.0.0.1:1", "refused: warren_load_binary would not be tested"),
        ("warren_load_endpoint=", "refused: warren_load_endpoint is empty"),
        ("services_file=", "refused: services_file is empty"),
        ("services={{ lookup('env', 'NO_SUCH_VARIABLE') }}", "refused: services is empty"),
        ("resume=", "warning: resume is empty"),
        ("warren_load_worker_kind=real", "refused: warren_load_worker_kind has no effect: the simulator has only"),
        ("warren_load_netns_latency=5", "refused: warren_load_netns_latency has no effect"),
        ("warren_load_ca_file=/mine.crt", "warning: warren_load_ca_file has no effect: a cluster that the playbooks"),
        ("warren_load_profile_seconds=5", "warning: warren_load_profile_seconds has no effect: profiles are off"),
        ("warren_load_image_pull=before", "warning: warren_load_image_pull has no effect: no host"),
    ],
)
def test_a_load_test_names_what_it_would_drop(check, option, start):
    (found,) = check(option)
    assert found.startswith(start)


@pytest.mark.parametrize(
    "option",
    [
        "region=x my_var=1 owner=me zone=a env=prod version=2 user=me name=x debug=1 warren_version=2",
        "message=hello world",
        "hold='1h 30m'",
        "warren_load_binary={{ omit }}",
        "warren_load_netns_latency=5 _load_hosts_created=true",
        '{"warren_load_image": "", "warren_load_heartbeats": "full", "_load_from_parent": ["warren_load_image"]}',
        "services={{ 2 + 3 }}",
        '{"services": 5, "warren_load_services": "5"}',
        "profile=true warren_load_profile_seconds=5",
        '{"warren_load_profile_seconds": 5, "_load_from_parent": ["warren_load_profile_seconds"]}',
        "warren_load_defects=slow-list=3 warren_load_clock_factor=20 warren_load_port_base=20000",
    ],
)
def test_nothing_is_said_about(check, option):
    assert check(option) == []


@pytest.mark.parametrize(
    ("playbook", "option", "inventory", "part"),
    [
        ("cluster-down", "services=5", SANDBOX, "services has no effect: this playbook does not use it"),
        ("cluster-status", "warren_load_port_base=20000", "", "it is only for the sandbox"),
        ("hosts-up", "warren_load_spot=1", "warren_load_provider=netns", "the provider is netns"),
        ("hosts-up", "warren_load_managers=5", "warren_load_provider=lima", "only with a cloud provider"),
        ("hosts-up", "scale=medium", "warren_load_provider=netns", "the provider is netns"),
        ("hosts-up", "lima_hosts_cpu=4", "warren_load_provider=lima", "did you mean lima_hosts_cpus?"),
        ("report", "run_id=x", "", "did you mean run?"),
        ("compare", "results_dir=x", "", "did you mean warren_load_results_dir?"),
    ],
)
def test_other_playbooks_warn(check, monkeypatch, playbook, option, inventory, part):
    monkeypatch.setattr(_Check, "_unfit_machine", lambda _self: ())  # namespace hosts need root
    (found,) = check(option, playbook=playbook, inventory=inventory)
    assert found.startswith("warning: ")
    assert part in found


@pytest.mark.parametrize("playbook", ["cleanup", "cluster-down", "diagnose"])
@pytest.mark.parametrize("option", ["hold=5", "warren_load_binary=", f"{REAL} warren_load_endpoint=127.0.0.1:1"])
def test_a_clean_up_refuses_no_unused_setting(check, playbook, option):
    (found,) = check(option, playbook=playbook)
    assert found.startswith("warning: ")


@pytest.mark.parametrize(
    ("playbook", "option"), [("qualify", "hold=5"), ("ab", "hold=5"), ("repeat", "churn=5"), ("repeat", "playbook=")]
)
def test_a_series_refuses_what_its_runs_would_not_use(check, playbook, option):
    (found,) = check(option, playbook=playbook)
    assert found.startswith(f"refused: {option.partition('=')[0]} ")


def test_a_series_checks_the_settings_against_its_playbook(check):
    (found,) = check("playbook=load-small hold=5", playbook="repeat")
    assert found == "refused: hold has no effect: scenario load does not use it."
    assert check("playbook=mine.yml hold=5", playbook="repeat") == []
    assert check("playbook=soak hold=5", playbook="repeat") == []


def test_a_build_in_the_inventory_must_be_tested_unless_the_command_names_an_endpoint(check):
    endpoint = "warren_load_endpoint=127.0.0.1:1"
    (found,) = check(inventory=f"{REAL}\n{endpoint}")
    assert found.startswith("refused: warren_load_binary would not be tested")
    (found,) = check(inventory=f"{SANDBOX}warren_load_binary={{{{ lookup('env', 'NO_SUCH_VARIABLE') }}}}")
    assert found.startswith("refused: warren_load_binary is empty")
    assert check(endpoint, inventory=REAL) == []


def test_the_generator_may_override_the_group_all(check):
    assert check(inventory=f"{SANDBOX}warren_load_services=5\n[generators:vars]\nwarren_load_services=7") == []


def test_cluster_down_wipes_without_being_told_the_program(check):
    assert check("wipe=true", playbook="cluster-down", inventory="") == []


def test_namespace_hosts_need_root(check, monkeypatch, tmp_path):
    monkeypatch.setattr("os.geteuid", lambda: 4242)
    monkeypatch.setattr(sys, "platform", "linux")
    (found,) = check(
        playbook="hosts-up", inventory=f"warren_load_provider=netns\nwarren_load_netns_directory={tmp_path}/n"
    )
    assert found.startswith("refused: Hosts in network namespaces need root, so use sudo:\nsudo ")


def test_settings_that_need_another(check):
    (found,) = check("warren_load_fault_loss=5", warren_load_fault_target="leader", load_scenario="leader-loss")
    assert found.endswith("it is for warren_load_fault=packet_loss.")
    (found,) = check("warren_load_churn_interval=5", load_scenario="soak")
    assert found.endswith("warren_load_churn is 0.")
    assert check("warren_load_churn_interval=5 churn=1 warren_load_profile_seconds=5", load_scenario="soak") == []


@pytest.mark.parametrize(
    ("group", "line", "start"),
    [
        (
            "managers",
            "warren_load_services=7",
            "refused: warren_load_services is set for m1, m2, m3, but it is read only on the load generator (g)",
        ),
        ("managers", "warren_load_api_adress=x", "refused: In the variables of m1, m2, m3: There is no variable"),
        ("managers", "warren_laod_api_address=x", "refused: There is no variable warren_laod_api_address"),
        ("managers", "warren_load_worker_kind=holow", "refused: In the variables of m1, m2, m3: warren_load_worker_k"),
        ("generators", "warren_load_services=x", "refused: In the variables of g: warren_load_services is 'x'"),
        ("generators", "warren_load_api_address=127.0.0.1:1", "warning: warren_load_api_address has no effect on g"),
    ],
)
def test_variables_of_a_group(check, group, line, start):
    (found,) = check(inventory=f"{SANDBOX}[{group}:vars]\n{line}")
    assert found.startswith(start)


def test_an_inventory_that_is_right(check):
    inventory = f"""{SANDBOX}services=nginx
binary=x
warren_load_spot=true
warren_load_image={{{{ image }}}}:latest
[generators:vars]
warren_load_services=7
[managers:vars]
warren_load_log_file={{{{ ansible_facts.not_gathered_yet }}}}
warren_load_costs=measured"""
    assert check("image=nginx", inventory=inventory) == []


def test_the_playbook_wins_over_the_inventory(check):
    (found,) = check(inventory=f"{SANDBOX}warren_load_scale=large", warren_load_scale="small")
    assert found.startswith("warning: warren_load_scale in the inventory has no effect")


def test_the_environment_is_not_read(check, monkeypatch):
    monkeypatch.setenv("WARREN_LOAD_SERVICES", "7")
    (found,) = check()
    assert found.startswith("refused: WARREN_LOAD_SERVICES in the environment has no effect")


def test_the_tables_name_real_playbooks_and_settings():
    text = "".join(path.read_text() for path in Path(COLLECTION, "playbooks").glob("*.yml"))
    assert set(re.findall(r"(?:settings_playbook|, playbook|load_series): ([\w-]+)", text)) == set(unused.USED)
    assert set().union(*unused.USED.values(), unused.PER_NODE_SETTINGS, *unused.FAULT_KINDS.values()) == set(SETTINGS)


def test_durations_of_roles():
    assert [seconds(value, "x") for value in (600, "10m", "0.5h")] == [600, 600, 1800]
    with pytest.raises(AnsibleFilterError, match="x is 'soon': give a time"):
        seconds("soon", "x")


def test_a_total_of_hollow_workers_that_only_their_hosts_see_is_refused(check):
    inventory = "[hollow_workers]\nh1\n[hollow_workers:vars]\nwarren_load_workers=10"
    (found,) = check(inventory=inventory)
    assert found.startswith(
        "refused: warren_load_workers is the total for the group hollow_workers, but its value on g differs"
    )
    assert not check(inventory="warren_load_workers=10\n[hollow_workers]\nh1")


@pytest.mark.parametrize(
    ("option", "remedy"),
    [
        ("hold=1h 30m", "quote it"),
        ("warren_load_fixed=placement records", "with commas"),
        ("scale= large", "remove the space"),
        ("services=500 replicas 5", "-e NAME=VALUE"),
        ("services=5 6", "-e NAME=VALUE"),
        ("warren_load_results_dir=/r wipe", "-e NAME=VALUE"),
        ("warren_load_results_dir=/r @more.yml", "-e @FILE"),
        ("services:500,replicas:5", "write -e services=VALUE -e replicas=VALUE,"),
    ],
)
def test_a_dropped_word_gets_the_remedy_that_fits_it(check, option, remedy):
    (found,) = check(option)
    assert remedy in found


@pytest.mark.parametrize("name", ["container_memory_gb", "WARREN_LOAD_CONTAINER_MEMORY_GB"])
def test_a_name_with_a_unit_is_reported_without_a_correction(check, name):
    (found,) = check(f"{name}=2")
    assert "did you mean" not in found


def test_ab_offers_its_own_argument_for_a_binary(check):
    assert check("binary=/w", playbook="ab") == ["warning: binary has no effect: did you mean new_binary?"]


@pytest.fixture
def act(load):
    """Runs the whole action, and returns its result."""

    def run(playbook, inventory=SANDBOX, errors=()):
        variables, _templar, _loader = load(inventory=inventory, ansible_play_batch=["localhost"])
        arguments = {"playbook": playbook, "errors": list(errors)}
        return make_call("_check_settings", arguments, variables=variables).run(task_vars=variables)

    return run


@pytest.mark.parametrize(
    ("playbook", "module", "package"),
    [
        *((playbook, "jmespath", "jmespath") for playbook in ("run", "repeat", "ab", "qualify")),
        *((playbook, "google.protobuf", "protobuf") for playbook in ("run", "report", "compare", "profile-view")),
    ],
)
def test_a_playbook_is_refused_without_a_library_that_it_needs(act, monkeypatch, playbook, module, package):
    monkeypatch.setitem(sys.modules, module, None)
    result = act(playbook)
    sentence, command = result["msg"].splitlines()
    assert result["failed"]
    assert f"lacks {package}, which" in sentence
    assert re.search(rf"python\S* -m pip install '{package}>=[\d.]+'$", command)


@pytest.mark.parametrize(
    ("playbook", "module"),
    [("cleanup", "jmespath"), ("report", "jmespath"), ("run", "plotly"), ("run", "re2"), ("profile-view", "re2")],
)
def test_a_playbook_runs_without_a_library_that_it_can_spare(act, monkeypatch, playbook, module):
    monkeypatch.setitem(sys.modules, module, None)
    assert not act(playbook).get("failed")


@pytest.fixture
def ordinary_user(monkeypatch, plain_shell):
    monkeypatch.setattr("os.geteuid", lambda: 4242)
    monkeypatch.setattr(sys, "platform", "linux")


def test_an_untested_ansible_is_a_warning(act, monkeypatch):
    warnings = []
    monkeypatch.setattr(ansible_compat, "ansible_version", "99.0.0")
    monkeypatch.setattr(check_settings, "Display", lambda: Mock(warning=warnings.append))
    assert "failed" not in act("run")
    (warning,) = warnings
    assert warning.startswith("warren.load is not tested with ansible-core 99.0.0")


@pytest.mark.usefixtures("ordinary_user")
def test_a_sandbox_that_runs_as_root_is_the_only_error_shown(act, monkeypatch, tmp_path):
    manager = f"warren cluster init --data-dir {tmp_path}/state/sandbox/m1/data"
    monkeypatch.setattr(process_table, "command_lines", lambda: {4711: manager})
    monkeypatch.setattr(other_account, "_belongs_to", lambda _pid, uid: uid == 0)
    (line,) = act("run", errors=["The state folder is unsafe."])["msg"].splitlines()
    assert line.startswith("The sandbox runs as root, so use sudo: sudo ")


@pytest.mark.usefixtures("ordinary_user")
def test_namespace_hosts_that_belong_to_root_are_the_only_error_shown(act, monkeypatch, tmp_path):
    monkeypatch.setattr(other_account, "_is_private_to_root", lambda folder: folder == f"{tmp_path}/netns")
    inventory = f"warren_load_provider=netns\nwarren_load_netns_directory={tmp_path}/netns"
    (line,) = act("run", inventory, errors=["The inventory has no hosts."])["msg"].splitlines()
    assert line.startswith("The namespace hosts belong to root, so use sudo: sudo ")


@pytest.mark.usefixtures("ordinary_user")
def test_real_workers_in_the_sandbox_need_root(check):
    (problem,) = check(f"{REAL} warren_load_worker_kind=real")
    assert problem.startswith("refused: warren_load_worker_kind is real, which in the sandbox needs root")


LOCKED = "!vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  3030\n"
WRONG_VALUES = {"wrong": "/no/such file", "undefined": '"{{ nope }}"', "locked": LOCKED, "list": '["{{ 1 / 0 }}"]'}
CLEAN_UPS = [
    *itertools.product(("cleanup", "cluster-down"), (SANDBOX, "")),
    *(("hosts-down", f"warren_load_provider={provider}") for provider in ("aws", "hetzner", "lima", "netns")),
]


@pytest.fixture
def clean_up(load, monkeypatch):
    """Checks the settings as a clean-up does. Returns its refusals, its warnings, and what its tasks get."""
    monkeypatch.setattr(VaultSecretsContext, "_current", VaultSecretsContext([]))

    def run(playbook, *options, inventory=SANDBOX):
        variables, templar, loader = scope = load(*options, inventory=inventory, settings_playbook=playbook)
        cluster_lookup._settled_cache.clear()
        facts = [cluster_lookup.derive(*scope), host_facts.derive(public_variables(templar, loader, variables), ["i"])]
        errors = [SettingsProblem(text, True) for text in facts[playbook == "hosts-down"]["errors"]]
        follow_up.set_by_play(*scope)
        problems = _Check(playbook, *scope).all_problems(errors)
        return *([problem.text for problem in problems if problem.fatal is fatal] for fatal in (True, False)), facts

    return run


@pytest.mark.slow
@pytest.mark.parametrize("value", WRONG_VALUES.values(), ids=WRONG_VALUES)
@pytest.mark.parametrize("place", ["file", "inventory"])
@pytest.mark.parametrize(("playbook", "inventory"), CLEAN_UPS)
def test_no_other_variable_stops_a_clean_up(clean_up, load, tmp_path, playbook, inventory, place, value):
    path = tmp_path / ("vars.yml" if place == "file" else "group_vars/all.yml")
    path.parent.mkdir(exist_ok=True)
    path.touch()  # Ansible remembers that a file is missing
    scope, templar, _loader = load(inventory=inventory, settings_playbook=playbook)
    selectors = CleanUp.of(scope, templar.template).selectors | {"state_dir"}
    names = [name for name in (*sorted(VARIABLES), *SHORT_NAMES) if setting_of(name) not in selectors]
    names += ["runs", "service", "wpie", "warren_load_servics", "warren_laod_hold", "load_scenario"]
    expected = clean_up(playbook, inventory=inventory)[2]
    path.write_text("".join(f"{name}: {value}\n" for name in names))
    refusals, warnings, facts = clean_up(playbook, *[f"@{path}"] * (place == "file"), inventory=inventory)
    assert refusals == []
    assert any("warren_load_hold" in warning for warning in warnings)
    if value != WRONG_VALUES["wrong"]:  # which is a valid text
        assert facts == expected


@pytest.mark.parametrize(
    ("playbook", "option", "inventory"),
    [
        ("cluster-down", "wipe=maybe", SANDBOX),
        ("cluster-down", "warren_load_state_dri=/a", SANDBOX),
        ("cluster-down", "warren_laod_cluster=a", SANDBOX),
        ("cluster-down", "warren_load_state_dir=/a b", SANDBOX),
        ("cluster-down", "warren_load_cluster=../a", SANDBOX),
        ("cluster-down", "a=1", "[managers:vars]\nwarren_load_wipe=maybe"),
        ("cluster-down", "a=1", "[managers:vars]\nwarren_load_state_dri=/a"),
        ("cluster-down", "a=1", "[managers:vars]\nwarren_load_state_dir={{ nope }}"),
        ("cleanup", "orphans=delete", SANDBOX),
        ("cleanup", "warren_load_endpoint=nowhere", ""),
        ("cleanup", "warren_load_api_address=nowhere", ""),
        ("hosts-down", "warren_load_cluster={{ nope }}", "warren_load_provider=aws"),
        ("hosts-down", "warren_load_clustr=a", "warren_load_provider=hetzner"),
        ("hosts-down", "warren_load_netns_nme=a", "warren_load_provider=netns"),
    ],
)
def test_a_clean_up_must_know_what_to_remove(clean_up, playbook, option, inventory):
    refusals = clean_up(playbook, "runs=12", option, inventory=inventory)[0]
    assert refusals
    assert not any("no variable runs" in refusal for refusal in refusals)


@pytest.mark.parametrize("playbook", ["cleanup", "cluster_down"])
def test_every_play_of_a_clean_up_names_it(playbook):
    plays = DataLoader().load_from_file(f"{COLLECTION}/playbooks/{playbook}.yml")
    assert {play["vars"]["settings_playbook"] for play in plays} == {playbook.replace("_", "-")}


@pytest.fixture
def shared(tmp_path):
    """Writes a file of variables, and returns the option that names it."""

    def write(*lines):
        (tmp_path / "vars.yml").write_text("\n".join(lines))
        return f"@{tmp_path}/vars.yml"

    return write


OTHERS_SETTINGS = ("warren_load_hold: 1h", "budget: 20m", "warren_load_image_archive: /a.tar", "warren_load_spot: true")
OWN_VARIABLES = ("image: debian", "service: billing", "endpoint: x", "port: 1", "runs: 12", "run: x", "worker: 1")


@pytest.mark.parametrize("playbook", ["run", "qualify", "repeat", "cluster-up", "cluster-down", "history"])
def test_a_file_may_hold_other_playbooks_settings_and_the_users_variables(check, shared, playbook):
    assert check(shared(*OTHERS_SETTINGS, *OWN_VARIABLES, "warren_load_seed: ''"), playbook=playbook) == []


def test_the_plan_gets_the_settings_of_a_file_that_the_run_does_not_use(load, shared):
    found = _Check("run", *load(shared(*OTHERS_SETTINGS, *OWN_VARIABLES, "services: 7"), load_scenario="load"))
    assert found.problems(valid=True) == []
    assert found.unused_in_files == ["budget", "warren_load_hold", "warren_load_image_archive", "warren_load_spot"]
    assert found.public.get("services") == 7


@pytest.mark.parametrize(
    ("line", "start"),
    [
        ("binary: /w", "refused: binary is not a setting"),
        ("warren_load_binary: ''", "refused: warren_load_binary is empty"),
        ("warren_laod_services: 7", "refused: There is no variable warren_laod_services"),
    ],
)
def test_a_file_may_not_lose_the_build_or_misspell_our_prefix(check, shared, line, start):
    (problem,) = check(shared(line))
    assert problem.startswith(start)


def test_what_is_typed_is_meant_for_the_run_even_if_a_file_has_it_too(check, shared):
    (problem,) = check(shared("warren_load_spot: true"), "warren_load_spot=true")
    assert "warren_load_spot has no effect" in problem


def test_a_typed_setting_overrides_a_short_name_in_a_file(check, shared):
    assert check(shared("profile: production"), "warren_load_profile=false") == []


def test_a_file_does_not_override_a_typed_short_name_in_silence(check, shared):
    (problem,) = check(shared("warren_load_services: 7"), "services=5")
    assert problem.startswith("refused: services has no effect: warren_load_services is also given")


def test_a_short_name_with_an_unfit_value_may_be_the_users_own(load, shared):
    errors = cluster_lookup.derive(*load(shared("profile: production")))["errors"]
    assert errors[0].endswith("If profile is your own variable, set it in the inventory instead.")


def test_a_typed_argument_of_another_playbook_names_that_one(load):
    (problem,) = _Check("run", *load("runs=12")).problems(valid=True)
    assert problem == SettingsProblem("runs has no effect: it is for ab.yml and repeat.yml.", True, ("runs",))


def test_an_empty_list_of_repairs_means_none(check):
    assert check("warren_load_fixed=") == []


@pytest.mark.parametrize("sandbox", ["true", "false"])
def test_the_managers_build_is_the_clusters(load, check, sandbox):
    inventory = f"warren_load_sandbox={sandbox}\n[managers:vars]\n{REAL}\n"
    assert check(inventory=inventory) == []
    assert cluster_lookup.derive(*load(inventory=inventory))["binary"] == sys.executable
    (problem,) = check(inventory=f"warren_load_sandbox={sandbox}\n[managers:vars]\nwarren_load_binary=''\n")
    assert problem.startswith("refused: warren_load_binary is empty")


def test_a_comparison_plans_with_its_base_whatever_build_a_file_names(load, shared):
    options = shared("warren_load_binary: /missing"), f"base_binary={sys.executable}"
    found = _Check("ab", *load(*options, load_series="ab"))
    assert (found.problems(valid=True), found.unused_in_files) == ([], ["warren_load_binary"])
    assert found.public.get("binary") == sys.executable


@pytest.mark.parametrize(
    ("name", "hint"), [("service", "did you mean services?"), ("nowipe", "this command"), ("unconfirm", "this command")]
)
def test_a_typed_name_that_resembles_a_short_one_is_refused_with_a_way_out(check, name, hint):
    (problem,) = check(f"{name}=2")
    assert problem.startswith(f"refused: There is no variable {name}: {hint}")
    assert "If it is your own variable, set it in the inventory instead." in problem
