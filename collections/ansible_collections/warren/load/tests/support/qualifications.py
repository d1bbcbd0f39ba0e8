# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans of qualify.yml, for stand-ins of Warren's program."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.qualify import parts
from ansible_collections.warren.load.plugins.plugin_utils.results.results_error import ResultsError

from .runs import make_run

PROGRAMS = {
    "tls": b"/warren.v1.WarrenAPI/ListContainers /warren.v1.WarrenAPI/UpdateServiceImage",
    "tls-without-update": b"/warren.v1.WarrenAPI/ListContainers",
    "hybrid": b"/warren.v1.WarrenAPI/ListContainers manager-only",
    "script": b"#!/bin/sh\necho --data-dir --manager-only\n",
    "tls-script": b"#!/bin/sh\necho init --data-dir\n",
    "old-script": b"#!/bin/sh\necho --data-dir\n",
    "plaintext": b"/warren.v1.WarrenAPI/ListTasks",
}


def plan(folder, program="tls", only=(), resumed=None, facts=None, **settings):
    if program:
        settings["binary"] = str(folder / program)
        (folder / program).write_bytes(PROGRAMS[program])
        (folder / program).chmod(0o755)
    variables, templar, loader = make_run(folder, "load", facts, **settings).variables.context
    own = ("load_cluster", "load_scenario", "warren_load_scenario_file")
    planner = parts.Planner({name: variables[name] for name in variables if name not in own}, templar, loader)
    return planner.plan(only, resumed)


def setting(plan, name):
    return {part.name: part.variables.get(f"warren_load_{name}") for part in plan.parts}


def names(plan):
    return [part.name for part in plan.parts]


def refusal(plan, *arguments, **options):
    with pytest.raises(ResultsError) as caught:
        plan(*arguments, **options)
    return str(caught.value)


def begun(order, pending, identity):
    folder = SimpleNamespace(name="qualify-1")
    return SimpleNamespace(order=lambda: order, pending=lambda: pending, identity=identity, folder=folder)
