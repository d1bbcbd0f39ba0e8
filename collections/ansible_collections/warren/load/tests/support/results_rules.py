# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What holds of the results of every run: their schema, the strict rules of JUnit readers, and that files are there."""

from __future__ import annotations

import json
import re
import xml.etree.ElementTree as ET
from collections.abc import Iterator, Sequence
from pathlib import Path

import jsonschema

from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import (
    Each,
    Either,
    Fields,
    Items,
    Shape,
    shape_of,
)

SCHEMA = Path(__file__).parents[2] / "docs/results.schema.json"
FILES = ("results.json", "report.txt", "report.md", "report.html", "junit.xml")
SKIPPING = ("--limit", "--tags", "--skip-tags", "--start-at-task")

# What Jenkins' xunit plugin accepts (its junit-10.xsd), written down as far as our reports go: the attributes of each
# element (required ones with a *) and the elements that it may hold.
ATTRIBUTES = {
    "testsuites": {"name", "time", "tests", "failures", "errors"},
    "testsuite": {
        "name*", "tests*", "failures*", "errors*", "group", "time", "skipped", "timestamp", "hostname", "id", "package",
        "file", "log", "url",
    },
    "testcase": {"name*", "time", "classname", "group"},
    "properties": set(),
    "property": {"name*", "value*"},
    "failure": {"type", "message"},
    "error": {"type", "message"},
    "skipped": {"type", "message"},
    "system-out": set(),
    "system-err": set(),
}  # fmt: skip
CHILDREN = {
    "testsuites": {"testsuite"},
    "testsuite": {"testsuite", "properties", "testcase", "system-out", "system-err"},
    "testcase": {"skipped", "error", "failure", "system-out", "system-err"},
    "properties": {"property"},
}
SUREFIRE_TIME = re.compile(r"(([0-9]{0,3},)*[0-9]{3}|[0-9]{0,3})*(\.[0-9]*)?")


def strict_problems(element: ET.Element) -> list[str]:
    """Every breach of the rules above, as text."""
    allowed = {name.rstrip("*") for name in ATTRIBUTES[element.tag]}
    required = {name[:-1] for name in ATTRIBUTES[element.tag] if name.endswith("*")}
    found = [f"{element.tag} has {name}" for name in set(element.attrib) - allowed]
    found += [f"{element.tag} lacks {name}" for name in required - set(element.attrib)]
    if element.tag != "testcase" and "time" in element.attrib and not SUREFIRE_TIME.fullmatch(element.attrib["time"]):
        found.append(f"time is {element.attrib['time']}")
    for child in element:
        if child.tag not in CHILDREN.get(element.tag, set()):
            found.append(f"{child.tag} in {element.tag}")
        else:
            found += strict_problems(child)
    return found


def junit_problems(path: Path) -> list[str]:
    """What is wrong with a JUnit report: breaches of the strict rules, and cases that are there twice."""
    root = ET.parse(path).getroot()
    names = [(case.get("classname"), case.get("name")) for case in root.iter("testcase")]
    twice = [f"{path.name} has {name} twice" for name in dict.fromkeys(names) if names.count(name) > 1]
    return [*(f"{path.name}: {problem}" for problem in strict_problems(root)), *twice]


class JunitWatch:
    """Checks that the JUnit report which a playbook writes agrees with its exit code. Create it before the playbook."""

    def __init__(self, playbook: str, results: object, arguments: Sequence[str] = ()) -> None:
        self._skips_tasks = any(option in word for word in arguments for option in SKIPPING)
        self._case = f"{Path(playbook).stem.replace('_', '-')} runs to its end"
        self._path = Path(str(results), "junit.xml")
        self._before = self._stamp()

    def _stamp(self) -> int | None:
        return self._path.stat().st_mtime_ns if self._path.is_file() else None

    def check(self, code: int) -> None:
        if code < 0 or self._stamp() in (None, self._before):
            return
        root = ET.parse(self._path).getroot()
        own = root.find(".//testcase[@classname='warren.load.playbook']")
        if own is not None and own.get("name") != self._case:
            return  # another playbook runs at the same time
        red = [element.attrib for element in root.iter() if element.tag in ("failure", "error")]
        # Ansible exits with 0 if --limit or --tags skips the load. Only the report can say that nothing was tested.
        if not (self._skips_tasks and [attributes.get("type") for attributes in red] == ["no-verdict"]):
            assert bool(red) == bool(code), f"the exit code is {code}, but the red cases of {self._path} are {red}"


def undeclared_keys(value: object, shape: Shape, path: str) -> Iterator[str]:
    """The paths of the keys in stored data that its records do not declare."""
    if isinstance(shape, Either):
        yield from min((list(undeclared_keys(value, option, path)) for option in shape.options), key=len)
    elif isinstance(shape, Items) and isinstance(value, list):
        for item in value:
            yield from undeclared_keys(item, shape.of, f"{path}[]")
    elif isinstance(shape, (Each, Fields)) and isinstance(value, dict):
        for key, child in value.items():
            declared = shape.of if isinstance(shape, Each) else shape.of.get(key)
            yield from undeclared_keys(child, declared, f"{path}.{key}") if declared else [f"{path}.{key}"]


def results_problems(folder: Path) -> list[str]:
    """What is wrong with the results of a run in a folder."""
    missing = [f"{name} is missing" for name in FILES if not (folder / name).is_file()]
    if missing:
        return missing
    document = json.loads((folder / "results.json").read_text(encoding="utf-8"))
    validator = jsonschema.Draft202012Validator(json.loads(SCHEMA.read_text(encoding="utf-8")))
    found = [f"results.json: {error.json_path}: {error.message[:200]}" for error in validator.iter_errors(document)]
    undeclared = undeclared_keys(document["measurements"], shape_of(Measurements), "measurements")
    found += [f"results.json: no record declares {path}" for path in dict.fromkeys(undeclared)]
    found += [f"{name} is missing" for name in document.get("files", []) if not (folder / name).is_file()]
    cases = {case.get("name", "") for case in ET.parse(folder / "junit.xml").getroot().iter("testcase")}
    objectives = document["judgement"]["objectives"]
    names = {row["id"]: f"{row['id']}: {row.get('junit_name', row['sentence'])}" for row in objectives}
    found += [f"junit.xml lacks {objective}" for objective, name in names.items() if name not in cases]
    return [*found, *junit_problems(folder / "junit.xml")]
