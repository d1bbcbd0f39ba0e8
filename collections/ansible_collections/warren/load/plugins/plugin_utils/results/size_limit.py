# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep results.json below its size limit."""

from __future__ import annotations

import copy
from collections.abc import Iterator

from ...module_utils.records.record import Record
from ...module_utils.text.units import truncate_list
from .model import FindingRow, Results, Truncation
from .plain_data import encode
from .results_error import ResultsError

LIMIT = 1_000_000  # the maximum size of results.json, in bytes

_TRUNCATION_THRESHOLD = 40  # a mapping or a list of measurements is truncated only if it has more entries than this
_Container = dict[str, object] | list[object]


def truncate_to_fit(document: Results, limit: int = LIMIT) -> Results:
    """Truncate the document's longest lists and mappings until it fits in ``limit`` bytes.

    Measurements are truncated first, and other parts only if that is not enough. The truncations are listed under the
    key ``truncated`` and reported in a finding.
    """
    if len(encode(document)) <= limit:
        return document
    document = copy.deepcopy(document)
    cuts: dict[str, Truncation] = {}
    measurement_parts = ("measurements", "audit", "cleanup", "plan")
    for parts, min_length in ((measurement_parts, _TRUNCATION_THRESHOLD), (tuple(document), 4)):
        while len(encode(_with_truncation_notice(document, cuts))) > limit:
            oversized = [
                entry
                for part in parts
                for entry in _nested_collections(document.get(part), part)
                if len(entry[1]) > (min_length if isinstance(entry[1], list) else _TRUNCATION_THRESHOLD)
            ]
            longest = max((len(entry) for _path, entry in oversized), default=0)
            if not longest:
                break
            for path, entry in oversized:
                if len(entry) > longest // 2:
                    new_length = max(longest // 2, min_length)
                    cuts.setdefault(path, {"path": path, "of": len(entry), "kept": new_length})["kept"] = new_length
                    _truncate(entry, new_length)
    document = _with_truncation_notice(document, cuts)
    if len(encode(document)) > limit:
        raise ResultsError(
            f"The results do not fit into {limit} bytes: report this as a bug, and attach the work folder of the run."
        )
    return document


def _with_truncation_notice(document: Results, cuts: dict[str, Truncation]) -> Results:
    """Return the document with its truncations listed under the key ``truncated`` and reported in a finding."""
    if not cuts:
        return document
    descriptions = [f"{cut['path']} ({cut['kept']} of {cut['of']} entries kept)" for cut in cuts.values()]
    finding: FindingRow = {
        "id": "truncated",
        "severity": "warning",
        "sentence": f"The results were too large for one document, and were truncated: {truncate_list(descriptions)}.",
        "because": "results.json is limited to 1 MB, and its key `truncated` lists what was cut. The complete "
        "series are in samples/.",
    }
    return {**document, "findings": [finding, *document["findings"]], "truncated": list(cuts.values())[:50]}


def _nested_collections(value: object, path: str) -> Iterator[tuple[str, _Container]]:
    """Yield the path and the value of every nested list and mapping. A record needs all of its fields."""
    if isinstance(value, (dict, list)):
        if not isinstance(value, Record):
            yield path, value
        for name, entry in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _nested_collections(entry, f"{path}.{name}")


def _truncate(value: _Container, new_length: int) -> None:
    """Truncate a list or mapping in place to its first ``new_length`` entries."""
    if isinstance(value, list):
        del value[new_length:]
    else:
        for name in list(value)[new_length:]:
            del value[name]
