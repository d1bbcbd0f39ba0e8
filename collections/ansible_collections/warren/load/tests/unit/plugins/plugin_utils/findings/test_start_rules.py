# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the summary says when containers do not start."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.objectives.judging import judge
from ansible_collections.warren.load.plugins.module_utils.objectives.rows import load_rows
from ansible_collections.warren.load.plugins.plugin_utils._run.assembly import assemble
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.plugins.plugin_utils.report.content import content
from ansible_collections.warren.load.plugins.plugin_utils.report.summary import summary
from ansible_collections.warren.load.plugins.plugin_utils.results.failed_starts import failed_start_metrics
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives

SLEEPER = {"kind": "worker", "process": "w1", "families": ["containers"], "state": "sleeping", "share": 100, "total": 3}
SLEEPER |= {"function": "stopContainer", "frames": ["stopContainer (worker.go:1)"], "profile": "p"}


def reason(text, count, container="aaaaaaaa", *, certain=True):
    return {"text": text, "count": count, "ids": [container], "certain": certain}


def worker(name, *reasons, **more):
    log = {"name": name, "pid": 7, "read": True, "output": "file", "place": "/my log", "reasons": list(reasons)}
    return {"item": {"host": name}, "_worker_logs": [log | more]}


@pytest.fixture
def said(small):
    def summarize(*workers, started=0, failed=27, expected=9, hollow=False, errors=None, **more):
        measured = small["measurements"]
        measured["await"] |= {"expected": expected, "running": started, "ever_running": started}
        measured["await"] |= {"failed_starts": {"node-1": failed}, "start_errors": errors or {}}
        measured |= {"invariants": {"containers_changed": failed}, "sites": [SLEEPER], **more}
        run = {"services": [{"ids": ["aaaaaaaa-1"]}, {"ids": ["bbbbbbbb-1"], "failing": True}]}
        measured["failed_starts"] = failed_start_metrics(workers, run, measured, real_workers=not hollow)
        small["judgement"] = judge(measured, small["audit"], load_rows(built_in_objectives()), scale="small")
        return " ".join(render(summary(content(assemble(small)))[1:]).split())

    return summarize


@pytest.mark.parametrize("started", [0, 6])
def test_the_count_and_the_most_frequent_reason_come_first(said, started):
    first, second = worker("w1", reason("404", 11), reason("no runc", 9)), worker("w2", reason("no runc", 7))
    text = said(first, second, started=started)
    assert text.startswith(f"✗ {started} of 9 containers started. - w1, w2 logged 16 times: no runc.")
    assert "goroutine" not in text
    assert "Replaced" not in text.partition("Verdict")[2]


def test_replacements_that_started_do_not_hide_the_failures(said):
    text = said(worker("w1", reason("busy", 2)), started=9, failed=2)
    assert text.startswith("✗ 9 of 9 containers started, after 2 failed attempts. - w1 logged 2 times: busy.")


def test_other_containers_and_vague_lines_do_not_outvote_the_reason(said):
    noise = reason("noise", 99, "cccccccc"), reason("noise", 99, "bbbbbbbb"), reason("noise", 99, certain=False)
    assert "noise" not in said(worker("w1", *noise, reason("no runc", 27)))


def test_one_failure_does_not_explain_an_overload(said):
    text = said(worker("w1", reason("busy", 1)), started=100, failed=1, expected=1000)
    assert "containers started" not in text
    assert "goroutine" in text
    assert "logged once: busy" in text


def test_containers_that_exit_did_start(said):
    assert "containers started" not in said(worker("w1"), containers={"died": 27, "hosts": ["w1"]})


def test_hollow_workers_have_no_log_to_look_for(said):
    assert "sudo" not in said(hollow=True)


def test_a_warren_that_records_the_error_needs_no_log(said):
    assert "Warren recorded 27 times: no runc." in said(errors={"no runc": 27})


@pytest.mark.parametrize(
    ("log", "advice"),
    [
        ({"read": True}, "sudo cat '/my log' | less"),
        ({}, "sudo cat '/my log' | grep"),
        ({"output": "journal", "place": "w.service"}, "sudo journalctl -u w.service"),
        ({"output": "docker", "place": "abc"}, "sudo docker logs abc"),
        ({"output": "terminal", "place": "/dev/pts/3"}, "the terminal /dev/pts/3"),
        ({"output": "pipe"}, ">warren.log 2>&1"),
        ({"output": "unknown"}, "/proc/7/fd/1"),
        (None, "journalctl -q _COMM=warren"),
    ],
)
def test_without_a_reason_it_says_how_to_see_the_log(said, log, advice):
    text = said(*([] if log is None else [worker("w1", **{"read": False, **log})]))
    assert text.startswith("✗ 0 of 9 containers started")
    assert advice in text


@pytest.mark.parametrize("errors", [27, 28])
def test_the_log_s_errors_are_repeated_only_if_there_are_others(said, errors):
    resources = {"workers": [{"name": "w1", "log": {"error": errors, "first_error": "x"}}]}
    assert ("the first was" in said(worker("w1", reason("no runc", 27)), resources=resources)) == (errors > 27)


def test_the_count_also_leads_an_invalid_run(said, small):
    small["measurements"]["await"]["cpu_shortage"] = "the hosts had too little CPU"
    small["phases"] = [{"name": "await", "status": "failed", "error": "it gave up"}]
    assert said(worker("w1", reason("timeout", 27))).startswith("! 0 of 9 containers started")
