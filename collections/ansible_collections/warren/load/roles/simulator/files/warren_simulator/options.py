# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The flags of `cluster init` and `manager join`, and their validation."""

from __future__ import annotations

import argparse
import dataclasses
import ipaddress
import os

from ansible_collections.warren.load.plugins.module_utils.api.channel import split_address
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.known_defects import OF_THE_SIMULATOR

from . import tokens
from .costs import COST_MODELS
from .defects import DEFECTS, Defects, parse_defects


@dataclasses.dataclass(frozen=True)
class ManagerOptions:
    """A manager's settings. Addresses are ``host:port``.

    ``leader`` (the leader's API address) and ``token`` are empty for `cluster init`.
    """

    node_id: str
    bind_addr: str
    api_addr: str
    data_dir: str
    http_addr: str
    dialect: Dialect
    clock_factor: float = 1.0
    costs: str = "ideal"
    defects: Defects = dataclasses.field(default_factory=Defects)
    leader: str = ""
    token: str = ""
    manager_only: bool = False
    external_containerd: bool = False
    enable_pprof: bool = False
    raft_key_file: str = ""
    token_file: str = ""


def _add_manager_flags(parser: argparse.ArgumentParser, *, number: int) -> None:
    add = parser.add_argument
    suffix = "" if number == 1 else f"-{number}"
    add("--node-id", default=f"manager-{number}", help="unique node id")
    add("--bind-addr", default=f"127.0.0.1:{7945 + number}", help="address for Raft")
    add("--api-addr", default=f"127.0.0.1:{8079 + number}", help="address for the gRPC API")
    add("--data-dir", default=f"./warren-data{suffix}", help="data directory")
    add("--enable-pprof", action="store_true", help="print the addresses of the profiles")
    simulator = parser.add_argument_group("the simulator's own flags")
    simulator.add_argument("--dialect", choices=[dialect.value for dialect in Dialect], default=Dialect.TASKS.value)
    simulator.add_argument("--http-addr", default="127.0.0.1:9090", help="address for metrics and profiles")
    simulator.add_argument(
        "--clock-factor", type=float, default=1.0, metavar="F", help="speed up all timers by a factor of F"
    )
    simulator.add_argument("--costs", choices=COST_MODELS, default="ideal", help="cost model for commits and scans")
    simulator.add_argument(
        "--defect", action="append", default=[], metavar="NAME[=N]", help=f"repeatable: {', '.join(sorted(DEFECTS))}"
    )
    simulator.add_argument(
        "--repair", action="append", default=[], metavar="NAME", help=f"repeatable: {', '.join(OF_THE_SIMULATOR)}"
    )
    simulator.add_argument(
        "--raft-key-file",
        default="",
        metavar="PATH",
        help="shared key with which the managers authenticate each other (default: raft.key in the data directory); "
        "`cluster init` creates it, `manager join` needs a copy",
    )


def add_init_flags(parser: argparse.ArgumentParser) -> None:
    """Add the flags of `cluster init`."""
    _add_manager_flags(parser, number=1)
    parser.add_argument("--manager-only", action="store_true", help="no worker in this process (dialect containers)")


def add_join_flags(parser: argparse.ArgumentParser) -> None:
    """Add the flags of `manager join`."""
    _add_manager_flags(parser, number=2)
    parser.add_argument("--leader", required=True, help="API address of the leader")
    tokens.add_flags(parser, "join token for a manager")


def _is_unspecified(address: str) -> bool:
    try:
        return ipaddress.ip_address(split_address(address)[0]).is_unspecified
    except ValueError:
        return False  # a host name, not an IP address


def manager_options(arguments: argparse.Namespace) -> ManagerOptions:
    """Validate the parsed flags and return them as options. Raises ValueError with a message that names the flag."""
    for flag in ("bind_addr", "api_addr", "http_addr"):
        try:
            split_address(getattr(arguments, flag))
        except ValueError as error:
            raise ValueError(f"--{flag.replace('_', '-')}: {error}") from None
    if _is_unspecified(arguments.bind_addr):
        raise ValueError("local bind address is not advertisable")
    leader = getattr(arguments, "leader", "")
    token = tokens.read_token(arguments) if leader else ""
    if leader and not token:
        raise ValueError('required flag(s) "token" not set')
    if not 0.01 <= arguments.clock_factor <= 1000:
        raise ValueError(f"--clock-factor {arguments.clock_factor:g} is not between 0.01 and 1000")
    defects = parse_defects(arguments.defect, arguments.repair)
    if "client-certificates" in defects and arguments.dialect != Dialect.CONTAINERS.value:
        raise ValueError("--defect client-certificates needs TLS: use the dialect containers")
    return ManagerOptions(
        node_id=arguments.node_id,
        bind_addr=arguments.bind_addr,
        api_addr=arguments.api_addr,
        data_dir=arguments.data_dir,
        http_addr=arguments.http_addr,
        dialect=Dialect(arguments.dialect),
        clock_factor=arguments.clock_factor,
        costs=arguments.costs,
        defects=defects,
        leader=leader,
        token=token,
        manager_only=getattr(arguments, "manager_only", False),
        external_containerd=arguments.external_containerd,
        enable_pprof=arguments.enable_pprof,
        raft_key_file=arguments.raft_key_file or os.path.join(arguments.data_dir, "raft.key"),
        token_file=getattr(arguments, "token_file", ""),
    )
