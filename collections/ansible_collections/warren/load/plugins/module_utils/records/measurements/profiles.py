# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The profiles of a run, and the code that they point to."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

from ..figures import Figure, Moment, Percent, Ratio, Real, Whole
from ..record import ABSENT, Record
from ..shapes import Doc, Unit
from .resources import GoroutineStack


class Top(Record):
    """The function with the largest share of a profile."""

    function: str
    share: t.Annotated[float, Unit("%")]
    total: t.Annotated[str, Doc("The total of the whole profile, with its unit.")]


class ClusterLoad(Record):
    """The load according to the manager's metrics, which can be up to 15 s old."""

    services: Real = ABSENT
    containers: t.Annotated[Real, Doc("The number of running containers.")] = ABSENT


class Capture(Record):
    """One profile of one process."""

    process: str
    kind: t.Annotated[str, Doc("manager or worker")]
    host: str = ABSENT
    pid: Whole = ABSENT
    moment: t.Annotated[str, Doc("baseline, load, during, steady, settled, after or now")]
    profile: t.Annotated[str, Doc("heap, allocs, goroutine, cpu, mutex or block")]
    file: str
    began: t.Annotated[float, Doc("Unix seconds")]
    clock_correction: t.Annotated[Real, Doc("The seconds by which the host's clock was ahead.")] = ABSENT
    at: t.Annotated[Real, Doc("seconds since the first create")] = ABSENT
    seconds: t.Annotated[float, Doc("How long the profile took.")]
    bytes: Whole = ABSENT
    rss_before: t.Annotated[Whole, Doc("bytes")] = ABSENT
    rss_after: t.Annotated[Whole, Doc("bytes")] = ABSENT
    cpu: t.Annotated[Real, Doc("CPU seconds that the process used during the profile.")] = ABSENT
    cost: t.Annotated[Real, Doc("The CPU seconds that profiling itself used.")] = ABSENT
    load: ClusterLoad = ABSENT
    top: t.Optional[Top] = ABSENT
    from_start: t.Annotated[bool, Doc("Whether it covers the process from its start, as in ab.yml.")] = ABSENT


class Overhead(Record):
    """What profiling cost one process."""

    process: str
    captures: int
    cpu: Figure
    longest: t.Optional[Figure] = ABSENT
    cpu_profiled: t.Annotated[float, Doc("seconds")]


class ProfileFinding(Record):
    id: str
    sentence: str
    because: str


class HeapGrowthRow(Record):
    """Significant heap growth, per created and deleted service, or per hour for a held load."""

    process: str
    function: str
    per_service: Figure = ABSENT
    per_hour: Figure = ABSENT


class Profiles(Record):
    """The profiles that were taken, as in their folder's index.json. The files are in profiles/."""

    captures: Sequence[Capture] = ABSENT
    overhead: Sequence[Overhead] = ABSENT
    findings: Sequence[ProfileFinding] = ABSENT
    growth: Sequence[HeapGrowthRow] = ABSENT
    pages: t.Annotated[Sequence[str], Doc("flame graphs in profiles/")] = ABSENT
    unavailable: Sequence[str] = ABSENT


class ProfileReport(Record):
    """The result of the module ``_profile_report``."""

    changed: bool = ABSENT
    msg: str = ABSENT
    profiles: Profiles = ABSENT
    goroutine_stacks: Sequence[GoroutineStack] = ABSENT
    folder: str = ABSENT


class Holder(Record):
    """The goroutine that others waited for: the holder of a lock, or the one that applies Raft's commits."""

    frames: Sequence[str] = ABSENT
    state: str = ABSENT
    share: Percent = ABSENT


class Site(Record):
    """A hot spot: a function with a large share of a profile, or one where many in-flight calls of an RPC were."""

    process: str = ABSENT
    kind: t.Annotated[str, Doc("cpu, heap, goroutines, calls, scheduler, worker or disk")] = ABSENT
    function: str = ABSENT
    state: str = ABSENT
    rpc: str = ABSENT
    profile: str = ABSENT
    families: Sequence[str] = ABSENT
    frames: t.Annotated[Sequence[str], Doc("The function and up to two callers, as name (file:line).")] = ABSENT
    share: Percent = ABSENT
    total: t.Annotated[Ratio, Doc("CPU cores, MB of heap or goroutines, of which share is a percentage.")] = ABSENT
    holder: Holder = ABSENT
    # Only until the site is stored:
    dump: Whole = ABSENT  # the index of the goroutine dump with the most goroutines in this function
    at: Moment = ABSENT  # when a CPU profile was refused because another one was running
