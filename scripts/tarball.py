"""Builds the collection's tarball, checks that it holds exactly the expected files, and runs galaxy-importer on it.

    .venv/bin/python scripts/tarball.py

This is what Galaxy itself does with a new version, and it needs no network. Any warning is a failure.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
COLLECTION = ROOT / "collections/ansible_collections/warren/load"
FOLDER = ROOT / ".cache/galaxy"

MADE_BY_BUILD = {"MANIFEST.json", "FILES.json"}
READ_BY_BUILD = {"galaxy.yml"}


def build(folder: Path = FOLDER) -> Path:
    """Build the tarball and return its path."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    command = ["ansible-galaxy", "collection", "build", "--output-path", str(folder), str(COLLECTION)]
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    (file,) = folder.glob("*.tar.gz")
    return file


def expected() -> set[str]:
    """Return the paths that belong in the tarball: tracked or untracked, but not ignored by git."""
    command = ["git", "ls-files", "--cached", "--others", "--exclude-standard"]
    listed = subprocess.run(command, cwd=COLLECTION, check=True, capture_output=True, text=True).stdout.splitlines()
    files = {name for name in listed if (COLLECTION / name).exists()} - READ_BY_BUILD | MADE_BY_BUILD
    return files | {str(folder) for name in files for folder in Path(name).parents} - {"."}


def strangers(names: set[str], wanted: set[str]) -> list[str]:
    """Return a message for each name that should not be in the tarball, or is missing."""
    sentences = [f"{name} is in the tarball; add it to build_ignore in galaxy.yml." for name in sorted(names - wanted)]
    return sentences + [
        f"{name} is not in the tarball; build_ignore in galaxy.yml leaves it out." for name in sorted(wanted - names)
    ]


def warnings(log: str) -> list[str]:
    """Return the warnings and errors in galaxy-importer's log."""
    return [line for line in log.splitlines() if line.startswith(("WARNING", "ERROR", "CRITICAL"))]


def main() -> int:
    file = build()
    with tarfile.open(file) as archive:
        names = set(archive.getnames())
    complaints = strangers(names, expected())

    # The result file goes to the current directory. ansible-lint has a session of its own, with stricter settings.
    command = [sys.executable, "-m", "galaxy_importer.main", str(file)]
    env = os.environ | {"GALAXY_IMPORTER_RUN_ANSIBLE_LINT": "false"}
    done = subprocess.run(
        command, cwd=FOLDER, env=env, check=False, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
    )
    complaints += warnings(done.stdout)
    if done.returncode:
        print(done.stdout)
        complaints.append(f"galaxy-importer ended with exit code {done.returncode}.")
    print("\n".join(complaints) or f"{file.name}: {len(names)} entries, no warning")
    return int(bool(complaints))


if __name__ == "__main__":
    sys.exit(main())
