# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the times that hosts record to the generator's clock.

The steps are timed on the first generator. Results from all other hosts are converted here first, so later code can
compare times directly, and only has to allow for their uncertainty.

The conversion precedes the fold. List any new time of a sampler or profiler in ``TIME_PATHS``.
"""

from __future__ import annotations

import re
import typing as t
from collections.abc import Iterable, Mapping

from ...module_utils.records.measurement import Value, read
from ...module_utils.records.sampling import HostReply
from ...module_utils.records.shapes import load
from ..results.model import Environment

Row = Mapping[str, object]

# Where the results of the modules that run on nodes have Unix times. `*` is any key or index.
TIME_PATHS = (
    "sampler.began",
    "sampler.ended",
    "rows.*.rss_peak_at",
    "rows.*.unpacked_at",
    "rows.*.cpu_share_peak_at",
    "rows.*.goroutines_peak_at",
    "rows.*.cpu_wait",
    "rows.*.counters.*",
    "rows.*.began",
    "rows.*.log.error_groups.*.at",
    "sites.*.at",
    "containerd.since",
    "containerd.until",
    "containerd.lives.*.1",
    "containerd.lives.*.2",
    "containerd.silent.*.0",
    "containerd.silent.*.1",
    "_stops.*",
    "_exits.*.1",
    "_missed_heartbeats.*.*",
    "_killed.*",
    "_running_at.*",
)
_TIME_IN_SERIES = re.compile(r"(?<![^ |@])\d+(?:\.\d+)?")  # a series has the points TIME:VALUE and @TIME


class Offset(t.NamedTuple):
    """How many seconds a clock is ahead of the generator's, and the uncertainty of that."""

    ahead: float = 0.0
    within: float = 0.0

    @property
    def correction(self) -> float:
        """The seconds to subtract. An offset within its uncertainty is ignored, as the clock is probably right."""
        return self.ahead if abs(self.ahead) > self.within else 0.0


class Clocks:
    """The offsets of a run's clocks. Each of ``hosts`` has a ``name``, and a ``clock_offset`` from the controller."""

    def __init__(self, hosts: Iterable[Row] = (), generator: str = "") -> None:
        raw_offsets = {str(host["name"]): offset for host in hosts if (offset := read(host.get("clock_offset")))}
        generator_offset = raw_offsets.get(generator, Value(0.0))
        self.controller = Offset(-generator_offset.value, _half_width(generator_offset))
        self.offsets = {
            name: Offset()
            if name == generator
            else Offset(offset.value - generator_offset.value, _half_width(offset) + _half_width(generator_offset))
            for name, offset in raw_offsets.items()
        }

    @classmethod
    def of_environment(cls, environment: Environment) -> Clocks:
        """Return the clocks that the results of a run record."""
        return cls(environment.get("hosts", ()), environment.get("generator") or "")

    @property
    def uncertainties(self) -> dict[str, float]:
        """By host, the seconds by which a converted time may be off. A host that was not measured is missing."""
        return {name: offset.within for name, offset in self.offsets.items()}

    def from_controller(self, moment: float) -> float:
        """Return the generator's time for a time on the controller's clock."""
        return moment - self.controller.correction

    def to_host(self, host: str, moment: float | None) -> float | None:
        """Return a host's time for a time on the generator's clock."""
        return None if moment is None else moment + self.offsets.get(host, Offset()).correction

    def convert(self, result: Row) -> dict[str, object]:
        """Return a module's result from the host ``item.host``, with its times on the generator's clock.

        Its rows record the ``clock_correction``, because the files that they describe keep the host's times.
        """
        correction = self.offsets.get(load(HostReply, result).item.host, Offset()).correction
        converted = dict(result)
        if correction:
            for path in TIME_PATHS:
                converted = t.cast("dict[str, object]", _subtract(converted, path.split("."), correction))
            if rows := t.cast("list[Row] | None", converted.get("rows")):
                converted["rows"] = [{**row, "clock_correction": round(correction, 3)} for row in rows]
        return converted


def _subtract(node: object, path: list[str], seconds: float) -> object:
    """Return a copy of ``node`` in which the times at ``path`` are ``seconds`` earlier. ``*`` matches every key."""

    def child(key: object, value: object) -> object:
        return _subtract(value, path[1:], seconds) if path[0] in ("*", str(key)) else value

    if not path:
        if isinstance(node, str):
            return _TIME_IN_SERIES.sub(lambda time: f"{float(time[0]) - seconds:.3f}", node)
        return node - seconds if isinstance(node, int | float) else node
    if isinstance(node, Mapping):
        return {key: child(key, value) for key, value in node.items()}
    return [child(index, value) for index, value in enumerate(node)] if isinstance(node, list | tuple) else node


def _half_width(offset: Value) -> float:
    return 0.0 if offset.low is None or offset.high is None else (offset.high - offset.low) / 2
