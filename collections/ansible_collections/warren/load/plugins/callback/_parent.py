# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give a run of a series the variables of its parent."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _parent
type: aggregate
short_description: Restore the facts and variables of the playbook that started this one
version_added: 0.10.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
  - The playbooks C(qualify), C(ab) and C(repeat) enable it for their runs.
"""

import typing as t

from ansible.plugins.callback import CallbackBase

from ..plugin_utils.series import inheritance

if t.TYPE_CHECKING:
    from ..plugin_utils.ansible_glue.ansible_compat import Playbook


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = inheritance.PLUGIN
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_start(self, playbook: Playbook) -> None:
        try:
            inheritance.received().restore_variables(playbook.get_plays())
        except Exception as error:  # Ansible would only warn, and then test something else than the user asked for
            self._display.error(f"The run cannot read the variables of its series: {error}")
            raise SystemExit(1) from error
