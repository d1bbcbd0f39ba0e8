# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Phrases and number formats that all report formats and comparisons share."""

from __future__ import annotations

import re
from collections.abc import Sequence

from ...module_utils.api.known_defects import IMITATED_WORKER, hollow_repairs
from ...module_utils.judge import causes
from ...module_utils.judge.conclusion import reservation
from ...module_utils.judge.model import Judgement
from ...module_utils.records.host_report import EMBEDDED, EXTERNAL, NO_CONTAINERD
from ...module_utils.records.measurement import read
from ...module_utils.text.units import all_of, beside, dimension, number, pluralize, quantity, truncate_list
from ..explain.findings.evidence import PLAN
from ..measure.tested_nodes import MIXED
from ..phases import standalone_phase
from ..results.model import Environment, Results, RunHost, RunInfo, TestedProgram, names_in_setting

MARK_SENTENCES = {
    "simulator": "The managers are simulated: latency and memory are not those of Warren.",
    "hollow": "The workers are hollow: they report containers but run none.",
    "shared-host": "The generator shares its host's CPU with the cluster under test.",
}
CONTAINERDS = {
    EMBEDDED: "embedded in Warren",
    EXTERNAL: "installed on the host",
    MIXED: "embedded on some nodes, and installed on the others",
    NO_CONTAINERD: "none, as no node has started its embedded one",
}
REAL_WORKERS = "-e warren_load_worker_kind=real"
SIGNS = {"pass": "✓", "fail": "✗", "inconclusive": "?", "invalid": "!", "not judged": "–", "error": "✗"}
FINDING_SIGNS = {"problem": "✗", "warning": "!", "note": "-"}
NARROW_RANGE_FRACTION = 0.02  # a range narrower than this fraction of its upper end is shown as a single value
_MAX_KINDS_OF_HOST = 6  # hosts of one machine type can differ in their CPU model or by a few MB
_FEW_SAMPLES = 10  # the summary gives the number of samples if there are fewer
_HASH_DIGITS = 12  # hex digits of a program's hash to show


def value_text(entry: Judgement) -> str:
    """Format an objective's value with its unit. Counts get no unit, because the label says what was counted."""
    value, unit = entry.get("value"), str(entry.get("unit", ""))
    if not isinstance(value, (int, float)):
        return "–"
    text = number(value) if _dimension(unit) == "count" else quantity(value, unit)
    for limit in (entry.get("limits") or {}).values():
        # Show more digits, so that 4.999 s is not rounded to "5 s" next to a limit of "< 5".
        if value != limit and number(value) == number(limit):
            digits = next((digits for digits in range(1, 9) if round(value, digits) != round(limit, digits)), 9)
            text = text.replace(number(value), f"{value:.{digits}f}", 1)
            break
    return f"≥ {text}" if entry.get("at_least") else text


def uncertainty_text(entry: Judgement) -> str:
    """Format a value with its confidence interval and effective sample size. Return "" if it has neither.

    For example, ``164 ms (96 to –, worth 102 calls)`` means a lower bound of 96 ms, no upper bound, and an effective
    sample size of 102.
    """
    return str(entry.get("shown") or "") if entry.get("basis") else ""


def log_labels(paths: Sequence[str]) -> list[tuple[str, str]]:
    """Return (label, path) of each kept log. A scorecard's paths begin with the part, which stays in the label."""
    return [(re.sub(r"(?:[^/]+/)?logs/(?=[^/]+$)", "", path), path) for path in paths]


def sentence(text: str, *, capital: bool = False) -> str:
    """End a text with a full stop. With ``capital``, capitalize its first word, unless that is like manager-1."""
    first_word = text.partition(" ")[0]
    return (text[0].upper() + text[1:] if capital and first_word.isalpha() else text).rstrip(".") + "."


def interval_text(entry: Judgement) -> str:
    """Format a verdict's interval, such as ``3.9 to 4.6`` or ``94 or more``. Empty if there is none."""
    low, high = (entry.get("low"), entry.get("high")) if "interval" in entry.get("basis", {}) else (None, None)
    # The bounds of a capacity are two sizes that were tried, which the result of the search names.
    if low == high or entry["verdict"] == "not judged" or causes.family(entry) == "capacity":
        return ""
    if low is None:
        return "" if high is None else f"{_beside_value(high, entry)} or less"
    if high is None:
        return f"{_beside_value(low, entry)} or more"
    return f"{_beside_value(low, entry)} to {_beside_value(high, entry)}"


def _beside_value(other: float, entry: Judgement) -> str:
    return beside(other, entry.get("value"), entry.get("unit", ""))


def remark(entry: Judgement) -> str:
    """Return the remark to show after an objective's value, limit and interval."""
    if entry.get("incomplete"):
        return "too little data to judge"
    if entry["verdict"] == "fail":
        return "critical" if entry["level"] == "critical" else ""
    if entry["verdict"] != "pass":
        return entry["verdict"]
    if entry["level"] != "target" and "target" in entry["limits"]:
        return f"misses the target of {quantity(entry['limits']['target'], entry['unit'])}"
    if "largest" in entry:
        return f"largest {number(entry['largest'])}"
    return entry.get("basis", {}).get("samples", "") if 1 < (entry.get("n") or 0) < _FEW_SAMPLES else ""


def judged_by(entry: Judgement) -> str:
    basis = {"point": "the value alone", "interval": "the whole interval"}.get(str(entry.get("by")))
    sampled = entry.get("low") is not None or entry.get("high") is not None
    return f"judged by {basis}" if basis and sampled and entry["verdict"] in ("pass", "fail") else ""


def verdict_with_basis(entry: Judgement) -> str:
    """Format an objective's verdict and its basis, such as ``pass, judged by the whole interval``.

    If the value has no confidence interval, return only the verdict.
    """
    return ", ".join(filter(None, (entry["verdict"], judged_by(entry))))


def audit_text(document: Results) -> str:
    """Describe in one line whether the load generator performed well enough for its measurements to be valid."""
    audit = document["audit"].generator
    if standalone_phase(document):
        return "audited at each size; the result of the search says if the generator was the limit"
    if not audit:
        if document["measurements"].latency.turns:
            return "not audited, as both clusters of the round had the same generator"
        killed = document["run"].get("incomplete")
        return f"not audited, as {'the run was killed' if killed else 'no call was measured'}"
    figures = [
        ("send lag p99 {} ms", audit.send_lag_p99_ms),
        ("waited {} ms/s for a CPU", audit.run_delay_ms_per_s),
        ("pressure {} %", audit.cpu_pressure_percent),
        ("longest stall {} ms", audit.loop_stall_max_ms),
    ]
    parts = [text.format(number(value)) for text, value in figures if value is not None]
    shortfall = ["sent less than planned"] if audit.offered is False else []
    fitness = "not fit to measure" if audit.valid is False else "fit to measure"
    return "; ".join([", ".join([fitness, *shortfall]), *([", ".join(parts)] if parts else [])])


def calibration_text(document: Results) -> str:
    """Describe the baseline latency and stalls of the generator's host in one line. Empty if not measured."""
    calibration = document["measurements"].latency.calibration
    times = [("p50", calibration.response_time.p50.value), ("p99", calibration.response_time.p99.value)]
    parts = [f"{name} {number(value)} ms" for name, value in times if value is not None]
    share, longest = read(calibration.stalled), read(calibration.stall_max)
    stalls = f"the host stalled for {share} % of the time (longest stall {longest} ms)"
    return "; ".join([", ".join(parts), stalls]) if parts else ""


def seconds_text(low: float | None, high: float | None) -> str:
    """Format a range of seconds, such as ``3.1 ms`` or ``0 to 3 s``. Return a dash if either end is unknown."""
    if low is None or high is None:
        return "–"
    factor, unit = (1e3, "ms") if high < 1 else (1.0, "s")
    low_text, high_text = number(low * factor), number(high * factor)
    return f"{high_text} {unit}" if high - low <= NARROW_RANGE_FRACTION * high else f"{low_text} to {high_text} {unit}"


def limit_text(entry: Judgement, level: str) -> str:
    """Format an objective's limit for a level, to stand beside its value. Empty if the level has no limit."""
    limit = entry["limits"].get(level)
    return "" if limit is None else f"{limit_sign(entry)} {_beside_value(limit, entry)}"


def limit_sign(entry: Judgement) -> str:
    sign = {"below": "<", "above": ">", "equal": "="}[entry["direction"]]
    return f"{sign}=" if entry["inclusive"] and sign != "=" else sign


def mark_sentence(mark: str, document: Results, *, advise: bool = True) -> str:
    """Return the sentence that explains one of a run's marks."""
    if mark != "hollow":
        return MARK_SENTENCES.get(mark, mark)
    ready, hollow = document["environment"].get("workers_ready", 0), document["environment"].get("hollow_workers", 0)
    imitate = f"imitate {_imitated_worker(document)}"
    if 0 < hollow < ready:
        return f"Hollow workers ({hollow} of {ready}) run no containers, and {imitate}."
    if not advise:  # a problem already names the imitated worker and gives the advice
        return "The workers are hollow (simulated): they run no containers."
    if _starts_real_managers(document["run"]):
        return f"The workers are hollow (simulated), and {imitate}. To test your build's worker, add {REAL_WORKERS}."
    return f"The workers are hollow: they run no containers, and {imitate}."


def _imitated_worker(document: Results) -> str:
    """Name the worker that the hollow ones imitate, by their own statistics or else by the run's settings."""
    stats, run = document["measurements"].hollow, document["run"]
    requested = hollow_repairs(names_in_setting(run, "repairs"), names_in_setting(run, "fixed"))
    repairs = stats.repairs if "repairs" in stats else requested
    repairs_text = f" with a worker-side fix for {all_of(repairs)}" if repairs else ""
    only_changes = (stats.mode or run.get("settings", {}).get("heartbeats")) == "changes"
    return IMITATED_WORKER + repairs_text + (", but report only changes" if only_changes else "")


def _starts_real_managers(run: RunInfo) -> bool:
    settings = run.get("settings", {})
    starts_managers = "endpoint" not in settings and ("binary" in settings or run.get("cluster") == "sandbox")
    return starts_managers and "simulator" not in run["marks"]


def objective_caveats(entry: Judgement) -> list[str]:
    """Return the run's caveats to show next to an objective. "shared-host" is omitted, because the header shows it."""
    return [mark for mark in entry["marks"] if mark != "shared-host"]


def verdict_parts(document: Results) -> tuple[str, str]:
    """Return the headline, such as ``✓ PASS``, and the reason for the verdict."""
    verdict = document["judgement"]["verdict"]
    headline = f"{SIGNS.get(verdict, '–')} {verdict.upper()}{reservation(verdict, document['audit'])}"
    if shortfall := manager_shortfall(document["environment"]):
        headline += f" (tested with {shortfall})"
    return headline, document["judgement"]["reason"]


def manager_shortfall(environment: Environment) -> str:
    """Return a text such as ``1 of 3 managers``, or "" if the run had as many as it should."""
    wanted = environment.get("managers_wanted")
    return f"{len(environment.get('managers', ()))} of {wanted} managers" if wanted else ""


def plan_warnings(document: Results) -> list[str]:
    """Return the warnings of a run's plan, for a report on several runs."""
    return [finding["sentence"] for finding in document["findings"] if finding["id"] == PLAN]


def containerd_text(environment: Environment) -> str:
    """Say which containerd the nodes had. Empty if that is unknown."""
    kind = environment.get("containerd", "")
    return CONTAINERDS.get(kind, kind)


def program_text(environment: Environment) -> str:
    """Describe the tested program, such as ``warren v1.6.0, sha256 9f86d081884c``."""
    program = environment.get("program")
    if program is None:
        return "unknown"
    name = str(program.get("name") or "unknown")
    parts = ["the simulator of warren.load" if program.get("simulator") else name]
    if program.get("version"):
        parts[0] += f" {program['version']}"
    elif not program.get("simulator"):
        parts.append("version unknown")
    if program.get("sha256"):
        parts.append(f"sha256 {str(program['sha256'])[:_HASH_DIGITS]}")
    return ", ".join(parts)


def build_text(program: TestedProgram) -> str:
    """Name the tested build, such as ``warren dev, sha256 9f86d081884c``, and say where it could not be checked."""
    digests = program.get("builds") or list(filter(None, [program.get("sha256")]))
    if not digests:
        return "not checked, because Warren was not running or could not be inspected"
    name = " ".join(filter(None, (program.get("name"), program.get("version"))))
    text = f"{name}, sha256 {truncate_list([digest[:_HASH_DIGITS] for digest in digests], 3)}"
    if program.get("replaced"):
        text += ", started before its file was replaced"
    if unchecked := program.get("unchecked_nodes"):
        text += f"; not checked on {pluralize(unchecked, 'node')}"
    return text


def environment_facts(document: Results) -> list[tuple[str, str]]:
    """Return (name, text) pairs that describe the program, the cluster, the hosts and the controller."""
    environment = document["environment"]
    facts = [("Program", program_text(environment))]
    if names := [str(row.get("name")) for row in environment.get("managers", [])]:
        facts.append(("Managers", f"{len(names)} ({truncate_list(names, 4)})"))
    if (ready := environment.get("workers_ready")) is not None:
        hollow = environment.get("hollow_workers") or 0
        facts.append(("Workers", f"{ready} ready" + (f", {hollow} hollow" if hollow else "")))
    if hybrids := environment.get("hybrid_nodes"):
        facts.append(("Hybrid nodes", f"{hybrids}, counted as a manager and as a worker"))
    if containerd := containerd_text(environment):
        facts.append(("Containerd", containerd))
    groups = _hosts_by_description(environment)
    facts += [
        ("Host" if len(names) == 1 else "Hosts", f"{truncate_list(names, 4)}: {description}")
        for description, names in groups[:_MAX_KINDS_OF_HOST]
    ]
    if other_hosts := [name for _description, names in groups[_MAX_KINDS_OF_HOST:] for name in names]:
        facts.append(("Other hosts", f"{truncate_list(other_hosts, 4)}: see results.json"))
    if generator := environment.get("generator"):
        generators = environment.get("generators") or [generator]
        facts.append(("Load sent from", ", ".join(map(str, generators))))
    if controller := environment.get("controller"):
        versions = f"warren.load {controller['collection']}, ansible-core {controller['ansible_core']}"
        facts.append(("Controller", f"{versions}, Python {controller['python']}"))
    return facts


def host_text(host: RunHost) -> str:
    """Describe a host, such as ``Debian GNU/Linux 12, kernel 6.1.0, 2 cores of AMD EPYC, 3915 MB``."""
    parts = []
    if host.get("os"):
        parts.append(str(host["os"]))
    if host.get("kernel"):
        parts.append(f"kernel {host['kernel']}")
    if host.get("cores") or host.get("cpu_model"):
        cores = _cores_text(count) if (count := host.get("cores")) else "cores"
        parts.append(cores + (f" of {host['cpu_model']}" if host.get("cpu_model") else ""))
    if isinstance(memory := host.get("memory"), (int, float)):
        parts.append(quantity(memory, "MB"))
    return ", ".join(parts) or "not known"


def _cores_text(count: float) -> str:
    return "1 core" if count == 1 else f"{count:g} cores"


def _hosts_by_description(environment: Environment) -> list[tuple[str, list[str]]]:
    """Group the host names by their description."""
    groups: dict[str, list[str]] = {}
    for host in environment.get("hosts") or []:
        groups.setdefault(host_text(host), []).append(str(host.get("name")))
    return list(groups.items())


def _dimension(unit: str) -> str:
    try:
        return dimension(unit)
    except KeyError:
        return ""


def why_skipped(step: str, spoiled_by: str) -> str:
    """Say why a step was skipped after ``step``. ``spoiled_by`` is the objective that the run had missed, if any."""
    return (
        f"the run had already missed {spoiled_by}" if spoiled_by else f"{step} gave up on the containers that it needs"
    )
