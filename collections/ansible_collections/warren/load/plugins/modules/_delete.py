#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Delete the temporary services of a run, while the others run."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _delete
short_description: (internal) Delete the temporary services of a run, and watch the others
author: warren.load contributors (@warren-load)
description: Internal.
extends_documentation_fragment:
  - warren.load.connection
  - warren.load.run
options:
  seconds:
    description: How long to watch the other services after the deletes.
    type: float
    required: true
"""

EXAMPLES = "\n# Internal.\n"

from ..module_utils.generator.phases import delete
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase("delete", delete.run, delete.Options, changing=("deleted",))


if __name__ == "__main__":
    main()
