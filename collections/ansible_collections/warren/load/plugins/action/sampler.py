# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start or stop a host's sampler, and fetch its samples. Documented in plugins/modules/sampler.py."""

from __future__ import annotations

from ..plugin_utils.actions.recordings import RecordingAction


class ActionModule(RecordingAction):
    module = "sampler"
