# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The internal modules that get the generator and new nodes into a cluster."""

from __future__ import annotations

import dataclasses

from ...api.channel import HandshakeRefused
from ...files import is_issued_certificate
from . import admission


@dataclasses.dataclass(frozen=True)
class AdmitOptions:
    printed: list[str] = dataclasses.field(default_factory=list)  # what looks like a token in a manager's log
    client_cert_file: str | None = None
    pem: str | None = None  # a certificate and its key, for a cluster that cannot be asked for one
    check_mode: bool = False


async def admit(open_cluster: admission.OpenCluster, options: AdmitOptions) -> dict[str, bool]:
    """Wait for a leader, and get a client certificate if the cluster demands one."""
    if options.check_mode:
        return {"needs_pem": False}
    try:
        changed = await admission.admit(open_cluster, options.client_cert_file, options.printed, options.pem or "")
    except HandshakeRefused:
        if options.pem is not None or not is_issued_certificate(options.client_cert_file):
            raise
        return {"needs_pem": True}
    return {"changed": changed, "needs_pem": False}


@dataclasses.dataclass(frozen=True)
class TokenOptions:
    role: str = "worker"
    # The task needs no_log. On this option, it would mask the returned token.
    printed: list[str] = dataclasses.field(default_factory=list)


async def new_token(open_cluster: admission.OpenCluster, options: TokenOptions) -> dict[str, str]:
    return await admission.join_token(open_cluster, options.role, options.printed)
