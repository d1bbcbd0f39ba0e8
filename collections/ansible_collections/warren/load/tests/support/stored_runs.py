# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files that each release stored, and many runs made from one of them.

To record a release, pack one of its runs as ``results``, and its comparisons as ``series/ID``, without their HTML
pages: ``python -m zipfile -c tests/unit/compat/released/COMMIT/stored.zip results series``.
"""

from __future__ import annotations

import atexit
import datetime
import json
import shutil
import tempfile
import typing as t
import zipfile
from pathlib import Path

from ansible_collections.warren.load.plugins.plugin_utils.results.migration import migrate

RELEASED = Path(__file__).parents[1] / "unit/compat/released"
RELEASES = sorted(path.parent.name for path in RELEASED.glob("*/stored.zip"))


def _unpack() -> Path:
    """Unpack each release's stored.zip into a temporary folder that lasts as long as this process."""
    folder = Path(tempfile.mkdtemp(prefix="warren-load-releases-"))
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    for release in RELEASES:
        with zipfile.ZipFile(RELEASED / release / "stored.zip") as archive:
            archive.extractall(folder / release)
    return folder


UNPACKED = _unpack()  # has COMMIT/results for every release, and COMMIT/series for some
FIRST = datetime.datetime(2026, 11, 1, 2, tzinfo=datetime.UTC)
HOSTILE = '</script><img src=x onerror=alert(1)>{{7*7}}%{x}\\"\x1b[31m\nBenchmarkForged 1 1 ns/op\u2028# EOF'


def leaves(tree: object, path: tuple[object, ...] = ()) -> t.Iterator[tuple[tuple[object, ...], object]]:
    """Yield the path and the value of each scalar in a JSON document."""
    if isinstance(tree, (dict, list)):
        for key, branch in tree.items() if isinstance(tree, dict) else enumerate(tree):
            yield from leaves(branch, (*path, key))
    else:
        yield path, tree


def run(number: int, p50: float = 2.0, version: str = "v1.6.0", **fields: t.Any) -> dict[str, t.Any]:
    """The results of the run on day ``number``, with an API latency ``p50`` in ms and other ``fields`` of ``run``."""
    document: dict[str, t.Any] = dict(migrate(json.loads((UNPACKED / "7f81323/results/results.json").read_bytes())))
    started = FIRST + datetime.timedelta(days=number)
    document["run"] |= {"id": f"{started:%Y%m%d-%H%M%S}-{number:04x}", "started": started.isoformat(), **fields}
    digest = version.encode().hex()[::-1].ljust(64, "0")[:64]
    document["environment"]["program"] = {"name": "warren", "simulator": False, "version": version, "sha256": digest}
    document["measurements"]["latency"]["response_time"]["p50"] = {"value": p50, "unit": "ms"}
    return document


def objective(document: dict[str, t.Any], name: str, value: float, unit: str, **fields: str) -> dict[str, t.Any]:
    """The document, with the judgement of a user's own objective."""
    entry = {"id": name, "label": name, "sentence": name, "source": name, "statistic": "", "direction": "below"}
    entry |= {"inclusive": False, "value": value, "unit": unit, "low": None, "high": None, "n": None, "level": "target"}
    entry |= {"verdict": "pass", "limit": None, "limits": {}, "marks": [], "note": "", "advice": [], **fields}
    document["judgement"]["objectives"].append(entry)
    return document


def store(home: Path, *documents: dict[str, t.Any]) -> None:
    """Write each document into a folder of its own below ``home``."""
    for document in documents:
        folder = home / document["run"]["id"]
        folder.mkdir(parents=True)
        (folder / "results.json").write_text(json.dumps(document, indent=1), encoding="utf-8")
