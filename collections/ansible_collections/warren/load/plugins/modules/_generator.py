# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run one of the generator's internal modules: a phase, a query of the cluster, or a plain function."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _generator
short_description: (internal) Run an internal module on a load generator
author: warren.load contributors (@warren-load)
description: Internal.
options:
  call:
    description: The internal module's name.
    type: str
    required: true
  arguments:
    description: Its options.
    type: dict
    required: true
"""

EXAMPLES = "\n# Internal.\n"

from collections.abc import Callable
from functools import partial
from types import ModuleType

from ..module_utils.dispatch import Dispatcher
from ..module_utils.generator.engine.arrivals import KINDS
from ..module_utils.generator.phases import (
    admission_queries,
    bare_nodes,
    delete,
    edits,
    joined_nodes,
    resume_call,
    unstartable,
)
from ..module_utils.generator.phases.arguments import FLAG, NO_LOG, PATH
from ..module_utils.generator.phases.faults import replacements, victims
from ..module_utils.generator.phases.features import trials as features
from ..module_utils.generator.phases.features.bench import Options as FeatureOptions
from ..module_utils.generator.phases.provoke import trials
from ..module_utils.generator.phases.runner import run_phase, run_query
from ..module_utils.generator.phases.worker_trials import bench, trial
from ..module_utils.generator.removal import added_nodes
from ..module_utils.generator.side_by_side import round_call
from ..module_utils.generator.timing import sharing

ROLE = {"choices": ["manager", "worker"]}


def _run_function(call: ModuleType, dispatcher: Dispatcher) -> None:
    params = dispatcher.validated(dispatcher.params["arguments"], call.ARGUMENTS)
    dispatcher.finish(call.run(params, dispatcher.check_mode))


CALLS: dict[str, Callable[..., None]] = {
    "_admit": partial(run_query, admission_queries.admit, admission_queries.AdmitOptions, printed=NO_LOG, pem=NO_LOG),
    "_bare_nodes": partial(run_phase, bare_nodes.PHASE, bare_nodes.run, bare_nodes.Options, changing=("sent",)),
    "_delete": partial(run_phase, "delete", delete.run, delete.Options, changing=("deleted",)),
    "_edits": partial(run_query, edits.run, edits.Options, run_dir=PATH),
    "_features": partial(run_phase, features.PHASE, features.run, FeatureOptions, changing=("cases",)),
    "_join_token": partial(run_query, admission_queries.new_token, admission_queries.TokenOptions, role=ROLE),
    "_joined": partial(run_query, joined_nodes.run, joined_nodes.Options, role=ROLE),
    "_provoke": partial(run_phase, trials.PHASE, trials.run, trials.Options, changing=("started",)),
    "_remove_nodes": partial(run_query, added_nodes.run, added_nodes.Options),
    "_replacements": partial(run_phase, victims.PHASE, replacements.run, replacements.Options),
    "_resume": partial(_run_function, resume_call),
    "_round": partial(_run_function, round_call),
    "_share": partial(
        run_phase,
        "share",
        sharing.run,
        sharing.Options,
        renews_claim=False,
        arrivals={"choices": list(KINDS)},
        watch_containers=FLAG,
    ),
    "_unstartable": partial(
        run_phase, unstartable.PHASE, unstartable.run, unstartable.Options, changing=("service_ids",)
    ),
    "_victims": partial(run_query, victims.run, victims.Options, run_dir=PATH),
    "_worker_trial": partial(run_phase, trial.PHASE, trial.run, bench.Options, changing=("service_ids",)),
}


def main() -> None:
    module = Dispatcher()
    CALLS[module.call](dispatcher=module)


if __name__ == "__main__":
    main()
