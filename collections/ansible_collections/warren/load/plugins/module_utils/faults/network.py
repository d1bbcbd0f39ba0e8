# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Network faults: cut and packet_loss.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on nodes.
"""

from __future__ import annotations

import os
import re
import shutil
import socket
import sys

from ansible_collections.warren.load.plugins.module_utils.node import commands, identity, process_table

from .kind import FaultError, FaultRequest, Kind, Plan

RULE_PRIORITY = 1913  # the preference (priority) of our routing rules, which also identifies them for removal
LOCAL_RULE = ("pref", "0", "table", "local", "protocol")  # the kernel's first rule, which delivers local traffic
OUR_PROTOCOL = "213"  # marks our copy of that rule; iproute2 has no name for this number
FAMILIES = ("-4", "-6")  # the ip options that select IPv4 and IPv6 routing rules
NO_IPV6_ERROR = "family not supported"  # part of ip's error message if the kernel lacks IPv6 or IPv6 routing rules
LOOPBACK = re.compile(r"^(127\.|::1$|localhost$)")
TIMEOUT = 10  # timeout in seconds for the ip and tc commands


def _ip(*words: str) -> str | None:
    """Run ``ip``. Return its error message, or None on success."""
    return _run("ip", *words)


def _run(*words: str) -> str | None:
    """Run a command. Return its error message, or None on success."""
    return commands.run(words, TIMEOUT)[1]


class Cut(Kind):
    """Cuts a host off from the cluster, using blackhole routing rules that drop outgoing TCP packets on Warren's ports.

    Loopback and all other ports, including SSH, keep working. The host no longer acknowledges packets, so incoming
    traffic also stops within one retransmission.

    The only manager is cut off from its own host too, which makes the fault work in the sandbox. Its ports are nobody
    else's, so the rules can go before the kernel's rule for local traffic.
    """

    def refusal(self, ask: FaultRequest) -> str | None:
        if not ask.addresses:
            return "addresses: fault `cut` needs the addresses of Warren's ports; list them as host:port."
        for address in ask.addresses:
            host, _colon, port = address.rpartition(":")
            if not port.isdigit():
                return f"addresses: {address!r} is not an address: write host:port, such as 10.0.0.1:8080."
            if LOOPBACK.match(host.strip("[]")) and not _is_only_manager(ask):
                return (
                    f"Fault `cut` needs separate hosts: {ask.name} uses loopback ({address}), where it can cut off "
                    "only a cluster's single manager; use inventory netns, or set warren_load_fault to `pause`."
                )
            if port in _login_ports():
                return (
                    f"Fault `cut` on port {port} would cut off the login to this host: let Warren listen on another "
                    "port (warren_load_api_address, warren_load_raft_address)."
                )
        if not sys.platform.startswith("linux"):
            return "Fault `cut` needs Linux on the host: set warren_load_fault to `pause`."
        if os.geteuid() != 0:
            return "Fault `cut` needs root on the host: set ansible_become to true, or warren_load_fault to `pause`."
        if shutil.which("ip") is None:
            return (
                "Fault `cut` needs the program ip: install iproute2 on the host, or set warren_load_fault to `pause`."
            )
        # Test for kernel support by briefly adding a rule that matches no real traffic.
        trial = ("pref", str(RULE_PRIORITY + 1), "ipproto", "tcp", "dport", "1", "blackhole")
        refused = _ip("rule", "add", *trial)
        if refused is not None:
            return (
                "Fault `cut` needs routing rules that match on a port, but this kernel or iproute2 rejects them "
                f"({refused}): use Linux 4.17 or newer with CONFIG_IP_MULTIPLE_TABLES, or set warren_load_fault to "
                "`pause`."
            )
        _ip("rule", "del", *trial)
        try:
            ruled = _family_with_rule(RULE_PRIORITY)
        except FaultError as error:
            return str(error)
        if ruled:
            return (
                f"Fault `cut` needs routing rule preference {RULE_PRIORITY}, which is already in use: "
                "end the earlier fault with playbook cleanup, "
                f"or remove the rule with ip {ruled} rule del pref {RULE_PRIORITY}."
            )
        return None

    def prepare(self, ask: FaultRequest) -> Plan:
        ports = sorted({int(address.rpartition(":")[2]) for address in ask.addresses})
        return {"name": ask.name, "ports": ports, "preference": 0 if _is_only_manager(ask) else RULE_PRIORITY}

    def apply(self, plan: Plan) -> None:
        for family in FAMILIES:
            changes = [("add", *rule) for rule in _blackholes(plan)]
            if not plan["preference"] and _local_rules(family) == ["kernel"]:
                # Rules of equal preference apply in the order in which they were added. Add a copy of the local rule
                # before deleting it, so that the host is never without one.
                changes += [("add", *LOCAL_RULE, OUR_PROTOCOL), ("del", *LOCAL_RULE, "kernel")]
            for words in changes:
                refused = _ip(family, "rule", *words)
                if refused is not None and not _ipv6_unsupported(family, refused):
                    raise FaultError(f"{plan['name']} could not be cut off: ip: {refused}.")

    def undo(self, plan: Plan) -> str:
        gone = self._remove_rules(plan) if plan["preference"] else self._remove_first_rules(plan)
        return f"{plan['name']} reaches the others again" if gone else f"{plan['name']} was already reconnected"

    def _remove_first_rules(self, plan: Plan) -> int:
        """Remove our rules of preference 0 one by one, since the kernel's own rule has that preference too."""
        gone = sum(_ip(family, "rule", "del", *rule) is None for family in FAMILIES for rule in _blackholes(plan))
        for family in FAMILIES:
            if OUR_PROTOCOL in _local_rules(family):
                _ip(family, "rule", "add", *LOCAL_RULE, "kernel")
                if "kernel" in _local_rules(family):
                    _ip(family, "rule", "del", *LOCAL_RULE, OUR_PROTOCOL)
            ours = "|".join(map(str, plan["ports"]))
            if left := re.search(rf"(?m)^0:.* ([sd]port (?:{ours})) blackhole", _rules(family)):
                raise FaultError(
                    f"{plan['name']} is still cut off: remove each rule by hand, as in ip {family} rule del pref 0 "
                    f"ipproto tcp {left.group(1)} blackhole."
                )
        return gone

    def _remove_rules(self, plan: Plan) -> int:
        gone = 0
        for family in FAMILIES:
            # Each ip command deletes one rule, so repeat it until it fails.
            # The iteration limit is generous, because an interrupted attempt may have left duplicate rules.
            for _turn in range(8 * len(plan["ports"]) + 8):
                if _ip(family, "rule", "del", "pref", str(plan["preference"])) is not None:
                    break
                gone += 1
        left = _family_with_rule(plan["preference"])
        if left:
            raise FaultError(
                f"{plan['name']} is still cut off: remove the rule by hand with ip {left} rule del pref "
                f"{plan['preference']}."
            )
        return gone


class PacketLoss(Kind):
    """Drops a percentage of the host's outgoing packets, using netem."""

    def refusal(self, ask: FaultRequest) -> str | None:
        if not 0 < ask.loss <= 100:
            return f"loss is {ask.loss:g}: give a percentage above 0 and up to 100 (warren_load_fault_loss)."
        if not sys.platform.startswith("linux") or os.geteuid() != 0:
            return "Fault `packet_loss` needs Linux and root on the host: set ansible_become to true."
        if shutil.which("tc") is None or shutil.which("unshare") is None:
            return "Fault `packet_loss` needs the programs tc and unshare: install iproute2 and util-linux on the host."
        refused = _run("unshare", "--net", "tc", "qdisc", "add", "dev", "lo", "root", "netem", "loss", "1%")
        if refused is not None:
            return (
                f"Fault `packet_loss` needs the kernel's netem, which this kernel lacks ({refused}): load module "
                "sch_netem, or set warren_load_fault to `cut`."
            )
        interface = ask.interface or _default_interface()
        if not interface:
            return "Fault `packet_loss` found no network interface: set warren_load_fault_interface."
        shown = commands.output(["tc", "qdisc", "show", "dev", interface])
        if not shown:
            return (
                f"interface: there is no {interface} on the host; set warren_load_fault_interface to an existing "
                "interface."
            )
        if re.search(r"\b(netem|htb|tbf|hfsc|cake)\b", shown):
            return (
                f"Fault `packet_loss` would replace the existing qdisc on {interface} ({shown.split()[1]}): set "
                "warren_load_fault_interface to another interface, or remove the qdisc."
            )
        return None

    def prepare(self, ask: FaultRequest) -> Plan:
        return {"name": ask.name, "interface": ask.interface or _default_interface(), "loss": ask.loss}

    def apply(self, plan: Plan) -> None:
        words = ["dev", plan["interface"], "root", "netem", "loss", f"{plan['loss']:g}%"]
        refused = _run("tc", "qdisc", "add", *words)
        if refused is not None:
            raise FaultError(f"Packet loss could not be set up on {plan['name']}: tc: {refused}.")

    def undo(self, plan: Plan) -> str:
        interface = plan["interface"]
        shown, refused = commands.run(["tc", "qdisc", "show", "dev", interface], TIMEOUT)
        # If the interface no longer exists, its qdisc is gone too, so the error can be ignored.
        if refused is not None and interface in [name for _number, name in socket.if_nameindex()]:
            raise FaultError(
                f"Cannot determine whether {plan['name']} still loses packets ({refused}): check on the host with tc "
                f"qdisc show dev {interface}, and run playbook cleanup."
            )
        if "netem" not in shown:
            return f"{plan['name']} had already stopped losing packets"
        refused = _run("tc", "qdisc", "del", "dev", interface, "root")
        if refused is not None:
            raise FaultError(
                f"{plan['name']} still loses packets ({refused}): remove the qdisc by hand with tc qdisc del dev "
                f"{interface} root."
            )
        return f"{plan['name']} no longer loses packets"


def _is_only_manager(ask: FaultRequest) -> bool:
    """Return whether the target process itself listens on all addresses that are to be cut."""
    record = identity.read_record(ask.pid_file) if ask.pid_file else None
    ports = {address.rpartition(":")[2] for address in ask.addresses}
    if record is None or len(ports) < len(set(ask.addresses)):  # several hosts use the same ports
        return False
    return all(port.isdigit() and process_table.is_listening(record.pid, int(port)) for port in ports)


def _blackholes(plan: Plan) -> list[tuple[str, ...]]:
    start = ("pref", str(plan["preference"]), "ipproto", "tcp")
    return [(*start, side, str(port), "blackhole") for port in plan["ports"] for side in ("sport", "dport")]


def _rules(family: str, *options: str) -> str:
    """Return the list of routing rules. Raises FaultError if they cannot be listed."""
    rules, error = commands.run(["ip", family, *options, "rule", "show"], TIMEOUT)
    if error is not None and not _ipv6_unsupported(family, error):
        raise FaultError(
            f"The host's routing rules cannot be listed (ip {family} rule show: {error}), so a cut may still be "
            "in effect: fix that error, and run playbook cleanup."
        )
    return rules


def _local_rules(family: str) -> list[str]:
    """Return the protocol of each rule of preference 0 that delivers all local traffic."""
    return re.findall(r"(?m)^0:\s+from all lookup local proto (\S+)", _rules(family, "-details"))


def _family_with_rule(preference: int) -> str:
    """Return the address family ("-4" or "-6") that has a routing rule with this preference, or "" if neither has.

    Raises FaultError if the rules cannot be listed.
    """
    return next((family for family in FAMILIES if f"\n{preference}:" in "\n" + _rules(family)), "")


def _ipv6_unsupported(family: str, error: str) -> bool:
    """Return whether ip failed because the kernel lacks IPv6, in which case no IPv6 rules exist or are needed."""
    return family == "-6" and NO_IPV6_ERROR in error


def _login_ports() -> set[str]:
    """Return the ports that Ansible's SSH connection may be using."""
    words = os.environ.get("SSH_CONNECTION", "").split()
    return {"22", *words[3:4]}


def _default_interface() -> str:
    """Return the default route's interface. Falls back to the only active non-loopback interface, and then to ""."""
    found = re.search(r"\bdev (\S+)", commands.output(["ip", "-o", "route", "show", "default"]))
    if found:
        return found.group(1)
    names = re.findall(r"^\d+: ([^:@]+)", commands.output(["ip", "-o", "link", "show", "up"]), re.MULTILINE)
    others = [name for name in names if name != "lo"]
    return others[0] if len(others) == 1 else ""
