# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Creates, repairs and removes the Lima VMs of one inventory, and never touches other VMs.

When VMs share the user-v2 network, only one limactl command may make changes at a time. Each command ends by stopping
the networks that it considers unused, including the network of a VM that is still booting, whose `start` then hangs far
beyond its --timeout. So commands run one at a time, each with a timeout that we enforce, and wait for any limactl
command that another process is running.

WARREN_LOAD_INVENTORY in the `env` of a VM's lima.yaml names the VM's owner. A marker file (see CreationMarkers) exists
while a VM is being created. A VM whose marker was left behind is incomplete, and is recreated.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import time
import typing as t

from ...module_utils.node.state import state_folder
from . import lima_records as records
from .first_boot import BOOT_SCRIPTS, PASS_PROXY_TO_LOGINS
from .lima_checks import (
    WantedVm,
    name_conflict_error,
    owner_of,
    size_mismatch_warnings,
)
from .lima_records import OWNER
from .limactl import Limactl, LimactlError

ROLE = "WARREN_LOAD_ROLE"
MIN_CLONE_VERSION = (1, 2)  # the first Lima version with `limactl clone`
_SCRIPTS = dict.fromkeys(BOOT_SCRIPTS, "boot") | {PASS_PROXY_TO_LOGINS: "system"}  # with Lima's mode for each
GRACE = 60.0  # extra seconds to wait before killing limactl, which does not always honour its --timeout
CREATE_LIMIT = 1800.0  # timeout in seconds for `create`, which may download an image
OTHER_COMMAND_TIMEOUT = 900.0  # seconds to wait for another process's limactl command to finish
SHORT_LIMIT = 180.0  # timeout in seconds for stop, delete and clone
_MUTATING_COMMAND = re.compile(
    r"(?:^|[\s/])limactl(?:\s+-\S+)*\s+(create|start|stop|restart|delete|rm|clone|rename|edit)\b"
)


@dataclasses.dataclass
class VmChanges:
    """The outcome of creating or removing VMs, as messages. ``done`` describes the changes made or planned."""

    done: list[str] = dataclasses.field(default_factory=list)
    warnings: list[str] = dataclasses.field(default_factory=list)
    failed: list[str] = dataclasses.field(default_factory=list)


class CreationMarkers:
    """The marker files for VMs that are being created in a LIMA_HOME, and the lock that serialises playbooks."""

    def __init__(self, state_dir: str, home: str) -> None:
        digest = hashlib.sha256(os.path.realpath(home).encode()).hexdigest()[:12]
        self.folder = os.path.join(os.path.expanduser(state_dir), f"lima-{digest}")
        self._home = home

    def names(self) -> set[str]:
        """Return the names of the VMs whose creation is in progress or was interrupted."""
        with contextlib.suppress(OSError):
            return {name.removesuffix(".json") for name in os.listdir(self.folder) if name.endswith(".json")}
        return set()

    def add(self, name: str) -> None:
        """Mark the VM ``name`` as being created."""
        with open(os.path.join(self.folder, f"{name}.json"), "w", encoding="utf-8") as stream:
            json.dump({"lima_home": self._home, "name": name, "since": time.time()}, stream)

    def remove(self, name: str) -> None:
        """Remove the VM's marker, once the VM is fully created or has been deleted."""
        with contextlib.suppress(FileNotFoundError):
            os.unlink(os.path.join(self.folder, f"{name}.json"))

    @contextlib.contextmanager
    def locked(self) -> t.Iterator[None]:
        """Hold the exclusive lock for changing VMs. Raises LimactlError if another playbook holds it."""
        import fcntl

        try:
            state_folder.make(self.folder, marked=False)
        except state_folder.StateFolderError as error:
            raise LimactlError(str(error)) from error
        with open(os.path.join(self.folder, "lock"), "w", encoding="utf-8") as stream:
            try:
                fcntl.flock(stream, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except OSError:
                raise LimactlError(
                    f"Another hosts-up or hosts-down is changing the VMs in {self._home}: wait for it to end."
                ) from None
            yield


@dataclasses.dataclass
class VmManager:
    """Creates, starts and removes the VMs of one inventory.

    ``say`` prints a progress line. ``others`` returns the other running limactl commands that change VMs.
    """

    limactl: Limactl
    notes: CreationMarkers
    mark: str
    say: t.Callable[[str], None]
    start_timeout: float = 600.0
    clone_from: int = 0
    golden: str = ""
    check: bool = False
    others: t.Callable[[], list[str]] = list

    def up(self, wanted: list[WantedVm], before: t.Callable[[list[WantedVm], list[WantedVm]], list[str]]) -> VmChanges:
        """Create and start the ``wanted`` VMs.

        ``before`` is a preflight check. It receives the VMs to create and the VMs to start, and returns an error
        message for each missing resource.
        """
        change = VmChanges()
        existing = self._instances_by_name()
        incomplete = self.notes.names()
        conflict = name_conflict_error(wanted, existing, self.mark, incomplete)
        if conflict:
            raise LimactlError(conflict)
        change.warnings = size_mismatch_warnings(wanted, existing, self.limactl.shell_command())
        new_vms = [
            vm for vm in wanted if vm.name not in existing or vm.name in incomplete or not existing[vm.name]["config"]
        ]
        starting = [vm for vm in wanted if vm in new_vms or existing[vm.name]["status"] != "Running"]
        shortage_errors = before(new_vms, starting)
        if shortage_errors:
            raise LimactlError("\n".join(shortage_errors))
        if self.check:
            change.done = [f"{vm.name} would be created and started" for vm in new_vms]
            change.done += [f"{vm.name} would be started" for vm in starting if vm not in new_vms]
            for line in change.done:
                self.say(line)
            return change
        if not starting:
            return change
        with self.notes.locked():
            for vm in (vm for vm in wanted if vm.name in existing and vm in new_vms):
                self._remove_incomplete(existing[vm.name], change)
            self._create_all(new_vms, existing, change)
            for number, vm in enumerate(starting, 1):
                position = f"({number} of {len(starting)})"
                broken = vm not in new_vms and existing[vm.name]["status"] == "Broken"
                self._start(vm, change, position, broken=broken, fresh=vm in new_vms)
        return change

    def down(self) -> VmChanges:
        """Remove all of this inventory's VMs."""
        change = VmChanges()
        own_instances = self.mine()
        if self.check or not own_instances:
            change.done = [f"{instance['name']} would be removed" for instance in own_instances]
            for line in change.done:
                self.say(line)
            return change
        with self.notes.locked():
            for number, instance in enumerate(own_instances, 1):
                name = instance["name"]
                try:
                    self._remove(instance)
                except LimactlError as error:
                    hint = (
                        f" Run `{self.limactl.shell_command()} unprotect {name}` first."
                        if instance["protected"]
                        else ""
                    )
                    change.failed.append(f"{error}{hint}")
                    continue
                change.done.append(f"{name} was removed")
                self.say(f"{name} is removed ({number} of {len(own_instances)})")
        return change

    def all(self) -> list[records.Instance]:
        """Return all VMs in the LIMA_HOME, sorted by name."""
        return sorted(self._instances_by_name().values(), key=lambda instance: instance["name"])

    def mine(self) -> list[records.Instance]:
        """Return the VMs that this inventory owns, including incomplete ones without a lima.yaml."""
        incomplete = self.notes.names()
        return [
            instance
            for instance in self.all()
            if owner_of(instance) == self.mark or (not instance["config"] and instance["name"] in incomplete)
        ]

    def _instances_by_name(self) -> dict[str, records.Instance]:
        """Return all instances by name, including folders that limactl cannot read, which are listed as Broken."""
        instances, _warnings = self.limactl.instances()
        by_name = {instance["name"]: instance for instance in instances}
        with contextlib.suppress(OSError):
            for name in os.listdir(self.limactl.home):
                if name not in by_name and name[0] not in "._" and os.path.isdir(os.path.join(self.limactl.home, name)):
                    by_name[name] = records.normalise({"name": name, "status": "Broken"}, self.limactl.home)
        return by_name

    def _run_mutating(self, *arguments: str, limit: float = SHORT_LIMIT) -> None:
        """Run a limactl command that changes VMs, after waiting for any others. Raises LimactlError on failure."""
        self._wait_for_others()
        command = " ".join(argument for argument in arguments if not argument.startswith("-"))
        self.limactl.on_wait = lambda seconds: self.say(f"limactl {command} is still running, {seconds:.0f} s")
        self.limactl.check(self.limactl.run(*arguments, timeout=limit))

    def _wait_for_others(self) -> None:
        deadline = time.monotonic() + OTHER_COMMAND_TIMEOUT
        reported_command = ""
        while other_commands := self.others():
            if time.monotonic() > deadline:
                raise LimactlError(
                    f"`{other_commands[0]}` is still running, and Lima allows only one change at a time: "
                    "wait for it to end."
                )
            if other_commands[0] != reported_command:
                reported_command = other_commands[0]
                self.say(f"waits for `{reported_command}`, since Lima allows one change at a time")
            time.sleep(0.5)

    def _remove(self, instance: records.Instance) -> None:
        """Delete a VM. If it has no lima.yaml, remove its folder directly, because `limactl delete -f` would fail."""
        if instance["config"]:
            self._run_mutating("delete", "-f", instance["name"])
        else:
            shutil.rmtree(os.path.join(self.limactl.home, instance["name"]))
        self.notes.remove(instance["name"])

    def _remove_incomplete(self, instance: records.Instance, change: VmChanges) -> None:
        self.say(f"{instance['name']} is incomplete and will be recreated")
        self._remove(instance)
        change.done.append(f"{instance['name']} was incomplete and was removed")

    def _create_all(
        self, new_vms: list[WantedVm], existing: t.Mapping[str, records.Instance], change: VmChanges
    ) -> None:
        if self.clone_from and len(new_vms) >= self.clone_from and self._can_clone():
            self._prepare_golden(new_vms[0], existing, change)
            for number, vm in enumerate(new_vms, 1):
                cpus, memory, disk = (vm.definition[key] for key in ("cpus", "memory", "disk"))
                values = {".cpus": cpus, ".memory": memory, ".disk": disk, f".env.{ROLE}": vm.role}
                expression = " | ".join(f"{path} = {json.dumps(value)}" for path, value in values.items())
                self.notes.add(vm.name)
                self._run_mutating("clone", "--tty=false", self.golden, vm.name, f"--set={expression}")
                self.notes.remove(vm.name)
                change.done.append(f"{vm.name} was cloned")
                self.say(f"{vm.name} is cloned ({number} of {len(new_vms)})")
            return
        for number, vm in enumerate(new_vms, 1):
            self._create(vm, change)
            self.say(f"{vm.name} is created ({number} of {len(new_vms)})")

    def _can_clone(self) -> bool:
        version = records.version_in(self.limactl.check_version())
        return version is None or version >= MIN_CLONE_VERSION

    def _create(self, vm: WantedVm, change: VmChanges) -> None:
        self.notes.add(vm.name)
        env = records.mapping_of(vm.definition, "env") | {OWNER: self.mark, ROLE: vm.role}
        own_steps = ({"mode": mode, "script": script} for script, mode in _SCRIPTS.items())
        provision = [*own_steps, *_provision_of(vm.definition)]
        definition = vm.definition | {"env": env, "provision": provision}
        path = os.path.join(self.notes.folder, f"{vm.name}.yaml")
        with open(path, "w", encoding="utf-8") as stream:
            json.dump(definition, stream, indent=1)  # JSON is valid YAML
        try:
            self._run_mutating("create", "--tty=false", f"--name={vm.name}", path, limit=CREATE_LIMIT)
        except LimactlError as error:
            raise LimactlError(
                f"{error} If the image cannot be fetched, set lima_hosts_image to another image."
            ) from None
        finally:
            os.unlink(path)
        self.notes.remove(vm.name)
        change.done.append(f"{vm.name} was created")

    def _prepare_golden(
        self, template: WantedVm, existing: t.Mapping[str, records.Instance], change: VmChanges
    ) -> None:
        """Ensure that the template ("golden") VM for cloning exists, has booted once and is stopped."""
        golden = WantedVm(self.golden, "", template.definition)
        conflict = name_conflict_error([golden], existing, self.mark, self.notes.names())
        if conflict:
            raise LimactlError(conflict)
        ready = golden.name in existing and existing[golden.name]["config"] and golden.name not in self.notes.names()
        # The clones of an earlier release's template would lack a boot script.
        if ready and any(script not in _scripts_of(existing[golden.name]) for script in _SCRIPTS):
            self.say(f"{golden.name} is outdated and will be recreated")
            self._remove(existing[golden.name])
        elif ready:
            if existing[golden.name]["status"] != "Stopped":
                self._run_mutating("stop", "-f", golden.name)
            return
        elif golden.name in existing:
            self._remove_incomplete(existing[golden.name], change)
        self._create(golden, change)
        self.notes.add(golden.name)  # the template VM for clones is incomplete until it has booted once
        self._start(golden, change, "(to be cloned)", broken=False, fresh=True)
        if change.failed:
            raise LimactlError(change.failed.pop())
        self._run_mutating("stop", golden.name)
        self.notes.remove(golden.name)

    def _start(self, vm: WantedVm, change: VmChanges, position: str, *, broken: bool, fresh: bool) -> None:
        """Start a VM, repairing it once if needed. A second failure is recorded, so that other VMs still start."""
        if broken:
            self._run_mutating("stop", "-f", vm.name)
            change.done.append(f"{vm.name} was Broken and is repaired")
        started = time.monotonic()
        error = self._try_to_start(vm.name)
        if error and self._status(vm.name) == "Running":
            # The VM runs, but is degraded or booted too slowly. A later SSH check decides whether the VM is usable.
            change.warnings.append(f"{vm.name} is running, but Lima reports a problem: {error}")
            error = ""
        if error:
            self.say(f"{vm.name} did not start, and is being repaired: {error}")
            error = self._repair(vm, change, fresh=fresh)
        if error:
            log = os.path.join(self.limactl.home, vm.name, "ha.stderr.log")
            change.failed.append(
                f"VM {vm.name} does not start: {error} Fix that, then run hosts-up again. The full log is {log}."
            )
            return
        change.done.append(f"{vm.name} was started")
        self.say(f"{vm.name} is started {position}, {time.monotonic() - started:.0f} s")

    def _repair(self, vm: WantedVm, change: VmChanges, *, fresh: bool) -> str:
        """Retry a VM that failed to start. Return the error, or "" on success.

        A newly created VM is first recreated. An older VM, or the template for clones, is first force-stopped.
        """
        try:
            if fresh and vm.name != self.golden:
                self._run_mutating("delete", "-f", vm.name)
                self._create(vm, change)
            else:
                self._run_mutating("stop", "-f", vm.name)
        except LimactlError as error:
            return str(error)
        return self._try_to_start(vm.name)

    def _try_to_start(self, name: str) -> str:
        """Start a VM and return the error, or "" on success.

        We enforce the timeout ourselves, because limactl ignores --timeout when the network is gone.
        """
        minutes = max(1, round(self.start_timeout / 60))
        started = time.time()
        try:
            self._run_mutating("start", "--tty=false", f"--timeout={minutes}m", name, limit=self.start_timeout + GRACE)
        except LimactlError as error:
            cause = self.limactl.last_error(name, started)
            return f"{error} Its log says: {cause.rstrip('.')}." if cause else str(error)
        return ""

    def _status(self, name: str) -> str:
        return next((instance["status"] for instance in self.limactl.instances()[0] if instance["name"] == name), "")


def _provision_of(definition: t.Mapping[str, object]) -> list[object]:
    steps = definition.get("provision") or []
    return steps if isinstance(steps, list) else [steps]


def _scripts_of(instance: records.Instance) -> list[object]:
    return [step.get("script") for step in _provision_of(instance["config"]) if isinstance(step, dict)]


def running_mutating_commands() -> list[str]:
    """Return the command lines of this user's running limactl commands that change VMs, oldest first."""
    argv = ["ps", "-x", "-o", "args="] if sys.platform == "darwin" else ["ps", "-x", "-o", "args=", "ww"]
    try:
        output = subprocess.run(argv, capture_output=True, text=True, timeout=10, check=False).stdout
    except OSError, subprocess.SubprocessError:
        return []
    return [line.strip() for line in output.splitlines() if _MUTATING_COMMAND.search(line)]
