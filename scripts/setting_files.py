"""Writes the files that follow from roles/cluster/files/settings.yml: the argument spec, types, defaults and limits.

`make format` runs this. test_setting_files.py fails while a file is out of date.
"""

from __future__ import annotations

import json
import re
import sys
import textwrap
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT / "collections"))

from ansible_collections.warren.load.plugins.plugin_utils.settings import model
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import (
    NUMERIC,
    PREFIX,
    SETTINGS,
    Setting,
)

COLLECTION = ROOT / "collections/ansible_collections/warren/load"
ARGUMENT_SPECS = COLLECTION / "roles/cluster/meta/argument_specs.yml"
LICENCE = Path(model.__file__).read_text(encoding="utf-8").partition('"""')[0]
TYPES = {
    "text": "str",
    "boolean": "bool",
    "integer": "int",
    "number": "float",
    "duration": "float",
    "list": "list[str]",
}
NAME_TYPES = {
    "bool": "BoolName",
    "int": "IntName",
    "int | None": "OptionalIntName",
    "float": "FloatName",
    "float | None": "OptionalFloatName",
    "str": "TextName",
    "list[str]": "ListName",
}


def values_sentence(setting: Setting) -> str:
    """Return the sentence that says which values a setting takes, or "" if it takes any text."""
    upper = f"to {setting.maximum}"
    choices = ", ".join(f"V({choice})" for choice in setting.choices)
    return {
        "text": f"One of {choices}." if choices else "",
        "boolean": "Boolean.",
        "integer": f"Integer, {setting.minimum} {upper}.",
        "number": f"Number, {setting.minimum} {upper}.",
        "duration": f"Duration in {setting.unit}, {setting.minimum} {upper}.",
        "list": "List, or separated by commas.",
    }[setting.type]


def description(setting: Setting, values: str) -> str:
    short_name = f"Short name C({setting.short})." if setting.short else ""
    return " ".join(filter(None, (setting.description, values, short_name)))


def option(setting: Setting) -> dict[str, object]:
    return {
        "description": description(setting, values_sentence(setting)),
        "type": setting.ansible_type or ("str" if setting.type == "text" else "raw"),
        **({} if setting.default is None else {"default": setting.default}),
    }


def argument_specs() -> str:
    """Return the cluster role's argument specs, with the options of its entry point `main` up to date."""
    options = yaml.safe_dump(
        {PREFIX + name: option(each) for name, each in SETTINGS.items()}, sort_keys=False, width=110
    )
    return re.sub(
        r"(?s)(# `make format` writes these options.*?\n).*?(      # end)",
        lambda match: match[1] + textwrap.indent(options, " " * 6) + match[2],
        ARGUMENT_SPECS.read_text(encoding="utf-8"),
    )


def declared() -> str:
    """Return a TypedDict of the declared settings that model.py does not have, and the settings' names by type."""
    parts = [part for name, part in vars(model).items() if name.endswith("Settings") and part is not model.Settings]
    derived = {name for part in parts for name in part.__annotations__}
    types = {}
    for name, setting in SETTINGS.items():
        kind = TYPES[setting.type]
        types[name] = f"{kind} | None" if kind in ("int", "float") and setting.default is None else kind
    of_runs = [name for name, setting in SETTINGS.items() if setting.scope in ("cluster", "node")]
    fields = "".join(f"    {name}: {types[name]}\n" for name in of_runs if name not in derived)
    literals = ""
    for kind, alias in NAME_TYPES.items():
        names = "".join(f'    "{name}",\n' for name in types if types[name] == kind)
        literals += f"{alias} = t.Literal[\n{names}]\n"
    docstring = '"""The types of the declared settings. `make format` writes this file."""'
    return f"{LICENCE}{docstring}\n\nimport typing as t\n\n{literals}\n\nclass Declared(t.TypedDict):\n{fields}"


def defaults() -> str:
    """Return the defaults and limits that modules need as constants, because a host cannot read the declarations."""
    lines = ""
    for name, setting in SETTINGS.items():
        if setting.plugin_options:
            value = setting.default if setting.type == "list" else setting.parse(setting.default)
            lines += f"{name.upper()} = {json.dumps(value) if isinstance(value, str) else value}\n"
    maximums = "".join(f'    "{name}": {each.maximum},\n' for name, each in SETTINGS.items() if each.type in NUMERIC)
    docstring = '"""The defaults and limits that modules share with the settings. `make format` writes this file."""'
    return f"{LICENCE}{docstring}\n\n{lines}\nMAXIMUM = {{\n{maximums}}}\n"


def plugins() -> dict[Path, str]:
    """Return the plugins whose options share a setting's default, with that default in their documentation."""
    sources: dict[Path, str] = {}
    for setting in SETTINGS.values():
        for plugin, key in (each.split(".") for each in setting.plugin_options):
            path = COLLECTION / f"plugins/{plugin}.py"
            source = sources.get(path) or path.read_text(encoding="utf-8")
            documented = re.search(rf"(?m)^  {key}:\n(?:    .*\n)*?    default: (.*)", source)
            if not documented:
                sys.exit(f"{path} documents no default of the option {key}: add one, or correct plugin_options.")
            default = setting.parse(setting.default)
            if yaml.safe_load(documented[1]) != default:
                source = source[: documented.start(1)] + json.dumps(default) + source[documented.end(1) :]
            sources[path] = source
    return sources


def contents() -> dict[Path, str]:
    return {
        **plugins(),
        ARGUMENT_SPECS: argument_specs(),
        COLLECTION / "plugins/plugin_utils/settings/declared.py": declared(),
        COLLECTION / "plugins/module_utils/records/defaults.py": defaults(),
    }


if __name__ == "__main__":
    for path, wanted in contents().items():
        path.write_text(wanted, encoding="utf-8")
