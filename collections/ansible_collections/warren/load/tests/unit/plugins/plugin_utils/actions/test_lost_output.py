# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Output that can no longer be written."""

from __future__ import annotations

import os

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.actions.lost_output import GuardedStream


def print_twice(descriptor):
    with open(descriptor, "w", encoding="utf-8") as stream:
        for line in ("first", "second"):
            print(line, file=GuardedStream(stream), flush=True)


@pytest.mark.skipif(not os.path.exists("/dev/full"), reason="needs /dev/full")
def test_a_full_disk_is_reported_once(capfd):
    print_twice(os.open("/dev/full", os.O_WRONLY))
    assert capfd.readouterr().err == (
        "[WARNING]: The output cannot be written (No space left on device). The playbook goes on without it.\n"
    )


def test_a_closed_pipe_is_not_reported(capfd):
    reader, writer = os.pipe()
    os.close(reader)
    print_twice(writer)
    assert capfd.readouterr().err == ""
