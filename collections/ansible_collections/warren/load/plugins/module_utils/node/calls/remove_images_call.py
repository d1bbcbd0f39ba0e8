# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove images from a host, with their containers and snapshots."""

from __future__ import annotations

import typing as t

from ..containers import containerd

ARGUMENTS: dict[str, dict[str, object]] = {
    "images": {"type": "list", "elements": "str", "required": True},
    "sockets": {"type": "list", "elements": "str", "default": []},
}
SUPPORTS_CHECK_MODE = False


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    images: list[str] = []
    states: dict[str, str] = {}
    try:
        for address in params["sockets"] or [containerd.socket_path()]:
            states.update(containerd.remove_containers_of(address, params["images"]))
            images += containerd.remove_images(address, params["images"])
    except containerd.ContainerdError as error:
        return {"failed": True, "msg": str(error)}
    return {"changed": bool(images or states), "_images": images, "_containers": states}
