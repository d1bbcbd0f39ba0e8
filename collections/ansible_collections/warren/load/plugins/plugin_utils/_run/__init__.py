# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One load test, from its checks to its verdict.

run.py has the class Run, which owns the state and the errors. Each task of the `load` role calls one stage, which is a
function that stages.py lists and that takes the Run. A stage reaches the task's host through host.py.
"""
