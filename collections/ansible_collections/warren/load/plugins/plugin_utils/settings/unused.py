# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find settings that are spelt correctly but have no effect.

Settings that no step of a scenario uses are reported by plan/selection.py instead.
"""

from __future__ import annotations

import re
import typing as t
from collections.abc import Collection, Iterable, Iterator, Mapping

from ...module_utils.api.known_defects import OF_HOLLOW_WORKERS
from ..ansible_glue.ansible_compat import set_facts_of
from ..ansible_glue.command_line import FROM_PARENT
from ..ansible_glue.variables import Variables, controller_of, magic_variables
from .cluster.addresses import MANAGER_ADDRESS_SETTINGS
from .cluster.inventory import abbreviate_names
from .declarations import HOST_CREATION, PER_HOST, PER_NODE_SETTINGS, PREFIX, SETTINGS, in_sections
from .model import Settings
from .values import Public

ALL = frozenset(SETTINGS)
CLUSTER = (
    in_sections("Cluster and program", "Connection and folders", "Simulator and hollow workers")
    | PER_HOST
    | {"scale", "confirm", "follow_unlisted", "ssh_public_key"}
)
HOSTS = {"provider", "cluster", "state_dir", "confirm", "netns_name", "netns_directory"}
# The hosts-up playbook reads these settings to size Lima VMs, and to check that cloud machines suit the load.
SIZING_SETTINGS = in_sections("Size of the load") | {
    "binary",
    "worker_kind",
    "dialect",
    "managers",
    "container_memory",
    "fixed",
}
_OF_A_RUN = ALL - HOST_CREATION - {"orphans"} | {"ssh_public_key"}
# The settings that each playbook reads. The keys are the values of the `settings_playbook` variable.
USED: dict[str, Collection[str]] = {
    **dict.fromkeys(("run", "repeat"), _OF_A_RUN),
    "ab": _OF_A_RUN - {"binary", "binary_sha256"},  # it sets them from its arguments
    "qualify": _OF_A_RUN
    - in_sections("Faults", "Capacity search", "Soak and leak detection")
    - {"scenario_file", "scale_to"},
    "cluster-up": CLUSTER | {"image_archive", "fault_target", "memory_profile_rate"},
    "cluster-down": CLUSTER,
    "cluster-status": CLUSTER - {"wipe"},
    "diagnose": CLUSTER - {"wipe"} | {"services_file"},  # to mask its values
    "cleanup": CLUSTER - {"wipe"} | {"cleanup_deadline", "orphans"},
    "capture-profiles": CLUSTER - {"wipe"} | {"profile_seconds"},
    "hosts-up": HOSTS | HOST_CREATION | PER_HOST | SIZING_SETTINGS - {"scenario_file"} | {"hold", "settle"},
    "hosts-down": HOSTS | {"owner", "all_regions"},
    "hosts-list": HOSTS | {"all_regions"},
    "report": {"results_dir"},
    "compare": {"results_dir"},
    "history": {"results_dir"},
    "profile-view": (),
}
# The settings without which a run would test something else.
TESTED = frozenset(name for name, setting in SETTINGS.items() if not setting.incidental)
CLOUDS = ("aws", "hetzner")
PROVIDERS = {
    **dict.fromkeys(HOST_CREATION - {"manager_hosts", "worker_hosts", "generator_hosts", "answer_deadline"}, CLOUDS),
    **dict.fromkeys(("netns_range", "netns_latency", "netns_loss"), ("netns",)),
    **dict.fromkeys(("machine_disk", "manager_disk_type", "zone", "all_regions"), ("aws",)),
}
FAULT_KINDS = {
    "packet_loss": ("fault_loss", "fault_interface"),
    "clock_step": ("fault_offset",),
    "memory_pressure": ("fault_memory",),
    "slow_disk": ("fault_disk_rate", "fault_disk_iops"),
}
CONFUSED_WITH = {"manager_hosts": "managers", "worker_hosts": "workers"}  # maps a setting to the one it is mistaken for
IN_FILES = "_load_unused_in_files"  # a fact of the controller: the settings from -e @FILE that have no effect

Reasons = Iterable[tuple[Collection[str], str]]
"""Pairs of setting names and the reason why those settings have no effect."""


def in_files(variables: Variables) -> list[str]:
    """Return the settings in files of variables that have no effect. A run of a series has those of the series."""
    facts = set_facts_of(magic_variables(variables).get("hostvars") or {}, controller_of(variables))
    given_by_series = t.cast(list[str], variables.get(FROM_PARENT, []))
    return [name for name in t.cast(list[str], facts.get(IN_FILES, [])) if name not in given_by_series]


def plan_notes(variables: Variables) -> list[str]:
    return [f"Not used here: {', '.join(names)}."] if (names := in_files(variables)) else []


def asks_for_test(name: str, public: Public) -> bool:
    """Return whether a run that ignored a setting would test something else. Zero and false ask for nothing."""
    return name in TESTED and bool(public.get(name))


def unused_by_playbook(playbook: str, provider: str) -> Reasons:
    """Yield the settings that a playbook does not read, with the reason."""
    used_settings = USED.get(playbook, ALL)
    for name, intended in CONFUSED_WITH.items():
        if name not in used_settings and intended in used_settings:
            yield [name], f"only hosts-up reads it. Did you mean {PREFIX}{intended}?"
    yield ALL.difference(used_settings), "this playbook does not use it."
    if playbook == "hosts-up" and provider not in CLOUDS:
        yield ("managers", "hold", "settle"), "this playbook uses it only with a cloud provider."
        if provider != "lima":
            yield SIZING_SETTINGS - {"binary", "worker_kind", "dialect", "fixed"}, f"the provider is {provider}."
    if playbook.startswith("hosts-"):
        yield (
            [name for name, providers in PROVIDERS.items() if provider not in providers],
            f"the provider is {provider}.",
        )


def unused_by_cluster(
    cluster: Settings, playbook: str, holds_without_churn: bool, *, may_add_workers: bool = False
) -> Reasons:
    """Yield the settings that have no effect on this kind of cluster or run, with the reason."""
    yield from _unused_start_settings(cluster, playbook)
    yield from _unused_simulation_settings(cluster, may_add_workers)
    yield from _unused_worker_settings(cluster, playbook)
    if cluster["tls"] == "plaintext":
        yield ("tls_name",), "the API does not use TLS."
    if playbook == "run" and not cluster["profile"]:
        yield ("profile_seconds", "profile_interval"), "profiles are off. Add -e profile=true."
    if holds_without_churn:
        yield ("churn_interval", "churn_purge"), f"{PREFIX}churn is 0."


def _unused_start_settings(cluster: Settings, playbook: str) -> Reasons:
    """Yield the unused settings among those that say how to start the cluster."""
    if cluster["endpoint"]:
        address_settings = ["raft_address"] if cluster["_read_only"] else MANAGER_ADDRESS_SETTINGS
        yield ("binary", "binary_sha256", "sandbox", *address_settings), f"{PREFIX}endpoint names a running cluster."
    # cluster-down needs no program to stop and wipe the nodes.
    if not cluster["ours"] and (cluster["endpoint"] or playbook != "cluster-down"):
        start_settings = (
            "managers",
            "wipe",
            "worker_kind",
            "install_runtime",
            "external_containerd",
            "memory_profile_rate",
        )
        yield start_settings, "these playbooks do not start this cluster."
    if cluster["ours"]:
        yield ["ca_file"], "a cluster that the playbooks start has its own CA."
    if cluster["_embedded"]:
        yield ["ssh_public_key"], "the sandbox does not use SSH."
    if not cluster["_exposed"]:
        yield ["access_from"], "it is only for managers on your own hosts."
    if not cluster["sandbox"]:
        yield ["port_base"], "it is only for the sandbox" + (" with hollow workers." if cluster["_embedded"] else ".")
    if not cluster["binary"]:
        yield (
            ("binary_sha256", "external_containerd", "memory_profile_rate"),
            f"{PREFIX}binary names no Warren program.",
        )


def _unused_simulation_settings(cluster: Settings, may_add_workers: bool) -> Reasons:
    """Yield the unused settings among those for the simulator and for hollow workers."""
    has_hollow = cluster["hollow_workers"] or cluster["hollow_hosts"] or may_add_workers
    if not cluster["simulated"]:
        yield ("costs", "defects"), "the managers are not simulated."
        if not set(cluster["repairs"]) & set(OF_HOLLOW_WORKERS):
            yield ["repairs"], "the managers are not simulated."
        elif not has_hollow:
            yield ["repairs"], "the managers are not simulated, and there are no hollow workers."
    if not (cluster["simulated"] or has_hollow or cluster["fault"]):
        yield ["clock_factor"], "it is for the simulator and for hollow workers."
    if not has_hollow:
        yield ["heartbeats"], "there are no hollow workers."


def _unused_worker_settings(cluster: Settings, playbook: str) -> Reasons:
    """Yield the unused settings among those for worker hosts and their containers."""
    if cluster["simulated"] and cluster["sandbox"]:
        yield ["worker_kind"], f"the simulator has only hollow workers. Give a Warren program in {PREFIX}binary."
    if not (cluster["worker_hosts"] or cluster["_read_only"]):
        yield (
            ["missing_workers"] if cluster["sandbox"] else ["missing_workers", "worker_kind"],
            "no host of the group workers takes part.",
        )
    # Any host of a cluster that we did not start may turn out to run containers.
    if cluster["ours"] and not (cluster["container_hosts"] or cluster["_network"]["workers"]):
        real_worker_settings = ("install_runtime", "image_archive", "image_pull", "container_memory", "left_containers")
        if playbook == "qualify" and cluster["_embedded"] and cluster["binary"]:
            yield ("image_archive", "image_pull"), "the parts with real workers have an image of their own."
        else:
            yield real_worker_settings, "no host of the inventory runs a real worker."
    if cluster["endpoint"]:
        yield ("image_pull", "left_containers"), f"with {PREFIX}endpoint, hosts are only read."


def unused_by_fault(cluster: Settings) -> Reasons:
    """Yield the settings that the run's fault does not read, with the reason."""
    if cluster["fault"].get("final"):
        yield ["fault_seconds"], "the manager stays down after the power loss."
    for kind, names in FAULT_KINDS.items():
        if cluster["fault"].get("kind", kind) != kind:
            yield names, f"it is for {PREFIX}fault={kind}."


def warnings(typed: Mapping[str, str], reasons: Reasons) -> Iterator[str]:
    """Yield warnings about settings that have no effect, grouped by reason.

    ``typed`` maps each setting given with -e to the variable name that the user typed.
    """
    unreported = dict(typed)
    for names, why in reasons:
        variables = sorted(unreported.pop(name) for name in names if name in unreported)
        if len(variables) == 1:
            yield f"{variables[0]} has no effect: {why}"
        elif variables:
            yield f"{', '.join(variables)} have no effect: {_plural(why)}"


def _plural(reason: str) -> str:
    return re.sub(r"\bit\b", "them", reason.replace("it is", "they are"))


def misplaced_warnings(
    hosts: Mapping[str, Mapping[str, object]], reader: str, managers: Collection[str], used_settings: Collection[str]
) -> Iterator[str]:
    """Yield a warning for each setting that is set on a host where it has no effect.

    ``hosts`` maps each host to its settings. ``reader`` is the host from which cluster-wide settings are read.
    """
    has_build = any("binary" in hosts.get(host, {}) for host in (reader, *list(managers)[:1]))
    for name in sorted(used_settings):
        hosts_with_it = [host for host, settings in hosts.items() if name in settings]
        # localhost has the value of the group all, which the reader may override.
        expected = {str(hosts.get(host, {}).get(name)) for host in (reader, "localhost")}
        if name in MANAGER_ADDRESS_SETTINGS and hosts_with_it and not set(hosts_with_it) & set(managers):
            host_names = abbreviate_names(hosts_with_it)
            yield f"{PREFIX}{name} has no effect on {host_names}: set it for hosts of the group managers."
        # Per-node settings may differ between hosts. So may the Warren binary, because hosts may need different builds.
        elif name in PER_NODE_SETTINGS or (name in ("binary", "binary_sha256") and has_build):
            continue
        elif differing_hosts := [host for host in hosts_with_it if str(hosts[host][name]) not in expected]:
            place = "the first manager" if name == "binary" else f"the load generator ({reader})"
            yield (
                f"{PREFIX}{name} is set for {abbreviate_names(differing_hosts)}, but it is read only on {place}: "
                "set it for the group all, or with -e."
            )
