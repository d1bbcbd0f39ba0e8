#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send one load generator's part of the planned API calls, when several generators share the load."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _share
short_description: (internal) Send one generator's share of the calls of a step
author: warren.load contributors (@warren-load)
description: Internal.
extends_documentation_fragment:
  - warren.load.connection
  - warren.load.run
  - warren.load.calls
options:
  calls:
    description: The number of calls of all generators together.
    type: int
    required: true
  rate:
    description: The calls per second of all generators together.
    type: float
    required: true
  generators:
    description: The names of all generators.
    type: list
    elements: str
    required: true
  place:
    description: The index of this host in O(generators).
    type: int
    required: true
"""

EXAMPLES = "\n# Internal.\n"

from ..module_utils.generator.engine.arrivals import KINDS
from ..module_utils.generator.phases.arguments import FLAG
from ..module_utils.generator.phases.runner import run_phase
from ..module_utils.generator.timing import sharing


def main() -> None:
    run_phase(
        "share",
        sharing.run,
        sharing.Options,
        renews_claim=False,
        arrivals={"choices": list(KINDS)},
        watch_containers=FLAG,
    )


if __name__ == "__main__":
    main()
