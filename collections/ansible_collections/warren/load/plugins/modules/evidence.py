#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: evidence
short_description: Collect diagnostic data from a node
version_added: 0.1.0
author:
  - warren.load contributors (@warren-load)
description:
  - Inspects a host's Warren processes, including their logs and HTTP endpoints. Also checks Warren's fixed ports, and
    the host's memory and disk.
  - With O(fetch_to), copies logs, metrics, goroutines and disk state to the controller as one archive. Secrets are
    masked, and the archive contains information only about the processes in O(processes).
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load._host
  - warren.load._host.cluster
options:
  path:
    description: The module reports the free space of the disk that contains this path.
    type: path
    required: true
  fetch_to:
    description: >-
      The path on the controller to which the archive is written, such as C(results/diagnosis/manager-1.tar.gz).
    type: path
  only_logs:
    description: Whether the archive contains only logs.
    type: bool
    default: false
  _log_age:
    description: Private to the collection. Inspects nothing, and packs the logs of the last so many seconds' processes.
    type: float
    version_added: 0.10.0
attributes:
  check_mode:
    description: In check mode it inspects the host but writes no archive.
    support: full
  action:
    description: Has an action plugin that fetches the archive.
    support: full
"""

EXAMPLES = r"""
- name: Collect the logs and metrics of this manager
  warren.load.evidence:
    processes:
      - name: manager-1
        kind: manager
        pid_file: /srv/manager-1/pid.json
        log_file: /srv/manager-1/log
        metrics_url: http://127.0.0.1:9090/metrics
    path: /srv
    fetch_to: /tmp/manager-1.tar.gz
"""

RETURN = r"""
seen:
  description: The state of the host, with C(processes), C(ports), C(disk_free), C(disk_used) and C(memory_free).
  returned: always
  type: dict
  sample: {disk_free: 5368709120, disk_used: 61.2}
fetched:
  description: The archive on the controller.
  returned: with O(fetch_to), unless the archive would be empty
  type: str
  sample: /tmp/manager-1.tar.gz
"""

import os
import tempfile
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.node.inspection import diagnostics
from ..module_utils.node.processes.targets import Target
from ..module_utils.text import untrusted

ARGUMENTS: dict[str, dict[str, object]] = {
    "processes": {"type": "list", "elements": "dict", "required": True},
    "path": {"type": "path", "required": True},
    "fetch_to": {"type": "path"},
    "only_logs": {"type": "bool", "default": False},
    "_log_age": {"type": "float"},
    "_cluster": {"type": "list", "elements": "str"},
}


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    params = module.params
    log_age = params["_log_age"]
    try:
        processes = [Target(**{key: raw[key] for key in raw if key != "version"}) for raw in params["processes"]]
        evidence = None if log_age else diagnostics.inspect_host(processes, params["path"], params["_cluster"])
        result: dict[str, t.Any] = {"changed": False, "seen": evidence or {}}
        if params["fetch_to"] and not module.check_mode:
            descriptor, result["archive"] = tempfile.mkstemp(prefix="warren-load-", suffix=".tar.gz")
            os.close(descriptor)
            if evidence:
                diagnostics.pack(processes, evidence, result["archive"], params["only_logs"])
            else:
                diagnostics.pack_recent_logs(processes, log_age, result["archive"])
    except (OSError, TypeError, ValueError) as error:
        module.fail_json(msg=f"This host cannot be inspected: {error}.")
    module.exit_json(**untrusted.clean(result))


if __name__ == "__main__":
    main()
