#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Watch containers that cannot start."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _unstartable
short_description: (internal) Create services whose containers cannot start, watch them, and delete them
author: warren.load contributors (@warren-load)
description: Internal.
extends_documentation_fragment:
  - warren.load.connection
  - warren.load.run
"""

EXAMPLES = "\n# Internal.\n"

from ..module_utils.generator.phases import unstartable
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase(unstartable.PHASE, unstartable.run, unstartable.Options, changing=("service_ids",))


if __name__ == "__main__":
    main()
