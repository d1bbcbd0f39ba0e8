# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The inputs of a series: its settings, hosts and files. A series can be resumed only if they are unchanged.

PRIVATE to the collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.plugin_utils._run import cluster_lookup, recorded
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import texts_at
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import plain
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import PREFIX

from .request import Program

if t.TYPE_CHECKING:
    from collections.abc import Mapping

    from ansible.template import Templar

    from ansible_collections.warren.load.plugins.plugin_utils._common.ansible_compat import DataLoader

# The settings that may change when a series is resumed. The Warren binary is compared by hash, so it may move.
_MAY_DIFFER = ("resume", "confirm", "wipe", "results_dir", "binary", "binary_sha256")


def inputs(
    kind: str, playbook: str, variables: Mapping[str, object], templar: Templar, loader: DataLoader
) -> dict[str, object]:
    """Return the inputs of a series, keyed by their display names. Raises ScenarioError.

    ``playbook`` is a path, or the fully qualified name of one of the collection's playbooks.
    """
    own = not playbook.startswith("warren.load.")
    cluster = cluster_lookup.derive(variables, templar, loader)
    if cluster["scenario_file"] and (own or playbook == "warren.load.scenario"):
        variables = {**variables, "load_scenario": ""}
        cluster = cluster_lookup.derive(variables, templar, loader)
    run = recorded.settings_and_digests(variables, templar, loader, cluster)
    digests = {PREFIX + name: digest for name, digest in run["digests"].items()}
    if own:
        digests |= recorded.digests_of({"playbook": playbook})
    if kind != "ab" and cluster["ours"] and cluster["binary"]:
        program = Program(f"{PREFIX}binary", cluster["binary"], cluster["binary_sha256"])
        digests[program.option] = program.identity()
    settings = plain({name: value for name, value in run["settings"].items() if name not in _MAY_DIFFER})
    return {
        "playbook": playbook,
        "the inventory": texts_at(variables, "ansible_inventory_sources"),
        "the hosts": [
            sorted(texts_at(variables, f"groups.{group}")) for group in ("managers", "workers", "generators")
        ],
        **{PREFIX + name: value for name, value in settings.items()},
        **{f"the content of {name}": digest for name, digest in digests.items()},
    }
