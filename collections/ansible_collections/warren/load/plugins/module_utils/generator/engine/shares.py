# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serialises and merges the results of load generators that split one call schedule.

With n generators, generator k (from 0) sends calls k, k + n, k + 2n and so on. All generators measure time from the
same start, so the merged statistics are the same as if one generator had sent every call.

The first generator's engine merges the samples, so the step's record has the same form as with one generator.
"""

from __future__ import annotations

import array
import base64
import dataclasses
import gzip
import json
import math
import typing as t
import zlib

from ...api.errors import ErrorText, facts_of
from ...records.audit import GeneratorAudit
from ...records.shapes import load
from ...text import untrusted
from .generator_audit import Stalls
from .recording import Recording
from .reply_store import StoredReply

if t.TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

READY, SENT = "ready", "sent"  # synchronisation points: before and after a generator sends its calls
# The controller writes the common start time to the START file, and which generators succeeded to the OUTCOME file.
START, OUTCOME = "shared-start.json", "shared-outcome.json"
MAX_PART_BYTES = 512 * untrusted.MEGABYTE  # maximum uncompressed size of one generator's results: about 5 million calls
_UNREADABLE = (EOFError, OSError, RecursionError, zlib.error)
_DAMAGED = (*_UNREADABLE, ArithmeticError, AttributeError, LookupError, TypeError, ValueError)
_COLUMNS = ("index", "intended", "ready", "sent", "done", "outcome")


def results_file_name(index: int) -> str:
    """Return the name of a generator's compressed results file. ``index`` is the generator's zero-based index."""
    return f"shared-part-{index + 1}.json.gz"


def samples_file(step: str, index: int) -> str:
    """Return the file name of one generator's samples.

    The name must not end in -samples.csv, or these calls would be counted twice: here and in the merged samples file.
    """
    return f"{step}-generator-{index + 1}.csv"


@dataclasses.dataclass
class GeneratorResults:
    """One load generator's results: the calls it recorded, the periods in which it stalled, and its health check."""

    recording: Recording
    stalls: Stalls
    audit: GeneratorAudit
    problems: list[str] = dataclasses.field(default_factory=list)


def pack(part: GeneratorResults) -> bytes:
    """Serialise a generator's results as gzipped JSON, including the replies that still have to be validated."""
    recording = part.recording
    document = {
        **{name: getattr(recording, name).tolist() for name in _COLUMNS},
        **{name: getattr(recording, name) for name in ("texts", "unanswered", "refused", "left_out", "gave_up")},
        **{name: getattr(recording, name) for name in ("began", "sending", "duration")},
        "facts": [sorted(facts_of(text)) for text in recording.texts],
        "replies": [
            [
                reply.method,
                *(base64.b64encode(data).decode() for data in (reply.request, reply.data)),
                reply.calls.tolist(),
            ]
            for reply in recording.replies.kept
        ],
        "stalls": part.stalls.spans(),
        "audit": part.audit,
        "problems": part.problems,
    }
    return gzip.compress(json.dumps(document).encode(), 1)


def unpack(content: bytes, call_numbers: range) -> GeneratorResults:
    """Deserialise a generator's results from the output of pack().

    Raises ValueError if the data is corrupt, or does not cover exactly the call numbers in ``call_numbers``.
    """
    try:
        return _parse_part(json.loads(untrusted.decompress(content, "the part", MAX_PART_BYTES)), call_numbers)
    except _DAMAGED as error:
        raise ValueError(f"its samples are damaged ({untrusted.sanitise_line(str(error))})") from error


def _parse_part(document: Mapping[str, t.Any], numbers: range) -> GeneratorResults:
    recording = Recording()
    errors = zip(document["texts"], document["facts"], strict=True)
    texts = [ErrorText(untrusted.sanitise_line(text), facts) for text, facts in errors]
    for index, intended, ready, sent, done, outcome in zip(*(document[name] for name in _COLUMNS), strict=True):
        recording.add(index, intended, sent, done, texts[outcome] if outcome else None, ready)
    recording.unanswered = [(int(index), float(intended)) for index, intended in document["unanswered"]]
    recording.refused, recording.left_out = int(document["refused"]), int(document["left_out"])
    recording.gave_up = bool(document["gave_up"])
    recording.began, recording.sending, recording.duration = (
        float(document[name]) for name in ("began", "sending", "duration")
    )
    for method, request, data, calls in document["replies"]:
        reply = StoredReply(
            str(method), base64.b64decode(request), base64.b64decode(data), 0.0, array.array("l", calls)
        )
        recording.replies.kept.append(reply)
    sent = set(recording.index)
    if (
        len(recording) + recording.unsent != len(numbers)
        or len(sent) != len(recording)
        or not all(index in numbers for index in sent)
        or not all(reply.calls and sent.issuperset(reply.calls) for reply in recording.replies.kept)
    ):
        raise ValueError("they are of another schedule")
    if not math.isfinite(sum(map(sum, (recording.intended, recording.ready, recording.sent, recording.done)))):
        raise ValueError("a time is not a number")
    stalls = Stalls()
    for begin, end in document["stalls"]:
        stalls.add(begin, end)
    audit = load(GeneratorAudit, untrusted.clean(document["audit"]))
    if audit.valid is None:
        raise ValueError("the audit is missing")
    return GeneratorResults(recording, stalls, audit, [untrusted.sanitise_line(text) for text in document["problems"]])


class MergedRecording(Recording):
    """The calls of several generators as one recording, in order of completion."""

    def __init__(self, parts: Sequence[GeneratorResults]) -> None:
        super().__init__()
        self._parts = parts
        recordings = [part.recording for part in parts]
        rows = [
            (done, index, intended, sent, recording.texts[outcome] if outcome else None, ready)
            for recording in recordings
            for index, intended, ready, sent, done, outcome in zip(
                *(getattr(recording, name) for name in _COLUMNS), strict=True
            )
        ]
        for done, index, intended, sent, failure, ready in sorted(rows):
            self.add(index, intended, sent, done, failure, ready)
        self.unanswered = sorted(call for recording in recordings for call in recording.unanswered)
        self.refused = sum(recording.refused for recording in recordings)
        self.left_out = sum(recording.left_out for recording in recordings)
        self.gave_up = any(recording.gave_up for recording in recordings)
        self.began, self.origin = recordings[0].began, recordings[0].origin
        self.sending = max(recording.sending for recording in recordings)
        self.duration = max(recording.duration for recording in recordings)

    def only(self, wanted: Callable[[int], bool]) -> Recording:
        """Return a merged recording with only the calls for which ``wanted(call number)`` is true."""
        return MergedRecording(
            [dataclasses.replace(part, recording=part.recording.only(wanted)) for part in self._parts]
        )

    def answered(self) -> Recording:
        return MergedRecording([dataclasses.replace(part, recording=part.recording.answered()) for part in self._parts])

    def waits(self, timeout: float, stalled: Callable[[float, float], float] | None = None) -> list[float]:
        """Return the latency of each scheduled call as a user would experience it, in ms.

        If ``stalled`` is given, each latency excludes the stalls of the generator that sent the call.
        """
        if stalled is None:
            return super().waits(timeout)
        waits = [
            call
            for part in self._parts
            for call in zip(part.recording.due(), part.recording.waits(timeout, part.stalls.within), strict=True)
        ]
        return [waited for _due, waited in sorted(waits)]


def merge_audits(audits: Mapping[str, GeneratorAudit], lost: Sequence[str] = ()) -> GeneratorAudit:
    """Merge the health checks (audits) of several generators into one.

    Each metric takes its worst value, and each message is prefixed with its generator's name. ``lost`` holds the
    error messages about generators whose results are missing.
    """
    parts = audits.values()
    shortfalls = [*lost, *(f"{name}: {audit.shortfall}" for name, audit in audits.items() if audit.shortfall)]
    return GeneratorAudit(
        send_lag_p99_ms=_worst(audit.send_lag_p99_ms for audit in parts),
        run_delay_ms_per_s=_worst(audit.run_delay_ms_per_s for audit in parts),
        cpu_pressure_percent=_worst(audit.cpu_pressure_percent for audit in parts),
        cpu_pressure_avg10=_worst(audit.cpu_pressure_avg10 for audit in parts),
        steal=_worst(audit.steal for audit in parts),
        gc_pause_max_ms=_worst(audit.gc_pause_max_ms for audit in parts),
        loop_stall_max_ms=_worst(audit.loop_stall_max_ms for audit in parts),
        shares_host_with=sorted({name for audit in parts for name in audit.shares_host_with}),
        unavailable=[f"{name}: {text}" for name, audit in audits.items() for text in audit.unavailable],
        offered=not shortfalls,
        shortfall="; ".join(shortfalls),
        valid=all(audit.valid for audit in parts),
        reasons=[f"{name}: {text}" for name, audit in audits.items() for text in audit.reasons],
    )


def _worst(figures: Iterable[float | None]) -> float | None:
    return max((figure for figure in figures if figure is not None), default=None)
