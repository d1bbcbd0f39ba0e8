#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Choose containers of a run to kill."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _victims
short_description: (internal) Choose a few healthy containers of a run to kill
author: warren.load contributors (@warren-load)
description: Internal.
extends_documentation_fragment:
  - warren.load.connection
  - warren.load._host.journal
options:
  run_id:
    description: The run that owns the containers.
    type: str
    required: true
  nodes:
    description: The workers on which the run can kill a container.
    type: list
    elements: str
    required: true
"""

EXAMPLES = "\n# Internal.\n"

from ..module_utils.generator.phases.arguments import PATH
from ..module_utils.generator.phases.faults import victims
from ..module_utils.generator.phases.runner import run_query


def main() -> None:
    run_query(victims.run, victims.Options, run_dir=PATH)


if __name__ == "__main__":
    main()
