#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Delete the temporary services of a run, while the others run."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _delete
short_description: Delete the temporary services of a run, and watch the others
version_added: 0.8.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.progress
  - warren.load.connection
  - warren.load.run
options:
  seconds:
    description: How long to watch the other services after the deletes.
    type: float
    required: true
"""

EXAMPLES = r"""
- name: Delete the temporary services
  warren.load._delete:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
    seconds: 12
"""

RETURN = r"""
measurements:
  description: C(deleted) counts the services that the step deleted.
  returned: always
  type: dict
  sample: {deleted: 1, started: 1795435262.5, duration: 12.1}
"""

from ansible_collections.warren.load.plugins.module_utils.phases import delete
from ansible_collections.warren.load.plugins.module_utils.phases.runner import Arguments, run_phase

ARGUMENTS: Arguments = {"seconds": {"type": "float", "required": True}}


def main() -> None:
    run_phase("delete", delete.run, delete.Options, ARGUMENTS, changing=("deleted",))


if __name__ == "__main__":
    main()
