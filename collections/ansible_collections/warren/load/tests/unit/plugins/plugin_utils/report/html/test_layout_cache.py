# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The runs of a series share the packed Plotly script and the compiled templates."""

from __future__ import annotations

from unittest.mock import Mock

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import bytecode
from ansible_collections.warren.load.plugins.plugin_utils.report.html import layout


def test_a_later_run_neither_packs_nor_compiles(tmp_path, monkeypatch):
    monkeypatch.setattr(bytecode, "CACHE", str(tmp_path))
    packed, _template = layout._packed(b"script"), layout._template.__wrapped__()
    monkeypatch.setattr(layout.gzip, "compress", Mock(side_effect=AssertionError))
    monkeypatch.setattr(layout.jinja2.Environment, "compile", Mock(side_effect=AssertionError))
    assert layout._packed(b"script") == packed
    assert layout._template.__wrapped__().name == "page.html.j2"


def test_the_folder_may_be_gone(tmp_path, monkeypatch):
    monkeypatch.setattr(bytecode, "CACHE", str(tmp_path / "gone"))
    assert layout.gzip.decompress(layout._packed(b"script")) == b"script"
    assert layout._template.__wrapped__().name == "page.html.j2"
