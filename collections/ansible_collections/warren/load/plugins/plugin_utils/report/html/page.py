# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Render report.html: one file that opens offline. PRIVATE to the collection.

This folder has no __init__.py, so that it cannot shadow the standard library's ``html``.
"""

from __future__ import annotations

import base64
import functools
import hashlib
import json
import os
import typing as t
import urllib.parse
from pathlib import Path

import jinja2
from markupsafe import Markup

from ansible_collections.warren.load.plugins.module_utils.masking import Secrets
from ansible_collections.warren.load.plugins.plugin_utils._common.columns import clean
from ansible_collections.warren.load.plugins.plugin_utils.report.content import Objective, Report, content

from . import charts, plotly_js

_TEMPLATES = Path(__file__).with_name("templates")
# The objectives whose values head the page, if the run measured them.
_HEADLINE = (
    "api-latency-p50",
    "api-latency-p99",
    "service-creation",
    "scheduler-latency",
    "containers-running",
    "manager-memory",
)
_JSON_ESCAPES = str.maketrans({"<": "\\u003c"})  # only "<" can end a script element


def render(document: dict[str, t.Any], folder: Path) -> bytes:
    """The page of a run whose samples are in ``folder``."""
    report = content(document)
    # Chart text also comes from sample files, which an older release may have stored unmasked.
    masked = functools.cache(Secrets().out_of)
    found = charts.charts(document, folder)
    return with_charts(
        "page.html.j2",
        _mapped({chart.id: chart.figure for chart in found}, masked),
        report=report,
        headline=_headline(report),
        charts=[
            {
                "id": chart.id,
                **_mapped({"title": chart.title, "summary": chart.summary, **chart.table._asdict()}, masked),
            }
            for chart in found
        ],
    )


def with_charts(template: str, figures: dict[str, t.Any], **values: t.Any) -> bytes:
    """A page whose template gets ``values``, the style sheet, and the scripts that draw Plotly ``figures``."""
    plotly = plotly_js.bundle() if figures else None
    script = _read("charts.js") + _read("loader.js")
    page = _template(template).render(
        **values,
        plotly=plotly,
        policy=_policy([script, plotly.source] if plotly else []),
        style=Markup(_read("page.css")),
        script=Markup(script),
        figures=Markup(json.dumps(figures, separators=(",", ":"), allow_nan=False).translate(_JSON_ESCAPES)),
    )
    return page.encode("utf-8", "replace")


def report_link(run: Path, folder: Path) -> str:
    """The link from a page in ``folder`` to the report in the folder ``run``; empty if that has none."""
    report = run / "report.html"
    return urllib.parse.quote(os.fsencode(os.path.relpath(report, folder))) if os.path.isfile(report) else ""


def _headline(report: Report) -> list[Objective]:
    """The objectives for the row of tiles. Other scenarios fill it with their own that have levels."""
    judged = {row.id: row for row in report.objectives if row.kind == "judged"}
    names = dict.fromkeys([*_HEADLINE, *(row.id for row in judged.values() if row.acceptable)])
    return [judged[name] for name in names if name in judged][: len(_HEADLINE)]


def _policy(scripts: t.Sequence[str]) -> str:
    """A Content-Security-Policy that allows these scripts and no network. Plotly needs inline styles and images."""
    hashes = [f"'sha256-{base64.b64encode(hashlib.sha256(script.encode()).digest()).decode()}'" for script in scripts]
    allowed = " ".join(hashes) or "'none'"
    return (
        f"default-src 'none'; script-src {allowed}; style-src 'unsafe-inline'; img-src data: blob:; "
        "base-uri 'none'; form-action 'none'"
    )


def _mapped(value: t.Any, change: t.Callable[[str], str]) -> t.Any:
    """A copy of JSON data with ``change`` applied to each string value."""
    if isinstance(value, dict):
        return {key: _mapped(entry, change) for key, entry in value.items()}
    if isinstance(value, (list, tuple)):
        return [_mapped(entry, change) for entry in value]
    return change(value) if isinstance(value, str) else value


def _read(name: str) -> str:
    return (_TEMPLATES / name).read_text(encoding="utf-8")


@functools.cache
def _template(name: str) -> jinja2.Template:
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(_TEMPLATES),
        autoescape=True,
        undefined=jinja2.StrictUndefined,
        finalize=lambda value: value if isinstance(value, Markup) else clean(value),
        trim_blocks=True,
        lstrip_blocks=True,
    )
    return environment.get_template(name)
