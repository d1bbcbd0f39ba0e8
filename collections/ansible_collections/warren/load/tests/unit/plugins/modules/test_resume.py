# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import os
import re

import pytest
from ansible.module_utils.testing import patch_module_args

from ansible_collections.warren.load.plugins.module_utils.generator.phases import resume_call as resume
from ansible_collections.warren.load.plugins.module_utils.node.state import lock as locks
from ansible_collections.warren.load.plugins.modules import _generator

KILLED, OTHER = "20261123-120102-4f1a", "20261123-130102-00aa"


@pytest.fixture
def run(tmp_path, capsys):
    """Runs the module for a run that left no journal; returns what it exits with."""
    own = {
        "run_id": KILLED,
        "runs_dir": str(tmp_path / "runs"),
        "lock_file": str(tmp_path / "locks/run.json"),
        "steps": [],
        "services": 50,
        "replicas": 3,
    }

    def run(**options):
        with patch_module_args({"call": "_resume", "arguments": {**own, **options}}), pytest.raises(SystemExit):
            _generator.main()
        return json.loads(capsys.readouterr().out)

    return run


@pytest.mark.parametrize(("holder", "said"), [(KILLED, "is still running"), (OTHER, f"in use by .* .run {OTHER}")])
def test_no_run_goes_on_while_one_holds_the_cluster(run, tmp_path, monkeypatch, holder, said):
    """Its engines would be stopped, as if nobody waited for them any more."""
    ended = []
    monkeypatch.setattr(resume, "finished_steps", lambda *_args: {})
    monkeypatch.setattr(locks, "stop_abandoned_runs", lambda *args: ended.append(args))
    now = locks.uptime()
    locks.acquire(str(tmp_path / "locks/run.json"), locks.new_lock("lab", holder, 600, now, os.getpid()), now)
    result = run()
    assert result["failed"]
    assert ended == []
    assert re.search(said, result["msg"])
    locks.release(str(tmp_path / "locks/run.json"), holder, now)
    assert run()["phases"] == {}
    assert len(ended) == 1
