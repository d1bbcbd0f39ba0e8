# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the Warren binary on the controller."""

from __future__ import annotations

import errno
import os
from unittest.mock import Mock

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.deploy import program_sources

from .conftest import make_call


@pytest.mark.parametrize(
    ("code", "path", "message"),
    [
        (errno.EACCES, "/builds/warren", "warren_load_binary: /builds/warren: Permission denied."),
        (errno.ESTALE, None, f"warren_load_binary: {os.strerror(errno.ESTALE)}."),  # a failed read names no file
    ],
)
def test_a_binary_that_cannot_be_read_is_one_sentence(tmp_path, monkeypatch, code, path, message):
    (tmp_path / "warren").touch()
    monkeypatch.setattr(program_sources, "sha256", Mock(side_effect=OSError(code, os.strerror(code), path)))
    action = make_call("_program_source", {"source": str(tmp_path / "warren"), "dest": str(tmp_path)})
    assert action.run(task_vars={}) == {"failed": True, "msg": message}
