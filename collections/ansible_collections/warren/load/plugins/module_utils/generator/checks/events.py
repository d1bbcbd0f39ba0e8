# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tags of journal events, for the code that does not use records/events.py yet."""

from __future__ import annotations

import typing as t

from ...records import journal

if t.TYPE_CHECKING:
    from pathlib import Path

    from ...records.events import Event
    from ...records.unreadable import UnreadableTally

WRITE, ANSWER, LOST, UNDELETED, EXCUSED, HIT, BACK = "write", "answer", "lost", "undeleted", "excused", "hit", "back"
EDITED, KILLED, COMPARED = "edited", "killed", "compared"
REPORTS_IGNORED, WRONG_REPLY = "reports-ignored", "wrong-reply"
intact = journal.intact


def read_intact(path: Path, damaged: UnreadableTally) -> list[Event]:
    return list(journal.read(path, damaged.callback_for(path.name)))
