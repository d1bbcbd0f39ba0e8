# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let a capacity search go down on new clusters, because an overload can leave Warren slower and larger.

The search ends its step at the first size that fails. Once the run has removed its cluster, each further size is tried
by a run of its own, which starts, watches and checks its cluster as any run does. Its row is added to the search.
"""

from __future__ import annotations

import time

from ....module_utils.generator.capacity.answer import following_size, out_of_budget, why_hopeless
from ....module_utils.generator.capacity.search import format_load_size
from ....module_utils.generator.checks.reply_checks import merge_summaries
from ....module_utils.judge import causes
from ....module_utils.judge.cause_evidence import objective_id
from ....module_utils.records.measurements.capacity import CapacityResult
from ...display.wording import display_path
from ...phases.capacity import Capacity, outcome_text
from ...results import loader
from ...results.model import Results
from ...results.results_error import ResultsError
from ...results.run_folders import run_folder, runs_in
from ...settings.model import Settings
from ..stage_host import StageError, StageHost, require_success
from ..state import RunState
from .verdict import judge_again

FOLDER = "new-clusters"  # in the run's folder, with a results folder for each size
PHASE = "new-cluster"
RUN_FAILED = "the run on a new cluster failed"


def is_open(search: CapacityResult) -> bool:
    return not search.ended and bool(search.sizes) and following_size(search) is not None


def continue_search(settings: Settings, state: RunState, host: StageHost, search: CapacityResult) -> str:
    """Add the sizes that a search still needs. Return the error that ended it, or ""."""
    began = time.monotonic() - (search.duration or 0.0)
    try:
        while not search.ended and (size := following_size(search)):
            _try_size(settings, state, host, search, size, settings["capacity_budget"] - (time.monotonic() - began))
    except (StageError, ResultsError) as error:
        search.ended = RUN_FAILED
        return str(error)
    finally:
        search.duration = time.monotonic() - began
    return ""


def _try_size(
    settings: Settings, state: RunState, host: StageHost, search: CapacityResult, size: int, seconds_left: float
) -> None:
    """Add the row of ``size`` to the search, or else why the search ends. Raises StageError and ResultsError."""
    if seconds_left < 2 * settings["latency_seconds"]:
        search.ended = out_of_budget(settings["capacity_budget"])
        return
    home = run_folder(settings["results_dir"], state.id) / FOLDER / str(size)
    log, name = home / "playbook.log", f"{format_load_size(size, search.dimension)} on a new cluster"
    host.say(f"{Capacity.name:<10} {name}: starting")
    changes = {"capacity_start": size, "capacity_max": size, "capacity_budget": seconds_left, "results_dir": str(home)}
    require_success(host.call("_run_again", {"settings": changes, "log": str(log)}))
    if not (run_ids := runs_in(home)):
        raise StageError(f"The run with {name} left no results: see {display_path(log)}.")
    results = loader.load(home / run_ids[-1] / "results.json")
    tried = results["measurements"].capacity
    row = next((row for row in tried.sizes if row.size == size), None)
    if row:
        row.new_cluster = True
        search.sizes = [*search.sizes, row]
        if tried.replies:
            search.replies = merge_summaries(search.replies or None, tried.replies)
        search.ended = why_hopeless(search.sizes)
        host.say(f"{Capacity.name:<10} {name}: {outcome_text(row)}")
    else:
        search.ended = f"{name} could not be measured: {tried.ended or 'the workers cannot hold it'}"
    _take_over_trouble(state, results, search, f"with {name}", display_path(home / run_ids[-1]))


def _take_over_trouble(state: RunState, results: Results, search: CapacityResult, size_text: str, folder: str) -> None:
    """End the search if the run of one size is red, apart from the objectives on capacity, which are the search's.

    Its misses become those of the search. Raises StageError if it is red without a miss.
    """
    on_capacity = [row["id"] for row in results["judgement"]["objectives"] if causes.family(row) == "capacity"]
    judgement = judge_again(results, on_capacity, ())
    has_held = any(not row.failures for row in results["measurements"].capacity.sizes)
    lacks_only_calls = judgement["verdict"] == "not judged" and not has_held  # a size can fail before any is timed
    if judgement["green"] or lacks_only_calls:
        return
    misses = [row for row in judgement["objectives"] if row["verdict"] == "fail"]
    if not misses:
        raise StageError(f"The run {size_text} failed: {judgement['reason']}. See {folder}.")
    for row in misses:
        row["objective"], row["id"] = objective_id(row), f"{row['id']}-{PHASE}"
        row["note"] = f"this happened {size_text}, whose report is in {folder}"
    state.further_misses = misses
    search.ended = RUN_FAILED
