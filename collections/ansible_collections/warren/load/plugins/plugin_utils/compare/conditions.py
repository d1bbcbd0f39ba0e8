# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The test conditions that must be equal for runs to be comparable."""

from __future__ import annotations

import json
import math
import re
import typing as t
from collections.abc import Iterator

from ...module_utils.api.known_defects import hollow_repairs
from ...module_utils.records.measurement import value_of
from ...module_utils.text.units import all_of
from ..phases import PHASES
from ..phases.create import RATE_CAP
from ..report.wording import host_text
from ..results.model import Results, names_in_setting

_VERSION, _CONTAINERD = "warren.load", "containerd"
UNLIKE_CONTAINERDS = "Only one of the builds runs an embedded containerd: set warren_load_external_containerd=true."
# Each entry is (condition name, controlling setting, recorded value).
_RECORDED: tuple[tuple[str, str, t.Callable[[Results], object]], ...] = (
    ("scenario", "", lambda document: document["run"].get("scenario")),
    ("scale", "scale", lambda document: document["run"].get("scale")),
    ("number of services", "services", lambda document: document["run"].get("services")),
    ("number of replicas", "replicas", lambda document: document["run"].get("replicas")),
    ("image", "image", lambda document: document["run"].get("image")),
    ("services file", "services_file", lambda document: document["measurements"].create.workload),
    ("dialect", "dialect", lambda document: document["run"].get("dialect")),
    (_CONTAINERD, "external_containerd", lambda document: document["environment"].get("containerd")),
    ("number of ready workers", "", lambda document: document["environment"].get("workers_ready")),
    ("number of hollow workers", "workers", lambda document: document["environment"].get("hollow_workers")),
    ("simulator's cost model", "costs", lambda document: document["environment"].get("costs")),
    ("clock factor", "clock_factor", lambda document: document["environment"].get("clock_factor")),
    ("concurrency of creates", "create_concurrency", lambda document: document["measurements"].create.concurrency),
    (
        "number of callers in a closed loop",
        "latency_concurrency",
        lambda document: document["measurements"].latency.concurrency,
    ),
    ("measured calls", "", lambda document: document["measurements"].latency.method),
    ("number of measured calls", "latency_calls", lambda document: document["measurements"].latency.calls),
    ("planned rate", "latency_rate", lambda document: document["measurements"].latency.rate_planned),
    ("arrivals", "latency_arrivals", lambda document: document["measurements"].latency.arrivals),
    ("time of holding the load", "hold", lambda document: document["measurements"].hold.seconds),
    ("churn", "churn", lambda document: document["measurements"].hold.churn.percent),
    ("rounds", "rounds", lambda document: document["measurements"].leaks.rounds),
    ("level from which on a run fails", "fail_at", lambda document: document["run"].get("fail_at")),
    (_VERSION, "", lambda document: document["environment"].get("controller", {}).get("collection")),
)
# Settings that may differ between runs, because they select or describe the program, or affect no measurement.
_IGNORED = frozenset(
    ("binary", "binary_sha256", "seed", "results_dir", "state_dir", "port_base", "confirm", "resume", "wipe", "wheels")
) | {"fixed", "access_from"}
_METHOD, _MANAGERS, _SERVICES = "measuring method", "number of managers", "services file"
_CONDITION_OF_SETTING = {"create_rate": RATE_CAP, "managers": _MANAGERS, "profile": "profiles"}
_CONDITION_OF_SETTING |= {setting: name for name, setting, _value in _RECORDED if setting}
# The setting `latency_seconds` is derived from the call count and the rate.
_CONDITION_OF_SETTING["latency_seconds"] = _CONDITION_OF_SETTING["latency_rate"]


def conditions(document: Results) -> dict[str, str]:
    """Return the conditions of a run by name, omitting those that the run did not record."""
    hosts, recorded = sorted(host.text for host in machines(document)), _recorded(document)
    other_settings = {
        name: text for name, text in _settings(document).items() if _CONDITION_OF_SETTING.get(name) not in recorded
    }
    return recorded | {
        "marks": ", ".join(sorted(document["run"]["marks"])),
        **({"hosts": "; ".join(hosts)} if hosts else {}),
        **{f"warren_load_{name}": text for name, text in other_settings.items()},
        **{f"content of {name}": digest for name, digest in document["run"].get("digests", {}).items()},
    }


def across_releases(run_conditions: dict[str, str]) -> dict[str, str]:
    """Return the conditions without those that depend on our release. One that measures differently has a new method.

    Releases digest a workload differently, but agree on the checksum of its file.
    """
    dropped = (_VERSION, _SERVICES) if "content of services_file" in run_conditions else (_VERSION,)
    return {name: text for name, text in run_conditions.items() if name not in dropped}


def differences(base: Results, new: Results) -> list[str]:
    """Return a message for each test condition that differs between two runs."""
    before, after = _recorded(base), _recorded(new)
    differing = [name for name in before if before[name] != after.get(name, before[name])]
    return [
        *(_sentence(name, before[name], after[name]) for name in differing),
        *_setting_differences(base, new, before.keys() & after.keys()),
        *(() if _SERVICES in differing else _services_file_differences(base, new)),
        *_mark_differences(base, new),
        *_limit_differences(base, new),
        *_host_differences(base, new),
    ]


def changed_settings_error(documents: t.Sequence[Results]) -> str:
    """Return an error message if the runs of a series differ in their settings, input files or containerd, else ""."""
    if any(any(_setting_differences(documents[0], other, {_MANAGERS})) for other in documents[1:]):
        return "A setting or an input file changed between the runs: start a new series."
    containerds = {document["environment"].get("containerd") for document in documents} - {None}
    return UNLIKE_CONTAINERDS if len(containerds) > 1 else ""


def hollow_worker_notes(documents: t.Sequence[Results]) -> list[str]:
    """Return a note if warren_load_fixed changed the hollow workers of only some runs, which remain comparable."""
    repairs_by_run = [
        set(hollow_repairs(names_in_setting(document["run"], "repairs"), names_in_setting(document["run"], "fixed")))
        for document in documents
        if "hollow" in document["run"]["marks"]
    ]
    differing = sorted({name for repairs in repairs_by_run for name in repairs ^ repairs_by_run[0]})
    return [f"Only some runs' hollow workers imitated {all_of(differing)}."] if differing else []


def _recorded(document: Results) -> dict[str, str]:
    run, measurements = document["run"], document["measurements"]
    recorded = {name: _format_value(value(document)) for name, _setting, value in _RECORDED}
    for name, phase in PHASES.items():
        if isinstance(section := measurements.get(name), phase.result):
            recorded |= phase.conditions(section)
    recorded[_METHOD] = _format_value(run["method"])
    recorded["profiles"] = "on" if run.get("profiling") else "off"
    if "cold" in measurements.containers:
        recorded["image pull"] = "on" if measurements.containers.cold else "off"
    recorded[_MANAGERS] = _format_value(len(document["environment"].get("managers", ())) or None)
    recorded["number of generators"] = _format_value(len(document["environment"].get("generators") or ()) or 1)
    return {name: text for name, text in recorded.items() if text is not None}


def _sentence(name: str, before: str, after: str) -> str:
    only_side = f"Only the {'base' if before == 'on' else 'new run'}"
    if name == "profiles":
        return f"{only_side} took profiles, which slows Warren down."
    if name == "image pull":
        return f"{only_side} had to pull the image, which delays its containers."
    return f"Not the same {name}: {before}, now {after}." + (" Repeat the older run." if name == _METHOD else "")


def _settings(document: Results) -> dict[str, str]:
    """Return the run's non-default settings. File settings that are compared by checksum are omitted."""
    settings = document["run"].get("settings", {}).items()
    skipped = _IGNORED | document["run"].get("digests", {}).keys()
    return {
        name: _format_value(value) or json.dumps(value, sort_keys=True)
        for name, value in settings
        if name not in skipped
    }


def _setting_differences(base: Results, new: Results, compared_conditions: t.Collection[str]) -> Iterator[str]:
    if "settings" not in base["run"] or "settings" not in new["run"]:
        return
    before, after = _settings(base), _settings(new)
    for name in sorted(before.keys() | after.keys()):
        if before.get(name) != after.get(name) and _CONDITION_OF_SETTING.get(name) not in compared_conditions:
            yield _sentence(f"warren_load_{name}", before.get(name, "the default"), after.get(name, "the default"))
    before, after = base["run"].get("digests", {}), new["run"].get("digests", {})
    for name in sorted(before.keys() | after.keys()):
        if before.get(name) != after.get(name) and _CONDITION_OF_SETTING.get(name) not in compared_conditions:
            yield f"Not the same content of warren_load_{name}."


def _services_file_differences(base: Results, new: Results) -> Iterator[str]:
    """The digest of a workload leaves out values and commands, so only the file's checksum shows that they changed."""
    checksums = {
        run["run"].get("digests", {}).get("services_file") for run in (base, new) if _SERVICES in _recorded(run)
    }
    if len(checksums - {None}) > 1:
        yield "Not the same content of warren_load_services_file."


def _mark_differences(base: Results, new: Results) -> Iterator[str]:
    marks = [set(document["run"]["marks"]) for document in (base, new)]
    for mark in sorted(marks[0] ^ marks[1]):
        yield f"Only the {'base' if mark in marks[0] else 'new run'} carries the mark {mark}."


def _limit_differences(base: Results, new: Results) -> Iterator[str]:
    limits = [
        {entry["id"]: entry["limits"] for entry in document["judgement"]["objectives"] if entry["direction"] != "equal"}
        for document in (base, new)
    ]
    changed = [name for name in limits[0] if name in limits[1] and limits[0][name] != limits[1][name]]
    # Limits are compared only between runs of the same scale, because each scale has its own limits.
    # The limit of an "equal" objective is ignored, because it is a measured value that the table already shows.
    if changed and base["run"].get("scale") == new["run"].get("scale"):
        yield f"Not the same limits of {', '.join(changed[:3])}{' and more' if len(changed) > 3 else ''}."


class Machine(t.NamedTuple):
    """The properties of a host that affect its performance.

    ``kind`` is (role, OS, kernel, cores, CPU model), with the OS and kernel versions truncated to major.minor.
    """

    kind: tuple[str, ...]
    memory: float
    text: str

    def is_equivalent(self, other: Machine) -> bool:
        """Return whether two hosts are equivalent. Memory may differ by 5 %, as it varies within a machine type."""
        return self.kind == other.kind and math.isclose(self.memory, other.memory, rel_tol=0.05)


def machines(document: Results) -> tuple[Machine, ...]:
    """Return the hosts of a run, in an order that does not depend on their names."""
    hosts = []
    for host in document["environment"].get("hosts") or []:
        role = str(host.get("kind") or "host")
        system = re.sub(r"(\d+\.\d+)(\.\d+)+", r"\1", str(host.get("os")))
        kernel = re.sub(r"(\d+\.\d+).*", r"\1", str(host.get("kernel")))
        kind = (role, system, kernel, str(value_of(host.get("cores"))), str(host.get("cpu_model")))
        hosts.append(Machine(kind, value_of(host.get("memory")) or 0, f"{role}: {host_text(host)}"))
    return tuple(sorted(hosts))


def _host_differences(base: Results, new: Results) -> Iterator[str]:
    before, after = machines(base), machines(new)
    if not (before and after):
        return
    if len(before) != len(after):
        yield f"Not the same number of hosts: {len(before)}, now {len(after)}."
    removed, added = [], list(after)
    for host in before:
        if match := next(filter(host.is_equivalent, added), None):
            added.remove(match)
        else:
            removed.append(host)
    if removed and added:
        yield f"Not the same hosts: {removed[0].text}; now {added[0].text}."


def _format_value(value: object) -> str | None:
    """Format a condition's value for comparison and display. Numbers are rounded to remove floating-point noise."""
    numeric = value_of(value)
    if numeric is not None:
        return str(int(numeric)) if numeric.is_integer() else f"{numeric:.10g}"
    return str(value) if isinstance(value, (str, bool)) and value != "" else None
