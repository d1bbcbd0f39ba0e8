# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists and removes Warren's containers on this host, using containerd's `ctr` command.

Only Warren's containerd namespace is used, so other containers are never read or changed.
"""

from __future__ import annotations

import contextlib
import os
import re
import select
import shutil
import socket
import socket as sockets
import subprocess
import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor

from ..processes import embedded
from ..system import commands
from . import containers

# The sockets of Warren's embedded containerd and of the system's containerd.
SOCKETS = (embedded.SOCKET, "/run/containerd/containerd.sock")
NAMESPACE = "warren"
SNAPSHOTTER = "overlayfs"  # the default of the client library that Warren uses
TRIAL_ID = "warren-load-trial"
TRIAL_SECONDS = 1.0
CTR_TIMEOUT = 30.0  # timeout in seconds for one ctr call; a call can take over 10 s on an emulated host
# Timeout in seconds for one ctr call during teardown, when containerd is slow because it queries every shim.
TEARDOWN_TIMEOUT = 180.0
PULL_TIMEOUT = 60.0  # maximum seconds to wait for image pulls in progress
PULL_STALL_TIMEOUT = 10.0  # seconds without progress after which an image pull counts as abandoned
POLL_INTERVAL = 1.0  # seconds between polls of containerd
CONNECT_TIMEOUT = "20s"  # ctr's timeout for connecting to containerd
DELETE_BATCH_SIZE = 10  # number of containers to delete with one ctr command
PARALLEL_DELETES = 16  # number of ctr delete commands to run in parallel; they mostly wait for the kernel
# The HTTP/2 client preface and an empty SETTINGS frame.
HTTP2_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
UNPACKING_PREFIX = "extract-"  # name prefix of a snapshot whose image layer is still being unpacked
RUNNING, STOPPED = "running", "stopped"
STATES = {"CREATED": STOPPED, "STOPPED": STOPPED} | dict.fromkeys(("RUNNING", "PAUSED", "PAUSING", "UNKNOWN"), RUNNING)
IDENTIFIER = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")
LIST_OUTPUT_LABEL = "ctr's lists"  # the name used in warnings about unparsable `ctr ... list` output


class ContainerdError(Exception):
    """A request to containerd failed. The message is a sentence fragment, for use in a longer error message."""


class ContainerEnded(ContainerdError):
    """A container started, but did not keep running."""


def socket_path() -> str:
    """Return the path of the first containerd socket that exists, or else the system's default path."""
    return next((path for path in SOCKETS if os.path.exists(path)), SOCKETS[-1])


def is_listening(address: str = "") -> bool:
    """Return whether containerd's socket accepts a connection."""
    with socket.socket(socket.AF_UNIX) as probe:
        probe.settimeout(1.0)
        return probe.connect_ex(address or socket_path()) == 0


def can_ask(address: str) -> bool:
    """Return whether this login has what it takes to ask a containerd. Only then does its silence mean anything."""
    return bool(shutil.which("ctr")) and (os.geteuid() == 0 or is_listening(address))


def how_to_start(address: str) -> str:
    """Return a sentence that says how to get the containerd of this socket running again."""
    if embedded.is_socket(address):
        return "Restart the node: it is Warren's embedded containerd, which only Warren starts."
    return "Start the host's containerd service, or install it."


def run_ctr(address: str, *arguments: str, timeout: float = CTR_TIMEOUT, lenient: bool = False) -> str:
    """Run ctr in Warren's namespace, and return its stdout.

    Raises ContainerdError on failure. With ``lenient``, a non-zero exit code is ignored.
    """
    try:
        process = commands.execute(ctr_command(address, *arguments), timeout)
    except FileNotFoundError as error:
        raise ContainerdError("the program ctr, which comes with containerd, is not installed") from error
    except OSError as error:
        raise ContainerdError(f"ctr: {error.strerror}") from error
    except subprocess.TimeoutExpired as error:
        raise ContainerdError(f"containerd did not answer within {timeout:g} s") from error
    if process.returncode and not lenient:
        raise ContainerdError(_error_reason(process.stderr))
    return process.stdout


def container_states(
    address: str, timeout: float = CTR_TIMEOUT, on_unreadable: Callable[[str], None] | None = None
) -> dict[str, str]:
    """Return the state of each container (``running`` or ``stopped``), by id. Raises ContainerdError.

    A container without a task counts as stopped. The callback ``on_unreadable`` receives each line of ctr output
    that cannot be parsed.
    """
    names = [line.strip() for line in run_ctr(address, "containers", "list", "--quiet", timeout=timeout).splitlines()]
    heading, *rows = run_ctr(address, "tasks", "list", timeout=timeout).splitlines() or [""]
    tasks = {}
    bad_lines = [heading] if heading.split() != ["TASK", "PID", "STATUS"] and (heading or names) else []
    for line in filter(str.strip, rows):
        fields = line.split()
        if len(fields) == 3 and fields[1].isdigit() and fields[2] in STATES:
            tasks[fields[0]] = STATES[fields[2]]
        else:
            bad_lines.append(line)
    # A container with no listed task counts as stopped, or as running if part of the task list could not be parsed.
    states = dict.fromkeys(filter(IDENTIFIER.fullmatch, names), RUNNING if bad_lines else STOPPED)
    if on_unreadable is not None:
        for line in [*(name for name in names if name and name not in states), *bad_lines]:
            on_unreadable(line)
    return states | tasks


def containers_of(address: str, images: Iterable[str]) -> set[str]:
    """Return the ids of the containers that were created from one of the images. Raises ContainerdError."""
    image_names = set(images)
    rows = map(str.split, run_ctr(address, "containers", "list", timeout=TEARDOWN_TIMEOUT).splitlines()[1:])
    return {row[0] for row in rows if image_names.intersection(row[1:2]) and IDENTIFIER.fullmatch(row[0])}


def states_with_orphans(address: str) -> dict[str, str]:
    """Return the state of each container (``running`` or ``stopped``), by id.

    Includes orphans: containers that containerd no longer lists, but whose shim is still running.
    """
    listed_states = container_states(address, TEARDOWN_TIMEOUT)
    return {
        container: RUNNING if runs else STOPPED for container, runs in containers.running_by_container(address).items()
    } | listed_states


def is_hung(address: str) -> bool:
    """Return whether containerd is hung, meaning that it does not answer a new connection in time. Raises OSError.

    Only the HTTP/2 handshake is tested, which even a busy containerd answers promptly. The check starts no process.
    """
    with sockets.socket(sockets.AF_UNIX) as connection:
        connection.settimeout(CTR_TIMEOUT)
        connection.connect(address)
        connection.sendall(HTTP2_PREFACE)
        # Wait in ten short steps, so that a suspension of the whole host cannot use up the entire timeout.
        return not any(select.select([connection], [], [], CTR_TIMEOUT / 10)[0] for _step in range(10))


def progress(address: str) -> dict[str, int]:
    """Count the downloads, the layers being unpacked, and Warren's containers. Raises ContainerdError."""
    pulls = _active_pulls(address)
    unpacking = sum(pull.startswith(UNPACKING_PREFIX) for pull in pulls)
    states = list(container_states(address).values())
    downloads, running = len(pulls) - unpacking, states.count(RUNNING)
    return {"downloads": downloads, "unpacking": unpacking, "created": len(states), "running": running}


def describe_progress(*parts: dict[str, int]) -> str:
    """Describe the sum of results of progress(), such as ``1 download, 150 being unpacked, 12 created``."""
    downloads, unpacking, created, running = (
        sum(part[name] for part in parts) for name in ("downloads", "unpacking", "created", "running")
    )
    counts = {
        "download" if downloads == 1 else "downloads": downloads,
        "being unpacked": unpacking,
        "created": created,
        "running": running,
    }
    return ", ".join(f"{count} {label}" for label, count in counts.items() if count) or "nothing yet"


def _active_pulls(address: str) -> list[str]:
    """Return a line for each active download, with its size so far, and for each layer that is being unpacked."""
    # Drop the third column, the download's age, which changes even without progress.
    downloads = [" ".join(line.split()[:2]) for line in run_ctr(address, "content", "active").splitlines()[1:]]
    return downloads + [
        line for line in run_ctr(address, "snapshots", "list").splitlines() if line.startswith(UNPACKING_PREFIX)
    ]


def missing_images(address: str, images: Iterable[str]) -> list[str]:
    """Return the images that containerd has not pulled yet. Raises ContainerdError."""
    pulled = set(run_ctr(address, "images", "list", "--quiet").split())
    return [image for image in images if image not in pulled]


def pull(address: str, image: str, timeout: float) -> None:
    """Pull an image in the same way as Warren does. Raises ContainerdError."""
    # Warren uses plain HTTP for registries on localhost.
    is_local = image.startswith(("127.0.0.1:", "localhost:", "[::1]:"))
    options = ["--plain-http"] if is_local else []
    # Unlike Warren, ctr 2 leaves the download to the daemon, which lacks the login's proxy and CA. It also fetches the
    # manifests of other platforms, which an archive may lack.
    if "--skip-metadata" in run_ctr(address, "images", "pull", "--help"):
        options += ["--local", "--skip-metadata"]
    run_ctr(address, "images", "pull", *options, image, timeout=timeout)


def try_container(address: str, image: str) -> None:
    """Start a container from a pulled image as Warren does, and try to remove it.

    Raises ContainerdError if it does not start, or ContainerEnded if it does not keep running.
    """
    options = ["--detach", "--null-io", "--snapshotter", SNAPSHOTTER]
    # Warren sets no CPU shares. The default of ctr would need the controller `cpu`, which a host may lack.
    if "--cpu-shares" in run_ctr(address, "run", "--help"):
        options.append("--cpu-shares=0")
    try:
        run_ctr(address, "run", *options, image, TRIAL_ID)
        time.sleep(TRIAL_SECONDS)
        if container_states(address).get(TRIAL_ID) != RUNNING:
            raise ContainerEnded(f"its container ended within {TRIAL_SECONDS:g} s")
    finally:
        with contextlib.suppress(ContainerdError):
            remove(address, [TRIAL_ID])


def wait_for_removal(
    address: str, ids: Iterable[str], stall_timeout: float, overdue: Iterable[str] = ()
) -> dict[str, str]:
    """Wait for Warren to remove the containers, and return the state of each one that remains, by id.

    Gives up only after ``stall_timeout`` seconds without progress, so a slow host gets as long as it needs. Does not
    wait for the ``overdue`` ones, which have had their time. Raises ContainerdError.
    """
    container_ids, overdue_ids = set(ids), set(overdue)
    if stall_timeout:
        _await_pulls(address, container_ids)
    seen_states: set[tuple[str, str | None]] = set()
    last_progress = 0.0
    while True:
        remaining = {
            container: state for container, state in states_with_orphans(address).items() if container in container_ids
        }
        states = {(container, remaining.get(container)) for container in container_ids}
        if states - seen_states:  # only a container state not seen before counts as progress
            seen_states |= states
            last_progress = time.monotonic()
        if remaining.keys() <= overdue_ids or time.monotonic() >= last_progress + stall_timeout:
            return remaining
        time.sleep(POLL_INTERVAL)


def _await_pulls(address: str, container_ids: set[str]) -> None:
    """Wait for the image pulls in progress to finish.

    When a pull finishes, the worker starts its container even if Warren has deleted that container in the meantime.
    """
    deadline = time.monotonic() + PULL_TIMEOUT
    previous_status: list[str] = []
    last_progress = 0.0
    while time.monotonic() < deadline and container_ids - container_states(address, TEARDOWN_TIMEOUT).keys():
        pulls = _active_pulls(address)
        # The snapshot key is the first two words of the line, because the key itself contains a space.
        keys = [" ".join(pull.split()[:2]) for pull in pulls if pull.startswith(UNPACKING_PREFIX)]
        pull_status = pulls + (run_ctr(address, "snapshots", "usage", *keys, lenient=True).splitlines() if keys else [])
        now = time.monotonic()
        if pull_status != previous_status:
            previous_status, last_progress = pull_status, now
        elif not pull_status or now > last_progress + PULL_STALL_TIMEOUT:
            return
        time.sleep(POLL_INTERVAL)  # after the last pull, this pause lets the worker create the container


def remove(address: str, ids: Iterable[str]) -> set[str]:
    """Kill and delete containers, with their tasks, shims and snapshots. Return the ids of those that remain.

    Retries as long as each round removes some, so a slow host gets as long as it needs. Raises ContainerdError if
    containerd does not respond.
    """
    all_ids = remaining = set(ids)
    before: set[str] = set()
    failure = None
    while remaining and remaining != before:
        before, failure = remaining, None
        try:
            _delete_in_batches(address, sorted(remaining))
        except ContainerdError as error:
            failure = error
        remaining = before & container_states(address, TEARDOWN_TIMEOUT).keys()
    if remaining and failure:
        raise failure
    return remaining | _kill_shims(all_ids - remaining)


def remove_containers_of(address: str, images: Iterable[str]) -> dict[str, str]:
    """Remove the containers of the images, and return the state that each had, by id. Raises ContainerdError."""
    ids = containers_of(address, images)
    states = {container: state for container, state in container_states(address).items() if container in ids}
    if remaining := remove(address, ids):
        raise ContainerdError(f"the container {min(remaining)} could not be removed")
    return states


def remove_images(address: str, images: list[str]) -> list[str]:
    """Remove those of the images that containerd has, and return them. Raises ContainerdError.

    This runs the garbage collector, which also removes the snapshots of containers whose creation failed.
    """
    missing = missing_images(address, images)
    pulled = [image for image in images if image not in missing]
    if pulled:
        run_ctr(address, "images", "remove", "--sync", *pulled)
    return pulled


def _kill_shims(ids: set[str]) -> set[str]:
    """Kill the shims and processes of containers that containerd no longer lists. Return the ids that survive."""
    deadline = time.monotonic() + CTR_TIMEOUT
    while (shims := containers.shim_pids(ids)) and time.monotonic() < deadline:
        containers.kill(list(shims.values()))
        time.sleep(POLL_INTERVAL / 10)
    return set(shims)


def _delete_in_batches(address: str, ids: list[str]) -> None:
    """Make one attempt to delete the containers, in parallel batches."""
    batches = [ids[start : start + DELETE_BATCH_SIZE] for start in range(0, len(ids), DELETE_BATCH_SIZE)]
    with ThreadPoolExecutor(PARALLEL_DELETES) as pool:
        # The first batch that fails cancels the batches that have not started.
        for _done in pool.map(lambda batch: _delete_batch(address, batch), batches):
            pass


def _delete_batch(address: str, ids: list[str]) -> None:
    """Kill and delete one batch of containers, sequentially."""
    # Parallel batches slow each other down, so add a second to the timeout for every container being deleted.
    timeout = TEARDOWN_TIMEOUT + PARALLEL_DELETES * len(ids)
    # If one container fails, ctr continues with the rest but exits non-zero, hence lenient=True.
    run_ctr(address, "tasks", "delete", "--force", *ids, timeout=timeout, lenient=True)
    run_ctr(address, "containers", "delete", *ids, timeout=timeout, lenient=True)


def ctr_command(address: str, *arguments: str) -> list[str]:
    return ["ctr", "--address", address, "--connect-timeout", CONNECT_TIMEOUT, "--namespace", NAMESPACE, *arguments]


def _error_reason(stderr: str) -> str:
    """Return the last line of ctr's stderr, without the "ctr: " prefix."""
    return (stderr.strip().splitlines() or ["ctr gave no reason"])[-1].removeprefix("ctr: ")
