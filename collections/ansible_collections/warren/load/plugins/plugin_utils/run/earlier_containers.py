# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Complete the cleanup's history of the containers from the file that it writes after a long run."""

import contextlib
import gzip
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

from ansible.errors import AnsibleError

from ...module_utils.records.run_containers import EARLIER_FILE, EarlierContainers
from ...module_utils.records.shapes import load
from ...module_utils.records.step import Returned
from ...module_utils.records.unreadable import Unreadable
from ...module_utils.text import untrusted
from ..results.stored_files import READ_ERRORS
from .run import Run
from .stage_host import StageHost
from .state import Lifetime, Result

UNREADABLE = (*READ_ERRORS, ValueError)


def _copy(run: Run) -> Path:
    return run.state.folder / Lifetime.LOAD / EARLIER_FILE


def fetch(run: Run, host: StageHost, cleanup: Result) -> None:
    """Copy the file, if the cleanup's result names one. completed() reports a failure."""
    if cleanup.get("_earlier"):
        ids_by_node = defaultdict[str, list[str]](list)
        with contextlib.suppress(AnsibleError, *UNREADABLE):
            host.files().get(f"{run.work_dir}/{EARLIER_FILE}", _copy(run))
            for part in _parts(run):
                for container, (node, _ran, _ended) in part.reported.containers.items():
                    ids_by_node[node].append(container)
        for node, ids in ids_by_node.items():
            run.state.earlier_containers[node or "-"] = ids


def _parts(run: Run) -> Iterator[EarlierContainers]:
    with gzip.open(_copy(run)) as file:
        while line := file.readline(untrusted.MAX_REPLY_BYTES):
            yield load(EarlierContainers, untrusted.clean(untrusted.load_json(line)))


def completed(run: Run, cleanup: Returned) -> Returned:
    """Add the file to the result, and return that. Without the file, no count of containers can pass."""
    if cleanup._earlier:
        containers, reported = cleanup.containers, cleanup._reported
        try:
            for part in _parts(run):
                part.add_to(containers, reported)
        except UNREADABLE as error:
            containers.unreadable = [
                *containers.unreadable,
                Unreadable(source=EARLIER_FILE, count=1, example=str(error)),
            ]
    return cleanup


def ids_on(run: Run, name: str) -> list[str]:
    """Return the containers in the file, except those that are known to be on another host than ``name``."""
    by_node, hosts = run.state.earlier_containers, run.nodes.hosts
    return [container for node in by_node if hosts.get(node, name) == name for container in by_node[node]]
