# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A hollow worker's own connection to its manager, which reconnects as grpc-go 1.76 does.

gRPC's C core has a back-off too, but counts it from the start of an attempt, so it does not wait after a timeout.
grpc-go waits after every failed attempt (clientconn.go, resetTransportAndUnlock).
"""

from __future__ import annotations

import asyncio
import random
import typing as t

import grpc

from ansible_collections.warren.load.plugins.module_utils.api.channel import Resolved, open_channel
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import from_rpc
from ansible_collections.warren.load.plugins.module_utils.api.timers import HEARTBEAT

# grpc-go's backoff.DefaultConfig and minConnectTimeout, in simulated seconds.
BASE_DELAY, MULTIPLIER, JITTER, MAX_DELAY = 1.0, 1.6, 0.2, 120.0
CONNECT_TIMEOUT = 20.0
MIN_CONNECT_TIMEOUT = 5.0  # in real seconds, because the network is not sped up like the timers


def delays(rng: random.Random, longest: float = MAX_DELAY) -> t.Iterator[float]:
    """Yield the seconds to wait after each of a series of failed attempts to connect."""
    delay = BASE_DELAY
    yield delay
    while True:
        delay = min(delay * MULTIPLIER, longest)
        yield delay * rng.uniform(1 - JITTER, 1 + JITTER)


class Connection:
    """One connection. After an attempt to connect has failed, calls fail at once until a later attempt succeeds.

    If ``eager`` is set, the wait between attempts does not grow. Must be created inside a running event loop.
    """

    def __init__(
        self, address: str, resolved: Resolved, dialect: Dialect, clock_factor: float = 1.0, *, eager: bool = False
    ) -> None:
        self._address = address
        self._resolved = resolved
        self._dialect = dialect
        self._clock_factor = clock_factor
        self._longest_delay = BASE_DELAY if eager else MAX_DELAY
        self._reconnecting: asyncio.Task[None] | None = None
        self._failure: grpc.RpcError | None = None  # the error of the attempt that began the back-off
        self.slow_reconnects = 0  # connections that succeeded after a wait of more than a heartbeat interval
        self.seconds_waited = 0.0  # the sum of those waits, in simulated seconds
        self._open()

    def _open(self, delay: float = 0.0) -> None:
        timeout = max(MIN_CONNECT_TIMEOUT, max(CONNECT_TIMEOUT, delay) / self._clock_factor)
        self._channel = open_channel(self._address, self._resolved, own_connection=True, connect_timeout=timeout)
        self._calls: dict[str, t.Any] = {}

    async def connect(self) -> bool:
        """Make one attempt to connect, and return whether it succeeded."""
        ends = (grpc.ChannelConnectivity.READY, grpc.ChannelConnectivity.TRANSIENT_FAILURE)
        while (state := self._channel.get_state(try_to_connect=True)) not in ends:
            await self._channel.wait_for_state_change(state)
        return bool(state == grpc.ChannelConnectivity.READY)

    async def call(self, method: str, request: bytes, timeout: float) -> bytes | None:
        """Send an encoded request, and return the encoded reply. Raises WarrenError."""
        if self._failure is not None:
            raise from_rpc(self._failure, method)
        if method not in self._calls:
            self._calls[method] = self._channel.unary_unary(self._dialect.path(method))
        try:
            return t.cast("bytes | None", await self._calls[method](request, timeout=timeout))
        except grpc.RpcError as error:
            if self._failure is None and self._channel.get_state() == grpc.ChannelConnectivity.TRANSIENT_FAILURE:
                self._failure = error
                self._reconnecting = asyncio.create_task(self._reconnect())
            raise from_rpc(error, method) from error

    async def _reconnect(self) -> None:
        for delay in delays(random.Random(), self._longest_delay):
            # An open channel would try again by itself. The grace lets the calls in flight fail, not be cancelled.
            await self._channel.close(grace=MIN_CONNECT_TIMEOUT)
            await asyncio.sleep(delay / self._clock_factor)
            self._open(delay)
            if await self.connect():
                break
        self._failure = None
        if delay > HEARTBEAT:
            self.slow_reconnects += 1
            self.seconds_waited += delay

    async def close(self) -> None:
        """Stop reconnecting, and close the connection."""
        if self._reconnecting is not None:
            self._reconnecting.cancel()
            await asyncio.gather(self._reconnecting, return_exceptions=True)
        await self._channel.close()
