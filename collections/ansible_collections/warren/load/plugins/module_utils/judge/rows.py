# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Load and validate objectives. Each objective is one row of data.

docs/objectives.md explains the keys that users need, and ValidObjective has their defaults. These are the others::

    measured_in the unit to assume for a measurement that has none (default: unit, before any override by the user)
    topic       misses of one family are separate problems if their topics differ (default none)
    rank        among the misses of one family, the one with the highest rank leads (default 0)
    traits      any of TRAITS (default none)
    scorecard   {part: row}: the row of qualify.yml that a miss fails in that part, or in `any` part (default: the row
                of the miss's step or part, or else Other checks)
    origin      the file and line of the row, for error messages
"""

from __future__ import annotations

import dataclasses
import math
import re
import reprlib
import typing as t

from ..records.shapes import Each, Items, Leaf, Shape
from ..text import untrusted
from ..text.units import UNITS, dimension
from . import causes, expression_size, row_defaults
from .measurement_paths import Group, UnknownPath, nameable, shape_at, with_steps
from .model import ObjectiveKind

try:
    import jmespath
except ImportError:  # compile_path() reports the missing package
    jmespath = None

SCALES = ("small", "medium", "large", "massive", "custom")
# The names of the sets of built-in objectives. A scenario selects a set with its `judge_as` setting.
SCENARIOS = (
    "load",
    "api-throughput",
    "scheduler-burst",
    "leader-loss",
    "worker-loss",
    "soak",
    "leak-detection",
    "capacity",
)
SCORECARD = "scorecard"  # among a row's scenarios, it stands for the parts of qualify.yml that have no fault
FAILED_START = "failed-start"  # and this for a run whose cluster did not come up
UNCLEAN_STOP = "unclean-stop"  # and this for a run in which a node panicked at its stop, or was killed
_ROW_SCENARIOS = (*SCENARIOS, SCORECARD, FAILED_START, UNCLEAN_STOP)
MARKS = ("simulator", "hollow", "shared-host")
DIRECTIONS = ("below", "above", "equal")
KINDS = ("read", "write")
TRAITS = (
    "guide",  # a target of Warren's load testing guide. It has its own row on the scorecard, and no defect excuses it.
    "late-work",  # a count that falls short if Warren is slow
    "bounded-count",  # a count that has a bound, but does not depend on Warren's speed
    "from-timers",  # its limits are derived from the timers of v1.6.0
    "of-worker",  # if the workers are real, a miss points to them
    "final-check",  # it is judged before the cleanup, so it needs a manager at the end of the run
)

_ID = re.compile(r"[a-z0-9]+(-[a-z0-9]+)*")
REQUIRED = ("id", "sentence", "source", "statistic", "path", "unit", "direction", "limits")
_STRING_KEYS = (
    "id",
    "sentence",
    "source",
    "statistic",
    "path",
    "unit",
    "direction",
    "label",
    "junit_name",
    "samples",
    "best",
    "each",
    "if_missing",
    "if_missed",
    "family",
    "topic",
    "origin",
    "measured_in",
    "promised",
)
_BOOLEAN_KEYS = ("inclusive", "timed", "exact", "size", "disabled", "required", "advisory", "folded")
_OTHER_KEYS = ("scales", "advice", "marks", "not_judged_with", "scenarios", "timers", "traits", "rank", "scorecard")
_KEYS = (*REQUIRED, *(key for key in (*_STRING_KEYS, *_BOOLEAN_KEYS, *_OTHER_KEYS) if key not in REQUIRED))
_LIMITS = ("target", "acceptable", "critical")

if t.TYPE_CHECKING:
    Limit: t.TypeAlias = "float | str"  # a number in the objective's unit, or a JMESPath expression that yields one
    Row: t.TypeAlias = "dict[str, object]"


class ObjectiveError(Exception):
    """Raised for an invalid objective. The error message names the objective and says how to fix it."""

    def __init__(self, sentence: str) -> None:
        super().__init__(untrusted.sanitise_line(sentence))  # sanitize the message, which quotes user input


@dataclasses.dataclass(frozen=True)
class ValidObjective:
    """A validated objective. Use limits_at() to get its limits with the default for ``acceptable`` filled in."""

    id: str
    label: str
    sentence: str
    source: str
    statistic: str
    path: str
    unit: str
    direction: str
    inclusive: bool
    limits: dict[str, Limit]
    scales: dict[str, dict[str, Limit]]
    advice: tuple[str, ...]
    timed: bool
    timers: float = 0.0
    exact: bool = False
    size: bool = False
    disabled: bool = False
    samples: str = "calls"
    best: str = ""
    each: str = ""
    marks: tuple[str, ...] = ("simulator",)
    not_judged_with: dict[str, str] = dataclasses.field(default_factory=dict)
    if_missing: str = ""
    scenarios: tuple[str, ...] = ()
    junit_name: str = ""
    required: bool = False
    measured_in: str = ""
    advisory: bool = False
    promised: str = ""
    signed: bool = False  # whether the value may be negative; true for measurements from user-defined steps
    family: str = ""
    if_missed: str = ""
    folded: bool = False
    kind: ObjectiveKind = dataclasses.field(default_factory=ObjectiveKind)
    objective: str = ""  # in a copy for one step or RPC, the id of the original

    def limits_at(self, scale: str) -> dict[str, Limit]:
        """Return the limits that apply at the given scale."""
        return _with_default_limits({**self.limits, **self.scales.get(scale, {})})

    def reads(self, key: str) -> bool:
        """Return whether the objective's path refers to a measurement key, such as ``latency`` or ``steps.before``."""
        return key in self.path and bool(re.search(rf"(?<!\w\.)(?<!\w){re.escape(key)}\.", self.path))

    def of_step(self, key: str) -> ValidObjective:
        """Return a copy of the objective for one step, with the step's ``key`` in its id, label and description."""
        return dataclasses.replace(
            self,
            objective=self.objective or self.id,
            id=f"{self.id}-{key.replace('_', '-')}",
            label=f"{self.label} ({key})",
            if_missed=self.if_missed and f"Step {key}: {self.if_missed}",
            sentence=f"Step {key}: {self.sentence}",
            junit_name=self.junit_name and f"Step {key}: {self.junit_name}",
        )

    def of_method(self, method: str) -> ValidObjective:
        """Return a copy of the objective for one RPC, with the RPC's name in its id, label and description."""
        return dataclasses.replace(
            self,
            objective=self.objective or self.id,
            id=f"{self.id}-{method.lower()}",
            label=f"{method} {self.statistic}" + "".join(re.findall(r" \([\w-]+\)$", self.label)),
            sentence=f"{method}: {self.sentence}",
            junit_name=self.junit_name and f"{method}: {self.junit_name}",
        )


def load_rows(raw: object, steps: t.Iterable[t.Mapping[str, object]] = ()) -> list[ValidObjective]:
    """Validate a list of objective dicts, and return them typed. Raise ObjectiveError for the first problem.

    ``steps`` gives the ``id`` and ``phase`` of each scenario step that an objective may refer to.
    """
    phase_by_step = {str(step["id"]): str(step["phase"]) for step in steps}
    shape = with_steps(phase_by_step)
    user_steps = [step for step, phase in phase_by_step.items() if phase not in nameable().of]
    if not isinstance(raw, list):
        raise ObjectiveError("The objectives are not a list: write one '- id: ...' entry for each.")
    if not raw:
        raise ObjectiveError("The list of objectives is empty: a run that judges nothing cannot pass.")
    rows: list[ValidObjective] = []
    ids: set[str] = set()
    for position, entry in enumerate(raw, 1):
        row = _parse_row(entry, position, shape)
        if row.id in ids:
            raise ObjectiveError(f"Objective '{row.id}' appears twice: give each a unique id.")
        ids.add(row.id)
        reads_user_step = any(row.reads(f"steps.{name}") for name in user_steps)
        rows.append(dataclasses.replace(row, signed=True) if reads_user_step else row)
    if all(row.disabled for row in rows):
        raise ObjectiveError("Every objective is switched off: a run that judges nothing cannot pass.")
    return rows


def for_any_scenario(rows: t.Iterable[Row], scenario: str) -> list[Row]:
    """Return the unvalidated rows, in which those of ``scenario`` apply to every run."""

    def is_of_scenario(row: Row) -> bool:
        return scenario in t.cast("list[str]", row.get("scenarios", ()))

    return [row | {"scenarios": []} if is_of_scenario(row) else row for row in rows]


def compile_path(path: str) -> t.Any:
    """Compile a JMESPath expression. Raise ValueError with jmespath's message if the expression is invalid."""
    if jmespath is None:
        raise ObjectiveError(
            "The Python package jmespath is missing on this host: install it, or run the role warren.load.generator."
        )
    try:
        return jmespath.compile(path)
    except jmespath.exceptions.JMESPathError as error:
        raise ValueError(" ".join(str(error).split())) from error


def search(path: str, measurements: object) -> object:
    """Evaluate a validated JMESPath expression. Return None if that fails, e.g. because a measurement is missing."""
    try:
        return compile_path(path).search(measurements)
    except jmespath.exceptions.JMESPathError:
        return None


def _parse_row(entry: object, position: int, shape: Group) -> ValidObjective:
    if not isinstance(entry, dict):
        raise ObjectiveError(f"Objective number {position} is not a mapping: write 'id: ...', 'path: ...' and so on.")
    name = _name_in_errors(entry, position)
    _check_keys(name, entry)
    _check_types(name, entry)
    if not _ID.fullmatch(entry["id"]):
        raise ObjectiveError(
            f"{name}: write the id in lower case letters, digits and single hyphens, such as manager-memory."
        )
    _check_choices(name, entry)
    label = entry.get("label", entry["id"].replace("-", " ").capitalize())
    if len(label) > 22:
        raise ObjectiveError(f"{name}: the label '{label}' is longer than 22 characters: shorten it.")
    _check_path(name, "path", entry["path"], entry["unit"], shape)
    if "best" in entry:
        _check_path(name, "best", entry["best"], entry["unit"], shape)
    if "promised" in entry:
        _path_shape(name, "promised", entry["promised"], shape)
    limits = _parse_limits(name, entry, "limits", entry["limits"], shape)
    scales = {
        scale: _parse_limits(name, entry, f"scales.{scale}", overrides, shape, limits)
        for scale, overrides in _parse_mapping(name, "scales", entry.get("scales"), SCALES).items()
    }
    not_judged_with = _parse_mapping(name, "not_judged_with", entry.get("not_judged_with"), MARKS)
    marks = _parse_choices(name, "marks", entry.get("marks"), MARKS)
    parsed = {
        "label": label,
        "family": causes.family(entry),
        "kind": _parse_kind(name, entry),
        "limits": limits,
        "scales": scales,
        "advice": tuple(map(str, _parse_advice(name, entry.get("advice")))),
        "timers": _parse_timers(name, entry.get("timers", 0)),
        "scenarios": tuple(_parse_choices(name, "scenarios", entry.get("scenarios"), _ROW_SCENARIOS)),
        "marks": ("simulator", *(mark for mark in marks if mark != "simulator")),
        "not_judged_with": {mark: str(reason) for mark, reason in not_judged_with.items()},
    }
    given = {key: value for key, value in entry.items() if key in ValidObjective.__dataclass_fields__}
    return ValidObjective(**{"inclusive": False, "timed": True, **given, **parsed})


def _name_in_errors(entry: dict[str, object], position: int) -> str:
    """Return how error messages refer to an objective: by its id or else its position, after its origin."""
    name = f"Objective '{entry['id']}'" if isinstance(entry.get("id"), str) else f"Objective number {position}"
    return f"{entry['origin']}: {name}" if "origin" in entry else name


def _check_keys(name: str, entry: dict[str, object]) -> None:
    for key in entry:
        if key not in _KEYS:
            raise ObjectiveError(f"{name} has the unknown key '{key}': the valid keys are {', '.join(_KEYS)}.")
    for key in REQUIRED:
        if key not in entry:
            raise ObjectiveError(f"{name} has no '{key}': add it.")


def _check_types(name: str, entry: dict[str, object]) -> None:
    for key in _STRING_KEYS:
        value = entry.get(key)
        if key in entry and not (isinstance(value, str) and value.strip()):
            raise ObjectiveError(f"{name}: '{key}' must be a string, not {value!r}.")
    for key in _BOOLEAN_KEYS:
        if key in entry and not isinstance(entry[key], bool):
            raise ObjectiveError(f"{name}: '{key}' must be true or false, not {entry[key]!r}.")


def _check_choices(name: str, entry: dict[str, object]) -> None:
    """Check the keys whose value is one word of a fixed set."""
    for key, choices in (("direction", DIRECTIONS), ("family", causes.FAMILIES)):
        if key in entry and entry[key] not in choices:
            raise ObjectiveError(f"{name}: {key} '{entry[key]}' is unknown: use {', '.join(choices)}.")
    for unit in (entry["unit"], entry.get("measured_in")):
        if unit and unit not in UNITS:
            raise ObjectiveError(f"{name}: unit '{unit}' is unknown: use one of {', '.join(UNITS)}.")
    if entry.get("each", KINDS[0]) not in KINDS:
        raise ObjectiveError(f"{name}: each '{entry['each']}' is unknown: use {' or '.join(KINDS)}.")


def _parse_advice(name: str, value: object) -> list[object]:
    if not value:
        return []
    if isinstance(value, str):
        return [value]
    if not isinstance(value, list):
        raise ObjectiveError(f"{name}: 'advice' must be a string or a list of strings, not {value!r}.")
    return value


def _parse_kind(name: str, entry: dict[str, object]) -> ObjectiveKind:
    _parse_choices(name, "traits", entry.get("traits"), TRAITS)
    if not isinstance(entry.get("rank", 0), int):
        raise ObjectiveError(f"{name}: 'rank' must be a whole number, not {reprlib.repr(entry['rank'])}.")
    rows = entry.get("scorecard", {})
    if not (isinstance(rows, dict) and all(isinstance(word, str) for pair in rows.items() for word in pair)):
        raise ObjectiveError(f"{name}: 'scorecard' must map parts to rows, such as {{services: replicas}}.")
    return row_defaults.kind(entry)


def _parse_timers(name: str, value: object) -> float:
    timers = _to_float(value)
    if not 0 <= timers < math.inf:
        raise ObjectiveError(f"{name}: 'timers' must be a number of 0 or more, not {reprlib.repr(value)}.")
    return timers


def _path_shape(name: str, key: str, path: str, schema: Group) -> Shape:
    try:
        return shape_at(expression_size.parse(path, compile_path), schema)
    except expression_size.TooComplex:
        raise ObjectiveError(f"{name}: '{key}' is past the limits of {expression_size.LIMITS}: simplify it.") from None
    except ValueError as error:
        raise ObjectiveError(f"{name}: '{key}' is not a JMESPath expression: {error}.") from error
    except UnknownPath as error:
        raise ObjectiveError(f"{name}: '{key}' is '{path}', but {error}.") from error


def _check_path(name: str, key: str, path: str, unit: str, schema: Group) -> None:
    shape = _path_shape(name, key, path, schema)
    if isinstance(shape, (Group, Each, Items)):
        raise ObjectiveError(f"{name}: '{key}' is '{path}', which is a group of values: name one of them.")
    if isinstance(shape, Leaf) and shape.unit and dimension(shape.unit) != dimension(unit):
        raise ObjectiveError(
            f"{name}: '{path}' is measured in {shape.unit}, which cannot be judged in '{unit}': change the unit."
        )


def _parse_choices(name: str, key: str, value: object, allowed: tuple[str, ...]) -> list[str]:
    if value is None:
        return []
    if not isinstance(value, list) or any(word not in allowed for word in value):
        raise ObjectiveError(f"{name}: '{key}' must be a list of {', '.join(allowed)}, not {value!r}.")
    return list(value)


def _parse_mapping(name: str, key: str, value: object, allowed: tuple[str, ...]) -> dict[str, object]:
    if value is None:
        return {}
    if not isinstance(value, dict) or any(entry not in allowed for entry in value):
        raise ObjectiveError(f"{name}: '{key}' must be a mapping with keys of {', '.join(allowed)}.")
    return dict(value)


def _parse_limits(
    name: str,
    entry: dict[str, object],
    key: str,
    value: object,
    shape: Group,
    base: dict[str, Limit] | None = None,
) -> dict[str, Limit]:
    """Validate and return a set of limits, without filling in defaults.

    When parsing the overrides for one scale, pass the objective's general limits as ``base``.
    """
    limits: dict[str, Limit] = {}
    for level, limit in _parse_mapping(name, key, value, _LIMITS).items():
        number = _to_float(limit)
        if math.isfinite(number):
            limits[level] = number
        elif isinstance(limit, str) and not limit.strip()[:1].isdigit():
            _check_path(name, f"{key}.{level}", limit, str(entry["unit"]), shape)
            limits[level] = limit
        else:
            problem = f"must be a number or a JMESPath expression, not {reprlib.repr(limit)}"
            raise ObjectiveError(f"{name}: {key}.{level} {problem}.")
    effective_limits = _with_default_limits({**(base or {}), **limits})
    if "target" not in effective_limits:
        raise ObjectiveError(f"{name}: {key} has no 'target': add it.")
    if entry["direction"] == "equal":
        if len({**(base or {}), **limits}) > 1:
            raise ObjectiveError(f"{name}: with direction 'equal' there is one limit: give only {key}.target.")
        return limits
    numbers = [effective_limits[level] for level in _LIMITS if isinstance(effective_limits.get(level), float)]
    if numbers != sorted(numbers, reverse=entry["direction"] == "above"):
        order = "rise" if entry["direction"] == "below" else "fall"
        raise ObjectiveError(f"{name}: {key} must {order} from target to acceptable to critical.")
    return limits


def _to_float(limit: object) -> float:
    """Convert a limit to a float, or NaN if that fails. Strings are accepted, because YAML parses 1e3 as a string."""
    try:
        return float(limit) if isinstance(limit, (int, float, str)) and not isinstance(limit, bool) else math.nan
    except (ValueError, OverflowError):
        return math.nan


def _with_default_limits(limits: dict[str, Limit]) -> dict[str, Limit]:
    if "target" in limits and "acceptable" not in limits:
        return {**limits, "acceptable": limits["target"]}
    return limits
