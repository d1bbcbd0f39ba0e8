# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies a network fault inside its target's network namespace, if the target is a sandbox's manager that has one."""

from __future__ import annotations

import contextlib
import os
import shlex
from collections.abc import Iterator

from ..netns import iproute
from ..processes import identity, isolation
from ..system import namespaces
from .kind import FaultError, FaultKind, FaultRequest, InjectionPlan, MissedFault, Remnant


class InOwnNetwork(FaultKind):
    """Wraps a network fault. A fault in a namespace ends with that namespace."""

    def __init__(self, kind: FaultKind) -> None:
        self._kind = kind

    def refusal(self, ask: FaultRequest) -> str | None:
        try:
            with _entered(_node_dir(ask)):
                return self._kind.refusal(ask)
        except FaultError as error:
            return str(error)

    def prepare(self, ask: FaultRequest) -> InjectionPlan:
        with _entered(node_dir := _node_dir(ask)):
            plan = self._kind.prepare(ask)
        return {**plan, "network": node_dir} if node_dir else plan

    def apply(self, plan: InjectionPlan) -> None:
        with _entered(plan.get("network")):
            self._kind.apply(plan)

    def lapse(self, plan: InjectionPlan) -> MissedFault | None:
        with _entered(plan.get("network")):
            return self._kind.lapse(plan)

    def miss(self, plan: InjectionPlan) -> MissedFault | None:
        with _entered(plan.get("network")):
            return self._kind.miss(plan)

    def revert(self, plan: InjectionPlan) -> str:
        with _entered(plan.get("network")):
            return self._kind.revert(plan)

    def remnants(self, plan: InjectionPlan) -> list[Remnant]:
        if "network" not in plan:
            return self._kind.remnants(plan)
        holder = isolation.network_holder(plan["network"])
        if holder is None:
            return []
        with namespaces.network_of(holder):
            remnants = self._kind.remnants(plan)
        return [Remnant(problem, f"{shlex.join(iproute.nsenter(holder))} {repair}") for problem, repair in remnants]

    def was_closed_in_error(self, plan: InjectionPlan) -> bool:
        return "network" not in plan and self._kind.was_closed_in_error(plan)


def _node_dir(ask: FaultRequest) -> str:
    """Return the target's folder if it has a namespace, or else ""."""
    record = identity.read_record(ask.pid_file) if ask.pid_file and not ask.node else None
    return os.path.dirname(ask.pid_file) if record and record.labels.get(isolation.GATEWAY_LABEL) else ""


@contextlib.contextmanager
def _entered(node_dir: str | None) -> Iterator[None]:
    if not node_dir:
        yield
        return
    holder = isolation.network_holder(node_dir)
    if holder is None:
        raise FaultError(
            f"The network namespace of {os.path.basename(node_dir)} is gone: delete the sandbox with its services "
            "(playbook cluster-down)."
        )
    with namespaces.network_of(holder):
        yield
