"""pytest configuration for all tests."""

from __future__ import annotations

import signal


def pytest_configure() -> None:
    # Treat SIGTERM like Ctrl-C, so that a terminated test run still tears down its fixtures.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
