# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which reproducers qualify.yml plans, with which settings, and why it leaves one out."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.api import known_defects as known
from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue.command_line import FROM_PARENT
from ansible_collections.warren.load.plugins.plugin_utils.measure.defects import RULES
from ansible_collections.warren.load.plugins.plugin_utils.plan import scenario_files
from ansible_collections.warren.load.plugins.plugin_utils.qualify import machine_needs, parts
from ansible_collections.warren.load.plugins.plugin_utils.run.begin import check
from ansible_collections.warren.load.plugins.plugin_utils.run.stage_host import StageError
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster import sandbox_network
from ansible_collections.warren.load.tests.support import qualifications
from ansible_collections.warren.load.tests.support.documented import DOCS, commands
from ansible_collections.warren.load.tests.support.qualifications import begun, names, refusal, setting
from ansible_collections.warren.load.tests.support.runs import FakeHost, make_run

ALWAYS = ["load", "services", "worker", "worker-loss", "outage", "power-cut"]
SHIPPED = sorted(path.stem for path in scenario_files.REPRODUCERS.glob("*.yml"))
ONE_WORKER = {
    "groups": {"managers": ["m"], "workers": ["w"], "generators": ["localhost"], "all": ["m", "w", "localhost"]},
    "hostvars": {"m": {"ansible_host": "10.0.0.1"}, "w": {"ansible_host": "10.0.0.2"}, "localhost": {}},
}
ON_HOSTS = {"sandbox": False, "facts": ONE_WORKER}


@pytest.fixture
def declare(tmp_path, monkeypatch):
    """Replaces all reproducers with those that the test declares."""
    folder = tmp_path / "defects"
    folder.mkdir()
    monkeypatch.setattr(scenario_files, "REPRODUCERS", folder)

    def declare(name, settings="", steps="{phase: create}", **fields):
        defect = known.DEFECTS[name]
        monkeypatch.setitem(known.DEFECTS, name, known.Defect(name, defect.symptom, defect.section, **fields))
        path = folder / f"{name}.yml"
        path.write_text(f"description: provokes it\nsettings: {{{settings}}}\nsteps: [{steps}]\n")
        return path

    return declare


def test_each_defect_has_a_reproducer_and_a_rule_or_says_why_not():
    assert sorted(name for name, defect in known.DEFECTS.items() if not defect.why_no_reproducer) == SHIPPED
    assert [name for name in SHIPPED if known.DEFECTS[name] not in RULES] == []


def test_a_scorecard_decides_every_defect_that_has_a_reproducer(plan, monkeypatch):
    monkeypatch.setattr(parts.program_sources, "has_rpc", lambda *_arguments: True)
    found = plan("hybrid", fixed=",".join(known.DEFECTS))
    assert [name for name in SHIPPED if not found.deciders(name)] == []


def test_declarations_name_only_parts_and_defects_that_exist():
    assert {name for defect in known.DEFECTS.values() for name in defect.covered_by} <= set(parts.NAMES)
    assert known.DEFECTS.keys().isdisjoint(parts.NAMES)


@pytest.mark.parametrize("name", SHIPPED)
def test_every_reproducer_plans(plan, monkeypatch, name):
    monkeypatch.setattr(parts.program_sources, "has_rpc", lambda *_arguments: True)
    (part,) = plan("hybrid", only=(name,), fixed="manager-join").parts
    assert (part.name, part.tests) == (name, (name,))
    assert part.does[0].islower()
    assert not part.does.endswith(".")


@pytest.mark.parametrize("page", ["known-defects.md", "guide-developers.md"])
def test_the_commands_of_the_manual_test_the_defects_that_they_name(plan, page):
    for command in commands(DOCS / page, "sudo", "qualify.yml"):
        given = dict(word.split("=", 1) for word in command[4::2])
        fixed = given.get("warren_load_fixed", "")
        found = plan(only=parts.parse_names(given.get("part")), fixed=fixed)
        assert all(map(found.deciders, (given.get("part") or fixed).split(","))), command


def test_its_settings_win_and_the_load_of_the_user_stays_out(plan, declare):
    declare("records", "workers: 7, services: 4")
    (part,) = plan(only=("records",), workers=50, services=900, replicas=9, scale="massive", latency_calls=5).parts
    given = {name: part.variables[f"warren_load_{name}"] for name in ("workers", "services", "replicas", "scale")}
    assert given == {"workers": 7, "services": 4, "replicas": "", "scale": "small"}
    assert (part.does, part.variables["warren_load_latency_calls"]) == ("provokes it", "")


def test_its_hollow_workers_imitate_no_defect(plan, declare):
    declare("records")
    assert setting(plan(only=("records",)), "repairs")["records"].split(",") == list(known.OF_HOLLOW_WORKERS)


def test_it_tries_a_join_without_listing_the_defect(tmp_path, declare):
    (tmp_path / "warren").write_bytes(qualifications.PROGRAMS["tls"])
    path = declare("manager-join", "managers: 3")
    settings = make_run(tmp_path, str(path), binary=str(tmp_path / "warren"), fixed="records").settings
    assert (settings["errors"], len(settings["manager_hosts"]), settings["judged_fixed"]) == ([], 3, ["records"])


def test_only_qualify_may_run_it(tmp_path, declare):
    path = str(declare("register-crash"))
    run = make_run(tmp_path, path)
    with pytest.raises(StageError, match=r"needs a new cluster: run qualify\.yml with -e part=register-crash\."):
        check.check(run, FakeHost())
    run = make_run(tmp_path, path, {FROM_PARENT: ["_load_scorecard"]})
    check.check(run, FakeHost())
    assert run.state.checked


def test_a_scorecard_adds_only_the_reproducers_of_listed_defects_that_no_part_covers(plan, declare):
    declare("records", covered_by=("load",))
    declare("back-off")
    declare("heartbeats")
    assert names(plan()) == ALWAYS
    found = plan(fixed="records,back-off")
    assert names(found) == [*ALWAYS, "back-off"]
    assert [found.deciders(name) for name in ("records", "back-off")] == [["load"], ["back-off"]]
    assert "back-off" in parts.can_overlap(found, names(found))
    assert found == plan(fixed="records,back-off", only=tuple(names(found)))


def test_a_part_that_does_not_run_covers_nothing(plan, declare):
    declare("records", covered_by=("restart",))
    assert plan(fixed="records").deciders("records") == ["records"]


def test_no_answer_depends_on_the_load_of_the_user(plan):
    load = {"heartbeats": "changes", "latency_seconds": 3, "scale": "massive", "managers": 3}
    found = plan(fixed="heartbeats,lost-updates,manager-join", **load)
    assert list(map(found.deciders, found.fixed)) == [["heartbeats"], ["lost-updates"], ["leader-loss"]]


@pytest.mark.parametrize(
    ("settings", "fields", "options", "reason"),
    [
        ("", {}, {"program": ""}, "only a real Warren can show a repair"),
        ("worker_kind: real", {}, {"worker_kind": "hollow"}, "warren_load_worker_kind is hollow"),
        ("", {"of_worker": True}, {}, "only real workers can show a repair"),
        ("", {"rpcs": ("UpdateServiceImage",)}, {"program": "plaintext"}, "the API has no UpdateServiceImage"),
        ("", {"needs": ("tls",)}, {"program": "plaintext"}, "it needs a build with TLS"),
        ("managers: 3", {}, {}, "manager-join is not listed as fixed"),
        ("managers: 3", {}, ON_HOSTS, "it needs 3 manager hosts"),
        ("workers: 2", {}, ON_HOSTS, "it needs two worker hosts"),
        ("", {"needs": ("sandbox",)}, ON_HOSTS, "it needs the sandbox"),
    ],
)
def test_what_cannot_be_tested_is_refused_or_named_in_the_plan(plan, declare, settings, fields, options, reason):
    declare("records", settings, **fields)
    assert f"records, which cannot run, because {reason}: " in refusal(plan, only=("records",), **options)
    found = plan(fixed="records", **options)
    assert "records" not in names(found)
    assert [*parts.plan_lines(found, names(found))][-1] == f"listed as fixed, but not tested: records, because {reason}"


def test_an_inventory_keeps_its_own_workers(plan, declare, tmp_path):
    declare("orphans", "worker_kind: real, workers: 1", of_worker=True)
    (part,) = plan(only=("orphans",), image="example.org/mine:1", **ON_HOSTS).parts
    assert "warren_load_image" not in part.variables
    facts = ONE_WORKER | part.variables
    run = make_run(tmp_path, facts["warren_load_scenario_file"], facts, sandbox=False, binary=str(tmp_path / "tls"))
    assert (run.workers.real, run.workers.hollow) == (1, 0)


def test_the_sandbox_gives_real_workers_only_to_the_reproducers_that_need_them(plan):
    kinds = setting(plan(only=("orphans", "records"), worker_kind="real"), "worker_kind")
    assert kinds == {"orphans": "real", "records": "hollow"}


def test_a_defect_without_a_reproducer_is_refused_with_the_reason(plan, declare):
    declare("records", why_no_reproducer="nothing provokes it").unlink()
    assert "cannot run, because nothing provokes it" in refusal(plan, only=("records",))


def test_the_plan_names_what_the_chosen_parts_leave_out(plan, declare):
    declare("records", covered_by=("load",))
    declare("back-off")
    found = plan(only=("load",), fixed="records,back-off")
    assert (names(found), found.untested_ids) == (["load"], ["back-off"])
    assert [*parts.plan_lines(found, ["load"])][-1].endswith("back-off, because `part` leaves out the reproducer")


def test_a_machine_that_lacks_something_is_refused_with_the_command_for_the_rest(plan, declare, monkeypatch):
    declare("orphans", "worker_kind: real")
    declare("records")
    no_runc = sandbox_network.NetworkObstacle("runc", "run apt-get install runc", "")
    monkeypatch.setattr(sandbox_network, "machine_obstacle", lambda: no_runc)
    message = refusal(plan, only=("orphans", "records"))
    assert message.startswith("The part orphans needs runc")
    assert message.endswith(" -e part=records")


def test_a_setting_that_breaks_a_reproducer_does_not_leave_it_out(plan, declare):
    declare("records", "worker_kind: real, workers: 0")
    assert refusal(plan, fixed="records").startswith("The part records needs other settings: warren_load_workers is 0")


def test_a_cut_needs_what_the_outage_needs(plan, declare, monkeypatch):
    declare("manager-outage", steps="{phase: create}, {phase: faults, with: {fault: cut, fault_target: leader}}")
    monkeypatch.setattr(machine_needs, "of_outage", lambda: machine_needs.Need("iproute2", "install it"))
    assert refusal(plan, only=("manager-outage",)) == "The part manager-outage needs iproute2: install it."


@pytest.mark.parametrize(("added", "untested"), [(["records"], []), ([], ["records"])])
def test_a_scorecard_is_resumed_with_the_reproducers_that_it_began_with(plan, declare, added, untested):
    declare("records")
    found = plan(fixed="records", resumed=begun([*ALWAYS, *added], ["outage"], {parts.CHOSEN: []}))
    assert (names(found), found.untested_ids) == ([*ALWAYS, *added], untested)


def test_the_plan_counts_the_wait_for_a_free_place(monkeypatch):
    monkeypatch.setattr(parts, "usable_cpus", lambda: 2)

    def minutes(count):
        planned = [parts.Part(str(number), "", seconds=(600.0, 600.0)) for number in range(count)]
        heading = next(parts.plan_lines(parts.Qualification(planned, {}, []), [part.name for part in planned]))
        return heading.rpartition(": ")[2]

    assert (minutes(parts.MAX_AT_ONCE), minutes(parts.MAX_AT_ONCE + 1)) == ("11 to 12 min", "20 min")
