# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Render a results document as GitHub Markdown: short enough for a comment on a pull request."""

from __future__ import annotations

import datetime
import re
import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import quantity
from ansible_collections.warren.load.plugins.plugin_utils.results.anatomy import MEANING

from .banner import figure_lines, render
from .columns import clean
from .wording import (
    MARK_SENTENCES,
    SIGNS,
    audit_text,
    calibration_text,
    decided_text,
    environment_facts,
    limit_text,
    seconds_text,
    touching,
    value_text,
    verdict_parts,
    worth_text,
)

LIMIT = 60_000  # characters; GitHub takes 65536 in a comment
MOST_FINDINGS = 15
_LONGEST = 600  # characters of one text
_MOST_FIGURES = 10_000
_SPECIAL = re.compile(r"([\\`*_\[\]|~])")
# "@name" would tell a person, "#12" would point at an issue: a character that takes no room parts them.
_MENTION = re.compile(r"([@#])(?=\w)")
_SEVERITY_SIGNS = {"problem": "❌", "warning": "⚠️", "note": "ℹ️"}
_VERDICT_SIGNS = {"pass": "✅", "fail": "❌", "inconclusive": "❔", "invalid": "⚠️", "not judged": "➖", "error": "❌"}


def markdown(document: dict[str, t.Any]) -> str:
    """The report: verdict, objectives, findings, and folded away the figures and the environment."""
    run = document["run"]
    incomplete = run.get("incomplete")
    verdict, reason = verdict_parts(document)
    sign = _VERDICT_SIGNS.get(document["judgement"]["verdict"], "➖")
    what = f"scale {run.get('scale') or 'custom'}"
    if run.get("scenario") not in (None, "load"):
        what = f"{run['scenario']}, {what}"
    size = f", {run['services']} services of {run['replicas']}" if run.get("services") and run.get("replicas") else ""
    lines = [f"### {sign} Warren load test: {verdict.partition(' ')[2]}", "", f"**{escaped(reason)}**", ""]
    if incomplete:
        lines += [f"> **Incomplete**: {escaped(incomplete)}.", ""]
    duration = run.get("duration")
    took = f", {duration:.0f} s" if isinstance(duration, (int, float)) else ""
    lines += [f"Run `{clean(run.get('id')).replace('`', '')}`: {escaped(what + size + took)}.", ""]
    lines += [f"Generator: {escaped(audit_text(document))}.", ""]
    if alone := calibration_text(document):
        lines += [f"Calls to a dummy server on its own host took: {escaped(alone)}.", ""]
    for mark in run.get("marks") or []:
        lines += [f"> {escaped(MARK_SENTENCES.get(mark, mark))}"]
    if run.get("marks"):
        lines.append("")
    lines += [*_table(document["judgement"]["objectives"]), *_findings(document["findings"])]
    lines += _anatomy(document.get("anatomy") or [])
    figures = render(figure_lines(document)).replace("```", "")[:_MOST_FIGURES]
    lines += ["<details><summary>Figures</summary>", "", "```text", figures, "```", "", "</details>", ""]
    lines += _slowest(document["measurements"].get("latency") or {})
    lines += ["<details><summary>Environment</summary>", "", "| | |", "|---|---|"]
    lines += [f"| {escaped(name)} | {escaped(text)} |" for name, text in environment_facts(document)]
    if run.get("started"):
        lines.append(f"| Started | {escaped(run['started'])} |")
    lines += ["", "</details>", ""]
    return "\n".join(lines)


def escaped(text: t.Any, longest: int = _LONGEST) -> str:
    """A text that Markdown shows as it is, in one line of at most ``longest`` characters."""
    bare = " ".join(clean(text).split())
    if len(bare) > longest:
        bare = bare[: longest - 1] + "…"
    bare = _SPECIAL.sub(r"\\\1", bare.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;"))
    return _MENTION.sub("\\1\u200b", bare)


def _table(rows: t.Sequence[t.Mapping[str, t.Any]]) -> list[str]:
    if not rows:
        return []
    marked = any(touching(entry) for entry in rows)
    head = ["", "Objective", "Value", "Target", "Acceptable", "Level", "Verdict", *(["On"] if marked else [])]
    lines = [f"| {' | '.join(head)} |", "|:-:|---|--:|---|---|---|---|" + ("---|" if marked else "")]
    for entry in rows:
        verdict = f"{entry['verdict']}: {entry['note']}" if entry["note"] else decided_text(entry)
        cells = [
            SIGNS.get(entry["verdict"], "–"),
            entry["label"],
            worth_text(entry) or value_text(entry),
            limit_text(entry, "target"),
            limit_text(entry, "acceptable"),
            entry["level"] or "–",
            verdict,
            *(["+".join(touching(entry))] if marked else []),
        ]
        lines.append(f"| {' | '.join(escaped(cell, 200) for cell in cells)} |")
    return [*lines, ""]


def _anatomy(steps: t.Sequence[t.Mapping[str, t.Any]]) -> list[str]:
    if not steps:
        return []
    lines = ["**Where the time goes** from a create until its containers are seen running, on average", ""]
    lines += ["| Step | | Takes | Timer |", "|---|---|--:|--:|"]
    for row in steps:
        timer = "–" if row["timer"] is None else seconds_text(0.0, row["timer"])
        lines.append(f"| {row['step']} | {MEANING[row['step']]} | {seconds_text(row['low'], row['high'])} | {timer} |")
    return [*lines, ""]


def _slowest(latency: t.Mapping[str, t.Any]) -> list[str]:
    """When the slowest calls were due, to be looked up in logs."""
    rows = latency.get("slowest") or []
    if not rows:
        return []
    lines = ["<details><summary>Slowest calls</summary>", "", "| Due, by the generator's clock | Call | Took | Error |"]
    lines.append("|---|---|--:|---|")
    for row in rows:
        due = datetime.datetime.fromtimestamp(row["due"], datetime.UTC).isoformat(timespec="milliseconds")
        cells = (due, row["method"], quantity(row["waited"], "ms"), row["error"])
        lines.append(f"| {' | '.join(escaped(cell, 200) for cell in cells)} |")
    return [*lines, "", "</details>", ""]


def _findings(findings: t.Sequence[t.Mapping[str, t.Any]]) -> list[str]:
    if not findings:
        return []
    lines = ["**Findings**", ""]
    lines += [
        f"- {_SEVERITY_SIGNS.get(finding['severity'], '-')} {escaped(finding['sentence'])}"
        for finding in findings[:MOST_FINDINGS]
    ]
    if len(findings) > MOST_FINDINGS:
        lines.append(f"- and {len(findings) - MOST_FINDINGS} more in report.txt")
    return [*lines, ""]
