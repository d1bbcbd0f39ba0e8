# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the module `_round` for the action `_series`, which shows the progress itself."""

from __future__ import annotations

import typing as t

from ..actions.progress import ProgressAction
from ..actions.progress_display import StepProgress

if t.TYPE_CHECKING:
    from collections.abc import Callable


class _SilentProgress(StepProgress):
    def update(self, text: str, status: dict[str, object]) -> None:
        pass

    def close(self, text: str = "") -> None:
        pass


class RoundAction(ProgressAction):
    phase = "round"
    on_status: Callable[[dict[str, object]], None] | None = None
    """Called after each poll."""

    def polled(self, status: dict[str, object]) -> None:
        if self.on_status:
            self.on_status(status)

    def _progress(self) -> StepProgress:
        return _SilentProgress(self.phase)

    def _failure(self, reason: str, *consequences: str) -> dict[str, object]:
        """Return a failure with only the reason: a round has no journal, and leaves nothing for cleanup.yml."""
        return {"failed": True, "msg": reason}
