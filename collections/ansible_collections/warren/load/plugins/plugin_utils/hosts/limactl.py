# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs limactl with a timeout, and turns its failures into one-sentence error messages.

The operations here are read-only. Those that change VMs are in lima_hosts.
"""

from __future__ import annotations

import contextlib
import dataclasses
import http.client
import json
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import time
import typing as t

from ...module_utils.node.sampler import log_lines
from ...module_utils.text import untrusted
from . import lima_records as records

OLDEST = (1, 0)
TIMEOUT = 30.0  # default timeout in seconds; it allows for hung host agents, which each delay `limactl list` by 3 s
MAX_TIMEOUT = 86400
PROGRESS_INTERVAL = 30.0  # seconds between "still running" progress lines
_LEASES_TIMEOUT = 2.0
_KILL_TIMEOUT = 5.0  # seconds to wait for the output of a killed limactl
# Lima logs QEMU's own errors only as debug messages, not as errors.
_QEMU_ERROR = re.compile(r"qemu\[stderr\]: (qemu-system-\w+: (?!warning: ).+)")
_VM_ENDED = "Driver stopped due to error: "
_LOG_TAIL_BYTES = 1 << 20  # bytes to read from the end of a host agent's log to find its last error


class LimactlError(Exception):
    """A limactl error with a message for the user. ``everywhere`` is true if every LIMA_HOME would give this error."""

    def __init__(self, message: str, everywhere: bool = False) -> None:
        super().__init__(message)
        self.everywhere = everywhere


@dataclasses.dataclass(frozen=True)
class CommandResult:
    """The result of one limactl command. ``code`` is None if the command timed out and was killed."""

    argv: list[str]
    code: int | None
    stdout: str
    stderr: str
    timeout: float

    @property
    def complaint(self) -> str:
        """The last error message in stderr, without the logrus timestamp and level."""
        lines = [line for line in self.stderr.splitlines() if line.strip()]
        error_lines = [line for line in lines if re.search(r"level=(fatal|error)\b|^panic:", line)] or lines
        last_line = error_lines[-1] if error_lines else "it printed no output"
        match = re.search(r'\bmsg="((?:[^"\\]|\\.)*)"', last_line)
        text = match[1].replace('\\"', '"') if match else last_line.strip()
        return log_lines.format_line(text.removeprefix("panic: "))


@dataclasses.dataclass
class Limactl:
    """Runs the limactl ``program`` against one LIMA_HOME."""

    program: str
    home: str
    timeout: float = TIMEOUT
    on_wait: t.Callable[[float], None] = lambda seconds: None
    """Called periodically while a limactl command runs, with the elapsed seconds."""

    def shell_command(self) -> str:
        """Return how the user runs this limactl on this LIMA_HOME, in the shell that started the playbook."""
        program = "limactl" if shutil.which("limactl") == self.program else shlex.quote(self.program)
        return program if self.home == home_of("", os.environ) else f"LIMA_HOME={shlex.quote(self.home)} {program}"

    def run(self, *arguments: str, timeout: float | None = None) -> CommandResult:
        """Run limactl without a terminal and capture its output. Raises LimactlError if it cannot be started."""
        limit = timeout or self.timeout
        # Lima has a separate 2-minute timeout for a VM to get an IP address. Extend it to match the command's timeout.
        ip_timeout = {"LIMA_USERNET_RESOLVE_IP_ADDRESS_TIMEOUT": str(max(2, round(limit / 60)))}
        argv = [self.program, *arguments]
        try:
            process = subprocess.Popen(
                argv,
                env={**ip_timeout, **os.environ, "LIMA_HOME": self.home},
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                encoding="utf-8",
                errors="replace",
                start_new_session=True,
            )
        except OSError as error:
            raise LimactlError(f"{self.program} cannot be run: {error.strerror}.", everywhere=True) from None
        started = time.monotonic()
        try:
            while True:
                seconds_left = started + limit - time.monotonic()
                try:
                    stdout, stderr = process.communicate(timeout=max(0.0, min(seconds_left, PROGRESS_INTERVAL)))
                    return CommandResult(argv, process.returncode, stdout, stderr, limit)
                except subprocess.TimeoutExpired:
                    if seconds_left <= PROGRESS_INTERVAL:
                        return CommandResult(argv, None, *self._kill(process), limit)
                    self.on_wait(time.monotonic() - started)
        except BaseException:
            self._kill(process)
            raise

    @staticmethod
    def _kill(process: subprocess.Popen[str]) -> tuple[str, str]:
        """Kill limactl's process group and return its output. VMs survive, because they run in separate sessions."""
        with contextlib.suppress(ProcessLookupError, PermissionError):  # macOS refuses a group of zombies
            os.killpg(process.pid, signal.SIGKILL)
        try:
            return process.communicate(timeout=_KILL_TIMEOUT)
        except subprocess.TimeoutExpired:  # a newly started VM has inherited the pipe and keeps it open
            process.poll()  # reap limactl
            for pipe in filter(None, (process.stdout, process.stderr)):
                pipe.close()
            return "", ""

    def check(self, done: CommandResult) -> CommandResult:
        """Return the command's result if it succeeded, or else raise LimactlError with a one-sentence explanation."""
        if done.code == 0:
            return done
        command = " ".join(["limactl", *done.argv[1:]])
        if done.code is None:
            raise LimactlError(
                f"`{command}` (LIMA_HOME {self.home}) timed out after {done.timeout:g} s and was killed: a Lima host "
                f"agent may be hung (see ha.stderr.log of its VM); `{self.shell_command()} stop -f NAME` repairs that."
            )
        if "must not run as the root user" in done.stderr:
            raise LimactlError(
                "limactl refuses to run as root: run Ansible as the user who owns the VMs.", everywhere=True
            )
        self.check_version(done)
        reason = done.complaint.rstrip(".")
        raise LimactlError(f"`{command}` (LIMA_HOME {self.home}) failed with exit code {done.code}: {reason}.")

    def check_version(self, failed: CommandResult | None = None) -> str:
        """Return limactl's version string. Raises LimactlError if it is too old. An unparsable version is accepted."""
        result = self.run("--version")
        if result.code != 0 and failed is None:
            self.check(result)
        version = records.version_in(result.stdout)
        if version is not None and version < OLDEST:
            raise LimactlError(
                f"{self.program} is Lima {'.'.join(map(str, version))}, which is too old: install Lima 1.0 or later, "
                "or give the path of a newer program in the option `limactl`.",
                everywhere=True,
            )
        return result.stdout.strip()

    def instances(self) -> tuple[list[records.Instance], list[str]]:
        """Return the instances, and a warning for each unreadable one. A bad instance never hides the others."""
        result = self.run("list", "--format", "json")
        if len(result.stdout) > untrusted.MAX_REPLY_BYTES:
            limit = untrusted.megabytes(untrusted.MAX_REPLY_BYTES)
            raise LimactlError(f"`limactl list` printed more than {limit}: keep fewer VMs in {self.home}.")
        objects, unreadable = records.read_lines(result.stdout)
        warnings = [f"limactl printed a line that cannot be read: {log_lines.format_line(line)}" for line in unreadable]
        if result.code != 0:
            try:
                self.check(result)
            except LimactlError as error:
                if error.everywhere or result.code is None:
                    raise
                objects, warnings = self._list_individually(objects, str(error))
        instances = [records.normalise(record, self.home) for record in objects]
        if any(instance["status"] == "Running" and not instance["user"] for instance in instances):
            self.check_version()
        return instances, warnings

    def _list_individually(
        self, objects: list[dict[str, object]], reason: str
    ) -> tuple[list[dict[str, object]], list[str]]:
        """Query each instance separately after the full listing failed. Return the records and warnings.

        The full listing fails on a folder without a lima.yaml before Lima 2.2, and on a record over 64 KiB in 2.x.
        """
        names = self.check(self.run("list", "-q")).stdout.split()
        if not names:
            raise LimactlError(reason)
        described_names = {str(record["name"]) for record in objects}
        warnings = []
        for name in (candidate for candidate in names if candidate not in described_names):
            result = self.run("list", "--format", "json", name)
            matches = [record for record in records.read_lines(result.stdout)[0] if record["name"] == name]
            objects += matches
            if not matches:
                warnings.append(
                    f"Lima cannot describe instance {name} in {self.home} ({result.complaint}), so the instance was "
                    "skipped."
                )
        return sorted(objects, key=lambda record: str(record["name"])), warnings

    def last_error(self, name: str, since: float) -> str:
        """Return the last error in a VM's host agent log, or "" if there is none or the log predates ``since``."""
        path = os.path.join(self.home, name, "ha.stderr.log")
        with contextlib.suppress(OSError):
            if os.path.getmtime(path) >= since - 1.0:  # some file systems round mtimes to whole seconds
                return _last_error(log_lines.tail(path, _LOG_TAIL_BYTES).decode("utf-8", "replace"))
        return ""

    def leases(self, network: str) -> dict[str, str]:
        """Query a user-mode network's daemon for its DHCP leases, ``{address: MAC}``. Raises OSError on failure."""
        with socket.socket(socket.AF_UNIX) as unix_socket:
            unix_socket.settimeout(_LEASES_TIMEOUT)
            unix_socket.connect(os.path.join(self.home, "_networks", network, f"{network}_ep.sock"))
            connection = http.client.HTTPConnection("lima", timeout=_LEASES_TIMEOUT)
            connection.sock = unix_socket
            try:
                connection.request("GET", "/services/dhcp/leases")
                answer = untrusted.load_json(untrusted.read(connection.getresponse(), "it"))
            except (http.client.HTTPException, ValueError) as error:
                raise OSError(f"its answer cannot be read: {error}") from None
        return answer if isinstance(answer, dict) else {}


def _last_error(log: str) -> str:
    """Return the last error in a host agent's log, which consists of logrus JSON lines."""
    if re.search(r"dhcp/leases\W+context deadline exceeded|usernet unable to resolve IP", log):
        # If the VM got no IP address, report that, because any later errors in the log are only consequences.
        return "the VM got no IP address in time (raise lima_hosts_start_timeout)"
    stop_message = ""
    for line in reversed(log.splitlines()):
        try:
            entry = json.loads(line)
            message, level = str(entry["msg"]), entry["level"]
        except ValueError, KeyError, TypeError, RecursionError:  # a truncated line, or output of another program
            continue
        if level in ("error", "fatal", "panic"):
            return log_lines.format_line(f"{message}: {entry['error']}" if entry.get("error") else message)
        if message.startswith(_VM_ENDED):
            stop_message = message
        elif stop_message and (match := _QEMU_ERROR.fullmatch(message)):
            return log_lines.format_line(match[1])
    return log_lines.format_line(stop_message)


def valid_timeout(option: str, seconds: float) -> float:
    """Return ``seconds``, or raise LimactlError if they are no timeout."""
    if not 0 < seconds <= MAX_TIMEOUT:
        raise LimactlError(f"{option} is {seconds:g}: give more than 0 and at most {MAX_TIMEOUT} s.", everywhere=True)
    return seconds


def find_limactl(program: str) -> str:
    """Return the path of the limactl ``program``. Raises LimactlError if it is not found."""
    path = shutil.which(os.path.expanduser(program))
    if path:
        return path
    raise LimactlError(
        f"There is no {program} here: install Lima 1.0 or later (https://lima-vm.io), or give the path of the program "
        "in the option `limactl`.",
        everywhere=True,
    )


def home_of(given: str, environment: t.Mapping[str, str]) -> str:
    """Return the Lima home directory: ``given``, or else $LIMA_HOME, or else Lima's default."""
    return os.path.expanduser(given or environment.get("LIMA_HOME") or "~/.lima")


def machine_id() -> str:
    """Return the machine id that Lima uses to derive MAC addresses."""
    if sys.platform == "darwin":
        with contextlib.suppress(OSError, subprocess.SubprocessError):
            argv = ["/usr/sbin/ioreg", "-d2", "-c", "IOPlatformExpertDevice"]
            output = subprocess.run(argv, capture_output=True, text=True, timeout=5, check=True).stdout
            match = re.search(r'"IOPlatformUUID" = "([^"]+)"', output)
            if match:
                return match[1]
    for path in ("/etc/machine-id", "/var/lib/dbus/machine-id"):
        with contextlib.suppress(OSError), open(path, encoding="utf-8") as stream:
            identifier = stream.read().strip()
            if identifier:
                return identifier
    return socket.gethostname()
