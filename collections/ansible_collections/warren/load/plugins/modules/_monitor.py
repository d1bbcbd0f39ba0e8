#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Do the work of several modules in one process."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _monitor
short_description: (internal) Start or end the monitoring of a host in one command
author: warren.load contributors (@warren-load)
description: Internal.
options:
  calls:
    description: The calls.
    type: list
    elements: dict
    required: true
    suboptions:
      module:
        description: The module.
        type: str
        choices: [_containers, sampler, profile]
        required: true
      arguments:
        description: Its options.
        type: dict
        required: true
      check_mode:
        description: Whether it runs in check mode.
        type: bool
        default: false
"""

EXAMPLES = "\n# Internal.\n"

import typing as t

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ..module_utils.node.containers import containers_call
from ..module_utils.node.profiler import profile_call
from ..module_utils.node.sampler import sampler_call

MODULES = {"_containers": containers_call, "sampler": sampler_call, "profile": profile_call}
ARGUMENTS: dict[str, dict[str, object]] = {
    "calls": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "module": {"type": "str", "choices": list(MODULES), "required": True},
            "arguments": {"type": "dict", "required": True},
            "check_mode": {"type": "bool", "default": False},
        },
    },
}


def _reply(call: dict[str, t.Any], check_mode: bool) -> dict[str, object]:
    module = MODULES[call["module"]]
    checked = ArgumentSpecValidator(module.ARGUMENTS, required_if=module.REQUIRED_IF).validate(call["arguments"])
    if checked.error_messages:
        return {"failed": True, "msg": checked.error_messages[0]}
    return dict(module.run(checked.validated_parameters, check_mode or call["check_mode"]))


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    replies = [_reply(call, module.check_mode) for call in module.params["calls"]]
    module.exit_json(changed=any(reply.get("changed") for reply in replies), replies=replies)


if __name__ == "__main__":
    main()
