#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Provoke a known defect of the worker."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _worker_trial
short_description: (internal) Provoke a known defect of the worker, on its host in the sandbox
author: warren.load contributors (@warren-load)
description: Internal.
extends_documentation_fragment:
  - warren.load.connection
  - warren.load.run
options:
  defect:
    description: The id of the defect.
    type: str
    required: true
  image:
    description: The image that the sandbox builds.
    type: str
    required: true
  pid_file:
    description: The worker's pid file.
    type: str
    required: true
  log_file:
    description: The worker's log.
    type: str
    required: true
  containerd_config:
    description: The settings for a containerd that the worker starts.
    type: str
    required: true
"""

EXAMPLES = "\n# Internal.\n"

from ..module_utils.generator.phases.runner import run_phase
from ..module_utils.generator.phases.worker_trials import bench, trial


def main() -> None:
    run_phase(trial.PHASE, trial.run, bench.Options, changing=("service_ids",))


if __name__ == "__main__":
    main()
