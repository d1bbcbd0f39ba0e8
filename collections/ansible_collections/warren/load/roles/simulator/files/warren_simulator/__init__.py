# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A simulator of Warren's command line and gRPC API. It runs no containers, and identifies itself as a simulator."""

from __future__ import annotations

__version__ = "0.12.0"
