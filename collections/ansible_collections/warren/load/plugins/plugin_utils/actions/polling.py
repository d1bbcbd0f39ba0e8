# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Poll an asynchronous module with one shell command. PRIVATE to the collection."""

from __future__ import annotations

import dataclasses
import json
import re
import typing as t

from ansible_collections.warren.load.plugins.module_utils import untrusted

if t.TYPE_CHECKING:
    from collections.abc import Callable


FIRST_POLL = 0.2  # seconds; the interval then grows, so a short phase returns quickly and a long one costs little
POLL = 1.0  # seconds between polls
POLL_HERE = 0.25  # the same at first on this very machine, where a poll costs 4 to 10 ms of CPU instead of a trip
POLL_SHARE = 1 / 20  # of a phase's age: no poll need come sooner than that, so that watching a long phase is cheap
STATUS = 65536  # bytes of status.json that are read
MARK = "--warren.load--"


@dataclasses.dataclass(frozen=True)
class Poll:
    """What one look at the host brought."""

    status: dict[str, object]
    result: dict[str, object] | None
    """The module's result, None as long as it runs."""
    raw: str
    alive: bool | None
    """Whether the engine's process is there, None where it did not say which it is."""


def poll_command(quote: Callable[[str], str], work_dir: str, results_file: str, pid: int | None) -> str:
    """One shell command that renews the lease and prints status, result and whether the process is there."""
    alive = f"kill -0 {pid} 2>/dev/null && echo yes || echo no" if pid else "echo unknown"
    return (
        f"touch {quote(work_dir + '/lease')} 2>/dev/null; "
        f"head -c {STATUS} {quote(work_dir + '/status.json')} 2>/dev/null; "
        f"echo; echo {MARK}; head -c {untrusted.REPLY} {quote(results_file)} 2>/dev/null; echo; echo {MARK}; {alive}"
    )


def parse_poll(stdout: str) -> Poll | None:
    """The parts of what poll_command printed; None if it did not run to its end."""
    parts = re.split(rf"^{MARK}\s*$", stdout, flags=re.MULTILINE)
    if len(parts) != 3:
        return None
    raw = parts[1].strip()
    result = _mapping(raw)
    # The wrapper's own stub says {"started": true, "finished": false}; a module's result says neither.
    done = bool(result) and not ("started" in result and not result.get("finished"))
    alive = {"yes": True, "no": False}.get(parts[2].strip())
    return Poll(_mapping(parts[0]), result if done else None, raw, alive)


def longest_pause(age: float, *, here: bool) -> float:
    """Seconds between two polls at most, of a phase ``age`` s old, ``here`` or on another machine."""
    return min(POLL, max(POLL_HERE, age * POLL_SHARE)) if here else POLL


def _mapping(text: str) -> dict[str, object]:
    try:
        found = json.loads(text)
    except ValueError:
        return {}
    return found if isinstance(found, dict) else {}
