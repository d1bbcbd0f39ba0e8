# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the releases wrote has today's shape once it is loaded, and gains nothing that it did not say.

``7f81323/interrupted`` is a leak-detection.yml on the simulator, killed in its second round. Its path and the machine's
id were replaced. ``88da1aad/resized`` has the journal of a scenario with the phase scale and a service with a command.
"""

import copy
import json
import lzma
import shutil
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler import error_kinds as kinds
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.plugins.module_utils.records import journal, journal_migration
from ansible_collections.warren.load.plugins.module_utils.records.journal import intact
from ansible_collections.warren.load.plugins.module_utils.text.secret_values import REMOVED
from ansible_collections.warren.load.plugins.plugin_utils.qualify.migration import migrate_part
from ansible_collections.warren.load.plugins.plugin_utils.qualify.rows import LEAKS
from ansible_collections.warren.load.plugins.plugin_utils.report.history_text import story
from ansible_collections.warren.load.plugins.plugin_utils.results.loader import load
from ansible_collections.warren.load.plugins.plugin_utils.results.migration import migrate
from ansible_collections.warren.load.plugins.plugin_utils.run.end import unfinished
from ansible_collections.warren.load.plugins.plugin_utils.series.record import Series
from ansible_collections.warren.load.tests.support.stored_runs import RELEASES, UNPACKED

from .reading import read_json

GOLDEN = Path(__file__).parents[1] / "plugins/plugin_utils/golden/runs"


def results_of(release):
    return UNPACKED / release / "results/results.json"


def by_id(rows):
    return {row["id"]: row for row in rows}


def golden(name):
    return json.loads(lzma.decompress((GOLDEN / f"{name}.json.xz").read_bytes()))


def lines_of(path):
    return [json.loads(line) for line in path.read_text().splitlines()]


def test_results_in_today_s_shape_are_not_changed():
    assert load(results_of("55f977f3"), masked=False) == read_json(results_of("55f977f3"))


@pytest.mark.parametrize("release", RELEASES)
def test_results_get_the_keys_that_reports_read_only_once(release):
    document = load(results_of(release), masked=False)
    judgement = document["judgement"]
    assert judgement["summary"].endswith(f": {judgement['reason']}")
    assert [row["id"] for row in judgement["objectives"] if not row["family"]] == []
    assert document["run"]["method"] == read_json(results_of(release))["run"].get("method", 1)
    assert migrate(copy.deepcopy(document)) == document


def test_what_the_first_release_did_not_record_stays_unknown():
    document, stored = load(results_of("2c78807"), masked=False), read_json(results_of("2c78807"))
    assert (document["measurements"], document["audit"]) == (stored["measurements"], stored["audit"])
    assert document["run"].keys() - stored["run"].keys() == {"method"}
    assert [row["id"] for row in document["judgement"]["objectives"] if "basis" in row] == []


def test_a_full_disk_of_0_6_is_that_of_any_node():
    stored = read_json(results_of("6fd67e20"))
    stored["audit"]["test_bed"] = {"kind": "disk", "failure": "the disk of a was full", "remedy": ""}
    assert migrate(stored)["audit"]["test_bed"]["roles"] == ["manager", "worker"]


def test_an_objective_of_0_2_gets_its_family_and_basis():
    rows = by_id(load(results_of("a7e6471"))["judgement"]["objectives"])
    latency, reads = rows["api-latency-p50"], rows["reads-during-create-p50"]
    assert (latency["family"], latency.get("folded")) == ("calls", None)
    assert latency["basis"] == {"interval": "1.68 to 1.82", "rest": "worth 496 calls"}
    assert (reads["family"], reads["folded"], reads["basis"]) == ("reads", True, {"samples": "of 18 reads"})


def test_the_findings_of_0_5_get_their_links():
    findings = by_id(migrate(golden("overloaded"))["findings"])
    profile, failure = findings["cause-calls+reads-calls-lock"], findings["phase-failed-await"]
    assert (profile["families"], profile["role"], profile["offer"]) == (["calls", "reads"], "profile", "profile-view")
    assert profile["arguments"]["function"] == "BoltStore..ListServices"
    assert profile["because"] == f"{profile['advice']}: {profile['command']}"
    assert (failure["phase"], failure["objective"]) == ("await", "containers-running")


def test_the_failed_starts_in_a_log_of_0_5_get_their_kind():
    (hybrid,) = migrate(golden("no-container-starts"))["measurements"]["resources"]["managers"]
    (group,) = hybrid["log"]["error_groups"]
    assert (group["kind"], group["count"]) == (kinds.FAILED_START, 99)


def history_of(*entries, omitted=0):
    history = {"subject": "a", "kind": "service", "entries": list(entries), "omitted": omitted, "said": []}
    document = migrate(read_json(results_of("3c4ad4de")) | {"histories": {"a": history}})
    return [text for _time, text in story(document["histories"]["a"]).whole]


def test_the_omitted_entries_of_a_history_follow_its_first_one():
    kill = {"at": 1.0, "kind": "fault", "fault": "kill", "node": "worker-1", "edge": "start"}
    audit = {"at": 2.0, "kind": "audit", "found": False}
    expected = ["we killed worker-1", "(7 more events)", "after the fault, it is missing"]
    assert history_of(dict(kill), dict(audit), omitted=7) == expected
    assert history_of(dict(kill), kill | {"edge": "end"}, dict(audit), omitted=7) == expected


@pytest.mark.parametrize(
    "path", sorted(UNPACKED.rglob("journal.jsonl")), ids=lambda path: str(path.relative_to(UNPACKED))
)
def test_no_event_of_a_release_counts_as_damaged(path):
    damaged = []
    assert list(journal.read(path, damaged.append))
    assert damaged == []


def test_a_hold_s_kinds_in_a_string_become_a_list_without_values():
    kinds = json.dumps([{"image": "i", "replicas": 1, "env": {"KEY": "private"}, "command": ["private"]}])
    line = {"t": 1, "phase": "hold", "event": "phase-begins", "options": {"image": "i", "replicas": 1, "kinds": kinds}}
    (event,) = intact(journal_migration.migrate([line]))
    assert [(kind.env, kind.command) for kind in event.options.kinds] == [(["KEY"], [REMOVED])]


def test_a_wrong_name_loses_the_fields_of_the_other_service():
    reply = {"at": 1.0, "method": "GetService", "differences": [["name", "'b'", "'a'"], ["replicas", "2", "1"]]}
    (event,) = journal_migration.migrate([reply | {"event": "wrong-reply"}])
    assert event["differences"] == [["name", "'b'", "'a'"]]
    assert history_of(reply | {"kind": "reply"}) == ["GetService returned name 'b' instead of 'a'"]


@pytest.mark.parametrize(
    ("release", "expected"),
    [
        ("a7e6471", ("", [], 6, 0.0)),
        ("90b2eb0e", ("side by side", [], 6, 0.0)),
        ("a78029d0", ("side by side", ["services", "nodes", "containers"], 6, 0.0)),
        ("6fd67e20", ("side by side", [], 12, 0.0)),
    ],
)
def test_a_series_goes_on_as_its_release_began_it(release, expected):
    (folder,) = (UNPACKED / release / "series").iterdir()
    series = Series.find(folder.parent, "ab", folder.name)
    assert (series.method, series.sizes, series.min_rounds, series.overlap) == expected


def test_the_part_of_a_scorecard_of_0_9_is_judged_on_its_counts_of_leaks():
    (path,) = UNPACKED.glob("3c4ad4de/series/*/load/*/results.json")
    document = load(path, masked=False)
    stored_ids = set(by_id(document["judgement"]["objectives"]))
    migrate_part("load", document)
    assert by_id(document["judgement"]["objectives"]).keys() - stored_ids == set(LEAKS.proof)


def test_a_journal_in_today_s_shape_is_not_changed():
    path = UNPACKED / "55f977f3/results/samples/journal.jsonl"
    assert list(journal.read(path)) == lines_of(path)


def test_the_canaries_of_0_8_become_writes_and_answers():
    (path,) = UNPACKED.glob("88da1aad/series/*/power-cut/*/samples/journal.jsonl")
    events, audit = (
        list(journal.read(path)),
        read_json(path.parents[1] / "results.json")["measurements"]["audit_writes"],
    )
    keys = [[event["key"] for event in events if event["event"] == kind] for kind in ("write", "answer")]
    assert sorted(keys[0]) == sorted(keys[1])
    outcomes = [event["outcome"] for event in events if event["event"] == "answer"]
    for outcome in ("acknowledged", "refused", "ambiguous"):
        assert outcomes.count(outcome) == audit["canaries"][outcome]


def test_a_damaged_canary_is_no_intact_write():
    assert list(intact(journal_migration.migrate([{"t": 1, "event": "canary", "name": []}]))) == []


def test_the_journal_of_0_8_gets_a_rollout_s_writes_and_loses_the_words_of_commands():
    path = UNPACKED / "88da1aad/resized/journal.jsonl"
    events, stored = list(journal.read(path)), lines_of(path)
    (rollout,) = (event for event in stored if event["event"] == "rollout")
    writes = {event["id"]: event["fields"] for event in events if event["event"] == "write"}
    assert writes == {service: {"replicas": None, "image": None, "env": None} for service in rollout["replicas"]}
    assert stored[0]["options"]["kinds"][0]["command"] == ["sleep", "3600"]
    assert events[0]["options"]["kinds"][0]["command"] == [REMOVED, REMOVED]


def test_a_killed_run_of_0_1_gets_its_steps_and_rounds(tmp_path):
    folder = shutil.copytree(UNPACKED / "7f81323/interrupted", tmp_path / "run")
    before = {path: path.read_bytes() for path in folder.rglob("*.json*")}
    assert "steps" not in read_json(folder / "begun.json")
    begun = [event["step"] for event in journal.read(folder / unfinished.JOURNAL) if isinstance(event, ev.Begins)]
    assert begun[-2:] == ["create-2", "await-2"]
    assert set(begun) <= {step["key"] for step in unfinished.read_begun(folder)["steps"]}
    assert {"create", "await", "create-2"} <= unfinished.options(folder)["records"].keys()
    assert {path: path.read_bytes() for path in before} == before
