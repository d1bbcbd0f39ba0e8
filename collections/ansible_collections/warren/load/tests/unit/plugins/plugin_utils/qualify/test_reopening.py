# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""report.yml on the folder of a series that was copied to another place."""

from __future__ import annotations

import json
import shutil
import tarfile
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.text.masking import Secrets
from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import command_line, shell
from ansible_collections.warren.load.plugins.plugin_utils.qualify import reopening, scorecard
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.plugins.plugin_utils.report.command import record_typed
from ansible_collections.warren.load.plugins.plugin_utils.results.results_error import ResultsError
from ansible_collections.warren.load.plugins.plugin_utils.series.record import Series
from ansible_collections.warren.load.tests.support.scorecards import CASES, Stored

REPORTS = ("report.txt", "report.md", "report.html")
pytestmark = pytest.mark.usefixtures("plain_shell")


@pytest.fixture(autouse=True)
def typing(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def set_command(playbook, **variables):
        command = shell.PlaybookCommand([f"warren.load.{playbook}"], variables=variables)
        monkeypatch.setattr(command_line, "typed", lambda: command)

    set_command("qualify", warren_load_binary="warren", resume="latest", db="hunter2", ansible_password="hunter2")
    return set_command


def opened_copy(folder, typing):
    """Move a series away without its reports, and open it as a colleague does."""
    copy = Path(shutil.move(folder, "from a colleague"))
    for name in (*REPORTS, "summary.json", "junit.xml"):
        (copy / name).unlink(missing_ok=True)
    typing("report", run=str(copy))
    found = reopening.find(Path("results"), str(copy))
    return found, reopening.open_folder(found, write=True)


@pytest.mark.parametrize(("name", "verdict"), [("green", "pass"), ("red", "fail")])
def test_a_scorecard_is_the_same_elsewhere(tmp_path, typing, name, verdict):
    stored = Stored(name, tmp_path / "results")
    stored.plan.fixed.append("failover")
    card = stored.card()
    stored.series.end({"plan": stored.plan.stored()})
    copy, opened = opened_copy(stored.series.folder, typing)
    assert (opened.outcome["verdict"], json.loads((copy / "summary.json").read_bytes())) == (verdict, card.summary)
    assert render(opened.lines) == render(scorecard.lines(card, "from a colleague/report.html"))
    command = f"warren.load.qualify -e warren_load_binary=warren -e warren_load_seed={stored.series.seed}"
    for file in REPORTS:
        assert command in " ".join((copy / file).read_text().replace("\\\n", "").split())
    assert "hunter2" not in (copy / "series.json").read_text()


def test_a_comparison_keeps_its_threshold_and_its_duration(tmp_path, typing):
    typing("ab", base_binary="old", new_binary="new", threshold=900)
    with tarfile.open(min(CASES.with_name("comparisons").glob("*.tar.xz"))) as archive:
        archive.extractall("results", filter="data")
    series = Series.find(tmp_path / "results", "ab", "latest")
    series.end({"threshold": "900"})
    copy, _opened = opened_copy(series.folder, typing)
    assert json.loads((copy / "summary.json").read_bytes())["threshold"] == 900
    assert "warren.load.ab -e base_binary=old -e new_binary=new -e threshold=900" in (copy / "report.md").read_text()
    all_rounds = sum(Series.read(file.parent).seconds for file in copy.rglob("series.json"))
    assert float(ET.parse(copy / "junit.xml").getroot().get("time")) == pytest.approx(all_rounds)


def test_a_value_that_is_a_known_secret_is_not_recorded(typing):
    typing("qualify", warren_load_image="registry/hunter2", services=3)
    assert record_typed(Secrets(["hunter2"]))["variables"] == {"warren_load_image": "(removed)", "services": 3}


def test_a_scorecard_of_an_earlier_release_is_shown_as_it_was_written(tmp_path):
    stored = Stored("red", tmp_path / "results")
    folder = stored.series.folder
    with pytest.raises(ResultsError, match=f"has no report yet: .* -e resume={folder.name}"):
        reopening.open_folder(folder, write=True)
    scorecard.write_all(stored.card(), folder)
    opened = reopening.open_folder(reopening.find(tmp_path / "results", "latest-qualify"), write=True)
    assert (opened.outcome["verdict"], opened.outcome["green"], opened.files) == ("fail", False, [])
    assert render(opened.lines).startswith((folder / "report.txt").read_text())


@pytest.mark.parametrize("content", ["", "[]", '{"verdict": "pass", "green": "no", "summary": ""}'])
def test_a_damaged_summary_is_named(tmp_path, content):
    (tmp_path / "summary.json").write_text(content)
    with pytest.raises(ResultsError, match=r"summary\.json is damaged"):
        reopening.open_folder(tmp_path, write=False)
