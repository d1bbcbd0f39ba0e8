# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the public variables, the inventory and the sandbox's pid files say about the cluster, in one dictionary.

Pure: the lookup `warren.load.cluster` hands everything in. PRIVATE to the collection.
"""

from __future__ import annotations

import difflib
import ipaddress
import json
import math
import os
import re
import typing as t
from dataclasses import dataclass, field, replace

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.warren.load.plugins.module_utils.api.images import unfit
from ansible_collections.warren.load.plugins.module_utils.api.timers import window
from ansible_collections.warren.load.plugins.module_utils.engine.arrivals import KINDS as ARRIVALS
from ansible_collections.warren.load.plugins.module_utils.engine.arrivals import lasting, mean_share
from ansible_collections.warren.load.plugins.module_utils.faults.fault_kinds import KINDS
from ansible_collections.warren.load.plugins.module_utils.node import ports, state_folder
from ansible_collections.warren.load.plugins.module_utils.phases.methods import DEFAULT, parse_mix
from ansible_collections.warren.load.plugins.module_utils.phases.workload import Kind, Workload
from ansible_collections.warren.load.plugins.module_utils.units import duration_seconds
from ansible_collections.warren.load.plugins.module_utils.untrusted import address
from ansible_collections.warren.load.plugins.plugin_utils.deploy.program_sources import PLACE, is_url
from ansible_collections.warren.load.plugins.plugin_utils.results.places import caller_folder
from ansible_collections.warren.load.plugins.plugin_utils.scenario.estimates import replaced

from . import former_state, services_file
from .fault_plans import candidates, fault_plan, unfair

# The guide's clusters. `dialect` is that of the sandbox: containers where the guide has one manager, since Warren
# cannot join more there.
SCALES: dict[str, dict[str, t.Any]] = {
    "small": {"services": 50, "replicas": 3, "managers": 1, "workers": 2, "dialect": "containers"},
    "medium": {"services": 200, "replicas": 3, "managers": 3, "workers": 5, "dialect": "tasks"},
    "large": {"services": 1000, "replicas": 3, "managers": 3, "workers": 10, "dialect": "tasks"},
    "massive": {"services": 1000, "replicas": 10, "managers": 3, "workers": 100, "dialect": "tasks"},
    "custom": {"services": 50, "replicas": 3, "managers": 3, "workers": 10, "dialect": "tasks"},
}
FEW_CALLS, MANY_CALLS = 1000, 3000  # that latency is measured with; many make p99 sharp
BEFOREHAND = 2.0  # seconds at most, both of calls that warm up and of those that calibrate
CREATES_AT_ONCE = 16  # in a fault run, at least
CONTAINER = 8  # MB: 5 of a small program, as the guide says of nginx, and 3 of its shim
CHOICES = {
    "warren_load_dialect": ("auto", "tasks", "containers"),
    "warren_load_tls": ("auto", "plaintext", "tls"),
    "warren_load_costs": ("ideal", "measured"),
    "warren_load_heartbeats": ("full", "changes"),
    "warren_load_fail_at": ("acceptable", "missed", "critical"),
    "warren_load_worker_kind": ("real", "hollow"),
    "warren_load_orphans": ("keep", "remove"),
    "warren_load_image_pull": ("by-warren", "before"),
    "warren_load_left_containers": ("remove", "keep"),
    "warren_load_fault": tuple(KINDS),
    "warren_load_fault_target": ("leader", "follower", "worker"),
}
NUMBERS: dict[str, tuple[float, float]] = {  # smallest allowed, default
    "warren_load_create_rate": (0, 0),
    "warren_load_create_deadline": (1, 0),
    "warren_load_await_deadline": (1, 0),
    "warren_load_cleanup_deadline": (1, 0),
    "warren_load_clock_factor": (0.001, 1),
    "warren_load_container_memory": (0, CONTAINER),
    "warren_load_profile_seconds": (1, 30),
    "warren_load_profile_interval": (0, 30),
    "warren_load_fault_after": (0, 0),
    "warren_load_fault_seconds": (0.1, 20),
    "warren_load_fault_offset": (-1e6, 0),
    "warren_load_probe_rate": (10, 20),
    "warren_load_netns_latency": (0, 0),
}
# What the command line may say without the prefix, and what it is short for.
SHORT_NAMES = {
    "scale": "warren_load_scale",
    "services": "warren_load_services",
    "replicas": "warren_load_replicas",
    "services_file": "warren_load_services_file",
    "scenario_file": "warren_load_scenario_file",
    "keep": "warren_load_keep",
    "resume": "warren_load_resume",
    "confirm": "warren_load_confirm",
    "orphans": "warren_load_orphans",
    "wipe": "warren_load_wipe",
    "profile": "warren_load_profile",
    "hold": "warren_load_hold",
    "churn": "warren_load_churn",
    "settle": "warren_load_settle",
    "rounds": "warren_load_rounds",
    "managers": "warren_load_manager_hosts",
    "workers": "warren_load_worker_hosts",
    "generators": "warren_load_generator_hosts",
}
OF_STATE_DIR = re.compile(r"host|libraries|packed|programs|known_hosts|lima-.*")  # what lies there besides clusters
OWNER_MARKS = {"lima": "lima_owner", "aws": "warren_load_host_id", "hetzner": "warren_load_host_id"}
NAMESPACES = "warren.load.netns"  # the connection
SIMULATED = (
    "Simulated managers have no profiles: profiles are of Warren's own program, so give its path in warren_load_binary."
)
SIMULATOR = "simulator"  # in place of a program's path
PORT_BASE = 17000
PORTS = 10  # of each node of the sandbox
MOST = 1e9  # no number reaches it
DEFAULT_API = "127.0.0.1:8080"  # where Warren's API listens, and a worker looks for it, unless told
ADDRESS = re.compile(r"(\[[^\s/\[\]]+\]|[^\s:/\[\]]+):[0-9]+")
ADDRESS_FORM = "host:port, with a port from 1 to 65535"
OF_MANAGERS = ("api_address", "raft_address", "http_address")
NEAR = re.compile(r"(127\.|localhost:|\[::1\])")  # the machine that asks
SHOWN = 100  # characters of a value
NAMED = 5  # hosts that a sentence names; it counts the others
WORDS = re.compile(r"[^A-Za-z0-9.-]+")


class Public:
    """The public variables; wrong values become sentences in `errors` and count as not given.

    `known` are the names that there are (none: any will do), `said` those that the command line gives.
    """

    def __init__(
        self, values: t.Mapping[str, t.Any], known: t.Collection[str] = (), said: t.Collection[str] = ()
    ) -> None:
        self._values = values
        self._said = said
        self.errors: list[str] = list(_misspelt(values, known, said)) if known else []

    def given(self, name: str) -> t.Any:
        """The variable, or its short name where the command line gives that; None where the value is missing or empty.

        Group variables of somebody else may be called services or profile, so there short names do not count.
        """
        value = self._values.get(name)
        for short in (each for each, long in SHORT_NAMES.items() if long == name and each in self._said):
            if name not in self._said or value in (None, ""):
                value = self._values.get(short) if self._values.get(short) not in (None, "") else value
        return None if value in (None, "", "None") else value

    def refuse(self, name: str, value: t.Any, remedy: str) -> None:
        """Add the sentence that says what a variable is, and what it must be."""
        self.errors.append(f"{name} is {_shown(value)!r}: {remedy}.")

    def text(self, name: str, default: str = "") -> str:
        value = self.given(name)
        return default if value is None else _text(value)

    def flag(self, name: str, default: bool = False) -> bool:
        value = self.given(name)
        try:
            return default if value is None else bool(boolean(_text(value)))
        except TypeError:
            self.refuse(name, value, "say true or false")
            return default

    def choice(self, name: str, choices: t.Iterable[str], default: str) -> str:
        value = self.text(name, default)
        if value in choices:
            return value
        self.refuse(name, value, f"choose one of {', '.join(choices)}")
        return default

    def whole(self, name: str, default: int, smallest: int = 1, largest: float = MOST) -> int:
        return int(self._number(name, default, (smallest, largest), whole=True))

    def number(self, name: str) -> float:
        smallest, default = NUMBERS[name]
        return self.positive(name, default, smallest)

    def positive(self, name: str, default: float, smallest: float = 0.001) -> float:
        return self._number(name, default, (smallest, MOST), whole=False)

    def percent(self, name: str, default: float = 0) -> float:
        return self._number(name, default, (0, 100), whole=False)

    def duration(self, name: str, default: float, smallest: float = 1) -> float:
        """Seconds, from a number of them or from such as 90s, 15m, 1h30m, 2d and 1:30."""
        value = self.given(name)
        seconds = default if value is None else duration_seconds(_text(value))
        if value is None or smallest <= seconds < MOST:
            return seconds
        least = "0" if smallest == 0 else "1 second"
        self.refuse(name, value, f"give a time from {least} to 30 years, such as 90, 15m or 1h30m")
        return default

    def words(self, name: str) -> list[str]:
        value = self.given(name) or []
        return [_text(word) for word in (value if isinstance(value, list) else _text(value).split(","))]

    def _number(self, name: str, default: float, bounds: tuple[float, float], whole: bool) -> float:
        value, (smallest, largest) = self.given(name), bounds
        if value is None:
            return default
        try:
            number = float(_text(value))
        except ValueError:
            number = math.nan
        if smallest <= number <= largest and number < MOST and (number.is_integer() or not whole):
            return number
        allowed = f"{smallest:g} to {largest:g}" if largest < MOST else f"{smallest:g} or more"
        if number >= MOST and largest == MOST:
            allowed = f"less than {MOST:.0f}"
        self.refuse(name, value, f"it must be {'a whole number' if whole else 'a number'}, {allowed}")
        return default


def _text(value: t.Any) -> str:
    """What was typed. Python writes no number of more than 4300 digits in decimals."""
    try:
        return str(value)
    except ValueError:
        return hex(value)


def _shown(value: t.Any) -> str:
    text = _text(value)
    return text if len(text) <= SHOWN else f"{text[:SHOWN]}…"


def _misspelt(values: t.Iterable[str], known: t.Collection[str], said: t.Iterable[str]) -> t.Iterator[str]:
    """A sentence for each variable with our prefix that there is not, and for what is nearly a short name."""
    for name in sorted(values):
        if name.startswith("warren_load_") and name not in known:
            # The prefix alone would make any two alike.
            ends = [one.removeprefix("warren_load_") for one in known]
            near = difflib.get_close_matches(name.removeprefix("warren_load_"), ends, 1, 0.7)
            there = "`ansible-doc -t role warren.load.cluster` lists all of them."
            hint = f"did you mean warren_load_{near[0]}?" if near else there
            yield f"There is no variable {name}: {hint}"
    for name in sorted(said):
        near = difflib.get_close_matches(name, SHORT_NAMES, 1, 0.8)
        if near and name != near[0]:
            yield f"There is no variable {name}: did you mean {near[0]}?"


@dataclass(frozen=True)
class Surroundings:
    """What besides the public variables decides: the inventory, the host asked for, the controller's environment.

    ``root``: the controller's user is. ``unsafe`` is a sentence where a folder of the controller may not be used.
    """

    host: str
    local: bool
    groups: t.Mapping[str, list[str]]
    host_vars: t.Mapping[str, t.Mapping[str, t.Any]]
    environment: t.Mapping[str, str]
    playbook_python: str
    requirements: list[str] = field(default_factory=list)
    results_home: str = ""
    root: bool = False
    folder: str = "/"  # where the playbook was started
    running: t.Callable[[str], list[dict[str, t.Any]]] = lambda directory: []
    lost: t.Callable[[str], list[str]] = lambda directory: []
    unsafe: t.Callable[[str], str] = lambda directory: ""
    stays: t.Callable[[str, str], bool] = lambda former, current: False
    is_file: t.Callable[[str], bool] = os.path.isfile
    is_folder: t.Callable[[str], bool] = os.path.isdir
    services_file: t.Callable[[str], str] = lambda path: ""  # the text of one


def derive(public: Public, around: Surroundings) -> dict[str, t.Any]:
    """Everything the roles and playbooks ask of the cluster; `errors` holds a sentence for each wrong setting."""
    scale = SCALES[public.choice("warren_load_scale", SCALES, "small")]
    endpoint = public.text("warren_load_endpoint")
    if endpoint and not _is_address(endpoint):
        public.refuse("warren_load_endpoint", endpoint, f"give the API address of one manager, {ADDRESS_FORM}")
    sandbox = public.flag("warren_load_sandbox") and not endpoint
    binary = public.text("warren_load_binary")
    ours = sandbox or (bool(binary) and not endpoint)
    simulated = ours and binary in ("", SIMULATOR)
    binary = "" if binary == SIMULATOR else binary
    inventory = [] if endpoint else list(around.groups.get("managers", []))
    generator = (list(around.groups.get("generators", [])) or ["localhost"])[0]

    state_dir = _state_dir(public, around)
    first = inventory[0] if inventory else ""
    network = public.text("warren_load_netns_name") if public.text("warren_load_provider") == "netns" else ""
    name = public.text("warren_load_cluster") or ("sandbox" if sandbox else WORDS.sub("_", endpoint or first) or "none")
    if network and not (public.text("warren_load_cluster") or endpoint or sandbox):
        name = f"netns-{network}"  # every network has a manager-1
    wrong_names = list(_wrong_names(name, network, around))
    if wrong_names:  # and nothing is looked for there
        public.errors.extend(wrong_names)
        name = "none"
    directory = _own_cluster_dir(public, around, name)
    refused = around.unsafe(directory) if around.local else ""
    if refused:
        public.errors.append(refused)
    controller_dir = _own_cluster_dir(public, replace(around, local=True), name)
    # Namespaces of this machine see the controller's files.
    sees_files = around.local or around.host_vars.get(around.host, {}).get("ansible_connection") == NAMESPACES
    running: list[dict[str, t.Any]] = []
    try:
        running = around.running(directory) if sandbox and not refused else []
    except state_folder.StateFolderError as error:
        public.errors.append(str(error))
    found: dict[str, t.Any] = next((node["labels"] for node in running if node["labels"].get("role") == "manager"), {})
    fleet: dict[str, t.Any] = next((node["labels"] for node in running if "workers" in node["labels"]), {})
    found = found | {name: fleet[name] for name in ("workers", "workers_apart") if name in fleet}
    # The role that a fault hits, if any. The sandbox then needs a successor, and workers that can fail alone.
    victim = public.text("warren_load_fault_target")
    if victim:
        victim = public.choice("warren_load_fault_target", CHOICES["warren_load_fault_target"], "leader")
    if victim and sandbox:
        scale = {**scale, "managers": max(3, scale["managers"]), "dialect": "tasks"}

    # Nodes: as asked for, else as the sandbox runs, else as the scale says.
    count = len(inventory)
    if ours:
        by_default = int(found.get("managers", scale["managers"])) if sandbox else count
        count = public.whole("warren_load_managers", max(1, by_default))
        if inventory and count > len(inventory):
            public.errors.append(
                f"warren_load_managers is {count}, but the inventory has {len(inventory)} managers: ask for 1, 3 or 5."
            )
    hosts = inventory[:count]
    hollow = public.whole(
        "warren_load_workers", int(found.get("workers", scale["workers"])) if sandbox else 0, smallest=0
    )
    if not (hosts or endpoint) and public.text("warren_load_provider"):
        public.errors.append(
            "None of this inventory's managers is there: playbook hosts-up makes its hosts, and hosts-list lists them."
        )
    elif not (hosts or endpoint):
        public.errors.append(
            "There is no cluster to test: give the API address of a manager with -e warren_load_endpoint=host:port, "
            "or an inventory with hosts in the group managers."
        )

    workers = [] if endpoint or sandbox else list(around.groups.get("workers", []))
    archived = "127.0.0.1:5000/archived:latest"  # the registry of role containerd serves one image under any name
    own_images = _path(public, around, "warren_load_image_archive")
    image = public.text("warren_load_image", archived if own_images else "registry.k8s.io/pause:3.9")
    wrong = unfit(image) if workers else ""
    if wrong:
        public.errors.append(wrong)
    if ours and binary and not (is_url(binary) or PLACE in binary or around.is_file(os.path.expanduser(binary))):
        instead = "leave it out" if sandbox else f"say {SIMULATOR}"
        public.errors.append(
            f"warren_load_binary is {address(binary)!r}, which is no file here: give the path of a Warren program, or "
            f"{instead} to use the simulator."
        )
    kinds = {host: _kind(public, around, host, simulated) for host in workers if ours}
    if ours and not sandbox:
        public.errors.extend(_unfit_hosts(public, around, hosts, simulated))

    dialect = public.choice("warren_load_dialect", CHOICES["warren_load_dialect"], "auto")
    if dialect == "auto" and ours:
        features = around.host_vars.get(hosts[0], {}).get("binary_program") if hosts else None
        fallback = (features or {}).get("dialect", "auto") if binary else ("tasks" if count > 1 else scale["dialect"])
        dialect = found.get("dialect", fallback)
    if ours and dialect == "containers" and count > 1:
        public.errors.append(
            f"A cluster of {count} managers cannot be started in dialect containers: "
            "there `manager join` never succeeds and can cost "
            "the first manager its quorum. Ask for warren_load_managers=1, or for a Warren before v1.1 (dialect tasks)."
        )
    tls = public.choice("warren_load_tls", CHOICES["warren_load_tls"], "auto")
    if tls == "auto" and ours:
        tls = {"containers": "tls", "tasks": "plaintext"}.get(dialect, "auto")

    highest = 65536 - PORTS * max(5, len(hosts))
    port_base = public.whole("warren_load_port_base", int(found.get("port_base", PORT_BASE)), 1024, highest)
    managers: list[dict[str, t.Any]] = [
        _addresses(host, around.host_vars.get(host, {}), port_base + PORTS * index, sandbox, binary)
        for index, host in enumerate(hosts)
    ]
    public.errors.extend(_wrong_addresses(around, hosts))
    if endpoint:
        managers = [{"name": endpoint, "api_address": endpoint, "raft_address": None, "http_address": None}]
    hollow_hosts = [host for host, kind in kinds.items() if kind == "hollow"]
    apart = sandbox and (fleet.get("workers_apart") == "yes" if fleet else victim == "worker")
    if sandbox and victim == "worker" and not apart:
        public.errors.append(
            "One process is all workers of the sandbox that runs, so none of them can fail alone: take it down first "
            "(playbook cluster-down), or bring it up with warren_load_fault_target=worker."
        )
    fleet_names = (
        [f"worker-{number + 1}" for number in range(hollow)] if apart else ["hollow-workers"] if hollow else []
    )
    watched = Watched(name, generator, endpoint, sandbox, fleet_names, managers, workers, hollow_hosts)
    # These are the generator's. Modules on this machine run in the playbook's folder, not in the caller's.
    sender = around if _is_here(around, generator) else None
    ca_file = _path(public, sender, "warren_load_ca_file")
    if ours and not ca_file and tls != "plaintext" and hosts:
        own = f"{directory}/{hosts[0]}/home/.warren/certs/manager-{hosts[0]}/ca.crt"
        # Of the generator, whoever asks.
        generator_dir = _cluster_dir(public, around, name, generator)
        ca_file = own if sandbox else f"{generator_dir}/ca.crt"

    wheels = _path(public, around, "warren_load_wheels")
    if wheels and not around.is_folder(wheels):
        public.errors.append(
            f"warren_load_wheels is {wheels}, which is no folder here: give one with wheels, or leave it out."
        )
    if found:
        _compare(public, found)
    if (
        public.given("warren_load_scale") == "custom"
        and public.given("warren_load_services") is None
        and public.given("warren_load_replicas") is None
    ):
        public.errors.append(
            "warren_load_scale is custom, which has no size of its own: give warren_load_services, "
            "warren_load_replicas or both, such as -e services=500 -e replicas=5."
        )
    services = public.whole("warren_load_services", scale["services"])
    work = _work(public, around, image, public.whole("warren_load_replicas", scale["replicas"]), sandbox)
    shares = list(zip(work.kinds, work.shares(services), strict=True))
    containers = sum(count * kind.replicas for kind, count in shares)
    images = list(dict.fromkeys(kind.image for kind, count in shares if count))
    clock_factor = public.number("warren_load_clock_factor")
    if public.given("warren_load_clock_factor") is None and "clock_factor" in found:
        clock_factor = float(found["clock_factor"])
    latency = latency_plan(public, public.text("warren_load_scale", "small"), clock_factor if simulated else 1.0)
    create_rate = public.number("warren_load_create_rate")
    concurrency = public.whole("warren_load_create_concurrency", 1)
    fault: dict[str, t.Any] = {}
    if victim:
        wanted = len(hosts) if victim != "worker" else (len(workers) or hollow)
        fault = fault_plan(public, victim, wanted, services, create_rate, endpoint)
        # Paced, so that writes surround the fault; and one that nobody answers does not hold up the others.
        create_rate, concurrency = fault["create_rate"], max(concurrency, CREATES_AT_ONCE)
    for option, choices in CHOICES.items():
        if option not in ("warren_load_dialect", "warren_load_tls", "warren_load_fault_target"):
            public.choice(option, choices, choices[0])
    samplers = _samplers(public, around, watched)
    hold = public.duration("warren_load_hold", 3600)
    churn = public.percent("warren_load_churn")
    churn_interval = public.duration("warren_load_churn_interval", 60)
    if churn and churn_interval >= hold:
        public.errors.append(
            f"warren_load_churn would first replace services after {churn_interval:g} s (warren_load_churn_interval), "
            f"and the load is held for {hold:g} s (warren_load_hold), so that none would be: give a shorter "
            "warren_load_churn_interval, or hold the load for longer."
        )
    if fault:
        fleet_nodes = fleet_names if apart else []
        nodes = {watched.worker(host): host for host in workers} | {each: each for each in fleet_nodes}
        if victim != "worker":
            nodes = {host: host for host in hosts}
        fault["candidates"] = candidates(fault, samplers, nodes, managers, _shares_kernel(around))
        if not sandbox:  # where all is one host
            public.errors.extend(unfair(fault, generator))
    return {
        "name": name,
        "sandbox": sandbox,
        "ours": ours,
        "endpoint": endpoint,
        "binary": binary,
        "program": os.path.basename(address(binary)) or "warren",
        "simulated": simulated,
        "wipe": public.flag("warren_load_wipe"),
        # The cluster's directory on this machine, whoever asks.
        "controller_dir": controller_dir,
        "programs_dir": f"{_state_dir(public, replace(around, local=True))}/programs",
        "local": around.local,
        "logins": _logins(around, root_too=not public.text("warren_load_state_dir")),
        # Of a cluster that is not ours, nothing but memory is asked.
        "refusals": list(_refusals(around, _logins(around) if ours else [generator])),
        "state_dir": state_dir,
        "dir": directory,
        "node_dir": f"{directory}/{around.host}",
        "first_manager_dir": f"{_cluster_dir(public, around, name, first or around.host)}/{first or around.host}",
        "worker_dir": f"{directory}/{watched.worker(around.host)}",
        # The host where controllers meet even while Warren is down; none if we log in to no manager.
        "lock_host": "" if sandbox or endpoint else first,
        "lock_file": f"{directory}/locks/{name}.json",
        "scale": public.choice("warren_load_scale", SCALES, "small"),
        "services": services,
        # Of kinds that differ the mean, for what is estimated by it.
        "replicas": math.ceil(containers / services),
        "containers": containers,
        "image": ", ".join(images),
        "images": images,
        "image_archive": own_images,
        **_kinds(public, shares),
        "pull_before": public.choice("warren_load_image_pull", CHOICES["warren_load_image_pull"], "by-warren")
        == "before",
        "container_memory": public.number("warren_load_container_memory"),
        "running": running,
        "kept_nodes": [node["node"] for node in running if node["labels"].get("run", "") != "yes"],
        "lost_nodes": around.lost(directory) if sandbox and not found else [],
        "running_managers": [node["node"] for node in running if node["labels"].get("role") == "manager"],
        "manager_hosts": hosts,
        "worker_hosts": workers,
        "hollow_hosts": hollow_hosts,
        # How many of them a run may do without.
        "workers_to_spare": int(len(workers) * public.percent("warren_load_missing_workers", 10) / 100),
        "worker_kind": kinds.get(around.host, ""),
        "install_runtime": public.flag("warren_load_install_runtime", _created_by_hosts_up(public, around)),
        "generator": generator,
        "shares_host": _shares_host(around, watched, samplers),
        "hollow_workers": hollow,
        "workers_apart": fleet_names if apart else [],
        "fault": fault,
        # Hollow nodes must never take over the record of a worker that an existing cluster has.
        "hollow_prefix": "worker-" if sandbox else "wl-hollow-",
        "dialect": dialect,
        "tls": tls,
        "ca_file": ca_file,
        "port_base": port_base,
        "managers": managers,
        "samplers": samplers,
        # Where Warren's workers run containers.
        "container_hosts": [
            one["host"] for one in samplers if any(row["kind"] == "worker" for row in one["processes"])
        ],
        "profile": public.flag("warren_load_profile"),
        "profile_seconds": public.number("warren_load_profile_seconds"),
        "profile_interval": public.number("warren_load_profile_interval"),
        # Of a load that is held: ten of its heaps tell a leak from a cache that fills.
        "hold_profile_interval": public.number("warren_load_profile_interval")
        if public.given("warren_load_profile_interval") is not None
        else max(30.0, hold / 12),
        "hold": hold,
        "churn": churn,
        "churn_interval": churn_interval,
        "replaced": replaced(services, churn, hold, churn_interval),
        "churn_purge": public.flag("warren_load_churn_purge", True),
        "settle": public.duration("warren_load_settle", 1800),
        "rounds": public.whole("warren_load_rounds", 6),
        "profilers": [] if simulated else _profilers(samplers),
        "environment": _environment(public),
        "profile_note": SIMULATED if simulated else "",
        "node_processes": _node_processes(around.host, directory, watched),
        "me": next((row for row in managers if row["name"] == around.host), {}),
        "connection": {
            "managers": [{key: row[key] for key in ("name", "api_address", "raft_address")} for row in managers],
            "dialect": dialect,
            "tls": tls,
            "ca_file": ca_file or None,
            "tls_name": public.text("warren_load_tls_name", "localhost"),
            "client_cert_file": _path(public, sender, "warren_load_client_cert_file") or None,
            "client_key_file": _path(public, sender, "warren_load_client_key_file") or None,
            "pin_file": f"{directory}/pin",
            "follow_unlisted": public.flag("warren_load_follow_unlisted"),
        },
        "found": found,
        # Where a fleet registers when the manager it knows does not lead.
        "raft_map": ",".join(f"{row['raft_address']}={row['api_address']}" for row in managers if row["raft_address"]),
        # Only simulated managers have certificates to make.
        "requirements": [each for each in around.requirements if sees_files or not each.startswith("cryptography")],
        "libraries_dir": f"{state_dir}/libraries",
        "venv": f"{state_dir}/libraries",  # deprecated
        "packed_dir": f"{_state_dir(public, replace(around, local=True))}/packed",
        "wheels": wheels,
        "python": around.host_vars.get(generator, {}).get("generator_python") or around.playbook_python,
        "simulator": f"{controller_dir if sees_files else directory}/warren-simulator.pyz",
        "clock_factor": clock_factor,
        "costs": public.choice("warren_load_costs", CHOICES["warren_load_costs"], "ideal"),
        "defects": public.words("warren_load_defects"),
        "repairs": public.words("warren_load_repairs"),
        "heartbeats": public.choice("warren_load_heartbeats", CHOICES["warren_load_heartbeats"], "full"),
        "allow_foreign": public.flag("warren_load_allow_foreign"),
        "keep": public.flag("warren_load_keep"),
        "resume": public.text("warren_load_resume"),
        "confirm": public.flag("warren_load_confirm"),
        "keep_left": public.choice("warren_load_left_containers", CHOICES["warren_load_left_containers"], "remove")
        == "keep",
        "remove_orphans": public.choice("warren_load_orphans", CHOICES["warren_load_orphans"], "keep") == "remove",
        "fail_at": public.choice("warren_load_fail_at", CHOICES["warren_load_fail_at"], "missed"),
        "services_file": _path(public, around, "warren_load_services_file"),
        "objectives_file": _path(public, around, "warren_load_objectives_file"),
        "results_dir": _path(public, around, "warren_load_results_dir") or around.results_home,
        "create_concurrency": concurrency,
        "create_rate": create_rate,
        # Generous: a deadline is there so that nothing waits for ever, not to judge.
        "create_deadline": public.number("warren_load_create_deadline")
        or 120.0 + max(2.0, 1 / create_rate if create_rate else 0.0) * services,
        "await_deadline": public.number("warren_load_await_deadline") or max(300.0, containers / 10),
        "cleanup_deadline": public.number("warren_load_cleanup_deadline") or 120.0 + containers / 5,
        **latency,
        "latency_methods": _methods(public),
        "latency_concurrency": public.whole("warren_load_latency_concurrency", 0, smallest=0),
        "give_up": public.flag("warren_load_give_up", default=True),
        # Drawn from the run's id where none is given.
        "seed": public.whole("warren_load_seed", 0, smallest=0)
        if public.given("warren_load_seed") is not None
        else None,
        "errors": list(dict.fromkeys(public.errors)),
    }


@dataclass(frozen=True)
class Watched:
    """Whose processes are to be sampled: what derive() has found out."""

    cluster: str
    generator: str
    endpoint: str
    sandbox: bool
    fleet: list[str]
    managers: list[dict[str, t.Any]]
    workers: list[str] = field(default_factory=list)
    hollow_hosts: list[str] = field(default_factory=list)

    def worker(self, host: str) -> str:
        """What the worker of a host, and its folder, are called: a host may be manager and worker."""
        return f"{host}-worker" if any(row["name"] == host for row in self.managers) else host

    def match(self, kind: str, api_address: str = "") -> dict[str, str]:
        """How a process of Warren's is told from others of its kind, as node/identity.py takes it."""
        if kind == "worker":
            return {"match": _worker_match([row["api_address"] for row in self.managers])}
        return {"match": _manager_match(api_address), "listens": api_address}


def _samplers(public: Public, around: Surroundings, watched: Watched) -> list[dict[str, t.Any]]:
    """One sampler for each machine: ``{host, dir, processes}``, as module `sampler` takes them.

    Hosts of one machine (the sandbox's, or names of one address) share one; the generator's own processes come last.
    """
    machines: dict[str, dict[str, t.Any]] = {}

    def variables(host: str) -> t.Mapping[str, t.Any]:
        return around.host_vars.get(host, {}) if host in around.groups.get("all", around.host_vars) else {}

    def machine(host: str) -> dict[str, t.Any]:
        key = "local" if _is_here(around, host) else _address(variables(host), host)
        if key not in machines:
            base = _cluster_dir(public, around, watched.cluster, host)
            machines[key] = {"host": host, "base": base, "dir": f"{base}/runs/sampler", "processes": []}
        elif host == watched.generator:
            machines[key]["host"] = host
        return machines[key]

    def add(host: str, name: str, kind: str, **ways: t.Any) -> None:
        found = machine(host)
        log = variables(name).get("warren_load_log_file") or f"{found['base']}/{name}/log"
        row = {"name": name, "kind": kind, "pid_file": f"{found['base']}/{name}/pid.json", "log_file": log, **ways}
        found["processes"].append({key: value for key, value in row.items() if value})

    for manager in watched.managers:
        api = manager["api_address"]
        if watched.endpoint:
            near = NEAR.match(api)
            page = f"http://{'127.0.0.1' if near else api.rpartition(':')[0]}:9090/metrics"
            ways = watched.match("manager", api) if near else {}
            nothing = {"pid_file": None, "log_file": None}
            add(watched.generator, manager["name"], "manager", metrics_url=page, **nothing, **ways)
        else:
            page = f"http://{manager['http_address']}/metrics"
            add(manager["name"], manager["name"], "manager", metrics_url=page, **watched.match("manager", api))
    for host in [] if watched.endpoint or watched.sandbox else around.groups.get("workers", []):
        pprof = "http://127.0.0.1:6060/debug/pprof/goroutine?debug=1"
        if host in watched.hollow_hosts:  # whose memory is not Warren's
            add(host, watched.worker(host), "other")
        else:
            add(host, watched.worker(host), "worker", pprof_url=pprof, **watched.match("worker"))
    for name in watched.fleet:
        add(watched.generator, name, "other")
    machine(watched.generator)  # the engine's
    return [{key: found[key] for key in ("host", "dir", "processes")} for found in machines.values()]


def _environment(public: Public) -> dict[str, str]:
    """What Warren's environment is to have besides its own home."""
    rate = public.whole("warren_load_memory_profile_rate", 0, smallest=0)
    return {"GODEBUG": f"memprofilerate={rate}"} if rate else {}


def _profilers(samplers: list[dict[str, t.Any]]) -> list[dict[str, t.Any]]:
    """Of each machine the processes that may serve profiles, as module `profile` takes them."""
    found = []
    for sampler in samplers:
        processes = [
            {key: value for key, value in row.items() if key != "log_file"}
            for row in sampler["processes"]
            if row["kind"] in ("manager", "worker") and ("metrics_url" in row or "pprof_url" in row)
        ]
        if processes:
            folder = f"{os.path.dirname(sampler['dir'])}/profiles"
            managers = any(row["kind"] == "manager" for row in processes)
            found.append({"host": sampler["host"], "dir": folder, "processes": processes, "managers": managers})
    return found


def _kind(public: Public, around: Surroundings, host: str, simulated: bool) -> str:
    """What a host of the group workers runs, by its own variable: a real worker, or a hollow one in its name."""
    if simulated:
        return "hollow"
    own = around.host_vars.get(host, {}).get("warren_load_worker_kind")
    return str(own or public.choice("warren_load_worker_kind", CHOICES["warren_load_worker_kind"], "real"))


def _created_by_hosts_up(public: Public, around: Surroundings) -> bool:
    """A cloud inventory gives an id only to hosts with our tags. Lima's also lists other people's VMs."""
    mark = OWNER_MARKS.get(public.text("warren_load_provider"))
    return bool(mark and around.host_vars.get(around.host, {}).get(mark))


def _unfit_hosts(public: Public, around: Surroundings, hosts: list[str], simulated: bool) -> t.Iterator[str]:
    """A sentence for what Warren, or the simulator, cannot be started on."""
    for host in hosts:
        own = around.host_vars.get(host, {})
        address = str(own.get("warren_load_node_address") or own.get("ansible_host") or host)
        raft = str(own.get("warren_load_raft_address") or address)
        # A name leaves the certificate without the address, and the leader without its name (facts/warren.md 2.8, 4.1).
        if not _is_ip(raft.rpartition(":")[0] if own.get("warren_load_raft_address") else raft):
            yield (
                f"{host} would listen on {raft}, and Warren needs an address there, not a name: set "
                "warren_load_node_address for it to the address that the other nodes reach it at."
            )
    if simulated and any(
        (around.host_vars.get(host, {}).get("ansible_connection") or "ssh") not in ("local", NAMESPACES)
        for host in hosts
    ):
        yield (
            "warren_load_binary is simulator, and the simulator runs in the sandbox and in network namespaces: give "
            "the path of a Warren program for other hosts."
        )


def _is_address(text: str) -> bool:
    return bool(ADDRESS.fullmatch(text)) and ports.well_formed(text)


def _wrong_addresses(around: Surroundings, hosts: t.Iterable[str]) -> t.Iterator[str]:
    """A sentence for each address of a manager's host that is none."""
    for host in hosts:
        own = around.host_vars.get(host, {})
        for name in (f"warren_load_{name}" for name in OF_MANAGERS):
            if own.get(name) and not _is_address(str(own.get(name))):
                yield f"{name} of {host} is {_shown(own.get(name))!r}: give {ADDRESS_FORM}."


def _is_ip(text: str) -> bool:
    try:
        return not ipaddress.ip_address(text.strip("[]")).is_unspecified
    except ValueError:
        return False


def _is_here(around: Surroundings, host: str) -> bool:
    """Whether that host is the controller."""
    if host == around.host:
        return around.local
    known = host in around.groups.get("all", around.host_vars)
    return not known or around.host_vars.get(host, {}).get("ansible_connection") == "local"


def _shares_kernel(around: Surroundings) -> t.Callable[[str], bool]:
    """Whether a host has its kernel together with others."""
    return lambda host: around.host_vars.get(host, {}).get("ansible_connection") in ("local", NAMESPACES)


def _shares_host(around: Surroundings, watched: Watched, samplers: list[dict[str, t.Any]]) -> bool:
    """Whether the load is sent from a manager's machine: the sandbox's, the same host, or its namespaces."""
    own = next(row for row in samplers if row["host"] == watched.generator)
    if watched.endpoint:
        return bool(NEAR.match(watched.endpoint))
    inside = any(
        around.host_vars.get(row["name"], {}).get("ansible_connection") == NAMESPACES for row in watched.managers
    )
    return any(row["kind"] == "manager" for row in own["processes"]) or (inside and _is_here(around, watched.generator))


def _node_processes(host: str, directory: str, watched: Watched) -> list[dict[str, t.Any]]:
    """What ``host`` is asked about, as module `host_info` takes it; in a sandbox the generator speaks for all."""
    here = watched.sandbox or bool(watched.endpoint)
    rows: list[dict[str, t.Any]] = [
        {"name": row["name"], "kind": "manager", **watched.match("manager", row["api_address"])}
        for row in watched.managers
        if here or row["name"] == host
    ]
    if host in watched.hollow_hosts:
        rows.append({"name": watched.worker(host), "kind": "other"})
    elif host in watched.workers:
        rows.append({"name": watched.worker(host), "kind": "worker", **watched.match("worker")})
    if host == watched.generator:
        rows += [{"name": name, "kind": "other"} for name in watched.fleet]
    return [{**row, "pid_file": f"{directory}/{row['name']}/pid.json"} for row in rows]


def _manager_match(api_address: str) -> str:
    """A pattern for the command line of the manager whose API is reached at that address."""
    given = rf".* --api-addr[= ]{_listening_at(api_address)}(?!\S)"
    ways = rf"({given}|(?!.* --api-addr\b))" if _listens_by_default(api_address) else given
    return rf"^(\S*python\S* (-S )?)?\S*warren\S* (cluster init|manager join)\b{ways}"


def _worker_match(api_addresses: list[str]) -> str:
    """A pattern for the command line of a worker that knows one of these managers."""
    known = "|".join(dict.fromkeys(_listening_at(address) for address in api_addresses))
    given = rf".* --manager[= ]({known})(?!\S)"
    default = not api_addresses or any(address.endswith(":8080") for address in api_addresses)
    return rf"^\S*warren\S* worker start\b{rf'({given}|(?!.* --manager[= ]))' if default else given}"


def _listening_at(address: str) -> str:
    """A pattern for what a program may have been told that is reached at ``address``.

    Elsewhere than on loopback the address may be another one than the host's own, but the port is the same.
    """
    host, _colon, port = address.rpartition(":")
    if NEAR.match(address):
        return rf"({re.escape(host)}|localhost|0\.0\.0\.0|\[::\]|):{port}"
    return rf"(?!127\.|localhost|\[::1\])\S*:{port}"


def _listens_by_default(address: str) -> bool:
    return bool(NEAR.match(address)) and address.endswith(":8080")


def latency_plan(public: Public, scale: str, clock_factor: float) -> dict[str, t.Any]:
    """How many calls measure latency, how many a second and for how long; two of the three can be given.

    And for how long others come beforehand, which do not count.
    """
    names = [f"warren_load_latency_{name}" for name in ("calls", "rate", "seconds")]
    if all(public.given(name) is not None for name in names):
        public.errors.append(f"{', '.join(names)}: two of them say what the third is, so leave one out.")
    needed = window(scale, clock_factor)
    arrivals = public.choice("warren_load_latency_arrivals", ARRIVALS, ARRIVALS[0])
    share = mean_share(arrivals)  # where the rate rises, it is the highest
    calls = public.whole(names[0], FEW_CALLS if scale == "small" else MANY_CALLS)
    rate, seconds = public.positive(names[1], calls / needed / share), public.duration(names[2], needed)
    if public.given(names[1]) is None:
        rate = calls / seconds / share
    elif public.given(names[0]) is None:
        calls = max(1, round(rate * share * seconds))
    seconds = lasting(arrivals, rate, calls)
    beforehand = min(BEFOREHAND, seconds / 20)
    return {
        "latency_arrivals": arrivals,
        "latency_calls": calls,
        "latency_rate": rate,
        "latency_seconds": seconds,
        "latency_window": needed,
        "latency_calibration": beforehand,
        "latency_warm_up": public.duration("warren_load_latency_warm_up", beforehand, smallest=0),
    }


def _work(public: Public, around: Surroundings, image: str, replicas: int, sandbox: bool) -> Workload:
    """What the services ask for: what a file of the user's says, or else all the same."""
    path = public.text("warren_load_services_file")
    if not path:
        return Workload([Kind(image, replicas)])
    path = _whole(around, path)
    try:
        # In the sandbox nobody pulls them.
        kinds = services_file.parse(around.services_file(path), path, image, replicas, whole_names=not sandbox)
    except services_file.ServicesFileError as error:
        public.errors.append(str(error))
        return Workload([Kind("", replicas)])  # which no module creates, should the file have gone since it was checked
    return Workload(kinds)


def _kinds(public: Public, shares: t.Sequence[tuple[Kind, int]]) -> dict[str, t.Any]:
    """Of a user's own workload: what the modules take (in JSON), what a plan shows, and which values are secret."""
    if not public.text("warren_load_services_file"):
        return {"kinds": "", "kinds_shown": [], "kinds_secrets": []}
    shown = [
        {"services": count, "image": kind.image, "replicas": kind.replicas, "own": bool(kind.env or kind.command)}
        for kind, count in shares
        if count
    ]
    hidden = services_file.secrets([kind for kind, _count in shares])
    kinds = json.dumps([vars(kind) for kind, _count in shares])
    return {"kinds": kinds, "kinds_shown": shown, "kinds_secrets": hidden}


def _methods(public: Public) -> list[str]:
    """The methods to measure, each with its parts of the calls."""
    words = [word.strip() for word in public.words("warren_load_latency_methods")] or [DEFAULT]
    try:
        mix = parse_mix(words)
    except ValueError as error:
        public.errors.append(f"warren_load_latency_methods: {error}.")
        mix = {DEFAULT: 1}
    return [f"{name}:{parts}" for name, parts in mix.items()]


def _compare(public: Public, found: t.Mapping[str, str]) -> None:
    """A setting given for this playbook must be what the running sandbox was started with."""
    for label in ("managers", "dialect", "binary", "port_base", "costs", "clock_factor", "defects", "repairs"):
        given, runs = public.given(f"warren_load_{label}"), found.get(label)
        if isinstance(given, list):
            given = ",".join(map(str, given))
        if given is not None and given != "auto" and runs is not None and _same(given) != _same(runs):
            public.errors.append(
                f"warren_load_{label} is {given!s}, but the sandbox that runs was started with {runs or 'none'!s}: "
                "take it down "
                "first (playbook cluster-down), or leave the setting out."
            )


def _same(value: t.Any) -> str:
    """Numbers compare by value, 1 with 1.0."""
    try:
        return f"{float(value):g}"
    except (TypeError, ValueError):
        return str(value)


def controller_state_dir(public: Public, environment: t.Mapping[str, str]) -> str:
    """Where the machine that runs the playbooks keeps its files."""
    around = Surroundings(
        "localhost", True, {}, {}, environment, "", root=state_folder.is_root(), folder=caller_folder()
    )
    return _state_dir(public, around)


def _address(own: t.Mapping[str, t.Any], host: str) -> str:
    """What is the same for all names of one machine."""
    return f"{own.get('ansible_host') or host}:{own.get('ansible_port') or 22}"


def _seen_from(around: Surroundings, host: str) -> Surroundings:
    return replace(around, host=host, local=_is_here(around, host))


def _cluster_dir(public: Public, around: Surroundings, cluster: str, host: str) -> str:
    """The cluster's folder on another host: state folders differ between hosts."""
    return _own_cluster_dir(public, _seen_from(around, host), cluster)


def _own_cluster_dir(public: Public, around: Surroundings, cluster: str) -> str:
    """The cluster's folder on ``around.host``. One in a former default state folder is used until it is removed."""
    current = f"{_state_dir(public, around)}/{cluster}"
    if public.text("warren_load_state_dir"):
        return current
    if around.local:
        former = _whole(around, f"{former_state.OF_ROOT}/{cluster}")
        moved = current == f"{state_folder.OF_ROOT}/{cluster}"
        return former if moved and around.stays(former, current) else current
    own = around.host_vars.get(around.host, {})
    if own.get("ansible_connection") == NAMESPACES:
        network = f"{public.text('warren_load_netns_directory')}/{public.text('warren_load_netns_name')}"
        stays = around.is_folder(f"{network}/hosts/{around.host}{former_state.OF_HOSTS}")
    else:
        stays = cluster in (own.get("cluster_login") or {}).get("former_clusters", ())
    return f"{former_state.OF_HOSTS}/{cluster}" if stays else current


def _state_dir(public: Public, around: Surroundings) -> str:
    given = public.text("warren_load_state_dir")
    own = around.host_vars.get(around.host, {})
    if given and not around.local:
        if given.partition("/")[0] == "~" and own.get("ansible_connection") != NAMESPACES:
            given = str((own.get("cluster_login") or {}).get("home") or "/root") + given[1:]  # root is not asked
        # Hosts may share it: network namespaces and those with NFS do.
        # No colon: it would end the folder's name in a path for Python.
        return f"{_whole(around, given)}/{_address(own, around.host).replace(':', '-')}"
    if given:
        return _whole(around, given)
    if not around.local and own.get("ansible_connection") == NAMESPACES:
        return state_folder.OF_NAMESPACES
    if not around.local and own.get("ansible_user") == "root":
        return state_folder.OF_ROOT
    if not around.local:
        return str((own.get("cluster_login") or {}).get("state_dir") or state_folder.OF_ROOT)
    state = around.environment.get("XDG_STATE_HOME")
    if not state and around.root:
        return state_folder.OF_ROOT
    return _whole(around, f"{state or '~/.local/state'}/warren-load")


def _path(public: Public, around: Surroundings | None, name: str) -> str:
    """A file of this machine as the person meant it; as it was given where it is one of another machine (None)."""
    given = public.text(name)
    return _whole(around, given) if given and around else given


def _whole(around: Surroundings, path: str) -> str:
    """The path as the person meant it who started the playbook."""
    home = around.environment.get("HOME")
    path = home + path[1:] if home and (path == "~" or path.startswith("~/")) else os.path.expanduser(path)
    return os.path.normpath(os.path.join(around.folder, path))


def _logins(around: Surroundings, root_too: bool = False) -> list[str]:
    """The hosts to ask which user tasks run as: a password for sudo may be wrong, or missing.

    ``root_too``: also those where root logs in, which may have a cluster in the former default state folder.
    """
    hosts = [host for group in ("managers", "workers", "generators") for host in around.groups.get(group, [])]
    return [host for host in dict.fromkeys(hosts) if not _is_known(around, host, root_too)]


def _is_known(around: Surroundings, host: str, root_too: bool = False) -> bool:
    own = around.host_vars.get(host, {})
    root = own.get("ansible_user") == "root" and not root_too
    known = own.get("ansible_connection") in ("local", NAMESPACES) or root
    return known or _is_here(around, host)


def _refusals(around: Surroundings, hosts: t.Iterable[str]) -> t.Iterator[str]:
    """A sentence for each reason why tasks cannot become another user on some hosts."""
    found: dict[tuple[str, ...], list[str]] = {}
    for host in hosts:
        own = around.host_vars.get(host, {})
        reason = str((own.get("cluster_login") or {}).get("refused") or "")
        if reason:
            user, other = own.get("ansible_user") or "the user who logs in", own.get("ansible_become_user") or "root"
            found.setdefault((str(user), str(other), reason), []).append(host)
    for (user, other, reason), names in found.items():
        remedy = "log in as a user who may (ansible_user), or choose another ansible_become_method"
        if "password" in reason:
            remedy = "give the right password with --ask-become-pass, or in ansible_become_password"
        elif " tty " in reason:
            remedy = "set ansible_pipelining to false, since sudo wants a terminal there"
        elif "escalation prompt" in reason:
            remedy = "raise ansible_ssh_timeout if the host is slow, or choose another ansible_become_method"
        elif "not found" in reason:
            remedy = "install it, or choose another ansible_become_method"
        some = ", ".join(names[:NAMED]) + (f" and {len(names) - NAMED} others" if len(names) > NAMED else "")
        yield f"On {some}, {user} cannot become {other} ({reason}): {remedy}."


def _wrong_names(cluster: str, network: str, around: Surroundings) -> t.Iterator[str]:
    """A sentence for each name that is to become a folder's, and cannot."""
    if OF_STATE_DIR.fullmatch(cluster):
        yield f"warren_load_cluster is {cluster!r}, which the state folder has for something else: give another name."
    named = [("warren_load_netns_name", network)] if network else []
    hosts = dict.fromkeys(name for group in ("managers", "workers") for name in around.groups.get(group, []))
    named += [("warren_load_cluster", cluster), *(("The name of a host of the inventory", host) for host in hosts)]
    yield from filter(None, (state_folder.name_error(variable, name) for variable, name in named))


def _addresses(host: str, own: t.Mapping[str, t.Any], port: int, sandbox: bool, binary: str) -> dict[str, t.Any]:
    """A manager's addresses: set for the host, or ten loopback ports a node in the sandbox, or Warren's elsewhere."""
    ip = str(own.get("warren_load_node_address") or own.get("ansible_host") or host)
    ip = f"[{ip}]" if ":" in ip and not ip.startswith("[") else ip
    defaults = (f"127.0.0.1:{port}", f"127.0.0.1:{port + 1}", f"127.0.0.1:{port + 2}")
    if not sandbox:
        defaults = (f"{ip}:8080", f"{ip}:7946", "127.0.0.1:9090")
    elif binary:
        defaults = (*defaults[:2], "127.0.0.1:9090")  # hard-wired in the real program
    given = {name: own.get(f"warren_load_{name}") for name in OF_MANAGERS}
    return {"name": host} | {name: str(given[name] or by) for name, by in zip(OF_MANAGERS, defaults, strict=True)}
