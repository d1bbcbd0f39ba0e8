# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run one round of a side-by-side comparison, in the background."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ...node.rounds import work_folder
from ...node.state import state_folder
from ...text import untrusted
from ..engine import job
from . import round_process

ARGUMENTS: dict[str, dict[str, object]] = {
    "spec": {"type": "dict", "required": True},
    "kinds": {"type": "str", "default": "", "no_log": True},
    "work_dir": {"type": "path", "required": True},
    "lock_file": {"type": "path", "required": True},
    "deadline": {"type": "float", "required": True},
    "_job": {"type": "dict", "required": True},
}


def run(params: t.Any, check_mode: bool) -> t.Mapping[str, object]:
    spec, work_dir = params["spec"] | {"kinds": params["kinds"]}, Path(params["work_dir"])
    try:
        job.detach(work_dir, params["_job"])
        return {"sides": round_process.run(spec, work_dir, params["lock_file"], params["deadline"])}
    except (round_process.RoundError, state_folder.StateFolderError, OSError) as error:
        return {"failed": True, "msg": untrusted.sanitise_line(work_folder.error_text(error))}
