# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the build of Warren that runs with the one that was given, and name it."""

from __future__ import annotations

import typing as t
from collections.abc import Iterator, Mapping, Sequence

from ....module_utils.node.inspection import programs
from ....module_utils.records.host_report import HostReport, ProcessFacts

DIGITS = 12  # of a checksum in a message; a whole one would be masked like a join token


class WantedProgram(t.NamedTuple):
    """The program that was given. A ``script`` starts another program, so no process has its checksum."""

    sha256: str
    script: bool


SIMULATOR = WantedProgram("", script=True)


def wanted(files: Mapping[str, Mapping[str, str]], machine: str) -> WantedProgram | None:
    """Return the build for the architecture ``machine``, or None. ``files`` is from program_sources.find()."""
    architecture = programs.NAMES.get(machine.lower(), machine)
    key = architecture if architecture in files else programs.ANY
    return WantedProgram(files[key]["sha256"], script=key == programs.ANY) if key in files else None


def differences(process: ProcessFacts, labels: Mapping[str, str], build: WantedProgram | None) -> Iterator[str]:
    """Yield a clause if a manager or real worker runs another build. ``process`` is a row of module host_info."""
    if build is None:
        return
    is_simulated = labels.get("binary") == ""
    program = process.get("program")
    running_sha256 = labels.get("sha256") or (program["sha256"] if program and not build.script else "")
    if is_simulated or build == SIMULATOR:
        if is_simulated and build != SIMULATOR:
            yield f"the simulator instead of build {build.sha256[:DIGITS]}"
        elif labels.get("binary"):
            yield "a Warren program instead of the simulator"
    elif running_sha256 and running_sha256 != build.sha256:
        yield f"build {running_sha256[:DIGITS]} instead of {build.sha256[:DIGITS]}"
    elif build.script and program and program.get("replaced"):
        yield f"an earlier build of {program['path'].removesuffix(' (deleted)')}"


def coverage(reports: Sequence[HostReport], nodes: int) -> dict[str, object]:
    """Return which builds the cluster's ``nodes`` managers and real workers were seen to run, for the results."""
    processes = [process for report in reports for process in report.get("processes", ()) if process["kind"] != "other"]
    digests = [
        program["sha256"][:DIGITS] for process in processes if (program := process.get("program")) and program["sha256"]
    ]
    # ``nodes`` counts a hybrid manager twice.
    hybrids = sum(process["kind"] == "manager" and bool(process.get("containerd")) for process in processes)
    return {"builds": list(dict.fromkeys(digests)), "unchecked_nodes": max(0, nodes - hybrids - len(digests))}
