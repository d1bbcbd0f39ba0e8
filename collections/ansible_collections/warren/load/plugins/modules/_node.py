# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run one of the files in module_utils/node/calls. The call `_monitor` runs several in one process."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _node
short_description: (internal) Run an internal module on a node
author: warren.load contributors (@warren-load)
description: Internal.
options:
  call:
    description: The internal module's name.
    type: str
    required: true
  arguments:
    description: Its options.
    type: dict
    required: true
"""

EXAMPLES = "\n# Internal.\n"

import importlib
import typing as t

from ..module_utils.dispatch import Dispatcher
from ..module_utils.node import calls

if t.TYPE_CHECKING:  # for Ansible, which packs what a module imports
    from ..module_utils.node.calls import (  # noqa: F401
        container_specs_call,
        containers_call,
        firewall_call,
        kill_containers_call,
        kill_step_call,
        netns_call,
        process_call,
        profile_call,
        program_call,
        python_libraries_call,
        remove_images_call,
        round_host_call,
        run_lock_call,
        sampler_call,
        simulator_archive_call,
        state_folder_call,
    )


def _run(module: Dispatcher, name: str, arguments: object, check_mode: bool) -> dict[str, object]:
    call = importlib.import_module(f"{calls.__name__}.{name.removeprefix('_')}_call")
    if check_mode and not getattr(call, "SUPPORTS_CHECK_MODE", True):
        return {}
    return dict(call.run(module.validated(arguments, call.ARGUMENTS, getattr(call, "REQUIRED_IF", ())), check_mode))


def main() -> None:
    module = Dispatcher()
    name, arguments = module.call, module.params["arguments"]
    if name == "_monitor":
        replies = [
            _run(module, call["module"], call["arguments"], module.check_mode or call["check_mode"])
            for call in arguments["calls"]
        ]
        module.finish({"changed": any(reply.get("changed") for reply in replies), "replies": replies})
    module.finish(_run(module, name, arguments, module.check_mode))


if __name__ == "__main__":
    main()
