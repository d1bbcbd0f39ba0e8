# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Render a report as one HTML file that opens offline."""

from __future__ import annotations

import base64
import contextlib
import functools
import gzip
import hashlib
import importlib.util
import json
import os
import statistics
import typing as t
import urllib.parse
from pathlib import Path

import jinja2
import jinja2.bccache
from markupsafe import Markup

from ....module_utils.files import write_whole
from ....module_utils.text.masking import Secrets
from ....module_utils.text.units import number
from ...ansible_glue import bytecode, shell
from ...display.columns import clean
from ...results.plain_data import map_strings
from ..model import Report, ReportedObjective
from ..wording import log_labels

_TEMPLATES = Path(__file__).with_name("templates")
# The objectives that are shown as tiles at the top of the page, if the run measured them.
_HEADLINE = (
    "api-latency-p50",
    "api-latency-p99",
    "service-creation",
    "scheduler-latency",
    "containers-running",
    "manager-memory",
)
# A dot plot's axis spans at least this fraction of its middle value, so that tiny differences are not magnified.
_MIN_SPAN = 0.2
_JSON_ESCAPES = str.maketrans({"<": "\\u003c"})  # only "<" can end a script element


def report_page(report: Report, folder: Path) -> bytes:
    """Render a report as an HTML page. Its links are relative to ``folder``, where it will be stored."""
    # Mask secrets in chart text, because it comes from sample files that an older release may not have masked.
    mask = functools.cache(Secrets().out_of)
    figures = {chart.id: map_strings(chart.figure, mask) for chart in report.charts}
    figures |= {chart.id: chart.figure for section in report.sections for chart in section.charts}
    plotly = plotly_bundle() if figures else None
    script = _read("charts.js") + _read("loader.js")
    page = _template().render(
        report=report,
        headline=_headline_objectives(report),
        mask=lambda value: map_strings(value, mask),
        href=functools.partial(_href, folder),
        logs=[(label, urllib.parse.quote(path)) for label, path in log_labels(report.logs)],
        plot=_dot_plot,
        plotly=plotly,
        policy=_content_security_policy([script, plotly.source] if plotly else []),
        style=Markup(_read("page.css") + (_read("sections.css") if report.sections else "")),
        script=Markup(script),
        figures=Markup(json.dumps(figures, separators=(",", ":"), allow_nan=False).translate(_JSON_ESCAPES)),
    )
    return page.encode("utf-8", "replace")


def _href(folder: Path, link: Path | str) -> str:
    """Return the URL of a link, relative to ``folder``. Return "" if it points to a run that has no HTML report."""
    if isinstance(link, str):
        return link
    report = link / "report.html"
    return urllib.parse.quote(os.fsencode(os.path.relpath(report, folder))) if os.path.isfile(report) else ""


def _dot_plot(sides: t.Mapping[str, t.Sequence[float]]) -> dict[str, object]:
    """Lay out a dot plot that compares groups of runs: one dot per run, and the mean of each group.

    Positions are percentages of the axis length.
    """
    values = [value for side in sides.values() for value in side]
    middle = (min(values) + max(values)) / 2
    span = max(max(values) - min(values), _MIN_SPAN * abs(middle)) or 1
    mean = statistics.geometric_mean if min(values) > 0 else statistics.fmean
    low = middle - span / 2

    def x(value: float) -> str:
        return f"{100 * (value - low) / span:.1f}%"

    rows = [
        {"side": name, "mean": x(mean(side)), "dots": [(x(value), number(value)) for value in side]}
        for name, side in sides.items()
        if side
    ]
    return {"low": number(low), "high": number(low + span), "rows": rows}


def _headline_objectives(report: Report) -> list[ReportedObjective]:
    """Return the objectives to show as tiles at the top of the page.

    The key objectives come first. Any remaining tiles show objectives that define a limit for the "acceptable" level.
    """
    judged = {row.id: row for row in report.objectives if row.kind == "judged"}
    names = dict.fromkeys([*_HEADLINE, *(row.id for row in judged.values() if row.acceptable)])
    return [judged[name] for name in names if name in judged][: len(_HEADLINE)]


def _content_security_policy(scripts: t.Sequence[str]) -> str:
    """Return a Content-Security-Policy that allows these scripts and no network. Plotly needs inline styles."""
    hashes = [f"'sha256-{base64.b64encode(hashlib.sha256(script.encode()).digest()).decode()}'" for script in scripts]
    allowed = " ".join(hashes) or "'none'"
    return (
        f"default-src 'none'; script-src {allowed}; style-src 'unsafe-inline'; img-src data: blob:; "
        "base-uri 'none'; form-action 'none'"
    )


def _read(name: str) -> str:
    return (_TEMPLATES / name).read_text(encoding="utf-8")


class _TemplateCache(jinja2.FileSystemBytecodeCache):
    def dump_bytecode(self, bucket: jinja2.bccache.Bucket) -> None:
        with contextlib.suppress(OSError):  # the folder may be gone
            super().dump_bytecode(bucket)


@functools.cache
def _template() -> jinja2.Template:
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(_TEMPLATES),
        bytecode_cache=_TemplateCache(bytecode.CACHE),
        autoescape=True,
        undefined=jinja2.StrictUndefined,
        finalize=lambda value: value if isinstance(value, Markup) else clean(value),
        trim_blocks=True,
        lstrip_blocks=True,
    )
    return environment.get_template("page.html.j2", globals={"pip_install": shell.pip_install})


class PlotlyBundle(t.NamedTuple):
    """Plotly's script, its license header, and the script gzipped and base64-encoded."""

    source: str
    licence: str
    packed: str


def plotly_bundle() -> PlotlyBundle | None:
    """Return Plotly's bundle without importing the package, or None if it is not installed."""
    spec = importlib.util.find_spec("plotly")
    folders = (spec.submodule_search_locations if spec else None) or []
    paths = (Path(folder, "package_data", "plotly.min.js") for folder in folders)
    return next((_read_bundle(path) for path in paths if path.is_file()), None)


@functools.cache
def _read_bundle(path: Path) -> PlotlyBundle:
    source = path.read_text(encoding="utf-8")
    header = source.partition("*/")[0] if source.startswith("/*") else ""
    licence = ". ".join(filter(None, (line.strip("/*! .") for line in header.splitlines())))
    return PlotlyBundle(source, licence, base64.b64encode(_packed(source.encode())).decode())


def _packed(script: bytes) -> bytes:
    """Gzip a script, once for all runs of a series."""
    path = Path(bytecode.CACHE, f"{hashlib.sha256(script).hexdigest()}.js.gz")
    with contextlib.suppress(OSError):
        return path.read_bytes()
    packed = gzip.compress(script, 6, mtime=0)
    with contextlib.suppress(OSError):  # the folder may be gone
        write_whole(path, packed)
    return packed
