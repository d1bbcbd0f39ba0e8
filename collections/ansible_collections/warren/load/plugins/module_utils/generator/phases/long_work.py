# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Do work that takes minutes after a long soak, without falling silent or losing the claim on the cluster."""

from __future__ import annotations

import asyncio
import time
import typing as t

from ..claims.claims import renewing

if t.TYPE_CHECKING:
    from collections.abc import Iterator

    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter

UNNOTICED = 2.0  # seconds of work that need neither


async def in_slices(
    cluster: Cluster, run_id: str | None, reporter: Reporter, text: str, work: Iterator[object]
) -> None:
    """Exhaust ``work``, and postpone the phase's deadline by the time that this takes, which is not Warren's."""
    began = time.monotonic()
    if any(time.monotonic() - began > UNNOTICED for _slice in work):
        async with renewing(cluster, run_id):
            for _slice in work:
                reporter.progress(0, 0, "", f"{text} for {time.monotonic() - began:.0f} s")
                await asyncio.sleep(0)
    reporter.postpone(time.monotonic() - began)
