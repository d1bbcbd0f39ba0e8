# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every command of the README and the manual means the same when it is pasted into bash or into zsh."""

from __future__ import annotations

import re
import shutil
import subprocess

import pytest

from ansible_collections.warren.load.tests.support.documented import COLLECTION, DOCS, README, code_lines

PAGES = [README, COLLECTION / "README.md", *sorted(DOCS.glob("*.md")), *sorted(COLLECTION.glob("roles/*/README.md"))]
QUOTED = re.compile(r"""\\.|'[^']*'|"(?:[^"\\]|\\.)*\"""")
# What an interactive zsh with default options reads otherwise than bash does.
TRAPS = {
    "it has no comments": r"(?:^|\s)#",
    "it refuses a pattern that matches no file": r"[*?]|\S\[",
    "it expands =word to a path": r"\s=\w",
    "it has no such variable": r"PIPESTATUS|BASH_",
    "a placeholder in angle brackets redirects": r"<[\w -]+>",
}


def traps(line):
    bare = QUOTED.sub(lambda quoted: "Q" + "".join(re.findall(r"\$\{?\w+", quoted[0])), line)
    return [reason for reason, pattern in TRAPS.items() if re.search(pattern, bare)]


def inline_commands(page):
    return re.findall(r"`((?:sudo|make|pip|ansible-\w+|export) [^`]+)`", page.read_text(encoding="utf-8"))


@pytest.mark.parametrize(
    "line", ["make test  # quick", "pip install boto3[crt]", 'return "${PIPESTATUS[0]}"', "ls a?b"]
)
def test_the_traps_are_found(line):
    assert traps(line)


def test_no_command_has_a_trap():
    lines = [(page.name, line) for page in PAGES for line in (*code_lines(page), *inline_commands(page))]
    assert len(lines) > 100
    assert [(name, line, traps(line)) for name, line in lines if traps(line)] == []


@pytest.mark.parametrize("shell", ["bash", "zsh"])
def test_the_commands_parse(shell):
    if not shutil.which(shell):
        pytest.skip(f"needs {shell}")
    script = "\n".join(line for page in PAGES for line in code_lines(page))
    parsed = subprocess.run([shell, "-n"], input=script, capture_output=True, text=True, check=False)
    assert (parsed.returncode, parsed.stderr) == (0, "")
