# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A program that runs one playbook through ansible-runner, and cleans up if it does not end by itself.

PRIVATE to the collection. It reads a job as one line of JSON, and copies the playbook's output to the job's log and to
its own. When its input closes, the controller is gone, however it died: the playbook is killed, and cleanup.yml runs.
It imports nothing of the collection.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import select
import shlex
import sys
import tempfile
import typing as t

try:
    import ansible_runner
except ImportError:
    MISSING = "This playbook needs ansible-runner on the controller: pip install ansible-runner."
else:
    MISSING = ""

CLEANUP = "warren.load.cleanup"
_ENDED_BY_ITSELF = (0, 2)  # exit codes of a load test that got to its own cleanup
_PLAN = re.compile(r"Plan of run ([\w-]+)")


def main() -> int:
    job = json.loads(sys.stdin.readline())
    run_id = ""  # known from the plan on, and nothing is created before that
    with open(job["log"], "a", encoding="utf-8", buffering=1) as log:

        def relay(line: str) -> None:
            nonlocal run_id
            if not run_id and (plan := _PLAN.match(line)):
                run_id = plan[1]
            for descriptor in (log.fileno(), sys.stdout.fileno()):
                with contextlib.suppress(OSError):  # neither a full disk nor a dead controller may stop the cleanup
                    os.write(descriptor, f"{line}\n".encode("utf-8", "replace"))

        code = _play(job["playbook"], job, relay, lambda: bool(select.select([sys.stdin], [], [], 0)[0]))
        if code not in _ENDED_BY_ITSELF and (run_id or job["own_cluster"]):
            _play(CLEANUP, job | {"arguments": [*job["arguments"], f"-eload_only_run={run_id}"]}, relay, lambda: False)
    return code


def _play(playbook: str, job: dict[str, t.Any], relay: t.Callable[[str], None], cancel: t.Callable[[], bool]) -> int:
    # With confirm, cleanup.yml would also end somebody else's run in progress.
    arguments = [*job["arguments"], *(["-ewarren_load_confirm=false"] if playbook == CLEANUP else [])]

    def on_event(event: dict[str, t.Any]) -> bool:
        for line in event.get("stdout", "").splitlines():
            relay(line)
        return False  # keep no file of it

    with tempfile.TemporaryDirectory(prefix="warren-load-runner-") as private:
        config = ansible_runner.RunnerConfig(
            private_data_dir=private,
            project_dir=os.getcwd(),
            binary=sys.executable,
            cmdline=shlex.join(["-P", "-m", "ansible", "playbook", *arguments, playbook]),
            settings={"pexpect_timeout": 0.5},
            quiet=True,
        )
        config.prepare()
        # ansible-runner's own variables would turn off host key checks, and replace the callback that masks secrets.
        config.env = {**os.environ, "NO_COLOR": "1", "ANSIBLE_FORCE_COLOR": "0", "TERM": "dumb"}
        _status, code = ansible_runner.Runner(config, event_handler=on_event, cancel_callback=cancel).run()
    return 1 if code is None else int(code)


if __name__ == "__main__":
    sys.exit(main())
