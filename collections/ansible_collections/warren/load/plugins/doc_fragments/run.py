# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of the options that all phases of a load test share, such as the run id and the work folder."""

    DOCUMENTATION = r"""
options:
  run_id:
    description:
      - The id of the run, such as V(20261123-120102-4f1a). The id is part of the names of the run's services.
    type: str
    required: true
  work_dir:
    description:
      - The run's folder on the host that runs the module.
      - In that folder, the module updates C(status.json), appends to C(journal.jsonl), and writes its samples.
      - If the file C(lease) exists there, the module stops when that file has not been touched for 90 s. The module
        also stops if the file C(lease) names a local process that has exited.
    type: path
    required: true
  deadline:
    description: Timeout of the phase in seconds. On timeout the module returns its partial results.
    type: float
    default: 300.0
  step:
    description:
      - The name of this step. It identifies the step in the journal, and is part of the name of the step's samples
        file. By default the name of the phase.
      - If several tasks use the same module, give each a different step name. Otherwise each task overwrites the
        samples of the previous one.
    type: str
  run_dir:
    description:
      - The folder for the journal and the samples. Defaults to O(work_dir).
      - Phases that run at the same time must each have their own O(work_dir), but they share this folder.
    type: path
  limits:
    description:
      - The limits of the run's objectives, by id. Only role C(load) should set this option.
      - If the phase exceeds one, it asks the role to capture profiles. It may then repeat its calls untimed.
    type: dict
    version_added: 0.3.0
  _masked:
    description:
      - Internal. The values to mask in Warren's errors, as a JSON list.
    type: str
    version_added: 0.11.0
  _job:
    description:
      - Internal. Continues the module in the background.
    type: dict
    version_added: 0.12.0
attributes:
  check_mode:
    description: Supports check mode, in which it changes nothing.
    support: full
  action:
    description: Has an action plugin that shows progress.
    support: full
"""

    RETURN = r"""
audit:
  description: >-
    Always empty, because this module does not measure the generator's own delay. For that measurement, see
    M(warren.load.latency).
  returned: always
  type: dict
  sample: {}
stopped:
  description: A message that says why the phase ended early, or which file the phase could not write.
  returned: always
  type: str
  sample: the deadline of 300 s has passed
problems:
  description: Messages about non-fatal problems.
  returned: always
  type: list
  elements: str
  sample: []
retries:
  description: The number of calls that were retried, for each error message.
  returned: always
  type: dict
  sample: {}
rpcs:
  description: >-
    The calls of each RPC. C(answered) is a histogram, in which key N counts the calls that took about exp(N/25) ms.
    C(failed), its subset C(refused), and C(wrong) count calls by message.
  returned: always
  type: dict
  sample: {ListServices: {answered: {"17": 3}, failed: {}, refused: {}, wrong: {}}}
  version_added: 0.3.0
"""
