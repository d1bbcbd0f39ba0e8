# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The repository's own YAML files, parsed once for all tests."""

from __future__ import annotations

import functools

from ansible.module_utils.common.yaml import yaml_load


@functools.cache
def read_yaml(path):
    """Return a file's content, which the caller must not change."""
    return yaml_load(path.read_text(encoding="utf-8"))
