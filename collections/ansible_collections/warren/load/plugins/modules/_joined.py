#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Wait until nodes that were just started have joined."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _joined
short_description: (internal) Wait until nodes that were just started have joined
author: warren.load contributors (@warren-load)
description: Internal.
extends_documentation_fragment:
  - warren.load.connection
options:
  role:
    description: What the nodes are.
    type: str
    choices: [manager, worker]
    required: true
  nodes:
    description: The ids of the nodes.
    type: list
    elements: str
    required: true
  registered:
    description: What M(warren.load.cluster_info) returned as C(_registered) before the nodes were started.
    type: dict
    default: {}
  timeout:
    description: How many seconds to wait.
    type: float
    default: 60.0
"""

EXAMPLES = "\n# Internal.\n"

from ..module_utils.generator.phases import joined_nodes
from ..module_utils.generator.phases.runner import run_query


def main() -> None:
    run_query(joined_nodes.run, joined_nodes.Options, role={"choices": ["manager", "worker"]})


if __name__ == "__main__":
    main()
