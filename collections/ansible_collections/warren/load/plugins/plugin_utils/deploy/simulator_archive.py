# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the simulator and the API client into one reproducible zipapp."""

from __future__ import annotations

from pathlib import Path

from . import archives

COLLECTION = Path(__file__).resolve().parents[3]
PACKAGE = "warren_simulator"
UTILS = "ansible_collections/warren/load/plugins/module_utils"
API = f"{UTILS}/api"
# The module_utils files that the simulator and the API client import.
SHARED_MODULES = (
    "files.py",
    "node/system/addresses.py",
    "node/system/commands.py",
    "records/call_counts.py",
    "records/defaults.py",
    "records/figures.py",
    "records/hollow_log.py",
    "records/messages.py",
    "records/record.py",
    "records/run_names.py",
    "records/shapes.py",
    "text/masking.py",
    "text/secret_values.py",
    "text/untrusted.py",
)
START = f"import sys\n\nfrom {PACKAGE}.cli import main\n\nsys.exit(main(sys.argv[1:]))\n"


def files(collection: Path = COLLECTION) -> dict[str, bytes]:
    """Return the archive's files as ``{path: content}``."""
    contents = {"__main__.py": START.encode()}
    sources = {
        PACKAGE: collection / "roles" / "simulator" / "files" / PACKAGE,
        API: collection / "plugins" / "module_utils" / "api",
    }
    for name, folder in sources.items():
        for path in sorted(folder.rglob("*.py")):
            contents[f"{name}/{path.relative_to(folder).as_posix()}"] = path.read_bytes()
    for file in SHARED_MODULES:
        contents[f"{UTILS}/{file}"] = (collection / "plugins" / "module_utils" / file).read_bytes()
    return contents


def build(collection: Path = COLLECTION) -> bytes:
    return archives.pack(archives.with_packages(files(collection)))
