#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find out which services a user's task file changed."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _edits
short_description: (internal) Find out which services a task file changed
author: warren.load contributors (@warren-load)
description: Internal.
extends_documentation_fragment:
  - warren.load.connection
  - warren.load._host.journal
options:
  run_id:
    description: The run whose services are listed.
    type: str
    required: true
  step:
    description: The key of the step that runs the task file.
    type: str
    required: true
  ended:
    description: Whether the task file has run.
    type: bool
    default: false
  rewritten:
    description: Whether another step rewrites the services meanwhile, so that their update times say nothing.
    type: bool
    default: false
"""

EXAMPLES = "\n# Internal.\n"

from ..module_utils.generator.phases import edits
from ..module_utils.generator.phases.arguments import PATH
from ..module_utils.generator.phases.runner import run_query


def main() -> None:
    run_query(edits.run, edits.Options, run_dir=PATH)


if __name__ == "__main__":
    main()
