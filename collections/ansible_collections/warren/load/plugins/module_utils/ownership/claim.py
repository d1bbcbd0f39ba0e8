# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A run's claim of a cluster, and until when it binds others. Ansible's own process reads it too: no gRPC here."""

from __future__ import annotations

import dataclasses
import time

RENEWAL = 20.0  # seconds between two renewals of a claim while a phase runs
SILENCE = 90.0  # seconds without a renewal after which a run is dead; there may be none between two phases


@dataclasses.dataclass(frozen=True)
class Claim:
    """A run's claim. ``since``: Unix time in s by the leader's clock; ``seconds``: how long the run can take at most.

    ``renewed``: the leader's clock when the run last showed that it lives. Clocks are set, so only its changes count.

    ``machine``, ``pid`` and ``start`` name the ansible-playbook that made it, for whoever is on the same machine.
    """

    service_id: str
    run_id: str
    owner: str
    machine: str
    pid: int
    start: str
    since: float
    seconds: float
    renewed: float

    def refusal(self, now: float) -> str:
        """The sentence for anybody else who wants the cluster at ``now``, by the leader's clock."""
        since = time.strftime("%H:%M:%S", time.localtime(self.since))
        end = self.since + self.seconds
        until = "" if now > end else time.strftime(", until %H:%M:%S at the latest", time.localtime(end))
        return (
            f"The cluster is in use by {self.owner} (run {self.run_id}, since {since}{until}): "
            "wait for that run to end; if it is dead, run the playbook cleanup with -e confirm=yes"
        )

    def expired(self, now: float, machine: str) -> bool:
        """Whether the run should have ended by ``now``, by the leader's clock, for somebody on that ``machine``.

        Never on the owner's own machine, where its process tells: it may have been suspended. The clock here, which is
        the controller's, has to agree. Both may have been set, so a claim that is renewed still binds.
        """
        return machine != self.machine and min(now, time.time()) > self.since + self.seconds
