# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the advice for a failed privilege escalation.

The reasons are the messages of Ansible, su, the original sudo, and sudo-rs (its common/error.rs and pam/error.rs).
"""

from __future__ import annotations

import re

OTHER_USER = "log in as a user with that permission (ansible_user), or choose another ansible_become_method"
PASSWORD = "give the right password with --ask-become-pass, or in ansible_become_password"
SLOW_HOST = "raise ansible_ssh_timeout if the host is slow, or choose another ansible_become_method"
# The first match counts, because messages on other subjects also mention passwords or authentication.
REMEDIES = (
    (r"sudoers|not allowed to|may not run|afraid I can't do that", OTHER_USER),
    (r"expired|account locked", "renew or unlock that account, or log in as another user (ansible_user)"),
    (r"unknown user|user '.*' not found", "correct ansible_become_user"),
    (
        r" tty |terminal is required to auth",
        "set ansible_pipelining to false, because sudo requires a terminal on that host",
    ),
    (r"password|authentication|interaction is required", PASSWORD),
    (r"not found", "install it, or choose another ansible_become_method"),
)


def is_prompt_timeout(error: str) -> bool:
    """Return whether Ansible's SSH or local connection gave up waiting for sudo."""
    return "escalation prompt" in error or "Timed out waiting for become" in error


def remedy_for(reason: str) -> str:
    if is_prompt_timeout(reason):
        return SLOW_HOST
    matching = (remedy for pattern, remedy in REMEDIES if re.search(pattern, reason, re.IGNORECASE))
    # Both sudos translate their messages.
    return next(matching, f"if a password is needed, add --ask-become-pass; otherwise {OTHER_USER}")
