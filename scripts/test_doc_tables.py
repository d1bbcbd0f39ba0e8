"""The documentation fits the code: its tables, its links, and the names of playbooks, inventories and settings."""

from __future__ import annotations

import re
from pathlib import Path

import doc_tables
import pytest
from doc_tables import COLLECTION, ROOT

from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import Setting

README = ROOT / "README.md"
PAGES = sorted(
    [
        README,
        ROOT / "CONTRIBUTING.md",
        COLLECTION / "README.md",
        ROOT / "ARCHITECTURE.md",
        COLLECTION / "tests/benchmark/README.md",
        *(COLLECTION / "docs").glob("*.md"),
        *(COLLECTION / "roles").glob("*/README.md"),
    ]
)
each_page = pytest.mark.parametrize("page", PAGES, ids=lambda page: str(page.relative_to(ROOT)))


def anchors(page: Path) -> set[str]:
    """The anchors of a page's headings, as GitHub makes them."""
    headings = re.findall(r"^#+ (.+)$", page.read_text(encoding="utf-8"), re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


@pytest.mark.parametrize("page", doc_tables.TABLES, ids=lambda page: page.name)
def test_the_tables_are_up_to_date(page: Path) -> None:
    text = page.read_text(encoding="utf-8")
    assert doc_tables.written(text, doc_tables.TABLES[page]) == text, f"{page.name} is out of date: run `make format`"


def test_the_list_of_paths_is_up_to_date() -> None:
    text = doc_tables.PATH_LIST.read_text(encoding="utf-8")
    assert text == doc_tables.path_list(), f"{doc_tables.PATH_LIST.name} is out of date: run `make format`"
    assert {"latency.response_time.STAT  (ms)", "resources.managers[].round_trips.*  (ms)"} <= set(text.splitlines())


def test_a_path_is_written_so_that_it_fits_into_a_cell() -> None:
    assert doc_tables.path_cell("a.b || a.c") == "`a.b` or `a.c`"
    assert doc_tables.path_cell("[@][?a.b > `0` || a.c].a.d | [0]") == "`a.d`"
    assert doc_tables.path_cell("sum([a.b || `0`])") == r"`` sum([a.b \|\| `0`]) ``"


def test_a_page_without_a_place_for_its_table_is_an_error() -> None:
    with pytest.raises(ValueError, match="no place for the table 'settings'"):
        doc_tables.written("", {"settings": doc_tables.settings})


def test_a_type_is_left_out_only_if_the_description_has_it() -> None:
    assert doc_tables.meaning(Setting("", "Whether to wipe.", "boolean")) == "Whether to wipe."
    assert doc_tables.meaning(Setting("", "V(a) is fast, V(b) slow.", choices=["a", "b"])) == "`a` is fast, `b` slow."
    assert doc_tables.meaning(Setting("", "V(a) is fast.", choices=["a", "b"])) == "`a` is fast. One of `a`, `b`."


def test_a_range_is_left_out_only_if_it_is_obvious() -> None:
    assert doc_tables.meaning(Setting("", "Number of workers.", "integer")) == "Number of workers."
    assert (
        doc_tables.meaning(Setting("", "The wait.", "duration", unit="hours", minimum=1))
        == "The wait. Duration in hours."
    )
    assert (
        doc_tables.meaning(Setting("", "The rate.", "number", minimum=10, maximum=50)) == "The rate. Number, 10 to 50."
    )


def test_limits_are_written_with_their_direction_and_scales() -> None:
    row = {"direction": "below", "unit": "MB", "limits": {"target": 256, "critical": 512}}
    row["scales"] = {"large": {"target": 512}, "massive": {"target": 512}}
    assert doc_tables.limit(row, "target") == "< 256 MB; large and massive < 512 MB"
    assert doc_tables.limit(row, "acceptable") == ""
    assert doc_tables.limit(row, "critical") == "> 512 MB"
    size = {"direction": "above", "inclusive": True, "unit": "nodes", "limits": {"target": 100, "critical": 10}}
    assert doc_tables.limit(size, "target") == ">= 100 nodes"
    assert doc_tables.limit(size, "critical") == "< 10 nodes"
    equal = {"direction": "equal", "unit": "calls", "limits": {"target": "a.b"}}
    assert doc_tables.limit(equal, "target") == "= `a.b`"


def test_every_objective_is_listed_once_with_its_limits_or_its_meaning() -> None:
    page = (COLLECTION / "docs/objectives.md").read_text(encoding="utf-8")
    for row in (*doc_tables.built_in(), *doc_tables.built_in(advisory=True)):
        assert row["label"], row["id"]
        assert re.fullmatch(r"(\S+ ){3,}\S+\.", row["sentence"]), row["id"]
        meaning = row["sentence"] if row["direction"] == "equal" else doc_tables.limit(row, "target")
        assert page.count(f"| `{row['id']}` | {row['label']} | {meaning} |") == 1, row["id"]


@pytest.mark.parametrize(
    ("page", "outputs"),
    [
        (README, ["scorecards/release", "runs/slow-scheduler"]),
        (COLLECTION / "docs/verdicts.md", ["runs/passing", "runs/workers-stay-unused"]),
        (COLLECTION / "docs/qualify.md", ["scorecards/release"]),
    ],
)
def test_sample_output_is_what_a_run_prints(page: Path, outputs: list[str]) -> None:
    samples = re.findall(r"```text\n(.*?)```", page.read_text(encoding="utf-8"), re.DOTALL)
    for sample, output in zip(samples, outputs, strict=True):
        golden = COLLECTION / f"tests/unit/plugins/plugin_utils/golden/{output}.txt"
        assert set(sample.splitlines()) - {"…"} <= set(golden.read_text(encoding="utf-8").splitlines())


def test_the_readme_is_short_and_links_the_index() -> None:
    text = README.read_text(encoding="utf-8")
    assert len(text.splitlines()) <= 150
    assert "docs/README.md)" in text


def test_the_index_links_every_page() -> None:
    index = COLLECTION / "docs/README.md"
    text = index.read_text(encoding="utf-8")
    assert [page.name for page in index.parent.glob("*.md") if page != index and f"]({page.name})" not in text] == []


def test_every_playbook_and_inventory_is_listed() -> None:
    text = (COLLECTION / "docs/playbooks.md").read_text(encoding="utf-8")
    paths = [*(ROOT / "playbooks").glob("*.yml"), *(ROOT / "inventories").iterdir()]
    assert [path.name for path in paths if f"`{path.name}`" not in text] == []


@each_page
def test_every_link_leads_somewhere(page: Path) -> None:
    broken = []
    for target, anchor in re.findall(r"\]\((?!https?:)([^)#]*)#?([^)]*)\)", page.read_text(encoding="utf-8")):
        there = page.parent / target if target else page
        if not there.exists() or (anchor and anchor not in anchors(there)):
            broken.append(f"{target}#{anchor}")
    assert broken == []


@each_page
def test_every_setting_and_every_playbook_in_it_exists(page: Path) -> None:
    text = page.read_text(encoding="utf-8")
    known = set(re.findall(r"^\| `(warren_load_\w+)`", doc_tables.settings(), re.MULTILINE))
    assert set(re.findall(r"\bwarren_load_\w*[a-z0-9]\b", text)) - known == set()
    named = set(re.findall(r"\bplaybooks/[\w-]+\.yml", text))
    assert [name for name in sorted(named) if not (ROOT / name).exists() and not (COLLECTION / name).exists()] == []
