# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build ``measurements.retired``: whether the containers that Warren retired have stopped. PRIVATE to the collection.

Warren's records cannot tell, because v1.6.0 keeps most stopped containers on record as running. So containerd's events
decide, and for hollow workers their own log. A container of which neither knows is left out.
"""

from __future__ import annotations

import typing as t
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from .container_records import Watch
from .measurement import require, text_at, tree_at, value_at
from .model import Measurements
from .process_figures import worker_rows


def retired_metrics(
    retired: Measurements,
    samplers: Sequence[Measurements],
    resources: Measurements,
    clocks: Mapping[str, tuple[float, float]],
) -> Measurements:
    """Return how many retired containers were observed, and how many ran too long. Return {} if none was observed.

    ``retired`` is from module_utils/phases/retirements.py. ``clocks`` has each host's clock offset and uncertainty.
    """
    # A worker that is started again does not know its earlier containers.
    killed = {text_at(row, "host") for row in worker_rows(resources) if row["ended"] or row["restarts"]}
    seen, late = 0, []
    for result in samplers:
        host = text_at(result, "item.host")
        ahead, within = clocks.get(host, (0.0, 0.0))
        for name, start, end in _lives(result, real=host not in killed):
            if not (one := tree_at(retired.get(name))):
                continue
            # The worker of v1.6.0 cannot stop a container that it is still starting: docs/known-defects.md.
            if start is not None and start - ahead + within > require(one, "wanted_until"):
                continue
            seen += 1
            if end is None or end - ahead - within > require(one, "due"):
                late.append((text_at(one, "node"), text_at(one, "service"), name, one))
    if not seen:
        return {}
    found: Measurements = {"observed": seen, "not_stopped": len(late)}
    if late:
        node, service, name, one = min(late, key=lambda each: each[:3])
        found["nodes"] = dict(Counter(each[0] for each in late).most_common())
        found["timeout"] = round(require(one, "due") - require(one, "since"), 1)
        found["example"] = f"{name} of {service} on {node}"
    return found


def _lives(result: Measurements, *, real: bool) -> Iterator[tuple[str, float | None, float | None]]:
    """Yield the containers that ran on a sampler's host, each with its start if known, and its end if it ended."""
    yield from ((name, None, value_at(at)) for name, at in tree_at(result, "_stops").items())
    if real and result.get("containerd"):
        watch = t.cast(Watch, result["containerd"])
        # After a gap in the events, a missing or late stop says nothing.
        if watch["until"] is None and not (watch["silent"] or watch.get("unreadable")):
            yield from ((name, start, end) for name, start, end, _code, _out_of_memory in watch["lives"])
