# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Print styled lines through Ansible's display."""

from __future__ import annotations

import shutil

from ansible.utils.color import ANSIBLE_COLOR, stringc
from ansible.utils.display import Display

from ..display.columns import WIDTH, Line
from .banner import STYLES, render

# The terminal's width is read on import, in Ansible's main process, because a forked worker has no terminal.
COLUMNS = max(40, min(WIDTH, shutil.get_terminal_size().columns - 1))


def verbose() -> bool:
    """Return whether the playbook runs with -v."""
    return bool(Display().verbosity)


def warn(text: str) -> None:
    """Print a warning."""
    Display().warning(text)


def show(lines: list[Line]) -> None:
    """Print lines. They are colored only if Ansible's own output is, and never in Ansible's log file."""
    display = Display()
    if ANSIBLE_COLOR:
        display.display(render(lines, paint), screen_only=True)
        display.display(render(lines), log_only=True)
    else:
        display.display(render(lines))


def paint(text: str, style: str) -> str:
    """Return text in the color of a style."""
    color = STYLES.get(style, "")
    return str(stringc(text, color)) if color else text
