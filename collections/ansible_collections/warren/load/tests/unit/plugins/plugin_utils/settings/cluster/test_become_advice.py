# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each refusal of sudo and sudo-rs gets the advice that resolves it."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster.inventory import Surroundings, login_errors


def advice(reason):
    around = Surroundings("localhost", True, {}, {"node": {"cluster_login": {"refused": reason}}}, {}, "python")
    (error,) = login_errors(around, ["node"])
    return error.partition(f"({reason}): ")[2]


@pytest.mark.parametrize(
    ("reason", "start"),
    [
        ("sudo: interactive authentication is required", "give the right password"),
        ("sudo-rs: Maximum 3 incorrect authentication attempts", "give the right password"),
        ("sudo: Authentication failed, try again", "give the right password"),
        ("Missing sudo password", "give the right password"),
        ("sudo: I'm sorry me. I'm afraid I can't do that", "log in as"),
        ("sudo-rs: authentication failed: I'm sorry me. I'm afraid I can't do that", "log in as"),
        ("me is not in the sudoers file", "log in as"),
        ("sudo: user 'warren' not found", "correct ansible_become_user"),
        ("sudo: Password expired, contact your system administrator", "renew or unlock"),
        ("sudo: Account validation failure, is your account locked?", "renew or unlock"),
        ("sudo: a terminal is required to read the password", "give the right password"),
        ("sudo: A terminal is required to authenticate", "set ansible_pipelining"),
        ("sudo: sorry, you must have a tty to run sudo", "set ansible_pipelining"),
        ("sudo: Ein Passwort ist notwendig", "if a password is needed"),
    ],
)
def test_the_advice_fits_the_reason(reason, start):
    assert advice(reason).startswith(start)


def test_a_timeout_is_put_down_to_a_slow_host():
    told = advice("Timeout (12s) waiting for privilege escalation prompt: Never share your password")
    assert "raise ansible_ssh_timeout" in told
    assert advice("Timed out waiting for become success or become password prompt") == told
