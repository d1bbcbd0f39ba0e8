# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trial of Warren's command line. It judges exit codes and effects, and no wording."""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import subprocess
import tempfile
import typing as t
from pathlib import Path

from ....api.errors import WarrenError
from ....node.processes import supervision
from ....node.system import addresses, commands
from ...checks.fields import describe
from . import records
from .cases import Cases
from .network import LOOPBACK
from .records import CERTIFICATE, INGRESS, SECRET, SERVICE, VOLUME, Kind

if t.TYPE_CHECKING:
    from ...checks.fields import Fields
    from .bench import Bench

TIMEOUT = 30.0
SHORT_ID = 8  # characters of an id that a list shows at least. It may cut a long name short
DELETED_BY_ID = (VOLUME, SECRET)  # v1.6.0 sends their name as the id


class Example(t.NamedTuple):
    """A record as flags, and as the fields that they stand for."""

    kind: Kind
    name: str
    flags: list[str]
    fields: Fields


class CommandError(Exception):
    """A command did not do its job. The message is a clause."""


class Shell:
    """Runs the node's program. Without a certificate in its ``home``, that uses the node's Unix socket."""

    def __init__(self, bench: Bench, home: Path, how: str = "") -> None:
        self._prefix = ["nsenter", f"--mount=/proc/{bench.pid}/ns/mnt", f"/proc/{bench.pid}/exe"]
        port = addresses.parse(next(iter(bench.cluster.managers.values())).api_address).port
        self._manager = f"{LOOPBACK}:{port}"  # the only address in a hybrid node's certificate
        self._home, self._how = home, how

    async def run(self, command: str, *arguments: str) -> subprocess.CompletedProcess[str]:
        argv = [*self._prefix, *command.split(), *arguments, "--manager", self._manager]
        try:
            return await asyncio.to_thread(commands.execute, argv, TIMEOUT, env={"HOME": str(self._home)})
        except subprocess.TimeoutExpired as error:
            raise self.error(command, f"did not end within {TIMEOUT:g} s") from error

    async def output(self, command: str, *arguments: str) -> str:
        done = await self.run(command, *arguments)
        if done.returncode:
            first_line = done.stderr.strip().partition("\n")[0][: supervision.MAX_QUOTED]
            raise self.error(command, f"ended with exit code {done.returncode}: {first_line or 'no message'}")
        return done.stdout

    def error(self, command: str, predicate: str) -> CommandError:
        return CommandError(f"`warren {command}`{self._how} {predicate}")


async def _examples(bench: Bench, folder: Path) -> list[Example]:
    image, pair = bench.options.image, await records.key_pair(bench)
    for name, pem in pair.items():
        (folder / name).write_bytes(t.cast(bytes, pem))
    service_flags = (
        f"--image {image} --replicas 2 --env TRIAL=a=b --publish 8183:85/udp --cpus 0.5 --memory 128m --stop-timeout 7 "
        "--health-cmd /bin/sh,-c,exit --health-interval 20 --health-timeout 5 --health-retries 4"
    )
    check = {"type": "EXEC", "exec": {"command": ["/bin/sh", "-c", "exit"]}, "interval_seconds": 20}
    service: Fields = {"image": image, "replicas": 2, "env": {"TRIAL": "a=b"}, "stop_timeout": 7}
    service["ports"] = [{"container_port": 85, "host_port": 8183, "protocol": "udp"}]
    service["resources"] = {"cpu_shares": 512, "memory_bytes": 128 << 20}
    service["health_check"] = check | {"timeout_seconds": 5, "retries": 4}
    route = "--host typed.test --path /api --path-type Exact --service typed --port 80"
    files = ["--cert", str(folder / "cert_pem"), "--key", str(folder / "key_pem")]
    return [
        Example(SERVICE, bench.new_name(), service_flags.split(), service),
        Example(VOLUME, "typed", ["--opt", "size=1GB"], {"driver": "local", "driver_opts": {"size": "1GB"}}),
        Example(INGRESS, "typed", route.split(), records.ingress_of("typed.test", "typed", 80, "/api", "Exact")),
        Example(SECRET, "typed", ["--from-literal", "trial"], {"data": b"trial"}),
        Example(CERTIFICATE, "typed", [*files, "--hosts", "a.test,b.test"], pair | {"hosts": ["a.test", "b.test"]}),
    ]


async def command_line(bench: Bench, cases: Cases) -> None:
    with tempfile.TemporaryDirectory(dir=Path(bench.options.pid_file).parent) as folder:
        remote, local = Shell(bench, Path(folder, "remote")), Shell(bench, Path(folder), " over the Unix socket")
        examples = await _examples(bench, Path(folder))
        token = (await bench.call("GenerateJoinToken", role="worker")).token

        async def connect() -> None:
            await remote.output("init", "--token", token)
            for shell, command in itertools.product((remote, local), ("node list", "cluster info")):
                await shell.output(command)

        if cases.require("It gets a certificate, and shows the cluster", await _failure(connect())):
            for example in examples:
                await _try_example(bench, cases, example, remote, local)


async def _failure(step: t.Awaitable[object]) -> str:
    try:
        await step
    except CommandError as error:
        return str(error)
    return ""


async def _try_example(bench: Bench, cases: Cases, example: Example, remote: Shell, local: Shell) -> None:
    """The same record, written through the API, is the control: what fails there too is no fault of a command."""
    kind, twin = example.kind, bench.new_name()
    claim = f"It creates, lists and inspects {kind.plural}"
    try:
        await records.create(bench, kind, twin, example.fields)
        stored = getattr(await bench.call(kind.get, name=twin), kind.name)
    except WarrenError as error:
        cases.untested(f"the API stores no {kind.name}: {error}", claim)
        return
    lost = records.differences(kind, stored, example.fields)

    async def create_and_read() -> None:
        await remote.output(f"{kind.name} create", example.name, *example.flags)
        if (record := await records.listed(bench, kind, example.name)) is None:
            raise remote.error(f"{kind.name} create", "succeeded, but stored nothing")
        if wrong := [each for each in records.differences(kind, record, example.fields) if each not in lost]:
            raise remote.error(f"{kind.name} create", f"stored {describe(wrong)}")
        for shell in (remote, local):
            for verb, arguments in (("list", ()), ("inspect", (example.name,))):
                output = await shell.output(f"{kind.name} {verb}", *arguments)
                if example.name not in output and record.id[:SHORT_ID] not in output:
                    raise shell.error(f"{kind.name} {verb}", f"does not show the {kind.name}")
        if not (await remote.run(f"{kind.name} inspect", "missing")).returncode:
            raise remote.error(f"{kind.name} inspect", "succeeds for a name that does not exist")

    async def delete() -> None:
        await remote.output(f"{kind.name} delete", example.name)
        if await records.listed(bench, kind, example.name) is not None:
            raise remote.error(f"{kind.name} delete", f"succeeded, but the {kind.name} stayed")

    if not cases.require(claim, await _failure(create_and_read())):
        return
    claim, failure = f"It deletes {kind.plural}", await _failure(delete())
    if failure and not await _api_deletes(bench, kind, stored):
        cases.untested(f"the API deletes no {kind.name}", claim)
    else:
        (cases.known if kind in DELETED_BY_ID else cases.require)(claim, failure)


async def _api_deletes(bench: Bench, kind: Kind, record: t.Any) -> bool:
    with contextlib.suppress(WarrenError):
        await bench.call(f"Delete{kind.message}", id=record.id)
    return await records.listed(bench, kind, record.name) is None
