# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Joins what the samplers of all hosts saw into ``measurements.resources``. Pure."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.node.sampler.sampler import FILES
from ansible_collections.warren.load.plugins.module_utils.node.sampler.sampler import IN_MANAGER
from ansible_collections.warren.load.plugins.module_utils.node.sampler.sampler import LOG
from ansible_collections.warren.load.plugins.module_utils.node.sampler.sampling import PAGE
from ansible_collections.warren.load.plugins.module_utils.units import many, some

from .rollouts import rollouts

SLACK = 3.0  # seconds between two samples, or two hosts' clocks, that make no difference

BEGINS = {
    "create": ("create", "first_sent"),
    "await": ("create", "last_acknowledged"),
    "hold": ("hold", "started"),
    "settle": ("settle", "started"),
    "latency": ("latency", "started"),
    "throughput": ("throughput", "started"),
    "cleanup": ("cleanup", "first_delete"),
}
"""Phase -> where the measurements say when it began."""
PEAKS = ("rss", "cpu_share", "goroutines")  # what a process's row has the moment of, in <name>_peak_at

DISTURBED_LIMIT = 200.0  # ms of each second that a manager may wait for a CPU because of other programs

Row = dict[str, t.Any]


def merged(
    results: t.Iterable[t.Mapping[str, t.Any]], managers: int = 0, load: t.Sequence[float | None] = (None, None)
) -> dict[str, t.Any]:
    """``measurements.resources`` from the loop results of module ``sampler``; nothing where no sampler was started.

    ``load``: when the load began and ended (Unix s, None where it is not known). What is the most, or a count, says of
    how many processes that is, and for how much of the load somebody looked. ``interrupted`` is set if evidence that
    was being collected got lost; a result with ``started`` is of a host on which the sampler did start.
    """
    told: dict[str, t.Any] = {"managers": [], "workers": [], "others": [], "sampler": [], "unavailable": []}
    told["unreadable"] = []
    interrupted = False
    asked = 0
    lost: list[Row] = []  # the managers and workers of hosts that gave no answer
    wanted: list[Row] = []  # all managers and workers that were to be watched
    for result in results:
        if result.get("skipped"):
            continue
        asked += 1
        apart = [IN_MANAGER.format(row["name"]) for row in _own(result)]
        wanted += [
            row for row, hybrid in zip(_own(result), apart, strict=True) if hybrid not in result.get("unavailable", [])
        ]
        if "rows" not in result:
            told["unavailable"].append(_unanswered(result))
            lost += _own(result)
            interrupted = interrupted or bool(result.get("started") and _own(result))
            continue
        interrupted = interrupted or bool(result.get("started") and _own(result) and not result["sampler"])
        for row in result["rows"]:
            told[f"{row['kind']}s"].append({**row, "host": _host(result) or row["host"]})
        told["unavailable"] += result["unavailable"]
        told["unreadable"] += [{**row, "host": _host(result)} for row in result.get("unreadable") or []]
        if result["sampler"]:
            told["sampler"].append({**result["sampler"], "host": _host(result) or result["sampler"]["host"]})
    if not asked:
        return {}
    own = told["managers"] + told["workers"]
    share = _watched(told["sampler"], load)
    expected = {
        kind: max(least, len(told[f"{kind}s"]), sum(row["kind"] == kind for row in wanted))
        for kind, least in (("manager", managers), ("worker", 0))
    }
    for kind, count in expected.items():
        told[f"{kind}_rss_max"] = _largest(told[f"{kind}s"], count, kind, share)
    told["container_memory"] = _of_containers(told["workers"])
    gone = sum(bool(row["ended"] or row["restarts"]) for row in own + told["others"])
    coverage = _coverage(len(own), sum(expected.values()), "process", share)
    told["ended"] = {"value": gone, "unit": "processes", **coverage} if own else None
    for level in ("error", "warning"):
        counts = [row["log"][level] for row in own + told["others"] if row["log"]]
        told[f"log_{level}s"] = sum(counts) if counts else None
    rates = {"memory": [(row["name"], (row.get("growth") or {}).get("rate")) for row in own + lost]}
    for name in ("open_files", "goroutines"):
        # Where no manager, or no worker, tells a number at all, none is expected to.
        telling = {row["kind"] for row in own if row.get(name) is not None}
        silent = {row["kind"] for row in own} - telling
        rates[name] = [(row["name"], row.get(f"{name}_growth")) for row in own + lost if row["kind"] not in silent]
        if silent and _growth(rates[name]):
            told["unavailable"].append(
                f"Growth of {_words(name)} covers only {min(telling)}s: no {min(silent)} reports this figure."
            )
    for name, each in rates.items():
        told[f"{name}_growth"] = growth = _growth(each)
        if growth and share is not None and share < 1:
            growth.update(coverage)
        if growth and growth["high"] is None:
            told["unavailable"].append(_unbounded(name, each))
    told["unavailable"] = list(dict.fromkeys(told["unavailable"]))
    _mark_gaps(told, lost)
    # A sampler that only began late was not interrupted: the run was resumed, or the host's clock is ahead.
    died = share is not None and share < 1 and any(row.get("missed") for row in told["sampler"])
    if interrupted or died or any(gap["source"] != LOG for gap in told["unreadable"]):
        told["interrupted"] = True
    return told


def _mark_gaps(told: dict[str, t.Any], lost: list[Row]) -> None:
    """Mark each total as incomplete that depends on an unreadable record, or on a log that was not read in full."""
    own = told["managers"] + told["workers"]

    def affected(rows: list[Row], *kinds: str) -> bool:
        return any(
            gap["host"] in ("", row["host"]) and gap["process"] in ("", row["name"]) and _kind(gap, row) in kinds
            for gap in told["unreadable"]
            for row in rows
        )

    gaps = {
        "manager_rss_max": affected(told["managers"], "samples"),
        "worker_rss_max": affected(told["workers"], "samples"),
        "container_memory": affected(told["workers"], "metrics"),
        **dict.fromkeys(("ended", "memory_growth", "open_files_growth"), affected(own, "samples")),
        "goroutines_growth": affected(own, "samples", "metrics"),
    }
    for name, gap in gaps.items():
        if gap and told[name]:
            coverage = ", ".join(filter(None, [told[name].get("coverage"), "unreadable records"]))
            told[name] = {**told[name], "coverage": coverage, "complete": False}
    if lost or affected(own + told["others"], "log") or any(not row["log"] or row["log"].get("lost") for row in own):
        for name in ("log_errors", "log_warnings"):
            if told[name] is not None:
                number = {"value": told[name], "unit": "1", "low": None, "high": None, "n": 1}
                told[name] = number | {"coverage": "not every log was read in full", "complete": False}


def _kind(gap: Row, row: Row) -> str:
    """What a process lacks because of an unreadable record: part of its ``log``, ``metrics`` or ``samples``."""
    if gap["source"] == LOG:
        return "log"
    # If the process itself cannot be seen, its page is all there is.
    return "metrics" if gap["source"] in (PAGE, FILES["metrics"]) and row.get("source") != "metrics" else "samples"


def _host(result: t.Mapping[str, t.Any]) -> str:
    """The inventory's name of the host, which the loop was over."""
    item = result.get("item")
    return str(item["host"]) if isinstance(item, dict) and "host" in item else ""


def _own(result: t.Mapping[str, t.Any]) -> list[Row]:
    """The managers and workers that a sampler was to watch."""
    item = result.get("item")
    processes = item.get("processes", []) if isinstance(item, dict) else []
    return [process for process in processes if process["kind"] != "other"]


def _unanswered(result: t.Mapping[str, t.Any]) -> str:
    host = _host(result) or "a host"
    reason = " ".join(str(result.get("msg") or "the host did not answer").split()).rstrip(".")
    if result.get("unreachable"):
        reason = "Ansible cannot log in to the host"
    return f"There is no process data for {host}: {reason}."


def _largest(rows: list[Row], expected: int, kind: str, share: float | None) -> dict[str, t.Any] | None:
    """The largest peak of memory, with its moment in ``at``; None where no process was seen."""
    if not rows:
        return None
    most = max(rows, key=lambda row: row["rss_peak"]["value"])
    found = {**most["rss_peak"], "n": len(rows), **_coverage(len(rows), expected, kind, share)}
    return found | ({"at": most["rss_peak_at"]} if most.get("rss_peak_at") else {})


def _coverage(seen: int, expected: int, what: str, share: float | None) -> dict[str, t.Any]:
    """What was seen of what there was: ``{coverage, complete}`` of a number."""
    text = f"{seen} of {many(expected, what, 'processes' if what == 'process' else '')}"
    if share is not None and share < 1:
        text += f", {100 * share:.0f} % of the load"
    return {"coverage": text, "complete": seen >= expected and (share is None or share >= 1)}


def _watched(samplers: list[Row], load: t.Sequence[float | None]) -> float | None:
    """For how much of the load (0 to 1) the samplers of all hosts looked; None where that is not known."""
    begin, end = load
    spans = [(row["began"], row["ended"]) for row in samplers if row.get("began") is not None]
    if begin is None or not spans:
        return None
    # A load that is kept has no end. Then a sampler should have run until it was collected.
    collected = [row["ended"] + row["missed"] for row in samplers if row.get("missed")]
    until = end if end is not None else max([begin, *collected])
    first, last = max(span[0] for span in spans), min(span[1] for span in spans)
    if first <= begin + SLACK and last >= until - SLACK:
        return 1.0
    return min(0.99, max(0.0, min(last, until) - max(first, begin)) / max(until - begin, SLACK))


def _of_containers(rows: list[Row]) -> dict[str, t.Any] | None:
    """The peak of what the containers of all workers took, shims included; None where none were seen."""
    seen = [row["containers"] for row in rows if row.get("containers")]
    if not seen:
        return None
    size = sum(each[name]["value"] for each in seen for name in ("memory_peak", "shims_peak"))
    count = sum(each["count_peak"] for each in seen)
    return {"value": round(size, 1), "unit": "MB", "low": None, "high": None, "n": count}


def _growth(rates: list[tuple[str, Row | None]]) -> Row | None:
    """Of the process that grows most; of one that grows in any case also where that of others cannot be told.

    These may grow faster yet: then there is no upper bound, so that it can fail but never pass.
    """
    known = [rate for _name, rate in rates if rate]
    if not known:
        return None
    low = max((rate["low"] for rate in known if rate["low"] is not None), default=None)
    if len(known) < len(rates) and (low is None or low <= 0):
        return None
    return {
        "value": max(rate["value"] for rate in known),
        "unit": known[0]["unit"],
        "low": low,
        "high": max(rate["high"] for rate in known) if len(known) == len(rates) else None,
        "n": min(rate["n"] for rate in known),
    }


def _unbounded(what: str, rates: list[tuple[str, Row | None]]) -> str:
    unknown = [name for name, rate in rates if not rate]
    return f"Growth of {_words(what)} of {some(unknown, 1)} is unknown, so the true growth may be higher than reported."


def _words(name: str) -> str:
    return name.replace("_", " ")


def located(resources: t.Mapping[str, t.Any], measurements: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """``resources``, with the phase of each peak: in ``peaks`` that of the most memory, and in each process its own."""
    found: dict[str, t.Any] = {**resources, "peaks": {}}
    for kind in ("manager", "worker"):
        peak = dict(found.get(f"{kind}_rss_max") or {})
        place = _phase_at(peak.pop("at", None), measurements)
        if place:
            found["peaks"][kind] = place
            peak["coverage"] = f"{peak['coverage']}, most in {place['phase']} after {place['after']:.0f} s"
        found[f"{kind}_rss_max"] = peak or None
        if rows := found.get(f"{kind}s"):
            found[f"{kind}s"] = [{**_without_series(row), "peaks": _peaks(row, measurements)} for row in rows]
    if rows := found.get("others"):
        found["others"] = [_without_series(row) for row in rows]
    return found


def _without_series(row: Row) -> Row:
    """The series are too long for the results; samples/ has the counters that they are made of."""
    return {key: value for key, value in row.items() if key not in ("cpu_wait", "counters")}


def _peaks(row: Row, measurements: t.Mapping[str, t.Any]) -> dict[str, Row]:
    return {name: place for name in PEAKS if (place := _phase_at(row.get(f"{name}_peak_at"), measurements))}


def _phase_at(moment: float | None, measurements: t.Mapping[str, t.Any]) -> dict[str, t.Any] | None:
    """``{phase, after}`` of a moment in Unix s: the phase that had begun last, and how many s before."""
    if moment is None:
        return None
    begins = [(fault["start"], "faults") for fault in (measurements.get("faults") or {}).get("faults") or []]
    begins += [(one["started"], key) for key, one in rollouts(dict(measurements)).items()]
    for told, (phase, name) in BEGINS.items():
        measured = measurements.get(phase) or {}
        begins += [(one.get(name), told) for one in measured.get("round_times") or [measured]]
    before = [(begun, told) for begun, told in begins if begun is not None and begun <= moment]
    if not before:
        return None
    begun, told = max(before)
    return {"phase": told, "after": round(moment - begun, 1)}


def disturbance(resources: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """The managers' part of the audit; empty unless others kept one from a CPU for so long that it matters.

    Others are the programs of its host, and the machines that share its hypervisor (steal time).
    """
    rows = resources.get("managers") or []
    stolen = {row["name"]: (row.get("stolen") or {}).get("value") or 0.0 for row in rows}
    waits = {row["name"]: ((row.get("disturbed") or {}).get("value") or 0.0) + stolen[row["name"]] for row in rows}
    name = max(waits, key=waits.__getitem__, default="")
    if not name or waits[name] <= DISTURBED_LIMIT:
        return {}
    sentence = f"the threads of {name} waited {waits[name]:.0f} ms of each second for a CPU that other programs used"
    found = {"disturbed": waits[name] / 1e3}
    if stolen[name] >= 1:
        sentence += f", {stolen[name]:.0f} ms of that as steal time of the hypervisor"
        found["stolen"] = stolen[name] / 1e3
    return {**found, "disturbance": f"{sentence} (limit {DISTURBED_LIMIT:g} ms)"}
