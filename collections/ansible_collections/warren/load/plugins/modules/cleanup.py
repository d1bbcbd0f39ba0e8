#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Delete the services and container records of runs, and verify that they are gone."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cleanup
short_description: Delete the services and container records of load tests
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Deletes the services of one run or of all runs, then purges the container records that Warren leaves behind.
  - Warren has no call that deletes a container record. To purge a record, the module reports the container as failed
    and waits for Warren's reconciler. The module then reports the container as complete and waits for the reconciler
    again.
  - When it cleans up a single run, the module first waits for one pass of the reconciler, to see whether Warren removes
    the records itself. Warren v1.6.0 does not remove them. Warren's reconciler runs every 10 s, so purging a few
    hundred records takes 20 s to 32 s.
  - The module touches only services and records whose name contains a run id.
  - The cleanup ends when Warren has deleted nothing, and marked no record for shutdown, for O(deadline) seconds. At the
    latest, it ends after ten times that, plus 2 s for each record.
    During an outage the module retries. It fails if no manager accepts connections for 30 s.
  - The module gives up on the deletes if they have neither an answer nor an effect for 90 s (25 s with O(discard)),
    although lists are answered.
  - At the end, the module counts the services and records that remain.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
  - warren.load.run
attributes:
  check_mode:
    description: In check mode it only counts the services and container records that it would remove.
    support: full
options:
  run_id:
    description: The id of the run to clean up. Required unless O(runs) or O(all_runs) is set.
    type: str
    required: false
  all_runs:
    description: Whether to clean up all runs of this collection, including those that start during the cleanup.
    type: bool
    default: false
  runs:
    description: The ids of several runs to clean up.
    type: list
    elements: str
    default: []
  claim_only:
    description: Whether to keep the run's services, and only release the run's claim on the cluster.
    type: bool
    default: false
  losses_judged:
    description:
      - Whether another module, such as M(warren.load.audit_writes), already reports missing services. A service is
        missing if Warren lost it or somebody else deleted it. If V(false), a missing service makes this task fail.
    type: bool
    default: false
  outstanding:
    description: Maximum number of concurrent writes.
    type: int
    default: 16
  interval:
    description: Seconds between checks of what is left.
    type: float
    default: 0.5
  hollow_workers:
    description: >-
      Pid file of the hollow workers on this host. The module tells those workers to stop reporting container states
      during the purge, because their reports would undo the purge.
    type: path
  tell_containers:
    description: Whether to return RV(containers), which later tasks use to find leftover containers on the hosts.
    type: bool
    default: false
  discard:
    description:
      - Whether the cluster is about to be stopped and wiped. The module then sends deletes for at most 60 s and
        counts the records that Warren leaves behind, but does not purge them or release the run's claim.
    type: bool
    default: false
    version_added: 0.3.0
  _delete_seconds:
    description: Private to the collection. For how long services are deleted with O(discard).
    type: float
    default: 60
    version_added: 0.12.0
  _stop_timeout:
    description:
      - Private to the collection. The seconds that a worker gets to stop a container that Warren retired. The module
        lets them pass before it deletes anything, and returns those containers.
    type: float
    default: 0
    version_added: 0.5.0
  _read_back:
    description:
      - Private to the collection. The most canaries to create, update and delete after the timed deletes. Each is read
        back after each write.
    type: int
    default: 0
    version_added: 0.7.0
  _own_cluster:
    description: Private to the collection. Whether the playbooks started the cluster, so that canaries may have ports.
    type: bool
    default: false
    version_added: 0.8.0
  _full_races:
    description: Private to the collection. With O(discard), whether to add the races whose canaries need containers.
    type: bool
    default: false
    version_added: 0.11.0
  _long_list:
    description: Private to the collection. Whether all canaries must be created, even on a slow manager.
    type: bool
    default: false
    version_added: 0.8.0
  _seed:
    description: Private to the collection. The seed of the canaries' writes.
    type: int
    default: 0
    version_added: 0.9.0
"""

EXAMPLES = r"""
- name: Clean up after all runs
  warren.load.cleanup:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
    all_runs: true
    work_dir: /var/lib/warren-load/cleanup
"""

RETURN = r"""
extends_documentation_fragment:
  - warren.load.run
measurements:
  description:
    - What was removed and what is left. C(containers_removed_by_warren) counts records that Warren removed
      by itself, and C(containers_purged) those that the module purged.
    - C(containers_left_behind) counts the records that remained after their service was deleted and the reconciler had
      run once. This count is null with O(runs) or O(all_runs), and in check mode. C(orphans_found) counts container
      records whose service was already gone.
    - C(fates) counts the deleted services' records that Warren C(removed), left C(untouched), or C(marked) for shutdown
      without removing them in 45 s or more. The others are C(undecided), and do not count as left behind.
    - C(probes_removed) counts the probe services and their records that were removed. With O(runs) or O(all_runs),
      C(probes_removed) is 0 and the probe services are included in the other counts.
    - C(services_vanished) counts services of the run that Warren lost or somebody else deleted. C(forced) counts
      records that had to be reported as failed more than once, because their worker kept reporting them as running.
      C(stuck) counts records that remain because their node is gone. If others remain, C(why_left) gives the reasons.
      C(first_delete) and C(last_gone) are Unix times.
    - With O(discard), C(containers_discarded) counts the records that go away with the cluster, and C(services_left)
      only the services that survived an acknowledged delete. C(services_discarded) counts the other remaining
      services. C(containers_left_behind) is null if the time ran out before the reconciler had run.
    - C(invariants) covers the whole of a single run. C(containers_ended) counts containers that stopped or failed
      before their service was deleted, C(containers_extra) those created beyond the replicas, and C(containers_changed)
      the larger of the two for each service. C(containers_missing) is the most that had stopped running at one time.
      C(containers_skipped) counts those that global services lacked on ready nodes at the end, and
      C(containers_moved) those that moved to another node, which count as changed too.
      So does C(containers_lapsed), which counts those that stopped being listed as running, but were not seen to end.
      C(surplus_first) says whether the first service to change got a container too many before any ended.
      C(creates_lost) and C(deletes_lost) count acknowledged writes that had no effect.
    - C(agreement) is present with several managers. Its C(differences) name each follower whose records of the run
      differ from the leader's before the deletes, with one such record.
    - C(side_effects) has an entry for each step that changed some of the services. Its C(harmed) counts the services
      that changed in a way that the step had not asked for.
    - C(defect_signs) has counts from which a run tells whether Warren has the known defects
      V(placement) and V(commands).
    - C(failing.occupied) is the percentage of the time for which the C(failing.replicas) had a container.
      C(failing.unreported) counts the leaked records whose stop no worker has reported.
    - C(failing) is present if some services are expected to fail. C(replacements) is per minute. C(leaked) counts the
      records that still exist C(leak_age) seconds after their container ended, and C(leak_rate) is per minute.
      C(reply_limit_in) is the time until the records of C(fullest_node) exceed 4 MiB at that rate.
    - C(replies) is the result of calling each read RPC three times before the deletes.
  returned: always
  type: dict
  sample:
    services_found: 50
    services_deleted: 50
    services_left: 0
    services_vanished: 0
    containers_found: 150
    containers_purged: 150
    containers_removed_by_warren: 0
    containers_left_behind: 150
    containers_left: 0
    orphans_found: 0
    forced: 0
    stuck: 0
    writes: 350
    failures: {}
    runs: [20261123-120102-4f1a]
    duration: 13.4
    first_delete: 1795430462.1
    last_gone: 1795430475.5
containers:
  description:
    - The run's containers, for finding leftovers on the hosts.
    - For each service, C(ids) lists its containers, C(sent) is when its create was sent, and C(deleted) is when it was
      deleted. A service's C(running) is a time series of how many of its containers were running.
    - C(running) at the top level has the containers that Warren reported as running at C(time), before any service was
      deleted.
    - C(records) has three times for each container. C(came) is when its record appeared, C(ended) is when the container
      had ended, and C(ran) is when it was last seen running.
    - After a long soak, most services that were replaced without incident are in C(earlier-containers.jsonl.gz) in the
      run's folder instead.
    - C(nodes) lists the nodes on which the containers were last seen.
    - Times are Unix times, or null if unknown. C(unreadable) counts the damaged lines of the run's journal.
  returned: with O(tell_containers)
  type: dict
  sample:
    time: 1795430462.0
    running: [0b9fd2f2-6a3b-4b54-a4b7-0c9e1d9f6f1e]
    services:
      - id: 7c1d3a52-90be-4f0e-8a55-2f6f0c1b7d11
        sent: 1795430400.5
        replicas: 1
        deleted: 1795430462.1
        ids: [0b9fd2f2-6a3b-4b54-a4b7-0c9e1d9f6f1e]
        running: [[1795430412.3, 1]]
    records: {came: {0b9fd2f2-6a3b-4b54-a4b7-0c9e1d9f6f1e: 1795430405.2}, ended: {}, ran: {}}
"""

from ..module_utils.generator.checks.whole_history import WholeHistory
from ..module_utils.generator.phases import cleanup
from ..module_utils.generator.phases.arguments import PATH
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase(
        "cleanup",
        cleanup.run,
        cleanup.Options,
        follower=WholeHistory,
        changing=("probes_removed", "services_deleted", "containers_purged"),
        would_change=("services_left", "containers_left"),
        renews_claim=False,
        hollow_workers=PATH,
    )


if __name__ == "__main__":
    main()
