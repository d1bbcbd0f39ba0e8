# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The worker and its containers, as seen from inside a host of the sandbox.

That host has its own process table, so every container in it belongs to the tested worker.
"""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import os
import shlex
import shutil
import signal
import tempfile
from collections.abc import Sequence
from pathlib import Path

from ....node.containers import containers, runtimes
from ....node.netns.resources import CONTAINERD_ROOT
from ....node.processes import embedded, embedded_runtime, identity, supervision
from ....node.system import commands, namespaces, process_program, process_table

# The host's only private folder that can hold the layers of a container.
EMBEDDED_FOLDER = Path(CONTAINERD_ROOT, "embedded")
KILL_TIMEOUT = 30.0


def require_sandbox() -> None:
    """Raise ValueError on any other host, where a trial could signal somebody else's containers."""
    label = f"{namespaces.LABEL_VARIABLE}=".encode()
    if not any(variable.startswith(label) for variable in process_table.environment(1)):
        raise ValueError("a trial of the worker runs only on a host of the sandbox")


def main_processes() -> dict[str, int]:
    """Return the first process of each container, by id. A container counts once the image's `sleep` runs in it."""
    table = process_table.read_process_table()
    tree = process_table.children(table)
    return {
        container: pid
        for shim, container in containers.container_by_shim(table).items()
        for pid in tree.get(shim, ())
        if any(table[member][0] == "sleep" for member in process_table.with_descendants([pid], tree))
    }


def shims() -> list[int]:
    return list(containers.container_by_shim(process_table.read_process_table()))


def send(pid: int, number: signal.Signals) -> None:
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, number)


def environment_of(pid: int) -> dict[str, str]:
    variables = (os.fsdecode(entry).partition("=") for entry in process_table.environment(pid))
    return {name: value for name, _equals, value in variables if name}


def is_containerd_relative() -> bool:
    """Return whether a containerd was started with a relative path for its data."""
    pids = (pid for pid, (name, _parent) in process_table.read_process_table().items() if name == "containerd")
    return any(has_relative_paths(process_table.command_line(pid)) for pid in pids)


def has_relative_paths(argv: Sequence[str]) -> bool:
    return any(name in ("--root", "--state") and not os.path.isabs(value) for name, value in itertools.pairwise(argv))


def _write_stand_in(data_folder: Path, script: str) -> None:
    """Put a script in place of the build's containerd. Warren unpacks none if the data folder has a recent one."""
    path = data_folder / "bin/containerd"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{script}\n", encoding="utf-8")
    path.chmod(0o755)


class Worker:
    """The worker's process. It starts again under its pid file, where the sampler and the cleanup find it."""

    def __init__(self, pid_file: str, log_file: str) -> None:
        record = identity.running_record(pid_file)
        if record is None:
            raise ValueError("the worker is not running")
        self._record = record
        self._program = supervision.SupervisedProgram(
            record.name,
            process_table.command_line(record.pid),
            pid_file,
            log_file,
            chdir=process_table.working_dir(record.pid),
            environment=environment_of(record.pid),
            labels=record.labels,
            ready_pattern="Worker is running",
            confirmed_later=True,
        )
        self.has_own_containerd = bool(embedded.version_in(process_program.of(record.pid).readable))
        self.containerd_socket = runtimes.containerd_socket_of(record.pid)
        self.kills = 0

    def has_logged(self, text: str) -> bool:
        return text in process_table.read_text(self._program.log_file)

    def kill(self) -> None:
        """Kill the worker, with the containerd that it may have started."""
        if not self._record.is_running:
            return
        os.killpg(os.getpgid(self._record.pid), signal.SIGKILL)
        self.kills += 1
        supervision.exits_within(self._record, KILL_TIMEOUT)

    def start(self) -> None:
        """Start the worker as it was. Raises SupervisionError."""
        self._start(self._program)

    def start_embedded(self, data_folder: str, containerd_config: str) -> None:
        """Start the worker in EMBEDDED_FOLDER, and let it start its own containerd. Raises SupervisionError.

        If the build has none, the machine's stands in.
        """
        EMBEDDED_FOLDER.mkdir(exist_ok=True)
        if not self.has_own_containerd:
            program, config = map(shlex.quote, (shutil.which("containerd") or "containerd", containerd_config))
            _write_stand_in(EMBEDDED_FOLDER / data_folder, f'exec {program} "$@" --config {config}')
        argv = [word for word in self._program.argv if word != embedded.EXTERNAL_FLAG]
        argv[argv.index("--data-dir") + 1] = data_folder
        labels = self._program.labels | {embedded.LABEL: "yes"}
        self._start(dataclasses.replace(self._program, argv=argv, labels=labels, chdir=str(EMBEDDED_FOLDER)))

    def containerd_arguments_of_manager(self, data_folder: str) -> list[str] | None:
        """Return what the build's `cluster init` gives its containerd, or None. It gets no further than that."""
        folder = EMBEDDED_FOLDER / "manager"
        noted = folder / "arguments"
        _write_stand_in(folder / data_folder, f"printf '%s\\n' \"$@\" > {shlex.quote(str(noted))}; kill -9 $PPID")
        command = ["env", f"HOME={folder}", self._program.argv[0], "cluster", "init", "--data-dir", data_folder]
        with tempfile.TemporaryDirectory(dir=folder) as run_folder:
            commands.run(
                ["unshare", "--net", f"--wd={folder}", *embedded_runtime.prefix(run_folder), *command], KILL_TIMEOUT
            )
        return noted.read_text(encoding="utf-8").splitlines() if noted.exists() else None

    def _start(self, program: supervision.SupervisedProgram) -> None:
        supervision.restart(program, self._record)
        self._record = identity.read_record(program.pid_file) or self._record
