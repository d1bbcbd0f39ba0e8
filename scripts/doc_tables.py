"""Writes the tables of the manual from the files that define settings, limits and objectives.

    .venv/bin/python scripts/doc_tables.py

A table lies between `<!-- begin NAME -->` and `<!-- end -->`. test_doc_tables.py fails while one is out of date.
The script also writes docs/measurement-paths.txt, from the records of the measurements.
"""

from __future__ import annotations

import functools
import math
import re
import sys
import typing as t
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT / "collections"))

from setting_files import description, values_sentence

from ansible_collections.warren.load.plugins.module_utils.judge.cause_table import CAUSES
from ansible_collections.warren.load.plugins.module_utils.judge.limits import limit_text
from ansible_collections.warren.load.plugins.module_utils.judge.measurement_paths import Group, nameable
from ansible_collections.warren.load.plugins.module_utils.records import limits as most
from ansible_collections.warren.load.plugins.module_utils.records.shapes import Each, Items, Leaf, Shape
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import (
    MAX_CHARACTERS,
    MAX_ENTRIES,
    NUMERIC,
    PREFIX,
    SETTINGS,
    UNITS,
    Setting,
)

COLLECTION = ROOT / "collections/ansible_collections/warren/load"
ROLES = COLLECTION / "roles"
PATH_LIST = COLLECTION / "docs/measurement-paths.txt"

OTHER_SIDE = {"below": "above", "above": "below", "equal": "equal"}


def plain(text: str) -> str:
    """Ansible's markup as Markdown: V(x), C(x), O(x), I(x) and P(warren.load.x#role) are code."""
    text = re.sub(r"\bP\([\w.]*?(\w+)#\w+\)", r"C(\1)", " ".join(text.split()))
    return re.sub(r"\b[VCOI]\(([^)]*)\)", r"`\1`", text).replace("|", "\\|")


def table(head: list[str], rows: list[list[str]]) -> str:
    lines = [head, ["---"] * len(head), *rows]
    return "\n".join(f"| {' | '.join(cells)} |" for cells in lines)


def default(setting: Setting) -> str:
    if setting.default is None:
        return ""
    return f"`{str(setting.default).lower() if isinstance(setting.default, bool) else setting.default}`"


def meaning(setting: Setting) -> str:
    """A setting's description, without the sentences about its type that a reader can do without."""
    values = values_sentence(setting)
    has_usual_range = setting.minimum in (0, 1)  # limits.md has the maximum
    if setting.type == "duration" and has_usual_range:
        values = f"Duration in {setting.unit}."
    is_obvious = {
        "integer": has_usual_range,
        "number": has_usual_range,
        "boolean": setting.description.startswith("Whether "),
        "text": all(f"`{choice}`" in plain(setting.description) for choice in setting.choices),
    }
    return plain(description(setting, "" if is_obvious.get(setting.type) else values))


@functools.cache
def settings() -> str:
    """A row for each public variable, in the order of settings.yml."""
    sections: dict[str, list[list[str]]] = {}
    for name, setting in SETTINGS.items():
        sections.setdefault(setting.section, []).append([f"`{PREFIX}{name}`", default(setting), meaning(setting)])
    head = ["variable", "default", "meaning"]
    return "\n\n".join(f"## {title}\n\n{table(head, rows)}" for title, rows in sections.items())


def size_limits() -> str:
    """A row for each limit, with the settings and the totals that have it."""
    numeric = [(name, setting) for name, setting in SETTINGS.items() if setting.type in NUMERIC]
    subjects: dict[str, list[str]] = {}
    for name, setting in sorted(numeric, key=lambda pair: pair[1].maximum * UNITS.get(pair[1].unit, 0)):
        subjects.setdefault(setting.limit, []).append(f"`{name}`")
    for amount, subject in (
        (most.MAX_WORKER_PROCESSES, "the sandbox's `workers`, if they are real or a fault's target"),
        (MAX_ENTRIES, "the entries of a list"),
        (MAX_CHARACTERS, "the characters of a text"),
        (most.MAX_SERVICES, "the services of all steps"),
        (most.MAX_CONTAINERS, "the containers of a load or of `capacity_max`, with the records that Warren keeps"),
        (most.MAX_SHARE, "the timed calls of one step on each of several generators"),
        (most.MAX_REPLACED, "the services that churn replaces"),
        (most.MAX_CALLS, "the timed calls of all steps, a warm-up's calls, a fault's outage polls"),
        (f"{most.MAX_RUN_DAYS} days", "the deadlines of all steps together, `runs` times a duration from `-e`"),
    ):
        subjects.setdefault(str(amount), []).append(subject)
    order = sorted(subjects, key=lambda text: int(text) if text.isdigit() else math.inf)
    rows = [[", ".join(subjects[text]), _grouped(text)] for text in order]
    return table(["setting or total", "limit"], rows)


def _grouped(text: str) -> str:
    """Write the numbers of five digits or more as the manual does: 10 000."""
    return re.sub(r"\d{5,}", lambda digits: f"{int(digits[0]):,}".replace(",", " "), text)


def limit(row: dict[str, t.Any], level: str) -> str:
    """Such as `< 256 MB; large and massive < 512 MB`; where a limit is an expression, the expression."""
    value = row["limits"].get(level)
    if value is None:
        return ""
    if isinstance(value, str):
        return "= " + " or ".join(f"`{part}`" for part in value.split(" || "))

    def words(number: float) -> str:
        if level == "critical":  # this level begins on the failing side of its limit
            return limit_text(number, row["unit"], OTHER_SIDE[row["direction"]])
        return limit_text(number, row["unit"], row["direction"], inclusive=row.get("inclusive", False))

    scales: dict[float, list[str]] = {}
    for scale, limits in (row.get("scales") or {}).items():
        if level in limits:
            scales.setdefault(limits[level], []).append(scale)
    others = [f"{' and '.join(names)} {words(other)}" for other, names in scales.items()]
    return "; ".join([words(value), *others])


def built_in(*, advisory: bool = False) -> list[dict[str, t.Any]]:
    rows = yaml.safe_load((ROLES / "load/files/objectives.yml").read_text(encoding="utf-8"))
    return [row for row in rows if row.get("advisory", False) == advisory]


def path_cell(path: str) -> str:
    """An objective's path as Markdown, without a leading filter that only says when the objective applies."""
    path = re.sub(r"^\[@\]\[\?[^]]+\]\.(\S+) \| \[0\]$", r"\1", path)
    if re.fullmatch(r"[\w.]+( \|\| [\w.]+)*", path):
        return " or ".join(f"`{part}`" for part in path.split(" || "))
    return (f"`` {path} ``" if "`" in path else f"`{path}`").replace("|", "\\|")


def objective_table(rows: list[dict[str, t.Any]], details: dict[str, list[str]]) -> str:
    """A table of objectives with the columns of ``details``, except those that are empty."""
    columns = {
        "id": [f"`{row['id']}`" for row in rows],
        "label": [row["label"] for row in rows],
        **{name: cells for name, cells in details.items() if any(cells)},
        "path": [path_cell(row["path"]) for row in rows],
    }
    return table(list(columns), [list(cells) for cells in zip(*columns.values(), strict=True)])


def _by_kind(rows: list[dict[str, t.Any]]) -> str:
    """One table of the objectives with limits, and one of those that demand an exact count."""
    tables = []
    if limited := [row for row in rows if row["direction"] != "equal"]:
        limits = {level: [limit(row, level) for row in limited] for level in ("target", "acceptable", "critical")}
        tables.append(objective_table(limited, limits))
    if exact := [row for row in rows if row["direction"] == "equal"]:
        tables.append(objective_table(exact, {"passes if": [plain(row["sentence"]) for row in exact]}))
    return "\n\n".join(tables)


def _of_load_tests(row: dict[str, t.Any]) -> bool:
    return "load" in (row.get("scenarios") or ["load"])


def objectives() -> str:
    """A row for each objective of the load test."""
    return _by_kind([row for row in built_in() if _of_load_tests(row)])


def advisory_objectives() -> str:
    """A row for each objective that counts only on request."""
    return _by_kind(built_in(advisory=True))


def scenario_objectives() -> str:
    """The objectives that only other scenarios have, under the names of those scenarios."""
    groups: dict[str, list[dict[str, t.Any]]] = {}
    for row in built_in():
        if not _of_load_tests(row):
            groups.setdefault(" and ".join(row["scenarios"]), []).append(row)
    return "\n\n".join(f"### {names}\n\n{_by_kind(rows)}" for names, rows in groups.items())


def excuses() -> str:
    """A row for each bound up to which a known defect excuses misses on the scorecard."""
    ids = {row["id"] for row in (*built_in(), *built_in(advisory=True))}
    rows = [
        [
            f"`{cause.name.removeprefix('defect ')}`",
            ", ".join(f"`{name}`" for name in cause.explains if name in ids),
            cause.up_to.text,
        ]
        for cause in CAUSES
        if cause.up_to
    ]
    return table(["defect", "objectives", "up to"], rows)


def _paths(path: str, shape: Shape) -> t.Iterator[tuple[str, str]]:
    """(path, unit) of each number below ``path``. The statistics of a distribution are one entry."""
    if isinstance(shape, Leaf) and shape.unit:
        yield path, shape.unit
    elif isinstance(shape, Group) and {"p50", "mean"} <= shape.of.keys():
        yield from _paths(f"{path}.STAT", shape.of["p50"])
    elif isinstance(shape, Group):
        for key, child in shape.of.items():
            yield from _paths(f"{path}.{key}", child)
    elif isinstance(shape, Items):
        yield from _paths(f"{path}[]", shape.of)
    elif isinstance(shape, Each):
        yield from _paths(f"{path}.*", shape.of)


def path_list() -> str:
    """The numbers that an objective can name, one on each line, so that a search finds the whole path."""
    head = "# The paths that an objective can use, with their units. Generated; see objectives.md#measurement-paths.\n"
    groups = (
        "".join(f"{path}  ({unit})\n" for path, unit in sorted(_paths(key, shape)))
        for key, shape in sorted(nameable().of.items())
    )
    return "\n".join([head, *filter(None, groups)])


TABLES: dict[Path, dict[str, t.Callable[[], str]]] = {
    COLLECTION / "docs/settings.md": {"settings": settings},
    COLLECTION / "docs/limits.md": {"limits": size_limits},
    COLLECTION / "docs/qualify.md": {"excuses": excuses},
    COLLECTION / "docs/objectives.md": {
        "objectives": objectives,
        "advisory-objectives": advisory_objectives,
        "scenario-objectives": scenario_objectives,
    },
}


def written(text: str, tables: dict[str, t.Callable[[], str]]) -> str:
    """Return the page with its tables up to date. Raises ValueError if a table's markers are missing."""
    for name, make in tables.items():
        place = re.compile(rf"(<!-- begin {name} -->\n).*?(<!-- end -->)", re.DOTALL)
        if not place.search(text):
            raise ValueError(f"There is no place for the table {name!r}: <!-- begin {name} --> … <!-- end -->")
        content = make()
        text = place.sub(lambda match, content=content: f"{match[1]}{content}\n{match[2]}", text)  # type: ignore[misc]
    return text


def main() -> None:
    for page, tables in TABLES.items():
        page.write_text(written(page.read_text(encoding="utf-8"), tables), encoding="utf-8")
    PATH_LIST.write_text(path_list(), encoding="utf-8")


if __name__ == "__main__":
    main()
