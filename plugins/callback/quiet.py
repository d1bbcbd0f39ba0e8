# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The former name of callback warren.load.quiet."""

from __future__ import annotations

DOCUMENTATION = r"""
name: quiet
type: stdout
short_description: Deprecated name of warren.load.quiet
description:
  - Deprecated. Set C(stdout_callback = warren.load.quiet) instead.
extends_documentation_fragment:
  - default_callback
  - result_format_callback
"""

from ansible_collections.warren.load.plugins.callback import quiet


class CallbackModule(quiet.CallbackModule):
    CALLBACK_NAME = "quiet"

    def __init__(self) -> None:
        super().__init__()
        self._display.warning("The callback name 'quiet' is deprecated. Set stdout_callback = warren.load.quiet.")
