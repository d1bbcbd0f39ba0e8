# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the settings and the inventory's file say about hosts in a cloud: number, place, owner, time and cost.

Pure: the lookup `warren.load.cloud_hosts` hands everything in. PRIVATE to the collection.
"""

from __future__ import annotations

import contextlib
import datetime as dt
import importlib.util
import ipaddress
import itertools
import json
import math
import os
import re
import typing as t
from dataclasses import dataclass

from ansible.module_utils.compat.version import LooseVersion

from ansible_collections.warren.load.plugins.plugin_utils._common.columns import clean

from . import host_facts, other_regions, suitability
from .aws import Aws
from .hetzner import Hetzner
from .provider import ASLEEP, ROLES, STAMP, TAG, Facts, Findings, Plan, Provider, Row, moment

if t.TYPE_CHECKING:
    from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public

NAME = re.compile(r"[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?")
BATCH = 20  # instances per launch request, which AWS grants or refuses as a whole
CREATION_ORDER = ("manager", "generator", "worker")  # after a partial failure, only workers are missing
NETWORK = "10.77.0.0/16"
KEY_BYTES = 16384  # more than any SSH key file
CLOUDS: dict[str, Provider] = {"aws": Aws(), "hetzner": Hetzner()}


def installed(name: str) -> bool:
    """Whether Python can import it; also where a parent of it cannot be."""
    try:
        return importlib.util.find_spec(name) is not None
    except (ImportError, ValueError):
        return False


def collection_version(name: str) -> str:
    """The version of the collection that Ansible loads; empty if it has no manifest, as in a git checkout."""
    try:
        folder = importlib.import_module(f"ansible_collections.{name}").__path__[0]
        with open(os.path.join(folder, "MANIFEST.json"), encoding="utf-8") as stream:
            return str(json.load(stream)["collection_info"]["version"])
    except (ImportError, OSError, ValueError, LookupError):
        return ""


@dataclass(frozen=True)
class Around:
    """What besides the public variables decides."""

    sources: t.Sequence[str]
    environment: t.Mapping[str, str]
    owner: str
    now: dt.datetime
    read: t.Callable[[str], t.Mapping[str, object]]
    is_file: t.Callable[[str], bool] = os.path.isfile
    installed: t.Callable[[str], bool] = installed
    version: t.Callable[[str], str] = collection_version
    services_file: t.Callable[[str], str] = lambda path: ""


def derive(public: Public, around: Around) -> Facts:
    """Everything that the roles of clouds ask; `errors` holds a sentence for each wrong setting.

    `access_errors` are those that also prevent listing and removing hosts.
    """
    hosts = host_facts.derive(public, around.sources)
    cloud = CLOUDS.get(hosts["provider"], CLOUDS["aws"])
    errors = public.errors
    name, place = _from_inventory(public, cloud, around)
    everywhere = public.get("all_regions")
    missing = list(_missing(cloud, around))
    access_errors = [*missing, *dict.fromkeys(errors)]
    types = _types(public, cloud)
    counts = {"manager": len(hosts["managers"]), "worker": len(hosts["workers"])}
    counts["generator"] = public.get("generator_hosts")
    use = suitability.intended_use(public, around.services_file)
    if use["one_manager"]:
        counts["manager"] = 1
    hours = public.get("expires_after")
    owner = label(public.get("owner", around.owner))
    spot = public.get("spot")
    if spot and not cloud.has_spot:
        errors.append(f"warren_load_spot is set, but {cloud.title} has no spot instances: remove the setting.")
    key = _public_key(public, cloud, around)
    expires = around.now + dt.timedelta(hours=hours)
    return {
        "provider": hosts["provider"],
        "confirm": hosts["confirm"],
        "title": cloud.title,
        "name": name,
        "place": place,
        "zone": public.get("zone"),
        "owner": owner,
        "counts": counts,
        "types": types,
        "image": public.get("machine_image") or cloud.image,
        "disk_gb": public.get("machine_disk"),
        "spot": spot,
        "everywhere": everywhere,
        "ssh_from": _networks(public),
        "ssh_public_key": key,
        "hours": int(hours) if hours == int(hours) else hours,
        "expires": expires.strftime(STAMP),
        "tags": {f"{TAG}-run": name, f"{TAG}-owner": owner, f"{TAG}-expires": expires.strftime(STAMP)},
        "resource": f"{TAG}-{name}",
        "prices": {**cloud.prices, **_prices(public)},
        "use": use,
        "network": NETWORK,
        "capacity": {},
        "elsewhere": [],  # rows of the hosts in other AWS regions
        "unsearched": {},  # the error code of each AWS region that could not be searched
        "access_errors": access_errors,
        "errors": [*missing, *dict.fromkeys(errors)],
    }


def label(text: str) -> str:
    """A text that every cloud takes as a tag's value."""
    return re.sub(r"[^A-Za-z0-9_.-]+", "-", text).strip("-_.")[:60] or "unknown"


def _missing(cloud: Provider, around: Around) -> t.Iterator[str]:
    """A sentence for what must be installed or set before a module of the cloud can run."""
    lacks = [pip for module, pip in cloud.needs.items() if not around.installed(module)]
    install = f"ansible-galaxy collection install --upgrade '{cloud.collection}:>={cloud.minimum_version}'"
    if not around.installed(f"ansible_collections.{cloud.collection}"):
        yield f"The collection {cloud.collection} is not installed: run {install}."
    elif (version := around.version(cloud.collection)) and LooseVersion(version) < LooseVersion(cloud.minimum_version):
        yield f"The collection {cloud.collection} {version} is too old: run {install}."
    if lacks:
        yield f"Ansible's Python lacks {' and '.join(lacks)}: pip install {' '.join(lacks)}."
    if cloud.secrets and not any(around.environment.get(name) for name in cloud.secrets):
        yield (
            f"There are no credentials for {cloud.title}: set {' or '.join(cloud.secrets)} in the environment to an "
            "API token with read and write access."
        )


def _from_inventory(public: Public, cloud: Provider, around: Around) -> tuple[str, str]:
    """The hosts' name and place, from the one file that the inventory finds them by."""
    path = next((each for source in around.sources for each in _files(source, cloud.file, around)), "")
    if not path:
        public.errors.append(
            f"The inventory has no file that ends in {cloud.file}. Such a file is needed to set the location and name "
            f"of the hosts: use -i inventories/{public.get('provider')}, or a copy of it."
        )
        return "", ""
    content = around.read(path)
    name = public.get("cluster") or cloud.run_name(content)
    if not NAME.fullmatch(name):
        public.errors.append(
            f"The hosts' name is {name!r} (set by {TAG}-run in {path}, or by warren_load_cluster): use up to 40 "
            "lower-case letters, digits and hyphens, with no hyphen at either end."
        )
    places = content.get(cloud.place) or []
    if not isinstance(places, list) or len(places) != 1:
        public.errors.append(
            f"{cloud.place} in {path} must have exactly one value, which is where the hosts are created."
        )
        return name, ""
    return name, str(places[0])


def _files(source: str, ending: str, around: Around) -> t.Iterator[str]:
    if source.endswith(ending):
        yield source
    elif around.is_file(os.path.join(source, ending)):
        yield os.path.join(source, ending)


def _types(public: Public, cloud: Provider) -> dict[str, str]:
    given = public.given("machine_types")
    if given is None:
        return dict(cloud.types)
    if isinstance(given, str) and given.strip():
        return dict.fromkeys(ROLES, given.strip())
    if isinstance(given, t.Mapping) and set(given) <= {f"{role}s" for role in ROLES}:
        return {role: str(given.get(f"{role}s") or cloud.types[role]) for role in ROLES}
    public.errors.append(
        f"warren_load_machine_types is {given!r}: give one type for all, or types for managers, workers and generators."
    )
    return dict(cloud.types)


def _prices(public: Public) -> dict[str, float]:
    given = public.given("machine_prices") or {}
    if isinstance(given, t.Mapping):
        with contextlib.suppress(TypeError, ValueError):
            return {str(kind): float(price) for kind, price in given.items()}
    public.errors.append(
        f"warren_load_machine_prices is {given!r}: give the hourly price of each type, such as {{c6i.large: 0.1}}."
    )
    return {}


def _networks(public: Public) -> list[str]:
    found = []
    for word in public.get("ssh_from"):
        try:
            network = ipaddress.ip_network(word, strict=False)
        except ValueError:
            public.errors.append(
                f"warren_load_ssh_from is {word!r}: give the address or network that you log in from, such as "
                "203.0.113.7 or 203.0.113.0/24."
            )
            continue
        if network.prefixlen == 0:
            public.errors.append(
                f"warren_load_ssh_from is {word}, which would open SSH to the whole internet: give the address or "
                "network that you log in from."
            )
        found.append(str(network))
    return found


def _public_key(public: Public, cloud: Provider, around: Around) -> str:
    """Return the path of the SSH public key to upload, and record an error if the cloud cannot use that key."""
    home = around.environment.get("HOME", "")
    defaults = (f"{home}/.ssh/id_{kind}.pub" for kind in (*cloud.key_types, "ed25519", "ecdsa", "rsa"))
    key = public.get("ssh_public_key") or next(filter(around.is_file, defaults), "")
    key = os.path.abspath(os.path.expanduser(key)) if key else ""
    if not key:
        problem = "There is no SSH key in ~/.ssh"
    elif flaw := _key_flaw(key, cloud) if around.is_file(key) else "is not a file on the controller":
        problem = f"warren_load_ssh_public_key is {key!r}, which {flaw}"
    else:
        return key
    public.errors.append(
        f"{problem}: give your SSH public key, such as -e warren_load_ssh_public_key=~/.ssh/id_ed25519.pub "
        "(ssh-keygen -t ed25519 makes one)."
    )
    return key


def _key_flaw(path: str, cloud: Provider) -> str:
    """Return why the content of a key file must not be uploaded, or an empty string."""
    try:
        with open(path, encoding="ascii", errors="replace") as stream:
            text = stream.read(KEY_BYTES)
    except PermissionError:
        return "cannot be read"
    except FileNotFoundError:  # the caller checks that the file exists
        return ""
    if re.search(r"PRIVATE KEY-|^PuTTY-User-Key-File", text):
        return "is a private key"
    if not (match := re.search(r"^\s*((?:ssh|ecdsa|sk)-\S+)\s+AAAA|BEGIN SSH2 PUBLIC KEY", text, re.MULTILINE)):
        return "is not an SSH public key"
    if match[1] and cloud.key_types and match[1].removeprefix("ssh-") not in cloud.key_types:
        return f"has the type {clean(match[1])}, but {cloud.title} accepts only {' and '.join(cloud.key_types)} keys"
    return ""


# ----------------------------------------------------------------------------------------- hosts that are there


def rows(provider: str, machines: t.Iterable[t.Mapping[str, object]]) -> list[dict[str, str]]:
    """Machines as the cloud's info module gives them, each as one row of strings, in the order of name and id."""
    found = [CLOUDS[provider].row(machine) for machine in machines]
    return sorted(
        found, key=lambda row: (row["run"], ROLES.index(row["role"]) if row["role"] in ROLES else 9, row["id"])
    )


def expired(row: Row, now: dt.datetime) -> bool:
    """Whether its time is over; a row without a readable expiry counts as over."""
    end = moment(row["expires"])
    return end is None or end <= now


# --------------------------------------------------------------------------------------------------- the plan


def plan(facts: Facts, there: t.Sequence[Row], now: dt.datetime) -> Plan:
    """What hosts_up would make beside what is there: `missing` by role, `names`, `foreign`, `errors` and `text`.

    ``facts``: what derive() gave, with `prices`, `ssh_from`, `image`, `network` and `capacity` from the role.
    """
    mine = [row for row in there if row["run"] == facts["name"]]
    asleep = [row for row in mine if row["state"] in ASLEEP]
    have = {role: [row for row in mine if row["role"] == role] for role in ROLES}
    missing = {role: max(0, facts["counts"][role] - len(have[role])) for role in ROLES}
    names = {role: _free_names(role, facts["counts"][role], have[role]) for role in CREATION_ORDER}
    foreign = sorted({row["owner"] for row in mine} - {facts["owner"]})
    cloud = CLOUDS[facts["provider"]]
    limits = cloud.check_limits(facts, mine, missing)
    suits = suitability.check(cloud, facts, mine, missing) if any(missing.values()) else Findings()
    duplicate = other_regions.refusal(facts) if any(missing.values()) else []
    errors = [*duplicate, *limits.errors, *suits.errors]
    warnings = [*suits.warnings, *([] if duplicate else other_regions.notes(facts))]
    facts = {**facts, "image": limits.values.get("image") or facts["image"]}
    if cloud.terminates and (over := [row["id"] for row in asleep if (moment(row["expires"]) or now) < now]):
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
        "before_login": before_login,  # hosts to create before the login is tested: one manager, unless one exists
        "batches": [{"role": "manager", "count": 1}] * before_login
        + [
            {"role": role, "count": min(BATCH, after_login[role] - done)}
            for role in CREATION_ORDER
            for done in range(0, after_login[role], BATCH)
        ],
        "names": names,
        "extra": {role: max(0, len(have[role]) - facts["counts"][role]) for role in ROLES},
        "asleep": [row["id"] for row in asleep],
        "foreign": foreign,
        "text": "\n".join(_plan_lines(facts, have, missing, names, [*limits.lines, *suits.lines], now)),
    }


def _free_names(role: str, count: int, have: t.Sequence[Row]) -> list[str]:
    """manager-1, manager-2 ... as far as they are not taken, to make up the number."""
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
        listed = f"  {_span(names[role])}" if missing[role] and cloud.names_hosts else ""
        yield f"  {role + 's':<11} {make}{there}{kind}{listed}"
    yield f"  {'image':<11} {clean(facts['image'])}"
    yield from (f"  {name:<11} {clean(text)}" for name, text in checked)
    yield f"  {'SSH from':<11} {', '.join(facts['ssh_from'])}, and from nowhere else"
    yield f"  {'cost':<11} {cost(facts, missing)}"
    end = moment(facts["expires"])
    if end is not None:
        hours = round((end - now).total_seconds() / 3600, 1)
        yield f"  {'until':<11} {end:%Y-%m-%d %H:%M} UTC, in {hours:g} h: {cloud.at_expiry}"


def _span(names: t.Sequence[str]) -> str:
    return ", ".join(names) if len(names) <= 4 else f"{names[0]} … {names[-1]}"


def cost(facts: Facts, missing: t.Mapping[str, int]) -> str:
    """What the missing hosts cost, in words."""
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
    hour += sum(missing.values()) * cloud.surcharge(facts)
    currency, note = cloud.currency, cloud.cost_note(facts)
    return f"about {hour:.2f} {currency} an hour, {hour * facts['hours']:.2f} {currency} until then ({note})"


def table(there: t.Sequence[Row], now: dt.datetime, where: str) -> str:
    """The hosts of all names as a table, forgotten ones marked and counted."""
    if not there:
        return f"No warren.load hosts exist ({where})."
    over = [row for row in there if expired(row, now)]
    head = ("name", "role", "host", "type", "state", "address", "place", "owner", "expires")
    lines = [head, *(_cells(row, now) for row in there)]
    widths = [max(len(line[column]) for line in lines) for column in range(len(head))]
    text = ["  ".join(f"{cell:<{width}}" for cell, width in zip(line, widths, strict=True)).rstrip() for line in lines]
    counted = f"{len(there)} host{'s' if len(there) != 1 else ''} ({where})"
    if over:
        runs = sorted({row["run"] for row in over})
        counted += (
            f", {len(over)} of them expired: playbook hosts-down -e warren_load_cluster={runs[0]} removes the hosts "
            f"of {runs[0]}" + (f", and so on for {', '.join(runs[1:])}" if runs[1:] else "")
        )
    if regions := sorted({row["region"] for row in there if row.get("region")}):
        counted += f". hosts-down removes the hosts in {', '.join(regions)} only if aws_ec2.yml names their region"
    return "\n".join([*text, f"{counted}."])


def _cells(row: Row, now: dt.datetime) -> tuple[str, ...]:
    expires = moment(row["expires"])
    if expires is None:
        end = "EXPIRED (no readable date)"
    else:
        end = f"{expires:%Y-%m-%d %H:%M} UTC"
        if expires <= now:
            end = f"EXPIRED {end}"
    cells = (row[key] for key in ("run", "role", "name", "type", "state", "address", "place", "owner"))
    return (*(clean(cell) or "-" for cell in cells), end)
