# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measure the generator's own overhead before a run, by calling a null server that replies immediately.

No later measurement can be faster than this baseline, and a host that stalls here will also stall during the run.
"""

from __future__ import annotations

import inspect
import typing as t

from ...api.channel import PLAINTEXT
from ...api.dialect import Dialect
from ...api.errors import WarrenError
from ...api.lean_client import LeanClient
from ...records.measurements.calls import Calibration
from ...stats.summaries import number, summary
from ..engine import null_server
from ..engine.arrivals import RISING, schedule
from ..engine.calls import open_loop
from ..engine.generator_audit import Audit
from ..engine.loop import frozen_gc

if t.TYPE_CHECKING:
    from ..engine.reporter import Reporter

# The minimum and maximum calibration rate, in calls/s. A lower rate would give too few samples in 2 s for a p99.
# Calibrating at more than the maximum rate would add no information.
RATES = (200.0, 2000.0)
MAX_REPLY_BYTES = 100_000  # maximum size of a null server reply
DRAIN = 0.5  # seconds to wait for the last replies


async def calibrate(
    seconds: float, arrivals: str, rate: float, reply_bytes: int, reporter: Reporter
) -> Calibration | None:
    """Time calls to a no-op server for ``seconds``, to measure the load generator's own overhead.

    Return None if ``seconds`` is 0 or the calibration fails. The calls use the run's arrival pattern. ``rate`` and
    ``reply_bytes`` are clamped to fixed limits.
    """
    if not seconds:
        return None
    rate, size = min(max(rate, RATES[0]), RATES[1]), min(reply_bytes, MAX_REPLY_BYTES)
    calls = max(1, round(rate * seconds))
    offsets = schedule("poisson" if arrivals in RISING else arrivals, rate, calls, 0)
    program = inspect.getsource(null_server)
    try:
        with null_server.running(program, size) as address:
            async with LeanClient(address, PLAINTEXT, Dialect.CONTAINERS) as client:
                call = client.raw("ListServices", DRAIN)
                await call(b"")
                with frozen_gc(), Audit() as audit:
                    recording = await open_loop(lambda _index: call(b""), offsets, drain=DRAIN, ended=reporter.stopped)
    except (OSError, WarrenError) as error:
        reporter.problems.append(f"The generator's host could not be calibrated: {error}")
        return None
    return Calibration(
        calls=calls,
        rate=rate,
        reply_bytes=size,
        error_count=recording.failed,
        response_time=summary(recording.answered().waits(DRAIN), "ms"),
        stalled=number(100 * audit.stalls.total / recording.duration, "%"),
        stall_max=number(1e3 * audit.stall_max, "ms"),
    )
