# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A foreground program started once, found again by its pid file, and stopped for good.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import re
import signal
import socket
import subprocess
import time
from collections.abc import Sequence
from dataclasses import dataclass, field

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.masking import masked
from ansible_collections.warren.load.plugins.module_utils.node import ports, process_table, state_folder, systemd
from ansible_collections.warren.load.plugins.module_utils.node.identity import (
    Record,
    lost_record,
    mark,
    read_record,
    running_record,
)

__all__ = ["Program", "Record", "SupervisionError", "read_record", "running_record", "send", "start", "stop"]

POLL = 0.05
MOST = 10  # processes of one program that are ended in turn
COMPUTING = 0.1  # share of a core from which a program that is not ready yet counts as making progress
MOST_WAITS = 10  # times ready_timeout that such a program gets
KEPT_LOGS = 9  # of earlier lives of a program
TAIL_LINES = 20
USAGE = re.compile(r"^Usage:\n(?:(?: .*|(?:Global )?Flags:|)\n)*", re.MULTILINE)  # Warren prints it after any error
TAIL = 16384  # bytes of a log in which its last lines are looked for


class SupervisionError(Exception):
    """One sentence for the user; log_tail holds the program's last words, secrets masked."""

    def __init__(self, message: str, log_tail: list[str] | None = None, returncode: int | None = None) -> None:
        super().__init__(message)
        self.log_tail = log_tail or []
        self.returncode = returncode


@dataclass
class Program:
    """What is to run. Paths are absolute; `identity` counts as a part of argv when two starts are compared."""

    name: str
    argv: list[str]
    pid_file: str
    log_file: str
    chdir: str | None = None
    environment: dict[str, str] = field(default_factory=dict)
    identity: str = ""
    labels: dict[str, str] = field(default_factory=dict)
    directories: list[str] = field(default_factory=list)
    files: dict[str, bytes] = field(default_factory=dict)
    wipe: list[str] = field(default_factory=list)
    unused: list[str] = field(default_factory=list)
    free_ports: list[str] = field(default_factory=list)
    writes: list[str] = field(default_factory=list)
    port_remedies: dict[str, str] = field(default_factory=dict)
    unit: str = ""
    stop_timeout: float = 10.0
    ready_pattern: str | None = None
    ready_ports: list[str] = field(default_factory=list)
    ready_timeout: float = 30.0
    compared_argv: list[str] | None = None

    def fingerprint(self) -> str:
        """Names argv and identity without giving them away."""
        told = json.dumps([self.compared_argv or self.argv, self.identity])
        return hashlib.sha256(told.encode()).hexdigest()


def start(program: Program) -> tuple[Record, float]:
    """Start the program, wait until it is ready, leave it running on its own.

    Returns its record and the seconds until it was ready. Raises SupervisionError, with nothing left running,
    when it does not start, ends, or is not ready in time.
    """
    check_wipe(program.pid_file, program.wipe, [*program.unused, *program.files])
    check_ready(program)
    check_rights(program)
    for port in dict.fromkeys([*program.ready_ports, *program.free_ports]):
        if ports.taken(port):
            remedy = program.port_remedies.get(port, "choose other ports")
            raise SupervisionError(
                f"{program.name} cannot start: {ports.owner(port)} listens on {port} already; stop it, or {remedy}."
            )
    _make_directories([os.path.dirname(program.pid_file)])
    remove(program.wipe)
    for path in existing(program.unused):
        raise SupervisionError(
            f"{program.name} cannot start on the data that an earlier start left in {path}: remove the data with -e "
            "wipe=true, or use another folder."
        )
    more = [program.chdir] if program.chdir and not os.path.isdir(program.chdir) else []
    _make_directories(
        [os.path.dirname(program.pid_file), os.path.dirname(program.log_file), *program.directories, *more]
    )
    for path, content in program.files.items():
        state_folder.write(path, content)
    began = time.monotonic()
    child = _Unit(program) if program.unit and systemd.usable() else _Child(program)
    record = Record(
        program.name,
        child.pid,
        process_table.start_time(child.pid) or "",
        program.fingerprint(),
        program.labels,
        child.unit,
        process_table.boot_id(),
    )
    try:
        _write_record(program.pid_file, record)
        _await_ready(program, child, began)
    except BaseException:
        _end(record, 2.0)
        child.forget()
        remove([program.pid_file, *program.unused])
        raise
    child.leave()
    return record, time.monotonic() - began


def stop(pid_file: str, timeout: float, wipe: Sequence[str] = (), addresses: Sequence[str] = ()) -> tuple[bool, bool]:
    """Stop what the pid file names: SIGTERM, after `timeout` seconds SIGKILL to all of its session.

    Returns (stopped, killed); ``wipe`` and the pid file are gone afterwards. Without a pid file, or where something of
    the program outlives it, identity.lost_record() says what else is to end. What is not proven ours is left alone.
    Raises SupervisionError, and keeps the pid file, where not even SIGKILL ended it.
    """
    record = running_record(pid_file) or lost_record(pid_file, addresses)
    stopped = killed = False
    for _turn in range(MOST):
        if record is None:
            break
        killed = _end(record, timeout) or killed
        if record.unit:
            _forget_unit(record)
        if record.running:
            raise SupervisionError(
                f"{record.name} cannot be stopped: process {record.pid} survived SIGKILL; check what it is blocked on."
            )
        stopped, record = True, lost_record(pid_file, addresses)
    if record is not None:
        raise SupervisionError(
            f"{record.name} cannot be stopped: something keeps restarting it (process {record.pid})."
        )
    remove([*wipe, pid_file])
    return stopped, killed


def send(pid_file: str, name: str) -> None:
    """Send the signal, such as USR1, to what the pid file names, if it runs."""
    number = getattr(signal, "SIG" + name.upper(), None)
    if not isinstance(number, signal.Signals):
        raise SupervisionError(f"signal: there is no signal {name}; use USR1, for example.")
    record = running_record(pid_file)
    if record is not None:
        _signal(record.pid, number, group=False)


def check_wipe(pid_file: str, paths: Sequence[str], later: Sequence[str] = ()) -> None:
    """Only what we made in the directory of the pid file may be wiped: a slip in a variable must not cost a home.

    ``later``: what is removed only if the program makes it.
    """
    home = os.path.realpath(os.path.dirname(pid_file))
    for path in [*paths, *later]:
        real = os.path.realpath(path)
        if real != home and not real.startswith(home + os.sep):
            raise SupervisionError(f"wipe: {path} is not inside {home}, the directory of pid_file.")
    for path in paths:
        state_folder.check_removal(path)


def check_ready(program: Program) -> None:
    """What says that the program is ready must be well formed before anything is started."""
    try:
        re.compile(program.ready_pattern or "")
    except re.error as error:
        raise SupervisionError(
            f"ready_pattern: {program.ready_pattern!r} is not a regular expression: {error}."
        ) from error
    for port in [*program.ready_ports, *program.free_ports]:
        if not ports.well_formed(port):
            raise SupervisionError(f"ready_ports: {port!r} is not an address: write host:port, such as 127.0.0.1:8080.")


def check_rights(program: Program) -> None:
    """What only root may do is refused before anything is started: the program would say so in its log at best."""
    refused = next((f"write to {path}" for path in program.writes if not _writable(path)), "")
    addresses = [*program.ready_ports, *program.free_ports]
    refused = refused or next((f"listen on {port}" for port in addresses if ports.forbidden(port)), "")
    if refused:
        user = state_folder.user_name(os.geteuid())
        raise SupervisionError(
            f"{program.name} cannot start: it needs to {refused}, which {user} is not allowed to do; run the "
            "playbook with sudo, or set ansible_become to true if this is a remote host."
        )


def _writable(path: str) -> bool:
    """Whether we may write to a file, or make it."""
    while not os.path.lexists(path):
        path = os.path.dirname(path)
    return os.access(path, os.W_OK)


def existing(paths: list[str]) -> list[str]:
    """Those of the paths that are there."""
    return [path for path in paths if os.path.lexists(path)]


def remove(paths: Sequence[str]) -> None:
    """Remove files, and folders that were made here; they may be missing. StateFolderError, OSError."""
    for path in paths:
        state_folder.remove(path)


def log_tail(path: str, lines: int = TAIL_LINES) -> list[str]:
    """The log's last lines, without secrets, control characters and the program's usage."""
    try:
        with open(path, "rb") as stream:
            stream.seek(0, os.SEEK_END)
            stream.seek(max(0, stream.tell() - TAIL))
            text = stream.read(TAIL).decode("utf-8", "replace")
    except OSError:
        return []
    # As a whole: a secret may take several lines, of which these are the last.
    return USAGE.sub("", masked(untrusted.lines(text))).splitlines()[-lines:]


def _make_directories(paths: list[str]) -> None:
    for path in dict.fromkeys(paths):
        state_folder.make(path)


class _Child:
    """The program as a process of this one, in a session of its own, until it is left alone."""

    unit = ""

    def __init__(self, program: Program) -> None:
        _keep_old_logs(program)
        environment = {**os.environ, **program.environment, **mark(program.pid_file, program.argv)}
        try:
            with open(program.log_file, "ab") as log:  # so that it can be cut while the program writes
                os.chmod(program.log_file, 0o600)  # it may hold tokens
                # It outlives the module, which no run_command lets it.
                self._process = subprocess.Popen(  # pylint: disable=ansible-bad-function
                    program.argv,
                    stdin=subprocess.DEVNULL,
                    stdout=log,
                    stderr=subprocess.STDOUT,
                    cwd=program.chdir,
                    env=environment,
                    start_new_session=True,
                    umask=0o022,  # as systemd's services; the caller's may let everybody write to what it makes
                )
        except OSError as error:
            what = error.filename or program.argv[0]
            raise SupervisionError(f"{program.name} cannot start: {what}: {error.strerror}.") from error
        self.pid = self._process.pid

    def ended(self) -> int | None:
        """Its exit code, None while it runs."""
        return self._process.poll()

    def forget(self) -> None:
        """It was ended; take its exit code."""
        self._process.wait()

    def leave(self) -> None:
        """It is nobody's child from here on."""
        self._process.returncode = 0


class _Unit:
    """The program as a unit of systemd's, which keeps it beyond the login that started it."""

    def __init__(self, program: Program) -> None:
        self.unit = program.unit
        _keep_old_logs(program)
        with open(program.log_file, "wb"):
            os.chmod(program.log_file, 0o600)  # it may hold tokens
        # Units and the journal can be read by everybody: secrets stay in a file that cannot.
        script = f"{program.pid_file}.start"
        environment = {**program.environment, **mark(program.pid_file, program.argv)}
        with open(os.open(script, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o700), "w", encoding="utf-8") as stream:
            stream.write(systemd.start_script(program.argv, environment, program.log_file))
        try:
            self.pid = systemd.start(program.unit, script, program.name, program.chdir, program.stop_timeout)
        except systemd.SystemdError as error:
            raise SupervisionError(
                f"{program.name} cannot start: {error}.", log_tail(program.log_file), error.returncode
            ) from error
        finally:
            remove([script])

    def ended(self) -> int | None:
        """Its exit code, None while it runs."""
        try:
            return systemd.exit_code(self.unit)
        except systemd.SystemdError as error:
            raise SupervisionError(f"Unit {self.unit}: {error}.") from error

    def forget(self) -> None:
        """It was ended; so does the unit."""
        with contextlib.suppress(systemd.SystemdError):
            systemd.forget(self.unit)

    def leave(self) -> None:
        """systemd has it."""


def _keep_old_logs(program: Program) -> None:
    """A run may start a process more than once, and counts the errors of all its lives."""
    for number in reversed(range(KEPT_LOGS)):
        older = f"{program.log_file}.{number}" if number else program.log_file
        if os.path.exists(older):
            os.replace(older, f"{program.log_file}.{number + 1}")


def _write_record(path: str, record: Record) -> None:
    content = {
        "name": record.name,
        "pid": record.pid,
        "start_time": record.start_time,
        "argv_sha256": record.argv_sha256,
        "labels": record.labels,
        "boot": record.boot,
        **({"unit": record.unit} if record.unit else {}),
    }
    state_folder.write(path, json.dumps(content))


def _await_ready(program: Program, child: _Child | _Unit, began: float) -> None:
    pattern = re.compile(program.ready_pattern, re.MULTILINE) if program.ready_pattern else None
    told = pattern is None
    waits, cpu = 1, 0.0
    while True:
        # Look whether it lives before looking whether it is ready: a Warren that cannot bind says "ready" and exits 0.
        code = child.ended()
        if code is not None:
            raise SupervisionError(
                f"{program.name} ended with exit code {code} before it was ready.",
                log_tail(program.log_file),
                code,
            )
        if not told and pattern is not None:
            told = pattern.search(process_table.read_text(program.log_file)) is not None
        if told and all(_accepts(port) for port in program.ready_ports):
            return
        if time.monotonic() - began > waits * program.ready_timeout:
            # Warren creates an RSA key of 4096 bits. That takes a random time, and minutes on a slow host.
            usage = process_table.usage(child.pid)
            before, cpu = cpu, (usage.cpu if usage else None) or 0.0
            computing = cpu - before >= COMPUTING * program.ready_timeout
            if not computing or waits == MOST_WAITS:
                waited = f"{waits * program.ready_timeout:g} s{' of CPU time' if computing else ''}"
                missing = f"its log does not show {program.ready_pattern!r}" if not told else "it does not listen yet"
                raise SupervisionError(
                    f"{program.name} was not ready after {waited}: {missing}.", log_tail(program.log_file)
                )
            waits += 1
        time.sleep(POLL)


def _end(record: Record, timeout: float) -> bool:
    """SIGTERM, wait, SIGKILL to the session; True if it had to be killed."""
    if not record.running:
        return False
    _signal(record.pid, signal.SIGTERM, group=False)
    deadline = time.monotonic() + timeout
    while time.monotonic() < deadline:
        if not record.running:
            return False
        time.sleep(POLL)
    _signal(record.pid, signal.SIGKILL, group=True)
    for _turn in range(100):
        if not record.running:
            break
        time.sleep(POLL)
    return True


def _forget_unit(record: Record) -> None:
    try:
        systemd.forget(record.unit)
    except systemd.SystemdError as error:
        raise SupervisionError(f"{record.name} cannot be stopped: {error}.") from error


def _signal(pid: int, number: signal.Signals, group: bool) -> None:
    try:
        if group:
            os.killpg(pid, number)
        else:
            os.kill(pid, number)
    except ProcessLookupError:
        pass


def _accepts(port: str) -> bool:
    host, _colon, number = port.rpartition(":")
    try:
        with socket.create_connection((host.strip("[]") or "127.0.0.1", int(number)), timeout=0.5):
            return True
    except OSError:
        return False
