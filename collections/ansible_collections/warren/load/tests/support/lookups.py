# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Get RPCs and the filtered lists of a Warren that a test keeps in memory."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.module_utils.api.errors import NotFound
from ansible_collections.warren.load.plugins.module_utils.api.schema import message


def look_up(warren, method, request):
    """Return the reply to a read that names what it wants, or None for any other read."""
    if method == "ListContainers" and request is not None and (request.service_id or request.node_id):
        key = "service_id" if request.service_id else "node_id"
        found = [
            container for container in warren.containers.values() if getattr(container, key) == getattr(request, key)
        ]
        return message("ListContainersResponse")(containers=found)
    if method in ("ListSecrets", "ListVolumes", "ListIngresses", "ListTLSCertificates"):
        return message(f"{method}Response")()
    if method == "GetClusterInfo" or not method.startswith("Get"):
        return None
    noun = method.removeprefix("Get").lower()
    known = {"service": warren.services.values(), "container": warren.containers.values(), "node": warren.nodes}
    key = "id" if getattr(request, "id", "") else "name"
    for record in known.get(noun, ()):
        if getattr(record, key) == getattr(request, key):
            return message(f"{method}Response")(**{noun: record})
    raise NotFound(f"{noun} not found")
