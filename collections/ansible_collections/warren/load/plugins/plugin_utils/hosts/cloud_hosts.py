# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Derive the number, location, owner and expiry of cloud hosts from the settings and the inventory file.

Makes no API calls.
"""

from __future__ import annotations

import contextlib
import datetime as dt
import importlib.util
import ipaddress
import json
import os
import re
import typing as t
from dataclasses import dataclass

from ansible.module_utils.compat.version import LooseVersion

from ..ansible_glue import shell
from ..display.columns import clean
from . import host_facts, suitability
from .aws import Aws
from .hetzner import Hetzner
from .provider import EXPIRY_FORMAT, ROLES, TAG, Facts, Provider

if t.TYPE_CHECKING:
    from ..settings.values import Public

NAME = re.compile(r"[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?")
NETWORK = "10.77.0.0/16"
MAX_KEY_BYTES = 16384  # maximum bytes to read from an SSH key file; real key files are smaller
MAX_PRICE = 10_000
CLOUDS: dict[str, Provider] = {"aws": Aws(), "hetzner": Hetzner()}


def is_importable(name: str) -> bool:
    """Return whether Python can import the module ``name``. Returns False also if a parent package is missing."""
    try:
        return importlib.util.find_spec(name) is not None
    except ImportError, ValueError:
        return False


def collection_version(name: str) -> str:
    """Return the version of an installed collection, or "" if it has no manifest, as in a git checkout."""
    try:
        folder = importlib.import_module(f"ansible_collections.{name}").__path__[0]
        with open(os.path.join(folder, "MANIFEST.json"), encoding="utf-8") as stream:
            return str(json.load(stream)["collection_info"]["version"])
    except ImportError, OSError, ValueError, LookupError:
        return ""


@dataclass(frozen=True)
class ExternalInputs:
    """The inputs other than the settings: the inventory sources, the environment, the time and access to files."""

    sources: t.Sequence[str]
    environment: t.Mapping[str, str]
    owner: str
    now: dt.datetime
    read: t.Callable[[str], t.Mapping[str, object]]
    is_file: t.Callable[[str], bool] = os.path.isfile
    installed: t.Callable[[str], bool] = is_importable
    version: t.Callable[[str], str] = collection_version
    services_file: t.Callable[[str], str] = lambda path: ""


def derive(public: Public, inputs: ExternalInputs) -> Facts:
    """Compute the variables for the cloud providers' Ansible roles from the user's settings.

    In the result, `errors` has one message per invalid setting. `access_errors` has only the errors that would also
    prevent listing or removing hosts.
    """
    hosts = host_facts.derive(public, inputs.sources)
    cloud = CLOUDS.get(hosts["provider"], CLOUDS["aws"])
    errors = public.errors
    name, place = _from_inventory(public, cloud, inputs)
    all_regions = public.get("all_regions")
    prerequisite_errors = list(_missing_prerequisites(cloud, inputs))
    access_errors = [*prerequisite_errors, *dict.fromkeys(errors)]
    types = _given_types(public)
    counts = {"manager": len(hosts["managers"]), "worker": len(hosts["workers"])}
    counts["generator"] = public.get("generator_hosts")
    intended_use = suitability.intended_use(public, inputs.services_file)
    hours = public.get("expires_after")
    owner = to_tag_value(public.get("owner", inputs.owner))
    spot = public.get("spot")
    if spot and not cloud.has_spot:
        errors.append(f"warren_load_spot is set, but {cloud.title} has no spot instances: remove the setting.")
    key_path = _public_key(public, cloud, inputs)
    expires = inputs.now + dt.timedelta(hours=hours)
    return {
        "provider": hosts["provider"],
        "confirm": hosts["confirm"],
        "title": cloud.title,
        "name": name,
        "place": place,
        "zone": public.get("zone"),
        "owner": owner,
        "counts": counts,
        "types": {**cloud.types, **types},
        "_untyped_roles": [role for role in ROLES if role not in types],
        "image": public.get("machine_image") or cloud.image,
        "disk_gb": public.get("machine_disk"),
        "manager_disk_type": public.get("manager_disk_type"),
        "spot": spot,
        "everywhere": all_regions,
        "ssh_from": _ssh_networks(public),
        "ssh_public_key": key_path,
        "hours": int(hours) if hours == int(hours) else hours,
        "expires": expires.strftime(EXPIRY_FORMAT),
        "tags": {f"{TAG}-run": name, f"{TAG}-owner": owner, f"{TAG}-expires": expires.strftime(EXPIRY_FORMAT)},
        "resource": f"{TAG}-{name}",
        "prices": {**cloud.prices, **_prices(public)},
        "use": intended_use,
        "network": NETWORK,
        "capacity": {},
        "elsewhere": [],  # the hosts that were found in other AWS regions
        "unsearched": {},  # the error code of each AWS region that could not be searched
        "access_errors": access_errors,
        "errors": [*prerequisite_errors, *dict.fromkeys(errors)],
    }


def to_tag_value(text: str) -> str:
    """Convert ``text`` to a tag value that every cloud accepts."""
    return re.sub(r"[^A-Za-z0-9_.-]+", "-", text).strip("-_.")[:60] or "unknown"


def _missing_prerequisites(cloud: Provider, inputs: ExternalInputs) -> t.Iterator[str]:
    """Yield an error for each collection, library or credential that the cloud's modules need and that is missing."""
    missing_packages = [package for module, package in cloud.needs.items() if not inputs.installed(module)]
    install_command = shell.ansible(
        "galaxy", "collection", "install", "--upgrade", f"{cloud.collection}:>={cloud.minimum_version}"
    )
    if not inputs.installed(f"ansible_collections.{cloud.collection}"):
        yield f"The collection {cloud.collection} is not installed. Run: {install_command}"
    elif (version := inputs.version(cloud.collection)) and LooseVersion(version) < LooseVersion(cloud.minimum_version):
        yield f"The collection {cloud.collection} {version} is too old. Run: {install_command}"
    if missing_packages:
        yield f"Ansible's Python lacks {' and '.join(missing_packages)}. Run: {shell.pip_install(*missing_packages)}"
    if cloud.secrets and not any(inputs.environment.get(name) for name in cloud.secrets):
        yield (
            f"There are no credentials for {cloud.title}: set {' or '.join(cloud.secrets)} in the environment to an "
            "API token with read and write access."
        )


def _from_inventory(public: Public, cloud: Provider, inputs: ExternalInputs) -> tuple[str, str]:
    """Return the cluster's name and its region or location, from the cloud's inventory file."""
    path = next((file for source in inputs.sources for file in _inventory_files(source, cloud.file, inputs)), "")
    if not path:
        public.errors.append(
            f"The inventory has no file that ends in {cloud.file}. Such a file is needed to set the location and name "
            f"of the hosts: use -i inventories/{public.get('provider')}, or a copy of it."
        )
        return "", ""
    content = inputs.read(path)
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


def _inventory_files(source: str, ending: str, inputs: ExternalInputs) -> t.Iterator[str]:
    if source.endswith(ending):
        yield source
    elif inputs.is_file(os.path.join(source, ending)):
        yield os.path.join(source, ending)


def _given_types(public: Public) -> dict[str, str]:
    setting = public.given("machine_types")
    if setting is None:
        return {}
    if isinstance(setting, str) and setting.strip():
        return dict.fromkeys(ROLES, setting.strip())
    if isinstance(setting, t.Mapping) and set(setting) <= {f"{role}s" for role in ROLES}:
        return {role: str(setting[f"{role}s"]) for role in ROLES if setting.get(f"{role}s")}
    public.errors.append(
        f"warren_load_machine_types is {setting!r}: give one type for all, or types for managers, workers and "
        "generators."
    )
    return {}


def _prices(public: Public) -> dict[str, float]:
    setting = public.given("machine_prices") or {}
    if isinstance(setting, t.Mapping):
        with contextlib.suppress(TypeError, ValueError, OverflowError):
            prices = {str(machine_type): float(price) for machine_type, price in setting.items()}
            if all(0 <= price <= MAX_PRICE for price in prices.values()):
                return prices
    remedy = f"give the hourly price of each type, at most {MAX_PRICE}, such as {{c6i.large: 0.1}}"
    public.record_invalid("machine_prices", setting, remedy)
    return {}


def _ssh_networks(public: Public) -> list[str]:
    networks = []
    for entry in public.get("ssh_from"):
        try:
            network = ipaddress.ip_network(entry, strict=False)
        except ValueError:
            public.errors.append(
                f"warren_load_ssh_from is {entry!r}: give the address or network that you log in from, such as "
                "203.0.113.7 or 203.0.113.0/24."
            )
            continue
        if network.prefixlen == 0:
            public.errors.append(
                f"warren_load_ssh_from is {entry}, which would open SSH to the whole internet: give the address or "
                "network that you log in from."
            )
        networks.append(str(network))
    return networks


def _public_key(public: Public, cloud: Provider, inputs: ExternalInputs) -> str:
    """Return the path of the SSH public key to upload, and record an error if the cloud cannot use that key."""
    home = inputs.environment.get("HOME", "")
    defaults = (f"{home}/.ssh/id_{key_type}.pub" for key_type in (*cloud.key_types, "ed25519", "ecdsa", "rsa"))
    key_path = public.get("ssh_public_key") or next(filter(inputs.is_file, defaults), "")
    key_path = os.path.abspath(os.path.expanduser(key_path)) if key_path else ""
    if not key_path:
        problem = "There is no SSH key in ~/.ssh"
    elif flaw := _key_problem(key_path, cloud) if inputs.is_file(key_path) else "is not a file on the controller":
        problem = f"warren_load_ssh_public_key is {key_path!r}, which {flaw}"
    else:
        return key_path
    public.errors.append(
        f"{problem}: give your SSH public key, such as -e warren_load_ssh_public_key=~/.ssh/id_ed25519.pub "
        "(ssh-keygen -t ed25519 makes one)."
    )
    return key_path


def _key_problem(path: str, cloud: Provider) -> str:
    """Return why the content of a key file must not be uploaded, or an empty string."""
    try:
        with open(path, encoding="ascii", errors="replace") as stream:
            text = stream.read(MAX_KEY_BYTES)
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
