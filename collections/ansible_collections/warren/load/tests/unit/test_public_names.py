# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The names in public_names.txt exist, and nothing that users can call or set is missing from that list."""

from __future__ import annotations

import functools
import importlib
import os
import re
import subprocess

import yaml

from ansible_collections.warren.load.tests.support.documented import COLLECTION, REPOSITORY

LIST = COLLECTION / "tests/unit/public_names.txt"
NO_PLUGINS = ("action", "doc_fragments", "module_utils", "plugin_utils")


@functools.cache
def load(text):
    return yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader)) or {}


def section(path, name):
    found = re.search(rf'^{name} = r?"""(.*?)"""', path.read_text(), re.DOTALL | re.MULTILINE)
    return load(found[1]) if found else {}


def options(specs, parent=""):
    for name, spec in (specs or {}).items():
        for spelling in (name, *spec.get("aliases", ())):
            yield f"{parent}{spelling}"
            yield from (f"{parent}{spelling}={choice}" for choice in spec.get("choices", ()))
            yield from options(spec.get("suboptions") or spec.get("options"), f"{parent}{spelling}.")


def return_values(specs, parent=">"):
    for name, spec in (specs or {}).items():
        yield f"{parent}{name}"
        yield from return_values(spec.get("contains"), f"{parent}{name}.")


def fragment_section(fragment, default):
    file, _dot, part = fragment.removeprefix("warren.load.").partition(".")
    module = importlib.import_module(f"ansible_collections.warren.load.plugins.doc_fragments.{file}")
    return load(getattr(module.ModuleDocFragment, part.upper() or default))


def plugin_names(path):
    """The plugin's options and return values. A fragment of Ansible's is one name, as its options vary by release."""
    documentation = section(path, "DOCUMENTATION")
    yield from options(documentation.get("options"))
    returned = dict(section(path, "RETURN"))
    for fragment in returned.pop("extends_documentation_fragment", ()):
        yield from return_values(fragment_section(fragment, "RETURN"))
    yield from return_values(returned)
    for fragment in documentation.get("extends_documentation_fragment", ()):
        if fragment.startswith("warren.load."):
            yield from options(fragment_section(fragment, "DOCUMENTATION").get("options"))
        else:
            yield f"+{fragment}"


def make_targets():
    """Make prints its rules, and runs none for a goal that does not exist."""
    argv = ["make", "--print-data-base", "--question", "--no-builtin-rules", "no/such/goal"]
    environment = {"PATH": os.environ["PATH"], "LC_ALL": "C"}
    printed = subprocess.run(argv, cwd=REPOSITORY, env=environment, capture_output=True, text=True, check=False)
    return set(re.findall(r"(?<!# Not a target:\n)^([a-z][\w-]*):(?!=)", printed.stdout, re.MULTILINE))


@functools.cache
def offered():
    """The names that exist, by subject."""
    names = {
        f"{path.parent.name} {path.stem}": set(plugin_names(path))
        for path in COLLECTION.glob("plugins/*/[!_]*.py")
        if path.parent.name not in NO_PLUGINS
    }
    for path in COLLECTION.glob("roles/*/meta/argument_specs.yml"):
        for entry, spec in load(path.read_text())["argument_specs"].items():
            names[f"role {path.parents[1].name} {entry}"] = set(options(spec.get("options")))
    names["playbooks of the collection"] = {path.stem for path in COLLECTION.glob("playbooks/[!_]*.yml")}
    names["playbooks of the checkout"] = {path.stem for path in REPOSITORY.glob("playbooks/[!_]*.yml")}
    names["objectives"] = {row["id"] for row in load((COLLECTION / "roles/load/files/objectives.yml").read_text())}
    names["make targets"] = make_targets()
    return names


def listed():
    entries = re.findall(r"^(\w[^:\n]*):(.*(?:\n .*)*)", LIST.read_text(), re.MULTILINE)
    return {subject: set(names.split()) for subject, names in entries}


def lacking(names, among):
    """The subjects of ``names`` that ``among`` lacks in whole or in part, each with the names that it lacks."""
    return {
        subject: sorted(wanted - among.get(subject, set()))
        for subject, wanted in names.items()
        if subject not in among or wanted - among[subject]
    }


def test_every_listed_name_exists():
    assert listed()
    assert lacking(listed(), offered()) == {}


def test_every_public_plugin_option_playbook_and_setting_is_listed():
    public = {
        subject: {name for name in names if not re.search(r"^>|(^|\.)_", name)}
        for subject, names in offered().items()
        if subject == "role cluster main" or not subject.startswith(("role ", "make "))
    }
    assert lacking(public, listed()) == {}, f"Start these names with an underscore, or add them to {LIST.name}."
