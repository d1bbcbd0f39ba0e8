#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove the nodes of stopped workers from a cluster that keeps running."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _remove_nodes
short_description: (internal) Remove the nodes of stopped workers from a cluster that keeps running
author: warren.load contributors (@warren-load)
description: Internal.
extends_documentation_fragment:
  - warren.load.connection
options:
  stopped:
    description: The ids of the nodes whose workers are known to have stopped.
    type: list
    elements: str
    default: []
  hollow_prefix:
    description: If given, silent hollow nodes are removed too. Those of a fleet have this prefix.
    type: str
    default: ""
  silence:
    description: The seconds to wait for a heartbeat of a hollow node.
    type: float
    default: 0.0
  fail_if_displaced:
    description: Whether to fail afterwards if a node had a replica of a foreign service.
    type: bool
    default: false
"""

EXAMPLES = "\n# Internal.\n"

from ..module_utils.generator.phases.runner import run_query
from ..module_utils.generator.removal import added_nodes


def main() -> None:
    run_query(added_nodes.run, added_nodes.Options)


if __name__ == "__main__":
    main()
