# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Parses the output of `limactl list --format json` from Lima 1.0 to 2.3 into uniform records. Does no I/O.

Each line describes one instance. Any key may be missing: an instance without a readable lima.yaml has almost none.
"""

from __future__ import annotations

import fnmatch
import hashlib
import ipaddress
import os
import re
import shlex
import typing as t

from ...module_utils.text import untrusted
from .host_keys import quote_path

ROLES = {"manager": "managers", "worker": "workers", "generator": "generators"}
"""Maps each Warren role to the inventory group of its hosts."""
OWNER = "WARREN_LOAD_INVENTORY"  # the lima.yaml `env` variable that records which inventory owns the VM
ROLE_VARIABLES = ("WARREN_LOAD_ROLE", "WARREN_ROLE")
NOT_KNOWN = "unreadable"
"""The status that replaces Lima's empty status for an instance whose lima.yaml cannot be loaded."""

_FACTS = (
    *("name", "hostname", "status", "dir", "home", "vm_type", "arch", "os", "cpus", "memory", "disk"),
    *("networks", "plain", "protected", "user", "user_home"),
)

KNOWN_HOSTS = "ssh.known_hosts"  # in the folder of a VM that Lima 2.3 or later has started
PINNED = "-F none -o IdentitiesOnly=yes -o StrictHostKeyChecking=yes"
# Without that file, skip host key checks on loopback: different VMs reuse the same ports.
ON_LOOPBACK = (
    "-F none -o IdentitiesOnly=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR"
)
ELSEWHERE = "-F none -o IdentitiesOnly=yes -o StrictHostKeyChecking=accept-new"


class Instance(t.TypedDict):
    """A Lima instance. Sizes are in bytes. Values that Lima does not report are None or empty."""

    name: str
    hostname: str
    status: str
    dir: str
    home: str
    vm_type: str
    arch: str
    os: str
    cpus: int | None
    memory: int | None
    disk: int | None
    ssh_address: str
    ssh_port: int | None
    ssh_config_file: str
    identity_file: str
    user: str
    user_home: str
    plain: bool
    protected: bool
    lima_version: str
    networks: list[str]
    env: dict[str, str]
    param: dict[str, str]
    driver_runs: bool
    config: dict[str, object]


def read_lines(text: str) -> tuple[list[dict[str, object]], list[str]]:
    """Parse limactl's JSON output, one object or array per line. Return the objects and the unreadable lines."""
    objects: list[dict[str, object]] = []
    unreadable: list[str] = []
    for line in (raw_line.strip() for raw_line in text.split("\n")):
        if not line:
            continue
        try:
            parsed = untrusted.clean(untrusted.load_json(line), str)  # which limits the nesting
        except ValueError:
            unreadable.append(line)
            continue
        parts = parsed if isinstance(parsed, list) else [parsed]
        valid_records = [part for part in parts if isinstance(part, dict) and text_of(part, "name")]
        objects += valid_records
        if len(valid_records) < len(parts):
            unreadable.append(line)
    return objects, unreadable


def normalise(record: t.Mapping[str, object], lima_home: str) -> Instance:
    """Convert a limactl record to an Instance. ``lima_home`` is the fallback if the record names no directory."""
    config = mapping_of(record, "config")
    user = mapping_of(config, "user")
    name = text_of(record, "name")
    folder = text_of(record, "dir") or os.path.join(lima_home, name)
    home = text_of(record, "LimaHome") or os.path.dirname(folder)
    networks = record.get("network") or config.get("networks")
    return Instance(
        name=name,
        hostname=text_of(record, "hostname"),
        status=text_of(record, "status") or NOT_KNOWN,
        dir=folder,
        home=home,
        vm_type=text_of(record, "vmType"),
        arch=text_of(record, "arch"),
        os=text_of(config, "os"),
        cpus=number_of(record, "cpus"),
        memory=number_of(record, "memory"),
        disk=number_of(record, "disk"),
        ssh_address=text_of(record, "sshAddress"),
        ssh_port=number_of(record, "sshLocalPort"),
        ssh_config_file=text_of(record, "sshConfigFile"),
        identity_file=text_of(record, "IdentityFile") or os.path.join(home, "_config", "user"),
        user=text_of(user, "name"),
        user_home=text_of(user, "home"),
        plain=config.get("plain") is True,
        protected=record.get("protected") is True,
        lima_version=text_of(record, "limaVersion").removeprefix("v"),
        networks=[
            text_of(network, "lima") for network in networks if isinstance(network, dict) and text_of(network, "lima")
        ]
        if isinstance(networks, list)
        else [],
        env=texts_of(config, "env"),
        param=texts_of(config, "param") or texts_of(record, "param"),
        driver_runs=number_of(record, "driverPID") is not None,
        config=config,
    )


def text_of(record: t.Mapping[str, object], key: str) -> str:
    """Return ``record[key]`` if it is a string, or else ""."""
    value = record.get(key)
    return value if isinstance(value, str) else ""


def number_of(record: t.Mapping[str, object], key: str) -> int | None:
    """Return ``record[key]`` if it is a positive integer, or else None."""
    value = record.get(key)
    return value if isinstance(value, int) and not isinstance(value, bool) and value > 0 else None


def mapping_of(record: t.Mapping[str, object], key: str) -> dict[str, object]:
    """Return ``record[key]`` if it is a dict, or else an empty dict."""
    value = record.get(key)
    return value if isinstance(value, dict) else {}


def texts_of(record: t.Mapping[str, object], key: str) -> dict[str, str]:
    """Return the string-valued entries of the dict ``record[key]``."""
    return {name: value for name, value in mapping_of(record, key).items() if isinstance(value, str)}


def role_of(instance: Instance) -> str:
    """Return the Lima instance's Warren role (manager, worker or generator), or "" if it has none.

    The role comes from `env` or `param` in its lima.yaml, or else from an instance name like warren-manager-1.
    """
    declared = [instance["env"].get(name, "") for name in ROLE_VARIABLES] + [instance["param"].get("role", "")]
    for role in declared:
        if role:
            return role if role in ROLES else ""
    match = re.fullmatch(r"(?:.*-)?warren-(manager|worker|generator)(?:-.*)?", instance["name"])
    return match[1] if match else ""


def reachable(instance: Instance) -> bool:
    """Return whether the instance can be expected to accept SSH connections.

    An instance with the status Broken qualifies if its VM driver is running, because only Lima's host agent has died.
    """
    is_running = instance["status"] == "Running" or (instance["status"] == "Broken" and instance["driver_runs"])
    return is_running and instance["ssh_port"] is not None and bool(instance["user"])


def internal_name(instance: Instance) -> str:
    """Return the instance's DNS name on the user-v2 network, or "" if it is not on that network."""
    return f"{instance['hostname']}.internal" if "user-v2" in instance["networks"] and instance["hostname"] else ""


def connection_variables(instance: Instance, connect_with: str = "direct", known_hosts: str = "") -> dict[str, object]:
    """Return the Ansible variables for logging in to the instance, or an empty dict if it is not running.

    ``direct`` sets the address, port, user and key explicitly. ``ssh_config`` uses Lima's ssh.config without connection
    sharing. Neither mode touches Lima's SSH control master, which carries the VM's port forwards.
    ``known_hosts`` is the file in which Lima has pinned the host key, if any.
    """
    if not reachable(instance):
        return {}
    if connect_with == "ssh_config":
        file = instance["ssh_config_file"].replace('"', '\\"')
        return {
            "ansible_connection": "ssh",
            "ansible_host": instance["hostname"],
            "ansible_ssh_common_args": f'-F "{file}" -o ControlPath=none',
        }
    address = instance["ssh_address"] or "127.0.0.1"
    arguments = ON_LOOPBACK if is_loopback(address) else ELSEWHERE
    if known_hosts:
        alias, file = f"HostKeyAlias={instance['hostname']}", f"UserKnownHostsFile={quote_path(known_hosts)}"
        arguments = f"{PINNED} {shlex.join(['-o', alias, '-o', file])}"
    return {
        "ansible_connection": "ssh",
        "ansible_host": address,
        "ansible_port": instance["ssh_port"],
        "ansible_user": instance["user"],
        "ansible_ssh_private_key_file": instance["identity_file"],
        "ansible_ssh_common_args": arguments,
    }


def is_loopback(address: str) -> bool:
    """Return whether ``address`` is a loopback IP address or `localhost`."""
    try:
        return ipaddress.ip_address(address).is_loopback
    except ValueError:
        return address == "localhost"


def host_variables(instance: Instance, prefix: str) -> dict[str, object]:
    """Return the instance's host variables. These exclude env, param and config, which may hold secrets."""
    variables: dict[str, object] = {name: instance[name] for name in _FACTS}  # type: ignore[literal-required]
    variables |= {
        "version": instance["lima_version"],
        "internal_name": internal_name(instance),
        "role": role_of(instance),
        "owner": instance["env"].get(OWNER),
    }
    return {f"{prefix}{name}": value for name, value in variables.items() if value not in (None, "")}


def expression_variables(instance: Instance, prefix: str) -> dict[str, object]:
    """Return the instance's env, param and config as extra variables for use in inventory expressions."""
    return {f"{prefix}{name}": instance[name] for name in ("env", "param", "config")}


def name_matches(instance: Instance, names: t.Sequence[str]) -> bool:
    """Return whether the instance's name matches one of the shell patterns. An empty list matches every name."""
    return not names or any(fnmatch.fnmatchcase(instance["name"], pattern) for pattern in names)


def mac_address(machine_id: str, folder: str) -> str:
    """Return the MAC address that Lima 1.0 to 2.3 derives for the first user-v2 interface of the VM in ``folder``.

    This address differs from the one in the `network` field of limactl's record.
    """
    digest = hashlib.sha256((machine_id + folder).encode()).digest()
    return "52:55:55:" + ":".join(f"{byte:02x}" for byte in digest[:3])


def address_of(instance: Instance, machine_id: str, leases: t.Mapping[str, object]) -> str:
    """Return the instance's user-v2 IP address from ``leases`` (``{ip: mac}``), or "" if it has no lease."""
    mac = mac_address(machine_id, instance["dir"])
    return next((ip for ip, lease_mac in leases.items() if str(lease_mac).lower() == mac and _is_address(ip)), "")


def _is_address(text: str) -> bool:
    try:
        ipaddress.ip_address(text)
    except ValueError:
        return False
    return True


def port_in(ssh_config: str) -> int | None:
    """Return the SSH port from the content of Lima's ssh.config file, or None if there is none."""
    match = re.search(r"^\s*Port\s+(\d{1,5})\s*$", ssh_config, re.MULTILINE)
    return int(match[1]) if match else None


def version_in(text: str) -> tuple[int, ...] | None:
    """Parse a version such as `1.0.7`, `v2.2.0` or `2.1.0-34-gabc` out of ``text``. Return None if there is none."""
    match = re.search(r"\bv?(\d+)\.(\d+)(?:\.(\d+))?", text)
    return tuple(int(part or 0) for part in match.groups()) if match else None
