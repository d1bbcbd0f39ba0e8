# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's lines for ansible-runner."""

import json
import subprocess
import sys

from ansible_collections.warren.load.tests.support.documented import DOCS, REPOSITORY, block


def test_the_manual_runs_a_load_test_and_prints_its_verdict(sandbox):
    checkout = sandbox.folder / "checkout"
    (checkout / ".cache/runner/env").mkdir(parents=True)
    for name in ("ansible.cfg", "collections", "inventories", "playbooks"):
        (checkout / name).symlink_to(REPOSITORY / name)
    (checkout / ".cache/runner/env/extravars").write_text(
        json.dumps(sandbox.variables | {"warren_load_clock_factor": 20})
    )
    lines = block(DOCS / "ci.md", "python")
    done = subprocess.run([sys.executable, "-c", lines], cwd=checkout, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    results = json.loads((sandbox.results / "latest/results.json").read_bytes())
    assert (done.stdout.splitlines()[-1], results["run"]["services"]) == (results["judgement"]["verdict"], 5)
