#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Report the memory, goroutines, files and databases that a host's processes hold."""

from __future__ import annotations

DOCUMENTATION = r"""
module: footprint
short_description: Measure the current resource usage of Warren's processes
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Measures the memory, goroutines, files and database size of Warren's managers and workers on this host. Compare two
    results to find leaks.
  - Triggers a garbage collection before it measures the heap.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.read_only
  - warren.load._host
"""

EXAMPLES = r"""
- name: Measure the manager's footprint
  warren.load.footprint:
    processes:
      - name: manager-1
        pid_file: /srv/manager-1/pid.json
        metrics_url: http://127.0.0.1:9090/metrics
"""

RETURN = r"""
rows:
  description:
    - One row for each running process and its embedded containerd, with C(name), C(kind), C(pid) and C(start).
    - C(rss), C(private), C(heap), C(database), C(database_file), C(raft_log), C(raft_log_file) and C(log) are sizes in
      bytes. C(private) is the memory that is not backed by a file, and C(heap) is the live heap after a garbage
      collection. C(database) is the size of the used pages of C(warren.db).
    - C(heap_objects), C(goroutines), C(open_files) and C(threads) are counts.
    - For workers, C(containers) counts the running containers in Warren's containerd namespace, and C(containers_known)
      counts all containers there.
    - Unknown values are null.
  returned: success
  type: list
  elements: dict
  sample:
    - {name: manager-1, kind: manager, pid: 4711, heap: 4203704, goroutines: 48, open_files: 17, database: 212992}
unavailable:
  description: One message for each process that is not running, or whose containers C(ctr) could not list.
  returned: success
  type: list
  elements: str
  sample: []
unreadable:
  description: >-
    Input that could not be parsed. Each row has the keys C(source), C(process), C(count) and C(example). C(process) is
    empty if the row concerns the whole host. C(example) is the first record that could not be parsed.
  returned: success
  type: list
  elements: dict
  sample: []
time:
  description: The Unix time of the measurement.
  returned: success
  type: float
  sample: 1795488102.9
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.node.inspection import footprint
from ..module_utils.node.processes.targets import Target


def main() -> None:
    module = AnsibleModule(
        argument_spec={"processes": {"type": "list", "elements": "dict", "required": True}}, supports_check_mode=True
    )
    try:
        targets = [Target(**raw) for raw in module.params["processes"]]
    except TypeError as error:
        module.fail_json(msg=f"processes: {error}.")
    module.exit_json(changed=False, **footprint.measure_footprint(targets))


if __name__ == "__main__":
    main()
