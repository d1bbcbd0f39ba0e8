"""The files that follow from the table of phases are up to date."""

from __future__ import annotations

import phase_files


def test_make_format_has_written_them():
    assert [path.name for path, wanted in phase_files.contents().items() if path.read_text() != wanted] == []
