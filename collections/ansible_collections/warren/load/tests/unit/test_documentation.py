# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What ansible-doc shows is complete: every plugin, every role, every option, every value that comes back."""

from __future__ import annotations

import json
import os
import re
import subprocess
from pathlib import Path

import pytest
import yaml

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import DEFECTS
from ansible_collections.warren.load.plugins.plugin_utils.actions.argument_specs import documented_spec
from ansible_collections.warren.load.tests.confusion.__main__ import PAGE, summary, with_summary
from ansible_collections.warren.load.tests.support import documented
from ansible_collections.warren.load.tests.support.yaml_files import read_yaml

COLLECTION = Path(__file__).resolve().parents[2]
PREFIX = "warren.load."
INTERNAL_ROLE = f"{PREFIX}load"
KINDS = {
    "modules": "module",
    "callback": "callback",
    "connection": "connection",
    "filter": "filter",
    "inventory": "inventory",
    "lookup": "lookup",
}

pytestmark = pytest.mark.filterwarnings("ignore::ResourceWarning")


@pytest.fixture(scope="module")
def shown():
    """{"module": {name: {doc, examples, return}}, "role": {name: {entry_points}}, ...} as ansible-doc has it."""
    done = subprocess.run(
        ["ansible-doc", "--metadata-dump", "--no-fail-on-errors", "warren.load"],
        env=os.environ | {"ANSIBLE_COLLECTIONS_PATH": str(COLLECTION.parents[2])},
        capture_output=True,
        text=True,
        check=True,
        stdin=subprocess.DEVNULL,
    )
    return json.loads(done.stdout)["all"]


def for_users(pages):
    """Leave out the internal plugins."""
    return {name: page for name, page in pages.items() if not name.startswith(f"{PREFIX}_")}


def sentences(description):
    return [description] if isinstance(description, str) else list(description or [])


def wrong_descriptions(described, where):
    """Where a description is missing, or is no sentence."""
    said = sentences(described.get("description"))
    return [] if said and all(each.strip().endswith((".", ")", ":")) for each in said) else [where]


def wrong_options(options, where):
    found = []
    for name, option in (options or {}).items():
        place = f"{where}.{name}"
        found += wrong_descriptions(option, place)
        if "type" not in option and name != "cache_prefix":  # which ansible-core documents without one
            found.append(f"{place}: type")
        found += wrong_options(option.get("suboptions") or option.get("options"), place)
    return found


def wrong_returns(returned, where):
    found = []
    for name, value in (returned or {}).items():
        place = f"{where}.{name}"
        found += wrong_descriptions(value, place)
        found += [f"{place}: {key}" for key in ("returned", "type") if not value.get(key)]
        if "sample" not in value and not value.get("contains"):
            found.append(f"{place}: sample")
        found += wrong_returns(value.get("contains"), place)
    return found


def test_every_file_has_its_page(shown):
    for folder, kind in KINDS.items():
        there = {f"{PREFIX}{file.stem}" for file in (COLLECTION / "plugins" / folder).glob("*.py")}
        assert set(shown.get(kind, {})) == there, kind
    roles = {f"{PREFIX}{folder.name}" for folder in (COLLECTION / "roles").iterdir()}
    assert set(shown["role"]) == roles - {INTERNAL_ROLE}


def test_every_option_is_described(shown):
    wrong = []
    for kind in set(KINDS.values()):
        for page in shown.get(kind, {}).values():
            assert "error" not in page, page
        for name, page in for_users(shown.get(kind, {})).items():
            doc = page["doc"]
            wrong += [f"{name}: {key}" for key in ("short_description", "author", "version_added") if not doc.get(key)]
            wrong += wrong_descriptions(doc, name)
            if kind not in ("lookup", "filter"):  # _terms and _input have no type
                wrong += wrong_options(doc.get("options"), name)
    for name, page in shown["role"].items():
        for entry, spec in page["entry_points"].items():
            wrong += [] if spec.get("short_description") else [f"{name} {entry}: short_description"]
            wrong += wrong_descriptions(spec, f"{name} {entry}")
            wrong += wrong_options(spec.get("options"), f"{name} {entry}")
    assert not wrong, "\n".join(sorted(wrong))


def test_actions_accept_the_options_that_ansible_doc_shows(shown):
    actions = [file.stem for file in COLLECTION.glob("plugins/action/*.py") if "documented_spec" in file.read_text()]
    assert "report" in actions
    for name in actions:
        accepted = documented_spec(f"ansible_collections.warren.load.plugins.action.{name}")
        assert accepted.keys() == shown["module"][PREFIX + name]["doc"].get("options", {}).keys(), name


def test_the_pages_that_plugins_cite_open_from_the_root_of_the_checkout():
    source = "\n".join(file.read_text(encoding="utf-8") for file in COLLECTION.glob("plugins/**/*.py"))
    cited = set(re.findall(r"\bdocs/[\w-]+\.md", source))
    assert "docs/known-defects.md" in cited
    assert [page for page in cited if not (documented.REPOSITORY / page).is_file()] == []


def test_every_module_says_what_it_does_in_check_and_diff_mode_and_where_it_runs(shown):
    wrong = []
    for name, page in for_users(shown["module"]).items():
        attributes = page["doc"].get("attributes", {})
        needed = {"check_mode", "diff_mode", "platform"}
        if (COLLECTION / f"plugins/action/{name.removeprefix(PREFIX)}.py").exists():
            needed.add("action")
        wrong += [f"{name}: {attribute}" for attribute in needed - attributes.keys()]
        wrong += [f"{name}: {key}" for key, value in attributes.items() if not value.get("support")]
        for key, value in attributes.items():
            wrong += wrong_descriptions(value, f"{name}: {key}")
    assert not wrong, "\n".join(sorted(wrong))


def test_every_module_and_lookup_has_examples_that_use_it(shown):
    for kind in ("module", "lookup", "filter"):
        for name, page in for_users(shown[kind]).items():
            tasks = yaml.safe_load(page["examples"])
            assert tasks, name
            assert all(task.get("name") for task in tasks), name
            assert any(name in task for task in tasks) or (kind != "module" and name in page["examples"]), name


def test_every_module_shows_what_comes_back(shown):
    wrong = []
    for name, page in for_users(shown["module"]).items():
        assert page["return"], name
        wrong += wrong_returns(page["return"], name)
    assert not wrong, "\n".join(sorted(wrong))


def test_every_task_file_that_playbooks_name_is_an_entry_point(shown):
    """Or else it is in a subfolder of the role's tasks, which marks it as private. So is all of role load."""
    described = {name: set(page["entry_points"]) for name, page in shown["role"].items()}
    described[INTERNAL_ROLE] = set()
    for playbook in sorted((COLLECTION / "playbooks").glob("*.yml")):
        for play in read_yaml(playbook):
            for role, entry in imported(play):
                roles = [name for name in described if re.fullmatch(re.sub(r"{{.*}}", r"\\w+", role), name)]
                assert roles or "{{" in role, f"{playbook.name}: {role}"
                for each in roles:
                    exists = (COLLECTION / f"roles/{each.split('.')[-1]}/tasks/{entry}.yml").is_file()
                    private = exists and ("/" in entry or each == INTERNAL_ROLE)
                    assert private or entry in described[each], f"{playbook.name}: {each} {entry}"


def imported(tree):
    """(role, entry point) of every import_role and include_role below."""
    if isinstance(tree, dict):
        for key, value in tree.items():
            if key in ("ansible.builtin.import_role", "ansible.builtin.include_role"):
                yield value["name"], value.get("tasks_from", "main")
            else:
                yield from imported(value)
    elif isinstance(tree, list):
        for each in tree:
            yield from imported(each)


def test_the_readme_names_everything():
    text = (COLLECTION / "README.md").read_text(encoding="utf-8")
    files = [file for folder in KINDS for file in (COLLECTION / "plugins" / folder).glob("[!_]*.py")]
    roles = {folder.name for folder in (COLLECTION / "roles").iterdir()} - {"load"}  # which is internal
    names = {file.stem for file in files} | roles | {"init", "load"}
    assert not sorted(name for name in names if f"`{name}`" not in text)


def test_the_manual_names_every_playbook_that_the_readme_does_not():
    text = (documented.DOCS / "playbooks.md").read_text(encoding="utf-8")
    names = {file.stem for file in (COLLECTION / "playbooks").glob("[!_]*.yml")} - {"init", "load"}
    assert not sorted(name for name in names if f"`{name.replace('_', '-')}.yml`" not in text)


def test_the_readme_of_each_role_names_its_entry_points(shown):
    for name, page in shown["role"].items():
        text = (COLLECTION / "roles" / name.removeprefix(PREFIX) / "README.md").read_text(encoding="utf-8")
        missing = sorted(entry for entry in page["entry_points"] if f"`{entry}`" not in text)
        assert missing == [] or list(page["entry_points"]) == ["main"], f"{name}: {missing}"


def test_the_error_rates_name_only_the_cases_with_wrong_verdicts():
    done = [{"case": case, "scale": "small", "wrong": ""} for case in ("nothing", "a lost write") for _run in range(50)]
    assert "0 of 50 runs without a defect, and in 0 of 50 runs with one.\n" in summary(done)
    text = summary([*done, {"case": "a lost write", "scale": "small", "wrong": "lost-writes: pass"}])
    assert "0 of 50 runs without a defect, and in 1 of 51 runs with one." in text
    assert text.endswith("|---|---|--:|\n| a lost write | `small` | 1 of 51 |\n")
    assert "up to 7.1 %" in text


def test_new_error_rates_replace_the_old_ones():
    page = PAGE.read_text(encoding="utf-8")
    (old,) = re.findall(r"In \d+ combinations .*?(?=\n<!--)", page, re.DOTALL)
    assert with_summary(page, "New rates.") == page.replace(old, "New rates.")


def test_every_known_defect_has_its_id_in_its_section():
    parts = (documented.DOCS / "known-defects.md").read_text(encoding="utf-8").split("\n## ")
    sections = {part.partition("\n")[0].lower().replace(" ", "-"): part for part in parts}
    assert [name for name, defect in DEFECTS.items() if f"`{name}`" not in sections[defect.section]] == []


def test_the_guide_renews_the_base_build(tmp_path):
    copy = documented.command(documented.DOCS / "guide-developers.md", "cp -R")
    (tmp_path / "warren/bin").mkdir(parents=True)
    for build in ("first", "second"):
        (tmp_path / "warren/bin/warren").write_text(build)
        subprocess.run(documented.adapted(copy, {"~/": f"{tmp_path}/"}), check=True)
        assert [path.read_text() for path in (tmp_path / "warren-base").iterdir()] == [build]
