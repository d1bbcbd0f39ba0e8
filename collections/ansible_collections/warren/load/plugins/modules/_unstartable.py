#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Watch containers that cannot start."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _unstartable
short_description: Create services whose containers cannot start, watch them, and delete them
version_added: 0.10.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.progress
  - warren.load.connection
  - warren.load.run
"""

EXAMPLES = r"""
- name: Watch containers that cannot start
  warren.load._unstartable:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
"""

RETURN = r"""
measurements:
  description:
    - C(containers) says for how long Warren listed each container as pending or running, until the services were
      deleted. C(container_ids) also has those that appeared later.
    - C(finished) is false if the watch was cut short.
  returned: always
  type: dict
  sample: {finished: true, timeout: 30, containers: [{fails_at: start, listed_for: 6.1, outcome: reported}]}
"""

from ansible_collections.warren.load.plugins.module_utils.phases import unstartable
from ansible_collections.warren.load.plugins.module_utils.phases.runner import Arguments, run_phase

ARGUMENTS: Arguments = {}


def main() -> None:
    run_phase(unstartable.PHASE, unstartable.run, unstartable.Options, ARGUMENTS, changing=("service_ids",))


if __name__ == "__main__":
    main()
