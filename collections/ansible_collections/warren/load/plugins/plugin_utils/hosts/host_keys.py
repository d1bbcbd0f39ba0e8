# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""SSH arguments that pin host keys on first contact and select the login key."""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
import shlex
import typing as t


def known_hosts_file(state_dir: str, owner_id: str) -> str:
    """Return the path of an inventory's known_hosts file. ``owner_id`` is the inventory's path or cluster name."""
    readable_name = re.sub(r"[^A-Za-z0-9.-]+", "_", os.path.basename(owner_id.rstrip("/"))) or "hosts"
    return f"{state_dir}/known_hosts/{readable_name}-{hashlib.sha256(owner_id.encode()).hexdigest()[:8]}"


def logins_file(known_hosts: str) -> str:
    """Return the path of the file that records which public keys the hosts-up playbook installed, one per line."""
    return f"{known_hosts}.logins"


def private_key(public_key: str) -> str:
    """Return the path of the private key next to a public key file, or "" if there is none."""
    path = public_key.removesuffix(".pub")
    return path if path != public_key and os.path.isfile(path) else ""


def login_keys(known_hosts: str, public_key: str) -> list[str]:
    """Return the paths of the private keys to try for SSH login.

    The key that matches ``public_key`` comes first, then the keys that the hosts-up playbook used earlier.
    """
    paths = [os.path.abspath(os.path.expanduser(public_key))] if public_key else []
    with contextlib.suppress(FileNotFoundError), open(logins_file(known_hosts), "rb") as stream:
        paths += os.fsdecode(stream.read()).splitlines()
    return [key for key in dict.fromkeys(map(private_key, paths)) if key]


def ssh_arguments(path: str, host_id: str = "", identities: t.Iterable[str] = ()) -> str:
    """Return ``ansible_ssh_common_args``. With ``host_id``, the host key is pinned to the id instead of the address."""
    options = ["StrictHostKeyChecking=accept-new", f"UserKnownHostsFile={quote_path(path)}"]
    if host_id:
        options.append(f"HostKeyAlias=warren-load-{host_id}")
    options += [f"IdentityFile={quote_path(key)}" for key in identities]
    return " ".join(f"-o {shlex.quote(option)}" for option in options)


def quote_path(path: str) -> str:
    """Quote a path for an ssh option: ssh splits values at spaces, and expands tokens that start with %."""
    return '"' + path.replace("%", "%%") + '"'
