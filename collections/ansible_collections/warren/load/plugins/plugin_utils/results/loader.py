# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Load the results.json of any release."""

from __future__ import annotations

import datetime
import re
from pathlib import Path

from ...module_utils.records.shapes import Damaged
from ...module_utils.text import untrusted
from .migration import migrate
from .model import Results
from .plain_data import plain
from .results_error import ResultsError, damaged
from .stored_files import read_json

SCHEMA = 1


def load(path: Path, *, masked: bool = True) -> Results:
    """Load a results.json in today's shape. Raises ResultsError if it is unreadable, damaged or has another schema.

    Secrets are masked, because an older version or a manual edit may have left some in the file.
    ``masked=False`` skips this slow step. The caller must then mask and sanitize any text that it displays.
    """
    try:
        document = read_json(path)
        if masked:
            document = plain(untrusted.clean(document, untrusted.sanitise_text))
    except OSError as error:
        raise ResultsError(f"{path} cannot be read ({error.strerror})", "name another run") from error
    except untrusted.TooLarge as error:
        raise ResultsError(str(error)) from error
    except ValueError as error:
        raise ResultsError(f"{path} is not JSON ({error})", "name another run") from error
    if not isinstance(document, dict) or not isinstance(document.get("schema"), int):
        raise ResultsError(f"{path} is not a results document", "name a run's results.json, or its folder")
    if document["schema"] != SCHEMA:
        raise ResultsError(
            f"{path} has schema {document['schema']}, and this version of warren.load reads schema {SCHEMA}",
            "use the version that wrote it",
        )
    section_types = {"run": dict, "environment": dict, "measurements": dict, "findings": list, "judgement": dict}
    missing = [name for name, section_type in section_types.items() if not isinstance(document.get(name), section_type)]
    if missing or not isinstance(document["judgement"].get("objectives"), list):
        raise ResultsError(f"{path} lacks {', '.join(missing or ['objectives'])}", "name a complete results.json")
    try:
        return migrate(document)
    except Damaged as damage:
        raise damaged(path, damage) from damage


def parse_timestamp(value: object) -> datetime.datetime | None:
    """Parse a timestamp given as ISO 8601 text or Unix seconds. Return None if it is neither."""
    try:
        if isinstance(value, (int, float)) and not isinstance(value, bool):
            return datetime.datetime.fromtimestamp(float(value), datetime.UTC)
        text = str(value)
        if re.fullmatch(r"\d+(\.\d+)?", text):
            return datetime.datetime.fromtimestamp(float(text), datetime.UTC)
        parsed = datetime.datetime.fromisoformat(text)
    except ValueError, OverflowError, OSError:
        return None
    return parsed if parsed.tzinfo else parsed.replace(tzinfo=datetime.UTC)
