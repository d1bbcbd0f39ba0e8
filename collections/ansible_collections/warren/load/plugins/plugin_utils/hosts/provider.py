# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The interface of a cloud provider, and the tags that all of them share."""

from __future__ import annotations

import abc
import datetime as dt
import typing as t
from dataclasses import dataclass, field

ROLES = ("manager", "worker", "generator")
TAG = "warren-load"
ASLEEP = ("stopping", "stopped", "off")
EXPIRY_FORMAT = "%Y%m%dT%H%M%SZ"  # the expiry tag's time format, without colons because Hetzner labels forbid them

Row = t.Mapping[str, str]  # one host, as Provider.row() returns it


class IntendedUse(t.TypedDict):
    """The planned cluster and load, against which the hosts are checked before they are created."""

    binary: str
    one_manager: bool
    fixed: list[str]
    dialect: str
    managers: int
    real_workers: bool
    containers: int  # the replicas of replicated services
    per_node: int  # the containers that global services add to every worker
    container_memory: float
    seconds: float


class Choices(t.TypedDict, total=False):
    """The values, such as zone and image, that are selected during validation and then used to create the hosts."""

    user_data: str
    image: str
    images: t.Mapping[str, object]  # by host role: manager, worker or generator
    zone: str
    subnet: str
    volumes: t.Mapping[str, t.Mapping[str, object]]  # by host role
    _types: dict[str, str]  # the machine type of each role


class HostsPlan(Choices):
    """The hosts that hosts-up would create. Dictionaries are keyed by role."""

    errors: list[str]
    warnings: list[str]
    missing: dict[str, int]
    total: int
    before_login: int
    batches: list[dict[str, object]]
    names: dict[str, list[str]]
    extra: dict[str, int]
    asleep: list[str]
    foreign: list[str]
    text: str


class RemovalReport(t.TypedDict):
    """The outcome of hosts-down."""

    complete: bool
    text: str


class Facts(t.TypedDict):
    """The result of the `_cloud_hosts` lookup. The optional keys are present only with certain lookup options."""

    provider: str
    title: str
    name: str
    place: str
    zone: str
    owner: str
    image: str
    confirm: bool
    spot: bool
    everywhere: bool
    counts: dict[str, int]
    types: dict[str, str]
    disk_gb: int
    manager_disk_type: str
    ssh_from: list[str]
    ssh_public_key: str
    hours: float
    expires: str
    tags: dict[str, str]
    resource: str
    prices: dict[str, float]
    use: IntendedUse
    network: str
    capacity: t.Mapping[str, object]
    elsewhere: t.Sequence[Row]
    unsearched: dict[str, str]
    access_errors: list[str]
    errors: list[str]
    sentence: t.NotRequired[str]
    there: t.NotRequired[t.Sequence[Row]]
    plan: t.NotRequired[HostsPlan]
    table: t.NotRequired[str]
    _untyped_roles: list[str]  # the roles for which the user gave no machine type
    _other_regions: t.NotRequired[list[str]]
    _removal: t.NotRequired[RemovalReport]


class MachineType(t.NamedTuple):
    """A machine type's memory in MB, and its architecture as Go names it."""

    memory: float
    architecture: str


@dataclass
class Findings:
    """The outcome of validating a plan for creating hosts.

    ``lines`` has (label, text) pairs to display. ``values`` has the choices made, such as the zone and the image.
    """

    errors: list[str] = field(default_factory=list)
    lines: list[tuple[str, str]] = field(default_factory=list)
    values: Choices = field(default_factory=Choices)
    warnings: list[str] = field(default_factory=list)


class Provider(abc.ABC):
    """Base class for the behaviour that differs between cloud providers.

    In its methods, ``limits`` holds the machine types and quotas that the provider's Ansible role read from the
    account.
    """

    title: str
    file: str  # suffix of the inventory file
    place: str  # the name of the inventory file's option that sets the region
    collection: str
    minimum_version: str
    needs: t.Mapping[str, str]  # Python packages: import name to PyPI name
    secrets: tuple[str, ...] = ()  # the environment variables for credentials; at least one must be set
    types: t.Mapping[str, str]
    image = "debian-13"
    currency: str
    prices: t.ClassVar[t.Mapping[str, float]] = {}  # hourly price by machine type; empty if the API provides prices
    has_spot = False
    key_types: tuple[str, ...] = ()  # the SSH key types that the cloud accepts, as ssh-keygen names them; empty for all
    names_hosts = False  # whether hosts are identified by names such as worker-1, rather than by ids
    terminates = False  # whether expired hosts terminate themselves
    at_expiry: str

    @abc.abstractmethod
    def run_name(self, inventory: t.Mapping[str, object]) -> str:
        """Return the cluster name by which the inventory file selects its hosts."""

    @abc.abstractmethod
    def row(self, machine: t.Mapping[str, object]) -> dict[str, str]:
        """Convert one machine, as the provider's Ansible info module returns it, to a dictionary of strings."""

    @abc.abstractmethod
    def machine_types(self, limits: t.Mapping[str, object]) -> dict[str, MachineType]:
        """Return the machine types in ``limits``, by name."""

    @abc.abstractmethod
    def check_limits(self, facts: Facts, mine: t.Sequence[Row], missing: t.Mapping[str, int]) -> Findings:
        """Check that creating the missing hosts would not exceed the account's quotas in ``facts["capacity"]``."""

    @abc.abstractmethod
    def cost_note(self, facts: Facts) -> str:
        """Return a note on what the cost estimate includes."""

    def surcharge(self, facts: Facts) -> float:
        """Return a host's hourly cost on top of the price of its machine type."""
        return 0.0

    def manager_surcharge(self, facts: Facts) -> float:
        """Return a manager's hourly cost on top of surcharge()."""
        return 0.0

    @abc.abstractmethod
    def shortage_remedy(self, facts: Facts) -> str:
        """Return the advice to give if the provider has run out of machines."""


def fields_from_tags(tags: t.Mapping[str, object]) -> dict[str, str]:
    """Extract a host's cluster name (``run``), role, owner and expiry time from its cloud tags."""
    return {key: str(tags.get(f"{TAG}-{key}", "")) for key in ("run", "role", "owner", "expires")}


def nested_mapping(data: t.Mapping[str, object], key: str) -> t.Mapping[str, object]:
    """Return ``data[key]`` if it is a mapping, or else an empty one."""
    value = data.get(key)
    return value if isinstance(value, t.Mapping) else {}


def parse_expiry(stamp: str) -> dt.datetime | None:
    """Parse the timestamp of an expiry tag. Return None if it is invalid."""
    try:
        return dt.datetime.strptime(stamp, EXPIRY_FORMAT).replace(tzinfo=dt.UTC)
    except ValueError:
        return None
