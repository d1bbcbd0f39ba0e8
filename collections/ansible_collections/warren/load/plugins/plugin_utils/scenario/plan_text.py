# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plan says about a step. PRIVATE to the collection.

Every function takes the options of module `plan`, with the step's own settings applied, and yields (label, text).
Text with the label NOTE is printed below the plan.
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterator

from ansible_collections.warren.load.plugins.module_utils.api.timers import cycles_seen
from ansible_collections.warren.load.plugins.module_utils.engine.arrivals import RISING
from ansible_collections.warren.load.plugins.module_utils.units import many, number
from ansible_collections.warren.load.plugins.plugin_utils.report.wording import rate_text
from ansible_collections.warren.load.plugins.plugin_utils.settings import fault_plans
from ansible_collections.warren.load.plugins.plugin_utils.settings.inventory import some

from .estimates import AB_CALLS, AB_CONCURRENCY, CALLS_EACH, CLIENTS, Options, replaced, sending

NOTE = ""
STEADY = 300.0  # seconds of steady load that a memory trend needs
TOLERANCE = 0.98  # share of the latency window that is enough: rates are rounded
MOST_KINDS = 5  # of services that a plan shows

Lines = Iterator[tuple[str, str]]


class Remark(str):
    """A note that explains and asks for no action. The short plan leaves it out."""

    __slots__ = ()


def span_text(span: t.Sequence[float]) -> str:
    """Seconds as a person plans with them: ``5 s``, ``10 to 23 s``, ``2 to 5 min``."""
    per, unit = (60, "min") if span[1] >= 180 else (1, "s")
    shortest, longest = (number(round(end / per) if end >= per else round(end / per, 1)) for end in span)
    return f"{longest} {unit}" if shortest == longest else f"{shortest} to {longest} {unit}"


def create(options: Options) -> Lines:
    at_a_time, rate = options["create_concurrency"], options["create_rate"]
    order = "one after another" if at_a_time == 1 else f"{at_a_time} at a time"
    if rate:
        order = f"planned at {number(rate)}/s, {order if at_a_time == 1 else 'at most ' + order}"
    size = f"{options['services']} services x {options['replicas']}"
    if kinds := [f"{kind['services']} of {kind['image']} x {kind['replicas']}" for kind in options["kinds"]]:
        more = f" and {len(kinds) - MOST_KINDS} more kinds" if len(kinds) > MOST_KINDS else ""
        size = f"{options['services']} services, {', '.join(kinds[:MOST_KINDS])}{more}"
    yield "Creates", f"{size} = {options['containers']} containers, {order}"
    if 0 < rate <= 1 and not options.get("fault"):
        yield (
            NOTE,
            f"Services are created at {number(rate)}/s (warren_load_create_rate), which does not exceed the target of "
            "the Service creation objective: set a higher rate to have that objective judged.",
        )


def await_containers(options: Options) -> Lines:
    if options["phases"] != ["create", "await"]:  # then the scheduler is not what the run is about
        return
    yield (
        "Measures",
        "each container's time until it is scheduled (by the leader's clock, grouped by scheduler tick) and until it "
        "is seen running",
    )
    if options["create_concurrency"] < options["services"]:
        yield (
            NOTE,
            f"Creates are sent {options['create_concurrency']} at a time, not all {options['services']} at once: "
            "raise warren_load_create_concurrency for a steeper burst.",
        )


def latency(options: Options) -> Lines:
    closed = options["latency_concurrency"]
    pace = f", {closed} at a time" if closed else f" {rate_text(options['latency_arrivals'], options['latency_rate'])}"
    yield from _calls(options, f"{options['latency_calls']} calls of {_methods(options)}{pace}", planned=not closed)
    if closed:
        yield (
            NOTE,
            "Latency is measured in a closed loop (warren_load_latency_concurrency), which hides stalls: the latency "
            "is reported but not judged.",
        )


def throughput(options: Options) -> Lines:
    calls = (
        f"{AB_CALLS} calls of {_methods(options)}, {AB_CONCURRENCY} at a time on one connection; {CLIENTS} clients x "
        f"{CALLS_EACH} calls on separate connections; then open-loop calls at half of the sustained rate"
    )
    return _calls(options, calls, planned=True)


def hold(options: Options) -> Lines:
    text = f"the load for {_time(options['hold'])}"
    if options["churn"]:
        share = max(1, round(options["churn"] * options["services"] / 100))
        total = replaced(options["services"], options["churn"], options["hold"], options["churn_interval"])
        text += f", replacing {many(share, 'service')} every {_time(options['churn_interval'])}, {total} in all"
    yield "Holds", text
    if options["hold"] < STEADY:
        yield _no_trend("Hold the load for longer (warren_load_hold).", expected=True)
    if options["churn"] and not options["churn_purge"]:
        yield (
            NOTE,
            "If Warren keeps the container records of deleted services, as v1.6.0 does, each replaced service adds "
            f"{many(options['replicas'], 'record')} to the load (warren_load_churn_purge is false).",
        )


def settle(options: Options) -> Lines:
    rounds = options["step"]["rounds"]
    yield (
        "Repeats",
        f"the load {many(rounds, 'time')}; each round deletes the services, lets the cluster settle for "
        f"{_time(options['settle'] / rounds)}, and checks what is left",
    )
    if rounds < 3:
        yield (
            NOTE,
            "One round shows only a before-and-after difference. Telling a leak from noise needs at least two rounds, "
            "preferably three (warren_load_rounds).",
        )


def faults(options: Options) -> Lines:
    rate = options["fault"]["probe_rate"]
    yield "Fault", fault_plans.what(options["fault"])
    yield (
        "Measures",
        f"writes, reads and the known leader on every manager, {number(rate)} times a second (resolution "
        f"{1000 / rate:.0f} ms); node and container states; then {options['generator']} checks every acknowledged "
        "create",
    )
    yield from ((NOTE, Remark(sentence)) for sentence in fault_plans.meaning(options["fault"]))


def tasks(options: Options) -> Lines:
    yield "Runs", options["step"]["tasks"]


def _calls(options: Options, what: str, *, planned: bool) -> Lines:
    generators = options.get("generators") or []
    shared = len(generators) > 1 and options.get("shared")
    senders = f"{len(generators)} generators: {some(generators)}" if shared else options["generator"]
    yield "Measures", f"{what}, from {senders}"
    before = [
        f"{number(seconds)} s {purpose}"
        for seconds, purpose in (
            (options["latency_calibration"], f"of calls to a dummy server, to calibrate {options['generator']}"),
            (options["latency_warm_up"], "to warm up"),
        )
        if seconds
    ]
    yield "Warm-up", "; ".join(before)
    if not planned:
        return
    seconds, factor = sending(options), options["clock_factor"] if "simulator" in options["marks"] else 1.0
    yield "Covers", f"{_time(seconds)} of calls: {cycles_seen(seconds, factor)} (assumed)"
    if options["latency_arrivals"] in RISING:
        yield (
            NOTE,
            "The rate of calls rises (warren_load_latency_arrivals), so latency is reported for each rate but not "
            "judged: the limits assume a constant rate.",
        )
    elif seconds < TOLERANCE * options["latency_window"]:
        yield (
            NOTE,
            f"API latency p99 can fail but not pass: measuring for {_time(seconds)} is too short. Raise "
            f"warren_load_latency_seconds to {_time(options['latency_window'])} to cover four cycles of each of "
            "Warren's timers. The run assumes the timers' periods and does not measure them.",
        )
    if "hold" not in options["phases"] and seconds < STEADY:
        yield _no_trend("soak.yml holds a load for any duration.")


def _no_trend(remedy: str, *, expected: bool = False) -> tuple[str, str]:
    text = f"Memory growth is not judged: it needs {STEADY:.0f} s of steady load. {remedy}"
    return NOTE, text if expected else Remark(text)


def _methods(options: Options) -> str:
    mix = [word.partition(":")[::2] for word in options["latency_methods"]]
    return str(mix[0][0]) if len(mix) == 1 else ", ".join(f"{name} x {parts or 1}" for name, parts in mix)


def _time(seconds: float) -> str:
    return span_text((seconds, seconds))
