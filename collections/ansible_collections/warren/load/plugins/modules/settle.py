#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Delete the services of a run as a user would, and count the container records that Warren leaves behind."""

from __future__ import annotations

DOCUMENTATION = r"""
module: settle
short_description: Delete the services of a run and count what remains
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Deletes every service of a run with C(DeleteService), as a user would, and purges nothing. Then it waits, and counts
    the remaining services and container records.
  - If Warren marks the records for shutdown, the module waits beyond O(seconds) while Warren may still remove them.
  - M(warren.load.cleanup) removes what is left.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
  - warren.load.run
options:
  seconds:
    description: How many seconds to wait after the last service is gone. Set O(deadline) higher than this.
    type: float
    required: true
  interval:
    description: Seconds between checks of what is left.
    type: float
    default: 5.0
  outstanding:
    description: Maximum number of concurrent deletes.
    type: int
    default: 16
"""

EXAMPLES = r"""
- name: Delete the services, and see what is left after five minutes
  warren.load.settle:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
    seconds: 300
    deadline: 500
"""

RETURN = r"""
extends_documentation_fragment:
  - warren.load.run
measurements:
  description:
    - What remains. C(records_left) counts the run's container records, including those of earlier rounds.
    - C(orphans) counts the records whose service is gone, and C(running) the records whose actual and desired state is
      running. C(states) counts all records by state. C(fates) is as in M(warren.load.cleanup).
    - C(delete_time) has the latency of the deletes. C(reads) has the latency of the ListServices calls that were sent
      during the deletes, as in M(warren.load.create).
  returned: always
  type: dict
  sample:
    seconds: 300
    deleted: 50
    services_left: 0
    records_left: 150
    orphans: 150
    running: 150
    states: {running: 150}
    duration: 300.4
"""

from ..module_utils.generator.checks.whole_history import WholeHistory
from ..module_utils.generator.phases import settle
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase("settle", settle.run, settle.Options, follower=WholeHistory, changing=("deleted",))


if __name__ == "__main__":
    main()
