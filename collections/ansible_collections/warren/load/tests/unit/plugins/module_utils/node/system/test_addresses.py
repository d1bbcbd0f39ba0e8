# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import socket

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.members import on_one_host
from ansible_collections.warren.load.plugins.module_utils.node.system import addresses


def test_the_calling_process_looks_up_no_name(monkeypatch: pytest.MonkeyPatch) -> None:
    """It may be a forked worker of Ansible, which a lookup can crash on macOS."""
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_arguments, **_options: pytest.fail("looked up"))
    addresses._resolve.cache_clear()
    assert addresses.parse("localhost:80").same_as(addresses.parse("127.0.0.1:80"))
    assert on_one_host("localhost:8080", "127.0.0.1:7946")


@pytest.mark.parametrize("name", ["a..b", "a\0b"])
def test_a_malformed_name_has_no_address(name: str) -> None:
    assert addresses.Address(name, 80).ips == frozenset()
