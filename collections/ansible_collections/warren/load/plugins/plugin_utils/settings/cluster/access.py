# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whose ports the playbooks restrict, and which addresses may reach them."""

from __future__ import annotations

import contextlib
import ipaddress
import re
import typing as t
from collections.abc import Iterable

from ....module_utils.node.network.firewall import SYSTEM_PATH

if t.TYPE_CHECKING:
    from ..values import Public
    from .topology import ClusterTopology

ALL = "all"
EVERYWHERE = ["0.0.0.0/0", "::/0"]
PRIVATE_PROVIDERS = ("lima", "netns", "aws", "hetzner", "google")  # no stranger reaches their hosts' ports
LIST_ADDRESSES = f'(PATH="$PATH:{SYSTEM_PATH}"; ip -o address || ifconfig -a) 2>/dev/null'  # macOS has no ip


def addresses_in(listing: str) -> list[str]:
    """Return the addresses in the output of LIST_ADDRESSES."""
    return usable(re.findall(r"\binet6? ([0-9a-f.:]+)", listing))


def usable(texts: Iterable[object]) -> list[str]:
    """Return the IP addresses among the texts that tell one machine from another."""
    found = []
    for text in texts:
        with contextlib.suppress(ValueError):
            ip = ipaddress.ip_address(str(text).partition("%")[0])
            found += [] if ip.is_loopback or ip.is_link_local else [str(getattr(ip, "ipv4_mapped", None) or ip)]
    return found


def networks(public: Public) -> list[str]:
    """Return the networks of warren_load_access_from. Records an error for an entry that is none."""
    entries = public.get("access_from")
    try:
        found = [str(ipaddress.ip_network(entry, strict=False)) for entry in entries if entry != ALL]
    except ValueError:
        remedy = f"give addresses or networks, such as 203.0.113.7 or 203.0.113.0/24, or say {ALL}"
        public.record_invalid("access_from", public.given("access_from"), remedy)
        return []
    return EVERYWHERE if ALL in entries or set(EVERYWHERE) <= set(found) else found


def exposed_managers(cluster: ClusterTopology) -> list[str]:
    """Return the managers' hosts that strangers may reach, unless a firewall of ours keeps them out."""
    if cluster.embedded or cluster.public.get("provider") in PRIVATE_PROVIDERS:
        return []
    hosts = cluster.around.groups.get("managers", [])
    return [host for host in hosts if not cluster.around.is_namespace(host)]
