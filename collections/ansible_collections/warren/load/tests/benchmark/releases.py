# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measures this checkout beside a release, because only a ratio from one run is independent of the machine.

Each side is a copy of the product, in which the benchmark runs again as a child process. The release runs its own
version of the benchmark, because Python names change between releases. The sides run at the same time, so that the
machine's noise hits both alike. Needs git's history.
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import typing as t
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND, Limit, holds
from ansible_collections.warren.load.tests.benchmark.playbooks import ROOT, SIDE_VARIABLE, machine

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping, Sequence

RELEASE = "02404212"  # the limits of the benchmarks are ratios to this commit
PARTS = ("ansible.cfg", "collections", "inventories", "playbooks", "plugins")
TESTS = "collections/ansible_collections/warren/load/tests"
OUTPUT_VARIABLE = "WARREN_LOAD_BENCHMARK_OUTPUT"  # the file to which a side writes its figures

Figures = dict[str, float]


def is_side() -> bool:
    """Return whether this process measures one side."""
    return OUTPUT_VARIABLE in os.environ


def compare(
    measure: Callable[[], Figures],
    limits: Mapping[str, float],
    *,
    release: str = RELEASE,
    together: bool = True,
    one_core: bool = False,
    rounds: int = 1,
) -> int:
    """Run ``measure`` on both sides, and hold each figure's ratio against its limit. Return the exit code.

    Set ``one_core`` for single-threaded work. Each side would otherwise stay on a core of its own, and one core of a
    shared VM can be 1.5 times as fast as the other for seconds. Each figure is the mean of ``rounds`` measurements.
    """
    if is_side():
        Path(os.environ[OUTPUT_VARIABLE]).write_text(json.dumps(measure()), encoding="utf-8")
        return 0
    print(machine(), flush=True)
    with (
        both_sides(release) as sides,
        ThreadPoolExecutor(2 if together else 1, initializer=_pin_to_one_core if one_core else None) as pool,
    ):
        pairs = [tuple(pool.map(_measure_side, sides, range(2))) for _round in range(rounds)]
    before, after = map(means, zip(*pairs, strict=True))
    return int(not judge(before, after, limits, release))


@contextlib.contextmanager
def both_sides(release: str) -> Iterator[tuple[Path, Path]]:
    """Yield a copy of the release, and one of the checkout. Exit if git does not have the release."""
    archive = subprocess.run(["git", "archive", release, *PARTS], cwd=ROOT, capture_output=True, check=False)
    if archive.returncode:
        print(f"skipped: needs commit {release} in git's history")
        sys.exit(NOT_AT_HAND)
    with tempfile.TemporaryDirectory(prefix="wl-bench-") as folder:
        yield _copy_sides(Path(folder), archive.stdout)


def plain_environment() -> dict[str, str]:
    """Unbuffered, Python reads a pipelined module byte by byte. Without bytecode, each start compiles Ansible again."""
    unset = ("PYTHONUNBUFFERED", "PYTHONDONTWRITEBYTECODE", "ANSIBLE_CONFIG", "PYTHONPATH")
    return {name: value for name, value in os.environ.items() if name not in unset}


def judge(before: Figures, after: Figures, limits: Mapping[str, float | Limit], release: str) -> bool:
    """Print each figure of the release and of the checkout, and return whether all ratios are within their limits."""
    held = [
        holds(f"{name}, {after[name]:.3g} against {before[name]:.3g} at {release}", after[name] / before[name], limit)
        for name, limit in limits.items()
    ]
    return all(held)


def means(rounds: Sequence[Figures]) -> Figures:
    return {name: statistics.fmean(figures[name] for figures in rounds) for name in rounds[0]}


def _pin_to_one_core() -> None:
    """Pin the calling thread, and so the processes that it starts."""
    if sys.platform == "linux":
        os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})


def _copy_sides(folder: Path, archive: bytes) -> tuple[Path, Path]:
    release, checkout = folder / "release", folder / "checkout"
    release.mkdir()
    subprocess.run(["tar", "-x"], cwd=release, input=archive, check=True)
    no_bytecode = shutil.ignore_patterns("__pycache__", "output")
    for part in PARTS[1:]:
        shutil.copytree(ROOT / part, checkout / part, symlinks=True, ignore=no_bytecode)
    shutil.copy(ROOT / PARTS[0], checkout)
    return release, checkout


def _measure_side(tree: Path, side: int) -> Figures:
    output = tree / "figures.json"
    environment = plain_environment()
    environment |= {"PYTHONPATH": str(tree / "collections"), OUTPUT_VARIABLE: str(output), SIDE_VARIABLE: str(side)}
    command = [sys.executable, "-m", sys.modules["__main__"].__spec__.name, *sys.argv[1:]]
    if subprocess.run(command, cwd=tree, env=environment, check=False).returncode:
        sys.exit(f"The benchmark failed in the {tree.name}.")
    return json.loads(output.read_text(encoding="utf-8"))
