# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow the generator's journal between steps. Each line is fetched and parsed once."""

from __future__ import annotations

import itertools
import mmap
import tempfile
import typing as t
from collections.abc import Iterable, Iterator
from pathlib import Path

from ....module_utils.records import events as ev
from ....module_utils.records import journal
from ...measure.calls import condensing
from ...results import stored_files
from ..run import Run
from ..stage_host import StageHost

# The count of surplus containers does not depend on these.
_IRRELEVANT = (
    *(ev.Begins, ev.Ended, ev.WriteSent, ev.WriteAnswered, ev.ProbeSent, ev.Probed, ev.Deleted),
    *(ev.StatesChanged, ev.WorkersSilent, ev.WorkersReady, ev.WrongReply, ev.Compared),
)


class JournalSoFar(t.NamedTuple):
    nodes: dict[str, str]  # the last status of each
    events: list[ev.Event]  # see condensing.for_invariants()


def catch_up(run: Run, host: StageHost) -> JournalSoFar:
    """Add what the journal has gained since the last call. Raises AnsibleError, OSError or PastLimitError."""
    known = run.state.followed_journal
    nodes = dict(known["nodes"])

    def relevant(events: Iterable[ev.Event]) -> Iterator[ev.Event]:
        for event in events:
            if isinstance(event, ev.NodesChanged):
                nodes.update(event.to)
            elif not isinstance(event, _IRRELEVANT):
                yield event

    with tempfile.TemporaryDirectory() as folder:
        part = Path(folder, "journal.jsonl")
        host.files().get(f"{run.work_dir}/journal.jsonl", part, known["size"])
        size = known["size"] + _keep_whole_lines(part)
        gained = relevant(stored_files.events(part, lambda _sentence: None))  # the results report what is left out
        events = condensing.for_invariants(itertools.chain(journal.intact(known["events"]), gained))
    run.state.followed_journal = {"size": size, "nodes": nodes, "events": list(events)}
    return JournalSoFar(nodes, events)


def _keep_whole_lines(path: Path) -> int:
    """Cut off a last line that is still being written, and return the size of the rest."""
    if not path.stat().st_size:
        return 0
    with path.open("r+b") as file:
        with mmap.mmap(file.fileno(), 0) as content:
            size = content.rfind(b"\n") + 1
        return file.truncate(size)
