# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Failures as sentences."""

from __future__ import annotations

import contextlib
import dataclasses
from unittest.mock import AsyncMock, Mock

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.errors import (
    NoLeader,
    SecurityError,
    Unimplemented,
    Unreachable,
    classify,
)
from ansible_collections.warren.load.plugins.module_utils.generator.engine.recording import CUT_OFF
from ansible_collections.warren.load.plugins.module_utils.generator.phases import cleanup, runner
from ansible_collections.warren.load.plugins.module_utils.generator.phases.runner import error_message
from ansible_collections.warren.load.plugins.module_utils.records import events as ev

from .conftest import RUN_ID


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("no worker is ready", "No worker is ready."),
        ("worker-1 has no room.", "worker-1 has no room."),
        ("warren_load_image is nginx", "warren_load_image is nginx."),
        ("services: 0 is too few", "services: 0 is too few."),
        ("10.0.0.1:8080 speaks plaintext", "10.0.0.1:8080 speaks plaintext."),
    ],
)
def test_a_sentence_begins_large_unless_a_name_begins_it(text: str, said: str) -> None:
    assert error_message(RuntimeError(text)) == said


@pytest.mark.parametrize(
    ("error", "text"),
    [
        (ValueError("services: 0 must be more than 0"), "services: 0 must be more than 0."),
        (ValueError("the cluster is late."), "The cluster is late."),
        (ValueError("warren_load_image is wrong"), "warren_load_image is wrong."),
        (SecurityError("the CA is wrong"), "The CA is wrong."),
        (Unreachable("nothing answers at x:1", sent=False), "No manager can be reached: nothing answers at x:1; check"),
        (NoLeader("nobody leads"), "The cluster has no leader: nobody leads; check"),
        (
            Unimplemented("unknown method", "UNIMPLEMENTED", "ListNodes"),
            "ListNodes: unknown method (UNIMPLEMENTED)",
        ),
        (ValueError(), "ValueError."),
    ],
)
def test_failures_are_sentences(error, text):
    sentence = runner.error_message(error)
    assert sentence.startswith(text)
    assert sentence.endswith(".")
    assert "\n" not in sentence


def test_a_module_returns_errors_as_plain_strings(monkeypatch, tmp_path):
    params = dict.fromkeys(runner.RUN) | {"run_id": "r", "work_dir": str(tmp_path), "deadline": 60}
    module = Mock(params=params, check_mode=False)
    monkeypatch.setattr(runner, "_module", lambda *_arguments: module)
    monkeypatch.setattr(runner, "connect", AsyncMock(return_value=contextlib.nullcontext()))
    phase = AsyncMock(return_value={"errors": {CUT_OFF: 1}})
    runner.run_phase("latency", phase, dataclasses.make_dataclass("Options", []), renews_claim=False)
    assert list(map(type, module.exit_json.call_args.kwargs["measurements"]["errors"])) == [str]


@pytest.fixture
def module_in_check_mode(monkeypatch, tmp_path):
    params = dict.fromkeys(runner.RUN) | {"run_id": RUN_ID, "work_dir": str(tmp_path), "deadline": 60}
    module = Mock(params=params, check_mode=True, exit_json=Mock(side_effect=SystemExit))
    monkeypatch.setattr(runner, "_module", lambda *_arguments: module)
    monkeypatch.setattr(runner, "connect", AsyncMock(return_value=contextlib.nullcontext()))
    return module


@pytest.mark.parametrize(("services", "changed"), [(0, False), (2, True)])
def test_the_cleanup_runs_in_check_mode_and_reports_what_it_would_change(module_in_check_mode, services, changed):
    module_in_check_mode.params |= dataclasses.asdict(cleanup.Options(RUN_ID))
    measurements = {"services_found": services, "writes": 0}
    phase = AsyncMock(return_value=measurements)
    with pytest.raises(SystemExit):
        runner.run_phase(
            "cleanup",
            phase,
            cleanup.Options,
            changing=("writes",),
            would_change=("services_found",),
            renews_claim=False,
        )
    result = module_in_check_mode.exit_json.call_args.kwargs
    assert result["measurements"] == measurements
    assert result["changed"] is changed
    _cluster, options, _reporter = phase.await_args.args
    assert options.check_mode


def test_a_changing_phase_without_a_check_mode_is_skipped_in_check_mode(module_in_check_mode):
    phase = AsyncMock()
    options_class = dataclasses.make_dataclass("Options", ["run_id"])
    with pytest.raises(SystemExit):
        runner.run_phase("create", phase, options_class, changing=("created",))
    phase.assert_not_called()
    assert module_in_check_mode.exit_json.call_args.kwargs["changed"] is True


def test_the_journal_on_the_generator_has_no_value_that_warren_quotes(module_in_check_mode, tmp_path):
    module_in_check_mode.params["_masked"] = '["MadeUp1salt"]'

    async def phase(_cluster, _options, reporter):
        error = str(classify("UNKNOWN", "cannot store MadeUp1salt", "CreateService"))
        reporter.event(ev.CreateFailed(service="a", error=error))
        return {"errors": {error: 1}}

    with pytest.raises(SystemExit):
        runner.run_phase("create", phase, dataclasses.make_dataclass("Options", []), renews_claim=False)
    assert (tmp_path / "journal.jsonl").read_text().count("cannot store (removed) (UNKNOWN)") == 2
