# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The limits of a load's products and of the modules' options. docs/limits.md lists them.

A setting's own limit is declared in settings.yml.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterator, Mapping

from .defaults import MAXIMUM

DAY = 86400
MAX_SERVICES = MAXIMUM["services"]
MAX_CALLS = MAXIMUM["latency_calls"]
MAX_CONTAINERS = 250_000  # the smallest records of this many fill the largest reply
MAX_REPLACED = 4_500_000  # the services that churn replaces in a run; at 880 bytes each, the journal stays below 4 GB
MAX_SHARE = 4_000_000  # the calls of one of several generators in a step, which fit shares.MAX_PART_BYTES
MAX_WORKER_PROCESSES = 500  # the workers of a sandbox in which each is a process
MAX_RUN_DAYS = 100
MAX_OPTION_DAYS = 365  # above MAX_RUN_DAYS, since samplers and claims outlast the steps
MIN_INTERVAL = 0.001
MAX_EXPRESSION = 1000  # characters of a regular or JMESPath expression
MAX_SIZE = {  # by the dimension of a capacity search
    "services": MAX_SERVICES,
    "replicas": MAXIMUM["replicas"],
    "nodes": MAXIMUM["workers"],
    "rate": MAXIMUM["latency_rate"],
}

_INTERVALS = ("interval", "scrape", "churn_interval")
_TIMES = (
    *_INTERVALS,
    *("seconds", "budget", "hold", "lasts", "lease", "after", "ask_after", "linger", "window", "shortest"),
    *("deadline", "service_deadline", "timeout", "leader_timeout", "stop_timeout", "least_outage"),
)
# An option has the same limit in every module.
OPTIONS: dict[str, float] = {
    **dict.fromkeys(_TIMES, MAX_OPTION_DAYS * DAY),
    **dict.fromkeys(("warm_up", "calibration"), MAXIMUM["latency_warm_up"]),
    **dict.fromkeys(("concurrency", "outstanding", "clients"), MAXIMUM["latency_concurrency"]),
    **dict.fromkeys(("calls", "calls_each"), MAX_CALLS),
    **dict.fromkeys(("start", "max_size"), MAXIMUM["capacity_max"]),
    **dict.fromkeys(
        ("first", "expected", "containers", "max_containers", "per_node", "workers", "to_spare", "pid", "predict"),
        MAXIMUM["capacity_predict"],
    ),
    **{name: MAXIMUM[name] for name in ("services", "replicas", "churn", "clock_factor", "container_memory")},
    **{name: MAXIMUM[f"fault_{name}"] for name in ("count", "loss", "offset", "memory")},
    "bytes_per_second": MAXIMUM["fault_disk_rate"],
    "iops": MAXIMUM["fault_disk_iops"],
    "rate": MAXIMUM["latency_rate"],
    "probes": MAXIMUM["probe_services"],
    "cpu_seconds": MAXIMUM["profile_seconds"],
}
_PRODUCTS = (
    ("services", "replicas", "containers", MAX_CONTAINERS),
    ("rate", "seconds", "calls", MAX_CALLS),
    ("rate", "warm_up", "calls", MAX_CALLS),
    ("rate", "calibration", "calls", MAX_CALLS),
    ("clients", "calls_each", "calls", MAX_CALLS),
)


def excess(cause: str, amount: float, things: str, limit: float, remedy: str = "choose a smaller load") -> list[str]:
    """Return a sentence if ``amount`` is above ``limit``, or else nothing. ``cause`` names the options."""
    if amount <= limit:
        return []
    return [f"{cause} would make {math.ceil(amount):.10g} {things}, but the limit is {limit:.10g}: {remedy}."]


def option_error(options: Mapping[str, object]) -> str:
    """Return why a module's options are past a limit, or "" if they are not."""
    return next(_option_errors(options), "")


def _option_errors(options: Mapping[str, object]) -> Iterator[str]:
    numbers = {name: value for name, value in options.items() if name in OPTIONS and isinstance(value, (int, float))}
    for name, number in numbers.items():
        is_size = name in ("start", "max_size")
        limit = MAX_SIZE.get(str(options.get("dimension")), OPTIONS[name]) if is_size else OPTIONS[name]
        if not abs(number) <= limit:
            yield f"{name} is past its limit of {limit:.10g}: give a smaller number."
        if name in _INTERVALS and 0 < number < MIN_INTERVAL:
            yield f"{name} is {number:g}: give at least {MIN_INTERVAL} s."
    if options.get("kinds"):
        numbers.pop("replicas", None)  # each kind has its own
    for first, second, things, most in _PRODUCTS:
        yield from excess(f"{first} and {second}", numbers.get(first, 0) * numbers.get(second, 0), things, most)
    processes = options.get("processes")
    for process in processes if isinstance(processes, list) else ():
        if problem := _pattern_problem(str(process.get("match") or "")):
            yield f"processes: match {problem}."


def _pattern_problem(pattern: str) -> str:
    """Return a predicate and a remedy if a regular expression is too large to compile, or else ""."""
    if len(pattern) > MAX_EXPRESSION:
        return f"has more than {MAX_EXPRESSION} characters: shorten it"
    try:
        re.compile(pattern)
    except (RecursionError, OverflowError):
        return "is nested too deeply, or repeats too often: simplify it"
    except re.error:
        pass  # whoever uses the pattern reports its syntax
    return ""
