# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the files of a new project."""

from __future__ import annotations

import os
import re
import textwrap
from pathlib import Path

from ansible import constants as C  # noqa: N812, Ansible's own name for it
from ansible.utils.display import Display

from ..actions.framing import FramedAction, Result
from ..ansible_glue import shell
from ..paths import COLLECTION, caller_folder
from ..results import sudo_owner

STARTER = Path(COLLECTION) / "starter"


def init(action: FramedAction, task_vars: Result) -> Result:
    """Create the files that are missing in the current directory, and list them."""
    result = write_project(Path(caller_folder()), check=action._task.check_mode)
    if "summary" in result:
        Display().display(result["summary"])
    return result


def write_project(project: Path, *, check: bool = False) -> dict[str, object]:
    """Copy the missing starter files into the ``project`` folder, and return the task's result."""
    names = sorted(path.relative_to(STARTER) for path in STARTER.rglob("*") if path.is_file())
    user_folders = _user_inventory_folders(project, names)
    names = [name for name in names if user_folders.isdisjoint(name.parents)]
    missing = [name for name in names if not os.path.lexists(project / name)]
    existing = sorted({*names, *user_folders} - {*missing})
    for name in missing:
        folder = next(parent for parent in (project / name).parents if os.path.lexists(parent))
        if not (folder.is_dir() and os.access(folder, os.W_OK | os.X_OK)):
            message = f"{folder} is not a writable folder, so nothing was written: fix that, or run init elsewhere."
            return {"failed": True, "msg": message}
    for name in [] if check else missing:
        content = (STARTER / name).read_text(encoding="utf-8")
        try:
            _create(project / name, _render_ansible_cfg(content, project) if name.name == "ansible.cfg" else content)
        except OSError as error:
            message = (
                f"Cannot write {project / name} ({error.strerror}): fix that, and run init again to write the "
                "remaining files."
            )
            return {"failed": True, "msg": message}
    lines = _format_file_list(f"{'Would write' if check else 'Wrote'} in {project}:", missing)
    lines += _format_file_list("Kept, because they exist:", existing)
    if Path("ansible.cfg") in existing:
        lines.append(f"The recommended settings are in {STARTER / 'ansible.cfg'}.")
    lines.append(f"The manual, which summaries cite as docs/, is in {Path(COLLECTION) / 'docs'}.")
    if not check:
        lines.append(f"Next: {shell.PlaybookCommand(['load-small.yml']).text()}")
    return {
        "changed": bool(missing),
        "written": [str(name) for name in missing],
        "kept": [str(name) for name in existing],
        "summary": "\n".join(lines),
    }


def _user_inventory_folders(project: Path, names: list[Path]) -> set[Path]:
    """Return the inventory folders that already contain files written by the user.

    No starter files are added to these folders, because Ansible would merge them with the user's inventory.
    """
    return {
        folder
        for folder in {name.parent for name in names if name.parent.parent == Path("inventories")}
        if any(path.is_file() and folder / path.name not in names for path in (project / folder).glob("[!.]*"))
    }


def _create(path: Path, content: str) -> None:
    sudo_owner.make_folder(path.parent)
    file = path.open("x", encoding="utf-8")
    try:
        with file:
            file.write(content)
    except OSError:
        path.unlink()  # delete the partly written file, because init never overwrites an existing file
        raise
    sudo_owner.hand_over(path)


def _render_ansible_cfg(content: str, project: Path) -> str:
    """Return the ansible.cfg text, with collections_path set to the configured paths plus this collection's path."""
    paths = []
    for path in (project / "collections", *map(Path, C.COLLECTIONS_PATHS), Path(COLLECTION).parents[2]):
        if path.is_relative_to(project / "collections"):
            paths.append(str(path.relative_to(project)))
        elif path.is_relative_to(Path.home()):
            paths.append(str("~" / path.relative_to(Path.home())))
        else:
            paths.append(str(path))
    if paths[-1].startswith("~"):
        paths.append(str(Path(COLLECTION).parents[2]))  # under sudo, ~ is root's home
    line = f"collections_path = {os.pathsep.join(dict.fromkeys(paths))}"
    return re.sub(r"(?m)^collections_path = .*$", lambda _match: line, content)


def _format_file_list(heading: str, names: list[Path]) -> list[str]:
    """Format file names as lines under a heading, with one entry per folder. Return [] if there are no names."""
    folders: dict[Path, list[str]] = {}
    for name in names:
        folder = Path(*name.parts[:-1][:2])
        folders.setdefault(folder, []).append(str(name.relative_to(folder)))
    entries = [f"{folder}/: {', '.join(files)}".removeprefix("./: ") for folder, files in folders.items()]
    wrapper = textwrap.TextWrapper(100, initial_indent="  ", subsequent_indent="    ", break_on_hyphens=False)
    return [heading, *map(wrapper.fill, entries)] if names else []
