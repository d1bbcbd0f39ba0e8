# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the profiles that a sampler captured when an objective was missed.

node/sampler/captures.py describes the archive.
"""

from __future__ import annotations

import contextlib
import re
import tarfile
from collections import defaultdict
from collections.abc import Iterator, Sequence
from pathlib import Path

from ...module_utils.files import write_whole
from ...module_utils.node.sampler.captures import LEAKS, MAX_PROFILE_BYTES, SHARED
from ...module_utils.records.measurements.profiles import Capture, Site
from ...module_utils.records.record import ABSENT
from ...module_utils.records.shapes import load
from ...module_utils.text import untrusted
from ..display.wording import display_path
from ..paths import make_private
from ..results import sudo_owner
from . import sites
from .pprof import reading
from .pprof.profile import ProfileError

MEMBER = re.compile(
    r"captures/([\w-][\w.-]{0,199})/([a-z+]{1,80})-(\d{1,3})/(cpu|heap|goroutine|busy)(?:(?:-\d+)?\.pb\.gz)?", re.ASCII
)
MOST_FILES = 2000


def analyze(archive: Path, folder: Path) -> tuple[list[Site], list[str]]:
    """Analyse an archive of profiles. Return (hot spots in Warren's code, error messages).

    Each profile that shows a hot spot is saved in ``folder``. Raises OSError.
    """
    rows: list[Site] = []
    errors: list[str] = []
    for (process, reason, number, kind), contents in _read(archive).items():
        if kind == SHARED:
            requested_at = float(contents[0]) if re.fullmatch(rb"\d+\.\d+", contents[0]) else 0.0
            rows.append(Site(kind=SHARED, function="", process=process, families=reason.split("+"), at=requested_at))
            continue
        try:
            for site, content in _sites(reason, kind, contents):
                suffix = "" if site.dump is None else f"-{site.dump + 1}"
                site.dump = ABSENT
                path = folder / f"{process}-{reason.replace('+', '-')}-{number}-{kind}{suffix}.pb.gz"
                if site.function:
                    sudo_owner.make_folder(folder, 0o700)
                    write_whole(path, content)
                    make_private(path)
                profile = display_path(path.absolute()) if site.function else ""
                rows.append(_cleaned(site | Site(process=process, families=reason.split("+"), profile=profile)))
        except ProfileError as error:
            errors.append(f"A {kind} profile of {process} cannot be read. {error}")
    return rows, errors


def with_shared_profiles(
    rows: Sequence[Site], captures: Sequence[Capture], folder: Path
) -> tuple[list[Site], list[str]]:
    """Replace the row of each refused CPU profile with the hot spots of the profile that was already running.

    ``captures`` lists the profiles that the user asked for, which are in ``folder``. Return (rows, error messages).
    """
    resolved, errors = [row for row in rows if row.kind != SHARED], []
    for row in (row for row in rows if row.kind == SHARED):
        cpu_captures = (
            capture
            for capture in captures
            if (capture.process, capture.profile) == (row.process, "cpu") and capture.file
        )
        overlapping = [
            capture for capture in cpu_captures if -1 < (row.at or 0.0) - capture.began < capture.seconds + 1
        ]
        if not overlapping:
            errors.append(f"A profile of {row.process} could not be captured: another program was profiling it.")
        for path in (folder / capture.file for capture in overlapping[:1]):
            with contextlib.suppress(ProfileError):  # the report on that profile says that it is damaged
                labels = Site(process=row.process, families=row.families, profile=display_path(path))
                resolved += [_cleaned(site | labels) for site in sites.cpu_sites(reading.read(path))]
    return resolved, errors


def _cleaned(site: Site) -> Site:
    return load(Site, untrusted.clean(site))


def _sites(reason: str, kind: str, contents: list[bytes]) -> Iterator[tuple[Site, bytes]]:
    """Yield each hot spot in Warren's code, with the raw profile that shows it. Raises ProfileError."""
    profiles = [reading.parse(content, "It") for content in contents]
    if kind == "goroutine" and reason != LEAKS:
        yield from ((site, contents[site.dump or 0]) for site in sites.goroutine_dump_sites(profiles))
    else:
        find = {"cpu": sites.cpu_sites, "heap": sites.heap_sites, "goroutine": sites.goroutine_leak_sites}[kind]
        yield from ((site, contents[0]) for site in find(profiles[0]))


def _read(archive: Path) -> dict[tuple[str, ...], list[bytes]]:
    """Read the raw profiles from an archive, grouped by (process, capture reason, capture number, profile type)."""
    contents = defaultdict(list)
    try:
        with tarfile.open(archive, mode="r:") as packed:
            for _index, member in zip(range(MOST_FILES), packed, strict=False):
                match = MEMBER.fullmatch(member.name)
                if (
                    match
                    and member.isreg()
                    and member.size <= MAX_PROFILE_BYTES
                    and (stream := packed.extractfile(member))
                ):
                    contents[match.groups()].append(stream.read())
    except tarfile.TarError as error:
        raise OSError(f"the archive is damaged ({error})") from error
    return contents
