# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Hetzner Cloud: prices and the size of a private network. PRIVATE to the collection."""

from __future__ import annotations

import ipaddress
import re
import typing as t

from .provider import ROLES, TAG, Facts, Findings, MachineType, Provider, Row, tagged

NETWORK_SERVERS = 100  # the most that one private network can have
RESERVED_ADDRESSES = 3  # network, gateway and broadcast


class Hetzner(Provider):
    title = "Hetzner"
    file = "hcloud.yml"
    place = "locations"
    collection = "hetzner.hcloud"
    # Older versions read a server's `datacenter`, which the API no longer sends: they create servers, then fail to
    # list or remove them.
    minimum_version = "6.4.0"
    needs: t.Mapping[str, str] = {"requests": "requests", "dateutil": "python-dateutil"}
    secrets = ("HCLOUD_TOKEN",)
    types = dict.fromkeys(ROLES, "cx23")
    currency = "EUR"
    names_hosts = True
    at_expiry = "hosts-list then marks the hosts as expired, but they keep running"

    def run_name(self, inventory: t.Mapping[str, t.Any]) -> str:
        selected = re.search(rf"{TAG}-run *==? *([^,\s]+)", str(inventory.get("label_selector", "")))
        return selected[1] if selected else ""

    def row(self, machine: t.Mapping[str, t.Any]) -> dict[str, str]:
        labels = machine.get("labels") or {}
        return {
            **tagged(labels),
            "id": str(machine.get("id", "")),
            "name": str(labels.get(f"{TAG}-host") or machine.get("name", "")),
            "type": str(machine.get("server_type", "")),
            "state": str(machine.get("status", "")),
            "address": str(machine.get("ipv4_address") or ""),
            "place": str(machine.get("location") or ""),
            "made": str(machine.get("created") or ""),
        }

    def machine_types(self, capacity: Facts) -> dict[str, MachineType]:
        return {
            each["name"]: MachineType(each["memory"] * 1024, "arm64" if each["architecture"] == "arm" else "amd64")
            for each in capacity.get("types", [])
        }

    def cost_note(self, facts: Facts) -> str:
        return "hourly prices including tax; excludes traffic"

    def check_limits(self, facts: Facts, mine: t.Sequence[Row], missing: t.Mapping[str, int]) -> Findings:
        found = Findings()
        total = len(mine) + sum(missing.values())
        limit = min(NETWORK_SERVERS, ipaddress.ip_network(facts["network"]).num_addresses - RESERVED_ADDRESSES)
        if any(missing.values()) and total > limit:
            workers = missing["worker"] + sum(row["role"] == "worker" for row in mine)
            found.errors.append(
                f"{facts['name']} would have {total} servers, but its Hetzner network holds at most {limit}: use at "
                f"most -e workers={max(0, limit - (total - workers))}, and add hollow workers to the load test with "
                "warren_load_workers."
            )
        return found


def prices(pricing: t.Mapping[str, t.Any], location: str) -> dict[str, float]:
    """The hourly price of each type with its IPv4 address, in EUR with tax, from the API's /pricing."""

    def here(entry: t.Mapping[str, t.Any]) -> float | None:
        price = next((each for each in entry.get("prices") or [] if each.get("location") == location), None)
        return float(price["price_hourly"]["gross"]) if price else None

    addresses = [here(entry) for entry in pricing.get("primary_ips") or [] if entry.get("type") == "ipv4"]
    address = next((price for price in addresses if price is not None), 0.0)
    found = {str(entry["name"]): here(entry) for entry in pricing.get("server_types") or []}
    return {kind: price + address for kind, price in found.items() if price is not None}
