# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Infer what users' objectives and the results of earlier releases do not declare. PRIVATE to the collection.

Only this file reads the prefix of an id, or parses a stored sentence. New objectives and findings need no entry.
"""

from __future__ import annotations

import functools
import json
import re
import shlex
import typing as t
from pathlib import Path

from ansible.module_utils.common.yaml import HAS_YAML, yaml_load

from .cause_evidence import objective_id
from .model import Kind

# For each family, the id prefixes of its objectives and of its findings.
_PREFIXES = {
    "crash": ("process-stability", "process-|log-|start-crash|worker-errors|retries"),
    "writes": ("writes-applied|lost-writes", "writes-"),
    "replies": ("wrong-replies", "wrong-replies"),
    "refusals": ("calls-refused", "rpc-refused"),
    "failover": (
        "writes-recovered|failover-|write-outage|read-outage|wrong-target",
        "writes-never|write-outage|later-outage|leader|wrong-target|slow-",
    ),
    "calls": (
        "calls-answered|api-latency|write-latency|list-average|request-rate|looks-answered",
        "latency-|throughput-errors|periodic-stall|rpc-slow",
    ),
    "reads": ("reads-during", "reads-"),
    "creates": ("failed-creations|service-creation|create-p99|churn-failures", "create-|churn-(slow|late)|slow-"),
    "workers": (
        "worker-undetected|worker-detection|replicas-|workers-back",
        "start-reason|workers-|placed-on-lost|containers-missing",
    ),
    "containers": (
        "containerd-|containers-(died|stable|running|stopped)|load-held|schedule|start-p99",
        "container|start-reason|starts-|nodes-skipped|not-running|load-short|heartbeats-|schedul|burst-|slow-",
    ),
    "rollout": ("scale-converged|update-", "start-reason|unconverged-|downtime-|not-stopped-|slow-"),
    "memory": ("(manager|worker)-memory|memory-|(goroutines|files)-plateau", "memory-|rising-memory|measuring-was"),
    "leaks": ("leaked-|failed-records", "leak|failed-records"),
    "capacity": ("capacity-", "slow-"),
    "cleanup": ("no-leftover|left-on-hosts|delete-p99", "records-(left|stuck)|services-left|left-on-hosts|slow-"),
}
_ROLES = {
    "code": r"cause-.*-sleeping$",
    "commits": r"cause-.*-(raft|disk)$",
    "cause": r"cause-.*-(reply-size|stop-reports|reconnect)$|start-reason",
    "profile": "cause-",
    "hardware": "slow-",
    "busy": "audit-void|less-offered|send-lag|manager-disturbed|host-floor",
    "notice": "waste-|not-found-|fault-not-as-planned",
}
_STATED = {
    "process-stability": "process-",
    "calls-answered": "latency-errors|less-offered",
    "wrong-replies": "wrong-replies",
    "containers-running": "starts-failed|not-running$|phase-failed-await",
    "containers-stable": "containers-(bystanders|changed)",
    "replicas-missing": "workers-lost",
}
_ROUTINE = (
    "reads-during|failed-creations|list-average|calls-(answered|refused)|wrong-(replies|target)|writes-applied|"
    "containers-(died|stable|running|stopped)|containerd-|workers-kept|process-stability|no-leftover|left-on-hosts"
)


def family(name: str) -> str:
    """Return the family of the objective with this id. One that has no known prefix is its own family."""
    return next(
        (family_name for family_name, (pattern, _findings) in _PREFIXES.items() if re.match(pattern, name)), name
    )


@functools.cache
def built_in() -> dict[str, dict[str, t.Any]]:
    """Return the built-in objectives by id. A module on a host has no such file, but it is given their rows."""
    path = Path(__file__).parents[3] / "roles/load/files/objectives.yml"
    return {row["id"]: row for row in yaml_load(path.read_bytes())} if HAS_YAML and path.is_file() else {}


def kind(entry: t.Mapping[str, object]) -> Kind:
    """Return what a row or a judgement declares. Where it is silent, the built-in objective with its id decides."""
    declared = {**built_in().get(objective_id(entry), {}), **entry}
    return t.cast(Kind, {key: declared[key] for key in Kind.__annotations__ if declared.get(key) is not None})


def is_folded(entry: t.Mapping[str, object]) -> bool:
    return bool(entry.get("folded") if "family" in entry else re.match(_ROUTINE, str(entry["id"])))


def basis(entry: t.Mapping[str, t.Any]) -> dict[str, str]:
    """Return the ``basis`` of a judgement."""
    if "basis" in entry:
        return dict(entry["basis"])
    text = str(entry.get("shown") or "").partition("(")[2].removesuffix(")")
    match = re.match(r"(?P<interval>\S+ to [^ ,]+)?(?P<samples>of [^,]+)?(, )?(?P<rest>.*)", text)
    return {name: part for name, part in match.groupdict().items() if part} if match else {}


def reason(judgement: t.Mapping[str, object]) -> str:
    """Return the ``reason`` for a run's verdict."""
    return str(judgement.get("reason") or str(judgement["summary"]).split(": ", 1)[-1])


def advice_and_command(text: str) -> tuple[str, str]:
    """Split a stored sentence into ``(advice, command)``. ``command`` is "" if the sentence does not end in one."""
    match = re.fullmatch(r"(.*?): ((?:ansible-playbook|sudo) .*)", text)
    return (match[1], match[2]) if match else (text, "")


def _offer(command: str) -> dict[str, object]:
    """Return the keys ``offer`` and ``arguments`` for a command that an earlier release stored only as text."""
    if "warren.load.profile_view" in command:
        arguments: dict[str, str] = {}
        try:
            for word in shlex.split(command)[3::2]:
                name, _equals, value = word.partition("=")
                arguments.update(json.loads(word) if word.startswith("{") else {name: value})
        except ValueError:  # it was cut short
            return {}
        return {"offer": "profile-view", "arguments": arguments}
    if "warren.load.cleanup" in command:
        return {"offer": "cleanup"}
    return {"offer": "real-workers"} if "warren_load_worker_kind=real" in command else {}


def finding(row: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Return a stored finding with the keys that link it to its cause."""
    if "families" in row:
        return dict(row) if "offer" in row else {**row, **_offer(row.get("command", ""))}
    name = str(row.get("id"))
    families = [family_name for family_name, (_objectives, pattern) in _PREFIXES.items() if re.match(pattern, name)]
    role = next((role_name for role_name, pattern in _ROLES.items() if re.match(pattern, name)), "")
    advice, command = advice_and_command(row["because"])
    return {
        **_offer(command),
        **row,
        "id": name,
        "families": name.split("-")[1].split("+") if name.startswith("cause-") else families,
        "role": role,
        "phase": name.partition("phase-failed-")[2],
        "objective": next((objective for objective, pattern in _STATED.items() if re.match(pattern, name)), ""),
        "advice": advice if command or role in ("cause", "hardware") else "",
        "command": command,
    }
