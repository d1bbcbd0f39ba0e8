# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a test write a function's records as plain data."""

from __future__ import annotations

import functools
import inspect
import typing as t

from ansible_collections.warren.load.plugins.module_utils.records.record import Record
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load


def taking_json(function: t.Callable[..., t.Any]) -> t.Callable[..., t.Any]:
    """Return the function, with each argument loaded that is a record, or a collection of records."""
    hints = {name: hint for name, hint in t.get_type_hints(function).items() if _has_records(hint)}

    @functools.wraps(function)
    def call(*positional: object, **named: object) -> t.Any:
        arguments = inspect.signature(function).bind(*positional, **named).arguments
        return function(
            **{name: load(hints[name], data) if name in hints else data for name, data in arguments.items()}
        )

    return call


def _has_records(hint: object) -> bool:
    return any(isinstance(kind, type) and issubclass(kind, Record) for kind in t.get_args(hint) or [hint])
