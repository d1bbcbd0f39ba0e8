# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Ansible module behind `_node` and `_generator`, which run one of our internal modules by name."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.arg_spec import ModuleArgumentSpecValidator

Spec = Mapping[str, Mapping[str, object]]


class Dispatcher(AnsibleModule):
    def __init__(self) -> None:
        spec = {"call": {"type": "str", "required": True}, "arguments": {"type": "dict", "required": True}}
        super().__init__(argument_spec=spec, supports_check_mode=True)
        self.call: str = self.params["call"]

    def log(self, msg: str, log_args: object = None) -> None:
        """Keep the arguments out of the system's log, because their secrets are not yet known."""

    def validated(self, arguments: object, spec: Spec, required_if: Sequence[object] = ()) -> dict[str, t.Any]:
        """Return the arguments of a call with their defaults, and register their secrets. Fails if they are invalid."""
        result = ModuleArgumentSpecValidator(spec, required_if=required_if).validate(arguments)
        if result.error_messages:
            self.fail_json(msg=result.error_messages[0])
        return dict(result.validated_parameters)

    def finish(self, result: Mapping[str, object]) -> None:
        (self.fail_json if result.get("failed") else self.exit_json)(**{"changed": False, **result})
