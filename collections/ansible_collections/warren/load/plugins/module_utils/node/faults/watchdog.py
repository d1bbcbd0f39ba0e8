# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies a fault on a host through a watchdog process, which undoes the fault even if the controller dies.

The data needed to undo the fault is saved first. Then the watchdog starts in its own session. Only the watchdog applies
the fault, and it undoes the fault when it is signalled, when the duration is over, or when the lease expires. So a
fault never exists without a process to undo it. If the watchdog itself is killed, undo() works from the saved record.
The record stays open until an undo has found nothing left of the fault, so that a later call can try again.
While the fault lasts, the watchdog checks that it is still in effect, and at the end that it has reached Warren.
Each fault has a subfolder named after its id:

    fault.json   the fault's record: the request, the data needed to undo it, the evidence and the outcome
    lease        a file that the controller touches to keep the fault active
    pid.json     the watchdog's pid file, written by node/processes/supervision.py
"""

from __future__ import annotations

import hashlib
import json
import os
import signal
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from types import FrameType

from ...files import locked, replacing
from ...records.measurements.faults import Proof
from ...records.record import NULL
from ..processes import identity, supervision
from ..state import state_folder
from ..system import process_table, standalone
from . import fault_kinds
from .kind import FaultError, FaultKind, FaultRequest, InjectionPlan, MissedFault

APPLIED = "Applied"
FAILED = "Failed: "
STATES_NEEDING_UNDO = ("arming", "armed", "active")
POLL_INTERVAL = 0.1  # seconds between the watchdog's checks of whether the fault should end
CHECK_INTERVAL = 1.0  # seconds between the watchdog's checks of whether the fault is still in effect
UNDO_ATTEMPTS = 60  # attempts that the watchdog makes to undo a fault, one second apart
STOP_TIMEOUT = 20.0  # seconds that the watchdog gets to undo the fault and exit before it is killed
READY_TIMEOUT = 30.0  # seconds for the watchdog to apply the fault; allocating a lot of memory is slow
MAX_DURATION = 3600.0  # maximum duration of a fault, in seconds


@dataclass
class FaultState:
    """The saved record of a fault.

    Times are Unix seconds on the host. The end time is computed from the monotonic clock, so clock steps do not affect
    it.

    Attributes:
        state: "arming" (not applied yet), "armed" (the watchdog is running), "active", "undone", or "failed" (rolled
            back because it could not be fully applied).
        undone_by: What ended the fault: "told" (a signal), "deadline", "lease", "cleanup" or "restart".
        error: The reason why undoing the fault failed, if it did.
    """

    id: str
    kind: str
    name: str
    run_id: str
    plan: InjectionPlan
    seconds: float
    lease: float
    boot: str
    state: str = "arming"
    armed: float = 0.0
    began: float | None = None
    ended: float | None = None
    undone_by: str = ""
    outcome: str = ""
    error: str = ""
    clock: float = field(default=0.0)  # time.monotonic() when the fault began
    evidence: Proof = field(default_factory=Proof)

    @property
    def needs_undo(self) -> bool:
        """Whether the fault may be in effect, and so still has to be undone."""
        return self.state in STATES_NEEDING_UNDO


def arm(
    folder: str,
    fault_id: str,
    ask: FaultRequest,
    run_id: str,
    *,
    seconds: float,
    lease: float,
    allow_concurrent: bool = False,
) -> tuple[FaultState, bool]:
    """Apply a fault for at most ``seconds``. Return its state, and whether this call applied it.

    The fault ends early if it is not renewed within ``lease`` seconds; 0 disables the lease. If the same run
    has already applied the same fault, that fault simply continues.

    Raises FaultError, without changing anything, if the host cannot apply the fault, or if another fault is
    active and ``allow_concurrent`` is false.
    """
    kind = create_kind(ask.kind)
    validate_arguments(fault_id, seconds, lease)
    with _fault_lock(folder):
        for other in states(folder):
            if not other.needs_undo:
                continue
            if (other.id, other.kind, other.name, other.run_id) == (fault_id, ask.kind, ask.name, run_id):
                return other, False
            if not allow_concurrent or other.id == fault_id:
                raise FaultError(_conflict_message(other))
        refusal = kind.refusal(ask)
        if refusal is not None:
            raise FaultError(refusal)
        fault_dir = os.path.join(folder, fault_id)
        supervision.remove([fault_dir])
        state_folder.make(fault_dir)
        state = FaultState(
            fault_id,
            ask.kind,
            ask.name,
            run_id,
            kind.prepare(ask),
            seconds,
            lease,
            boot=process_table.boot_id(),
            armed=time.time(),
        )
        with open(os.open(os.path.join(fault_dir, "lease"), os.O_WRONLY | os.O_CREAT, 0o600), "wb"):
            pass
        program = standalone.command(sys.modules[__name__], fault_dir)
        _write_state(fault_dir, state)
        try:
            supervision.start(
                supervision.SupervisedProgram(
                    name=f"the watchdog of fault {ask.kind}",
                    argv=[*program, fault_dir],
                    pid_file=os.path.join(fault_dir, "pid.json"),
                    log_file=os.path.join(fault_dir, "log"),
                    chdir="/",
                    labels={"run_id": run_id, supervision.STARTS_NODES: "yes"},
                    unit=_unit_name(fault_dir, fault_id),
                    ready_pattern=f"^{APPLIED}$",
                    ready_timeout=READY_TIMEOUT,
                )
            )
        except (supervision.SupervisionError, OSError) as error:
            undo_error = _undo_from_record(fault_dir, kind, "failed").error
            if undo_error:
                raise FaultError(undo_error) from error
            if isinstance(error, OSError):
                raise
            reasons = [line[len(FAILED) :] for line in error.log_tail if line.startswith(FAILED)]
            raise FaultError(reasons[-1] if reasons else f"{error} Nothing was done to {ask.name}.") from error
        return read(fault_dir) or state, True


def active_fault_error(folder: str) -> str | None:
    """Return an error message if a fault is already active on this host, or None otherwise."""
    return next((_conflict_message(other) for other in states(folder) if other.needs_undo), None)


def _conflict_message(other: FaultState) -> str:
    if other.error:
        return f"Another fault is active: fault `{other.kind}` of run {other.run_id} was not undone. {other.error}"
    return (
        f"Another fault is active: fault `{other.kind}` on {other.name} (run {other.run_id}) is in effect on this "
        f"host until {_describe_latest_end(other)}; wait for it, end it with playbook cleanup, or set "
        "warren_load_fault_together to true."
    )


def renew(folder: str, run_id: str) -> list[FaultState]:
    """Renew the leases of the run's active faults, and return those faults."""
    active = [state for state in states(folder) if state.needs_undo and state.run_id == run_id]
    for state in active:
        os.utime(os.path.join(folder, state.id, "lease"))
    return active


def undo(folder: str, run_id: str | None = None, fault_id: str | None = None) -> list[FaultState]:
    """Undo the active faults that match ``run_id`` and ``fault_id`` (None matches all), and return their new states.

    Tries every fault, then raises FaultError for the first one that could not be undone.
    """
    if not (state_folder.check(folder) and (os.path.exists(os.path.join(folder, "guard")) or states(folder))):
        return []  # the folder may not be ours, so create no lock in it
    new_states, failures = [], []
    with _fault_lock(folder):
        for state in states(folder):
            matches = run_id in (None, state.run_id) and fault_id in (None, state.id)
            if not matches or not state.needs_undo:
                continue
            fault_dir = os.path.join(folder, state.id)
            kind = create_kind(state.kind)
            try:
                supervision.stop(os.path.join(fault_dir, "pid.json"), STOP_TIMEOUT + kind.revert_timeout)
            except supervision.SupervisionError as error:
                failures.append(str(error))
                if kind.held:  # the fault lasts as long as its watchdog
                    continue
            current = read(fault_dir) or state
            if current.needs_undo:  # the watchdog was killed, or failed to undo the fault
                current = _undo_from_record(fault_dir, kind, "undone", "cleanup")
            new_states.append(current)
            failures += [current.error] if current.error else []
    if failures:
        raise FaultError(failures[0])
    return new_states


def states(folder: str) -> list[FaultState]:
    """Return the states of all recorded faults, oldest first."""
    names = os.listdir(folder) if os.path.isdir(folder) else []
    records = [read(os.path.join(folder, name)) for name in names if os.path.isdir(os.path.join(folder, name))]
    return sorted((state for state in records if state is not None), key=lambda state: state.armed)


def read(fault_dir: str) -> FaultState | None:
    """Return the fault record in the folder ``fault_dir``, or None if it is missing or corrupt.

    Raises FaultError if other users can write to the record.
    """
    try:
        with state_folder.open_trusted(os.path.join(fault_dir, "fault.json")) as stream:
            state = FaultState(**json.load(stream))
        state.evidence = Proof() | state.evidence  # not validated, because the undo must not depend on it
    except state_folder.StateFolderError as error:
        raise FaultError(str(error)) from error
    except (FileNotFoundError, NotADirectoryError, ValueError, TypeError):
        return None
    kind = fault_kinds.KINDS.get(state.kind)
    if (
        not state.needs_undo
        and kind
        and state.boot == process_table.boot_id()
        and kind().was_closed_in_error(state.plan)
    ):
        state.state = "active"
    return state


def watchdog_is_running(folder: str, fault_id: str) -> bool:
    """Return whether the fault's watchdog process is running."""
    return identity.running_record(os.path.join(folder, fault_id, "pid.json")) is not None


def create_kind(name: str) -> FaultKind:
    """Return a new instance of the named fault kind. Raises FaultError for an unknown name."""
    if name not in fault_kinds.KINDS:
        raise FaultError(f"warren_load_fault is {name!r}: choose one of {', '.join(fault_kinds.KINDS)}.")
    return fault_kinds.KINDS[name]()


# --- the watchdog -----------------------------------------------------------------------------------------------------


class Watchdog:
    """Applies the fault that is recorded in the given folder, and later undoes it."""

    def __init__(self, fault_dir: str) -> None:
        self.fault_dir = fault_dir
        self.told = False  # whether a signal has told the watchdog to end the fault
        state = read(fault_dir)
        if state is None:
            raise FaultError(f"There is no fault in {fault_dir}.")
        self.state = state
        self.kind = create_kind(state.kind)

    def handle_signal(self, _number: int = 0, _frame: FrameType | None = None) -> None:
        """Handle a signal by making the watchdog undo the fault now."""
        self.told = True

    def run(self) -> None:
        """Apply the fault, wait until it should end, and undo it.

        If applying the fault fails, roll back any partial changes and raise FaultError.
        """
        self.state.state = "armed"
        _write_state(self.fault_dir, self.state)
        final_state, undone_by = "failed", "failed"
        try:
            self.kind.lead_in(self.state.plan)
            self.state.clock, self.state.began = time.monotonic(), time.time()
            self.kind.apply(self.state.plan)
            applied_at = time.monotonic()
            self.state.state = "active"
            self._try_save()
            sys.stdout.write(f"{APPLIED}\n")
            sys.stdout.flush()
            final_state, undone_by = "undone", self._hold(applied_at)
        except (FaultError, OSError, MemoryError) as error:
            raise FaultError(_error_message(error, self.state)) from error
        finally:
            self._undo(final_state, undone_by)

    def _hold(self, applied_at: float) -> str:
        """Wait until the fault should be undone, and record the evidence.

        Return the reason: "deadline", "lease" or "told" (signalled).
        """
        deadline = applied_at + self.state.seconds
        renewed_at, last_mtime = time.monotonic(), self._lease_mtime()
        confirmed_at, miss = applied_at, self._observe(self.kind.lapse)
        while True:
            now, mtime = time.monotonic(), self._lease_mtime()
            if mtime != last_mtime:
                renewed_at, last_mtime = now, mtime
            # Also end the fault if its folder was removed: nobody could then renew the lease or signal the watchdog.
            expired = mtime is None or (self.state.lease and now - renewed_at >= self.state.lease)
            reason = "told" if self.told else "deadline" if now >= deadline else "lease" if expired else ""
            if not miss and (reason or now - confirmed_at >= CHECK_INTERVAL):
                miss = self._observe(self.kind.lapse)
                confirmed_at = confirmed_at if miss else now
            if reason:
                held_seconds = round(confirmed_at - applied_at, 3)
                self.state.evidence = Proof(held=held_seconds, miss=miss or self._observe(self.kind.miss) or NULL)
                return reason
            time.sleep(min(POLL_INTERVAL, max(0.0, deadline - time.monotonic())))

    def _observe(self, check: Callable[[InjectionPlan], MissedFault | None]) -> MissedFault | None:
        """Return the result of one of the kind's checks. An error counts as a miss, but does not end the fault."""
        told_before = self.told
        try:
            miss = check(self.state.plan)
        except (FaultError, OSError) as error:
            miss = MissedFault("the host could not be inspected", _error_message(error, self.state))
        # The signal that ends the fault also kills a command that the check is running.
        return self._observe(check) if miss and self.told != told_before else miss

    def _lease_mtime(self) -> int | None:
        """Return the lease file's mtime, or None if the file is gone.

        Callers watch this value for changes instead of comparing it with the wall clock, which the fault may have
        altered.
        """
        try:
            return os.stat(os.path.join(self.fault_dir, "lease")).st_mtime_ns
        except OSError:
            return None

    def _undo(self, final_state: str, undone_by: str) -> None:
        for attempt in range(UNDO_ATTEMPTS):
            if attempt:
                time.sleep(1.0)
            _try_undo(self.state, self.kind, final_state, undone_by)
            self._try_save()
            if not self.state.error:
                return

    def _try_save(self) -> None:
        """Save the fault's state, ignoring write errors so that they cannot block the undo.

        A stale record only causes a second, harmless undo.
        """
        try:
            _write_state(self.fault_dir, self.state)
        except OSError:
            pass


def main(arguments: list[str]) -> int:
    """Run the watchdog. The only argument is the fault's folder."""
    watchdog = Watchdog(arguments[0])
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, watchdog.handle_signal)
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    try:
        watchdog.run()
    except FaultError as error:
        sys.stdout.write(f"{FAILED}{error}\n")
        return 1
    return 0


def _undo_from_record(fault_dir: str, kind: FaultKind, final_state: str, undone_by: str = "failed") -> FaultState:
    """Make one attempt to undo the recorded fault if it still needs that, and return its new state."""
    state = read(fault_dir)
    if state is None:
        raise FaultError(
            f"{fault_dir}: the record of the fault is gone; run playbook diagnose to see whether the fault is still in "
            "effect."
        )
    if state.needs_undo:
        if state.boot == process_table.boot_id():
            _try_undo(state, kind, final_state, undone_by)
        else:
            state.state, state.undone_by, state.outcome = "undone", "restart", f"{state.name}'s host rebooted"
            state.error = ""
        try:
            _write_state(fault_dir, state)
        except OSError as error:  # the fault stays recorded as active, so a later call undoes it again
            state.error = state.error or _error_message(error, state)
    return state


def _try_undo(state: FaultState, kind: FaultKind, final_state: str, undone_by: str) -> None:
    """Make one attempt to undo the fault, and store the outcome or error in ``state``."""
    try:
        state.outcome = kind.undo(state.plan)
    except (FaultError, OSError) as error:
        state.error = _error_message(error, state)
    else:
        state.error, state.state, state.undone_by = "", final_state, undone_by
        observed = kind.observed()
        if state.evidence:
            state.evidence.update(observed)
        if state.began is not None:
            state.ended = round(state.began + time.monotonic() - state.clock - (observed.start_up or 0.0), 6)


def _error_message(error: BaseException, state: FaultState) -> str:
    if isinstance(error, OSError):
        file_note = f" ({error.filename})" if error.filename else ""
        return f"Fault `{state.kind}` on {state.name}: {error.strerror or error}{file_note}."
    if isinstance(error, MemoryError):
        return f"Fault `{state.kind}` on {state.name}: there is too little memory; lower warren_load_fault_memory."
    return str(error)


def validate_arguments(fault_id: str, seconds: float, lease: float) -> None:
    """Raise FaultError if the fault's id, duration or lease is invalid."""
    problem = state_folder.name_error("id", fault_id)
    if problem:
        raise FaultError(problem)
    if not 0 < seconds <= MAX_DURATION:
        raise FaultError(
            f"seconds is {seconds:g}: set warren_load_fault_seconds to more than 0 and at most {MAX_DURATION:g} s."
        )
    if lease < 0:
        raise FaultError(f"lease is {lease:g}: give a number of seconds, or 0 for none.")


def _unit_name(fault_dir: str, fault_id: str) -> str:
    """Return the watchdog's systemd unit name. It includes a hash of the folder, so that it is unique per cluster."""
    return f"warren-load-fault-{fault_id}-{hashlib.sha256(fault_dir.encode()).hexdigest()[:8]}"


def _describe_latest_end(state: FaultState) -> str:
    return time.strftime("%H:%M:%S", time.localtime((state.began or state.armed) + state.seconds)) + " at the latest"


def _write_state(fault_dir: str, state: FaultState) -> None:
    """Write fault.json atomically with mode 0600, and fsync it, because undoing the fault depends on this file."""
    try:
        with replacing(os.path.join(fault_dir, "fault.json"), 0o600) as stream:
            stream.write(json.dumps(vars(state)).encode())
            stream.flush()
            os.fsync(stream.fileno())
    except FileNotFoundError:
        pass  # the fault's folder was removed, which must not keep the fault from being undone


@contextmanager
def _fault_lock(folder: str) -> Iterator[None]:
    """Hold a file lock so that faults are applied and undone one at a time. The lock is freed if its holder dies."""
    state_folder.make(folder)
    with locked(os.path.join(folder, "guard")):
        yield
