# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Re-exports the names that other packages need to store and load results. PRIVATE to the collection."""

from __future__ import annotations

from .errors import ResultsError, whole
from .loader import SCHEMA, load, moment
from .masking import SAMPLES, cleared, encode, plain
from .run_folders import find_run, part_with_earlier, point_latest, prepare, run_folder, run_id, runs_in, write
from .size_limit import LIMIT, bounded

__all__ = [
    "LIMIT",
    "SAMPLES",
    "SCHEMA",
    "ResultsError",
    "bounded",
    "cleared",
    "encode",
    "find_run",
    "load",
    "moment",
    "part_with_earlier",
    "plain",
    "point_latest",
    "prepare",
    "run_folder",
    "run_id",
    "runs_in",
    "whole",
    "write",
]
