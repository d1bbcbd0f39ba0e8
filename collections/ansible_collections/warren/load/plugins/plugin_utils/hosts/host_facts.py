# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the public variables say about the hosts that hosts-up makes and hosts-down removes.

Pure: the lookup `warren.load.hosts` hands everything in. PRIVATE to the collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.plugin_utils.settings.topology import SIMULATOR

if t.TYPE_CHECKING:
    from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public

PROVIDERS = ("lima", "netns", "aws", "hetzner")


def derive(public: Public, sources: t.Sequence[str]) -> dict[str, t.Any]:
    """Provider, names and mark of the hosts; `errors` holds a sentence for each wrong setting.

    ``sources``: the inventories that Ansible was given, as absolute paths.
    """
    provider = public.get("provider")
    if provider not in PROVIDERS:
        ones = [f"inventories/{name}" for name in PROVIDERS]
        what = f"warren_load_provider is {provider!r}" if provider else "This inventory has no warren_load_provider"
        public.errors.append(
            f"{what}, so its hosts cannot be created: use -i {', -i '.join(ones[:-1])} or -i {ones[-1]}, or set "
            f"warren_load_provider to one of {', '.join(PROVIDERS)}."
        )
    kind = public.get("worker_kind")
    generators = public.get("generator_hosts")
    return {
        "provider": provider,
        "managers": [f"manager-{number}" for number in range(1, public.get("manager_hosts") + 1)],
        "workers": [f"worker-{number}" for number in range(1, public.get("worker_hosts") + 1)],
        # In network namespaces. A single generator is the controller.
        "generators": [f"generator-{number}" for number in range(1, generators + 1)] if generators > 1 else [],
        # Whose a host is: that of the cluster with this name, else of the inventory in this place.
        "mark": public.get("cluster") or (sources[0] if sources else ""),
        "latency": public.get("netns_latency"),
        "loss": public.get("netns_loss"),
        "answer_deadline": public.get("answer_deadline"),
        "containers": kind == "real" and public.get("binary") != SIMULATOR,
        "confirm": public.get("confirm"),
        "errors": list(dict.fromkeys(public.errors)),
    }
