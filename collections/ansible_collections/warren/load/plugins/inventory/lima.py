# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: lima
short_description: List Lima VMs as inventory hosts
version_added: 0.1.0
author:
  - warren.load contributors (@warren-load)
description:
  - Reads L(Lima,https://lima-vm.io)'s instances with C(limactl list). Requires Lima 1.0 or later.
  - Each host gets all its SSH settings as variables. Ansible never uses the SSH connection that carries Lima's port
    forwards, so C(meta=reset_connection) does not break them.
  - An instance that Lima cannot read is skipped with a warning.
  - Lima lists a VM as I(Running) before the VM accepts SSH connections. To wait for SSH, use
    M(ansible.builtin.wait_for_connection).
  - The name of the inventory file must end in C(lima.yml) or C(lima.yaml).
extends_documentation_fragment:
  - ansible.builtin.constructed
  - ansible.builtin.inventory_cache
notes:
  - VMs that playbook C(hosts_up) created have the variable C(lima_owner).
  - Ports change whenever a VM starts, so they are not cached. If the cache is enabled, ports are read from the
    C(ssh.config) that Lima writes at each start.
  - Expressions (O(compose), O(groups), O(keyed_groups), O(filters), O(hostname)) may use all host variables, and also
    C(lima_env), C(lima_param) and C(lima_config).
  - C(lima_env), C(lima_param) and C(lima_config) may hold secrets, so they become host variables only with
    O(with_config). They are always stored in the cache, if that is enabled.
options:
  plugin:
    description: The name of this plugin.
    type: str
    required: true
    choices: [warren.load.lima]
  limactl:
    description: The C(limactl) program, as a path or a name on C(PATH).
    type: str
    default: limactl
    env:
      - name: WARREN_LOAD_LIMACTL
  lima_homes:
    description:
      - The directories that Lima keeps its instances in. The plugin lists the instances in all of these directories.
      - Defaults to E(LIMA_HOME), or else C(~/.lima).
      - If one of several directories cannot be listed, it is skipped with a warning.
    type: list
    elements: str
    default: []
  timeout:
    description: >-
      Timeout of C(limactl list) in seconds. Each VM whose Lima host agent hangs delays that command by 3 seconds.
    type: float
    default: 30
    env:
      - name: WARREN_LOAD_LIMACTL_TIMEOUT
  statuses:
    description:
      - Only instances with one of these statuses are included.
      - V(Stopped) instances have no connection variables. A V(Broken) instance has connection variables if its VM is
        still running. That happens when only Lima's host agent has died.
    type: list
    elements: str
    choices: [Running, Stopped, Broken, Installing, Uninitialized]
    default: [Running]
  names:
    description: >-
      Only instances whose name matches one of these shell patterns are included. By default all instances are included.
    type: list
    elements: str
    default: []
  filters:
    description:
      - Further filters for the instances that match O(statuses) and O(names). The first entry whose expression is true
        decides whether the instance is included. If no expression is true, the instance is included. To include only
        the instances that match your C(include) entries, end the list with C(exclude=true).
    type: list
    elements: dict
    default: []
    suboptions:
      include:
        description: An expression. Instances for which it is true are included.
        type: raw
      exclude:
        description: An expression. Instances for which it is true are left out.
        type: raw
  hostname:
    description:
      - An expression for the hosts' names, such as V(lima_name ~ '.lima'). By default the instance's name.
      - This option is needed if two directories in O(lima_homes) have an instance of the same name.
    type: str
  hostvars_prefix:
    description: The prefix of the host variables that describe an instance. Ansible's own variables have no prefix.
    type: str
    default: lima_
  group:
    description: The name of a group to which all hosts are added. If this option is empty, no such group is created.
    type: str
    default: lima
  role_groups:
    description:
      - Whether hosts with a role in Warren's cluster are put into groups V(managers), V(workers) and V(generators).
      - The role is read from C(env.WARREN_LOAD_ROLE), C(env.WARREN_ROLE) or C(param.role) in the instance's
        C(lima.yaml). If none of these is set, the role is taken from an instance name such as V(warren-manager-1).
    type: bool
    default: true
  connect_with:
    description:
      - V(direct) sets the SSH address, port, user and key as host variables, and ignores the user's SSH configuration.
      - V(ssh_config) uses the SSH configuration file that Lima writes, without connection sharing. Choose V(ssh_config)
        if you need other options from that file.
    type: str
    choices: [direct, ssh_config]
    default: direct
  user_v2_addresses:
    description:
      - Whether to ask the daemon of network C(user-v2) for the address of each VM, which becomes C(lima_address).
      - C(limactl list) does not show addresses, so the plugin reads the DHCP leases from the daemon's socket. That
        interface is internal to Lima and may change.
    type: bool
    default: false
  with_config:
    description: >-
      Whether hosts get the variables C(lima_env), C(lima_param) and C(lima_config). C(lima_config) contains the
      instance's whole C(lima.yaml).
    type: bool
    default: false
"""

EXAMPLES = r"""
# All running VMs. Save as my.lima.yml, and check with: ansible-inventory -i my.lima.yml --graph
plugin: warren.load.lima

---
# Include stopped VMs, and group by architecture and by env in lima.yaml
plugin: warren.load.lima
statuses: [Running, Stopped]
keyed_groups:
  - {key: lima_arch, prefix: arch}
  - {key: lima_env.TIER, prefix: tier}

---
# Two sets of instances in one inventory
plugin: warren.load.lima
lima_homes: [~/.lima, /srv/lima]
hostname: lima_name ~ '.' ~ (lima_home | basename)

---
# A Warren cluster: its hosts reach each other on network user-v2
plugin: warren.load.lima
names: ["warren-*"]
filters:
  - exclude: lima_env.TIER is defined and lima_env.TIER == 'old'
user_v2_addresses: true
compose:
  warren_load_node_address: lima_address
"""

import os
import shutil
import typing as t

from ansible.errors import AnsibleParserError
from ansible.plugins.inventory import BaseInventoryPlugin, Cacheable, Constructable

from ..plugin_utils.ansible_glue.ansible_compat import DataLoader, InventoryData
from ..plugin_utils.hosts import lima_records as records
from ..plugin_utils.hosts.limactl import Limactl, LimactlError, find_limactl, home_of, machine_id, valid_timeout


class InventoryModule(BaseInventoryPlugin, Constructable, Cacheable):
    NAME = "warren.load.lima"

    def verify_file(self, path: str) -> bool:
        """Return whether ``path`` is a readable file whose name ends in lima.yml or lima.yaml."""
        return bool(super().verify_file(path)) and path.endswith(("lima.yml", "lima.yaml"))

    def parse(self, inventory: InventoryData, loader: DataLoader, path: str, cache: bool = True) -> None:
        """Add Lima's instances to the inventory, using the options in the file at ``path``."""
        super().parse(inventory, loader, path, cache)
        self._read_config_data(path)
        try:
            for instance in self._instances(path, cache):
                self._add_instance(instance)
        except LimactlError as error:
            raise AnsibleParserError(str(error)) from None

    def _instances(self, path: str, cache: bool) -> list[records.Instance]:
        """Return the Lima instances from the inventory cache if it is enabled and has them, or else from limactl."""
        if not self.get_option("cache"):
            return self._list_instances()
        key = self.get_cache_key(path)
        if cache:
            try:
                return [_with_current_port(t.cast("records.Instance", cached)) for cached in self._cache[key]]
            except KeyError:
                pass
        instances = self._list_instances()
        self._cache[key] = [{**instance, "ssh_port": None} for instance in instances]
        return instances

    def _list_instances(self) -> list[records.Instance]:
        program = find_limactl(str(self.get_option("limactl")))
        homes = [str(home) for home in self.get_option("lima_homes")] or [""]
        timeout = valid_timeout("The option `timeout`", float(self.get_option("timeout")))
        all_instances: list[records.Instance] = []
        failures: list[LimactlError] = []
        for home in homes:
            limactl = Limactl(program, home_of(home, os.environ), timeout)
            try:
                instances, warnings = limactl.instances()
            except LimactlError as error:
                if error.everywhere:
                    raise
                failures.append(error)
                continue
            for warning in warnings:
                self.display.warning(warning)
            # `limactl list` reports port 0 for a VM whose host agent has died, so read the port from ssh.config.
            all_instances += [
                instance if instance["ssh_port"] else _with_current_port(instance) for instance in instances
            ]
        if failures and (len(failures) == len(homes) or self.get_option("strict")):
            raise failures[0]
        for failure in failures:
            self.display.warning(str(failure))
        return all_instances

    def _add_instance(self, instance: records.Instance) -> None:
        """Add the instance to the inventory as a host, unless the options exclude it."""
        if not records.name_matches(instance, self.get_option("names")):
            return
        if instance["status"] not in self.get_option("statuses"):
            self._warn_if_broken(instance)
            return
        prefix = str(self.get_option("hostvars_prefix"))
        facts = records.host_variables(instance, prefix)
        extra = records.expression_variables(instance, prefix)
        if self.get_option("user_v2_addresses"):
            address = self._user_v2_address(instance)
            facts |= {f"{prefix}address": address} if address else {}
        facts |= extra if self.get_option("with_config") else {}
        known_hosts = os.path.join(instance["dir"], records.KNOWN_HOSTS)
        known_hosts = known_hosts if os.path.exists(known_hosts) else ""
        login = records.connection_variables(instance, str(self.get_option("connect_with")), known_hosts)
        facts |= login
        if not self._passes_filters(instance, facts | extra):
            return

        name_expression = self.get_option("hostname")
        host = (
            str(self._evaluate("hostname", name_expression, facts | extra, instance))
            if name_expression
            else instance["name"]
        )
        existing_host = self.inventory.get_host(host)
        existing_dir = existing_host.get_vars().get(f"{prefix}dir") if existing_host else None
        # `existing_dir` is None if the host is new, or if another inventory source defined it.
        if existing_dir not in (None, instance["dir"]):
            raise AnsibleParserError(
                f"The instances in {existing_dir} and {instance['dir']} would both get the host name {host}: give them "
                f"different names with the inventory option hostname, such as {prefix}name ~ '.' ~ ({prefix}home | "
                "basename)."
            )
        if not login:
            self.display.warning(
                f"Instance {instance['name']} is {instance['status']}, and Lima does not say how to log in to it, so "
                f"Ansible could resolve the name {host} to another machine. Start the instance, or exclude it with "
                "the inventory option statuses."
            )
        self.inventory.add_host(host)
        for name, value in facts.items():
            self.inventory.set_variable(host, name, value)
        groups = [str(self.get_option("group"))]
        groups += [records.ROLES.get(records.role_of(instance), "")] if self.get_option("role_groups") else []
        for group in filter(None, groups):
            self.inventory.add_host(host, self.inventory.add_group(group))
        self._construct(host, facts | extra)

    def _construct(self, host: str, variables: dict[str, object]) -> None:
        """Apply the `compose`, `groups` and `keyed_groups` options to a host."""
        strict = self.get_option("strict")
        self._set_composite_vars(self.get_option("compose"), variables, host, strict=strict)
        self._add_host_to_composed_groups(self.get_option("groups"), variables, host, strict=strict)
        self._add_host_to_keyed_groups(self.get_option("keyed_groups"), variables, host, strict=strict)

    def _passes_filters(self, instance: records.Instance, variables: dict[str, object]) -> bool:
        """Return whether the instance passes the `filters` option.

        The first matching rule decides. An instance that matches no rule passes.
        """
        for entry in self.get_option("filters"):
            kinds = [kind for kind in ("include", "exclude") if entry.get(kind) is not None]
            if len(entry) != 1 or len(kinds) != 1:
                raise AnsibleParserError(
                    f"Option filters has the entry {entry!r}: use either include or exclude in each entry."
                )
            (kind,) = kinds
            if self._evaluate("filters", entry[kind], variables, instance):
                return kind == "include"
        return True

    def _evaluate(
        self, option: str, expression: object, variables: dict[str, object], instance: records.Instance
    ) -> object:
        if isinstance(expression, bool):
            return expression
        try:
            return self._compose(expression, variables)
        except Exception as error:
            raise AnsibleParserError(
                f"Option {option} has the expression {str(expression)!r}, which has no value for instance "
                f"{instance['name']}: {error}"
            ) from None

    def _user_v2_address(self, instance: records.Instance) -> str:
        """Return the instance's IP address on Lima's `user-v2` network, or "" if it is unknown."""
        if "user-v2" not in instance["networks"] or not records.reachable(instance):
            return ""
        home = instance["home"]
        if home not in self._leases:
            try:
                self._leases[home] = Limactl("", home).leases("user-v2")
            except OSError as error:
                self._leases[home] = {}
                self.display.warning(
                    f"Lima's network user-v2 in {home} does not report its addresses ({error.strerror or error}), so "
                    "its hosts have no lima_address."
                )
        return records.address_of(instance, self._machine_id, self._leases[home])

    def _warn_if_broken(self, instance: records.Instance) -> None:
        """Warn that an instance was excluded, if its status is "Broken" or its lima.yaml is unreadable."""
        if instance["status"] == records.NOT_KNOWN or not instance["config"]:
            self.display.warning(
                f"Lima cannot read {instance['dir']}/lima.yaml: instance {instance['name']} was left out."
            )
        elif instance["status"] == "Broken":
            limactl = Limactl(
                shutil.which(str(self.get_option("limactl"))) or "limactl", instance["home"]
            ).shell_command()
            self.display.warning(
                f"Instance {instance['name']} is Broken, and was left out: to repair it, run `{limactl} stop -f "
                f"{instance['name']}` and start it; to include it anyway, set statuses: [Running, Broken]."
            )

    def __init__(self) -> None:
        super().__init__()
        self._leases: dict[str, dict[str, str]] = {}
        self._machine_id = machine_id()


def _with_current_port(instance: records.Instance) -> records.Instance:
    """Return a copy of the instance with the current SSH port, read from the ssh.config that Lima writes on start."""
    port = None
    try:
        with open(instance["ssh_config_file"], encoding="utf-8", errors="replace") as stream:
            port = records.port_in(stream.read())
    except OSError:
        pass
    return {**instance, "ssh_port": port}
