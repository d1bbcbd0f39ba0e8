# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the action reports a failure to change the VMs."""

from __future__ import annotations

import errno
import os
from unittest.mock import Mock, patch

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.calls import lima_vms
from ansible_collections.warren.load.plugins.plugin_utils.hosts.lima_hosts import VmChanges

from .conftest import make_call


def remove_vms(outcome):
    action = make_call("_lima_vms", {"state": "absent", "mark": "here"})
    with patch.object(lima_vms, "_maker", return_value=Mock(down=Mock(side_effect=[outcome]))):
        return action.run(task_vars={})


def test_any_vm_that_fails_fails_the_task_and_the_warnings_are_kept():
    change = VmChanges(done=["a was removed"], failed=["b is protected.", "c is broken."], warnings=["Swap is full."])
    assert remove_vms(change) == {"failed": True, "msg": "b is protected.\nc is broken.", "warnings": ["Swap is full."]}


@pytest.mark.parametrize(
    ("code", "path", "message"),
    [
        (errno.EACCES, "/state/lock", "/state/lock cannot be used: Permission denied."),
        (errno.ENOSPC, None, "A file cannot be used: No space left on device."),  # a failed write names no file
    ],
)
def test_a_file_error_is_one_sentence(code, path, message):
    assert remove_vms(OSError(code, os.strerror(code), path)) == {"failed": True, "msg": message}
