# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pip commands in the docs install every requirement."""

from __future__ import annotations

import re

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.deploy.libraries import LIBRARIES, for_generators
from ansible_collections.warren.load.tests.support.documented import COLLECTION, README, command


def names(lines):
    return {match[0] for line in lines if (match := re.match(r"[\w-]+", line))}


@pytest.mark.parametrize("page", [README, COLLECTION / "README.md"], ids=["repository", "collection"])
def test_the_controller_gets_every_library(page):
    needed = names((COLLECTION / "requirements.txt").read_text(encoding="utf-8").splitlines())
    assert needed - names(command(page, "pip install", "ansible-core")) == set()


@pytest.mark.parametrize("file", ["requirements.txt", "meta/ee-requirements.txt"])
def test_every_requirement_says_what_needs_it(file):
    assert names((COLLECTION / file).read_text(encoding="utf-8").splitlines()) == set(LIBRARIES)


def test_the_folder_of_wheels_gets_every_library():
    assert names(for_generators()) - names(command(COLLECTION / "roles/generator/README.md", "pip download")) == set()
