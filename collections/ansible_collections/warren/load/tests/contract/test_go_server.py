# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lean client against grpc-go, the library that Warren's API is built on."""

from __future__ import annotations

import asyncio
import shutil
import subprocess
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.channel import PLAINTEXT
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.lean_client import LeanClient
from ansible_collections.warren.load.plugins.module_utils.api.schema import message

pytestmark = [
    pytest.mark.long,  # it fetches and compiles grpc-go
    pytest.mark.skipif(not shutil.which("go"), reason="Go is not installed"),
]
CONNECTIONS = 20


def test_no_call_fails_where_connections_have_a_maximum_age(tmp_path: Path) -> None:
    source = shutil.copytree(Path(__file__).with_name("go_server"), tmp_path / "source")
    subprocess.run(["go", "build", "-mod=mod", "-modcacherw", "-o", "server", "."], cwd=source, check=True)
    # The last one is larger than the window of a new connection.
    requests = [message("GetSecretByNameRequest")(name="x" * size).SerializeToString() for size in (1, 99, 200_000)] * 4

    async def scenario(address: str) -> None:
        async with asyncio.timeout(300), LeanClient(address, PLAINTEXT, Dialect.CONTAINERS) as lean:
            call = lean.raw("GetSecretByName", 60.0)
            while lean.closed.total() < CONNECTIONS:
                assert await asyncio.gather(*map(call, requests)) == requests
            assert all("max_age" in why for why in lean.closed)

    with subprocess.Popen([source / "server"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as server:
        assert server.stdout is not None
        asyncio.run(scenario(server.stdout.readline().strip()))
