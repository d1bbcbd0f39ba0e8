# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Network faults: cut and packet_loss."""

from __future__ import annotations

import itertools
import os
import re
import shlex
import shutil
import socket
import sys

from ..processes import identity, warren_nodes
from ..system import commands, process_table
from . import routing_rules, traffic
from .kind import FaultError, FaultKind, FaultRequest, InjectionPlan, MissedFault, Remnant
from .routing_rules import FAMILIES, KERNEL, LOCAL, Rule, RuleChange

RULE_PRIORITY = 1913  # the preference (priority) of our routing rules, unless they must precede the local rule
# Delivers local traffic while the local rule is moved. The selector only makes it differ from that rule.
STAND_IN = Rule(0, "not from all fwmark 0xffffffff lookup local")
RELEASED_STAND_IN = Rule(0, LOCAL, "213")  # release 0.4.0 replaced the local rule with this one
LOOPBACK = re.compile(r"^(127\.|::1$|localhost$)")
TIMEOUT = 10  # timeout in seconds for tc


def _run(*argv: str) -> str | None:
    """Run a command. Return its error message, or None on success."""
    return commands.run(argv, TIMEOUT)[1]


def _other_warren_refusal(ask: FaultRequest, *, all_ports: bool) -> str | None:
    """Return a refusal if the fault would also hit someone else's Warren on the host, else None."""
    if ask.anyway or not (target := ask.running_process()):
        return None
    members = {target.pid}
    if ask.node:  # the user has also started the cluster's other workers on this host
        own_address = warren_nodes.command(target.pid).api_address
        members.update(warren_nodes.workers_of([*ask.addresses, own_address]))
    strangers = (pid for pid in identity.foreign_nodes() if pid not in members)
    other_pids = [pid for pid in strangers if all_ports or traffic.sockets(pid, ask)]
    if not other_pids:
        return None
    return (
        f"Fault `{ask.kind}` would also hit another Warren (process {other_pids[0]}) on the host of {ask.name}: set "
        "warren_load_fault to `pause`, or warren_load_fault_anyway to true."
    )


def port_rule_error() -> str | None:
    """Briefly add a routing rule that matches no real traffic. Return ip's error message if the host rejects it."""
    trial = Rule(RULE_PRIORITY + 1, "ipproto tcp dport 1 blackhole")
    error = RuleChange("-4", "add", trial).run()
    if error is None:
        RuleChange("-4", "del", trial).run()
    return error


class Cut(FaultKind):
    """Cuts a host off from the cluster, using blackhole routing rules that drop outgoing TCP packets on Warren's ports.

    Loopback and all other ports, including SSH, keep working. The host no longer acknowledges packets, so incoming
    traffic also stops within one retransmission.

    The only manager is cut off from its own host too, which makes the fault work in the sandbox. Nothing else uses
    its ports, so the rules can go before the kernel's rule for local traffic.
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
                    "only a cluster's single manager, which listens on warren_load_api_address and "
                    "warren_load_raft_address; use inventory netns, or set warren_load_fault to `pause`."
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
        if refusal := _other_warren_refusal(ask, all_ports=False):
            return refusal
        if probe_error := port_rule_error():
            return (
                "Fault `cut` needs routing rules that match on a port, but this kernel or iproute2 rejects them "
                f"({probe_error}): use Linux 4.17 or newer with CONFIG_IP_MULTIPLE_TABLES, or set warren_load_fault to "
                "`pause`."
            )
        try:
            return next(filter(None, (_rule_conflict(family, _preference(ask)) for family in FAMILIES)), None)
        except FaultError as error:
            return str(error)

    def prepare(self, ask: FaultRequest) -> InjectionPlan:
        return {
            "name": ask.name,
            "ports": sorted({int(address.rpartition(":")[2]) for address in ask.addresses}),
            "preference": _preference(ask),
            "flows": traffic.flows(ask),
            "local": {family: [*_local_rules(routing_rules.listed(family))] for family in FAMILIES},
        }

    def apply(self, plan: InjectionPlan) -> None:
        for family in FAMILIES:
            steps = [("add", rule) for rule in _blackholes(plan)]
            for local_rule in _local_rules_before(plan, family):
                if local_rule.preference == plan["preference"] == 0:
                    # Rules of equal preference apply in the order in which they were added. So add the local rule
                    # anew, behind ours. After that, deleting ours is enough to undo the cut.
                    steps += [("add", STAND_IN), ("del", local_rule), ("add", local_rule), ("del", STAND_IN)]
            for verb, rule in steps:
                error = RuleChange(family, verb, rule).run()
                if error is not None and not routing_rules.is_unsupported(family, error):
                    raise FaultError(f"{plan['name']} could not be cut off: ip: {error}.")

    def lapse(self, plan: InjectionPlan) -> MissedFault | None:
        if leaking_flow := next((flow for flow in plan["flows"] if traffic.interface_of(flow)), None):
            return MissedFault(
                f"Warren's packets from {leaking_flow[0]} to {leaking_flow[1]} got through",
                "A cut spares traffic within a host, and traffic that an earlier routing rule matches. Check `ip rule` "
                "and what rewrites it, or set warren_load_fault to `pause`.",
            )
        return None

    def miss(self, plan: InjectionPlan) -> MissedFault | None:
        return _no_traffic(plan)

    def revert(self, plan: InjectionPlan) -> str:
        # This first pass works even if the rules cannot be listed.
        errors = [RuleChange(family, "del", rule).run() for family in FAMILIES for rule in _blackholes(plan)]
        changed, failures = None in errors, []
        for family in FAMILIES:
            for _problem, change in _repairs(plan, family):
                if error := change.run():
                    failures.append(error)
                    break  # a stand-in must stay until the local rule is back
                changed = True
        if failures:
            raise FaultError(f"ip: {failures[0]}")
        return f"{plan['name']} reaches the others again" if changed else f"{plan['name']} was already reconnected"

    def remnants(self, plan: InjectionPlan) -> list[Remnant]:
        return [
            Remnant(f"{plan['name']} {problem}", shlex.join(change.argv))
            for family in FAMILIES
            for problem, change in _repairs(plan, family)
        ]

    def was_closed_in_error(self, plan: InjectionPlan) -> bool:
        # Release 0.4.0 did not notice that systemd-networkd had deleted its stand-in for the local rule.
        if "local" in plan or plan["preference"]:
            return False
        try:
            return any(change.verb == "add" for family in FAMILIES for _problem, change in _repairs(plan, family))
        except FaultError:
            return False


class PacketLoss(FaultKind):
    """Drops a percentage of the host's outgoing packets, using netem."""

    def refusal(self, ask: FaultRequest) -> str | None:
        if not 0 < ask.loss <= 100:
            return f"loss is {ask.loss:g}: give a percentage above 0 and up to 100 (warren_load_fault_loss)."
        if not sys.platform.startswith("linux") or os.geteuid() != 0:
            return "Fault `packet_loss` needs Linux and root on the host: set ansible_become to true."
        if shutil.which("tc") is None or shutil.which("unshare") is None:
            return "Fault `packet_loss` needs the programs tc and unshare: install iproute2 and util-linux on the host."
        probe_error = _run("unshare", "--net", "tc", "qdisc", "add", "dev", "lo", "root", "netem", "loss", "1%")
        if probe_error is not None:
            return (
                f"Fault `packet_loss` needs the kernel's netem, which this kernel lacks ({probe_error}): load module "
                "sch_netem, or set warren_load_fault to `cut`."
            )
        try:
            used_interfaces = _interfaces(traffic.flows(ask))
        except FaultError as error:
            return str(error)
        if used_interfaces == ["lo"] and not ask.interface:
            return (
                f"Fault `packet_loss` needs separate hosts: the traffic of {ask.name} does not leave its host; use "
                "inventory netns, or set warren_load_fault to `pause`."
            )
        if refusal := _other_warren_refusal(ask, all_ports=True):
            return refusal
        if used_interfaces and ask.interface and ask.interface not in used_interfaces:
            return (
                f"Fault `packet_loss` on {ask.interface} would miss {ask.name}, whose traffic uses "
                f"{used_interfaces[0]}: leave warren_load_fault_interface out."
            )
        interface = _interface(ask, used_interfaces)
        if not interface:
            return "Fault `packet_loss` found no network interface: set warren_load_fault_interface."
        qdiscs = commands.output(["tc", "qdisc", "show", "dev", interface])
        if not qdiscs:
            return (
                f"interface: there is no {interface} on the host; set warren_load_fault_interface to an existing "
                "interface."
            )
        if re.search(r"\b(netem|htb|tbf|hfsc|cake)\b", qdiscs):
            return (
                f"Fault `packet_loss` would replace the existing qdisc on {interface} ({qdiscs.split()[1]}): set "
                "warren_load_fault_interface to another interface, or remove the qdisc."
            )
        return None

    def prepare(self, ask: FaultRequest) -> InjectionPlan:
        flows = traffic.flows(ask)
        return {"name": ask.name, "interface": _interface(ask, _interfaces(flows)), "loss": ask.loss, "flows": flows}

    def apply(self, plan: InjectionPlan) -> None:
        qdisc_options = ["dev", plan["interface"], "root", "netem", "loss", f"{plan['loss']:g}%"]
        error = _run("tc", "qdisc", "add", *qdisc_options)
        if error is not None:
            raise FaultError(f"Packet loss could not be set up on {plan['name']}: tc: {error}.")

    def lapse(self, plan: InjectionPlan) -> MissedFault | None:
        if self.remnants(plan):
            return None
        return MissedFault(
            f"the qdisc on {plan['interface']} was removed", "Check what else configures that interface."
        )

    def miss(self, plan: InjectionPlan) -> MissedFault | None:
        interface = plan["interface"]
        if interface not in _interfaces(plan["flows"]):
            remedy = "Set warren_load_fault_interface to the interface that it uses."
            return _no_traffic(plan) or MissedFault(f"Warren's traffic did not use {interface}", remedy)
        qdisc_stats = commands.output(["tc", "-s", "qdisc", "show", "dev", interface, "root"])
        if re.search(r"\(dropped [1-9]", qdisc_stats):
            return None
        remedy = "Raise warren_load_fault_loss or warren_load_fault_seconds."
        return MissedFault(f"no packet was dropped on {interface}", remedy)

    def revert(self, plan: InjectionPlan) -> str:
        if not self.remnants(plan):
            return f"{plan['name']} had already stopped losing packets"
        if error := _run(*_qdisc_removal(plan)):
            raise FaultError(f"tc: {error}")
        return f"{plan['name']} no longer loses packets"

    def remnants(self, plan: InjectionPlan) -> list[Remnant]:
        interface = plan["interface"]
        qdiscs, error = commands.run(["tc", "qdisc", "show", "dev", interface], TIMEOUT)
        # If the interface no longer exists, its qdisc is gone too, so the error can be ignored.
        if error is not None and interface in [name for _number, name in socket.if_nameindex()]:
            raise FaultError(
                f"Cannot determine whether {plan['name']} still loses packets ({error}): check on the host with `tc "
                f"qdisc show dev {interface}`, and run playbook cleanup."
            )
        if re.search(r"(?m)^qdisc netem \S+ root\b", qdiscs):  # a netem below another qdisc is not ours
            return [Remnant(f"{plan['name']} still loses packets", shlex.join(_qdisc_removal(plan)))]
        return []


def _no_traffic(plan: InjectionPlan) -> MissedFault | None:
    """Return a MissedFault if the target had no connection on Warren's ports, else None."""
    if plan["flows"]:
        return None
    return MissedFault(
        f"{plan['name']} had no connection on Warren's ports",
        "Check that the inventory has the addresses and ports that the nodes use.",
    )


def _interfaces(flows: list[tuple[str, str]]) -> list[str]:
    return sorted(set(filter(None, map(traffic.interface_of, flows))))


def _interface(ask: FaultRequest, used_interfaces: list[str]) -> str:
    """Return the interface on which to drop packets. On a cloud host, Warren's is often not the default route's."""
    if ask.interface:
        return ask.interface
    default = _default_interface()
    return used_interfaces[0] if used_interfaces and default not in used_interfaces else default


def _qdisc_removal(plan: InjectionPlan) -> list[str]:
    return ["tc", "qdisc", "del", "dev", plan["interface"], "root"]


def _is_only_manager(ask: FaultRequest) -> bool:
    """Return whether the target process itself listens on all addresses that are to be cut."""
    record = ask.running_process()
    ports = {address.rpartition(":")[2] for address in ask.addresses}
    if record is None or len(ports) < len(set(ask.addresses)):  # several hosts use the same ports
        return False
    return all(port.isdigit() and process_table.is_listening(record.pid, int(port)) for port in ports)


def _preference(ask: FaultRequest) -> int:
    """Return the preference of the cut's rules. It is 0 if they must come before the rule for local traffic."""
    return 0 if _is_only_manager(ask) else RULE_PRIORITY


def _blackholes(plan: InjectionPlan) -> list[Rule]:
    texts = (f"from all ipproto tcp {side} {port} blackhole" for port in plan["ports"] for side in ("sport", "dport"))
    return [Rule(plan["preference"], text) for text in texts]


def _local_rules(rules: list[Rule]) -> list[Rule]:
    return [rule for rule in rules if rule.text == LOCAL and rule != RELEASED_STAND_IN]


def _local_rules_before(plan: InjectionPlan, family: str) -> list[Rule]:
    """Return the local rules that the host had before the cut. Up to release 0.4.0, plans did not record them."""
    return [Rule(*rule) for rule in plan["local"][family]] if "local" in plan else [Rule(0, LOCAL)]


def _rule_conflict(family: str, preference: int) -> str | None:
    """Return how the host's rules conflict with a cut at this preference, or None if there is no conflict."""
    rules = routing_rules.listed(family)
    if any(rule.preference == RULE_PRIORITY for rule in rules):
        return (
            f"Fault `cut` needs routing rule preference {RULE_PRIORITY}, which is already in use: "
            "end the earlier fault with playbook cleanup, "
            f"or remove the rule with ip {family} rule del pref {RULE_PRIORITY}."
        )
    # Only the last rule of a preference can be deleted and added again without a change of order.
    same_preference = [rule for rule in rules if rule.preference == preference]
    moved = list(itertools.dropwhile(lambda rule: "lookup local" not in rule.text, same_preference))
    if reordered := [rule for rule in moved if rule not in _local_rules(moved)[:1]]:
        return (
            f"Fault `cut` would reorder the host's routing rules of preference 0 (ip {family} rule: "
            f"{reordered[0].text}): give that rule a higher preference, or set warren_load_fault to `pause`."
        )
    return None


def _repairs(plan: InjectionPlan, family: str) -> list[tuple[str, RuleChange]]:
    """Return ``(problem, change that repairs it)`` for what the cut has left in a family's rules, in a safe order."""
    rules = routing_rules.listed(family)
    local_rules = _local_rules(rules)
    stand_ins = [rule for rule in rules if rule in (STAND_IN, RELEASED_STAND_IN)]
    # A local rule at another preference is enough, since others may move it. But a stand-in took the place of one at 0.
    has_local = any(rule.preference == 0 for rule in local_rules) if stand_ins else bool(local_rules)
    missing = _local_rules_before(plan, family)[:1] if rules and not has_local else []
    # Up to release 0.4.0, our rules had no protocol.
    blackholes = [
        rule for rule in rules if (rule if "local" in plan else rule._replace(protocol=KERNEL)) in _blackholes(plan)
    ]
    return [
        *(("has no routing rule for local traffic", RuleChange(family, "add", rule)) for rule in missing),
        *(("is still cut off", RuleChange(family, "del", rule)) for rule in blackholes),
        *(("still has a temporary routing rule", RuleChange(family, "del", rule)) for rule in stand_ins),
    ]


def _login_ports() -> set[str]:
    """Return the ports that Ansible's SSH connection may be using."""
    ssh_fields = os.environ.get("SSH_CONNECTION", "").split()
    return {"22", *ssh_fields[3:4]}


def _default_interface() -> str:
    """Return the default route's interface. Falls back to the only active non-loopback interface, and then to ""."""
    match = re.search(r"\bdev (\S+)", commands.output(["ip", "-o", "route", "show", "default"]))
    if match:
        return match.group(1)
    names = re.findall(r"^\d+: ([^:@]+)", commands.output(["ip", "-o", "link", "show", "up"]), re.MULTILINE)
    non_loopback = [name for name in names if name != "lo"]
    return non_loopback[0] if len(non_loopback) == 1 else ""
