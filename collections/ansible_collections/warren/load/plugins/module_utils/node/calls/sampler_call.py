# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options and the work of module sampler."""

from __future__ import annotations

import contextlib
import re
import typing as t

from ..containers import containerd
from ..processes import identity, supervision
from ..processes.targets import Target
from ..sampler import growth_rates, sampler
from ..state import state_folder

ARGUMENTS: dict[str, dict[str, object]] = {
    "state": {"type": "str", "choices": ["started", "stopped"], "default": "started"},
    "dir": {"type": "path", "required": True},
    "run_id": {"type": "str"},
    "processes": {
        "type": "list",
        "elements": "dict",
        "options": {
            "name": {"type": "str", "required": True},
            "kind": {"type": "str", "choices": list(sampler.KINDS), "default": "manager"},
            "pid_file": {"type": "path"},
            "match": {"type": "str"},
            "listens": {"type": "str"},
            "api_addresses": {"type": "list", "elements": "str"},
            "metrics_url": {"type": "str"},
            "pprof_url": {"type": "str"},
            "log_file": {"type": "path"},
            "stats_file": {"type": "path"},
            "transient": {"type": "bool", "default": False},
        },
    },
    "interval": {"type": "float", "default": 1.0},
    "scrape": {"type": "float", "default": 5.0},
    "seconds": {"type": "float", "default": 3600},
    "images": {"type": "list", "elements": "str", "default": []},
    "memory_limits": {"type": "dict", "default": {}},
    "peers": {"type": "dict", "default": {}},
    "steady_from": {"type": "float"},
    "steady_to": {"type": "float"},
    "shortest": {"type": "float", "default": growth_rates.MIN_MEMORY_WINDOW},
    "fetch_to": {"type": "path"},
    "label": {"type": "str", "default": "host"},
    "_sockets": {"type": "dict", "default": {}},
    "_for_trends": {"type": "bool", "default": False},
    "_read_only": {"type": "bool", "default": False},
    "_resumes": {"type": "bool", "default": False},
    "_retired": {"type": "list", "elements": "str", "default": []},
}
REQUIRED_IF = [("state", "started", ["run_id", "processes"])]


def start(params: dict[str, t.Any]) -> dict[str, object]:
    """Validate the options and start a sampler (state=started)."""
    targets = [Target(**raw) for raw in params["processes"]]
    for target in targets:
        try:
            re.compile(target.match or "")
        except re.error as error:
            raise supervision.SupervisionError(
                f"processes: match {target.match!r} is not a regular expression: {error}."
            ) from error
    for option in ("interval", "scrape", "seconds"):
        if not params[option] > 0:
            raise supervision.SupervisionError(f"{option} is {params[option]:g}: give a number above 0.")
    timing = {name: params[name] for name in ("interval", "scrape", "seconds")}
    images = params["images"]
    sockets = params.get("_sockets") or {}
    images_pulled = sampler.images_present(images, list(sockets.values())) if images else None
    for kind, limit in params["memory_limits"].items():
        if kind not in sampler.KINDS or type(limit) not in (int, float) or not limit >= 0:
            raise supervision.SupervisionError(
                f"memory_limits has {kind}: {limit!r}: give a number of MB for one of {', '.join(sampler.KINDS)}."
            )
    peers = {name: str(address) for name, address in params["peers"].items()}
    # The sampler of a killed run has the samples of its first part.
    kept_pid = sampler.running_pid(params["dir"], params["run_id"]) if params.get("_resumes") else None
    pid, replaced_run_id = (
        (kept_pid, "")
        if kept_pid
        else sampler.start(
            params["dir"],
            params["run_id"],
            targets,
            images=images,
            images_pulled=images_pulled,
            memory_limits=params["memory_limits"],
            peers=peers,
            sockets=sockets,
            time_syncs=not params.get("_read_only"),
            for_trends=bool(params.get("_for_trends")),
            **timing,
        )
    )
    syncs = sampler.sync_times(params["dir"])
    result: dict[str, object] = {
        "changed": True,
        "pid": pid,
        "ended": replaced_run_id,
        "image_at_hand": images_pulled,
        "sync_times": syncs,
    }
    if unreadable := sampler.unreadable_at_start(params["dir"], targets):
        result["_unreadable"] = unreadable
    if sockets and images_pulled is not None:
        with contextlib.suppress(containerd.ContainerdError):
            result["_containers"] = [
                container for path in set(sockets.values()) for container in containerd.containers_of(path, images)
            ]
    return result


def run(params: dict[str, t.Any], check_mode: bool) -> dict[str, object]:
    """Return the module's result."""
    try:
        if check_mode:
            record = identity.running_record(f"{params['dir']}/pid.json")
            return {"changed": params["state"] == "started" or record is not None, "ended": ""}
        if params["state"] == "started":
            return start(params)
        if params["run_id"]:
            window = (params["steady_from"], params["steady_to"])
            samples = sampler.collect(params["dir"], params["run_id"], window, params["shortest"], params["_retired"])
            return {"changed": True, "ended": params["run_id"], **samples}
        stopped_run_id = sampler.stop(params["dir"])
        supervision.remove([params["dir"]])
    except supervision.SupervisionError as error:
        return {"failed": True, "msg": str(error), "log_tail": error.log_tail}
    except state_folder.StateFolderError as error:
        return {"failed": True, "msg": str(error)}
    except OSError as error:
        return {"failed": True, "msg": f"The sampler cannot use {error.filename or params['dir']}: {error.strerror}."}
    return {"changed": bool(stopped_run_id), "ended": stopped_run_id}
