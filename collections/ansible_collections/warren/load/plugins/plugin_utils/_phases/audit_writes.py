# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `audit_writes`: check that every acknowledged create is still there."""

from __future__ import annotations

from .base import Phase


class WriteCheck(Phase):
    name = module = "audit_writes"
    title = "Compare acknowledged creates with the cluster"
    beside = "never"
    resume = "again"
    needs_services = after_failure = True
