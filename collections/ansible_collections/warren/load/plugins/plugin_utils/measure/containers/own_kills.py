# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the run's removal of leftover containers out of the evidence about Warren."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence

from ....module_utils.records.sampling import Removal, SamplerResult, Watch


def without_own_kills(samplers: Sequence[SamplerResult], removals: Sequence[Removal]) -> Iterator[SamplerResult]:
    """Yield the samplers' results, with each container that the run had to kill recorded as still running.

    A sampler keeps recording during the removal, because that first waits for Warren to stop the containers.
    """
    running_at = {name: at for result in removals for name, at in result._running_at.items()}
    for result in samplers:
        if not result.containerd:
            yield result
            continue
        lives = []
        for name, start, end, code, out_of_memory in result.containerd.lives:
            killed = end is not None and end >= (running_at.get(name) or math.inf)
            lives.append((name, start, None if killed else end, None if killed else code, out_of_memory))
        yield result | SamplerResult(containerd=result.containerd | Watch(lives=lives))
