# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No value of a service reaches a file of a run, and masking breaks no file."""

from __future__ import annotations

import copy
import csv
import gzip
import io
import json
import string
from pathlib import Path
from xml.etree import ElementTree

import pytest
from hypothesis import HealthCheck, example, given, settings
from hypothesis import strategies as st

from ansible_collections.warren.load.plugins.action import report
from ansible_collections.warren.load.plugins.module_utils.api.errors import classify
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.checks.fields import differences
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.workload import Kind
from ansible_collections.warren.load.plugins.module_utils.records import events as ev
from ansible_collections.warren.load.plugins.module_utils.text import masking
from ansible_collections.warren.load.plugins.module_utils.text.failure_reasons import generalise
from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue.variables import EVALUATED, SERVICE_VALUES
from ansible_collections.warren.load.plugins.plugin_utils.results.loader import load
from ansible_collections.warren.load.plugins.plugin_utils.results.redaction import collect_secrets
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble

CORE = st.text(string.ascii_letters, min_size=4, max_size=8).map(lambda letters: f"Zq7{letters}4x")
EDGE = st.text("\"'\\,;:=&<>{}%/ \t\nä€", max_size=4)
QUOTES = (
    str,
    repr,
    json.dumps,
    lambda value: json.dumps(json.dumps(value)),
    lambda value: json.dumps(value, ensure_ascii=False).replace("&", "\\u0026"),
    lambda value: f"{value[:-1]}...",
)
OUR_OWN = ["pass", "not judged", "UNKNOWN", "ListServices", "api-latency-p99", "latency-p99", "manager-1", "0.500000"]


def known(values):
    return collect_secrets({EVALUATED: {SERVICE_VALUES: json.dumps(values)}}, lambda value: value)


def write_run(folder, small, kind, quotes):
    """Write the files of a run whose errors are ``quotes``, from a generator that has masked nothing."""
    secrets = known([*kind.values(), *OUR_OWN])
    errors = [f"CreateService: no {quote} here (UNKNOWN)" for quote in quotes]
    (folder / "samples").mkdir()
    with Reporter(folder / "samples", "create", None) as reporter:
        reporter.event(ev.Begins(options={"image": "a", "replicas": 1, "kinds": [kind.journaled()]}))
        for error in errors:
            reporter.event(ev.CreateFailed(service="wl-1", error=error))
        reporter.samples(("seconds", "error", "size"), [(0.5, error, 1234567890) for error in errors])
    options = copy.deepcopy(small)
    options["measurements"]["create"]["causes"] = dict.fromkeys(errors, 1)
    options["phases"] = [{"name": "create", "status": "failed", "duration": 3.0, "error": " ".join(errors)}]
    assert report._mask_samples(folder / "samples", secrets)[1] == []
    assert report._write_records({"create": {"measurements": options["measurements"]}}, folder / "steps", secrets) == []
    assert report._write_reports(assemble(options, secrets), folder, junit=True)[1] == ""
    return len(set(errors))


def text_of(path: Path) -> str:
    return (gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes()).decode()


@pytest.mark.slow
@settings(max_examples=15, derandomize=True, deadline=None, suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(cores=st.lists(CORE, min_size=3, max_size=3), before=EDGE, after=EDGE)
@example(cores=["Zq7AAAA4x", "Zq7BBBB4x", "Zq7CCCCC4x"], before="", after="==")
def test_no_planted_value_survives_and_every_file_stays_whole(small, tmp_path_factory, cores, before, after):
    value, argument, password = (f"{before}{core}{after}" for core in cores)
    kind = Kind("a", 1, {"COLOUR": value, "SIZE": "1234567890"}, ["sesame", f"--colour={argument}", f"-p{password}"])
    quotes = [quote(planted) for quote in QUOTES for planted in (value, argument, password)]
    folder = tmp_path_factory.mktemp("results") / small["run"]["id"]
    folder.mkdir()
    errors = write_run(folder, small, kind, quotes)

    files = {path.name: text_of(path) for path in folder.rglob("*") if path.is_file()}
    assert {"results.json", "report.html", "report.md", "junit.xml", "create.json", "journal.jsonl"} <= files.keys()
    planted = ("sesame", *(core[:-1] for core in cores))
    assert [(name, part) for name, text in files.items() for part in planted if part in text] == []
    assert sum(load(folder / "results.json")["measurements"]["create"]["causes"].values()) == errors
    assert sum(json.loads(files["create.json"])["measurements"]["create"]["causes"].values()) == errors
    assert ElementTree.fromstring(files["junit.xml"]).find(".//testcase") is not None
    events = [json.loads(line) for line in files["journal.jsonl"].splitlines()]
    assert [event["event"] for event in events] == ["phase-begins", *["failed"] * len(quotes)]
    _header, *rows = csv.reader(io.StringIO(files["create-samples.csv.gz"]))
    assert [(seconds, size) for seconds, _error, size in rows] == [("0.500000", "1234567890")] * len(quotes)
    assert all(error.startswith("CreateService: no ") and error.endswith(" (UNKNOWN)") for _first, error, _last in rows)


def test_values_that_are_our_own_terms_change_nothing(small):
    expected = assemble(copy.deepcopy(small))
    rows = expected["judgement"]["objectives"]
    terms = [row[key] for row in rows for key in ("id", "verdict")]
    assert assemble(small, known([*OUR_OWN, *terms, *expected, expected["run"]["started"]])) == expected


def test_the_generator_masks_an_error_before_it_cuts_or_stores_it():
    value = "made-up 0123456789abcdef salt!"
    with masking.knowing([value]):
        assert str(classify("UNKNOWN", f"no {value}", "GetService")) == "GetService: no (removed) (UNKNOWN)"
        assert "made" not in classify("UNKNOWN", "x" * 1995 + value).details
        assert generalise(f"no {value}") == "no (removed)"
    assert masking.masked(value) == value


@pytest.mark.parametrize(
    ("written", "difference"),
    [
        ({"command": ["run", "open"]}, ("command", "changed", "as written")),
        ({"command": ["run"]}, ("command.length", "2", "1")),
        ({"env": {"KEPT": "open"}}, ("env.KEPT", "changed", "as written")),
    ],
)
def test_a_wrong_command_or_variable_is_found_but_not_shown(written, difference):
    record = message("Service")(name="wl-1", command=["run", "sesame"], env={"KEPT": "sesame"})
    assert list(differences(record, written)) == [difference]
