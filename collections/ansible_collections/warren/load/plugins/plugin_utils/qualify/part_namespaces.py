# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the parts of qualify.yml apart while they run side by side.

A part's supervisor runs in new network, mount and pid namespaces, so the kernel removes all that the part started. Its
/run is empty, which keeps its nodes and watchdogs from becoming systemd units outside the namespaces.
"""

from __future__ import annotations

import hashlib
import os
import sys
import tempfile
from pathlib import Path

from ansible import constants

from ...module_utils.node.inspection import host
from ...module_utils.node.rounds import namespaces
from ..paths import COLLECTION
from ..series import launch
from ..series.children import Children
from ..settings.model import Settings

MIN_FREE_MB = 2000  # for six playbooks with their clusters


def obstacle(cluster: Settings, children: Children) -> str:
    """Return why the parts cannot run side by side, or ""."""
    if cluster["_network"]["workers"]:
        return "the workers are real"
    if not (cluster["sandbox"] and cluster["local"]):
        return "the cluster is not a sandbox on this machine"
    if reason := next((reason for reason, _remedy in namespaces.obstacles()), ""):
        return f"this machine {reason}"
    free = host.memory()[1]
    if free is not None and free < MIN_FREE_MB:
        return f"this machine has only {free} MB of free memory"
    if not _can_read_settings(cluster, children):
        return "a playbook without a network cannot read these settings"
    return ""


def _can_read_settings(cluster: Settings, children: Children) -> bool:
    """Return whether the settings can be read inside the namespaces.

    A vault password, an inventory or a lookup may need the network.
    """
    with tempfile.TemporaryDirectory(dir=constants.DEFAULT_LOCAL_TMP) as folder:
        variables = {"warren_load_results_dir": folder, "settings_playbook": "qualify"}
        job = children.jobs.job("warren.load._settings", variables, Path(folder, "log"))
        with launch.Supervisors[str]() as supervisors:
            supervisors.start("trial", job, isolation=launch.Isolation(_environment(cluster), Path(folder, "sandbox")))
            return supervisors.wait(lambda _key, _line: None)[1] == 0


def isolation(cluster: Settings, series_folder: Path, part: str) -> launch.Isolation:
    """Return the namespaces' environment, and the state folder of the part's own sandbox."""
    return launch.Isolation(_environment(cluster), _folder(cluster, series_folder, part))


def _folder(cluster: Settings, series_folder: Path, part: str) -> Path:
    digest = hashlib.sha256(os.fsencode(series_folder.name)).hexdigest()[:8]
    return Path(cluster["controller_dir"]).with_name(f"{part}-{digest}")


def _environment(cluster: Settings) -> dict[str, str]:
    paths = (cluster["state_dir"], cluster["results_dir"], cluster["binary"], tempfile.gettempdir())
    return namespaces.environment(
        [sys.executable, os.__file__, *sys.path, COLLECTION, constants.DEFAULT_LOCAL_TMP, *paths]
    )
