# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn the records in a task's result into dictionaries. Ansible would do the same, but warn about each."""

from __future__ import annotations

from collections.abc import Mapping

from ...module_utils.records.record import Record


def without_records(result: Mapping[str, object]) -> dict[str, object]:
    return {key: _converted(value) for key, value in result.items()}


def _converted(value: object) -> object:
    """Other subclasses of dict and list are Ansible's own, and carry its tags."""
    if isinstance(value, Record) or (isinstance(value, dict) and value.__class__ is dict):
        return without_records(value)
    if isinstance(value, list) and value.__class__ is list:
        return list(map(_converted, value))
    return value
