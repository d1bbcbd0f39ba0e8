# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which modules a playbook executed, read from Ansible's log at verbosity 3."""

from __future__ import annotations

import re
from pathlib import Path

# The connection's next line names the host, by its address if it uses SSH. With several forks it may be another's.
EXECUTION = re.compile(r"\| Using module file [^\n]*/(\w+)\.py$.*?\| <([^>\n]+)>", re.MULTILINE | re.DOTALL)


def environment(log):
    return {"ANSIBLE_LOG_PATH": str(log), "ANSIBLE_LOG_VERBOSITY": "3"}


def read(log: Path) -> list[tuple[str, str]]:
    """(host, module) for each execution."""
    text = log.read_text(encoding="utf-8")
    starts = [found.start() for found in re.finditer(r"\| Using module file ", text)]
    return [(found[2], found[1]) for start in starts if (found := EXECUTION.match(text, start))]
