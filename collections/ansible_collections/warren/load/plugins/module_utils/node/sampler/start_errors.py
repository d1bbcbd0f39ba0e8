# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the reasons why containers did not start in a worker's log, and counts them.

v1.6.0 prints `Task ID failed to pull image: ERROR`, and the like for each later step. Another Warren may use other
words or a logger, so a line is recognised by its vocabulary, and by that of containerd's errors.
"""

from __future__ import annotations

import json
import re

from ...records.sampling import StartError
from ...text import failure_reasons, untrusted

MAX_REASONS, REASONS_RETURNED = 500, 10
MAX_IDS = 200  # for each reason
ID_CHARS = 8  # of a container's id; enough to tell the run's containers from others

_HINT = re.compile(rb"fail|err|not\b|n't|unable|denied|refused|no such")  # a cheap test, before a line is parsed
AT_EVERY_COMMIT = b"Rollback failed: tx closed"  # harmless, and most of a manager's log
_FAILED = r"(?:failed|failure|error|unable|cannot|can't|could not|couldn't|did not)"
_STEP = r"(?:pull|fetch|unpack|creat|start|launch|run|spawn|mount|prepar)(?:e|n?ing|ion)?"
_FAILED_STEP = re.compile(rf"\b(?:{_FAILED} (?:\w+ )?{_STEP}|{_STEP} (?:[^\s:]+ ){{0,3}}(?:failed|error))\b")
_SUBJECT = re.compile(r"\b(?:task|container|image)\b")
_CONTAINERD = re.compile(r"failed to (?:resolve reference|create shim|start shim)|oci runtime (?:create|start)")
_CONTAINERD_STOP = re.compile(r"cannot (?:delete|kill) (?:running task|a deleted process)|process already finished")
_TROUBLE = re.compile(rf"(?<!\S)(?:{_FAILED}|denied|refused|no such|not found)\b")
# What else a node does with containers. A hybrid node's log also has the manager's lines.
_OTHER_WORK = re.compile(
    r"\b(?:stop|delet|remov|clean|kill|status|heartbeat|sync|health|schedul|reconcil|dns|ports?\b)"
)
_FIELD = re.compile(r'(?:^| )([\w.]+)=("(?:[^"\\]|\\.)*"|\S*)')
_PREAMBLE = re.compile(r"^(?:(?:[A-Z][a-z]{2} +\d+ )?\[?\d+[-/:]\S* +)*(?:\[?(?:ERR|WRN|INF|ERROR|WARN|INFO)\]?:? +)?")
_TASK = re.compile(r"^Task \S+ (?=failed )")


class StartErrors:
    """Counts the reasons in a log that is fed to it line by line."""

    def __init__(self) -> None:
        self._by_reason: dict[str, StartError] = {}

    def add(self, raw: bytes) -> bool:
        """Count the line's reason, if it has one. Return whether it certainly reports a failed start."""
        if raw.endswith(AT_EVERY_COMMIT) or not _HINT.search(raw.lower()):
            return False
        line = raw.decode("utf-8", "replace").strip()
        message, error, component = _parse(line)
        text = ": ".join(filter(None, (message, error)))
        lowered, ids = text.lower(), untrusted.UUID.findall(line)
        action, _colon, cause = lowered.removeprefix("warning: ").removeprefix("error: ").partition(": ")
        is_other_work = _OTHER_WORK.search(f"{component} {action}") or _CONTAINERD_STOP.search(cause)
        if is_other_work and not _CONTAINERD.search(lowered):
            return False
        certain = bool(
            _CONTAINERD.search(lowered) or (_FAILED_STEP.search(lowered) and (ids or _SUBJECT.search(lowered)))
        )
        if not (certain or (ids and cause and (error or _TROUBLE.search(lowered)))):
            return False
        reason = failure_reasons.generalise(_TASK.sub("", text))
        if reason in self._by_reason or len(self._by_reason) < (MAX_REASONS if certain else MAX_REASONS // 2):
            row = self._by_reason.setdefault(reason, StartError(text=reason, count=0, ids=[], certain=certain))
            row.count += 1
            row.ids = [*row.ids, *sorted({full_id[:ID_CHARS] for full_id in ids})][:MAX_IDS]
        return certain

    def rows(self) -> list[StartError]:
        """Return the most frequent reasons, those that are certain first."""
        return sorted(self._by_reason.values(), key=lambda row: (not row.certain, -row.count))[:REASONS_RETURNED]


def _parse(line: str) -> tuple[str, str, str]:
    """Return the message, error and component of a line of JSON, of `key=value` fields, or of plain text."""
    plain_text = ""
    if line.startswith("{"):
        try:
            fields = {key.lstrip("@"): value for key, value in json.loads(line).items() if isinstance(value, str)}
        except (ValueError, RecursionError):
            fields, plain_text = {}, line
    else:
        fields = {key: _unquote(value) for key, value in _FIELD.findall(line)}
        is_structured = fields.keys() & {"error", "err", "msg", "component"}
        plain_text = _PREAMBLE.sub("", _FIELD.sub("", line) if is_structured else line).strip()
    message = plain_text or fields.get("message") or fields.get("msg", "")
    return message, fields.get("error") or fields.get("err") or fields.get("reason", ""), fields.get("component", "")


def _unquote(value: str) -> str:
    return re.sub(r'\\(["\\])', r"\1", value[1:-1]) if value.startswith('"') else value
