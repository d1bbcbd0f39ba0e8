#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Act as the cluster's workers, to provoke a known defect of the manager."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _provoke
short_description: (internal) Act as the cluster's workers, to provoke a known defect of the manager
author: warren.load contributors (@warren-load)
description: Internal.
extends_documentation_fragment:
  - warren.load.connection
  - warren.load.run
options:
  defect:
    description: The id of the defect.
    type: str
    required: true
"""

EXAMPLES = "\n# Internal.\n"

from ..module_utils.generator.phases.provoke import trials
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase(trials.PHASE, trials.run, trials.Options, changing=("started",))


if __name__ == "__main__":
    main()
