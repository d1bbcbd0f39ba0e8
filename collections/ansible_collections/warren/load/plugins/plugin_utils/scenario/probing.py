# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How many probe services a step creates, and what the plan says about them. PRIVATE to the collection."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Iterable, Iterator

from ansible_collections.warren.load.plugins.module_utils.phases.probe_results import ENOUGH, EXTRA, default_count

from .estimates import Options, sending

Describe = Callable[[Options], Iterable[tuple[str, str]]]


def _has_window(options: Options) -> bool:
    phase = options["step"]["phase"]
    return bool(phase == "throughput" or (phase == "latency" and not options["latency_concurrency"]))


def count(options: Options) -> int:
    """The option ``probes`` of the step's module."""
    wanted = options.get("probe_services")
    if not options["step"].get("probes") or wanted == 0:
        return 0
    if not _has_window(options):
        return 1
    return int(wanted or default_count(sending(options), options["clock_factor"]))


def arguments(options: Options) -> dict[str, t.Any]:
    """The module options for the step's probes."""
    probes = count(options)
    return {"probes": probes, "probe_image": options["images"][0]} if probes else {}


def described(describe: Describe) -> Describe:
    """A phase's lines in the plan, and one about its probes."""

    def lines(options: Options) -> Iterator[tuple[str, str]]:
        yield from describe(options)
        if probes := count(options):
            most = (probes if _has_window(options) else 0) + (EXTRA if probes < ENOUGH else 0)
            yield "Probes", f"up to {most} extra services of 1 replica, to time creates and the scheduler"

    return lines
