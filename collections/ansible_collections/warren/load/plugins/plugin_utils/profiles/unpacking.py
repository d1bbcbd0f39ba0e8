# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Unpack the profile archives fetched from the hosts, and merge the profiles' metadata."""

from __future__ import annotations

import tarfile
import typing as t
from collections.abc import Sequence

from ...module_utils.files import write_whole
from ...module_utils.records.measurements.profiles import (
    Capture,
    Top,
)
from ...module_utils.records.record import ABSENT, Record
from ...module_utils.records.shapes import load
from ...module_utils.text import untrusted
from ...module_utils.text.host_trouble import by_reason
from ...module_utils.text.units import pluralize
from ..display.host_names import folded
from ..paths import make_private
from .analysis import (
    WARREN,
)
from .earlier_captures import FILE
from .pprof import reading, remarks, views
from .pprof.profile import ProfileError

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Mapping
    from pathlib import Path

    from .pprof.profile import Profile


class _Captured(Record):
    """The result of the module ``profile`` on one host."""

    rows: Sequence[Capture] = ABSENT
    unavailable: Sequence[str] = ABSENT


def unpack(archive: Path, folder: Path, rows: Iterable[object]) -> tuple[list[Capture], list[str]]:
    """Extract an archive's profiles into ``folder`` with mode 0600. Return (metadata rows, error messages).

    Each returned row gains the key ``top``, the profile's top function. Unreadable profiles are discarded, as are empty
    mutex and block profiles. Raises OSError.
    """
    unpacked: list[Capture] = []
    notes: list[str] = []
    pending_rows = {row.file: row for row in (load(Capture, row) for row in rows)}
    try:
        with tarfile.open(archive, mode="r:") as packed:
            for member in packed:
                row = pending_rows.pop(member.name, None)
                if (
                    row is None
                    or not FILE.fullmatch(member.name)
                    or not member.isreg()
                    or member.size > untrusted.MAX_PROFILE_BYTES
                ):
                    continue
                stream = packed.extractfile(member)
                content = stream.read() if stream is not None else b""
                try:
                    profile = reading.parse(content, member.name)
                    top = top_of(profile, row.profile)
                except ProfileError as error:
                    notes.append(str(error))
                    continue
                if row.profile in ("mutex", "block") and not profile.samples:
                    continue
                write_whole(folder / member.name, content)
                make_private(folder / member.name)
                row.top = top
                unpacked.append(row)
    except tarfile.TarError as error:
        raise OSError(f"the archive of the profiles is damaged ({error})") from error
    notes += [f"{name} is missing from the files that its host sent: capture it again." for name in pending_rows]
    return unpacked, notes


def top_of(profile: Profile, kind: str) -> Top | None:
    """Return ``{function, share, total}`` for the profile's top function, or None if the profile is empty.

    ``share`` is the function's percentage, and ``total`` is the formatted total of the whole profile.
    """
    column = profile.column("samples" if kind == "cpu" else "")
    counts: dict[str, int] = {}
    for sample in profile.samples:
        function = remarks.attributed_function(views.frames(sample), WARREN)
        counts[function] = counts.get(function, 0) + sample.values[column]
    total = sum(counts.values())
    if total <= 0:
        return None
    function = max(sorted(counts), key=lambda name: counts[name])
    total_text = profile.types[profile.column()].text(
        sum(sample.values[profile.column()] for sample in profile.samples)
    )
    return Top(
        function=views.strip_import_path(function),
        share=round(100 * counts[function] / total, 1),
        total=pluralize(total, "goroutine") if kind == "goroutine" else total_text,
    )


def rows_of(results: Iterable[Mapping[str, object]]) -> tuple[list[Capture], list[str]]:
    """Merge the ``profile`` module's results from all hosts. Return (metadata rows, notes on missing profiles)."""
    rows: list[Capture] = []
    notes: list[str] = []
    failed = []
    for result in results:
        if result.get("skipped"):
            continue
        item = result.get("item")
        host = str(item["host"]) if isinstance(item, dict) and "host" in item else "a host"
        if "rows" in result:
            captured = load(_Captured, result)
            for row in captured.rows:
                row.host = host
            rows += captured.rows
            notes += captured.unavailable
            continue
        if result.get("failed") or result.get("unreachable"):  # a run without a plan asks for no profiles
            failed.append((host, result))
    notes += [f"There are no profiles of {folded(failure.hosts)}: {failure.reason}." for failure in by_reason(failed)]
    rows.sort(key=lambda row: (row.kind, row.process, row.began))
    return _add_worker_load(rows), list(dict.fromkeys(notes))


def _add_worker_load(rows: list[Capture]) -> list[Capture]:
    """Label each worker profile with the cluster's load, such as its service count, at the time of capture.

    Workers do not report the load, so it is copied from the manager profile that is nearest in time.
    """
    with_load = [row for row in rows if row.load.services is not None]
    for row in rows:
        if with_load and row.kind == "worker":
            time_gaps = [abs(other.began - row.began) for other in with_load]
            row.load = with_load[time_gaps.index(min(time_gaps))].load
    return rows
