#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that a cluster lost no acknowledged writes during a fault."""

from __future__ import annotations

DOCUMENTATION = r"""
module: audit_writes
short_description: Check for lost and duplicated writes
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Compares the creates in the run's journal with the services that the leader lists. Run this module before the
    cleanup.
  - An acknowledged create must exist exactly once, and a refused one must not exist. Anything else is a violation.
    Creates with an unknown outcome are counted separately. Duplicates of such creates are also counted separately,
    because a retry may have caused them.
  - The module first waits until unanswered writes can no longer take effect. It then makes one write and reads from the
    leader that acknowledged it, so that the list is up to date.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
  - warren.load.run
attributes:
  check_mode:
    description: Changes nothing, with or without check mode.
    support: full
"""

EXAMPLES = r"""
- name: Check for lost writes
  warren.load.audit_writes:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
      - {name: manager-2, api_address: 10.0.0.2:8080, raft_address: 10.0.0.2:7946}
      - {name: manager-3, api_address: 10.0.0.3:8080, raft_address: 10.0.0.3:7946}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
"""

RETURN = r"""
extends_documentation_fragment:
  - warren.load.run
measurements:
  description:
    - The result of the write check.
    - C(broken) is the number of violations. It is the sum of C(lost), C(doubled), C(resurrected) and C(unasked).
      C(lost) counts acknowledged services whose id the leader does not list, and C(doubled) counts services that exist
      more than once. C(resurrected) counts services that exist although their create was refused. C(unasked) counts
      services that exist although no create was sent. C(examples) names the first few services with each kind of
      violation.
    - C(ambiguous) counts creates with an unknown outcome, which are not violations. C(ambiguous_present) counts the
      ambiguous creates whose service exists, and C(ambiguous_absent) counts the other ambiguous creates.
      C(resent_doubled) counts duplicates that may have been caused by retrying a create whose outcome was unknown.
      These duplicates are not violations.
    - If the journal has damaged lines, C(unreadable) counts them. C(broken) is then a dictionary, with the count in
      C(value) and with C(complete=false).
  returned: always
  type: dict
  sample:
    manager: manager-2
    listed: 581
    acknowledged: 581
    refused: 3
    ambiguous: 1
    ambiguous_present: 0
    ambiguous_absent: 1
    lost: 0
    doubled: 0
    resent_doubled: 0
    resurrected: 0
    unasked: 0
    broken: 0
    examples: {}
problems:
  description: One message for each kind of violation or possible violation.
  sample: ["1 service was acknowledged and is gone (lost writes): wl-20261123-120102-4f1a-0007."]
"""

from ..module_utils.generator.phases.faults import audit_writes
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase("audit_writes", audit_writes.run, audit_writes.Options, follower=audit_writes.Omissions)


if __name__ == "__main__":
    main()
