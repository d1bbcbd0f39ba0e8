# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The results document (results.json) and the folder that it lies in. PRIVATE to the collection."""

from __future__ import annotations

import contextlib
import copy
import datetime
import gzip
import json
import math
import os
import re
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.files import write_whole
from ansible_collections.warren.load.plugins.module_utils.masking import NOTHING_KNOWN, REMOVED, Secrets, is_secret
from ansible_collections.warren.load.plugins.module_utils.node import state_folder
from ansible_collections.warren.load.plugins.module_utils.objectives.judging import conclude
from ansible_collections.warren.load.plugins.module_utils.units import some

from . import shortages
from .anatomy import anatomy
from .timeline import timeline

SCHEMA = 1
LIMIT = 1_000_000  # bytes of results.json
_LONG_TEXT = 2000  # characters of one text in it


_CUT_LEAST = 40  # entries: a shorter list or mapping of measurements is not cut, nor a shorter mapping of anything
SAMPLES = 256 * untrusted.MEGABYTE  # bytes of one file of samples, unpacked: a million calls take 40 MB
# The fields of the document that hold a digest, which somebody compares.
_DIGESTS = ("sha256", "pin", "binary_sha256", "services_file", "scenario_file", "objectives_file")
_DIGEST = re.compile(r"[0-9a-f]{64}")
_NAMES = ("id", "name", "host", "node", "process", "phase", "run_id", "scale", "scenario", "kind")
_NAME = re.compile(r"[a-z0-9][a-z0-9_.-]{0,39}")


class ResultsError(Exception):
    """Results that cannot be written; str() is one sentence with the remedy."""










def run_id(run: dict[str, t.Any]) -> str:
    """The id of a run, which names its folder. Raises ResultsError for what cannot be one."""
    found = str(run.get("id") or "")
    if not state_folder.NAME.fullmatch(found):
        raise ResultsError(f"run.id is {run.get('id')!r}: give the id of the run, such as 20261123-120102-4f1a.")
    return found


def load(path: Path, *, masked: bool = True) -> dict[str, t.Any]:
    """A results document from a file. Raises ResultsError for what is none that this version reads.

    An older version, or a person, may have left secrets in it. Masking them takes most of the time; a caller that turns
    it off has to mask and clean every text that it shows.
    """
    try:
        document = untrusted.load_json(untrusted.read_file(path), str(path))
        if masked:
            document = plain(untrusted.clean(document, untrusted.lines))
    except OSError as error:
        raise ResultsError(f"{path} cannot be read ({error.strerror}): name another run.") from error
    except untrusted.TooLarge as error:
        raise ResultsError(str(error)) from error
    except ValueError as error:
        raise ResultsError(f"{path} is not JSON ({error}): name another run.") from error
    if not isinstance(document, dict) or not isinstance(document.get("schema"), int):
        raise ResultsError(f"{path} is not a results document: name a run's results.json, or its folder.")
    if document["schema"] != SCHEMA:
        raise ResultsError(
            f"{path} has schema {document['schema']}, and this version of warren.load reads schema {SCHEMA}: use the "
            "version that wrote it."
        )
    kinds = {"run": dict, "environment": dict, "measurements": dict, "findings": list, "judgement": dict}
    missing = [name for name, kind in kinds.items() if not isinstance(document.get(name), kind)]
    if missing or not isinstance(document["judgement"].get("objectives"), list):
        raise ResultsError(f"{path} lacks {', '.join(missing or ['objectives'])}: name a complete results.json.")
    return document


@contextlib.contextmanager
def whole(*paths: Path) -> t.Iterator[None]:
    """Turns what a damaged results document does to those who read it into one sentence."""
    try:
        yield
    except (KeyError, TypeError, ValueError, AttributeError, IndexError, ArithmeticError) as error:
        names = " or ".join(str(path) for path in paths)
        raise ResultsError(f"{names} is damaged ({type(error).__name__}: {error}): name another run.") from error


def find_run(results_dir: str, wanted: str) -> Path:
    """The results.json of a run: by its id, as ``latest`` or ``previous`` (the one before the latest), or by a path.

    Raises ResultsError with one sentence that lists what is there.
    """
    home = run_folder(results_dir, "")
    runs = runs_in(home)
    name = wanted
    link = home / wanted
    if wanted in ("latest", "previous") and not (link.is_symlink() and (link / "results.json").is_file()):
        newest = runs[-1] if runs else ""
        name = newest if wanted == "latest" else ""
    if wanted == "previous" and not name:
        target = (home / "latest").resolve().name
        before = [run for run in runs if run < target] if target in runs else runs[:-1]
        name = before[-1] if before else ""
    typed = Path(os.path.abspath(os.path.expanduser(wanted)))
    candidates = [home / name / "results.json"] if name else []
    if "/" in wanted or wanted.endswith(".json"):
        candidates += [typed, typed / "results.json"]
    for candidate in candidates:
        if candidate.is_file():
            return candidate.resolve()
    there = "the folder has no runs yet"
    if runs:
        shown = ", ".join(reversed(runs[-5:]))
        there = f"the folder has {shown}" + (f" and {len(runs) - 5} older" if len(runs) > 5 else "")
    told = "no results before the latest run" if wanted == "previous" else f"no results of the run '{wanted}'"
    raise ResultsError(f"There are {told} in {home}: {there}; give a run id, `latest`, `previous`, or a path.")


def runs_in(home: Path) -> list[str]:
    """The ids of all runs with results in a folder, oldest first: an id begins with the time."""
    try:
        return sorted(
            entry.name
            for entry in home.iterdir()
            if not entry.is_symlink() and state_folder.NAME.fullmatch(entry.name) and (entry / "results.json").is_file()
        )
    except OSError:
        return []


def plain(value: t.Any, key: str = "", secrets: Secrets = NOTHING_KNOWN) -> t.Any:
    """A copy that is JSON and holds no secret: tagged types become plain, NaN becomes null, long texts are cut.

    Texts are masked, those that are counted by a mapping too; fields, names and ids are not, nor are digests.
    """
    if is_secret(key) and not isinstance(value, (dict, list, bool)):
        return None if value is None else REMOVED
    if isinstance(value, dict):
        return {_field(str(name), secrets): plain(entry, str(name), secrets) for name, entry in value.items()}
    if isinstance(value, (list, tuple, set)):
        return [plain(entry, key, secrets) for entry in value]
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, int):
        return int(value)
    if isinstance(value, float):
        return float(value) if math.isfinite(value) else None
    text = str(value)
    if (key.partition("@")[0] in _DIGESTS and _DIGEST.fullmatch(text)) or (key in _NAMES and _NAME.fullmatch(text)):
        return text
    text = secrets.out_of(text)
    return text if len(text) <= _LONG_TEXT else text[: _LONG_TEXT - 1] + "…"


def _field(name: str, secrets: Secrets) -> str:
    return name if _NAME.fullmatch(name) else secrets.out_of(name)


def cleared(name: str, content: bytes, secrets: Secrets) -> bytes:
    """The content of a file of samples, or of the journal, without secrets; the very same where there are none.

    Raises untrusted.TooLarge, zlib.error or EOFError for what cannot be read.
    """
    packed = name.endswith(".gz")
    text = (untrusted.unpack(content, name, SAMPLES) if packed else content).decode("utf-8", "replace")
    secrets = secrets.found_in(text)
    without = secrets.out_of(text)
    if without == text:
        return content
    if ".jsonl" in name:
        without = "\n".join(_event(line, secrets) for line in text.split("\n"))
    found = without.encode("utf-8", "replace")
    return gzip.compress(found, mtime=0) if packed else found


def _event(line: str, secrets: Secrets) -> str:
    """A line of the journal, which stays JSON."""
    without = secrets.out_of(line)
    if without == line:
        return line
    try:
        return json.dumps(plain(untrusted.load_json(line), secrets=secrets))
    except ValueError:
        return without


def bounded(document: dict[str, t.Any], limit: int = LIMIT) -> dict[str, t.Any]:
    """The document, with its longest lists and mappings cut until it fits, and with a finding that says what was cut.

    Measurements are cut first; the rest only if that is not enough. ``truncated`` holds for each cut
    ``{path, kept, of}``.
    """
    if len(encode(document)) <= limit:
        return document
    document = copy.deepcopy(document)
    cuts: dict[str, dict[str, t.Any]] = {}
    measured = ("measurements", "audit", "cleanup", "plan")
    for parts, least in ((measured, _CUT_LEAST), (tuple(document), 4)):
        while len(encode(_with_cuts(document, cuts))) > limit:
            found = [
                entry
                for part in parts
                for entry in _containers(document.get(part), part)
                if len(entry[1]) > (least if isinstance(entry[1], list) else _CUT_LEAST)
            ]
            longest = max((len(entry) for _path, entry in found), default=0)
            if not longest:
                break
            for path, entry in found:
                if len(entry) > longest // 2:
                    kept = max(longest // 2, least)
                    cuts.setdefault(path, {"path": path, "of": len(entry)})["kept"] = kept
                    _cut(entry, kept)
    document = _with_cuts(document, cuts)
    if len(encode(document)) > limit:
        raise ResultsError(
            f"The results do not fit into {limit} bytes: report this as a bug, and attach the work folder of the run."
        )
    return document


def _with_cuts(document: dict[str, t.Any], cuts: dict[str, dict[str, t.Any]]) -> dict[str, t.Any]:
    """The document with what was cut of it, in ``truncated`` and in a finding."""
    if not cuts:
        return document
    told = [f"{cut['path']} ({cut['kept']} of {cut['of']} entries kept)" for cut in cuts.values()]
    finding = {
        "id": "truncated",
        "severity": "warning",
        "sentence": f"The results were too large for one document, and were truncated: {some(told)}.",
        "because": "results.json is limited to 1 MB, and its key `truncated` lists what was cut. The complete "
        "series are in samples/.",
    }
    return {**document, "findings": [finding, *document["findings"]], "truncated": list(cuts.values())[:50]}


def encode(document: dict[str, t.Any]) -> bytes:
    """The bytes of a JSON document: stable, readable, strict."""
    return (json.dumps(document, indent=1, ensure_ascii=False, allow_nan=False) + "\n").encode("utf-8", "replace")


def run_folder(results_dir: str, run_id: str) -> Path:
    """The folder of a run's results; it need not exist."""
    return Path(os.path.abspath(os.path.expanduser(results_dir))) / run_id


def prepare(folder: Path) -> None:
    """Make the folder of a run, or say in a sentence why not."""
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise ResultsError(
            f"The results folder {folder} cannot be created ({error.strerror}): set warren_load_results_dir to a "
            "folder that can be written."
        ) from error


def write(path: Path, content: bytes) -> None:
    """Write a file as a whole or not at all. Raises ResultsError."""
    try:
        write_whole(path, content)
    except OSError as error:
        raise ResultsError(
            f"{path} cannot be written ({error.strerror}): free space or set warren_load_results_dir."
        ) from error


def part_with_earlier(home: Path, *, junit: bool) -> list[str]:
    """Remove what would stand for a run that begins and then ends without results: ``latest``, and with ``junit`` the
    junit.xml of an earlier run. Returns what was removed. Raises ResultsError where ``latest`` is no link of ours.
    """
    latest = home / "latest"
    if latest.exists() and not latest.is_symlink():
        raise ResultsError(
            f"{latest} is not a link to the newest run, so its contents could be mistaken for this run's results: "
            "move it away, or set warren_load_results_dir to another folder."
        )
    removed = []
    for path in (latest, *([home / "junit.xml"] if junit else [])):
        try:
            path.unlink()
            removed.append(path.name)
        except (FileNotFoundError, NotADirectoryError):
            continue
        except OSError as error:
            raise ResultsError(
                f"{path} of an earlier run cannot be removed ({error.strerror}): set warren_load_results_dir to a "
                "folder that can be written."
            ) from error
    return removed


def point_latest(folder: Path, name: str = "latest") -> bool:
    """Let ``name`` beside the folder point at it. False where it cannot (a file of that name, no symbolic links)."""
    latest = folder.parent / name
    part = folder.parent / f".latest.{os.getpid()}"
    try:
        if latest.exists() and not latest.is_symlink():
            return False
        part.symlink_to(folder.name)
        os.replace(part, latest)
    except OSError:
        return False
    return True


def moment(value: t.Any) -> datetime.datetime | None:
    """A time from ISO 8601 text or seconds since 1970; None for what is neither."""
    try:
        if isinstance(value, (int, float)) and not isinstance(value, bool):
            return datetime.datetime.fromtimestamp(float(value), datetime.UTC)
        text = str(value)
        if re.fullmatch(r"\d+(\.\d+)?", text):
            return datetime.datetime.fromtimestamp(float(text), datetime.UTC)
        found = datetime.datetime.fromisoformat(text)
    except (ValueError, OverflowError, OSError):
        return None
    return found if found.tzinfo else found.replace(tzinfo=datetime.UTC)




def _containers(value: t.Any, path: str) -> t.Iterator[tuple[str, t.Any]]:
    """Every list and mapping with its path."""
    if isinstance(value, (dict, list)):
        yield path, value
        for name, entry in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _containers(entry, f"{path}.{name}")


def _cut(value: t.Any, kept: int) -> None:
    """Keep the first entries of a list or mapping."""
    if isinstance(value, list):
        del value[kept:]
    else:
        for name in list(value)[kept:]:
            del value[name]
