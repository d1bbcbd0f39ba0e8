# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derive the load from the settings: services, calls, churn and deadlines."""

from __future__ import annotations

import json
import math

from ...module_utils.api.images import image_name_error
from ...module_utils.api.timers import window
from ...module_utils.generator.engine.arrivals import mean_share, schedule_duration
from ...module_utils.generator.timing.methods import DEFAULT, parse_mix
from ...module_utils.generator.workload import GLOBAL, Kind, Workload
from ...module_utils.records import limits
from ...module_utils.text import untrusted
from .cluster.folders import path_setting
from .cluster.topology import ClusterTopology
from .declarations import LATENCY_PLAN, PREFIX, SETTINGS
from .model import DeadlineSettings, HoldSettings, LatencySettings, ServiceKind, WorkloadSettings
from .user_files import services_file
from .values import Public

FEW_CALLS, MANY_CALLS = 1000, 3000  # default calls per latency test; larger scales use more, for a more precise p99
MAX_WARM_UP = 2.0  # maximum seconds for a latency test's warm-up, and for its calibration
ARCHIVE_IMAGE = "127.0.0.1:5000/archived:latest"  # any name works, because our local registry has only one image


def workload(cluster: ClusterTopology) -> WorkloadSettings:
    """Return how many services and containers to create, and of which kinds."""
    public = cluster.public
    if public.get("scale") == "custom" and public.given("services") is None and public.given("replicas") is None:
        public.errors.append(
            "warren_load_scale is custom, which has no preset size: give warren_load_services, warren_load_replicas "
            "or both, such as -e services=500 -e replicas=5."
        )
    services, kinds = public.get("services", cluster.scale["services"]), _kinds(cluster)
    used_kinds = [(kind, count) for kind, count in zip(kinds, Workload(kinds).shares(services), strict=True) if count]
    healthy_kinds = [(kind, count) for kind, count in used_kinds if not kind.failing]
    # The workers of a cluster that is not ours are counted later, by the preflight check.
    nodes = max(1, cluster.hollow + len(cluster.workers))
    containers = sum(count * kind.containers(nodes) for kind, count in healthy_kinds)
    if not healthy_kinds:
        public.errors.append(
            f"warren_load_services_file: all {services} services would be failing ones, so nothing could be judged: "
            "add a kind without `failing`, or create more services."
        )
    images = list(dict.fromkeys(kind.image for kind, _count in used_kinds))
    if cluster.wants_real and not public.get("image_archive"):
        public.errors += _sleep_image_errors([kind for kind, _count in used_kinds])
    from_file = bool(public.get("services_file"))
    public.errors += size_errors(used_kinds, nodes, from_file=from_file)
    kind_rows: list[ServiceKind] = [
        {
            "services": count,
            "image": kind.image,
            "replicas": kind.replicas,
            "own": bool(kind.env or kind.command),
            "mode": kind.mode,
            "failing": kind.failing,
            "bystander": kind.bystander,
            "temporary": kind.temporary,
        }
        for kind, count in used_kinds
    ]
    return {
        "services": services,
        "replicas": max(1, math.ceil(containers / services)),  # the mean over all kinds, for estimates
        "containers": containers,
        "nodes": nodes,
        "per_node": sum(count for kind, count in healthy_kinds if kind.mode == GLOBAL),
        "failing": services - sum(count for _kind, count in healthy_kinds),
        "image": ", ".join(images),
        "images": images,
        "kinds": json.dumps([vars(kind) for kind in kinds]) if from_file else "",
        "kinds_shown": kind_rows if from_file else [],
    }


def size_errors(kinds: list[tuple[Kind, int]], nodes: int, *, from_file: bool) -> list[str]:
    """Return an error if Warren could not list the containers in one reply. ``kinds`` has (kind, services)."""
    cause = f"{PREFIX}services and {PREFIX}{'services_file' if from_file else 'replicas'}"
    counts = [(kind, services * kind.containers(nodes)) for kind, services in kinds]
    if any(kind.mode == GLOBAL for kind, _count in counts):
        cause += f", with global services on {nodes} workers,"
    size = sum(count * sum(map(len, (*kind.env, *kind.values()))) for kind, count in counts)
    most_mb = untrusted.MAX_REPLY_BYTES // untrusted.MEGABYTE
    return limits.excess(
        cause, sum(count for _kind, count in counts), "containers", limits.MAX_CONTAINERS
    ) or limits.excess(cause, size / untrusted.MEGABYTE, "MB of environments and commands in the containers", most_mb)


def _sleep_image_errors(kinds: list[Kind]) -> list[str]:
    """Return an error if the load needs another image than the one that the sandbox makes for its real workers."""
    remedy = "give an archive with warren_load_image_archive, and name its images as 127.0.0.1:5000/NAME:TAG"
    if other_image := next((kind.image for kind in kinds if kind.image != ARCHIVE_IMAGE), None):
        return [
            f"The real workers of the sandbox reach no registry for {other_image}: leave the image out, or {remedy}."
        ]
    if any(kind.failing for kind in kinds):
        return [f"On real workers, failing services need an image that exits: {remedy}."]
    return []


def _kinds(cluster: ClusterTopology) -> list[Kind]:
    """Return the kinds of service in the user's services file, or one default kind if there is no file."""
    public, surroundings = cluster.public, cluster.around
    image = public.get("image", ARCHIVE_IMAGE if public.get("image_archive") or cluster.wants_real else None)
    if cluster.workers and (name_error := image_name_error(image)):
        public.errors.append(name_error)
    replicas = public.get("replicas", cluster.scale["replicas"])
    path = path_setting(public, surroundings, "services_file")
    if not path:
        return [Kind(image, replicas)]
    try:
        # The sandbox never pulls images, so short image names are allowed there.
        return services_file.parse(
            surroundings.services_file(path), path, image, replicas, whole_names=not cluster.sandbox
        )
    except services_file.ServicesFileError as error:
        public.errors.append(str(error))
        # Modules reject an empty image name, so the run fails even if the settings were validated earlier.
        return [Kind("", replicas)]


def deadlines(public: Public, services: int, containers: int, rate: float) -> DeadlineSettings:
    """Return the phases' deadlines. The defaults are generous, because a deadline only prevents a hang."""
    if given_rate := public.get("create_rate"):
        cause, days = f"{PREFIX}services and {PREFIX}create_rate", services / given_rate / limits.DAY
        public.errors += limits.excess(cause, days, "days of creates", _days("create_deadline"), "raise the rate")
    return {
        "create_deadline": public.get("create_deadline", 120.0 + max(2.0, 1 / rate if rate else 0.0) * services),
        "await_deadline": public.get("await_deadline", max(300.0, containers / 10)),
    }


def hold_plan(public: Public, services: int) -> HoldSettings:
    """Return the plan of the hold phase: how many services are replaced (churn), and the heap profile interval."""
    hold, churn, interval = public.get("hold"), public.get("churn"), public.get("churn_interval")
    if churn and interval >= hold:
        public.errors.append(
            f"warren_load_churn would first replace services after {interval:g} s (warren_load_churn_interval), but "
            f"the load is held for only {hold:g} s (warren_load_hold), so no service would be replaced: give a "
            "shorter warren_load_churn_interval, or hold the load for longer."
        )
    profile_interval = public.get("profile_interval")
    if public.given("profile_interval") is None:
        # About ten heap profiles are enough to distinguish a leak from a cache that is filling.
        profile_interval = max(profile_interval, hold / 12)
    replaced = count_replacements(services, churn, hold, interval)
    cause = f"{PREFIX}services, {PREFIX}hold, {PREFIX}churn and {PREFIX}churn_interval"
    public.errors += limits.excess(cause, replaced, "replacements", limits.MAX_REPLACED, "replace fewer services")
    return {"replaced": replaced, "hold_profile_interval": profile_interval}


def latency_plan(public: Public, scale: str, clock_factor: float) -> LatencySettings:
    """Return the number, rate and duration of the latency calls, and the duration of the warm-up."""
    if all(public.given(name) is not None for name in LATENCY_PLAN):
        names = ", ".join(f"warren_load_{name}" for name in LATENCY_PLAN)
        public.errors.append(f"{names}: any two of these determine the third, so leave one out.")
    window_seconds, arrivals = window(scale, clock_factor), public.get("latency_arrivals")
    share = mean_share(arrivals)  # the mean rate as a fraction of the peak rate; latency_rate sets the peak
    calls = public.get("latency_calls", FEW_CALLS if scale == "small" else MANY_CALLS)
    seconds = public.get("latency_seconds", window_seconds)
    rate = public.get("latency_rate", calls / seconds / share)
    if public.given("latency_rate") is not None and public.given("latency_calls") is None:
        calls = max(1, round(rate * share * seconds))
    seconds = schedule_duration(arrivals, rate, calls)
    lead_in_seconds = min(MAX_WARM_UP, seconds / 20)
    warm_up = public.get("latency_warm_up", lead_in_seconds)
    public.errors += _latency_errors(public, calls, rate, seconds, warm_up)
    return {
        "latency_arrivals": arrivals,
        "latency_calls": calls,
        "latency_rate": rate,
        "latency_seconds": seconds,
        "latency_window": window_seconds,
        "latency_calibration": lead_in_seconds,
        "latency_warm_up": warm_up,
    }


def _latency_errors(public: Public, calls: int, rate: float, seconds: float, warm_up: float) -> list[str]:
    """Return an error if the value that follows from the given ones is past the limit of its own setting."""
    names = [PREFIX + name for name in (*LATENCY_PLAN, "latency_arrivals") if public.given(name) is not None]
    cause, remedy = " and ".join(names) or f"{PREFIX}clock_factor", "choose other values"
    return (
        limits.excess(cause, calls, "calls", limits.MAX_CALLS, "send fewer calls")
        or limits.excess(cause, rate, "calls a second", SETTINGS["latency_rate"].maximum, remedy)
        or limits.excess(cause, round(seconds) / limits.DAY, "days of calls", _days("latency_seconds"), remedy)
        or limits.excess(f"{PREFIX}latency_warm_up", rate * warm_up, "calls", limits.MAX_CALLS, "shorten it")
    )


def _days(setting: str) -> float:
    return SETTINGS[setting].maximum / limits.DAY


def methods(public: Public) -> list[str]:
    """Return the API methods to measure, each as `name:weight`."""
    try:
        mix = parse_mix(public.get("latency_methods") or [DEFAULT])
    except ValueError as error:
        public.errors.append(f"warren_load_latency_methods: {error}.")
        mix = {DEFAULT: 1}
    return [f"{name}:{weight}" for name, weight in mix.items()]


def count_replacements(services: int, churn: float, hold: float, interval: float) -> int:
    """Return how many services are replaced in ``hold`` seconds, at ``churn`` percent every ``interval`` seconds."""
    per_interval = max(1, round(churn * services / 100)) if churn else 0
    return per_interval * max(0, math.ceil(hold / interval) - 1)
