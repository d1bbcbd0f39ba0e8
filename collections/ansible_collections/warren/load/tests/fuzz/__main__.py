# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Gives every parser inputs that nobody wrote, and says what became of them.

    python -m ansible_collections.warren.load.tests.fuzz [--examples 10000] [PARSER...]

A parser may read an input or refuse it with one sentence. Whatever else it does is a defect, which is printed with the
smallest input that shows it. Each parser has a process and a limit of memory.
"""

from __future__ import annotations

import argparse
import resource
import subprocess
import sys
import time
import traceback
from concurrent.futures import ThreadPoolExecutor

import hypothesis
from hypothesis import HealthCheck, Phase

from .parsers import PARSERS, Parser, examine

MEMORY = 512  # MB that a parser may take beyond what the process has before
AT_ONCE = 2
SHOWN = 2000  # characters of an error, and of the smallest input that shows it
PHASES = (Phase.generate, Phase.shrink)  # another run has other inputs


def peak_memory() -> int:
    """This process's peak memory in MB. macOS reports it in bytes, Linux in KiB."""
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss >> (20 if sys.platform == "darwin" else 10)


def attack(parser: Parser, examples: int) -> bool:
    """Give it so many inputs, and print a line. Whether all went well."""
    told = {True: 0, False: 0}
    before = peak_memory()

    wild: list[object] = []

    def check(given: object) -> None:
        wild[:] = [given]
        told[examine(parser, given)] += 1

    settings = hypothesis.settings(
        max_examples=examples, deadline=None, database=None, phases=PHASES, suppress_health_check=list(HealthCheck)
    )
    started = time.monotonic()
    defect = ""
    try:
        settings(hypothesis.given(parser.inputs)(check))()
    except Exception as error:  # whatever a parser let through
        while isinstance(error, ExceptionGroup):
            error = error.exceptions[-1]
        frames = "".join(traceback.format_tb(error.__traceback__, -6))
        defect = f"{frames}{type(error).__name__}: {str(error)[:SHOWN]}\n{repr(*wild)[:SHOWN]}"
    memory = peak_memory() - before
    print(
        f"{parser.name:12} {sum(told.values()):7} inputs: {told[True]:6} read, {told[False]:6} refused, "
        f"{'a defect' if defect else '0 defects'}, {memory:4} MB, {time.monotonic() - started:4.0f} s"
    )
    if defect:
        print(defect)
    if memory > MEMORY:
        print(f"{parser.name} may take {MEMORY} MB.")
    return not defect and memory <= MEMORY


def main() -> int:
    """The exit code is 1 if there is a defect."""
    known = {parser.name: parser for parser in PARSERS}
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--examples", type=int, default=10_000)
    parser.add_argument("parsers", nargs="*", default=[], metavar="PARSER", help=f"of {', '.join(known)}")
    options = parser.parse_args()
    if unknown := set(options.parsers) - set(known):
        parser.error(f"{', '.join(sorted(unknown))}: the parsers are {', '.join(known)}")
    if len(options.parsers) == 1:
        return 0 if attack(known[options.parsers[0]], options.examples) else 1
    command = [sys.executable, "-m", __spec__.parent, f"--examples={options.examples}"]
    with ThreadPoolExecutor(AT_ONCE) as pool:
        ended = pool.map(lambda name: subprocess.run([*command, name], check=False), options.parsers or known)
        return min(1, sum(process.returncode != 0 for process in ended))


if __name__ == "__main__":
    sys.exit(main())
