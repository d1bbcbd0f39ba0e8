#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove leftover containers from a host, or pull their image."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _containers
short_description: (internal) Remove leftover containers from a host, or pull their image
author: warren.load contributors (@warren-load)
description: Internal.
options:
  runs_dir:
    description: The folder on this host in which runs keep their journals.
    type: path
  doing:
    description: Only report containerd's progress in starting containers.
    type: bool
    default: false
  pull:
    description: An image to pull in advance, instead of removing containers.
    type: str
  ids:
    description: The containers to remove.
    type: list
    elements: str
    default: []
  known:
    description: Containers that have an owner. If omitted, none counts as an orphan.
    type: list
    elements: str
  orphans:
    description: Whether to remove orphaned containers, too.
    type: bool
    default: false
  patience:
    description: Seconds to wait without progress for Warren to remove them, or the timeout of O(pull).
    type: float
    default: 0
  _try:
    description: Start and remove one container of this image.
    type: str
  _config:
    description: With O(_try), the configuration for the host's containerd, if that must be started for it.
    type: path
  _strays:
    description: Also remove the stopped containers of its C(images), except those in C(before).
    type: dict
  _overdue:
    description: Those of O(ids) that Warren has had time to remove, and that need no wait.
    type: list
    elements: str
    default: []
  _sockets:
    description: The sockets of the containerds that the tested nodes use.
    type: list
    elements: str
    default: []
"""

EXAMPLES = "\n# Internal.\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.node.containers import containers_call


def main() -> None:
    module = AnsibleModule(
        argument_spec=containers_call.ARGUMENTS, required_if=containers_call.REQUIRED_IF, supports_check_mode=True
    )
    result = containers_call.run(module.params, module.check_mode)
    if result.pop("failed", False):
        module.fail_json(**result)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
