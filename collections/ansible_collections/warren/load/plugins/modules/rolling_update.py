#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Update a run's services to another image, and measure their availability."""

from __future__ import annotations

DOCUMENTATION = r"""
module: rolling_update
short_description: Update the image of a run's services and measure their availability
version_added: 0.2.0
author: warren.load contributors (@warren-load)
description:
  - Waits until all replicas of the run's services are running, then updates each service with C(UpdateServiceImage).
    Polls until every replica has been replaced by an available replica that has the new image.
  - Fails if Warren does not support C(UpdateServiceImage).
  - A replica counts as available while the leader lists both its desired state and its actual state as running.
  - Writes one row for each poll to C(STEP-samples.csv.gz).
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
  - warren.load.run
  - warren.load._rollout
options:
  image:
    description: The new image. By default each service is redeployed with the image that it has.
    type: str
    default: ""
  retag:
    description: >-
      Whether to give each service's image a new, fictitious tag, if O(image) is not set. Use this only with hollow
      workers, because real workers cannot pull such an image.
    type: bool
    default: false
  _own_registry:
    description: Private to the collection. The registry of the image archive runs, so its images get a new tag.
    type: bool
    default: false
    version_added: 0.6.0
"""

EXAMPLES = r"""
- name: Update every service
  warren.load.rolling_update:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
    image: registry.k8s.io/pause:3.10
"""

RETURN = r"""
extends_documentation_fragment:
  - warren.load.run
measurements:
  description:
    - The same measurements as M(warren.load.scale) returns. C(updated) counts the replacement replicas that are
      available.
    - C(images) lists the new images. C(same_image) is true if any service already used the new image before the update.
    - C(old_image) counts the services that the update left with some replicas of the previous image.
  returned: always
  type: dict
  sample:
    services: 50
    desired: 150
    updated: 150
    unconverged: 0
    time: {value: 9.1, unit: s, low: 9.0, high: 9.1, n: null}
    fewest_available: {value: 0, unit: containers, low: 0, high: 0, n: null}
    downtime: {value: 8.9, unit: s, low: 8.9, high: 9.1, n: null}
    resolution: {value: 0.12, unit: s, low: null, high: null, n: 1}
"""

from ..module_utils.generator.phases.rollouts import rolling_update
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase("rolling_update", rolling_update.run, rolling_update.Options, changing=("services",))


if __name__ == "__main__":
    main()
