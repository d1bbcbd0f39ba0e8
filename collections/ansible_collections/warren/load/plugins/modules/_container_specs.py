#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compare the containers on a host with the kinds of services."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _container_specs
short_description: (internal) Say which kinds' command and environment each container on a host has
author: warren.load contributors (@warren-load)
description: Internal.
options:
  kinds:
    description: A JSON list, with the command and the environment of each kind.
    type: str
    required: true
"""

EXAMPLES = "\n# Internal.\n"

import json

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.node.containers import container_specs

ARGUMENTS: dict[str, dict[str, object]] = {"kinds": {"type": "str", "required": True, "no_log": True}}


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    module.exit_json(changed=False, _matches=container_specs.matching_kinds(json.loads(module.params["kinds"])))


if __name__ == "__main__":
    main()
