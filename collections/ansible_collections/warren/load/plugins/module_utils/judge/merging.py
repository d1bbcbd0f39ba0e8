# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Merge a user's objectives into the built-in ones: change, add or disable objectives by id."""

from __future__ import annotations

import typing as t

from ..text.spelling import correction
from ..text.units import UNITS, convert
from .model import Tree, as_dict
from .per_step import applicable_objectives
from .rows import REQUIRED, ObjectiveError, ValidObjective, load_rows

MAX_CHANGES = 2000
_MERGED_KEYS = ("limits", "not_judged_with")  # these dicts are merged; other values are replaced whole
_KEYS_WITH_UNIT = ("limits", "scales", "timers")


def select(
    rows: t.Sequence[Tree],
    changes: object,
    scenario: str,
    steps: t.Sequence[t.Mapping[str, object]] = (),
    absent: t.Collection[str] = (),
) -> list[ValidObjective]:
    """Apply the user's changes, validate the result, and return the objectives of a scenario. Raises ObjectiveError."""
    merged = load_rows(merge(rows, changes), steps)
    added_ids = {row.id for row in merged} - {str(row.get("id")) for row in rows}
    return applicable_objectives(merged, scenario, absent, added_ids)


def merge(rows: t.Sequence[object], changes: object) -> list[object]:
    """Apply the user's ``changes`` (a list of objectives, or None) to ``rows``, and return a new list.

    A change with a new id adds an objective. A change to an existing id needs only the keys that differ. New ``limits``
    apply at every scale, unless the change overrides them in ``scales``. If the unit changes, the inherited limits are
    converted to it. A ``target`` without ``acceptable`` is the limit, so no inherited one can be more lenient.
    ``disabled: true`` switches the objective off.

    Raise ObjectiveError for the first invalid change.
    """
    if changes is None:
        return list(rows)
    if not isinstance(changes, list):
        raise ObjectiveError("The changes to the objectives are not a list: write one '- id: ...' entry for each.")
    if len(changes) > MAX_CHANGES:
        raise _error(changes[MAX_CHANGES], f"There are more than {MAX_CHANGES} objectives: keep at most that many.")
    merged = {row["id"] if isinstance(row, dict) and "id" in row else number: row for number, row in enumerate(rows)}
    built_in = [name for name in merged if isinstance(name, str)]
    origin_notes: dict[str, str] = {}
    for position, change in enumerate(changes, 1):
        if not isinstance(change, dict) or not isinstance(change.get("id"), str):
            raise _error(
                change,
                f"Objective number {position} has no 'id': write '- id: ...', followed by the keys that you want to "
                "change.",
            )
        name = change["id"]
        if name in origin_notes:
            raise _error(
                change, f"Objective '{name}' appears twice{origin_notes[name]}: put both changes under one id."
            )
        origin_notes[name] = f", first in {change['origin']}" if "origin" in change else ""
        disabled = change.get("disabled", False)
        if not isinstance(disabled, bool):
            raise _error(change, f"Objective '{name}': 'disabled' must be true or false, not {disabled!r}.")
        entry = {key: value for key, value in change.items() if key != "disabled"}
        if name not in merged:
            _check_new(name, entry, built_in, disabled=disabled)
        row = _apply_change(_convert_unit(as_dict(merged[name]), entry), entry) if name in merged else entry
        row = _enforce_scale_targets(row, entry)
        merged[name] = {**row, "disabled": True} if disabled else row
    return list(merged.values())


def _error(change: object, problem: str) -> ObjectiveError:
    fields = as_dict(change)
    return ObjectiveError(f"{fields['origin']}: {problem}" if "origin" in fields else problem)


def _check_new(name: str, entry: Tree, built_in: list[str], *, disabled: bool) -> None:
    missing = [key for key in REQUIRED if key not in entry]
    if not missing and not disabled:
        return
    suggestion = correction(name, built_in)
    hint = f"did you mean '{suggestion}'?" if suggestion else f"available: {', '.join(built_in)}"
    remedy = (
        "correct its id" if disabled else f"correct its id, or add {', '.join(missing)} to define your own objective"
    )
    raise _error(entry, f"Objective '{name}' is not a built-in objective ({hint}): {remedy}.")


def _convert_unit(row: Tree, change: Tree) -> Tree:
    """Return the objective with its limits and timer durations converted to the unit that ``change`` specifies."""
    old, new = str(row.get("unit")), str(change.get("unit", row.get("unit")))
    same_path = change.get("path", row.get("path")) == row.get("path")
    row = {key: value for key, value in row.items() if same_path or key != "measured_in"}
    if old == new or old not in UNITS or new not in UNITS:  # load_rows refuses unknown units
        return row
    factor = convert(1.0, old, new)
    if factor is not None:
        numbers = {key: _scaled(row[key], factor) for key in _KEYS_WITH_UNIT if key in row}
        return {**({"measured_in": old} if same_path else {}), **row, **numbers}
    # An incompatible unit is allowed only if the user also overrides the measurement path and all limits.
    if same_path or any(
        (_apply_change(row, change).get(key) or None) != (change.get(key) or None) for key in _KEYS_WITH_UNIT
    ):
        units = ", ".join(unit for unit in UNITS if convert(1.0, old, unit))
        problem = f"its limits are in {old}, which cannot be converted to unit '{new}'"
        raise _error(change, f"Objective '{row['id']}': {problem}: use one of {units}, or add a row with a new id.")
    return row


def _scaled(value: object, factor: float) -> object:
    if isinstance(value, dict):
        return {key: _scaled(nested, factor) for key, nested in value.items()}
    if isinstance(value, bool) or not isinstance(value, (int, float, str)):
        return value
    try:
        return float(f"{float(value) * factor:.12g}")  # avoid 0.30000000000000004
    except (ValueError, OverflowError):
        return value  # a JMESPath expression; its result is converted during judging


def _is_lone_target(limits: object) -> bool:
    return isinstance(limits, dict) and "target" in limits and "acceptable" not in limits


def _enforce_scale_targets(row: Tree, change: Tree) -> Tree:
    """Return the objective in which each lone target of a scale also replaces the other limits at that scale."""
    scales = dict(as_dict(row.get("scales")))
    for scale, limits in as_dict(change.get("scales")).items():
        if _is_lone_target(limits):
            levels = as_dict(row.get("limits")) | as_dict(scales[scale])
            scales[scale] = dict.fromkeys(levels, as_dict(limits)["target"]) | as_dict(limits)
    return {**row, "scales": scales} if scales else row


def _apply_change(row: Tree, change: Tree) -> Tree:
    if _is_lone_target(change.get("limits")):
        row = {key: value for key, value in row.items() if key not in ("limits", "scales")}
    merged = {**row, **change}
    if "advisory" not in change:
        merged.pop("advisory", None)  # a report-only objective becomes enforced when the user changes it
    if "folded" not in change:
        merged.pop("folded", None)  # the summary lists what the user cares about
    # An if_missed text that does not quote the value may be true only for the built-in limit.
    limits = () if "{value}" in str(row.get("if_missed")) else ("limits", "scales")
    if "if_missed" not in change and change.keys() & {"path", "direction", "unit", "label", *limits}:
        merged.pop("if_missed", None)
    if "sentence" in change and "junit_name" not in change:
        # Drop the built-in JUnit name, so that the test case is named after the user's new description.
        merged.pop("junit_name", None)
    for key in _MERGED_KEYS:
        if isinstance(row.get(key), dict) and isinstance(change.get(key), dict):
            merged[key] = as_dict(row[key]) | as_dict(change[key])
    old_scales, new_scales = row.get("scales"), change.get("scales") or {}
    if isinstance(old_scales, dict) and isinstance(new_scales, dict):
        general_limits = as_dict(change.get("limits"))
        scales = {
            scale: {level: limit for level, limit in limits.items() if level not in general_limits}
            for scale, limits in old_scales.items()
            if isinstance(limits, dict)
        }
        for scale, limits in new_scales.items():
            scales[scale] = {**scales.get(scale, {}), **limits} if isinstance(limits, dict) else limits
        merged["scales"] = {scale: limits for scale, limits in scales.items() if limits}
    return merged
