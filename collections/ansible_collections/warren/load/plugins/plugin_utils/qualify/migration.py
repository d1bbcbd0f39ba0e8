# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the parts of a stored scorecard the objectives that today's rows read."""

from __future__ import annotations

from ...module_utils.judge import row_defaults
from ...module_utils.judge.judging import judge
from ...module_utils.judge.rows import SCORECARD, load_rows
from ..measure.processes.kept import kept_metrics
from ..results.model import Results
from ..run.end.verdict import judge_again
from .rows import LEAKS


def migrate_part(name: str, document: Results) -> None:
    """Add the objectives on leaks to the results of a release up to 0.9, which has only their counts."""
    measurements, judgement = document["measurements"], document["judgement"]
    is_judged = "kept" in measurements or any(row["id"] in LEAKS.proof for row in judgement["objectives"])
    if is_judged or name not in LEAKS.parts:
        return
    measurements["kept"] = kept_metrics(measurements)
    rows = load_rows([row_defaults.built_in()[objective] for objective in LEAKS.proof])
    leaks = judge(measurements, {}, rows, scale="custom", scenario=SCORECARD)
    judgement["objectives"] += leaks["judgements"]
    if leaks["verdict"] == "fail":
        document["judgement"] = judge_again(document, (), ())
