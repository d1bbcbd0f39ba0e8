# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits that hollow workers share with real ones."""

from __future__ import annotations

MAX_REPLY_BYTES = 4 << 20  # gRPC's default limit on a received message, which Warren's worker keeps
TOO_LARGE = "received message larger than max"  # what gRPC says of a larger one
STOPPED_RETENTION = 2.0  # seconds after which the worker forgets a stopped container, whether reported or not
