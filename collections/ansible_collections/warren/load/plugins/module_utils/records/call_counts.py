# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The calls that a step or a hollow worker made, by RPC."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from .figures import Whole
from .record import ABSENT, Record


class Timeout(Record):
    """A call that hung or timed out although the leader stayed. Times are Unix times."""

    error: str
    sent: float
    failed: float


class Hang(Record):
    """Refused calls that all timed out between two Unix times."""

    calls: int
    sent: float
    failed: float


class CallCounts(Record):
    """The latencies and error counts of one RPC's calls. Errors are counted by their message."""

    answered: Mapping[str, int] = ABSENT  # the latency histogram of the successful calls
    failed: Mapping[str, int] = ABSENT
    # Warren's fault: permanent errors, and calls that hung on every retry. Errors that a phase reports are left out.
    refused: Mapping[str, int] = ABSENT
    from_handler: Mapping[str, int] = ABSENT  # Warren's fault unless the cluster was disturbed
    timeouts: Sequence[Timeout] = ABSENT  # Warren's fault unless the cluster was overloaded
    hangs: Sequence[Hang] = ABSENT
    wrong: Mapping[str, int] = ABSENT  # the incorrect replies, by what was wrong
    revived: Whole = ABSENT  # the retired records that were gone from one reply and back in a later one
    checks: CallCounts = ABSENT  # the same for the calls of checks, if any of their failures may be Warren's fault
