# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is checked before a Warren binary is uploaded."""

from __future__ import annotations

from .conftest import make_call


def test_a_binary_for_another_system_is_refused_before_the_upload(tmp_path):
    (binary := tmp_path / "warren.exe").write_bytes(b"MZ")
    files = {"any": {"path": str(binary), "sha256": "ab" * 32}}
    result = make_call("_program", {"files": files, "dest": str(tmp_path / "programs")}).run(task_vars={})
    assert result["failed"]
    assert result["msg"].startswith(f"{binary} was built for Windows, and this host is ")
