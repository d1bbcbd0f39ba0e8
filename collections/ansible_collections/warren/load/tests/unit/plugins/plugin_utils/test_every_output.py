# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No form of a secret in any output. What a playbook shows while it runs is in tests/integration/test_secrets.py."""

from __future__ import annotations

import base64
import gzip
import html
import json
import tarfile
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from urllib.parse import quote

import pytest

from ansible_collections.warren.load.plugins.action import diagnose, evidence
from ansible_collections.warren.load.plugins.module_utils.generator.engine.status import Status
from ansible_collections.warren.load.plugins.module_utils.node.inspection import diagnostics as on_node
from ansible_collections.warren.load.plugins.module_utils.node.processes import supervision
from ansible_collections.warren.load.plugins.module_utils.node.sampler import log_lines
from ansible_collections.warren.load.plugins.module_utils.text.csv_cells import format_cell
from ansible_collections.warren.load.plugins.module_utils.text.masking import Secrets
from ansible_collections.warren.load.plugins.module_utils.text.secret_values import REMOVED
from ansible_collections.warren.load.plugins.plugin_utils.compare.reports.two_runs import compare, report
from ansible_collections.warren.load.plugins.plugin_utils.report import reports
from ansible_collections.warren.load.plugins.plugin_utils.report.markdown import report_markdown
from ansible_collections.warren.load.plugins.plugin_utils.results.file_masking import mask_file_content
from ansible_collections.warren.load.plugins.plugin_utils.results.loader import load
from ansible_collections.warren.load.plugins.plugin_utils.results.plain_data import encode
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.tests.support.secret_forms import DIGEST, FORMS, PACKED, SECRET

VALUE = "vault: of/my+own&1"
"""A value that only variables say to be secret: nothing in a text shows it."""
VALUES = (
    VALUE,
    quote(VALUE, safe=""),
    json.dumps(VALUE),
    html.escape(VALUE),
    base64.b64encode(f"me:{VALUE}".encode()).decode(),
)
KNOWN = Secrets([VALUE])
TRACES = (
    SECRET,
    VALUE,
    quote(VALUE, safe=""),
    html.escape(VALUE),
    DIGEST,
    DIGEST.upper(),
    "dXNlcjpT",
    VALUES[-1][8:-4],
)


def of_a_run(small: dict[str, Any], text: str) -> dict[str, bytes]:
    """The reports of a run in which everything that can speak says the text."""
    options = {
        **small,
        "findings": [f"It said {text}"],
        "phases": [{"name": "create", "status": "failed", "duration": 3.0, "error": text}],
        "plan": {"notes": [text]},
        "measurements": {**small["measurements"], "create": {"causes": {text: 3}, "errors": {f"x {text}": 1}}},
        "judgement": {**small["judgement"], "summary": text},
    }
    document = assemble(options, KNOWN)
    return {"results.json": encode(document), **reports.files(document, Path("/nowhere"))}


def of_an_older_run(small: dict[str, Any], folder: Path, text: str) -> dict[str, bytes | str]:
    """What playbooks report and compare make of a document that no masker has seen."""
    document = assemble(small)
    document["findings"].append({"id": "given", "severity": "note", "sentence": f"It said {text}.", "because": text})
    document["run"]["seed"] = text
    (folder / "results.json").write_text(json.dumps(document))
    read = load(folder / "results.json")
    other = {**read, "run": {**read["run"], "seed": 1}}
    return {**reports.files(read, folder), "compare.md": f"{report_markdown(report(compare(read, other)))} {REMOVED}"}


def of_samples(text: str) -> dict[str, bytes]:
    """Files that came from the generator."""
    event = json.dumps({"event": "failed", "error": text}).encode()
    samples = gzip.compress(f"0.1,wl-1,failed,{format_cell(text)}\n".encode())
    return {
        "journal.jsonl": mask_file_content("journal.jsonl", event, KNOWN),
        "samples.csv.gz": gzip.decompress(mask_file_content("create-samples.csv.gz", samples, KNOWN)),
    }


def of_a_host(folder: Path, text: str) -> dict[str, str]:
    """What comes from a process and its log, without the values that only the controller knows."""
    log = folder / "log"
    log.write_text(f"Manager is running.\n{text}\nFailed to start\n", encoding="utf-8", newline="")
    seen = {"processes": [{"name": "manager-1", "log_file": str(log), "pid": None}]}
    on_node.pack([], seen, str(folder / "packed.tar.gz"), only_logs=True)
    evidence._mask_archive(folder / "packed.tar.gz", KNOWN)
    with tarfile.open(folder / "packed.tar.gz") as archive:
        packed = archive.extractfile("manager-1.log").read().decode()
    assert "Manager is running." in packed
    Status(folder, "create").update(0, 1, "services", text, now=True)
    return {
        "archive": packed,
        "last words": "\n".join(supervision.log_tail(str(log))),
        "first error": log_lines.format_line(f"Failed to log in: {text}"),
        "status.json": (folder / "status.json").read_text(),
    }


def of_diagnose(folder: Path, text: str) -> dict[str, str]:
    """What is wrong with a cluster, where a host says the text."""
    action = diagnose.ActionModule.__new__(diagnose.ActionModule)
    action._task = SimpleNamespace(check_mode=False)
    action._templar = SimpleNamespace(template=lambda value: value)
    options = {
        "managers": ["m1"],
        "workers": [],
        "hosts": {"m1": {"msg": text}},
        "cluster": {},
        "real_workers": True,
        "provider": "",
        "_ours": True,
        "_embedded": False,
        "_endpoint": False,
        "_unguarded": {},
        "folder": str(folder / "diagnosis"),
    }
    result = action.act(options, {"my_password": VALUE})
    return {"diagnosis.txt": (folder / "diagnosis/diagnosis.txt").read_text(), "diagnose": json.dumps(result)}


@pytest.mark.slow
@pytest.mark.parametrize("which", ["run", "older run", "samples", "host", "diagnose"])
def test_no_form_of_a_secret_survives_in_any_output(small, tmp_path, which, capsys):
    makers: dict[str, Callable[[str], dict[str, Any]]] = {
        "run": lambda text: of_a_run(small, text),
        "older run": lambda text: of_an_older_run(small, tmp_path, text),
        "samples": of_samples,
        "host": lambda text: of_a_host(tmp_path, text),
        "diagnose": lambda text: of_diagnose(tmp_path, text),
    }
    looked, left = 0, []
    for text in (*FORMS, *PACKED, *VALUES):
        for name, output in makers[which](text).items():
            if text in VALUES and (which == "older run" or name in ("last words", "first error", "status.json")):
                continue  # made where nobody is told what others keep secret; on a host, the controller masks it again
            looked += 1
            shown = output if isinstance(output, str) else output.decode()
            shown = shown.replace("9f86d081884c7d65" * 4, "")
            left += [f"{name}: {text!r}" for trace in TRACES if trace in shown]
            assert REMOVED in shown, (name, text)
    with capsys.disabled():
        print(f"\n{looked} outputs of {which} with a secret in each: {len(left)} survive")
    assert left == []
