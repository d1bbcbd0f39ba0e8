"""The files that follow from the declarations of the settings are up to date."""

from __future__ import annotations

import pytest
import setting_files
import yaml


def test_make_format_has_written_them():
    assert [path.name for path, wanted in setting_files.contents().items() if path.read_text() != wanted] == []


def test_ansible_knows_every_setting():
    options = yaml.safe_load(setting_files.ARGUMENT_SPECS.read_text())["argument_specs"]["main"]["options"]
    assert list(options) == [f"warren_load_{name}" for name in setting_files.SETTINGS]


@pytest.mark.parametrize(
    "path", sorted(setting_files.COLLECTION.glob("roles/*/defaults/main.yml")), ids=lambda path: path.parts[-3]
)
def test_a_role_has_the_defaults_that_it_documents(path):
    specs = path.parents[1] / "meta/argument_specs.yml"
    entry_points = yaml.safe_load(specs.read_text())["argument_specs"].values() if specs.exists() else ()
    documented = {name: option for entry in entry_points for name, option in entry["options"].items()}
    defaults = yaml.safe_load(path.read_text())
    assert {name: documented.get(name, {}).get("default", value) for name, value in defaults.items()} == defaults
    assert not [name for name in defaults if name.startswith("warren_load_")]
