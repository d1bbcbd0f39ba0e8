# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reproducible zip archives of Python code."""

from __future__ import annotations

import io
import zipfile
from collections.abc import Mapping

DATE = (2026, 1, 1, 0, 0, 0)


def with_packages(files: Mapping[str, bytes]) -> dict[str, bytes]:
    """Return ``{path: content}`` with an __init__.py in each folder that lacks one."""
    folders = {name[:end] for name in files for end, char in enumerate(name) if char == "/"}
    return {f"{folder}/__init__.py": b"" for folder in folders} | dict(files)


def pack(files: Mapping[str, bytes]) -> bytes:
    """Return an uncompressed zip archive, whose bytes do not depend on the time, machine or zlib version."""
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_STORED) as archive:
        for name, content in sorted(files.items()):
            entry = zipfile.ZipInfo(name, DATE)
            entry.create_system = 3  # always record Unix as the creating system
            entry.external_attr = 0o644 << 16
            archive.writestr(entry, content)
    return packed.getvalue()
