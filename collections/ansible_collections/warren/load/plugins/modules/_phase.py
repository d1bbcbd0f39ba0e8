#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _phase
short_description: Run the module of a phase with live progress
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It is the action plugin of the modules of the phases, and is not called by name.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
attributes:
  check_mode:
    description: The phase is skipped.
    support: none
"""

EXAMPLES = r"""
- name: Audit the writes, which runs through warren.load._phase
  warren.load.audit_writes:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
"""

RETURN = r"""
measurements:
  description: What the module of the phase measured.
  returned: success
  type: dict
  sample: {duration: 2.1}
"""
