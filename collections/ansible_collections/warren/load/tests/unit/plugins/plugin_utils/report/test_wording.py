# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Values as every report shows them."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.report.wording import (
    build_text,
    interval_text,
    mark_sentence,
    value_text,
)
from ansible_collections.warren.load.tests.support.documents import document_with


@pytest.mark.parametrize(
    ("value", "text"),
    [(4.9991, "4.999 s"), (5.00004, "5.00004 s"), (5, "5 s"), (4.9849, "4.98 s"), (499.7, "499.7 s"), (None, "–")],
)
def test_a_value_is_not_rounded_to_its_limit(value, text):
    assert value_text({"value": value, "unit": "s", "limits": {"target": 5, "acceptable": 500}}) == text


def test_a_lower_bound_is_marked():
    assert value_text({"value": 10, "unit": "s", "at_least": True}) == "≥ 10 s"


@pytest.mark.parametrize(
    ("settings", "stats", "end"),
    [
        ({}, {}, "worker."),
        (
            {"fixed": ["placement", "records", "reconnect"]},
            {},
            "worker with a worker-side fix for reconnect and orphans.",
        ),
        ({"fixed": ["reconnect"]}, {"repairs": [], "mode": "changes"}, "worker, but report only changes."),
    ],
)
def test_hollow_workers_say_whom_they_imitate(settings, stats, end):
    document = {"environment": {}, "run": {"settings": settings}, "measurements": {"hollow": stats}}
    assert mark_sentence("hollow", document_with(document)).endswith(f"imitate v1.6.0's {end}")


def test_a_value_keeps_a_unit_that_is_unknown():
    assert value_text({"value": 3, "unit": "widgets"}) == "3 widgets"


def test_an_interval_without_a_lower_bound():
    entry = {"id": "mine", "verdict": "pass", "low": None, "high": 4.5, "basis": {"interval": "– to 4.5"}}
    assert interval_text(entry) == "4.5 or less"


def test_hollow_workers_beside_real_ones_are_counted():
    document = {"environment": {"workers_ready": 5, "hollow_workers": 3}, "run": {}, "measurements": {}}
    assert mark_sentence("hollow", document_with(document)).startswith("Hollow workers (3 of 5) run no containers")


def test_a_build_says_if_its_file_was_replaced():
    program = {"name": "warren", "sha256": "9f86d081884c7d65", "replaced": True}
    assert build_text(program) == "warren, sha256 9f86d081884c, started before its file was replaced"
