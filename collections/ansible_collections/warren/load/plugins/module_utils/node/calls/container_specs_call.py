# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say which kinds' command and environment each container on a host has."""

from __future__ import annotations

import json
import typing as t

from ..containers import container_specs

ARGUMENTS: dict[str, dict[str, object]] = {"kinds": {"type": "str", "required": True, "no_log": True}}


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    return {"_matches": container_specs.matching_kinds(json.loads(params["kinds"]))}
