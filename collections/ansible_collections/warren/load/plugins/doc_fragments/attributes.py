# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of the Ansible attributes that all modules share, plus fragments for groups of modules."""

    DOCUMENTATION = r"""
attributes:
  platform:
    description: >-
      The supported platforms. Values that macOS does not provide, such as those from C(/proc), are reported as unknown.
    platforms: posix
    support: full
  diff_mode:
    description: Returns no diff.
    support: none
"""

    CONTROLLER = r"""
attributes:
  action:
    description: Has an action plugin that does all of the work on the controller.
    support: full
  check_mode:
    description: In check mode it prints its output but writes no files.
    support: full
"""

    REACHING = r"""
attributes:
  action:
    description: Has an action plugin that fails the task if the host is unreachable.
    support: full
"""

    READ_ONLY = r"""
attributes:
  check_mode:
    description: Changes nothing.
    support: full
"""
