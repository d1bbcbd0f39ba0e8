# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An upload that fails."""

from __future__ import annotations

import os
import shutil
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ansible_collections.warren.load.plugins.plugin_utils.calls.uploads import _deliver


class Action:
    """An action whose upload ends in ``error``, after a part of the file has arrived."""

    def __init__(self, folder, error):
        self._connection = SimpleNamespace(_shell=SimpleNamespace(join_path=os.path.join))
        self.folder, self.error = folder, error

    def _make_tmp_path(self):
        self.folder.mkdir()
        return str(self.folder)

    def _transfer_file(self, local_path, remote_path):
        (self.folder / remote_path).write_text("a part")
        raise self.error

    def _remove_tmp_path(self, folder):
        shutil.rmtree(folder)


@pytest.mark.parametrize("error", [AnsibleError, OSError])
def test_a_failed_upload_fails_the_task_in_one_line_and_leaves_nothing(tmp_path, error):
    result = _deliver(Action(tmp_path / "upload", error("scp:\n  no space left")), {}, "warren", "The program", {})
    assert result == {"failed": True, "msg": "The program could not be copied to this host: scp: no space left"}
    assert list(tmp_path.iterdir()) == []


def test_a_lost_connection_is_not_mistaken_for_a_failed_upload(tmp_path):
    with pytest.raises(AnsibleConnectionFailure, match="connection lost"):
        _deliver(
            Action(tmp_path / "upload", AnsibleConnectionFailure("connection lost")), {}, "warren", "The program", {}
        )
