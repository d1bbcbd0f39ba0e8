# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `delete`: delete the temporary services while the others run."""

from __future__ import annotations

from ...module_utils.api.timers import RECONCILER_TICK
from ...module_utils.records.measurements.services import DeleteResult
from ...module_utils.text.units import pluralize
from ..measure.calls import side_effects
from ..settings.model import Settings
from . import timing
from .base import Arguments, Lines, Phase, Span
from .planned_load import PlannedLoad, StepError
from .step import Step, StepOptions

WATCH_SECONDS = RECONCILER_TICK + 2.0  # Warren may act on a delete only in its reconciler's next pass


class Delete(Phase[DeleteResult]):
    name = "delete"
    title = "Delete the temporary services"
    result = DeleteResult
    module = "_delete"
    beside = "never"
    resume = "never"
    needs_services = changes_load = exclusive = True
    yields = (side_effects.KEY,)
    begins = (name, "started")

    def arguments(self, options: StepOptions) -> Arguments:
        return {"seconds": WATCH_SECONDS / timing.speed_up(options)}

    def deadline(self, options: StepOptions) -> float:
        return WATCH_SECONDS + options["cleanup_deadline"] + options["services"]

    def apply(self, load: PlannedLoad, step: Step, settings: Settings) -> None:
        load.require_running(self.name)
        lasting_groups = [group for group in load.groups if not group.temporary]
        if not 0 < len(lasting_groups) < len(load.groups):
            raise StepError(
                f"`{self.name}` needs services to delete and others to watch: give some kinds in the services file "
                "`temporary: true`."
            )
        load.groups = lasting_groups

    def estimate(self, options: StepOptions) -> Span:
        seconds = WATCH_SECONDS / timing.speed_up(options)
        return seconds, seconds

    def describe(self, options: StepOptions) -> Lines:
        count = sum(kind["services"] for kind in options["kinds_shown"] if kind.get("temporary"))
        yield "Deletes", f"{pluralize(count, 'temporary service')} while the others run"

    def steady_since(self, measurements: DeleteResult) -> float | None:
        started, duration = measurements.started, measurements.duration
        return None if started is None or duration is None else started + duration
