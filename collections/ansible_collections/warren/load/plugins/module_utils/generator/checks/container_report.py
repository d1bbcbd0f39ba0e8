# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the controller about the run's containers. What a module's result cannot hold goes into a file."""

from __future__ import annotations

import gzip
import itertools
import json
import typing as t

from ...records.container_ids import service_row
from ...records.run_containers import EARLIER_FILE, EarlierContainers, RunContainers
from . import reported

if t.TYPE_CHECKING:
    from collections.abc import Collection, Iterator

    from ...records.run_containers import ServiceRow
    from ..engine.reporter import Reporter
    from .whole_history import WholeHistory

MAX_IN_RESULT = 20_000  # containers of the services that went long ago; each takes about 400 bytes


def rows(history: WholeHistory) -> list[ServiceRow]:
    """Return a row for each service that had containers, except those that add_earlier() adds."""
    return [service_row(log) for log in history.run.logs.by_id.values() if log.ids]


def add_earlier(history: WholeHistory, nodes: Collection[str] | None, reporter: Reporter) -> Iterator[None]:
    """Add the uneventful services that went long ago to the result, in slices. ``nodes`` is as for RunHistory."""
    parts, count = _parts(history, nodes), 0
    for part in parts:
        count += len(part.containers.records.came)
        if count > MAX_IN_RESULT:
            yield from _write(itertools.chain([part], parts), reporter)
            return
        part.add_to(reporter.returned.containers, reporter.returned._reported)


def _parts(history: WholeHistory, nodes: Collection[str] | None) -> Iterator[EarlierContainers]:
    for services, times in history.blocks():
        containers = [container for service in services for container in service.containers]
        yield EarlierContainers(
            containers=RunContainers(
                services=[service_row(service) for service in services if service.ids],
                records=times,
                excused=history.run.among(nodes).excused_periods(containers),
            ),
            reported=reported.running_until(history.run, containers, times.ran, hollow=False),
        )


def _write(parts: Iterator[EarlierContainers], reporter: Reporter) -> Iterator[None]:
    path = reporter.run_dir / EARLIER_FILE
    reporter.returned._earlier = True
    try:
        with gzip.open(path, "wt", compresslevel=6, encoding="utf-8") as file:
            for part in parts:
                file.write(json.dumps(part) + "\n")
                yield
    except OSError as error:
        reporter.record_write_error(f"{path} could not be written ({error.strerror})")
