# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a module observed when a node did not start or answer, without advice.

A module returns it as ``_symptom``. Only the controller knows who started the node, and so who is to blame.
"""

from __future__ import annotations

import os
import re
from typing import TypedDict

# What happened.
EXITED, TIMED_OUT, NO_CONNECTION, WRONG_REPLY, NO_WORKERS = "exited", "timed out", "no connection", "reply", "workers"
NETWORK_ERROR = re.compile(
    r"time(d )?out|deadline ?exceeded|no route|unreachable|connection (refused|reset)|no such host", re.IGNORECASE
)


class Symptom(TypedDict):
    kind: str
    text: str
    call: str  # the RPC that failed, if one did
    load: float  # the host's load average per CPU


def symptom(kind: str, text: str, call: str = "") -> Symptom:
    return {"kind": kind, "text": text.rstrip("."), "call": call, "load": os.getloadavg()[0] / (os.cpu_count() or 1)}
