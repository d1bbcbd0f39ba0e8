# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.explain.families.findings import find
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings import start_rules
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Evidence
from ansible_collections.warren.load.plugins.plugin_utils.measure.containers.failed_starts import failed_start_metrics
from ansible_collections.warren.load.tests.support.json_arguments import taking_json


@pytest.mark.parametrize(
    ("reason", "remedy"),
    [
        (
            'runtime "io.containerd.runc.v2" binary not installed "containerd-shim-runc-v2"',
            "Install the packages containerd and runc",
        ),
        ("start failed: unsupported shim version (3): not implemented", "start Warren with --external-containerd"),
    ],
)
def test_a_missing_or_unsupported_shim_has_its_remedy(reason, remedy):
    reasons = [{"text": f"failed to start shim: {reason}", "count": 9, "processes": ["manager-1"]}]
    failed = {"is_cause": True, "started": 0, "expected": 3, "attempts": 9, "reasons": reasons}
    (advice,) = (finding.advice for finding in find({"measurements": {"failed_starts": failed}}) if finding.advice)
    assert remedy in advice


LOG = {"name": "w1", "read": False, "output": "file", "place": "/var/log/my warren.log"}
AWAITED = {"expected": 3, "ever_running": 0, "failed_starts": {"w1": 9}}


def metrics(logs, awaited=None, services=(), real_workers=True):
    samplers = [{"item": {"host": "node-1"}, "_worker_logs": logs}]
    measurements = {"await": AWAITED | (awaited or {})}
    return taking_json(failed_start_metrics)(samplers, {"services": services}, measurements, real_workers=real_workers)


@pytest.mark.parametrize(
    ("logs", "why", "advice", "command"),
    [
        ([], "this run could read no worker's log", "Look at Warren's terminal", "_COMM=warren"),
        ([LOG], "the log of w1 could not be read", "run this on node-1", "sudo cat '/var/log/my warren.log' | grep"),
        (
            [LOG | {"read": True, "output": "journal", "place": "warren"}],
            "none was recognised in the log of w1",
            "run this on node-1",
            "sudo journalctl -u warren | less +G",
        ),
        (
            [LOG | {"output": "", "pid": 7}],
            "could not be read",
            "run this on node-1",
            "_PID=7; grep -D skip . /proc/7/fd/1",
        ),
        ([LOG | {"output": "discarded"}], "goes to /dev/null", "Start Warren with its output in a file", ""),
        (
            [LOG | {"output": "terminal", "place": "/dev/pts/1"}],
            "the terminal /dev/pts/1",
            "Look for the reason there",
            "",
        ),
        ([LOG | {"name": "w0"}, LOG], "the log of w1", "run this on node-1", "sudo cat"),
    ],
)
def test_failed_starts_without_a_reason_say_where_to_look(logs, why, advice, command):
    headline, reason = start_rules.failed_starts(Evidence({"measurements": {"failed_starts": metrics(logs)}}))
    assert headline.sentence == "0 of 3 containers started"
    assert reason.sentence.startswith("9 attempts failed on w1. Warren's API gives no reason, and ")
    assert why in reason.sentence
    assert advice in reason.advice
    assert command in reason.command if command else not reason.command


def logged(text, certain, *ids):
    return {"text": text, "certain": certain, "count": 2, "ids": ids}


@pytest.mark.parametrize(
    ("reasons", "recorded", "expected"),
    [
        ([logged("sure", True), logged("maybe", False)], {"api": 1}, ["sure"]),
        ([logged("maybe", False)], {"api": 1}, ["api"]),
        ([logged("maybe", False)], {}, ["maybe"]),
        ([logged("ours", True, "a"), logged("meant to fail", True, "b"), logged("foreign", True, "c")], {}, ["ours"]),
    ],
)
def test_the_most_certain_reasons_about_our_containers_are_kept(reasons, recorded, expected):
    services = [{"ids": ["a"]}, {"ids": ["b"], "failing": True}]
    failed = metrics([LOG | {"reasons": reasons}], {"start_errors": recorded}, services)
    assert [reason["text"] for reason in failed["reasons"]] == expected


def test_logged_failures_count_before_a_heartbeat_has_reported_them():
    failed = metrics([LOG | {"reasons": [logged("sure", True)]}], {"failed_starts": {}})
    assert (failed["attempts"], failed["is_cause"]) == (2, True)


def test_hollow_workers_without_a_reason_have_no_failed_starts():
    assert metrics([], real_workers=False) == {}
