# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Launch the playbooks of a series with the parent playbook's command-line options. PRIVATE to the collection."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import json
import os
import select
import subprocess
import sys
import typing as t
from pathlib import Path

from ansible import constants

from ansible_collections.warren.load.plugins.plugin_utils._common.command_line import (
    FROM_PARENT,
    TAG_OPTIONS,
    for_child,
    options_of,
)
from ansible_collections.warren.load.plugins.plugin_utils._common.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import texts_at
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import ResultsError

from . import supervisor
from .inheritance import Untemplated, to_yaml

if t.TYPE_CHECKING:
    from collections.abc import Callable, Collection, Mapping, Sequence

    from .display import SeriesDisplay
    from .driver import Progress, RunSpec

_PROMPTS = {
    "ask_vault_pass": "--vault-password-file",
    "ask_pass": "--connection-password-file",
    "become_ask_pass": "--become-password-file",
}
_PASSWORD_FILES = ("vault_ids", "vault_password_files", "connection_password_file", "become_password_file")


def inherited_arguments(options: Mapping[str, object]) -> list[str]:
    """Return the command-line arguments that give a child run the parent's inventory, credentials and variables.

    Raises ResultsError if an option would prompt the user, for example for a password.
    """
    prompts = [instead for key, instead in _PROMPTS.items() if options.get(key)]
    prompts += ["--vault-id NAME@FILE" for one in texts_at(options, "vault_ids") if one.rpartition("@")[2] == "prompt"]
    if prompts:
        raise ResultsError(f"Each run is a new ansible-playbook, which cannot ask for a password: use {prompts[0]}.")
    for key in _PASSWORD_FILES:
        files = [options[key]] if isinstance(options.get(key), str) else texts_at(options, key)
        if stream := next((name for name in map(str, files) if _is_stream(name.rpartition("@")[2])), ""):
            raise ResultsError(f"Each run reads the password again, but {stream} can be read only once: give a file.")
    extra_vars = [given for given in texts_at(options, "extra_vars") if not _is_streamed(given)]
    return options_of({**options, "extra_vars": extra_vars})


def streamed_variables(options: Mapping[str, object], extra_vars: Mapping[str, object]) -> dict[str, object]:
    """Return the extra variables if some came from a pipe, as with ``-e @<(...)``, which a child cannot read again."""
    streamed = any(map(_is_streamed, texts_at(options, "extra_vars")))
    return {name: Untemplated(value) for name, value in extra_vars.items()} if streamed else {}


def _is_streamed(extra_vars: str) -> bool:
    return extra_vars.startswith("@") and _is_stream(extra_vars[1:])


def _is_stream(path: str) -> bool:
    return path == "-" or path.startswith(("/dev/fd/", "/dev/stdin", "/proc/")) or Path(path).is_fifo()


def ignored_tags(options: Mapping[str, object], own_tags: Collection[str]) -> list[str]:
    """Return the options about tags that have no effect on the runs. ``own_tags`` are those of the user's import."""
    return [
        f"{option}{tag}"
        for key, option in TAG_OPTIONS.items()
        for tag in sorted(texts_at(options, key))
        if tag not in ("all", *own_tags)
    ]


@dataclasses.dataclass(frozen=True)
class Launcher:
    """Starts the playbooks of the series in ``folder``. Each holds its ``lock`` until it has cleaned up."""

    folder: Path
    arguments: list[str]
    variables: dict[str, object]
    own_cluster: bool
    display: SeriesDisplay
    lock: int

    def play(self, playbook: str, starts: list[RunSpec], progress: Progress) -> int:
        _side, own, log = starts[0]
        return run(self._job(playbook, own, log), functools.partial(self.display.on_output, progress), [self.lock])

    def remove_left_nodes(self, variables: dict[str, object]) -> None:
        """Remove the nodes of a killed run, because the next run would otherwise reuse them."""
        self.display.say("removing the nodes that a killed run left")
        run(self._job(supervisor.CLEANUP, variables, self.folder / "cleanup.log"), lambda _line: None, [self.lock])

    def _job(self, playbook: str, own: dict[str, object], log: Path) -> supervisor.Job:
        variables = self.variables | own
        return supervisor.Job(
            playbook=playbook,
            arguments=self.arguments,
            variables=to_yaml(variables | {FROM_PARENT: list(variables)}),
            log=str(log),
            own_cluster=self.own_cluster,
            collections=constants.COLLECTIONS_PATHS,
        )


def run(job: supervisor.Job, on_output: Callable[[str], None], keep_open_fds: Sequence[int] = ()) -> int:
    """Run a job under the supervisor and return its exit code.

    ``on_output`` is called with each line of output, and with "" after each idle second. If it raises, the supervisor
    stops the run and cleans up in the background.
    The supervisor keeps the file descriptors in ``keep_open_fds`` open until it exits.
    """
    with contextlib.ExitStack() as stack:
        process, unfinished = _start(job, keep_open_fds, stack), b""
        output = t.cast("t.IO[bytes]", process.stdout).fileno()
        while True:
            if not select.select([output], [], [], 1)[0]:
                on_output("")
            elif chunk := os.read(output, 65536):
                *lines, unfinished = (unfinished + chunk).split(b"\n")
                for line in lines:
                    on_output(line.decode("utf-8", "replace"))
            else:
                return process.wait()


def _start(job: supervisor.Job, held: Sequence[int], stack: contextlib.ExitStack) -> subprocess.Popen[bytes]:
    """Start a supervisor, which stops its job when ``stack`` is closed."""
    collections = [str(Path(COLLECTION).parents[2]), *job["collections"]]
    process = subprocess.Popen(  # pylint: disable=consider-using-with
        [sys.executable, "-P", supervisor.__file__],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        env={**os.environ, **for_child(), "ANSIBLE_COLLECTIONS_PATH": os.pathsep.join(dict.fromkeys(collections))},
        pass_fds=held,
        start_new_session=True,
    )
    lease = stack.enter_context(t.cast("t.IO[bytes]", process.stdin))
    stack.enter_context(t.cast("t.IO[bytes]", process.stdout))
    lease.write(json.dumps(job).encode() + b"\n")
    lease.flush()
    return process
