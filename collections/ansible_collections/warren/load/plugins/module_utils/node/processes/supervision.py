# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start a foreground program as a daemon, track it by its pid file, and stop it."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import re
import signal
import subprocess
import time
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass, field, replace

from ...records.measurements.start import StartCrashRow
from ...records.record import ABSENT
from ...text import untrusted
from ...text.masking import masked, masked_end
from ..state import state_folder, trusted_paths
from ..system import commands, ports, process_table, systemd
from . import embedded, embedded_runtime, isolation, loop_disk, start_crash, warren_nodes
from .identity import PidRecord, marker_environment, read_record, recover_record, running_record

POLL = 0.05
KILL_SECONDS = 5.0  # for a process to end after SIGKILL
MAX_PROCESSES = 10  # maximum number of processes that stop() terminates for one program
# A program that is starting up counts as making progress if it uses at least this fraction of a core.
MIN_BUSY_CPU_SHARE = 0.1
# If a program keeps using CPU while it starts up, its ready_timeout is extended by up to this factor.
MAX_TIMEOUT_FACTOR = 10
MAX_ROTATED_LOGS = 9  # the number of rotated logs kept from earlier starts
STARTS_NODES = "starts_nodes"  # labels a program that is not a wrapper, although a node may be its child
TAIL_LINES = 20
MAX_QUOTED = 500  # characters of a log line in a message
# Matches the usage text that Warren prints after any error.
USAGE = re.compile(r"^Usage:\n(?:(?: .*|(?:Global )?Flags:|)\n)*", re.MULTILINE)
_PORT_TAKEN = re.compile(r"^Error: .*address already in use", re.MULTILINE | re.IGNORECASE)
TAIL_BYTES = 16384  # bytes read from the end of a log to find its last lines
CRASH_BYTES = 1 << 20  # the same for a crash, after which Go may print every goroutine


class SupervisionError(Exception):
    """A failure to start or stop a program. ``log_tail`` holds the end of its log, with secrets masked.

    ``crash`` is set if the program exited by itself.
    """

    crash: StartCrashRow | None = None
    needs_proof = False  # whether only a later start that succeeds shows that the crash is known
    timeout = ""  # if the program ran but did not get ready, a sentence that says only that
    full_disk = False  # whether its disk was full at that time

    def __init__(self, message: str, log_tail: list[str] | None = None, returncode: int | None = None) -> None:
        super().__init__(message)
        self.log_tail = log_tail or []
        self.returncode = returncode

    def with_last_words(self) -> str:
        """Return the message, and the line of the log that most likely says why: a crash's first, or else the last."""
        non_blank = [line.strip() for line in self.log_tail if line.strip()]
        log_lines = (self.crash and self.crash.stack) or non_blank[-1:]
        return f"{self} Its log says: {log_lines[0][:MAX_QUOTED].rstrip('.')}." if log_lines else str(self)


@dataclass
class SupervisedProgram:
    """A program to start. Paths are absolute.

    ``identity`` is extra text, such as a checksum of the binary, that is used along with argv to detect whether the
    program has changed.

    With ``confirmed_later``, the caller finds out elsewhere whether the program is ready. The start then only watches
    for an early exit, until the pattern shows, a port opens or ``ready_timeout`` is over.

    ``isolation`` and ``peers`` are the options `_isolation` and `_peers` of module `_process`.
    """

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
    confirmed_later: bool = False
    before: list[str] = field(default_factory=list)  # a command to try once the directories exist
    isolation: str = "none"
    peers: list[str] = field(default_factory=list)
    new_disk: bool = False  # whether to mount an empty loop device on the folder `data` beside the pid file

    def fingerprint(self) -> str:
        """Return a hash that detects changes to the program or its arguments, without revealing any secrets in them."""
        text = json.dumps([self.compared_argv or self.argv, self.identity])
        return hashlib.sha256(text.encode()).hexdigest()


def start(program: SupervisedProgram, watch: Callable[[int], None] = lambda _pid: None) -> tuple[PidRecord, float]:
    """Start the program, wait until it is ready, and leave it running in the background.

    Returns (process record, startup time in seconds). Raises SupervisionError if the program fails to start, exits, or
    is not ready in time. In that case, nothing is left running. ``watch`` gets the pid at each poll.
    """
    check_safe_to_delete(program.pid_file, program.wipe, [*program.unused, *program.files])
    validate_readiness_options(program)
    isolation.remove_dead_link()
    check_permissions(program)
    for port in dict.fromkeys([*program.ready_ports, *program.free_ports]):
        if ports.is_in_use(port):
            remedy = program.port_remedies.get(port, "choose other ports")
            raise SupervisionError(
                f"{program.name} cannot start: {ports.describe_listener(port)} listens on {port} already; {remedy}."
            )
    isolation_prefix, network_prefix = _isolation_prefix(program), _network_prefix(program)
    _make_directories([os.path.dirname(program.pid_file)])
    if program.wipe:
        embedded_runtime.remove(program.pid_file)
    remove(program.wipe)
    for path in existing_paths(program.unused):
        raise SupervisionError(
            f"{program.name} cannot start on the data that an earlier start left in {path}: use another folder, or "
            "delete the data with -e wipe=true, which loses the services that it holds."
        )
    new_working_dir = [program.chdir] if program.chdir and not os.path.isdir(program.chdir) else []
    _make_directories(
        [os.path.dirname(program.pid_file), os.path.dirname(program.log_file), *program.directories, *new_working_dir]
    )
    for path, content in program.files.items():
        state_folder.write(path, content)
    if program.isolation == "worker":
        isolation.claim_resolv_conf(program.pid_file, program.peers)
    if program.labels.get(embedded.LABEL):
        isolation_prefix = embedded_runtime.prepare(program.pid_file)
    prefix = [*network_prefix, *isolation_prefix, *isolation.bypass_proxy(program.peers)]
    if program.before:
        commands.run([*prefix, *program.before], program.ready_timeout)
    began = time.monotonic()
    try:
        child = _Unit(program, prefix) if program.unit and systemd.is_available() else _Child(program, prefix)
    except SupervisionError:
        embedded_runtime.remove(program.pid_file)
        raise
    record = PidRecord(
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
        _await_ready(program, child, began, watch)
        # Faults and measurements use the pid file, and must reach Warren itself, not a script that started it.
        if (node := unwrapped(record)) != record:
            _write_record(program.pid_file, node)
    except BaseException:
        _terminate(record, 2.0)
        child.clean_up()
        embedded_runtime.remove(program.pid_file)
        isolation.release(program.pid_file)
        remove([program.pid_file, *program.unused])
        raise
    child.detach()
    if isolation_prefix and program.isolation == "manager":
        isolation.link_socket(node.pid)
    return node, time.monotonic() - began


def _network_prefix(program: SupervisedProgram) -> list[str]:
    """Return a command prefix that enters a manager's network namespace, if it has one. Raises SupervisionError."""
    if not program.labels.get(isolation.GATEWAY_LABEL):
        return []
    holder = isolation.network_holder(os.path.dirname(program.pid_file))
    if holder is None:
        raise SupervisionError(
            f"{program.name} cannot start: it has no network namespace; delete the sandbox with its services "
            "(playbook cluster-down)."
        )
    return isolation.own_network(holder)


def _isolation_prefix(program: SupervisedProgram) -> list[str]:
    """Return a command prefix that keeps a node off another Warren's paths, or raise SupervisionError."""
    prefix: list[str] = []
    conflict = ""
    if program.isolation == "worker":
        conflict = isolation.resolv_conf_conflict(program.peers)
    elif program.isolation != "none" and not (prefix := isolation.private_run()):
        conflict = isolation.socket_conflict(program.argv)
    if conflict:
        raise SupervisionError(f"{program.name} cannot start: {conflict}.")
    return prefix


def start_retrying(
    program: SupervisedProgram, retries: int, starts: start_crash.StartAttempts
) -> tuple[PidRecord, float]:
    """Like start(), but try again up to ``retries`` times after the defect `start-panic`, and count in ``starts``."""
    last_attempt, earlier_panics = starts["attempts"] + retries + 1, starts["known_panics"]
    while True:
        try:
            started = _start_on_new_disk(program) if program.new_disk else start(program)
        except SupervisionError as error:
            if not error.crash:
                raise
            starts["attempts"] += 1
            starts["known_panics"] += error.crash.known
            is_last = starts["attempts"] >= last_attempt
            if is_last and error.crash.known and error.needs_proof:
                error.crash.known, starts["known_panics"] = False, earlier_panics
            if is_last or not error.crash.known:
                raise
        else:
            starts["attempts"] += 1
            return started


def command_file(pid_file: str) -> str:
    return f"{pid_file}.command"


def save_command(program: SupervisedProgram) -> None:
    """Save what restart() needs, without the steps that prepare or remove data. The file may hold a join token."""
    restartable = replace(program, files={}, wipe=[], unused=[], before=[], ready_pattern=None, confirmed_later=True)
    state_folder.write(command_file(program.pid_file), json.dumps(asdict(restartable)))


def saved_command(pid_file: str) -> SupervisedProgram | None:
    """Return the saved command of the process in a pid file, or None. Raises StateFolderError."""
    try:
        with state_folder.open_trusted(command_file(pid_file)) as stream:
            program = SupervisedProgram(**json.load(stream))
    except (OSError, ValueError, TypeError):
        return None
    record = read_record(pid_file)
    return program if record and record.argv_sha256 == program.fingerprint() else None


def restart(program: SupervisedProgram, ended_record: PidRecord) -> float:
    """Start a saved command in place of the process ``ended_record``, and return the seconds for which it was awaited.

    A program that is not ready in time keeps running. Raises SupervisionError if it cannot start, or exits.
    Under systemd it always gets a unit, because it would otherwise end with the caller's.
    """
    unit = program.unit or f"warren-load-restarted-{hashlib.sha256(program.pid_file.encode()).hexdigest()[:12]}"
    try:
        return start(replace(program, unit=unit))[1]
    except BaseException:
        _write_record(program.pid_file, ended_record)  # its labels say who may remove the data
        raise


def _start_on_new_disk(program: SupervisedProgram) -> tuple[PidRecord, float]:
    """Like start(), with the data on a loop device. It is synced once, so a power cut cannot undo the start-up."""
    disk = loop_disk.LoopDisk(os.path.dirname(program.pid_file))
    check_safe_to_delete(program.pid_file, program.wipe, program.unused)
    _make_directories([disk.node_dir])
    embedded_runtime.remove(program.pid_file)
    remove(program.wipe)
    try:
        disk.create()
        started = start(replace(program, wipe=[], unused=[], new_disk=False))
    except BaseException:
        remove(program.unused)
        raise
    disk.sync()
    return started


def find_crash(name: str, pid_file: str, log_file: str) -> StartCrashRow | None:
    """Describe the exit of a program that had started, or return None if it runs or was stopped."""
    record = read_record(pid_file)
    return describe_crash(name, log_file, None) if record and not record.is_running else None


def describe_crash(name: str, log_file: str, code: int | None) -> StartCrashRow:
    stack = start_crash.stack(_log_end(log_file, CRASH_BYTES))
    last_lines = [] if stack else [line for line in log_tail(log_file) if line.strip()][-3:]
    stack, last_lines = ([masked(line)[:MAX_QUOTED] for line in lines] for lines in (stack, last_lines))
    full_disk = state_folder.is_disk_full(os.path.dirname(log_file)) or ABSENT
    return StartCrashRow(
        node=name, code=code, stack=stack, last_lines=last_lines, known=False, full_disk=full_disk, log=log_file
    )


def _exit_error(program: SupervisedProgram, message: str, code: int | None) -> SupervisionError:
    error = SupervisionError(message, log_tail(program.log_file), code)
    # A port that was taken after our check is not the program's fault.
    crash, log = describe_crash(program.name, program.log_file, code), _log_end(program.log_file, CRASH_BYTES)
    if code is not None and (crash.stack or code < 0 or not _PORT_TAKEN.search(log)):
        has_token = program.ready_pattern and re.search(program.ready_pattern, log)
        is_known = start_crash.is_known_exit(log) if code == 1 else start_crash.is_known_panic(log)
        is_hybrid = bool(program.ready_pattern) and "--manager-only" not in program.argv
        lost_race = start_crash.lost_election_race(log, may_exit=is_hybrid and code == 1)
        crash.known = "init" in program.argv and not has_token and (is_known or lost_race)
        error.needs_proof = not is_known
        error.crash = crash
    return error


def stop(pid_file: str, timeout: float, wipe: Sequence[str] = (), addresses: Sequence[str] = ()) -> tuple[bool, bool]:
    """Stop the program in the pid file, then remove the pid file and the paths in ``wipe``.

    The process gets SIGTERM. If it still runs after ``timeout`` seconds, its process group gets SIGKILL. Other
    processes of the program, found by identity.recover_record(), are stopped too. A process is never signalled without
    proof that this collection started it.

    Returns (whether a process was stopped, whether SIGKILL was needed). If a process survives SIGKILL, raises
    SupervisionError and keeps the pid file.
    """
    record = running_record(pid_file) or recover_record(pid_file, addresses)
    if record is None and (ended_record := read_record(pid_file)) and ended_record.unit and systemd.is_available():
        _forget_unit(ended_record)  # systemd keeps the unit of a program that failed or was killed
    stopped = killed = False
    for _turn in range(MAX_PROCESSES):
        if record is None:
            break
        killed = _terminate(record, timeout) or killed
        if record.unit:
            _forget_unit(record)
        if record.is_running:
            raise SupervisionError(
                f"{record.name} cannot be stopped: process {record.pid} survived SIGKILL; check what it is blocked on."
            )
        stopped, record = True, recover_record(pid_file, addresses)
    if record is not None:
        raise SupervisionError(
            f"{record.name} cannot be stopped: something keeps restarting it (process {record.pid})."
        )
    embedded_runtime.remove(pid_file)
    isolation.release(pid_file)
    remove([*wipe, command_file(pid_file), pid_file])
    return stopped, killed


def send_signal(pid_file: str, name: str) -> None:
    """Send a signal, such as USR1, to the process in the pid file if it is running."""
    record = running_record(pid_file)
    if record is not None:
        signal_process(record.pid, signal.Signals[f"SIG{name}"], group=False)


def check_safe_to_delete(pid_file: str, paths: Sequence[str], future_paths: Sequence[str] = ()) -> None:
    """Raise an error unless all ``paths`` are inside the pid file's directory and are safe to delete.

    This prevents a misconfigured variable from deleting unrelated files. ``future_paths`` lists paths that will be
    deleted only if the program creates them. These are only checked for being inside the directory.
    """
    node_dir = os.path.realpath(os.path.dirname(pid_file))
    for path in [*paths, *future_paths]:
        real_path = os.path.realpath(path)
        if real_path != node_dir and not real_path.startswith(node_dir + os.sep):
            raise SupervisionError(f"wipe: {path} is not inside {node_dir}, the directory of pid_file.")
    for path in paths:
        state_folder.check_removal(path)


def validate_readiness_options(program: SupervisedProgram) -> None:
    """Validate the readiness pattern and the ports before anything is started."""
    try:
        re.compile(program.ready_pattern or "")
    except re.error as error:
        raise SupervisionError(
            f"ready_pattern: {program.ready_pattern!r} is not a regular expression: {error}."
        ) from error
    for port in [*program.ready_ports, *program.free_ports]:
        if not ports.has_valid_port(port):
            raise SupervisionError(f"ready_ports: {port!r} is not an address: write host:port, such as 127.0.0.1:8080.")


class NeedsRootError(SupervisionError):
    """The current user may not start the program."""


def check_permissions(program: SupervisedProgram) -> None:
    """Raise SupervisionError if the current user may not write to the program's files or listen on its ports.

    The check is made up front, because the program itself might only log the error, or not report it at all.
    """
    forbidden_action = next((f"write to {path}" for path in program.writes if not _writable(path)), "")
    addresses = [*program.ready_ports, *program.free_ports]
    forbidden_action = forbidden_action or next(
        (f"listen on {port}" for port in addresses if ports.is_forbidden(port)), ""
    )
    if forbidden_action:
        user = trusted_paths.user_name(os.geteuid())
        raise NeedsRootError(
            f"{program.name} cannot start: it needs to {forbidden_action}, which {user} is not allowed to do; run the "
            "playbook with sudo, or set ansible_become to true if this is a remote host."
        )


def _writable(path: str) -> bool:
    """Return whether we may write to the file, or create it."""
    while not os.path.lexists(path):
        path = os.path.dirname(path)
    return os.access(path, os.W_OK)


def existing_paths(paths: list[str]) -> list[str]:
    """Return the paths that exist."""
    return [path for path in paths if os.path.lexists(path)]


def remove(paths: Sequence[str]) -> None:
    """Remove the paths that exist. A folder is removed only if we created it. Raises StateFolderError or OSError."""
    for path in paths:
        state_folder.check_removal(path)
        if not os.path.islink(path):
            loop_disk.unmount_within(path)
        state_folder.remove(path)


def log_tail(path: str) -> list[str]:
    """Return the log's last lines, with secrets masked and with control characters and usage text removed."""
    text = masked_end(lambda size: last_bytes(path, size), TAIL_BYTES)
    return USAGE.sub("", text).splitlines()[-TAIL_LINES:]


def _log_end(path: str, size: int) -> str:
    return untrusted.sanitise_text(last_bytes(path, size).decode("utf-8", "replace"))


def last_bytes(path: str, size: int, end: int | None = None) -> bytes:
    """Return the bytes before the offset ``end``, or else before the end of the file."""
    try:
        with open(path, "rb") as stream:
            end = stream.seek(0, os.SEEK_END) if end is None else end
            return stream.read(end - stream.seek(max(0, end - size)))
    except OSError:
        return b""


def _make_directories(paths: list[str]) -> None:
    for path in dict.fromkeys(paths):
        state_folder.make(path)


class _Child:
    """The program, run as a child process in a new session."""

    unit = ""

    def __init__(self, program: SupervisedProgram, prefix: Sequence[str] = ()) -> None:
        _rotate_logs(program)
        environment = {**os.environ, **program.environment, **marker_environment(program.pid_file, program.argv)}
        try:
            with open(program.log_file, "ab") as log:  # append mode allows truncating the log while in use
                os.chmod(program.log_file, 0o600)  # the log may contain tokens
                # Ansible's run_command cannot start a process that outlives the module.
                self._process = subprocess.Popen(  # pylint: disable=ansible-bad-function
                    [*prefix, *program.argv],
                    stdin=subprocess.DEVNULL,
                    stdout=log,
                    stderr=subprocess.STDOUT,
                    cwd=program.chdir,
                    env=environment,
                    start_new_session=True,
                    umask=0o022,  # systemd's default; the caller's umask may make new files world-writable
                )
        except OSError as error:
            path = error.filename or program.argv[0]
            raise SupervisionError(f"{program.name} cannot start: {path}: {error.strerror}.") from error
        self.pid = self._process.pid

    def exit_code(self) -> int | None:
        """Return the exit code, or None while the process runs."""
        return self._process.poll()

    def clean_up(self) -> None:
        """Reap the terminated child process."""
        self._process.wait()

    def detach(self) -> None:
        """Leave the process running, and suppress Popen's warning that it is still running."""
        self._process.returncode = 0


class _Unit:
    """The program, run as a transient systemd unit so that it outlives the login session."""

    def __init__(self, program: SupervisedProgram, prefix: Sequence[str] = ()) -> None:
        self.unit = program.unit
        _rotate_logs(program)
        with open(program.log_file, "wb"):
            os.chmod(program.log_file, 0o600)  # the log may contain tokens
        # Put the command and its secrets in a private script, because systemd units and the journal are world-readable.
        script = f"{program.pid_file}.start"
        inherited = isolation.pull_settings() if program.peers else {}
        environment = {**inherited, **program.environment, **marker_environment(program.pid_file, program.argv)}
        with open(os.open(script, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o700), "w", encoding="utf-8") as stream:
            stream.write(systemd.start_script([*prefix, *program.argv], environment, program.log_file))
        try:
            self.pid = systemd.start(program.unit, script, program.name, program.chdir, program.stop_timeout)
        except systemd.SystemdError as error:
            self.clean_up()
            message = f"{program.name} cannot start: {error}."
            if log_tail(program.log_file):  # with an empty log, the exit code may be systemd's own
                raise _exit_error(program, message, error.returncode) from error
            raise SupervisionError(message, [], error.returncode) from error
        finally:
            remove([script])

    def exit_code(self) -> int | None:
        """Return the exit code, or None while the unit runs."""
        try:
            return systemd.exit_code(self.unit)
        except systemd.SystemdError as error:
            raise SupervisionError(f"Unit {self.unit}: {error}.") from error

    def clean_up(self) -> None:
        """Remove the systemd unit of the terminated process."""
        with contextlib.suppress(systemd.SystemdError):
            systemd.remove_unit(self.unit)

    def detach(self) -> None:
        """Do nothing: systemd supervises the running process."""


def _rotate_logs(program: SupervisedProgram) -> None:
    """Rotate the log instead of overwriting it, because a run also counts the errors logged before a restart."""
    for number in reversed(range(MAX_ROTATED_LOGS)):
        older = f"{program.log_file}.{number}" if number else program.log_file
        if os.path.exists(older):
            os.replace(older, f"{program.log_file}.{number + 1}")


def unwrapped(record: PidRecord) -> PidRecord:
    """Return the record of the node that a wrapper has started, or ``record`` itself if there is no wrapper."""
    pid = record.pid if STARTS_NODES in record.labels else warren_nodes.behind(record.pid)
    return record if pid == record.pid else replace(record, pid=pid, start_time=process_table.start_time(pid) or "")


def _write_record(path: str, record: PidRecord) -> None:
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


def _await_ready(program: SupervisedProgram, child: _Child | _Unit, began: float, watch: Callable[[int], None]) -> None:
    """Wait until the log shows the pattern and every port is open. Raises SupervisionError."""
    pattern = re.compile(program.ready_pattern, re.MULTILINE) if program.ready_pattern else None
    if program.confirmed_later:
        _watch_for_early_exit(program, child, began, pattern)
        return
    matched = pattern is None
    timeout = _ReadyTimeout(program, child.pid)
    while True:
        _raise_if_exited(program, child)
        matched = matched or _log_shows(program, pattern)
        if matched and all(ports.accepts_connections(port) for port in program.ready_ports):
            return
        if time.monotonic() - began > timeout.seconds:
            timeout.extend_or_raise(matched)
        watch(child.pid)
        time.sleep(POLL)


def _watch_for_early_exit(
    program: SupervisedProgram, child: _Child | _Unit, began: float, pattern: re.Pattern[str] | None
) -> None:
    """Wait until the log shows the pattern, a port opens or the time is over. Raises SupervisionError after an exit."""
    while True:
        _raise_if_exited(program, child)
        matched = _log_shows(program, pattern)
        timed_out = time.monotonic() - began > program.ready_timeout
        if timed_out or matched or any(ports.accepts_connections(port) for port in program.ready_ports):
            return
        time.sleep(POLL)


def _raise_if_exited(program: SupervisedProgram, child: _Child | _Unit) -> None:
    """Raise SupervisionError if the program has exited.

    Check this before readiness: if Warren cannot bind its port, it logs that it is ready and then exits with 0.
    """
    code = child.exit_code()
    if code is not None:
        raise _exit_error(program, f"{program.name} ended with exit code {code} before it was ready.", code)


def _log_shows(program: SupervisedProgram, pattern: re.Pattern[str] | None) -> bool:
    return pattern is not None and pattern.search(process_table.read_text(program.log_file)) is not None


class _ReadyTimeout:
    """The time that a program has to become ready, which is extended while it uses CPU.

    At startup, Warren generates a 4096-bit RSA key. The time for that varies widely, and can be minutes on a slow host.
    """

    def __init__(self, program: SupervisedProgram, pid: int) -> None:
        self._program = program
        self._pid = pid
        self._factor = 1
        self._cpu_seconds = 0.0

    @property
    def seconds(self) -> float:
        return self._factor * self._program.ready_timeout

    def extend_or_raise(self, matched: bool) -> None:
        """Extend the expired timeout, or raise SupervisionError. ``matched`` is whether the log shows the pattern."""
        program = self._program
        usage = process_table.usage(self._pid)
        cpu_seconds = (usage.cpu if usage else None) or 0.0
        computing = cpu_seconds - self._cpu_seconds >= MIN_BUSY_CPU_SHARE * program.ready_timeout
        if computing and self._factor < MAX_TIMEOUT_FACTOR:
            self._factor += 1
            self._cpu_seconds = cpu_seconds
            return
        waited = f"{self.seconds:g} s{' of computing' if computing else ''}"
        missing = "it does not listen yet" if matched else f"its log does not show {program.ready_pattern!r}"
        full_disk = state_folder.is_disk_full(os.path.dirname(program.log_file))
        why = "its disk is full" if full_disk else missing
        error = SupervisionError(f"{program.name} was not ready after {waited}: {why}.", log_tail(program.log_file))
        error.full_disk = full_disk
        error.timeout = f"{program.name} was not ready after {waited}."
        raise error


def _terminate(record: PidRecord, timeout: float) -> bool:
    """Stop a process with SIGTERM, and SIGKILL its group if it outlives the timeout. Return True if it was killed."""
    # A script does not pass the signal on, so stop the node that it started first.
    killed = record.is_running and (node := unwrapped(record)) != record and _stop_process(node, timeout)
    return _stop_process(record, timeout) or killed


def _stop_process(record: PidRecord, timeout: float) -> bool:
    """Send SIGTERM, and SIGKILL after ``timeout`` seconds. Return whether SIGKILL was needed."""
    if not record.is_running:
        return False
    if isolation.would_delete_foreign_socket(record.pid):
        kill(record)
        return True
    signal_process(record.pid, signal.SIGTERM, group=False)
    if exits_within(record, timeout):
        return False
    kill(record)
    return True


def exits_within(record: PidRecord, seconds: float) -> bool:
    deadline = time.monotonic() + seconds
    while record.is_running:
        if time.monotonic() >= deadline:
            return False
        time.sleep(POLL)
    return True


def kill(record: PidRecord) -> None:
    """Send SIGKILL to a process and its group, and give it time to end."""
    signal_process(record.pid, signal.SIGKILL, group=True)
    if record.is_running:  # a node that a script started is not a process group leader
        signal_process(record.pid, signal.SIGKILL, group=False)
    exits_within(record, KILL_SECONDS)


def _forget_unit(record: PidRecord) -> None:
    try:
        systemd.remove_unit(record.unit)
    except systemd.SystemdError as error:
        raise SupervisionError(f"{record.name} cannot be stopped: {error}.") from error


def signal_process(pid: int, number: signal.Signals, group: bool) -> None:
    try:
        if group:
            os.killpg(pid, number)
        else:
            os.kill(pid, number)
    except ProcessLookupError:
        pass
    except PermissionError:
        if not group:  # macOS refuses a group of zombies; the caller checks that the process has ended
            raise
