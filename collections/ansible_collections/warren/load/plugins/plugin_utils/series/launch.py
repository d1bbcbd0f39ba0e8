# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Launch the playbooks of a series with the parent playbook's command-line options."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import select
import subprocess
import sys
import typing as t
from collections.abc import Callable, Collection, Mapping, Sequence
from pathlib import Path

from ansible import constants

from ...module_utils.node.rounds import namespaces
from ...module_utils.node.state import state_folder
from ..ansible_glue import bytecode
from ..ansible_glue.command_line import FROM_PARENT, TAG_OPTIONS, for_child, options_of, playbook_folders
from ..display.wording import display_path
from ..paths import COLLECTION
from ..results.results_error import ResultsError
from ..run import abandoned
from . import inheritance, supervisor
from .display import SeriesDisplay
from .driver import RunSpec, SeriesProgress
from .record import names_in

_PROMPTS = {
    "ask_vault_pass": "--vault-password-file",
    "ask_pass": "--connection-password-file",
    "become_ask_pass": "--become-password-file",
}
_VAULT_PROMPTS = ("prompt", "prompt_ask_vault_pass")
_PASSWORD_FILES = ("vault_password_files", "connection_password_file", "become_password_file")


def inherited_arguments(options: Mapping[str, object]) -> list[str]:
    """Return the command-line arguments that give a child run the parent's credentials and variables.

    Raises ResultsError if an option would prompt the user, for example for a password.
    """
    alternatives = [option for key, option in _PROMPTS.items() if options.get(key)]
    vault_ids = [*names_in(options, "vault_ids"), *constants.DEFAULT_VAULT_IDENTITY_LIST]
    alternatives += ["--vault-id NAME@FILE" for vault in vault_ids if vault.rpartition("@")[2] in _VAULT_PROMPTS]
    if alternatives:
        raise ResultsError(
            f"Each run is a new ansible-playbook, which cannot ask for a password: use {alternatives[0]}."
        )
    files = [*vault_ids, *filter(None, [constants.DEFAULT_VAULT_PASSWORD_FILE])]
    for key in _PASSWORD_FILES:
        files += [options[key]] if isinstance(options.get(key), str) else names_in(options, key)
    if stream := next((name for name in map(str, files) if _is_stream(name.rpartition("@")[2])), None):
        raise ResultsError(f"Each run reads the password again, but {stream} can be read only once: give a file.")
    extra_vars = [argument for argument in names_in(options, "extra_vars") if not _is_streamed(argument)]
    # Ansible must parse some source, or it would not call the plugin that restores the inventory.
    sources = list(filter(None, names_in(options, "inventory"))) or [os.devnull]
    # It shares one dictionary of extra variables among all its parts, but only if that is not empty.
    return options_of({**options, "extra_vars": [*extra_vars, f"{FROM_PARENT}="], "inventory": sources})


def streamed_variables(options: Mapping[str, object], extra_vars: Mapping[str, object]) -> dict[str, object]:
    """Return the extra variables if some came from a pipe, as with ``-e @<(...)``, which a child cannot read again."""
    streamed = any(map(_is_streamed, names_in(options, "extra_vars")))
    return dict(extra_vars) if streamed else {}


def _is_streamed(extra_vars: str) -> bool:
    return extra_vars.startswith("@") and _is_stream(extra_vars[1:])


def _is_stream(path: str) -> bool:
    return path == "-" or path.startswith(("/dev/fd/", "/dev/stdin", "/proc/")) or Path(path).is_fifo()


def ignored_tags(options: Mapping[str, object], own_tags: Collection[str]) -> list[str]:
    """Return the options about tags that have no effect on the runs. ``own_tags`` are those of the user's import."""
    return [
        f"{option}{tag}"
        for key, option in TAG_OPTIONS.items()
        for tag in sorted(names_in(options, key))
        if tag not in ("all", *own_tags)
    ]


class Isolation(t.NamedTuple):
    """Runs a job in its own namespaces. ``folder`` is the state folder of its sandbox, which ends with the job."""

    environment: Mapping[str, str]
    folder: Path

    @property
    def cluster(self) -> str:
        """The name that gives a sandbox this folder."""
        return self.folder.name


class _Supervisor(t.NamedTuple):
    process: subprocess.Popen[bytes]
    unfinished_line: bytearray
    record: Path | None


class Supervisors[Key](contextlib.ExitStack):
    """The supervisors of the jobs in flight. When the ``with`` block ends, they stop and clean up in the background."""

    def __init__(self) -> None:
        super().__init__()
        self._running: dict[Key, _Supervisor] = {}

    def start(
        self,
        key: Key,
        job: supervisor.PlaybookJob,
        keep_open_fds: Sequence[int] = (),
        isolation: Isolation | None = None,
    ) -> None:
        """Start a job. Its supervisor keeps the file descriptors in ``keep_open_fds`` open until it exits."""
        collections = dict.fromkeys([str(Path(COLLECTION).parents[2]), *job["collections"]])
        prefix, environment = (namespaces.UNSHARE, isolation.environment) if isolation else ([], os.environ)
        if isolation:
            job = job | {"disposable_folder": str(isolation.folder)}
        if record := _record(job):
            job = job | {"record": str(record.path), "lock": record.lock, "temporary": record.temporary}
            keep_open_fds = [*keep_open_fds, record.lock]
        process = subprocess.Popen(  # pylint: disable=consider-using-with
            [*prefix, sys.executable, "-P", supervisor.__file__],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            env={
                **environment,
                **for_child(),
                "ANSIBLE_COLLECTIONS_PATH": os.pathsep.join(collections),
                bytecode.CACHE_VARIABLE: bytecode.CACHE,
                **(inheritance.environment() if "inheritance" in job else {}),
            },
            pass_fds=keep_open_fds,
            start_new_session=True,
        )
        if record:
            os.close(record.lock)
        self._running[key] = _Supervisor(process, bytearray(), record.path if record else None)
        self.enter_context(t.cast("t.IO[bytes]", process.stdout))
        lease = self.enter_context(t.cast("t.IO[bytes]", process.stdin))
        lease.write(json.dumps(job).encode() + b"\n")
        lease.flush()

    def wait(self, on_output: Callable[[Key, str], None]) -> tuple[Key, int]:
        """Wait for a job to end, and return its key and exit code. poll() explains ``on_output``."""
        while not (ended := self.poll(on_output)):
            pass
        return ended

    def poll(self, on_output: Callable[[Key, str], None]) -> tuple[Key, int] | None:
        """Wait up to a second for output. If a job has ended, return its key and exit code.

        ``on_output`` is called with each line of a job's output, or with "" if it had none.
        """
        outputs = {t.cast("t.IO[bytes]", running.process.stdout): key for key, running in self._running.items()}
        readable = select.select(list(outputs), [], [], 1)[0]
        for output, key in outputs.items():
            process, unfinished_line, record = self._running[key]
            if output not in readable:
                on_output(key, "")
            elif chunk := os.read(output.fileno(), 65536):
                *lines, unfinished_line[:] = (unfinished_line + chunk).split(b"\n")
                for line in lines:
                    on_output(key, line.decode("utf-8", "replace"))
            else:
                del self._running[key]
                output.close()
                t.cast("t.IO[bytes]", process.stdin).close()
                code = process.wait()
                if record:
                    with contextlib.suppress(*abandoned.ERRORS):  # cleanup.yml tries again, and reports it
                        abandoned.remove(record)
                return key, code
        return None


def _record(job: supervisor.PlaybookJob) -> abandoned.JobRecord | None:
    """Record what a job will create, for a cleanup after it was killed. Raises ResultsError."""
    if "state_dir" not in job:
        return None
    try:
        return abandoned.record_job(job["state_dir"], job.get("disposable_folder", ""), job["networks_dir"])
    except (state_folder.StateFolderError, OSError) as error:
        raise ResultsError(state_folder.write_error_message("A run's record", job["state_dir"], error)) from error


class JobTemplate(t.NamedTuple):
    """What all playbooks of a series get."""

    arguments: list[str]
    variables: dict[str, object]
    inheritance: inheritance.Inheritance
    state_dir: str
    networks_dir: str

    def job(
        self, playbook: str, variables: Mapping[str, object], log: Path, *, own_cluster: bool = False
    ) -> supervisor.PlaybookJob:
        return supervisor.PlaybookJob(
            playbook=playbook,
            arguments=self.arguments,
            inheritance=self.inheritance.encoded({**self.variables, **variables}),
            log=str(log),
            own_cluster=own_cluster,
            state_dir=self.state_dir,
            networks_dir=self.networks_dir,
            collections=[*(str(folder / "collections") for folder in playbook_folders()), *constants.COLLECTIONS_PATHS],
        )


@dataclasses.dataclass(frozen=True)
class Launcher:
    """Runs ``playbook`` for each run of the series in ``folder``. Each holds the ``lock`` until it has cleaned up.

    ``by_side`` has more variables for the runs of a side or part, and ``isolations`` their namespaces, if any.
    """

    playbook: str
    folder: Path
    jobs: JobTemplate | None  # None if no playbook will run
    variables: dict[str, object]
    own_cluster: bool
    display: SeriesDisplay
    lock: int
    supervisors: Supervisors[SeriesProgress]
    by_side: Mapping[str, Mapping[str, object]] = dataclasses.field(default_factory=dict)
    isolations: Mapping[str, Isolation] = dataclasses.field(default_factory=dict)

    def start(self, specs: list[RunSpec], progress: SeriesProgress) -> None:
        side, variables, log = specs[0]
        job = self._job(self.playbook, {**self.by_side.get(side, {}), **variables}, log)
        self.supervisors.start(progress, job, [self.lock], self.isolations.get(side))

    def wait(self, until: Callable[[], bool]) -> tuple[SeriesProgress, int] | None:
        while not until():
            if ended := self.supervisors.poll(self.display.on_output):
                self.display.on_end(ended[0])
                return ended
        return None

    def remove_left_nodes(self, variables: dict[str, object]) -> None:
        """Remove the nodes of a killed run, because the next run would otherwise reuse them."""
        self.display.say("removing the nodes that a killed run left")
        with Supervisors[str]() as supervisors:
            job = self._job(supervisor.CLEANUP, variables, self.folder / "cleanup.log")
            supervisors.start("cleanup", job, [self.lock])
            if supervisors.wait(lambda _key, _line: None)[1]:
                self.display.say(f"the cleanup failed: see {display_path(Path(job['log']))}")

    def _job(self, playbook: str, variables: dict[str, object], log: Path) -> supervisor.PlaybookJob:
        jobs = t.cast(JobTemplate, self.jobs)
        return jobs.job(playbook, self.variables | variables, log, own_cluster=self.own_cluster)
