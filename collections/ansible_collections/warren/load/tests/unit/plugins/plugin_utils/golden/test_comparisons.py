# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole summaries of real comparisons. UPDATE_GOLDEN=1 rewrites them; read what changed before you commit it.

Profiles are too large to keep, so each case has the functions that its profiles named.
"""

from __future__ import annotations

import json
import os
import tarfile
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.compare import sizes
from ansible_collections.warren.load.plugins.plugin_utils.compare.profiles.profile_gains import Gain, Gains
from ansible_collections.warren.load.plugins.plugin_utils.compare.reports import set_report, two_sets
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.plugins.plugin_utils.series import reporting
from ansible_collections.warren.load.plugins.plugin_utils.series.driver import STOPPED
from ansible_collections.warren.load.plugins.plugin_utils.series.record import Series

CASES = Path(__file__).with_name("comparisons")


@pytest.mark.parametrize("name", sorted(path.name.partition(".")[0] for path in CASES.glob("*.tar.xz")))
@pytest.mark.usefixtures("plain_shell")
def test_summary(name, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    home = tmp_path / "results"
    with tarfile.open(CASES / f"{name}.tar.xz") as archive:
        for member in archive:
            (home / member.name).parent.mkdir(parents=True, exist_ok=True)
            (home / member.name).write_bytes(archive.extractfile(member).read())
    functions, verdict = (json.loads((home / f"{stem}.json").read_bytes()) for stem in ("functions", "verdict"))
    small = {kind: [Gain(*fields) for fields in found] for kind, found in functions.get("small", {}).items()}
    monkeypatch.setattr(two_sets, "_profile_changes", lambda *_given: Gains(pages={"cpu.html": ""}, notes=[], **small))
    monkeypatch.setattr(sizes, "_gains", lambda rounds, _changes: [Gain(*fields) for fields in functions[rounds.id]])
    series = Series.find(home, "ab", next(home.glob("ab-*")).name)

    stopped = STOPPED.format(2) if series.pending() else ""
    report = reporting.report(series, {"stop_reason": stopped, "new_program": {"warren_load_binary": "bin/warren"}})
    text = render(set_report.summary(report, f"results/{series.id}/report.html")) + "\n"
    if os.environ.get("UPDATE_GOLDEN"):
        (CASES / f"{name}.txt").write_text(text, encoding="utf-8")
    assert report.verdict == verdict
    assert text == (CASES / f"{name}.txt").read_text(encoding="utf-8")
