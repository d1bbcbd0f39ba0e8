#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find out whether a run that was killed can be resumed."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _resume
short_description: (internal) Resume a killed load test
author: warren.load contributors (@warren-load)
description: Internal.
extends_documentation_fragment:
  - warren.load._load
options:
  run_id:
    description: The id of the run that was killed.
    type: str
    required: true
  runs_dir:
    description: The folder on the generator that contains each run's work folder.
    type: path
    required: true
  lock_file:
    description: The cluster's lock file.
    type: path
    required: true
  steps:
    description: The steps of the run, in the format that role C(load) uses.
    type: list
    elements: dict
    required: true
  services:
    description: Number of services of the resumed run.
    type: int
    required: true
  image:
    description: The container image of the services.
    type: str
    default: registry.k8s.io/pause:3.9
  kinds:
    description: The kinds of services, as for M(warren.load.create).
    type: str
    default: ""
"""

EXAMPLES = "\n# Internal.\n"

import os
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.generator.engine.resuming import KilledInCleanup, finished_steps
from ..module_utils.generator.phases.create import Options
from ..module_utils.node.state import lock as locks
from ..module_utils.node.state import state_folder
from ..module_utils.records import defaults, journal

ENGINE_STOP_TIMEOUT = 15.0  # seconds to wait for a load generator to stop after its lease file is removed


def _create_options(params: dict[str, t.Any]) -> dict[str, t.Any]:
    """Return the create phase's options in the form that the journal stores."""
    return Options(
        params["run_id"], params["services"], params["replicas"], params["image"], kinds=params["kinds"]
    ).journaled()


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "run_id": {"type": "str", "required": True},
            "runs_dir": {"type": "path", "required": True},
            "lock_file": {"type": "path", "required": True},
            "steps": {"type": "list", "elements": "dict", "required": True},
            "services": {"type": "int", "required": True},
            "replicas": {"type": "int", "required": True},
            "image": {"type": "str", "default": defaults.IMAGE},
            "kinds": {"type": "str", "default": "", "no_log": True},
        },
        supports_check_mode=True,
    )
    params = module.params
    run_id, runs_dir = params["run_id"], params["runs_dir"]
    if name_error := state_folder.name_error("warren_load_resume", run_id):
        module.fail_json(msg=name_error)
    folder = os.path.join(runs_dir, run_id)
    try:
        lock = locks.read(params["lock_file"])
        if lock is not None and lock.stale_reason(locks.uptime(), runs_dir) is None:
            if lock.run_id != run_id:
                raise locks.Locked(lock)
            module.fail_json(msg=f"Run {run_id} of {lock.owner} is still running: wait for it to end.")
        events = journal.read(os.path.join(folder, "journal.jsonl"))
        steps = [{**step, "asked": _create_options(params | step)} for step in params["steps"]]
        phases = finished_steps(run_id, events, steps)
        if not module.check_mode:
            locks.stop_abandoned_runs(runs_dir, ENGINE_STOP_TIMEOUT)
            lease = os.path.join(folder, "lease")
            if os.path.lexists(lease):
                os.unlink(lease)
    except (KilledInCleanup, locks.Locked) as error:
        module.fail_json(msg=str(error), _advice=error.advice)
    except (ValueError, state_folder.StateFolderError) as error:
        module.fail_json(msg=str(error))
    except OSError as error:
        module.fail_json(msg=f"The files of run {run_id} cannot be read: {error.filename}: {error.strerror}.")
    module.exit_json(changed=False, phases=phases)


if __name__ == "__main__":
    main()
