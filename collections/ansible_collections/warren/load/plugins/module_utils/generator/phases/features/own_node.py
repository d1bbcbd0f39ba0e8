# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One more hybrid node on this host, for a trial that may end it.

It is started like the run's node, but has its own network, containerd and folders. Relays connect it to the registry,
and us to its API.
"""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import re
import typing as t
from pathlib import Path

from ....api.channel import Security
from ....api.cluster import Cluster, Manager
from ....api.errors import WarrenError
from ....files import ISSUED_CERTIFICATE
from ....node.netns import iproute
from ....node.netns.resources import CONTAINERD_ROOT
from ....node.processes import embedded, embedded_runtime, identity, supervision, warren_command, watched_stop
from ....node.system import addresses, process_table
from .. import admission
from ..worker_trials import host
from . import network
from .bench import TIME_TO_ACT, Bench
from .cases import UntestedError

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator

TOKEN = r"(?<![0-9a-f])(?<!sha256:)[0-9a-f]{64}(?![0-9a-f])"  # a node prints these when it is ready
START_RETRIES = 7  # for the defect start-panic
# Runs in the node's mount namespace. $0 is its folder, and $1 the configuration of a containerd that it does not embed.
_SET_UP = """mkdir -p "$0/lib" && mount -n --bind "$0/lib" /var/lib/warren || exit
if [ "$1" ]; then
    rm -f /run/containerd/containerd.sock
    containerd --config "$1" --root "$0/containerd" >>"$0/containerd.log" 2>&1 &
    until [ -S /run/containerd/containerd.sock ]; do kill -0 $! && sleep 0.05 || exit; done
fi
shift && exec "$@"
"""


class OwnNode:
    def __init__(self, main: Bench, name: str, holder: int) -> None:
        self._main, self._holder = main, holder
        self._folder = folder = Path(CONTAINERD_ROOT, name)  # it can hold a container's layers
        self._data, self._home = folder / "data", folder / "home"
        argv = process_table.command_line(main.pid)
        argv[argv.index("--data-dir") + 1] = str(self._data)
        config = main.options.containerd_config if embedded.EXTERNAL_FLAG in argv else ""
        self.api_port = addresses.parse(warren_command.parse(argv[1:]).api_address).port
        self.api_address = ""  # that of the relay
        self._program = supervision.SupervisedProgram(
            "a second node",
            [*iproute.nsenter(holder), "/bin/sh", "-c", _SET_UP, str(folder), config, *argv],
            str(folder / "pid.json"),
            str(folder / "log"),
            chdir=str(folder),
            environment=host.environment_of(main.pid) | {"HOME": str(self._home)},
            labels={embedded.LABEL: "yes"},
            directories=[str(self._home)],
            ready_pattern=TOKEN,
            ready_timeout=TIME_TO_ACT,
        )

    @property
    def has_ended(self) -> bool:
        return identity.running_record(self._program.pid_file) is None

    def last_words(self) -> list[str]:
        """Return the node's panic or the end of its log, if it has ended."""
        if not self.has_ended:
            return []
        crash = supervision.describe_crash(self._program.name, self._program.log_file, None)
        return list(crash.stack or crash.last_lines[-1:])

    async def start(self) -> None:
        program = dataclasses.replace(self._program, wipe=[str(self._data), str(self._home)])
        try:
            await asyncio.to_thread(
                supervision.start_retrying, program, START_RETRIES, {"attempts": 0, "known_panics": 0}
            )
            await self._admit()
        except supervision.SupervisionError as error:
            raise UntestedError(error.with_last_words().rstrip(".")) from error
        except WarrenError as error:
            raise UntestedError(f"a second node did not answer: {error}") from error

    async def restart(self) -> bool:
        """Stop the node, and start it on its data. Return whether it answers again."""
        program = dataclasses.replace(self._program, confirmed_later=True, ready_timeout=TIME_TO_ACT / 4)
        await asyncio.to_thread(watched_stop.stop, program.pid_file, program.log_file, shares_socket_path=False)
        try:
            await asyncio.to_thread(supervision.start, program)
            await self._admit()
        except (supervision.SupervisionError, WarrenError):
            return False
        return True

    def remove(self) -> None:
        if record := identity.running_record(self._program.pid_file):
            supervision.kill(record)
        embedded_runtime.remove(self._program.pid_file)

    @contextlib.asynccontextmanager
    async def bench(self) -> AsyncIterator[Bench]:
        main = self._main
        async with (
            await self._open() as cluster,
            Bench(cluster, main.options, main.reporter, self._holder).watching() as bench,
        ):
            yield bench

    async def _admit(self) -> None:
        tokens = re.findall(TOKEN, process_table.read_text(self._program.log_file))
        await admission.admit_own(self._open, str(self._folder / ISSUED_CERTIFICATE), tokens, str(self._home))

    async def _open(self) -> Cluster:
        certificate = str(self._folder / ISSUED_CERTIFICATE)
        security = Security(client_cert_file=certificate, client_key_file=certificate)
        return await Cluster.connect([Manager(self._program.name, self.api_address)], security)


@contextlib.asynccontextmanager
async def started(main: Bench, name: str) -> AsyncIterator[OwnNode]:
    """Yield a node that answers, and remove it with its containers afterwards. Raises UntestedError."""
    registry_port = addresses.parse(main.options.image.partition("/")[0]).port
    async with network.new_network() as holder, contextlib.AsyncExitStack() as stack:
        node = OwnNode(main, name, holder)
        stack.push_async_callback(asyncio.to_thread, node.remove)
        stack.callback((await network.relay(holder, registry_port, main.pid, registry_port)).close)
        api = await network.relay(main.pid, 0, holder, node.api_port)
        stack.callback(api.close)
        node.api_address = f"{network.LOOPBACK}:{api.sockets[0].getsockname()[1]}"
        await node.start()
        yield node
