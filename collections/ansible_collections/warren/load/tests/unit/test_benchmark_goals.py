# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

import os
import subprocess
import sys

import pytest

from ansible_collections.warren.load.tests.benchmark import releases
from ansible_collections.warren.load.tests.benchmark.goals import holds
from ansible_collections.warren.load.tests.benchmark.releases import judge


@pytest.mark.parametrize(("value", "passes", "said"), [(16, True, "holds"), (17, False, "MISSED")])
def test_a_figure_fails_above_its_limit(capsys, value, passes, said):
    assert holds("modules", value, 16) == passes
    assert capsys.readouterr().out == f"modules: {value} (at most 16): {said}\n"


@pytest.mark.parametrize("machine", [1, 3])
@pytest.mark.parametrize(("cost", "passes"), [(1, True), (2, False)])
def test_twice_the_cost_fails_on_a_machine_of_any_speed(machine, cost, passes):
    pair = [{"CPU": machine, "memory": 5}, {"CPU": machine * cost, "memory": 5}]
    assert judge(*pair, {"CPU": 1.2, "memory": 1.2}, "90b2eb0e") == passes


@pytest.mark.slow
def test_the_benchmarks_that_compare_can_be_imported_in_the_release(tmp_path):
    command = ["git", "archive", releases.RELEASE, *releases.PARTS]
    archive = subprocess.run(command, cwd=releases.ROOT, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f"needs commit {releases.RELEASE} in git's history")
    release, _checkout = releases._copy_sides(tmp_path, archive.stdout)
    files = (releases.ROOT / releases.TESTS).glob("benchmark/bench_*.py")
    modules = [f"{releases.__package__}.{file.stem}" for file in files if "compare(" in file.read_text()]
    assert modules
    done = subprocess.run(
        [sys.executable, "-c", f"import {', '.join(modules)}"],
        env=os.environ | {"PYTHONPATH": str(release / "collections")},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
