#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: host_info
short_description: Gather facts about a host and its Warren processes
version_added: 0.1.0
author:
  - warren.load contributors (@warren-load)
description:
  - Returns the operating system, CPU, memory, disk, limits and clock of a host. For each given process it returns the
    open file limit, the executable and the executable's checksum.
  - Supports Linux and macOS. A value that the system does not provide is null and explained in RV(unavailable). A
    missing value does not fail the task.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.read_only
  - warren.load._host.cluster
options:
  name:
    description: The host's name in the result.
    type: str
    required: true
  kind:
    description: The host's role in the load test.
    type: str
    choices: [generator, manager, worker]
    default: generator
  path:
    description: The module reports the free space of the disk that contains this path. The path need not exist yet.
    type: path
    required: true
  processes:
    description: The processes to inspect.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: The node's name, as it appears in the result.
        type: str
        required: true
      kind:
        description: The role of the process, such as V(manager) or V(worker).
        type: str
        choices: [manager, worker, other]
        default: manager
      pid:
        description: The pid of the process.
        type: int
      pid_file:
        description: The pid file that a role wrote. It is used when O(processes[].pid) is not given.
        type: path
      match:
        description: >-
          A regular expression that matches the command line of exactly one process. The expression is used only if the
          pid and the pid file identify no process.
        type: str
      listens:
        description: >-
          The listening address of the process, as C(host:port). If several processes match the regular expression, the
          one that listens there is chosen.
        type: str
      api_addresses:
        description:
          - Finds a Warren manager or worker however it was started. Your own O(processes[].match) takes precedence.
          - A manager listens on one of these addresses (C(host:port)), and a worker connects to one of them.
        type: list
        elements: str
        version_added: 0.5.0
  _membership:
    description: Private to the collection. Whether to return what tells to which cluster each process belongs.
    type: bool
    default: false
  _look_for:
    description: Private to the collection. Paths of which those that exist are returned as C(_found).
    type: list
    elements: path
attributes:
  action:
    description: Has an action plugin that compares the host's clock with the controller's.
    support: full
"""

EXAMPLES = r"""
- name: Get facts about this host and its manager
  warren.load.host_info:
    name: manager-1
    kind: manager
    path: /var/lib/warren
    processes:
      - name: manager-1
        api_addresses: ["127.0.0.1:8080"]
"""

RETURN = r"""
host:
  description:
    - Facts about the host. Memory and disk are in MB (1 MB = 1 MiB).
    - C(cores) and the memory are within the limits of the first node that was found. On a generator, and on a host
      without nodes, they are within those of the login.
    - C(machine) identifies the physical or virtual machine. Hosts on the same machine have the same value.
    - C(process_space) is the same for hosts that also see the same processes, files and network.
    - C(own_memory) is true if the host shows other memory than its machine, as an LXC container does.
    - C(inotify) has the C(limit) on inotify instances and the number of running C(shims). It is null without cgroup v2.
    - C(clock_offset) is how many seconds the host's clock is ahead of the controller's. Its keys C(low) and C(high) are
      the bounds of that estimate.
  returned: always
  type: dict
  sample:
    name: manager-1
    kind: manager
    os: Debian GNU/Linux 12 (bookworm)
    kernel: 6.1.0-18-amd64
    arch: x86_64
    cpu_model: AMD EPYC 7763 64-Core Processor
    cores: 2
    memory: 3915
    memory_available: 3310
    disk_free: 17040
    disk_path: /var/lib/warren
    open_files_limit: 1024
    machine: 5f3a01c2aa10
    clock_offset: {value: 0.012, unit: s, low: -0.12, high: 0.144, n: 1}
processes:
  description: >-
    The processes that were found. C(disk_free) is the free space on the disk of each process's C(data_dir), in MB.
    C(labels) are those of its pid file. C(program.replaced) is set if the program's file has changed since the start.
    C(node_id) is its name in Warren. C(containerd) is the socket through which it runs containers, or else empty.
  returned: always
  type: list
  elements: dict
  sample:
    - name: manager-1
      kind: manager
      pid: 4711
      open_files_limit: 1048576
      data_dir: /var/lib/warren
      disk_free: 17040
      program: {path: /usr/local/bin/warren, sha256: 9f86d081884c, version: v1.6.0}
containerd_running:
  description: Whether containerd accepts connections. Checked only with O(kind=worker).
  returned: always
  type: bool
  sample: true
  version_added: 0.5.0
absent:
  description: The processes that were not found, by name, each with the reason.
  returned: always
  type: dict
  sample: {manager-2: 0 processes here have a command line that matches 'warren'}
unavailable:
  description: One message for each value that the system does not provide.
  returned: always
  type: list
  elements: str
  sample: [How much memory is free is not known of manager-1.]
clock:
  description: The host's Unix time at the start and at the end of the module.
  returned: always
  type: list
  elements: float
  sample: [1763900000.25, 1763900000.5]
"""

import hashlib
import os
import re
import socket
import time

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.node.containers import containerd, runtimes
from ..module_utils.node.inspection import host
from ..module_utils.node.processes import identity, warren_nodes
from ..module_utils.node.processes.targets import Target, find_all, other_servers
from ..module_utils.node.system import addresses
from ..module_utils.records.host_report import Membership, ProcessFacts, ProgramFacts, is_hollow
from ..module_utils.text import untrusted

HANDSHAKE_TIMEOUT = 5.0  # seconds
ARGUMENTS: dict[str, dict[str, object]] = {
    "name": {"type": "str", "required": True},
    "kind": {"type": "str", "choices": ["generator", "manager", "worker"], "default": "generator"},
    "path": {"type": "path", "required": True},
    "_cluster": {"type": "list", "elements": "str"},
    "_membership": {"type": "bool", "default": False},
    "_look_for": {"type": "list", "elements": "path"},
    "processes": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "kind": {"type": "str", "choices": ["manager", "worker", "other"], "default": "manager"},
            "pid": {"type": "int"},
            "pid_file": {"type": "path"},
            "match": {"type": "str"},
            "listens": {"type": "str"},
            "api_addresses": {"type": "list", "elements": "str"},
        },
    },
}


def _describe(target: Target, pid: int, program: ProgramFacts | None) -> ProcessFacts:
    data_dir = warren_nodes.data_dir(pid)
    record = identity.running_record(target.pid_file) if target.pid_file else None
    by_address = target.kind == "worker" and record is None and bool(target.api_addresses)
    containerd_socket = runtimes.containerd_socket_of(pid)
    facts: ProcessFacts = {
        "name": target.name,
        "kind": target.kind,
        "pid": pid,
        "open_files_limit": host.open_files_limit(pid),
        "data_dir": data_dir,
        "disk_free": host.disk_free(data_dir) if data_dir else None,
        "program": program,
        "labels": record.labels if record and (record.pid == pid or warren_nodes.behind(record.pid) == pid) else {},
        "node_id": warren_nodes.command(pid).node_id,
        "containerd": containerd_socket,
        "_containerd_kind": runtimes.kind_of(pid, containerd_socket),
        "api_addresses": target.api_addresses,
        "only_port_fits": by_address and not warren_nodes.connects_to(pid, target.api_addresses or ()),
    }
    return facts | {"kind": "other"} if is_hollow(facts) else facts


def _membership(pid: int) -> Membership:
    command = warren_nodes.command(pid)
    return {
        "api_address": command.api_address,
        "raft_address": command.raft_address,
        "fingerprint": _fingerprint(addresses.parse(command.api_address)) if command.kind == "manager" else "",
    }


def _fingerprint(address: addresses.Address) -> str:
    """Return the SHA-256 of the certificate at a local address, or "" if it has none. Nothing is sent over TLS."""
    if not address.is_local:
        return ""
    try:
        import ssl  # a minimal Python may lack it

        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        context.set_alpn_protocols(["h2"])
        host_and_port = "localhost" if address.is_wildcard else address.host, address.port
        with (
            socket.create_connection(host_and_port, HANDSHAKE_TIMEOUT) as connection,
            context.wrap_socket(connection) as tls,
        ):
            return hashlib.sha256(tls.getpeercert(binary_form=True) or b"").hexdigest()
    except (ImportError, OSError):
        return ""


def main() -> None:
    began = time.time()
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    params = module.params
    processes, absent, servers, unidentified = [], {}, {}, []
    try:
        for target, pid, why_absent in find_all([Target(**raw) for raw in params["processes"]], params["_cluster"]):
            if pid is None:
                absent[target.name] = why_absent
                if found := other_servers(target):
                    servers[target.name] = found
                continue
            program, reason = host.identify_program(pid)
            if program is None:
                unidentified.append(f"The program that {target.name} runs cannot be identified: {reason}.")
            processes.append(_describe(target, pid, program))
            if params["_membership"]:
                processes[-1]["_membership"] = _membership(pid)
    except (re.error, OverflowError, RecursionError) as error:
        module.fail_json(msg=f"processes: match is not a regular expression: {error}.")
    # The limits of this login may not be Warren's. The generator does run under them.
    node_pids = [process["pid"] for process in processes if process["kind"] != "other"]
    node_pid = node_pids[0] if node_pids and params["kind"] != "generator" else None
    facts, unavailable = host.gather_facts(params["path"], params["name"], node_pid)
    has_node = params["_cluster"] and any(process["kind"] != "other" for process in [*params["processes"], *processes])
    ended = [raw["pid_file"] or "" for raw in params["processes"] if raw["name"] in absent]
    by_pid = {process["pid"]: process["containerd"] for process in processes}
    sockets = runtimes.survey(by_pid, ended) if has_node else None
    containerd_socket = next((process["containerd"] for process in processes if process["containerd"]), "")
    report = {
        "host": {"name": params["name"], "kind": params["kind"], **facts},
        "processes": processes,
        "absent": absent,
        "unavailable": [*unavailable, *unidentified],
        "containerd_running": params["kind"] == "worker" and containerd.is_listening(containerd_socket),
        **({"_servers": servers} if servers else {}),
        **({"_runtimes": sockets} if sockets else {}),
        **({"_found": list(filter(os.path.lexists, params["_look_for"]))} if params["_look_for"] else {}),
    }
    module.exit_json(changed=False, **untrusted.clean(report), clock=[began, time.time()])


if __name__ == "__main__":
    main()
