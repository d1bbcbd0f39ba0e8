# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The program that runs one round of a side-by-side comparison. PRIVATE to the collection.

series/rounds.py starts it in new network, mount and pid namespaces, so the kernel removes all that it starts.
"""
