# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options and the work of module containers."""

from __future__ import annotations

import contextlib
import functools
import os
import subprocess
import time
import typing as t
from collections.abc import Iterator

from ...records import journal
from ...records.events import ContainersSeen
from ...records.run_names import is_run_id
from ...records.sampling import Removal
from ...records.unreadable import UnreadableTally
from ..containers import containerd, containers
from ..processes import embedded

ARGUMENTS: dict[str, dict[str, object]] = {
    "runs_dir": {"type": "path"},
    "doing": {"type": "bool", "default": False},
    "pull": {"type": "str"},
    "ids": {"type": "list", "elements": "str", "default": []},
    "known": {"type": "list", "elements": "str"},
    "orphans": {"type": "bool", "default": False},
    "patience": {"type": "float", "default": 0.0},
    "_try": {"type": "str"},
    "_config": {"type": "path"},
    "_strays": {"type": "dict"},
    "_overdue": {"type": "list", "elements": "str", "default": []},
    "_sockets": {"type": "list", "elements": "str", "default": []},
}
REQUIRED_IF = [("orphans", True, ["known"])]
# The cleanup playbook keeps its journal in this folder. It lists containers that appeared after a run was killed.
CLEANUP = "cleanup"


class _Params(t.TypedDict):
    """The module's options, after Ansible has validated them."""

    runs_dir: str | None
    doing: bool  # only report containerd's progress in starting containers
    pull: str | None  # an image to pull, instead of removing containers
    ids: list[str]
    known: list[str] | None  # the containers that have an owner; if None, there are no orphans
    orphans: bool
    patience: float  # seconds to wait without progress for Warren to remove them, or for the pull
    _try: str | None  # start and remove one container of this image
    _config: str | None  # for the host's containerd, if that must be started for the trial
    _strays: dict[str, list[str]] | None  # also remove the stopped containers of its `images`, except those in `before`
    _overdue: list[str]  # those of `ids` that need no wait
    _sockets: list[str]


def clean(params: _Params, check_mode: bool, address: str = "") -> Removal:
    """Remove the containers that the options select, and return the module's result. Raises ContainerdError."""
    address = address or containerd.socket_path()
    ids = set(params["ids"])
    unreadable = UnreadableTally()
    if ids:
        containerd.container_states(
            address, containerd.TEARDOWN_TIMEOUT, unreadable.callback_for(containerd.LIST_OUTPUT_LABEL)
        )
    leftovers = containerd.wait_for_removal(address, ids, params["patience"], params.get("_overdue") or ())
    if strays := params.get("_strays"):
        new_ids = containerd.containers_of(address, strays["images"]).difference(strays["before"], leftovers)
        states_now = containerd.states_with_orphans(address) if new_ids else {}
        leftovers |= {
            container: containerd.STOPPED for container in new_ids if states_now.get(container) == containerd.STOPPED
        }
    orphans = {}
    if params["known"] is not None:
        present_states = containerd.states_with_orphans(address)
        known_ids = ids | set(params["known"])
        orphans = {container: state for container, state in present_states.items() if container not in known_ids}
    spared = set() if params["orphans"] else set(orphans)
    to_remove = {*leftovers, *orphans} - spared
    running_at = {container: time.time() for container, state in leftovers.items() if state == containerd.RUNNING}
    remaining = spared | (to_remove if check_mode else containerd.remove(address, to_remove))
    states = list(leftovers.values())
    return Removal(
        changed=bool(to_remove),
        running=states.count(containerd.RUNNING),
        stopped=states.count(containerd.STOPPED),
        left=sum(container in remaining for container in leftovers),
        orphans=orphans,
        orphans_left=sum(container in remaining for container in orphans),
        silent="",
        unreadable=unreadable.rows(),
        _running_at=running_at,
    )


def ids_by_run(runs_dir: str) -> dict[str, list[str]]:
    """Return the container ids of every run that has a journal under ``runs_dir``, by run id."""
    names = sorted(filter(is_run_id, os.listdir(runs_dir))) if os.path.isdir(runs_dir) else []
    names.append(CLEANUP)
    ids = {name: _container_ids(os.path.join(runs_dir, name, "journal.jsonl")) for name in names}
    return {name: run_ids for name, run_ids in ids.items() if run_ids}


def _container_ids(path: str) -> list[str]:
    polls = (event for event in journal.read(path) if isinstance(event, ContainersSeen))
    return list(dict.fromkeys(container for poll in polls for ids in poll.of.values() for container in ids))


def run(params: _Params, check_mode: bool) -> dict[str, object]:
    """Return the module's result."""
    if params["runs_dir"]:
        return {"changed": False, "runs": ids_by_run(params["runs_dir"])}
    if image := params.get("_try"):
        return _try(image, params["patience"], params.get("_config") or "")
    sockets = params.get("_sockets") or [containerd.socket_path()]
    return functools.reduce(_combine, (_run_on(address, params, check_mode) for address in sockets))


def _combine(first: dict[str, object], second: dict[str, object]) -> dict[str, object]:
    """Combine the results for two containerds on one host."""

    def merge(left: t.Any, right: t.Any) -> object:  # any two values of one key
        if isinstance(left, str):
            return "; ".join(filter(None, (left, right)))
        return left | right if isinstance(left, (bool, dict)) else left + right

    return first | {key: merge(first[key], value) if key in first else value for key, value in second.items()}


def _run_on(address: str, params: _Params, check_mode: bool) -> dict[str, object]:
    """Return the module's result for the containerd at ``address``."""
    if params["doing"]:
        try:
            progress = containerd.progress(address)
        except containerd.ContainerdError as error:
            return {"changed": False, "doing": f"containerd does not answer ({error})", "silent": str(error)}
        return {"changed": False, "doing": containerd.describe_progress(progress), "_progress": [progress]}
    image = params["pull"]
    try:
        if not image:
            return clean(params, check_mode, address)
        missing = bool(containerd.missing_images(address, [image]))
        if missing and not check_mode:
            containerd.pull(address, image, params["patience"])
    except containerd.ContainerdError as error:
        if image:
            return {"failed": True, "msg": f"The image {image} cannot be pulled: {error}."}
        # Containers keep running while containerd is down, so count their shim processes instead.
        shim_count = len(containers.shim_pids(set(params["ids"])))
        counts = Removal(running=shim_count, stopped=0, left=shim_count, orphans={}, orphans_left=0)
        return counts | Removal(changed=False, silent=str(error), _remedy=containerd.how_to_start(address))
    return {"changed": missing, "silent": ""}


def _try(image: str, pull_timeout: float, config: str) -> dict[str, object]:
    """Run a container on the host's containerd, which owes nothing to the tested build."""
    address = containerd.SOCKETS[-1]
    try:
        with _running(address, config):
            is_missing = containerd.missing_images(address, [image])
            if is_missing:
                containerd.pull(address, image, pull_timeout)
            containerd.try_container(address, image)
            if is_missing:  # the worker should still pull it itself
                with contextlib.suppress(containerd.ContainerdError):
                    containerd.run_ctr(address, "images", "remove", "--sync", image)
    except (containerd.ContainerdError, OSError) as error:
        return {"failed": True, "msg": str(error), "_ended": isinstance(error, containerd.ContainerEnded)}
    return {"changed": False}


@contextlib.contextmanager
def _running(address: str, config: str) -> Iterator[None]:
    """Run the host's containerd with ``config`` during the block, unless it is running already. Raises OSError."""
    if not config or containerd.is_listening(address):
        yield
        return
    argv, quiet = [embedded.DAEMON, "--config", config], subprocess.DEVNULL
    with subprocess.Popen(argv, stdin=quiet, stdout=quiet, stderr=quiet) as daemon:  # pylint: disable=ansible-bad-function
        try:
            deadline = time.monotonic() + containerd.CTR_TIMEOUT
            while daemon.poll() is None and not containerd.is_listening(address) and time.monotonic() < deadline:
                time.sleep(containerd.POLL_INTERVAL / 20)
            yield
        finally:
            daemon.terminate()
