# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build the shell commands that repeat a run, or that spread its load. PRIVATE to the collection."""

from __future__ import annotations

import json
import os
import re
import shlex
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.masking import REMOVED, is_secret
from ansible_collections.warren.load.plugins.plugin_utils._common.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils._common.wording import display_path
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Command, RunInfo
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import PREFIX, SHORT_NAMES
from ansible_collections.warren.load.plugins.plugin_utils.settings.unused import CLUSTER

_OMITTED_SETTINGS = ("resume", "confirm", "wipe")  # settings left out of the rerun command, because they are risky
_NEEDS_NO_QUOTES = re.compile(r"[\w./:@+,-]+")
_SCALES = ("small", "medium", "large", "massive")
GLOBAL_EXAMPLE = "examples/global-services.yml"
# The settings that say where and how a load runs, and so suit any other load on the same cluster.
_SETUP = (CLUSTER - {"scale"}) | {"allow_foreign", "container_memory", "image", "image_archive", "image_pull"}


def settings(extra_vars: t.Mapping[str, object]) -> dict[str, object]:
    """Return the extra variables that configure a run, without secrets and vaulted values."""
    found = {}
    for name, value in extra_vars.items():
        is_setting = name.startswith(PREFIX) or name in SHORT_NAMES
        if is_setting and not is_secret(name) and name.removeprefix(PREFIX) not in _OMITTED_SETTINGS:
            try:
                found[str(name)] = json.loads(json.dumps(value))
            except (TypeError, ValueError):
                continue
    return found


def command(run: RunInfo) -> str:
    """Return the shell command that repeats a run. If none was recorded, reconstruct it from the run's metadata."""
    recorded = run.get("command") or _derive_command(run)
    seed = {} if run.get("seed") in (None, "") else {f"{PREFIX}seed": run.get("seed")}
    return _format({**recorded, "settings": recorded["settings"] | seed})


def global_command(run: RunInfo, per_node: int) -> str:
    """Return the shell command that puts ``per_node`` containers on each node of a run's cluster.

    Return "" if the run recorded no command, because its inventory and binary are then unknown.
    """
    if not (recorded := run.get("command")):
        return ""
    # Keep the scale, because it sets the size of the sandbox.
    scale = run["scale"] if run.get("scale") in _SCALES else "custom"
    playbook = f"playbooks/load-{scale}.yml"
    example = Path(GLOBAL_EXAMPLE if os.path.isfile(GLOBAL_EXAMPLE) else Path(COLLECTION, "starter", GLOBAL_EXAMPLE))
    kept = {
        name: value
        for name, value in recorded["settings"].items()
        if SHORT_NAMES.get(name, name).removeprefix(PREFIX) in _SETUP
    }
    return _format(
        {
            "playbooks": [playbook if os.path.isfile(playbook) else f"warren.load.load_{scale}"],
            "inventory": recorded["inventory"],
            "settings": kept | {"services_file": display_path(example), "services": per_node},
        }
    )


def _format(recorded: Command) -> str:
    words = ["ansible-playbook"]
    for inventory in recorded["inventory"]:
        words += ["-i", inventory]
    words += recorded["playbooks"]
    given = {name: value for name, value in recorded["settings"].items() if REMOVED not in str(value)}
    for name, value in given.items():
        bare = isinstance(value, (str, int, float)) and _NEEDS_NO_QUOTES.fullmatch(str(value))
        words += ["-e", f"{name}={value}" if bare else json.dumps({name: value}, ensure_ascii=False)]
    return shlex.join(map(str, words))


def _derive_command(run: RunInfo) -> Command:
    scenario, scale = str(run.get("scenario") or "load").replace("_", "-"), run.get("scale")
    given = {name: run.get(name) for name in ("services", "replicas") if run.get(name)}
    if scenario == "load":
        playbook = f"load_{scale if scale in _SCALES else 'custom'}"
    else:
        playbook = scenario.replace("-", "_") if scenario in _scenarios_with_playbook() else "scenario"
        given |= {f"{PREFIX}scale": scale} if scale in _SCALES else {}
        given |= {f"{PREFIX}scenario_file": "FILE"} if playbook == "scenario" else {}
    if run.get("fail_at") not in (None, "missed"):
        given[f"{PREFIX}fail_at"] = run["fail_at"]
    if run.get("profiling"):
        given[f"{PREFIX}profile"] = "true"
    return {"playbooks": [f"warren.load.{playbook}"], "inventory": ["INVENTORY"], "settings": given}


def _scenarios_with_playbook() -> set[str]:
    playbooks = {path.stem.replace("_", "-") for path in Path(COLLECTION, "playbooks").glob("*.yml")}
    return playbooks & {path.stem for path in Path(COLLECTION, "roles/load/files/scenarios").glob("*.yml")}
