# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decide whether the test bed broke: a disk filled up, or one of our own processes died. PRIVATE to the collection."""

from __future__ import annotations

import errno
import os
from collections.abc import Iterable, Mapping, Sequence

from ansible_collections.warren.load.plugins.module_utils.faults.fault_kinds import FATAL

from .measurement import rows_at, text_at, tree_at, value_at
from .model import Measurements

FULL_MB = 2.0  # a disk with less free space is full


def reported_failure(records: Iterable[Mapping[str, object]]) -> Measurements:
    """Return the failure of the test bed that a phase saw itself, or {}. ``records`` are the modules' results."""
    return next(filter(None, (tree_at(record, "audit.test_bed") for record in records)), {})


def find_failure(measurements: Measurements, problems: Sequence[str]) -> Measurements:
    """Return ``{kind, failure, remedy}`` if the test bed broke, or else {}. ``problems`` are those of the phases."""
    resources = tree_at(measurements, "resources")
    disks = [(row, "disk.free") for kind in ("managers", "workers") for row in rows_at(resources, kind)]
    disks += [(row, "free") for row in rows_at(resources, "sampler")]
    full = [text_at(row, "host") for row, path in disks if (free := value_at(row, path)) is not None and free < FULL_MB]
    full += ["the generator"] * any(os.strerror(errno.ENOSPC).lower() in text.lower() for text in problems)
    # If Warren filled the disk itself, what follows is its own fault.
    if full and not any(one["what"] in ("folder_growth", "log") for one in rows_at(measurements, "cost.waste")):
        remedy = "Free disk space there, or set warren_load_state_dir to a folder on a larger disk."
        return {"kind": "disk", "failure": f"the disk of {full[0]} was full", "remedy": remedy}
    killed = {one["target"] for one in rows_at(measurements, "faults.faults") if one["kind"] in FATAL}
    for row in rows_at(resources, "others"):
        if (row["ended"] or row["restarts"]) and row["name"] not in killed:
            log = text_at(row, "log.place") or "its log"
            failure = f"{row['name']}, a process of the load test and not of Warren, exited during the run"
            return {"kind": "process", "failure": failure, "remedy": f"See {log}, and run again."}
    return {}
