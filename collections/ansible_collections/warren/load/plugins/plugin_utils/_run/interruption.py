# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clean up after Ctrl-C if the run shares its cluster with other services. PRIVATE to the collection.

Ansible runs no task after Ctrl-C. Elsewhere the load stays, so that the run can be resumed. Here it would take
resources from the user's services, so ansible-playbook runs cleanup.yml before it exits.
"""

from __future__ import annotations

import atexit
import contextlib
import multiprocessing
import os
import signal
import subprocess
import sys
from pathlib import Path

from ansible import constants, context
from ansible.utils.display import Display

from ansible_collections.warren.load.plugins.module_utils.node.process_table import ENDED_OWNER
from ansible_collections.warren.load.plugins.plugin_utils._common import command_line
from ansible_collections.warren.load.plugins.plugin_utils._common.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils.settings.follow_up import follow_up

from .state import State


def prepare_for(state: State) -> None:
    """Clean up at exit if the run has not finished by then. Does nothing in a worker process.

    A lookup calls this: in a play's `hosts`, it is the only code of ours that surely runs in ansible-playbook itself.
    """
    if multiprocessing.parent_process() is None and state.to_clean_up:
        atexit.unregister(_clean_up)
        atexit.register(_clean_up, state)


def _clean_up(state: State) -> None:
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
