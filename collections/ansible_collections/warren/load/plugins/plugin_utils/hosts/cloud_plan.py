# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan which cloud hosts the hosts-up playbook creates, and what they cost. PRIVATE to the collection."""

from __future__ import annotations

import datetime as dt
import itertools
import math
import typing as t

from ansible_collections.warren.load.plugins.plugin_utils._common.columns import clean

from . import other_regions, suitability
from .cloud_hosts import CLOUDS
from .provider import ASLEEP, ROLES, Facts, Findings, Plan, Row, parse_expiry

BATCH_SIZE = 20  # instances per launch request, which AWS grants or refuses as a whole

# Workers are created last, so that only workers are missing if the creation fails partway.
CREATION_ORDER = ("manager", "generator", "worker")


def plan(facts: Facts, existing: t.Sequence[Row], now: dt.datetime) -> Plan:
    """Plan which cloud hosts the hosts-up playbook must create in addition to the existing ones.

    ``facts`` is the result of cloud_hosts.derive(), plus the prices, image, network and limits read from the cloud.
    """
    mine = [row for row in existing if row["run"] == facts["name"]]
    asleep = [row for row in mine if row["state"] in ASLEEP]
    have = {role: [row for row in mine if row["role"] == role] for role in ROLES}
    missing = {role: max(0, facts["counts"][role] - len(have[role])) for role in ROLES}
    names = {role: _free_names(role, facts["counts"][role], have[role]) for role in CREATION_ORDER}
    foreign = sorted({row["owner"] for row in mine} - {facts["owner"]})
    cloud = CLOUDS[facts["provider"]]
    limits = cloud.check_limits(facts, mine, missing)
    facts = {**facts, "types": limits.values.get("_types") or facts["types"]}
    suits = suitability.check(cloud, facts, mine, missing) if any(missing.values()) else Findings()
    duplicate = other_regions.duplicate_cluster_errors(facts) if any(missing.values()) else []
    errors = [*duplicate, *limits.errors, *suits.errors]
    warnings = [*suits.warnings, *([] if duplicate else other_regions.notes(facts))]
    facts = {**facts, "image": limits.values.get("image") or facts["image"]}
    if cloud.terminates and (over := [row["id"] for row in asleep if (parse_expiry(row["expires"]) or now) < now]):
        errors.append(
            f"Stopped host {over[0]} has expired and would terminate when started: run hosts-down, then hosts-up."
        )
    before_login = 0 if have["manager"] else 1
    after_login = {**missing, "manager": missing["manager"] - before_login}
    return {
        **limits.values,
        "errors": errors,
        "warnings": [f"Warning: {warning}" for warning in warnings],
        "missing": missing,
        "total": sum(missing.values()),
        "before_login": before_login,  # hosts to create before testing SSH login: 1 if no manager exists, else 0
        "batches": [{"role": "manager", "count": 1}] * before_login
        + [
            {"role": role, "count": min(BATCH_SIZE, after_login[role] - done)}
            for role in CREATION_ORDER
            for done in range(0, after_login[role], BATCH_SIZE)
        ],
        "names": names,
        "extra": {role: max(0, len(have[role]) - facts["counts"][role]) for role in ROLES},
        "asleep": [row["id"] for row in asleep],
        "foreign": foreign,
        "text": "\n".join(_plan_lines(facts, have, missing, names, [*limits.lines, *suits.lines], now)),
    }


def _free_names(role: str, count: int, have: t.Sequence[Row]) -> list[str]:
    """Return enough unused names (manager-1, manager-2, ...) to bring a role up to ``count`` hosts."""
    taken = {row["name"] for row in have}
    free = (name for number in range(1, count + len(have) + 1) if (name := f"{role}-{number}") not in taken)
    return list(itertools.islice(free, max(0, count - len(have))))


def _plan_lines(
    facts: Facts,
    have: t.Mapping[str, t.Sequence[Row]],
    missing: t.Mapping[str, int],
    names: t.Mapping[str, list[str]],
    checked: t.Iterable[tuple[str, str]],
    now: dt.datetime,
) -> t.Iterator[str]:
    cloud = CLOUDS[facts["provider"]]
    yield f"Hosts of {facts['name']} on {facts['title']}, {facts['place']}, owner {facts['owner']}"
    for role in ROLES:
        there = f", {len(have[role])} there" if have[role] else ""
        make = f"{missing[role]} to create" if missing[role] else "none to create"
        kind = f"  {facts['types'][role]}" if missing[role] else ""
        listed = f"  {_abbreviate(names[role])}" if missing[role] and cloud.names_hosts else ""
        yield f"  {role + 's':<11} {make}{there}{kind}{listed}"
    yield f"  {'image':<11} {clean(facts['image'])}"
    yield from (f"  {name:<11} {clean(text)}" for name, text in checked)
    yield f"  {'SSH from':<11} {', '.join(facts['ssh_from'])}, and from nowhere else"
    yield f"  {'cost':<11} {describe_cost(facts, missing)}"
    end = parse_expiry(facts["expires"])
    if end is not None:
        hours = round((end - now).total_seconds() / 3600, 1)
        yield f"  {'until':<11} {end:%Y-%m-%d %H:%M} UTC, in {hours:g} h: {cloud.at_expiry}"


def _abbreviate(names: t.Sequence[str]) -> str:
    return ", ".join(names) if len(names) <= 4 else f"{names[0]} … {names[-1]}"


def describe_cost(facts: Facts, missing: t.Mapping[str, int]) -> str:
    """Describe what the missing hosts will cost, per hour and until they expire."""
    unknown = sorted(
        {facts["types"][role] for role in ROLES if missing[role] and facts["types"][role] not in facts["prices"]}
    )
    cloud = CLOUDS[facts["provider"]]
    if unknown:
        return (
            f"unknown for {', '.join(unknown)}: give the hourly price in warren_load_machine_prices, such as -e "
            f'\'{{"warren_load_machine_prices": {{"{unknown[0]}": 0.1}}}}\''
        )
    hour = math.fsum(missing[role] * facts["prices"][facts["types"][role]] for role in ROLES if missing[role])
    hour += sum(missing.values()) * cloud.surcharge(facts) + missing["manager"] * cloud.manager_surcharge(facts)
    currency, note = cloud.currency, cloud.cost_note(facts)
    return f"about {hour:.2f} {currency} an hour, {hour * facts['hours']:.2f} {currency} until then ({note})"
