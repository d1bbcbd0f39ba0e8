#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ask the leader for a join token."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _join_token
short_description: Ask the leader for a new join token
version_added: 0.3.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
  - Warren's own command needs a certificate, and getting one needs a token that has not expired.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.read_only
  - warren.load.connection
options:
  role:
    description: What the token lets a node join as.
    type: str
    choices: [manager, worker]
    default: worker
    version_added: 0.6.0
  printed:
    description: All that looks like a token in a manager's log. One of these is returned if the leader issues none.
    type: list
    elements: str
    default: []
    version_added: 0.6.0
"""

EXAMPLES = r"""
- name: Get a join token
  warren.load._join_token:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080}
  no_log: true
"""

RETURN = r"""
token:
  description: The token.
  returned: success
  type: str
  sample: 64 hexadecimal digits
leader:
  description: The name of the leader.
  returned: success
  type: str
  sample: manager-1
"""

import dataclasses

from ansible_collections.warren.load.plugins.module_utils.phases import admission
from ansible_collections.warren.load.plugins.module_utils.phases.runner import Arguments, run_query

ARGUMENTS: Arguments = {
    "role": {"type": "str", "choices": ["manager", "worker"], "default": "worker"},
    # The task needs no_log. On this option, it would mask the returned token.
    "printed": {"type": "list", "elements": "str", "default": []},
}


@dataclasses.dataclass(frozen=True)
class Options:
    role: str
    printed: list[str]


async def new_token(open_cluster: admission.OpenCluster, options: Options) -> dict[str, str]:
    return await admission.join_token(open_cluster, options.role, options.printed)


def main() -> None:
    run_query(new_token, Options, ARGUMENTS)


if __name__ == "__main__":
    main()
