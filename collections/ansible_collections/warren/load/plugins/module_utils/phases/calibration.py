# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the generator's own host takes today, measured before the run: calls to a server that does nothing.

Nothing that is measured afterwards can be faster than this floor, and a host that stalls here stalls later, too.
"""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.channel import PLAINTEXT
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.lean_client import LeanClient
from ansible_collections.warren.load.plugins.module_utils.engine import null_server
from ansible_collections.warren.load.plugins.module_utils.engine.arrivals import RISING, schedule
from ansible_collections.warren.load.plugins.module_utils.engine.calls import open_loop
from ansible_collections.warren.load.plugins.module_utils.engine.generator_audit import Audit
from ansible_collections.warren.load.plugins.module_utils.engine.loop import collected
from ansible_collections.warren.load.plugins.module_utils.node.standalone import source
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import number, summary

if t.TYPE_CHECKING:
    from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter

RATES = (200.0, 2000.0)  # calls a second: in 2 s, fewer tell no p99, and more tell nothing else
MOST_BYTES = 100_000  # of a reply
DRAIN = 0.5  # seconds that the last replies are waited for


async def calibrate(
    seconds: float, arrivals: str, rate: float, reply_bytes: int, reporter: Reporter
) -> dict[str, t.Any] | None:
    """Call a server that does nothing for so many seconds, by the same schedule; None for 0 s, or where it fails.

    The rate is kept within RATES, and the server's replies are as long as ``reply_bytes``, up to MOST_BYTES.
    """
    if not seconds:
        return None
    rate, size = min(max(rate, RATES[0]), RATES[1]), min(reply_bytes, MOST_BYTES)
    calls = max(1, round(rate * seconds))
    offsets = schedule("poisson" if arrivals in RISING else arrivals, rate, calls, 0)
    program = source(null_server).decode()
    try:
        with null_server.running(program, size) as address:
            async with LeanClient(address, PLAINTEXT, Dialect.CONTAINERS) as client:
                call = client.raw("ListServices", DRAIN)
                await call(b"")
                with collected(), Audit() as audit:
                    recording = await open_loop(lambda _index: call(b""), offsets, drain=DRAIN, ended=reporter.stopped)
    except (OSError, WarrenError) as error:
        reporter.problems.append(f"The generator's host could not be calibrated: {error}")
        return None
    return {
        "calls": calls,
        "rate": rate,
        "reply_bytes": size,
        "error_count": recording.failed,
        "response_time": summary(recording.waits(DRAIN), "ms"),
        "stalled": number(100 * audit.stalls.total / recording.duration, "%"),
        "stall_max": number(1e3 * audit.stall_max, "ms"),
    }
