# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks a run's planned length against the time at which its hosts terminate. PRIVATE to the collection."""

from __future__ import annotations

import datetime as dt
import math
import typing as t

from ansible_collections.warren.load.plugins.plugin_utils._common.variables import Variables, magic_variables

from .provider import ROLES, TAG, parse_expiry

# Seconds that a host must stay up after a run, for collecting results. Logins are blocked 5 minutes before shutdown.
EXPIRY_MARGIN_SECONDS = 900


def hours_needed(seconds: float) -> int:
    """Return the host lifetime in hours (warren_load_expires_after) for a run of ``seconds``, plus 30 min of setup."""
    return math.ceil((seconds + EXPIRY_MARGIN_SECONDS + 1800) / 3600)


def expiry_error(variables: Variables, seconds: float, now: dt.datetime) -> str:
    """Return an error if a host would terminate before a run of ``seconds`` can finish, or else "".

    Only AWS hosts terminate themselves. Their inventory exposes the expiry tag as a host variable.
    """
    groups = magic_variables(variables).get("groups") or {}
    expiries = []
    for host in (host for role in ROLES for host in groups.get(f"{role}s", [])):
        host_vars = magic_variables(variables)["hostvars"][host]
        tags = host_vars.get("aws_ec2_tags") or host_vars.get("aws_tags")
        if isinstance(tags, t.Mapping) and (expires := parse_expiry(str(tags.get(f"{TAG}-expires", "")))):
            expiries.append((expires, host))
    if not expiries:
        return ""
    expires, host = min(expiries)
    seconds_left = (expires - now).total_seconds()
    if seconds + EXPIRY_MARGIN_SECONDS <= seconds_left:
        return ""
    return (
        f"The run may take {math.ceil(seconds / 60)} min and needs {EXPIRY_MARGIN_SECONDS // 60} min to spare, "
        f"but {host} terminates "
        f"in {max(0, int(seconds_left / 60))} min ({expires:%Y-%m-%d %H:%M} UTC): shorten the run, or run "
        f"hosts-down and then hosts-up with -e warren_load_expires_after={hours_needed(seconds)}."
    )
