#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run one round of a side-by-side comparison."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _round
short_description: Measure two Warren programs side by side
version_added: 0.5.0
author: warren.load contributors (@warren-load)
description:
  - Private to the playbook C(ab). It can change in any release.
  - Starts a cluster of each program in namespaces of the host, makes each call on both, and removes them. Needs root.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.progress
attributes:
  check_mode:
    description: The task is skipped.
    support: none
options:
  spec:
    description: The two clusters and their load.
    type: dict
    required: true
  kinds:
    description: The kinds of service, as for M(warren.load.create).
    type: str
    default: ""
  work_dir:
    description: The comparison's folder on the host. It is removed if the controller stops waiting.
    type: path
    required: true
  lock_file:
    description: The cluster's lock. It is released if the controller stops waiting.
    type: path
    required: true
  deadline:
    description: Seconds after which the round is stopped.
    type: float
    required: true
"""

EXAMPLES = r"""
- name: Run a round
  warren.load._round:
    spec: "{{ spec }}"
    work_dir: /var/lib/warren-load/sandbox/runs/rounds-4f1a
    lock_file: /var/lib/warren-load/sandbox/locks/sandbox.json
    deadline: 3600
"""

RETURN = r"""
sides:
  description: What was measured on both sides, or only on those that broke the round off.
  returned: success
  type: dict
  sample: {new: {error: "", log: [], records: {}, cost: {}, sampler: {}, profiles: {}, files: {}}}
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.node import state_folder
from ansible_collections.warren.load.plugins.module_utils.paired import round_process, work_folder

ARGUMENTS: dict[str, dict[str, object]] = {
    "spec": {"type": "dict", "required": True},
    "kinds": {"type": "str", "default": "", "no_log": True},
    "work_dir": {"type": "path", "required": True},
    "lock_file": {"type": "path", "required": True},
    "deadline": {"type": "float", "required": True},
}


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS)
    params = module.params
    spec = params["spec"] | {"kinds": params["kinds"]}
    try:
        sides = round_process.run(spec, Path(params["work_dir"]), params["lock_file"], params["deadline"])
    except (round_process.RoundError, state_folder.StateFolderError, OSError) as error:
        module.fail_json(msg=untrusted.sanitise_line(work_folder.error_text(error)))
    module.exit_json(changed=False, sides=sides)


if __name__ == "__main__":
    main()
