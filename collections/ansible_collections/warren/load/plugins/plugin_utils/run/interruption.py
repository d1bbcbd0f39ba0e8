# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""If a playbook ends early, as after Ctrl-C, say what keeps running, or clean up.

Ansible runs no task after Ctrl-C. The load stays, so that the run can be resumed. In a cluster with other services it
would take their resources, so there ansible-playbook runs cleanup.yml before it exits.
"""

from __future__ import annotations

import atexit
import contextlib
import multiprocessing
import os
import signal
import subprocess
import sys
import threading
from collections.abc import Callable
from pathlib import Path
from types import FrameType

from ansible import constants, context
from ansible.utils.display import Display

from ...module_utils.node.system.process_table import ENDED_OWNER
from ..ansible_glue import command_line
from ..paths import COLLECTION
from ..settings.follow_up import advise, follow_up
from .run import Run
from .state import RunState

_NODES_FILE = "_WARREN_LOAD_NODES_FILE"  # the environment variable with the file that series/supervisor.py looks for
_NODES_STAY = "The cluster's nodes keep running. To stop them, run"


class _CtrlC:
    """A handler of SIGINT that passes the signal on to Ansible's, after arranging for the message at exit."""

    def __init__(self, state: RunState, handler: Callable[[int, FrameType | None], object]) -> None:
        self._state, self._handler = state, handler

    def __call__(self, number: int, frame: FrameType | None) -> None:
        speak_at_exit(self._state)
        self._handler(number, frame)


def speak_at_exit(state: RunState) -> None:
    """Say what is left if the playbook ends before its last stage. Only ansible-playbook itself runs the hook."""
    atexit.unregister(_say_what_is_left)
    atexit.register(_say_what_is_left, state)


def note_nodes_starting(run: Run) -> None:
    """From now on, a playbook that ends early says what it leaves, and a series cleans up after it."""
    speak_at_exit(run.state)
    if run.state.id and (path := os.environ.get(_NODES_FILE)):
        with contextlib.suppress(OSError):
            Path(path).touch()


def note_nodes_stopped() -> None:
    if path := os.environ.get(_NODES_FILE):
        Path(path).unlink(missing_ok=True)


def note_run(run: Run) -> None:
    """Record what Ctrl-C would leave of a run. The commands are built now, because they depend on the play."""
    if run.check_mode or run.state.to_clean_up or command_line.parent():  # a series cleans up after its runs
        return
    nodes_stay = run.settings["ours"] and (run.settings["keep"] or run.state.replaces_kept)
    nodes = "" if nodes_stay else ", and so do any nodes that it started"
    message = advise(
        f"Run {run.id} sends no more load after 90 s at most. Its services, containers and samplers keep "
        f"running{nodes}. To remove them, run",
        "cleanup",
    )
    run.state.left_running = f"{message}\n{advise(_NODES_STAY, 'cluster-down')}" if nodes_stay else message


def note_cluster(run: Run) -> None:
    """Record what Ctrl-C would leave of cluster-up.yml."""
    if not (run.check_mode or command_line.parent()):
        run.state.left_running = advise(_NODES_STAY, "cluster-down")


def prepare_for(state: RunState) -> None:
    """Arrange for what must happen at exit if the playbook has not finished by then. Does nothing in a worker process.

    A lookup calls this: in a play's `hosts`, it is the only code of ours that surely runs in ansible-playbook itself.
    """
    if multiprocessing.parent_process() or threading.current_thread() is not threading.main_thread():
        return
    if state.to_clean_up:
        atexit.unregister(_clean_up)
        atexit.register(_clean_up, state)
    handler = signal.getsignal(signal.SIGINT)
    if callable(handler) and not isinstance(handler, _CtrlC) and state.left_running:
        signal.signal(signal.SIGINT, _CtrlC(state, handler))


def _say_what_is_left(state: RunState) -> None:
    if state.left_running:
        with contextlib.suppress(OSError):
            Display().display(state.left_running, stderr=True)


def _clean_up(state: RunState) -> None:
    if not (run_id := state.to_clean_up):
        return
    # A second Ctrl-C reaches the cleanup too, and ends it. Unlike SIG_IGN, a handler is not inherited.
    signal.signal(signal.SIGINT, lambda *_signal: None)
    with contextlib.suppress(OSError):
        Display().display(f"Cleaning up after run {run_id}, because the cluster has other services.")
        sys.stdout.flush()
    arguments = [*command_line.options_of(context.CLIARGS), *command_line.prompts_of(context.CLIARGS)]
    arguments += [f"-eload_only_run={run_id}", "-ewarren_load_confirm=false"]
    environment = {ENDED_OWNER: str(os.getpid()), "ANSIBLE_COLLECTIONS_PATH": _collections_path()}
    environment |= command_line.for_child()
    command = [sys.executable, "-P", "-m", "ansible", "playbook", *arguments, "warren.load.cleanup"]
    # Name the standard streams, because Ansible has marked them close-on-exec.
    if subprocess.run(command, env=os.environ | environment, stdin=0, stdout=1, stderr=2, check=False).returncode:
        with contextlib.suppress(OSError):
            Display().display(f"The cleanup did not finish. Run it again:\n{follow_up('cleanup').text()}")


def _collections_path() -> str:
    return os.pathsep.join(dict.fromkeys([str(Path(COLLECTION).parents[2]), *constants.COLLECTIONS_PATHS]))
