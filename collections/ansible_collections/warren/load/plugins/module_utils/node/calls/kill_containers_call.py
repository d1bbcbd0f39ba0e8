# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kill containers on a host, and check that they ended."""

from __future__ import annotations

import typing as t

from ..containers import container_kills, containerd

ARGUMENTS: dict[str, dict[str, object]] = {
    "ids": {"type": "list", "elements": "str", "required": True},
    "gracefully": {"type": "bool", "default": False},  # asks them to exit with code 0
    "stats_file": {"type": "path"},  # of the hollow workers, if the containers are theirs
    "sockets": {"type": "list", "elements": "str", "default": []},
}
SUPPORTS_CHECK_MODE = False


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    ids, gracefully, killed = params["ids"], params["gracefully"], {}
    try:
        if params["stats_file"]:
            killed = container_kills.end_hollow(params["stats_file"], ids, gracefully=gracefully)
        else:
            for address in params["sockets"] or [containerd.socket_path()]:
                killed.update(container_kills.end_real(address, ids, gracefully=gracefully))
    except (containerd.ContainerdError, OSError) as error:
        return {"failed": True, "msg": str(error)}
    return {"changed": bool(killed), "_killed": killed}
