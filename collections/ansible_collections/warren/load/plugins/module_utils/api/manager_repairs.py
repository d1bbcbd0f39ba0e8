# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The bugs of Warren's manager that the simulator can switch off. PRIVATE to the collection."""

from __future__ import annotations

REPAIRS: dict[str, str] = {
    "placement": "replicas spread over the nodes; Warren puts all replicas of a tick on one node",
    "orphans": "DeleteService shuts its containers down; Warren leaves them running",
    "records": "DeleteService removes its container records; Warren keeps them",
    "rolling-update": "an update waits for each replacement; Warren stops all replicas at once",
    "register-crash": "RegisterNode without resources is refused; Warren's process dies",
}
