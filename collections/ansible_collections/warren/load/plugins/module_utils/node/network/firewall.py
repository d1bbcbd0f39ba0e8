# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restricts a manager's ports to admitted addresses, with two nftables tables that have the same rules.

One table belongs to a waiting nft process, its *holder*, so no flush or reload removes it. The other is a plain table,
which outlives the holder. A packet must pass all tables, so ours neither open a port that the user's rules close, nor
are overruled by them. They use no connection tracking, which would cost every packet of the host.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
import shutil
import subprocess
import time
from dataclasses import dataclass

from ..system import addresses, commands, namespaces, process_table, systemd

PREFIX = "warren_load_"
SYSTEM_PATH = "/usr/sbin:/sbin"  # su leaves these out of PATH
TIMEOUT = 30.0
HOLDER_VARIABLE = "WARREN_LOAD_HOLDS"  # marks a holder with the name of its firewall
_FAMILIES = {"ip": "ipv4_addr", "ip6": "ipv6_addr"}
# In a scope of its own, a holder outlives the login session.
_OWN_SCOPE = ("systemd-run", "--quiet", "--scope", "--collect", "--description=Firewall of a Warren manager")


class FirewallError(Exception):
    """The firewall cannot be set up. The message is a clause, with the remedy."""


@dataclass(frozen=True)
class Rules:
    """The ports that are closed, as matches for nft, and the sources that may use them all the same."""

    matches: frozenset[str] = frozenset()
    hosts: frozenset[str] = frozenset()
    networks: frozenset[str] = frozenset()

    @classmethod
    def parse(cls, listing: str) -> Rules:
        def elements(kind: str) -> frozenset[str]:
            lists = re.findall(rf"set {kind}_ip6? {{[^{{}}]*{{([^}}]*)", listing)
            return frozenset(" ".join(lists).replace(",", " ").split())

        return cls(frozenset(re.findall(r"(\S.*) jump sources", listing)), elements("hosts"), elements("networks"))

    def table(self, name: str, flags: str = "") -> str:
        """Return the definition of a table with these rules, in one line."""
        sets, accepts = "", ""
        for family, key in _FAMILIES.items():
            for kind, sources, options in (
                ("hosts", self.hosts, ""),
                ("networks", self.networks, "flags interval; auto-merge;"),
            ):
                members = ", ".join(sorted(source for source in sources if _family(source) == family))
                elements = f"elements = {{ {members} }};" if members else ""
                sets += f"set {kind}_{family} {{ type {key}; {options} {elements} }}; "
                accepts += f"{family} saddr @{kind}_{family} accept; "
        jumps = "".join(f"{match} jump sources; " for match in sorted(self.matches))
        return (
            f"table inet {name} {{ {flags} {sets}chain sources {{ iif lo accept; {accepts}reject with tcp reset; }}; "
            f"chain ports {{ type filter hook input priority -10; {jumps}}}; }}\n"
        )


def matches(address: addresses.Address) -> list[str]:
    """Return the matches for the packets that can reach a server at this address from another host."""
    if address.is_wildcard:
        return [f"tcp dport {address.port}"]  # Go listens there for both families
    ips = (ip for ip in address.ips if not addresses.Address(ip, address.port).is_loopback)
    return [f"{_family(ip)} daddr {ip} tcp dport {address.port}" for ip in ips]


def _family(network: str) -> str:
    return "ip6" if ":" in network else "ip"


def _program() -> str:
    program = shutil.which("nft", path=f"{os.environ.get('PATH', '')}:{SYSTEM_PATH}")
    if not program:
        raise FirewallError("the program nft is missing: install nftables there")
    if os.geteuid() != 0:
        raise FirewallError("its tasks do not run as root: set ansible_become to true")
    return program


def _nft(*arguments: str, script: str = "") -> str:
    output, error = commands.run([_program(), *arguments], TIMEOUT, stdin=script)
    if error:
        raise FirewallError(f"nft failed ({error.partition('; ')[0]}): repair nftables there")
    return output


def _tables() -> list[str]:
    return sorted(re.findall(rf"^table inet ({PREFIX}\w+)", _nft("list", "tables"), re.MULTILINE))


def check() -> None:
    """Raise FirewallError unless this host can have a firewall. Changes nothing."""
    _nft("--check", "--file", "-", script=Rules().table(f"{PREFIX}check"))
    try:
        _nft("--check", "--file", "-", script=Rules().table(f"{PREFIX}check", "flags owner;"))
    except FirewallError as error:
        found = f"{_nft('--version').partition(' (')[0].strip()} on Linux {os.uname().release}"
        raise FirewallError(f"it has {found}: upgrade it to nftables 0.9.9 and Linux 5.13, or later") from error


@dataclass(frozen=True)
class Firewall:
    """The tables of one manager. The methods raise FirewallError."""

    name: str  # of the plain table; that of the held one begins with it

    @classmethod
    def of(cls, pid_file: str) -> Firewall:
        return cls(PREFIX + hashlib.sha256(os.fsencode(os.path.realpath(pid_file))).hexdigest()[:12])

    @classmethod
    def all(cls) -> set[Firewall]:
        """Return this host's firewalls. Without nft or root, there are none."""
        try:
            return {cls(table.partition("_held_")[0]) for table in _tables()}
        except FirewallError:
            return set()

    def read(self) -> Rules:
        """Return the rules that are in force. They have no matches if both tables are gone."""
        listings = (commands.output([_program(), "list", "table", "inet", table], TIMEOUT) for table in self._tables())
        return next((rules for rules in map(Rules.parse, listings) if rules.matches), Rules())

    def write(self, rules: Rules) -> None:
        """Put these rules into both tables. Only its holder can change the held one, so a new holder takes over."""
        plain = rules.table(self.name)
        _nft("--file", "-", script=self._removal() + plain)
        held = f"{self.name}_held_{hashlib.sha256(plain.encode()).hexdigest()[:8]}"
        if held not in self._tables():
            earlier_holders = self._holders()
            self._hold(held, rules)
            namespaces.kill_holders(earlier_holders)

    def remove(self) -> None:
        namespaces.kill_holders(self._holders())
        _nft("--file", "-", script=self._removal())
        for table in self._tables():
            raise FirewallError(f"the table {table} is still there: stop the nft process that holds it")

    def _removal(self) -> str:
        return f"add table inet {self.name}\ndelete table inet {self.name}\n"  # deleting a missing table is an error

    def _tables(self) -> list[str]:
        return [table for table in _tables() if table.startswith(self.name)]

    def _holders(self) -> list[int]:
        mark = f"{HOLDER_VARIABLE}={self.name}".encode()
        marked = (pid for pid in process_table.pids() if mark in process_table.environment(pid))
        return [pid for pid in marked if process_table.is_trusted(pid) and not process_table.has_own_network(pid)]

    def _hold(self, table: str, rules: Rules) -> None:
        """Start an nft that creates the table, and then waits for ever: it has both ends of the pipe that it reads."""
        reader, writer = os.pipe()
        holder = subprocess.Popen(  # pylint: disable=ansible-bad-function,consider-using-with
            [*(_OWN_SCOPE if systemd.is_available() else ()), _program(), "--interactive"],
            stdin=reader,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            pass_fds=[writer],
            cwd="/",
            env={"PATH": os.environ.get("PATH", os.defpath), HOLDER_VARIABLE: self.name},
            start_new_session=True,
        )
        os.close(reader)
        with contextlib.suppress(BrokenPipeError), open(writer, "w", encoding="utf-8") as pipe:
            pipe.write(rules.table(table, "flags owner;"))
        deadline = time.monotonic() + TIMEOUT
        while table not in self._tables():
            if holder.poll() is not None or time.monotonic() > deadline:
                holder.kill()
                raise FirewallError("`nft --interactive` created no table: install an nft that has this mode")
            time.sleep(0.02)
        holder.returncode = 0  # or Popen would warn that it still runs
