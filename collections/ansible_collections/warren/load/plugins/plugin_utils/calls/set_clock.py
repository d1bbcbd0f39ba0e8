# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give one of our Lima VMs the controller's time."""

from __future__ import annotations

import re
import time

from ...module_utils.text import untrusted
from ..actions.framing import FramedAction, Result

MARK = "/etc/warren-load-host"  # written by roles/lima_hosts/templates/vm.yaml.j2
TOLERANCE = 1.0  # seconds
READINGS = 3  # the first includes the login


def set_clock(action: FramedAction, task_vars: Result) -> Result:
    min_lag, max_lag = float("-inf"), float("inf")  # how far the host's clock is behind
    for _reading in range(READINGS):
        sent_at = time.time()
        answer = action._low_level_execute_command(f"test -e {MARK} && date +now=%s.%N")
        if not (match := re.search(r"now=(\d+\.\d+)", str(answer.get("stdout")))):
            return {"changed": False}
        min_lag, max_lag = max(min_lag, sent_at - float(match[1])), min(max_lag, time.time() - float(match[1]))
        if min_lag >= -TOLERANCE and max_lag <= TOLERANCE:
            break
    # The bounds cross if a time service has stepped the clock between two readings.
    if min_lag > max_lag or (min_lag <= TOLERANCE and max_lag >= -TOLERANCE):
        return {"changed": False}
    step = round((min_lag + max_lag) / 2, 3)
    if not action._task.check_mode:
        # The host adds the step itself, so the time that this command takes to arrive does not matter.
        target = f"$(date +%s.%N | LC_ALL=C awk '{{printf \"%.3f\", $1 + {step}}}')"
        result = action._low_level_execute_command(f'date -s "@{target}"')
        if result.get("rc"):
            reason = untrusted.sanitise_line(f"{result.get('stderr') or result.get('stdout')}").strip()
            host = task_vars["inventory_hostname"]
            warning = f"The clock of {host} is off by {abs(step):.0f} s, and could not be set ({reason})."
            return {"changed": False, "warnings": [warning]}
    return {"changed": True, "step": step}
