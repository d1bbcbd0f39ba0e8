# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of Ansible that we use although they are not its public API. PRIVATE to the collection."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Iterator

from ansible.errors import AnsibleError
from ansible.playbook.play import Play


def modules_in(path: str, task: t.Any, loader: t.Any) -> list[str]:
    """The modules that a task file calls. ValueError with the file, the line and the reason if Ansible rejects it."""
    play = {"hosts": "localhost", "tasks": [{"ansible.builtin.import_tasks": path}]}
    try:
        tasks = list(_tasks(Play.load(play, variable_manager=task.get_variable_manager(), loader=loader).tasks))
        for one in tasks:
            if not (one.resolved_action or "{{" in one.action):
                raise AnsibleError(f"there is no module {one.action}", obj=one.get_ds())
    except AnsibleError as error:
        origin = error.obj if hasattr(error.obj, "line_num") else _origin(error.obj)
        place = f"{origin.path}, line {origin.line_num}" if origin and origin.path and origin.line_num else path
        raise ValueError(f"{place}: {' '.join(error.message.split()).rstrip('.')}.") from error
    return [one.resolved_action or one.action for one in tasks]


def _origin(value: t.Any) -> t.Any:
    from ansible._internal._datatag._tags import Origin

    return Origin.get_tag(value)


def _tasks(entries: Iterable[t.Any]) -> Iterator[t.Any]:
    for entry in entries:
        yield from _tasks((*entry.block, *entry.rescue, *entry.always)) if hasattr(entry, "block") else [entry]
