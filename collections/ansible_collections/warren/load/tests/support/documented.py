"""The shell commands of the README and the guides, so that tests run what a reader would type.

for argv in commands(README, "ansible-galaxy"):
    argv = adapted(argv, {"/usr/local/bin/warren": binary}, workers=1)

As in a link, `DOCS / "clouds.md#aws"` selects one `##` section of a page.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

COLLECTION = Path(__file__).resolve().parents[2]
REPOSITORY = COLLECTION.parents[3]
README = REPOSITORY / "README.md"
DOCS = COLLECTION / "docs"

_SHELLS = ("", "sh", "bash", "shell")


def commands(page: Path, *containing: str) -> list[list[str]]:
    """The commands in the page's code blocks that contain every given substring, in order. Fails if there is none."""
    lines = re.sub(r"\\\n", " ", "\n".join(_code_lines(page))).splitlines()
    selected = (line for line in lines if all(text in line for text in containing))
    found = [argv for line in selected if (argv := shlex.split(line, comments=True))]
    assert found, f"{page} has no command with {containing}"
    return found


def code_lines(page: Path) -> list[str]:
    """The lines of the page's shell blocks, as a reader pastes them."""
    return [line.strip() for line in _code_lines(page) if line.strip()]


def command(page: Path, *containing: str) -> list[str]:
    """The first of `commands`."""
    return commands(page, *containing)[0]


def line(page: Path, *containing: str) -> str:
    """The first of `commands` as the page has it, for a shell."""
    lines = re.sub(r"\\\n", " ", "\n".join(_code_lines(page))).splitlines()
    found = [candidate.strip() for candidate in lines if all(text in candidate for text in containing)]
    assert found, f"{page} has no command with {containing}"
    return found[0]


def cloud_recipe(anchor: str) -> Path:
    """The section with the commands for one cloud, or for 100 nodes."""
    return DOCS / f"{'guide-ops' if anchor == '100-nodes' else 'clouds'}.md#{anchor}"


def block(page: Path, language: str) -> str:
    """The text of the page's only fenced block in that language."""
    (text,) = re.findall(rf"```{language}\n(.*?)```", _text(page), re.DOTALL)
    return text


def adapted(argv: Sequence[str], replace: Mapping[str, object] | None = None, **sizes: object) -> list[str]:
    """The command with paths and addresses replaced, and `-e name=value` appended for each size (the last -e wins).

    A key of `replace` that is not in this command is ignored, so one mapping serves a whole block.
    """
    words = list(argv)
    for old, new in (replace or {}).items():
        words = [word.replace(old, str(new)) for word in words]
    return words + [word for name, value in sizes.items() for word in ("-e", f"{name}={value}")]


def _text(page: Path) -> str:
    """The page, or the section that its anchor names."""
    name, _hash, anchor = page.name.partition("#")
    text = page.with_name(name).read_text(encoding="utf-8")
    if not anchor:
        return text
    sections = {part.partition("\n")[0].lower().replace(" ", "-"): part for part in text.split("\n## ")[1:]}
    assert anchor in sections, f"{name} has no section {anchor}"
    return sections[anchor]


def _code_lines(page: Path) -> Iterator[str]:
    """Lines of indented code blocks and of fenced shell blocks."""
    fence: str | None = None
    block_may_start = True
    for line in _text(page).splitlines():
        if line.startswith("```"):
            fence = line[3:].strip() if fence is None else None
        elif fence is not None:
            if fence in _SHELLS:
                yield line
        elif line.startswith("    ") and block_may_start:
            yield line
        else:
            block_may_start = not line.strip()
