# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read from the roles how a node is started, so that a round starts it in the same way. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.plugin_utils._common.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils._paired.spec import Start

if t.TYPE_CHECKING:
    from collections.abc import Mapping

    from ansible.template import Templar

    from ansible_collections.warren.load.plugins.plugin_utils._common.ansible_compat import DataLoader

_TASKS = {"manager": "Start the first manager", "hollow_workers": "Start the hollow workers"}
_DEFAULTS: dict[str, object] = {"environment": {}, "directories": [], "unused": [], "ready_ports": []}


def start_arguments(role: str, variables: Mapping[str, object], templar: Templar, loader: DataLoader) -> Start:
    """Return the arguments with which ``role`` would start its node, given these variables."""
    defaults, tasks = (
        loader.load_from_file(f"{COLLECTION}/roles/{role}/{part}/main.yml", trusted_as_template=True)
        for part in ("defaults", "tasks")
    )
    task = next(one for one in tasks if one["name"] == _TASKS[role])
    own = templar.copy_with_new_env(available_variables={**defaults, **variables})
    given = {
        name: own.template(one) for name, one in task["warren.load.process"].items() if name in Start.__annotations__
    }
    found = _DEFAULTS | given | {"ready_timeout": float(given["ready_timeout"]), "retries": task.get("retries", 0)}
    return t.cast(Start, found)
