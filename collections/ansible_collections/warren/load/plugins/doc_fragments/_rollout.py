# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules that resize or update services."""

from __future__ import annotations


class ModuleDocFragment:
    """Options of the modules that resize or update services."""

    DOCUMENTATION = r"""
options:
  interval:
    description: Seconds between polls. The interval is lengthened if polling would take more than a tenth of the time.
    type: float
    default: 0.1
  stop_timeout:
    description: >-
      Timeout in seconds for the old containers to be reported as stopped. The timeout starts once all services have
      their new replicas.
    type: float
    default: 30.0
  _pulls_images:
    description: Private to the collection. Whether any worker is real, so that a container may wait for its image.
    type: bool
    default: true
    version_added: 0.11.0
"""
