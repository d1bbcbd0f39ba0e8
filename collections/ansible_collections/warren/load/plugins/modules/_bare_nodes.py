#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Register nodes without resources."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _bare_nodes
short_description: (internal) Register nodes without resources, which can crash a manager
author: warren.load contributors (@warren-load)
description: Internal.
extends_documentation_fragment:
  - warren.load.connection
  - warren.load.run
options:
  own_cluster:
    description: Whether the run started the cluster, and removes it. Any other cluster is refused.
    type: bool
    default: false
"""

EXAMPLES = "\n# Internal.\n"

from ..module_utils.generator.phases import bare_nodes
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase(bare_nodes.PHASE, bare_nodes.run, bare_nodes.Options, changing=("sent",))


if __name__ == "__main__":
    main()
