#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ask the leader for a join token."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _join_token
short_description: Ask the leader for a new join token for workers
version_added: 0.3.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
  - Warren's own command needs a certificate, and getting one needs a token that has not expired.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.read_only
  - warren.load.connection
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
"""

import dataclasses
from collections.abc import Awaitable, Callable

from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.phases.runner import run_query


@dataclasses.dataclass(frozen=True)
class Options:
    """An empty set of options, because this module takes only the common API connection options."""


async def new_token(open_cluster: Callable[[], Awaitable[Cluster]], _options: Options) -> dict[str, str]:
    async with await open_cluster() as cluster:
        answer = await cluster.write("GenerateJoinToken", message("GenerateJoinTokenRequest")(role="worker"))
    return {"token": answer.response.token}


def main() -> None:
    run_query(new_token, Options, {})


if __name__ == "__main__":
    main()
