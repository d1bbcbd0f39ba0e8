# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pass messages between load generators that send the calls of one step together.

Each generator runs a load engine, which its Ansible task polls. After each poll, the task's relay answers the engine's
requests, such as a request for the common start time. The engine's side is in module_utils/generator/timing/sharing.py.
The relays cannot reach each other directly, so they exchange files in a folder on the controller (see lanes.py).
"""

from __future__ import annotations

import contextlib
import json
import time
import typing as t
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from ansible.errors import AnsibleError

from ....module_utils.files import ISSUED_CERTIFICATE, is_issued_certificate
from ....module_utils.generator.engine import shares
from ....module_utils.text import untrusted
from ...results import sudo_owner
from .lanes import Lanes

Data = dict[str, t.Any]

CLOCK_READINGS = 5
START_LEAD_TIME = 2.5  # seconds allowed for every generator to learn the common start time, which takes two polls
ROUND_TRIPS = 3  # delay the generators' common start by this many round trips to the slowest host
GENERATOR_TIMEOUT = 120.0  # seconds that the first generator waits for the others to get ready, and later to finish
# The CA and the pinned certificate are public, so they are copied from the first generator.
# So is a client certificate that we requested. The user's own must be on every generator.
TRUST = ("ca_file", "pin_file")
# The module arguments that the other generators copy from the first generator.
# Arguments for calibrating and for watching containers are left out, because only the first generator does both.
COMMON = (
    *("managers", "dialect", "tls", "tls_name", "follow_unlisted", "run_id", "step", "deadline", "generators"),
    *("methods", "arrivals", "seed", "warm_up", "give_up", "client_cert_file", "client_key_file"),
)


class GeneratorHost(t.Protocol):
    """Access to the clock and files of a load generator's host. Methods raise AnsibleError or OSError on failure."""

    def clock(self) -> float | None:
        """The host's Unix time, or None if the host is the controller."""

    def write(self, path: str, text: str) -> None:
        """Create a small file atomically."""

    def put(self, source: Path, path: str) -> None: ...

    def get(self, path: str, dest: Path, offset: int = 0) -> None:
        """Copy a file from the host, without its first ``offset`` bytes."""

    def is_disk_full(self, path: str) -> bool:
        """Whether the disk of a folder has no blocks or no inodes left. False if the host does not tell."""


class Clock(t.NamedTuple):
    """The offset of a host's clock: it is between ``low`` and ``high`` seconds ahead of the controller's clock.

    ``trip`` is the round-trip time of reading the host's clock, in seconds.
    """

    low: float
    high: float
    trip: float = 0.0

    @property
    def ahead(self) -> float:
        return (self.low + self.high) / 2

    def offset_from(self, base: Clock) -> Data:
        """Return how far this clock is ahead of ``base``, as a measurement with bounds."""
        low, high = self.low - base.high, self.high - base.low
        bounds = {"value": (low + high) / 2, "low": low, "high": high}
        return {name: round(seconds, 6) for name, seconds in bounds.items()} | {"unit": "s", "n": CLOCK_READINGS}


def measure_clock(read: Callable[[], float | None], now: Callable[[], float] = time.time) -> Clock:
    """Measure a host's clock offset. Each remote reading is bounded by the local times just before and after it."""
    clock: Clock | None = None
    for _reading in range(CLOCK_READINGS):
        asked_at, host_time, answered_at = now(), read(), now()
        if host_time is None:
            return Clock(0.0, 0.0)
        latest = Clock(host_time - answered_at, host_time - asked_at, answered_at - asked_at)
        clock = clock or latest
        overlap = Clock(max(latest.low, clock.low), min(latest.high, clock.high), max(latest.trip, clock.trip))
        # If the bounds conflict, a clock was reset: use the new ones.
        clock = overlap if overlap.low <= overlap.high else latest
    return t.cast("Clock", clock)


def error_text(error: object) -> str:
    """Return an error's text on one line, without a final period."""
    return untrusted.sanitise_line(" ".join(str(error).split())).rstrip(".")


class _Relay:
    def __init__(self, host: GeneratorHost, lanes: Lanes, step: str, work_dir: str, samples_dir: Path) -> None:
        self._host, self._lanes, self._step = host, lanes, step
        self._work_dir, self._samples_dir = work_dir, samples_dir
        self._clock: Clock | None = None
        self._answered_stages: set[str] = set()

    def _event(self, name: str, place: int | None = None) -> str:
        return f"{self._step}.{name}" if place is None else f"{self._step}.{name}-{place}"

    def _send_start_time(self, start: float, clock: Clock) -> None:
        self._host.write(f"{self._work_dir}/{shares.START}", json.dumps({"start": start + clock.ahead}))
        self._answered_stages.add(shares.READY)

    def _keep_samples(self, place: int) -> None:
        """Copy this generator's sample file to the results folder. It is not gzipped if the engine was killed."""
        name = shares.samples_file(self._step, place)
        for file in (f"{name}.gz", name):
            with contextlib.suppress(AnsibleError, OSError):
                sudo_owner.make_folder(self._samples_dir)
                self._host.get(f"{self._work_dir}/{file}", self._samples_dir / file)
                return


class FirstGeneratorRelay(_Relay):
    """The first generator's side of a step that several generators share. It coordinates the other generators.

    ``arguments`` are the arguments of the step's module.
    """

    def __init__(self, host: GeneratorHost, lanes: Lanes, arguments: Data, samples_dir: Path) -> None:
        super().__init__(host, lanes, arguments["step"], arguments["work_dir"], samples_dir)
        self._arguments = arguments
        self._other_hosts = dict(list(enumerate(arguments["generators"]))[1:])
        self._first_asked_at: dict[str, float] = {}
        self._started_clocks: dict[int, Clock] = {}

    def polled(self, asks: Mapping[str, t.Any]) -> None:
        """Answer the load engine's requests once the other generators are ready. On error, the next poll retries."""
        stage = str(asks.get("stage"))
        if stage in self._answered_stages:
            return
        overdue = time.monotonic() - self._first_asked_at.setdefault(stage, time.monotonic()) > GENERATOR_TIMEOUT
        if stage == shares.READY:
            self._begin(asks.get("plan") or {}, overdue=overdue)
        elif stage == shares.SENT:
            self._collect(overdue=overdue)

    def close(self) -> None:
        """End the step, so that no other generator keeps waiting for the step's arguments or start time."""
        for event in map(self._event, ("plan", "start")):
            if self._lanes.read(event) is None:
                self._lanes.post(event, {})

    def _begin(self, plan: Mapping[str, t.Any], *, overdue: bool) -> None:
        """Post the step's plan. Once the other generators are ready or ``overdue``, set the common start time."""
        if self._lanes.read(self._event("plan")) is None:
            for name in filter(self._arguments.get, TRUST):
                with contextlib.suppress(AnsibleError):  # without TLS there is no such file
                    self._host.get(self._arguments[name], self._lanes.file(self._event(name)))
            if is_issued_certificate(certificate_path := self._arguments.get("client_cert_file", "")):
                with contextlib.suppress(AnsibleError):  # the cluster may demand none
                    self._host.get(certificate_path, self._lanes.file(self._event(ISSUED_CERTIFICATE)))
            common = {name: value for name, value in self._arguments.items() if name in COMMON}
            planned = {name: plan.get(name) for name in ("manager", "rate", "calls")}
            self._lanes.post(self._event("plan"), common | planned)
        self._clock = self._clock or measure_clock(self._host.clock)
        if (start := self._lanes.read(self._event("start"))) is None:
            ready_clocks = {place: self._lanes.read(self._event("ready", place)) for place in self._other_hosts}
            if not overdue and not all(ready_clocks[place] or self._end_report(place) for place in self._other_hosts):
                return
            self._started_clocks = {place: Clock(**clock) for place, clock in ready_clocks.items() if clock}
            trip = max(clock.trip for clock in (self._clock, *self._started_clocks.values()))
            delay = START_LEAD_TIME + ROUND_TRIPS * trip + float(self._arguments.get("warm_up") or 0)
            start = {"time": time.time() + delay, "places": list(self._started_clocks)}
            self._lanes.post(self._event("start"), start)
        self._send_start_time(start["time"], self._clock)

    def _end_report(self, place: int) -> Data | None:
        """Return what the generator with the index ``place`` posted when it ended, or None if it has not ended."""
        return self._lanes.read(self._event("ended", place))

    def _collect(self, *, overdue: bool) -> None:
        """Once the other generators have ended or are ``overdue``, give the engine their results."""
        if not overdue and not all(map(self._end_report, self._started_clocks)):
            return
        outcome: Data = {}
        for place, name in self._other_hosts.items():
            problem = "had no result" if place in self._started_clocks else "was not ready"
            timeout_reason = f"it {problem} within {GENERATOR_TIMEOUT:.0f} s"
            outcome[name] = self._end_report(place) or {"lost": timeout_reason}
            if place in self._started_clocks and self._clock:
                outcome[name]["clock_offset"] = self._started_clocks[place].offset_from(self._clock)
            if not outcome[name]["lost"]:
                results_file = self._lanes.file(self._event("part", place))
                try:
                    self._host.put(results_file, f"{self._work_dir}/{shares.results_file_name(place)}")
                except (AnsibleError, OSError) as error:
                    outcome[name]["lost"] = (
                        f"its samples could not be copied to the first generator ({error_text(error)})"
                    )
        self._keep_samples(0)
        self._host.write(f"{self._work_dir}/{shares.OUTCOME}", json.dumps(outcome))
        self._answered_stages.add(shares.SENT)


class OtherGeneratorRelay(_Relay):
    """An additional generator's side of a step that several generators share.

    ``place`` is the generator's index in the list of generators.
    """

    def __init__(
        self, host: GeneratorHost, lanes: Lanes, step: str, work_dir: str, samples_dir: Path, place: int
    ) -> None:
        super().__init__(host, lanes, step, work_dir, samples_dir)
        self._place = place

    def wait_for_plan(self, lane: str) -> Data:
        """Wait for and return the module arguments from the first generator. Return {} if the step ends first."""
        self._lanes.wait(self._event("plan"), lane)
        return self._lanes.read(self._event("plan")) or {}

    def arguments(self, plan: Data, shares_host_with: Sequence[str]) -> Data:
        """Copy the certificates to the host, and return the module's arguments."""
        arguments: Data = plan | {"shares_host_with": list(shares_host_with)}
        for name in TRUST:
            if (file := self._lanes.file(self._event(name))).exists():
                arguments[name] = f"{self._work_dir}/{name}"
                self._host.put(file, arguments[name])
        if is_issued_certificate(plan.get("client_cert_file")):
            arguments["client_cert_file"] = arguments["client_key_file"] = f"{self._work_dir}/{ISSUED_CERTIFICATE}"
            if (file := self._lanes.file(self._event(ISSUED_CERTIFICATE))).exists():
                self._host.put(file, arguments["client_cert_file"])
        return arguments | {"work_dir": self._work_dir, "place": self._place}

    def polled(self, asks: Mapping[str, t.Any]) -> bool:
        """Give the engine the start time once it is known. Return False if the step goes on without this generator."""
        if asks.get("stage") != shares.READY or shares.READY in self._answered_stages:
            return True
        if self._clock is None:
            self._clock = measure_clock(self._host.clock)
            self._lanes.post(self._event("ready", self._place), self._clock._asdict())
        start = self._lanes.read(self._event("start"))
        if start is not None and self._place not in start.get("places", ()):
            return False
        if start is not None:
            self._send_start_time(start["time"], self._clock)
        return True

    def end(self, lost: str) -> str:
        """Fetch this generator's samples, and notify the first generator that this one has finished.

        Return the reason why this generator dropped out of the step, or "" if it did not.
        If the caller already knows such a reason, it passes it as ``lost``.
        """
        if not lost and shares.READY not in self._answered_stages:
            lost = "it missed the start"
        if not lost:
            results_file = f"{self._work_dir}/{shares.results_file_name(self._place)}"
            try:
                self._host.get(results_file, self._lanes.file(self._event("part", self._place)))
            except (AnsibleError, OSError) as error:
                lost = f"its samples could not be fetched ({error_text(error)})"
        self._lanes.post(self._event("ended", self._place), {"lost": lost})
        self._keep_samples(self._place)
        return lost
