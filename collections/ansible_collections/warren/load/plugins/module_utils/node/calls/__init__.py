# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The internal modules of nodes, which the module `_node` runs by name.

Each has ``ARGUMENTS``, an argument spec, and ``run(params, check_mode)``, which returns a task's result.
"""
