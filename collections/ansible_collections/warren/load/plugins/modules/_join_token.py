#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ask the leader for a join token."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _join_token
short_description: (internal) Ask the leader for a new join token
author: warren.load contributors (@warren-load)
description: Internal.
extends_documentation_fragment:
  - warren.load.connection
options:
  role:
    description: What the token lets a node join as.
    type: str
    choices: [manager, worker]
    default: worker
  printed:
    description: Possible tokens from a manager's log, in case the leader issues none.
    type: list
    elements: str
    default: []
"""

EXAMPLES = "\n# Internal.\n"

import dataclasses

from ..module_utils.generator.phases import admission
from ..module_utils.generator.phases.runner import run_query


@dataclasses.dataclass(frozen=True)
class Options:
    role: str = "worker"
    # The task needs no_log. On this option, it would mask the returned token.
    printed: list[str] = dataclasses.field(default_factory=list)


async def new_token(open_cluster: admission.OpenCluster, options: Options) -> dict[str, str]:
    return await admission.join_token(open_cluster, options.role, options.printed)


def main() -> None:
    run_query(new_token, Options, role={"choices": ["manager", "worker"]})


if __name__ == "__main__":
    main()
