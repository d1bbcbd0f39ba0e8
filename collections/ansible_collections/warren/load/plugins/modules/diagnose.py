#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: diagnose
short_description: Diagnose the problems of a cluster
version_added: 0.1.0
author:
  - warren.load contributors (@warren-load)
description:
  - Checks the results of M(warren.load.cluster_info) and M(warren.load.evidence) for the problems in the
    Troubleshooting section of Warren's load testing guide, and for other known problems that are visible from outside.
    Reports each problem with evidence and a remedy.
  - Writes C(diagnosis.txt) to O(folder), and packs the folder into an archive next to it.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
attributes:
  check_mode:
    description: In check mode nothing is written.
    support: full
options:
  managers:
    description: The hosts that should have a manager.
    type: list
    elements: str
    default: []
  workers:
    description: The hosts that should have a worker.
    type: list
    elements: str
    default: []
  hosts:
    description: The results of M(warren.load.evidence), by host. For a host that did not answer, C(msg) has the reason.
    type: dict
    default: {}
  cluster:
    description: The result of M(warren.load.cluster_info), even if that task failed.
    type: dict
    default: {}
  real_workers:
    description: Whether the workers are real, and not hollow.
    type: bool
    default: true
  provider:
    description: The provider of the hosts, such as V(lima), if this collection created them.
    type: str
    default: ""
  _ours:
    description: Private. Whether the playbooks start and stop the cluster.
    type: bool
    default: true
  _embedded:
    description: Private. Whether the cluster is the sandbox.
    type: bool
    default: false
  _endpoint:
    description: Private. Whether the cluster is known only by one address.
    type: bool
    default: false
  _unguarded:
    description: Private. What to say about managers that have lost their firewall.
    type: dict
    default: {}
  folder:
    description: The folder with the evidence.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Collect evidence on the manager's host
  warren.load.evidence:
    processes:
      - name: manager-1
        kind: manager
        pid_file: /srv/manager-1/pid.json
        metrics_url: http://127.0.0.1:9090/metrics
    path: /srv
  register: seen

- name: Get the state of the cluster
  warren.load.cluster_info:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
  register: info

- name: Diagnose the cluster
  warren.load.diagnose:
    managers: [manager-1]
    hosts: {manager-1: "{{ seen }}"}
    cluster: "{{ info }}"
    folder: /tmp/diagnosis
"""

RETURN = r"""
findings:
  description: >-
    The problems found. Each has the C(check) that found it, a description (C(what)), the evidence (C(how)) and a
    C(remedy).
  returned: always
  type: list
  elements: dict
  sample:
    - check: managers
      what: The manager on manager-1 is not running.
      how: "Last log line: Error: bootstrap only works on new clusters"
      remedy: |-
        It refused to start on a used data directory, so wipe the cluster before cluster-up:
        ansible-playbook warren.load.cluster_down -e wipe=true
text:
  description: The findings as readable text.
  returned: always
  type: str
  sample: "✓ Hosts can be reached"
archive:
  description: The archive with all evidence.
  returned: always
  type: str
  sample: /tmp/diagnosis.tar.gz
"""
