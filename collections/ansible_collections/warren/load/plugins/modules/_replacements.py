#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Time how long Warren takes to replace killed containers."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _replacements
short_description: (internal) Time how long Warren takes to replace killed containers
author: warren.load contributors (@warren-load)
description: Internal.
extends_documentation_fragment:
  - warren.load.connection
  - warren.load.run
options:
  killed:
    description: The victims, each with the Unix time of its kill in C(at).
    type: list
    elements: dict
    required: true
  since:
    description: The Unix time at which they were chosen.
    type: float
    required: true
  interval:
    description: Seconds between polls.
    type: float
    default: 0.25
"""

EXAMPLES = "\n# Internal.\n"

from ..module_utils.generator.phases.faults import replacements
from ..module_utils.generator.phases.faults.victims import PHASE
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase(PHASE, replacements.run, replacements.Options)


if __name__ == "__main__":
    main()
