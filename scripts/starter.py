"""Copies what `ansible-playbook warren.load.init` writes from the top of the repository into the collection.

    .venv/bin/python scripts/starter.py

Symbolic links would not do: ansible-galaxy skips those to folders, and a git install leaves those to files dangling.
"""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
STARTER = ROOT / "collections/ansible_collections/warren/load/starter"
SOURCES = ("ansible.cfg", "load-*.yml", "examples", "inventories", "playbooks/*.yml")


def wanted() -> dict[str, bytes]:
    """The content of every source by name. Only files in git's index count, so nobody's own inventory is shipped."""
    listed = subprocess.run(["git", "ls-files", "-z", *SOURCES], cwd=ROOT, check=True, capture_output=True, text=True)
    return {name: (ROOT / name).read_bytes() for name in listed.stdout.split("\0") if (ROOT / name).is_file()}


def main() -> None:
    files = wanted()
    shutil.rmtree(STARTER, ignore_errors=True)
    for name, content in files.items():
        (STARTER / name).parent.mkdir(parents=True, exist_ok=True)
        (STARTER / name).write_bytes(content)


if __name__ == "__main__":
    main()
