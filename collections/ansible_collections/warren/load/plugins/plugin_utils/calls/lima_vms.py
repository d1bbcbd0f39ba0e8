# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create, list or remove an inventory's Lima VMs."""

from __future__ import annotations

import json
import os
import typing as t

from ansible.utils.display import Display

from ..actions.framing import FramedAction, Result
from ..hosts import lima_checks, lima_hosts, lima_records, lima_sizes, suitability
from ..hosts.lima_checks import swap_warnings
from ..hosts.limactl import Limactl, LimactlError, find_limactl, home_of, valid_timeout
from ..hosts.provider import IntendedUse
from ..settings.cluster.folders import controller_state_dir
from ..settings.public_variables import public_variables
from ..settings.user_files import services_file
from ..settings.values import Public

ARGUMENTS: dict[str, dict[str, object]] = {
    "state": {"type": "str", "choices": ["present", "absent", "listed"], "default": "present"},
    "mark": {"type": "str", "required": True},  # the owner of the VMs, such as the inventory's path
    "vms": {"type": "list", "elements": "dict", "default": []},  # each with a name, a role and its lima.yaml
    "limactl": {"type": "str", "default": "limactl"},
    "lima_home": {"type": "str"},
    "state_dir": {"type": "str"},
    "start_timeout": {"type": "float", "default": 600},
    "list_timeout": {"type": "float", "default": 30},
    "clone_from": {"type": "int", "default": 0},  # clone one VM if at least this many are to be created
    "golden": {"type": "str", "default": "warren-golden"},  # the name of that VM
    "emulation": {"type": "bool", "default": False},
    "disk_each": {"type": "str", "default": "3GiB"},
}


def lima_vms(action: FramedAction, task_vars: Result, **_options: object) -> Result:
    """Bring the VMs to the requested state, and print a line for each step."""
    # Strip Ansible's data tags from the values: limactl and YAML need plain types.
    options = json.loads(json.dumps(action.validate_argument_spec(ARGUMENTS)[1]))
    try:
        vm_manager = _maker(action, options)
        if options["state"] == "listed":
            return {"changed": False, "vms": [_row(instance, options["mark"]) for instance in vm_manager.all()]}
        change = vm_manager.down() if options["state"] == "absent" else _up(action, vm_manager, options, task_vars)
    except LimactlError as error:
        return {"failed": True, "msg": str(error)}
    except OSError as error:
        return {"failed": True, "msg": f"{error.filename or 'A file'} cannot be used: {error.strerror}."}
    if change.failed:
        return {"failed": True, "msg": "\n".join(change.failed), "warnings": change.warnings}
    return {"changed": bool(change.done), "done": change.done, "warnings": change.warnings}


def _maker(action: FramedAction, options: dict[str, t.Any]) -> lima_hosts.VmManager:
    home = home_of(options["lima_home"] or "", os.environ)
    state = controller_state_dir(Public({"warren_load_state_dir": options["state_dir"]}), os.environ)
    limactl = Limactl(find_limactl(options["limactl"]), home, options["list_timeout"])
    limactl.check_version()
    return lima_hosts.VmManager(
        limactl=limactl,
        notes=lima_hosts.CreationMarkers(state, home),
        mark=options["mark"],
        say=_print_step,
        start_timeout=valid_timeout("lima_hosts_start_timeout", options["start_timeout"]),
        clone_from=options["clone_from"],
        golden=options["golden"],
        check=bool(action._task.check_mode),
        others=lima_hosts.running_mutating_commands,
    )


def _up(
    action: FramedAction, vm_manager: lima_hosts.VmManager, options: dict[str, t.Any], task_vars: dict[str, object]
) -> lima_hosts.VmChanges:
    requested = [lima_checks.WantedVm(vm["name"], vm["role"], vm["definition"]) for vm in options["vms"]]
    existing = {instance["name"]: instance for instance in vm_manager.mine()}
    sizing = lima_sizes.Sizing(requested, _intended_use(action, task_vars), existing)
    sized_vms = sizing.vms()
    disk_each = lima_checks.size(options["disk_each"])
    vm_type = str(sized_vms[0].definition.get("vmType") or "") if sized_vms else ""
    warnings: list[str] = []

    def find_shortages(new: list[lima_checks.WantedVm], starting: list[lima_checks.WantedVm]) -> list[str]:
        machine = lima_checks.this_machine(vm_manager.limactl.home)._replace(vm_memory=sizing.running_memory)
        if shortage := sizing.shortage(machine):
            return [shortage]
        shortages = lima_checks.shortages(new, starting, machine, vm_type, options["emulation"], disk_each)
        for line in () if shortages else sizing.notes():
            vm_manager.say(line)
        warnings.extend(swap_warnings(sizing.added_memory, machine))
        return shortages

    change = vm_manager.up(sized_vms, find_shortages)
    change.warnings += [*warnings, *sizing.warnings()]
    return change


def _intended_use(action: FramedAction, task_vars: dict[str, object]) -> IntendedUse:
    public = public_variables(action._templar, action._loader, task_vars)
    public.errors.clear()  # only an invalid load concerns this module
    use = suitability.intended_use(public, lambda path: services_file.read(path, action._loader.get_text_file_contents))
    if public.errors:
        raise LimactlError("\n".join(dict.fromkeys(public.errors)))
    return use


def _row(instance: lima_records.Instance, mark: str) -> dict[str, object]:
    owner = lima_checks.owner_of(instance)
    row = {"name": instance["name"], "status": instance["status"], "role": lima_records.role_of(instance)}
    return row | {"mark": owner, "mine": owner == mark, "cpus": instance["cpus"], "memory": instance["memory"]}


def _print_step(text: str) -> None:
    Display().display(f"{'lima':<11}{text}")
