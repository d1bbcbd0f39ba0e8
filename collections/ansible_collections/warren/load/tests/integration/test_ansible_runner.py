# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's lines for ansible-runner."""

import json
import re
import subprocess
import sys

from ansible_collections.warren.load.tests.support.documented import DOCS, REPOSITORY, block


def test_the_manual_prints_the_verdict_of_a_load_test_that_has_only_its_own_settings(sandbox):
    checkout = sandbox.folder / "checkout"
    checkout.mkdir(parents=True)
    for name in ("ansible.cfg", "collections", "inventories", "playbooks"):
        (checkout / name).symlink_to(REPOSITORY / name)

    def example(arguments: str) -> str:
        lines = block(DOCS / "ci.md", "python").replace('extravars={"services": 5},', arguments)
        done = subprocess.run([sys.executable, "-c", lines], cwd=checkout, capture_output=True, text=True, check=False)
        return done.stdout + done.stderr

    variables = sandbox.variables | {"warren_load_clock_factor": 20}
    printed = example(f"extravars={variables | {'services': 5}},")
    results = json.loads((sandbox.results / "latest/results.json").read_bytes())
    assert (printed.splitlines()[-1], results["run"]["services"]) == (results["judgement"]["verdict"], 5), printed

    plan = example(f"extravars={variables | {'scale': 'medium'}}, cmdline='--check',")
    assert re.search(r"Creates: +200 services", plan), plan
