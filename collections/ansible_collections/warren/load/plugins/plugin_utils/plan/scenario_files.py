# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a scenario file and validate its structure. docs/scenarios.md describes the format."""

from __future__ import annotations

import dataclasses
import os
import re
import typing as t
from collections import Counter
from collections.abc import Callable, Collection, Iterator
from pathlib import Path

from ...module_utils.api import features
from ...module_utils.judge.rows import SCENARIOS
from ...module_utils.text import untrusted
from ...module_utils.text.spelling import correction
from ..paths import COLLECTION
from ..phases import PHASES, PUBLIC_PHASES, TASKS, USER_TASKS
from ..settings import declarations
from ..settings.user_files import objectives_file, user_yaml

BUILT_IN = Path(COLLECTION, "roles/load/files/scenarios")
# Only the scenarios in these two folders may use private keys and phases.
PARTS = Path(COLLECTION, "roles/load/files/qualify")
REPRODUCERS = Path(COLLECTION, "roles/load/files/defects")  # these may also set up their cluster
DEFAULT = "load"
ROUNDS = "rounds"  # `repeat: rounds` in a scenario file means "repeat warren_load_rounds times"
KEYS = ("name", "description", "judge_as", "settings", "steps", "objectives")
STEP_KEYS = ("id", "phase", "tasks", "with", "timeout", "repeat", "beside")
# If this private key of a resize is false, later steps run while the old containers stop, and the cleanup checks them.
AWAIT_STOPS = "_await_stops"
NAME = re.compile(r"[a-z0-9][a-z0-9_-]{0,39}")
# A step id must be a JMESPath identifier. It has no hyphens, so it cannot clash with a round's key, such as "await-2".
STEP_ID = re.compile(r"[a-z][a-z0-9_]{0,23}")
# A step cannot use these names as its id, because they name parts that every run has.
RESERVED = ("preflight", "lock", "plan", "resources", "cleanup", "judge", "report", "profiles")
# The settings allowed in a scenario: load and measurement settings, but no cluster or controller settings.
SETTINGS = sorted(
    {name for phase in PHASES.values() for name in (*phase.settings, *phase.run_settings)}
    | {"scale", ROUNDS, "image", "services_file", "objectives_file", "fail_at", "fault_target", "cleanup_deadline"}
    | {"all_targets"}
    | {"profile", "profile_seconds", "profile_interval", "memory_profile_rate"}
)
MAX_DEPTH = 3  # maximum nesting depth of steps
MOST_STEPS = 2000


class ScenarioError(Exception):
    """A scenario is invalid. The message gives the file, the line and the remedy."""


@dataclasses.dataclass
class ScenarioEntry:
    """An item of a scenario's `steps` list: a single step or a group of steps. ``source`` is its raw YAML mapping."""

    source: dict[str, t.Any]
    id: str = ""
    phase: str = ""
    tasks: str = ""
    steps: list[ScenarioEntry] = dataclasses.field(default_factory=list)

    @property
    def given(self) -> dict[str, t.Any]:
        """The settings under the step's `with` key."""
        return self.source.get("with") or {}

    @property
    def beside(self) -> str:
        return str(self.source.get("beside") or "")


@dataclasses.dataclass
class Scenario:
    """A scenario file with a valid structure. `expansion.expand` does the checks that depend on settings."""

    path: str
    name: str = ""
    description: str = ""
    judge_as: str = ""
    settings: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    steps: list[ScenarioEntry] = dataclasses.field(default_factory=list)
    objectives: list[dict[str, t.Any]] = dataclasses.field(default_factory=list)

    @property
    def is_part(self) -> bool:
        """Whether it is a part of qualify.yml."""
        return Path(self.path).parent in (PARTS, REPRODUCERS)

    def place(self, container: object, key: object = None) -> str:
        """Return "<file>, line <n>" for a YAML mapping or list, or for its item ``key``."""
        return f"{self.path}, line {user_yaml.line_of(container, key)}"

    def error(self, container: object, key: object, problem: str) -> ScenarioError:
        return ScenarioError(untrusted.sanitise_line(f"{self.place(container, key)}: {problem}"))

    def resolve_path(self, path: str) -> str:
        """Resolve ``path`` against the scenario file's folder."""
        return os.path.normpath(os.path.join(os.path.dirname(self.path), os.path.expanduser(path)))

    def each_step(self, entries: list[ScenarioEntry] | None = None) -> Iterator[ScenarioEntry]:
        """Yield the steps in file order, with groups flattened."""
        for entry in self.steps if entries is None else entries:
            yield from self.each_step(entry.steps) if entry.steps else [entry]


def built_in_names() -> list[str]:
    return sorted(path.stem for path in BUILT_IN.glob("*.yml"))


def built_in(name: str) -> Scenario:
    """Return the built-in scenario ``name``. Raises ScenarioError."""
    if name not in built_in_names():
        raise ScenarioError(f"There is no built-in scenario {name!r}: {suggest(name, built_in_names())}")
    path = BUILT_IN / f"{name}.yml"
    return parse(path.read_text(encoding="utf-8"), str(path))


def reproducer(defect: str) -> Scenario | None:
    """Return the scenario that tests a known defect, if it has one. Raises ScenarioError."""
    path = REPRODUCERS / f"{defect}.yml"
    return parse(path.read_text(encoding="utf-8"), str(path)) if path.is_file() else None


def defect_of(path: str) -> str:
    """Return the id of the known defect whose reproducer is at ``path``, or ""."""
    return Path(path).stem if Path(path).parent == REPRODUCERS else ""


def has_hybrid_node(path: str) -> bool:
    """Return whether the sandbox of the scenario at ``path`` is one hybrid node."""
    is_part = Path(path).parent == PARTS and Path(path).stem in ("hybrid", "features")
    return is_part or defect_of(path) in features.OF_DEFECT


def load(path: str, read_text: Callable[[str], str]) -> Scenario:
    """Read a user's scenario file with ``read_text``, which decrypts vaulted files. Raises ScenarioError."""
    if not os.path.isfile(path):
        raise ScenarioError(
            f"warren_load_scenario_file is {path}, which is not a file: correct the path, or name a built-in scenario "
            f"({', '.join(built_in_names())})."
        )
    try:
        return parse(user_yaml.read(path, read_text), path)
    except user_yaml.YamlError as error:
        raise ScenarioError(str(error)) from error


def parse(text: str, path: str) -> Scenario:
    """Parse the text of a scenario. Raises ScenarioError or user_yaml.YamlError at the first error."""
    scenario, documents = Scenario(path), user_yaml.parse(text, path)
    if len(documents) > 1:
        raise scenario.error(
            documents[1], None, "a second YAML document starts here: put each scenario into its own file."
        )
    top = documents[0] if documents else None
    if not isinstance(top, dict):
        raise scenario.error(
            top, None, "a scenario is a mapping: start the file with `steps:` and list the steps below."
        )
    user_yaml.match_keys(top, KEYS)
    _check_keys(scenario, top, KEYS, "a scenario")
    stem = re.sub(r"[^a-z0-9_-]+", "-", Path(path).stem.lower()).strip("-_")[:40]
    scenario.name = _text(scenario, top, "name") or stem or "scenario"
    if not NAME.fullmatch(scenario.name):
        raise scenario.error(top, "name", "write the name with at most 40 lower-case letters, digits and hyphens.")
    if scenario.name in built_in_names() and Path(path).parent != BUILT_IN:
        scenario.name = f"my-{scenario.name}"  # avoid mixing its results with the built-in scenario's
    scenario.description = str(top.get("description") or "")
    scenario.settings = _mapping(scenario, top, "settings")
    _match_case(scenario.settings, SETTINGS)
    for name, value in scenario.settings.items():
        if name not in (declarations.SETTINGS if defect_of(path) else SETTINGS):
            remedy = suggest(name, SETTINGS)
            raise scenario.error(scenario.settings, name, f"a scenario cannot set {name!r}: {remedy}")
        if name.endswith("_file"):
            scenario.settings[name] = scenario.resolve_path(str(value))
    scenario.steps = _entries(scenario, top, 1)
    _assign_ids(scenario)
    _set_up_for_faults(scenario)
    rows = _list(scenario, top, "objectives", "- {id: ..., path: ..., unit: ..., limits: {target: ...}}")
    scenario.objectives = [objectives_file.normalize_row(row, path) for row in rows]
    implied_judge_as = next(
        filter(None, (PHASES[step.phase].judge_as for step in scenario.each_step() if not step.tasks)), DEFAULT
    )
    scenario.judge_as = _text(scenario, top, "judge_as").lower() or implied_judge_as
    if scenario.judge_as not in SCENARIOS:
        raise scenario.error(
            top, "judge_as", f"judge_as is {scenario.judge_as!r}: {suggest(scenario.judge_as, SCENARIOS)}"
        )
    return scenario


def _set_up_for_faults(scenario: Scenario) -> None:
    """Give the whole run the steps' fault target, since a sandbox is started in a way that suits it.

    A sandbox for faults on workers suits faults on managers too.
    """
    faults = [step for step in scenario.each_step() if not step.tasks and PHASES[step.phase].injects_fault]
    default = scenario.settings.get("fault_target")
    targets = [fault.given.get("fault_target", default) for fault in faults]
    target = next((role for role in ("worker", "leader", "follower") if role in targets), default)
    if target != default:
        scenario.settings["fault_target"] = target
        for fault in faults if default else ():
            fault.source["with"] = fault.given
            fault.source["with"].setdefault("fault_target", default)


def suggest(word: object, known: Collection[str]) -> str:
    """Return a hint for an unknown word: the closest known word, or else the list of all of them."""
    text = str(word).lower().removeprefix("warren_load_")
    closest = next((candidate for candidate in known if candidate.endswith(f"_{text}")), "") or correction(text, known)
    return f"did you mean {closest}?" if closest else f"use one of {', '.join(known)}."


def _entries(scenario: Scenario, parent: dict[str, object], depth: int) -> list[ScenarioEntry]:
    items = _list(scenario, parent, "steps", "- phase: create")
    if not items:
        raise scenario.error(parent, "steps", "there are no steps: list at least one, such as `- phase: create`.")
    for item in items:
        user_yaml.match_keys(item, (*STEP_KEYS, "steps"))
    return [_group(scenario, item, depth) if "steps" in item else _step(scenario, item) for item in items]


def _group(scenario: Scenario, item: dict[str, object], depth: int) -> ScenarioEntry:
    _check_keys(scenario, item, ("repeat", "steps"), "a group of steps")
    _check_repeat(scenario, item)
    if depth == MAX_DEPTH:
        raise scenario.error(
            item, None, f"groups are nested more than {MAX_DEPTH - 1} deep: list the steps with fewer nested groups."
        )
    return ScenarioEntry(item, steps=_entries(scenario, item, depth + 1))


def _step(scenario: Scenario, item: dict[str, object]) -> ScenarioEntry:
    _check_keys(scenario, item, (*STEP_KEYS, AWAIT_STOPS) if scenario.is_part else STEP_KEYS, "a step")
    _check_repeat(scenario, item)
    phase, tasks, _beside = (_text(scenario, item, key) for key in ("phase", "tasks", "beside"))
    phase, step_settings = phase.lower(), _mapping(scenario, item, "with")
    if bool(phase) == bool(tasks):
        raise scenario.error(
            item, None, f"a step needs either `phase` ({', '.join(PUBLIC_PHASES)}) or `tasks` (a task file)."
        )
    if tasks:
        path = scenario.resolve_path(tasks)
        if not os.path.isfile(path):
            raise scenario.error(item, "tasks", f"{path} is not a file: give a path relative to the scenario file.")
        return ScenarioEntry(item, _text(scenario, item, "id"), TASKS, path)
    if phase not in (PHASES if scenario.is_part else PUBLIC_PHASES):
        raise scenario.error(item, "phase", f"there is no phase {phase!r}: {suggest(phase, PUBLIC_PHASES)}")
    if "timeout" in item:
        raise scenario.error(item, "timeout", "only a step with `tasks` has a timeout: remove `timeout`.")
    allowed = PHASES[phase].settings
    _match_case(step_settings, allowed)
    for name in step_settings:
        if name not in allowed:
            remedy = suggest(name, allowed) if allowed else "remove `with`."
            raise scenario.error(step_settings, name, f"phase {phase} takes no setting {name!r} in `with`: {remedy}")
    return ScenarioEntry(item, _text(scenario, item, "id"), phase)


def _match_case(settings: dict[str, object], known_names: Collection[str]) -> None:
    """Normalise the letter case of setting names, and of values that must be one of several choices."""
    user_yaml.match_keys(settings, known_names)
    for name in settings.keys() & declarations.SETTINGS.keys():
        settings[name] = user_yaml.match_keyword(settings[name], declarations.SETTINGS[name].choices)


def _assign_ids(scenario: Scenario) -> None:
    """Validate the explicit step ids, and name the other steps after their phase or file: await, await_2, ..."""
    steps, used_ids = list(scenario.each_step()), set[str]()
    if len(steps) > MOST_STEPS:
        raise scenario.error(
            steps[MOST_STEPS].source, None, f"the scenario has more than {MOST_STEPS} steps: split it into several."
        )
    for step in (step for step in steps if step.id):
        if not STEP_ID.fullmatch(step.id):
            problem = "use at most 24 lower-case letters, digits and underscores, starting with a letter."
        elif step.id in used_ids or step.id in RESERVED or (step.id in PUBLIC_PHASES and step.id != step.phase):
            problem = "another step or phase has that name, so choose another one."
        else:
            used_ids.add(step.id)
            continue
        raise scenario.error(step.source, "id", f"the id is {step.id!r}: {problem}")
    use_counts = Counter[str]()
    for step in (step for step in steps if not step.id):
        stem = re.sub(r"[^a-z0-9]+", "_", Path(step.tasks).stem.lower())[:20]
        base = stem if STEP_ID.fullmatch(stem) and stem not in (*RESERVED, *PUBLIC_PHASES) else step.phase
        while not step.id or step.id in used_ids:
            use_counts[base] += 1
            step.id = base if use_counts[base] == 1 else f"{base}_{use_counts[base]}"
        used_ids.add(step.id)


def _check_repeat(scenario: Scenario, item: dict[str, object]) -> None:
    if "repeat" in item:
        item["repeat"] = user_yaml.match_keyword(item["repeat"], [ROUNDS])
    repeat = item.get("repeat", 1)
    if repeat != ROUNDS and (isinstance(repeat, bool) or not isinstance(repeat, int) or repeat < 1):
        remedy = f"give a whole number of 1 or more, or `{ROUNDS}` for the setting warren_load_rounds."
        raise scenario.error(item, "repeat", f"repeat is {repeat!r}: {remedy}")


def _check_keys(scenario: Scenario, mapping: dict[str, object], known_keys: tuple[str, ...], subject: str) -> None:
    for key in mapping:
        if key not in known_keys:
            in_with = key in PHASES.get(str(mapping.get("phase")), USER_TASKS).settings
            remedy = f"write `with: {{{key}: ...}}`." if in_with else suggest(key, known_keys)
            raise scenario.error(mapping, key, f"{subject} has no key {key!r}: {remedy}")


def _text(scenario: Scenario, mapping: dict[str, object], key: str) -> str:
    if key in mapping and not (isinstance(mapping[key], str) and mapping[key]):
        raise scenario.error(mapping, key, f"{key} is {mapping[key]!r}: give one word or path.")
    return str(mapping.get(key, ""))


def _mapping(scenario: Scenario, parent: dict[str, object], key: str) -> dict[str, object]:
    mapping = {} if parent.get(key) is None else parent[key]
    if not isinstance(mapping, dict):
        raise scenario.error(parent, key, f"{key} is not a mapping: write `{key}: {{name: value}}`.")
    for name, value in mapping.items():
        if value is None or "{{" in str(value):
            raise scenario.error(mapping, name, f"{name} needs a plain value: scenario files are not templated.")
    return mapping


def _list(scenario: Scenario, parent: dict[str, object], key: str, example: str) -> list[dict[str, object]]:
    items = [] if parent.get(key) is None else parent[key]
    if not isinstance(items, list):
        raise scenario.error(parent, key, f"{key} is not a list: write each item as `{example}`.")
    for position, item in enumerate(items):
        if not isinstance(item, dict):
            raise scenario.error(items, position, f"{item!r} is not a mapping: write it as `{example}`.")
    return items
