#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Wait for a leader, and get a client certificate if the cluster demands one."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _admit
short_description: (internal) Wait for a leader, and get a client certificate if the cluster demands one
author: warren.load contributors (@warren-load)
description: Internal.
extends_documentation_fragment:
  - warren.load.connection
options:
  printed:
    description: All that looks like a join token in a manager's log.
    type: list
    elements: str
    default: []
  pem:
    description: A certificate and its key, for a cluster that cannot be asked for one.
    type: str
"""

EXAMPLES = "\n# Internal.\n"

import dataclasses

from ..module_utils.api.channel import HandshakeRefused
from ..module_utils.files import is_issued_certificate
from ..module_utils.generator.phases import admission
from ..module_utils.generator.phases.arguments import NO_LOG
from ..module_utils.generator.phases.runner import run_query


@dataclasses.dataclass(frozen=True)
class Options:
    printed: list[str] = dataclasses.field(default_factory=list)
    client_cert_file: str | None = None
    pem: str | None = None
    check_mode: bool = False


async def admit(open_cluster: admission.OpenCluster, options: Options) -> dict[str, bool]:
    if options.check_mode:
        return {"needs_pem": False}
    try:
        changed = await admission.admit(open_cluster, options.client_cert_file, options.printed, options.pem or "")
    except HandshakeRefused:
        if options.pem is not None or not is_issued_certificate(options.client_cert_file):
            raise
        return {"needs_pem": True}
    return {"changed": changed, "needs_pem": False}


def main() -> None:
    run_query(admit, Options, printed=NO_LOG, pem=NO_LOG)


if __name__ == "__main__":
    main()
