# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the requested Lima VMs against the existing ones and this machine's resources."""

from __future__ import annotations

import dataclasses
import os
import platform
import re
import shlex
import shutil
import typing as t

from ...module_utils.node.inspection import host
from . import lima_records as records
from .limactl import LimactlError

MAX_CPUS, MAX_TIB = 1000, 100


@dataclasses.dataclass(frozen=True)
class WantedVm:
    """The specification of a requested VM. ``definition`` is its lima.yaml content, without the owner and role."""

    name: str
    role: str
    definition: dict[str, object]

    @property
    def sizes(self) -> tuple[int, int, int]:
        """The VM's CPU count, memory in bytes and disk size in bytes."""
        cpus = str(self.definition["cpus"])
        if not (cpus.isdecimal() and 1 <= float(cpus) <= MAX_CPUS):
            raise LimactlError(f"lima_hosts_cpus is {cpus[:40]!r}: it must be a whole number, 1 to {MAX_CPUS}.")
        return int(float(cpus)), size(self.definition["memory"]), size(self.definition["disk"])


class VmCapabilities(t.NamedTuple):
    """The local machine's capabilities for running VMs. ``memory`` and ``disk`` are free bytes, or None if unknown."""

    system: str
    arch: str
    kvm: bool
    programs: frozenset[str]
    memory: int | None
    disk: int | None
    total_memory: int | None = None  # physical memory, in bytes
    vm_memory: int = 0  # the bytes given to the inventory's running VMs

    def memory_limit(self, needed: int) -> str:
        """Describe the limit that another ``needed`` bytes of VMs would exceed, or return "" if they can start.

        VMs take memory only as they use it, so free memory is the limit only if the physical memory is unknown.
        """
        if self.total_memory is None:
            return f"only {gib(self.memory)} are free" if self.memory is not None and needed > self.memory else ""
        if not needed or needed + self.vm_memory <= self.total_memory:
            return ""
        running_note = f", and running VMs have {gib(self.vm_memory)}" if self.vm_memory else ""
        return f"only {gib(self.total_memory)} are installed{running_note}"


def size(text: object) -> int:
    """Convert a size such as 2GiB to bytes. As in Lima, 2GB is the same. Raises LimactlError if it cannot be parsed."""
    match = re.fullmatch(r"(\d+(?:\.\d+)?)\s*([KMGT])i?B", str(text).strip())
    if not match:
        raise LimactlError(
            f"The size {str(text)!r} in lima_hosts_memory or lima_hosts_disk cannot be parsed: write it like 2GiB or "
            "512MiB."
        )
    number, unit = match.groups()
    byte_count = float(number) * 1024 ** ("KMGT".index(unit) + 1)
    if byte_count > MAX_TIB << 40:
        raise LimactlError(
            f"A size in lima_hosts_memory, lima_hosts_disk or lima_hosts_disk_used is too large: give at most "
            f"{MAX_TIB}TiB."
        )
    return int(byte_count)


def gib(count: int) -> str:
    """Format a number of bytes in GiB, such as `1.5 GiB`."""
    return f"{count / 2**30:.1f}".removesuffix(".0") + " GiB"


def owner_of(instance: records.Instance) -> str:
    """Return the path or cluster name that identifies the inventory that created the VM, or "" if no inventory did."""
    return instance["env"].get(records.OWNER, "")


def name_conflict_error(
    wanted: t.Sequence[WantedVm], there: t.Mapping[str, records.Instance], mark: str, half: t.Collection[str]
) -> str:
    """Return an error message if a requested VM name is taken by a VM that this inventory does not own, or else "".

    ``wanted`` are the requested VMs, ``there`` the existing ones by name, and ``mark`` this inventory's owner id.
    ``half`` lists the names of the VMs whose creation was interrupted.
    """
    for name in (vm.name for vm in wanted):
        instance = there.get(name)
        if instance is None:
            continue
        if not instance["config"]:
            if name in half:
                continue
            return (
                f"{instance['dir']} exists but has no readable lima.yaml, so its owner is unknown: remove that folder "
                "if it is unused, or set lima_hosts_prefix to give the VMs other names."
            )
        if owner_of(instance) != mark:
            owner = f"inventory {owner_of(instance)}" if owner_of(instance) else "somebody else"
            return (
                f"VM {name} in {instance['home']} was created by {owner}, and is left alone: set lima_hosts_prefix to "
                "give the VMs other names, or use another LIMA_HOME."
            )
    return ""


def size_mismatch_warnings(
    wanted: t.Sequence[WantedVm], there: t.Mapping[str, records.Instance], limactl: str = "limactl"
) -> list[str]:
    """Return warnings about existing VMs whose CPUs, memory or disk differ from the requested sizes.

    ``wanted`` are the requested VMs, and ``there`` the existing ones by name. ``limactl`` is how the user runs that
    program in a shell.
    """
    commands, disk_mismatches = {}, []
    for vm in (vm for vm in wanted if vm.name in there and there[vm.name]["config"]):
        name, instance = vm.name, there[vm.name]
        cpus, memory, disk = vm.sizes
        changes = [f".cpus={cpus}"] if cpus != instance["cpus"] else []
        changes += [f'.memory="{vm.definition["memory"]}"'] if memory != instance["memory"] else []
        if changes:
            # `stop` fails if the VM is stopped. Lima 1 takes only one --set, and `edit` asks questions on a terminal.
            edit = f"edit --tty=false --set {shlex.quote(' | '.join(changes))}"
            commands[name] = f"{limactl} stop {name}; {limactl} {edit} {name} && {limactl} start {name}"
        if disk != instance["disk"]:  # Lima 1.0 cannot resize a disk, and no version can shrink one
            disk_mismatches.append(name)
    warnings = []
    if commands:
        them = "it" if len(commands) == 1 else "them"
        warnings.append(
            f"{', '.join(commands)}: created with other memory or CPUs, and left unchanged. This command resizes and "
            f"reboots {them}, which stops Warren there: {'; '.join(commands.values())}"
        )
    if disk_mismatches:
        warnings.append(
            f"{', '.join(disk_mismatches)}: created with a disk size that differs from lima_hosts_disk, and left "
            "unchanged. To recreate the VMs with the new size, run hosts-down, then hosts-up."
        )
    return warnings


def shortages(
    new: t.Sequence[WantedVm],
    starting: t.Sequence[WantedVm],
    machine: VmCapabilities,
    vm_type: str,
    emulate: bool,
    disk_each: int,
) -> list[str]:
    """Return an error message for each program, feature or resource that this machine lacks to run the VMs.

    ``new`` lists the VMs to create, and ``starting`` the VMs to start.
    """
    errors: list[str] = []
    if not starting:
        return errors
    arch = str(starting[0].definition.get("arch") or machine.arch)
    if (vm_type or ("vz" if machine.system == "Darwin" else "qemu")) == "qemu":
        for program, package in ((f"qemu-system-{arch}", "QEMU"), ("qemu-img", "qemu-utils")):
            if program not in machine.programs:
                errors.append(f"Lima needs {program} to run VMs, but it is not on PATH: install {package}.")
        if machine.system == "Linux" and not emulate and (arch != machine.arch or not machine.kvm):
            why = (
                "This user may not use /dev/kvm"
                if arch == machine.arch
                else f"This machine is {machine.arch}, not {arch}"
            )
            errors.append(
                f"{why}, so VMs would be emulated, which is about 20 times slower and makes the measurements "
                "meaningless: load the kernel's kvm module and join group kvm, or accept emulation with -e "
                "lima_hosts_emulation=true."
            )
    memory = sum(vm.sizes[1] for vm in starting)
    if limit := machine.memory_limit(memory):
        is_minimal = not machine.vm_memory and sorted(vm.role for vm in starting) == ["manager", "worker"]
        fewer = "" if is_minimal else "fewer (-e managers=… -e workers=…) or for "
        errors.append(
            f"The {len(starting)} VMs to start need {gib(memory)} of memory, but {limit}: ask for {fewer}smaller ones "
            "(lima_hosts_memory)."
        )
    disk = disk_each * len(new)
    if machine.disk is not None and disk > machine.disk:
        errors.append(
            f"The {len(new)} VMs to create need about {gib(disk)} of disk, but only {gib(machine.disk)} are free in "
            "Lima's folder: ask for fewer (-e managers=… -e workers=…), or set LIMA_HOME to a folder on a "
            "larger disk."
        )
    return errors


def swap_warnings(needed: int, machine: VmCapabilities) -> list[str]:
    """Return a warning if another ``needed`` bytes of VMs exceed the free memory."""
    if machine.memory is None or needed <= machine.memory:
        return []
    return [
        f"The VMs can take another {gib(needed)} of memory, but only {gib(machine.memory)} are free. This machine may "
        "swap or run out of memory, which spoils the measurements: close other programs before a load test."
    ]


def this_machine(home: str) -> VmCapabilities:
    """Detect this machine's OS, architecture, KVM access, QEMU programs, memory, and free disk in ``home``."""
    arch = {"arm64": "aarch64", "amd64": "x86_64"}.get(platform.machine().lower(), platform.machine().lower())
    total_mb, free_mb = host.memory()
    directory = home
    while not os.path.isdir(directory):
        directory = os.path.dirname(directory) or "/"
    programs = (f"qemu-system-{target}" for target in ("x86_64", "aarch64", "riscv64", "armv7l", "ppc64le", "s390x"))
    return VmCapabilities(
        platform.system(),
        arch,
        os.access("/dev/kvm", os.R_OK | os.W_OK),
        frozenset(program for program in (*programs, "qemu-img") if shutil.which(program)),
        None if free_mb is None else free_mb << 20,
        shutil.disk_usage(directory).free,
        None if total_mb is None else total_mb << 20,
    )
