# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults of the network: cut and packet_loss.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on nodes.
"""

from __future__ import annotations

import os
import re
import shutil
import socket
import sys
from typing import Any

from ansible_collections.warren.load.plugins.module_utils.node import commands

from .kind import Ask, FaultError, Kind

RULE = 1913  # preference of our routing rules; by it they are found again
FAMILIES = ("-4", "-6")  # of routing rules, as ip calls them
NO_FAMILY = "family not supported"  # ip, of an address or of a rule: the kernel has no IPv6, or no rules for it
LOOPBACK = re.compile(r"^(127\.|::1$|localhost$)")
TIMEOUT = 10  # seconds for ip and tc


def _ip(*words: str) -> str | None:
    """Run ``ip``; None, or what it says against it."""
    return _run("ip", *words)


def _run(*words: str) -> str | None:
    """Run a program; None, or what it says against it."""
    return commands.run(words, TIMEOUT)[1]


class Cut(Kind):
    """What the host sends from or to Warren's ports goes nowhere, by rules of its routing.

    Loopback and all other ports (SSH among them) stay. Nothing is acknowledged any more, so within one retransmission
    what others send stops, too.
    """

    def refusal(self, ask: Ask) -> str | None:
        if not ask.addresses:
            return "addresses: fault `cut` needs the addresses of Warren's ports; list them as host:port."
        for address in ask.addresses:
            host, _colon, port = address.rpartition(":")
            if not port.isdigit():
                return f"addresses: {address!r} is not an address: write host:port, such as 10.0.0.1:8080."
            if LOOPBACK.match(host.strip("[]")):
                return (
                    f"Fault `cut` needs separate hosts: {ask.name} uses loopback ({address}), which cannot be cut; "
                    "use inventory netns, or set warren_load_fault to `pause`."
                )
            if port in _login_ports():
                return (
                    f"Fault `cut` on port {port} would cut off the login to this host: let Warren listen on another "
                    "port (warren_load_api_address, warren_load_raft_address)."
                )
        if not sys.platform.startswith("linux"):
            return "Fault `cut` needs Linux on the host: set warren_load_fault to `pause`."
        if os.geteuid() != 0:
            return "Fault `cut` needs root on the host: set ansible_become to true."
        if shutil.which("ip") is None:
            return (
                "Fault `cut` needs the program ip: install iproute2 on the host, or set warren_load_fault to `pause`."
            )
        # A rule that fits nothing, for a moment.
        trial = ("pref", str(RULE + 1), "ipproto", "tcp", "dport", "1", "blackhole")
        refused = _ip("rule", "add", *trial)
        if refused is not None:
            return (
                "Fault `cut` needs routing rules that match on a port, but this kernel or iproute2 rejects them "
                f"({refused}): use Linux 4.17 or newer with CONFIG_IP_MULTIPLE_TABLES, or set warren_load_fault to "
                "`pause`."
            )
        _ip("rule", "del", *trial)
        try:
            ruled = _ruled(RULE)
        except FaultError as error:
            return str(error)
        if ruled:
            return (
                f"Fault `cut` needs routing rule preference {RULE}, which is already in use: end the earlier fault "
                f"with playbook cleanup, or remove the rule with ip {ruled} rule del pref {RULE}."
            )
        return None

    def prepare(self, ask: Ask) -> dict[str, Any]:
        ports = sorted({int(address.rpartition(":")[2]) for address in ask.addresses})
        return {"name": ask.name, "ports": ports, "preference": RULE}

    def apply(self, plan: dict[str, Any]) -> None:
        for family in FAMILIES:
            for port in plan["ports"]:
                for side in ("sport", "dport"):
                    words = ["pref", str(plan["preference"]), "ipproto", "tcp", side, str(port), "blackhole"]
                    refused = _ip(family, "rule", "add", *words)
                    if refused is not None and not _lacked(family, refused):
                        raise FaultError(f"{plan['name']} could not be cut off: ip: {refused}.")

    def undo(self, plan: dict[str, Any]) -> str:
        gone = 0
        for family in FAMILIES:
            # Each takes one away; there are no more than we made, and a few of who was interrupted.
            for _turn in range(8 * len(plan["ports"]) + 8):
                if _ip(family, "rule", "del", "pref", str(plan["preference"])) is not None:
                    break
                gone += 1
        left = _ruled(plan["preference"])
        if left:
            raise FaultError(
                f"{plan['name']} is still cut off: remove the rule by hand with ip {left} rule del pref "
                f"{plan['preference']}."
            )
        return f"{plan['name']} reaches the others again" if gone else f"{plan['name']} was already reconnected"


class PacketLoss(Kind):
    """A part of what the host sends is lost (netem)."""

    def refusal(self, ask: Ask) -> str | None:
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
        interface = ask.interface or _interface()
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

    def prepare(self, ask: Ask) -> dict[str, Any]:
        return {"name": ask.name, "interface": ask.interface or _interface(), "loss": ask.loss}

    def apply(self, plan: dict[str, Any]) -> None:
        words = ["dev", plan["interface"], "root", "netem", "loss", f"{plan['loss']:g}%"]
        refused = _run("tc", "qdisc", "add", *words)
        if refused is not None:
            raise FaultError(f"Packet loss could not be set up on {plan['name']}: tc: {refused}.")

    def undo(self, plan: dict[str, Any]) -> str:
        interface = plan["interface"]
        shown, refused = commands.run(["tc", "qdisc", "show", "dev", interface], TIMEOUT)
        # With an interface goes what was done to it.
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


def _ruled(preference: int) -> str:
    """The family that has a routing rule of that preference, else nothing. Raises FaultError where none can tell."""
    for family in FAMILIES:
        shown, refused = commands.run(["ip", family, "rule", "show"], TIMEOUT)
        if refused is not None and not _lacked(family, refused):
            raise FaultError(
                f"The host's routing rules cannot be listed (ip {family} rule show: {refused}), so a cut may still be "
                "in effect: fix that error, and run playbook cleanup."
            )
        if f"\n{preference}:" in "\n" + shown:
            return family
    return ""


def _lacked(family: str, refused: str) -> bool:
    """Whether it was refused because the kernel lacks the family: there are no such rules then, and none are needed."""
    return family == "-6" and NO_FAMILY in refused


def _login_ports() -> set[str]:
    """The ports over which Ansible may have come."""
    words = os.environ.get("SSH_CONNECTION", "").split()
    return {"22", *words[3:4]}


def _interface() -> str:
    """The interface of the default route, else the only one beside loopback, else nothing."""
    found = re.search(r"\bdev (\S+)", commands.output(["ip", "-o", "route", "show", "default"]))
    if found:
        return found.group(1)
    names = re.findall(r"^\d+: ([^:@]+)", commands.output(["ip", "-o", "link", "show", "up"]), re.MULTILINE)
    others = [name for name in names if name != "lo"]
    return others[0] if len(others) == 1 else ""
