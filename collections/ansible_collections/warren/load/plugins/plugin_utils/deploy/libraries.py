# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Python libraries of requirements.txt, and what needs each."""

from __future__ import annotations

import importlib
import typing as t
from pathlib import Path

from ...module_utils.text.units import all_of
from ..ansible_glue import shell
from ..paths import COLLECTION
from . import wheels

_JUDGING = ("run", "repeat", "ab", "qualify")
_READING_PROFILES = (*_JUDGING, "report", "compare", "capture-profiles", "profile-view")


class Library(t.NamedTuple):
    module: str
    playbooks: tuple[str, ...] = ()
    """The playbooks that are refused if the controller lacks it."""
    on_generators: bool = False
    """Whether the role `generator` supplies it."""


LIBRARIES = {
    "cryptography": Library("cryptography", on_generators=True),
    "grpcio": Library("grpc", on_generators=True),
    "hpack": Library("hpack", on_generators=True),
    "jmespath": Library("jmespath", _JUDGING, on_generators=True),  # there, only the capacity search imports it
    "junit-xml": Library("junit_xml"),  # without it, there is no junit.xml
    "plotly": Library("plotly"),  # without it, there are no charts
    "protobuf": Library("google.protobuf", _READING_PROFILES, on_generators=True),
}


def _requirements() -> dict[str, str]:
    """Return the lines of requirements.txt, by the name of their package."""
    lines = Path(COLLECTION, "requirements.txt").read_text(encoding="utf-8").splitlines()
    return {line.partition(">=")[0]: line for line in lines if line and not line.startswith("#")}


def for_generators() -> list[str]:
    """Return the requirements that a load generator gets."""
    return [line for name, line in _requirements().items() if LIBRARIES[name].on_generators]


def refusal(playbook: str) -> str:
    """Return why Ansible's Python cannot run a playbook, with the command that mends it, or ""."""
    needed = {name: line for name, line in _requirements().items() if playbook in LIBRARIES[name].playbooks}
    missing = {name: line for name, line in needed.items() if not _is_usable(LIBRARIES[name], line)}
    if not missing:
        return ""
    message = f"Ansible's Python lacks {all_of(list(missing))}, which this playbook needs. Run"
    return shell.with_command(message, shell.pip_install(*missing.values()))


def _is_usable(library: Library, requirement: str) -> bool:
    try:
        importlib.import_module(library.module)
    except ImportError:
        return False
    return wheels.are_installed([requirement])
