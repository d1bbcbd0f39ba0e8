# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The CPU time in which load-small packs, compiles and imports modules in the sandbox, as a share of a release's.

Needs git's history and Python 3.12. Both sides are copies without bytecode, and run with the same Python and Ansible.
They run at the same time, because the CPU time of the same work depends on what else the machine does.

`python -m ansible_collections.warren.load.tests.benchmark.bench_module_starts`; exit code 1 if the figure is missed.
"""

from __future__ import annotations

import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ansible_collections.warren.load.tests.benchmark.goals import holds
from ansible_collections.warren.load.tests.benchmark.playbooks import PORT_BASE, ROOT, machine, playbook

RELEASE = "90b2eb0e"
GOAL = 0.5
NOT_AT_HAND = 77
PROBE = Path(__file__).parents[1] / "support/start_costs"
PARTS = ("ansible.cfg", "collections", "inventories", "playbooks", "plugins")


def start_costs(checkout: Path, port_base: int) -> float:
    """Run load-small in a checkout, print what its module starts cost, and return the sum in CPU seconds."""
    log = checkout / "costs"
    command, environment = playbook(checkout / "state", "load-small")
    command += ["-e", f'{{"warren_load_port_base": {port_base}}}']
    environment |= {"PYTHONPATH": str(PROBE), "START_COSTS": str(log)}
    del environment["PYTHONUNBUFFERED"]  # with it, Python reads a pipelined module byte by byte
    environment.pop("PYTHONDONTWRITEBYTECODE", None)  # Ansible and the libraries have bytecode, as they do for users
    done = subprocess.run(command, cwd=checkout, env=environment, check=False, capture_output=True, text=True)
    if done.returncode:
        sys.exit(f"{checkout.name} ended with {done.returncode}:\n{done.stdout[-3000:]}{done.stderr[-1000:]}")
    rows = [line.split() for line in log.read_text(encoding="utf-8").splitlines()]
    pack, start = (sum(float(row[2]) for row in rows if row[0] == kind) for kind in ("pack", "start"))
    built, started = (Counter(row[1] for row in rows if row[0] == kind) for kind in ("pack", "start"))
    if not built or built != started:
        sys.exit(f"{checkout.name}: the probe saw {dict(built)} built, but {dict(started)} started")
    print(f"{checkout.name}: {started.total()} starts, {pack:.2f} s to pack, {start:.2f} s to start", flush=True)
    return pack + start


def main() -> int:
    """Print both sides and their ratio; 1 if it is missed."""
    archive = subprocess.run(["git", "archive", RELEASE, *PARTS], cwd=ROOT, capture_output=True, check=False)
    if archive.returncode or sys.version_info < (3, 12):
        print(f"Needs commit {RELEASE} and Python 3.12 or newer.")
        return NOT_AT_HAND
    print(machine(), flush=True)
    with tempfile.TemporaryDirectory(prefix="warren-load-bench-") as folder:
        release, today = Path(folder, RELEASE), Path(folder, "checkout")
        release.mkdir()
        subprocess.run(["tar", "-x"], cwd=release, input=archive.stdout, check=True)
        for part in PARTS[1:]:
            shutil.copytree(ROOT / part, today / part, symlinks=True, ignore=shutil.ignore_patterns("__pycache__"))
        shutil.copy(ROOT / PARTS[0], today)
        with ThreadPoolExecutor() as pool:
            before, after = pool.map(start_costs, (release, today), (PORT_BASE, PORT_BASE + 200))
    return int(not holds("CPU time of module starts", after / before, f"of {RELEASE}'s", GOAL))


if __name__ == "__main__":
    sys.exit(main())
