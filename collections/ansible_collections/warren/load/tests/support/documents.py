# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Results documents for tests that need only some of their parts."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.records.shapes import fields_of
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Results


def document_with(parts: t.Mapping[str, t.Any]) -> t.Any:
    """Return a document with these parts, in which the others are empty, and records are loaded as from a file."""
    document = {"environment": {}, "measurements": {}, "audit": {}, "findings": [], "files": [], **parts}
    document["run"] = {"started": None, "marks": [], "phases": [], **parts.get("run", {})}
    document["judgement"] = {"objectives": [], **parts.get("judgement", {})}
    for name in document.keys() & {"measurements", "audit", "histories"}:
        document[name] = fields_of(Results)[name].load(document[name])
    return document
