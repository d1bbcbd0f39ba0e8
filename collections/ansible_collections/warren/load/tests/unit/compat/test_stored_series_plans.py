# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A scorecard and a comparison that keep their plan give their reports again.

Release 02404212 wrote both with Warren v1.6.0: ``qualify.yml``, and ``ab.yml -e runs=3``. The scorecard's parts lack
their samples and logs, and paths were replaced.
"""

import shutil

import pytest

from ansible_collections.warren.load.plugins.action import render
from ansible_collections.warren.load.tests.support.stored_runs import UNPACKED

from .reading import REPORTS, act, assert_same_comparison, outcomes, read_json


def reopened(kind, tmp_path):
    """Return the stored folder, and a copy in which report.yml has written all reports anew."""
    (stored,) = (UNPACKED / "02404212/series").glob(f"{kind}-*")
    copy = shutil.copytree(stored, tmp_path / stored.name, ignore=shutil.ignore_patterns(*REPORTS))
    act(render, results_dir=str(tmp_path), run=copy.name)
    return stored, copy


def test_the_scorecard_has_the_same_verdict_and_rows(tmp_path):
    stored, copy = reopened("qualify", tmp_path)
    before, now = (read_json(folder / "summary.json") for folder in (stored, copy))
    for key in ("verdict", "green", "known_defects", "parts"):
        assert now[key] == before[key]
    states = [{row["id"]: row["state"] for row in summary["rows"]} for summary in (before, now)]
    assert states[0].items() <= states[1].items()
    assert set(outcomes(stored)) <= set(outcomes(copy))


@pytest.mark.slow
def test_the_comparison_has_the_same_result(tmp_path):
    stored, copy = reopened("ab", tmp_path)
    assert_same_comparison(copy, stored)
