#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: fault
short_description: Inject or revert a fault on a host
version_added: 0.1.0
author:
  - warren.load contributors (@warren-load)
description:
  - O(state=armed) starts a watchdog process on the host, which injects the fault. The watchdog reverts the fault when a
    task requests it, when O(seconds) have passed, or when the lease has not been renewed for O(lease) seconds.
    Reverting needs neither Ansible nor a connection to the controller.
  - Before the fault is injected, the data needed to revert it is saved in a file that only the task's user can read.
    O(state=undone) therefore works even if the watchdog was killed. Reverting is idempotent.
  - After reverting, the host is checked. If anything is left of the fault, the task fails with the command that repairs
    it, and the fault stays recorded as active, so that O(state=undone) can try again.
  - Once a second, the watchdog checks that the fault is still in effect. At the end, it checks that the fault has
    reached the process in O(pid_file). RV(faults) has the result.
  - A process is identified by its pid and start time, so another process that reuses the pid is never touched.
  - A host has one fault at a time, unless O(together) is set.
  - This module knows only its host. Run M(warren.load.fault_target) first, which refuses a fault that would harm the
    cluster or your own services.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.reaching
options:
  state:
    description:
      - V(armed) injects the fault.
      - V(renewed) renews the lease on the faults of O(run_id), so that it expires O(lease) seconds from now.
      - V(undone) reverts the faults of O(run_id), or only the fault that O(id) names. If neither O(run_id) nor O(id) is
        set, all faults are reverted.
      - V(queried) lists the recorded faults. With O(kind), it also checks whether this host supports that fault.
    type: str
    choices: [armed, renewed, undone, queried]
    default: armed
  dir:
    description: The folder on the host in which all faults are recorded. It is inside the node's work folder.
    type: path
    required: true
  id:
    description: The name of the fault and of its folder below O(dir). By default O(kind).
    type: str
  kind:
    description:
      - The kind of fault. Required for V(armed).
      - V(kill) sends a process SIGKILL. Reverting the fault does not restart the process.
      - V(restart) sends a manager SIGKILL. Reverting the fault runs the same command on the same data, and waits up to
        60 s for it to listen. Added in 0.7.0.
      - V(power_loss) is a V(restart) that loses what the manager had not synced to its disk. It needs a sandbox that a
        run started for this fault. Added in 0.7.0.
      - V(pause) stops a process with SIGSTOP.
      - V(cut) drops every outgoing packet whose source or destination port is one of the ports in O(addresses).
      - V(packet_loss) drops a share of the packets that the host sends. It needs netem in the kernel.
      - V(slow_disk) throttles the disk I/O of a process. It needs cgroups v2.
      - V(clock_step) shifts the host's clock.
      - V(memory_pressure) allocates memory.
    type: str
    choices: [kill, restart, power_loss, pause, cut, packet_loss, slow_disk, clock_step, memory_pressure]
  target:
    description: The name of the process or host in messages. By default the hostname.
    type: str
  run_id:
    description: The run that the fault belongs to. Required for V(armed) and V(renewed).
    type: str
  seconds:
    description: Maximum duration of the fault in seconds, at most 3600.
    type: float
    default: 60
  lease:
    description: The fault is reverted after this many seconds without O(state=renewed). V(0) disables the lease.
    type: float
    default: 25
  together:
    description: Whether the host may have other faults, with other ids, at the same time.
    type: bool
    default: false
  pid_file:
    description:
      - The pid file of the process, as this collection's roles write it. Required for V(kill), V(restart),
        V(power_loss), V(pause) and V(slow_disk).
    type: path
  pid:
    description: The pid that the process had when it was chosen. The task fails if the process now has another pid.
    type: int
    default: 0
  addresses:
    description:
      - For V(cut), addresses as C(host:port). An outgoing packet is dropped if its source or destination port is one of
        these ports.
      - The other kinds use these ports to find the connections of the process.
      - To cut off a manager, list the addresses of all managers, because their ports may differ.
    type: list
    elements: str
    default: []
  interface:
    description: >-
      For V(packet_loss), the network interface. Defaults to the one that the connections of the process use. If it has
      none, the default is the interface of the default route, or else the host's only interface.
    type: str
    default: ""
  loss:
    description: For V(packet_loss), the percentage of packets to drop.
    type: float
    default: 0
  offset:
    description: For V(clock_step), the shift in seconds.
    type: float
    default: 0
  memory:
    description: For V(memory_pressure), the MB to allocate.
    type: int
    default: 0
  path:
    description: For V(slow_disk), any path on the disk to throttle. Defaults to the process's data folder.
    type: path
    default: ""
  bytes_per_second:
    description: >-
      For V(slow_disk), the limit in bytes per second. The limit applies to reads and writes separately. V(0) sets no
      limit.
    type: int
    default: 0
  iops:
    description: >-
      For V(slow_disk), the limit in operations per second. The limit applies to reads and writes separately. V(0) sets
      no limit.
    type: int
    default: 0
  shares_kernel:
    description: Whether the host shares its clock and memory with other hosts, as in namespaces and in the sandbox.
    type: bool
    default: false
  anyway:
    description: >-
      Whether to allow V(clock_step) and V(memory_pressure) despite O(shares_kernel). Those faults then affect the whole
      machine.
    type: bool
    default: false
  _final:
    description: Private to the collection. Whether the manager stays down after V(power_loss).
    type: bool
    default: false
    version_added: 0.7.0
  _node:
    description: Private to the collection. How to find a target that has no pid file, because the user started it.
    type: dict
    version_added: 0.12.0
attributes:
  check_mode:
    description: Reports whether it would inject or revert a fault, and does neither.
    support: full
"""

EXAMPLES = r"""
- name: Pause the leader for 20 seconds
  warren.load.fault:
    dir: /srv/manager-1/faults
    kind: pause
    target: manager-1
    run_id: 20261123-120102-4f1a
    pid_file: /srv/manager-1/pid.json
    seconds: 20

- name: Check whether this host supports a network cut
  warren.load.fault:
    state: queried
    dir: /srv/manager-1/faults
    kind: cut
    addresses: ["10.0.0.1:8080", "10.0.0.1:7946", "10.0.0.2:8080", "10.0.0.2:7946"]

- name: Revert all faults
  warren.load.fault:
    state: undone
    dir: /srv/manager-1/faults
"""

RETURN = r"""
faults:
  description:
    - The faults that were armed, renewed, reverted or found. C(state) is C(armed), C(active), C(undone) or C(failed).
    - C(began) and C(ended) are Unix times of the host, and C(ended) is not affected by clock changes.
    - C(undone_by) says why the fault was reverted. The value is C(told) if a task requested the revert, C(deadline) if
      O(seconds) had passed, and C(lease) if the lease had expired. It is C(cleanup) if the fault's watchdog was killed,
      and C(restart) if the host restarted. C(outcome) describes the target's state after the revert.
    - C(evidence) is empty until the watchdog ends the fault. Its C(held) is the seconds for which the fault was in
      effect without a break. Its C(miss) is null, or a reason and a remedy if the fault lapsed or missed the process.
    - For V(restart), C(evidence) also says whether the data held a C(snapshot) at the kill, and whether the manager was
      C(started) again. It has a C(crash) if the new process exited before it listened.
  returned: always
  type: list
  elements: dict
  sample:
    - id: pause
      kind: pause
      target: manager-1
      run_id: 20261123-120102-4f1a
      state: undone
      began: 1763900000.25
      ended: 1763900020.25
      seconds: 20.0
      undone_by: deadline
      outcome: manager-1 goes on
      evidence: {held: 20.0, miss: null}
      watched: false
pid:
  description: The pid of the process in O(pid_file), to pass as O(pid) later. V(0) if it is not running.
  returned: with O(state=queried) and O(kind)
  type: int
  sample: 4711
possible:
  description: >-
    Whether the fault can be injected. The host must support it, and must have no other fault unless O(together) is set.
  returned: with O(state=queried) and O(kind)
  type: bool
  sample: false
reason:
  description: Why the fault is not possible, with the remedy. Empty if it is possible.
  returned: with O(state=queried) and O(kind)
  type: str
  sample: "Fault `cut` needs root on the host: set ansible_become to true."
"""

import dataclasses
import platform
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.node.faults import fault_kinds, watchdog
from ..module_utils.node.faults.kind import FaultError, FaultRequest
from ..module_utils.node.state import state_folder
from ..module_utils.records import defaults, limits

ARGUMENTS: dict[str, dict[str, object]] = {
    "state": {"type": "str", "choices": ["armed", "renewed", "undone", "queried"], "default": "armed"},
    "dir": {"type": "path", "required": True},
    "id": {"type": "str"},
    "kind": {"type": "str", "choices": list(fault_kinds.KINDS)},
    "target": {"type": "str"},
    "run_id": {"type": "str"},
    "seconds": {"type": "float", "default": 60},
    "lease": {"type": "float", "default": 25},
    "together": {"type": "bool", "default": defaults.FAULT_TOGETHER},
    "pid_file": {"type": "path"},
    "pid": {"type": "int", "default": 0},
    "addresses": {"type": "list", "elements": "str", "default": []},
    "interface": {"type": "str", "default": ""},
    "loss": {"type": "float", "default": defaults.FAULT_LOSS},
    "offset": {"type": "float", "default": defaults.FAULT_OFFSET},
    "memory": {"type": "int", "default": defaults.FAULT_MEMORY},
    "path": {"type": "path", "default": ""},
    "bytes_per_second": {"type": "int", "default": defaults.FAULT_DISK_RATE},
    "iops": {"type": "int", "default": defaults.FAULT_DISK_IOPS},
    "shares_kernel": {"type": "bool", "default": False},
    "anyway": {"type": "bool", "default": defaults.FAULT_ANYWAY},
    "_final": {"type": "bool", "default": False},
    "_node": {"type": "dict"},
}
SHOWN = ("id", "kind", "run_id", "state", "began", "ended", "seconds", "undone_by", "outcome", "evidence")


class _Result(t.TypedDict, total=False):
    changed: bool
    faults: list[dict[str, object]]
    possible: bool
    reason: str
    pid: int


def build_request(params: dict[str, t.Any]) -> FaultRequest:
    """Build the fault request from the module's options."""
    names = {field.name for field in dataclasses.fields(FaultRequest)} - {"name", "final", "node"}
    fields = {name: params[name] for name in names if params[name] is not None}
    name = params["target"] or platform.node()
    return FaultRequest(name=name, final=params["_final"], node=params["_node"], **fields)


def refusal_reason(params: dict[str, t.Any]) -> str:
    """Return why this host cannot apply the fault, or "" if it can. Other active faults are not considered."""
    request = build_request(params)
    try:
        watchdog.validate_arguments(params["id"] or request.kind, params["seconds"], params["lease"])
        return watchdog.create_kind(request.kind).refusal(request) or ""
    except FaultError as error:
        return str(error)


def describe_faults(folder: str, states: list[watchdog.FaultState]) -> list[dict[str, object]]:
    """Convert the watchdog's records of faults to the dictionaries that the module returns."""
    return [
        {
            **{name: getattr(state, name) for name in SHOWN},
            "target": state.name,
            "watched": watchdog.watchdog_is_running(folder, state.id),
        }
        for state in states
    ]


def run(params: dict[str, t.Any], check_mode: bool) -> _Result:
    """Arm, renew, undo or query faults, and return the module's result. Raises FaultError."""
    folder, run_id, state = params["dir"], params["run_id"], params["state"]
    faults = watchdog.states(folder)
    if state == "queried":
        if not params["kind"]:
            return {"changed": False, "faults": describe_faults(folder, faults)}
        reason = "" if params["together"] else watchdog.active_fault_error(folder) or ""
        reason = reason or refusal_reason(params)
        record = build_request(params).running_process()
        pid = record.pid if record else 0
        return {
            "changed": False,
            "faults": describe_faults(folder, faults),
            "possible": not reason,
            "reason": reason,
            "pid": pid,
        }
    active_faults = [fault for fault in faults if fault.needs_undo and run_id in (None, fault.run_id)]
    if state == "renewed":
        renewed = active_faults if check_mode else watchdog.renew(folder, run_id)
        return {"changed": bool(renewed), "faults": describe_faults(folder, renewed)}
    if state == "undone":
        active_faults = [fault for fault in active_faults if params["id"] in (None, fault.id)]
        undone = active_faults if check_mode else watchdog.undo(folder, run_id, params["id"])
        return {"changed": bool(undone), "faults": describe_faults(folder, undone)}
    if check_mode:
        refusal = refusal_reason(params)
        if refusal:
            raise FaultError(refusal)
        return {"changed": True, "faults": []}
    request = build_request(params)
    armed, changed = watchdog.arm(
        folder,
        params["id"] or request.kind,
        request,
        run_id,
        seconds=params["seconds"],
        lease=params["lease"],
        allow_concurrent=params["together"],
    )
    return {"changed": changed, "faults": describe_faults(folder, [armed])}


def main() -> None:
    module = AnsibleModule(
        argument_spec=ARGUMENTS,
        required_if=[("state", "armed", ["kind", "run_id"]), ("state", "renewed", ["run_id"])],
        supports_check_mode=True,
    )
    if refusal := limits.option_error(module.params):
        module.fail_json(msg=refusal)
    try:
        result = run(module.params, module.check_mode)
    except (FaultError, state_folder.StateFolderError) as error:
        module.fail_json(msg=str(error))
    except OSError as error:
        module.fail_json(msg=f"Faults cannot use {error.filename or module.params['dir']}: {error.strerror}.")
    module.exit_json(**result)


if __name__ == "__main__":
    main()
