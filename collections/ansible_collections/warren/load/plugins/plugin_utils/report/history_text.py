# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Word the history of a service or node, from ``histories`` in results.json."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.checks.fields import Difference, describe
from ansible_collections.warren.load.plugins.module_utils.checks.writes import ACKNOWLEDGED, REFUSED
from ansible_collections.warren.load.plugins.module_utils.units import all_of, pluralize, truncate_list

from .model import Story

if t.TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from ansible_collections.warren.load.plugins.plugin_utils.results.model import History
    from ansible_collections.warren.load.plugins.plugin_utils.results.replay import Entry

MAX_BRIEF = 10  # lines outside of the page
MIN_CONTEXT = 2  # lines from before the trouble began
ID_CHARS = 8
_FAULTS = {
    "kill": ("we killed {}", ""),
    "restart": ("we killed {}", "we started {} again"),
    "power_loss": ("we cut the power of {}", ""),
    "pause": ("we paused {}", "we resumed {}"),
    "cut": ("we cut {} off", "we reconnected {}"),
}
_RUNTIME_EVENTS = {"start": "started", "stop": "stopped", "exit": "exited", "oom": "ran out of memory"}


def story(history: History, shown: Sequence[str] = ()) -> Story:
    """Return a history as lines. What a worker said is left out if ``shown`` has it."""
    entries = [entry for entry in history["entries"] if _WORDING[entry["kind"]](entry)]
    times = [entry["at"] for entry in entries if entry["at"] is not None]
    digits = 3 if history["kind"] == "canary" else 1
    width = max((len(f"{at:.{digits}f}") for at in times), default=0)

    def lines(chosen: Sequence[Entry | int]) -> list[tuple[str, str]]:
        timed = []
        for entry in chosen:
            if isinstance(entry, int):
                timed.append(("", f"({pluralize(entry, 'more event')})"))
            else:
                timed.append(
                    ("" if entry["at"] is None else f"{entry['at']:.{digits}f} s", _WORDING[entry["kind"]](entry))
                )
        said = [_said(row) for row in history["said"] if not any(row["text"] in text for text in shown)]
        return [(time.rjust(width + 2), text) for time, text in (*timed, *(("", text) for text in said))]

    subject = {"canary": "the canary {}, a service without replicas", "service": "the service {}", "node": "{}"}
    whole: list[Entry | int] = list(entries)
    if history["omitted"]:
        whole.insert(1, history["omitted"])
    return Story(
        f"History of {subject[history['kind']].format(history['subject'])}",
        lines(_brief(entries, history["omitted"])),
        lines(whole),
    )


def _brief(entries: list[Entry], omitted: int) -> list[Entry | int]:
    """Return the first entry, the beginning of the trouble and the end, with the number of entries in each gap."""
    last = len(entries) - 1
    start = next((index for index, entry in enumerate(entries) if not entry["earlier"]), last)
    start = max(1, min(start - MIN_CONTEXT, len(entries) - MAX_BRIEF + 1))
    kept = sorted({0, *range(start, min(last, start + MAX_BRIEF - 3)), max(0, last - 1), last})
    chosen: list[Entry | int] = []
    for previous, index in zip([-1, *kept], kept, strict=False):
        gap = index - previous - 1 + (omitted if previous == 0 else 0)
        if gap == 1 and not omitted:
            chosen.append(entries[index - 1])
        elif gap:
            chosen.append(gap)
        chosen.append(entries[index])
    return chosen


def _containers(entry: Entry) -> str:
    if entry["count"] > len(entry["ids"]):
        return pluralize(entry["count"], "container")
    ids = [container_id[:ID_CHARS] for container_id in entry["ids"]]
    return f"{'containers' if ids[1:] else 'container'} {all_of(ids)}"


def _write(entry: Entry) -> str:
    if entry["rpc"] is None:
        return "your tasks changed it"
    fields = ", ".join(f"{name} {_value(value)}" for name, value in entry["fields"].items())
    call = f"we sent {entry['rpc']}" + (f" ({fields})" if fields else "")
    if entry["outcome"] == ACKNOWLEDGED:
        return f"{call}: acknowledged"
    if entry["rpc"] == "UpdateServiceImage" and not entry["error"]:
        return f"{call}: accepted, but the service kept its image"
    reason = entry["error"].removeprefix(f"{entry['rpc']}: ")
    if not reason:
        return f"{call}: no answer"
    return f"{call}: {'refused' if entry['outcome'] == REFUSED else 'failed'} with: {reason}"


def _value(value: object) -> str:
    return " ".join(f"{key}={text!r}" for key, text in sorted(value.items())) if isinstance(value, dict) else str(value)


def _record(entry: Entry) -> str:
    if "actual" not in entry:
        return f"Warren no longer lists {_containers(entry)}"
    state = entry["actual"] or "without a state"
    if entry["desired"] != "running":
        state += f", with the desired state {entry['desired'] or 'unset'}"
    if entry["error"]:
        state += f" ({entry['error']})"
    if not entry["new"]:
        return f"Warren lists {_containers(entry)} as {state}"
    place = f"on {entry['node']}" if entry["node"] else "without a node"
    image = f" with image {entry['image']}" if "image" in entry else ""
    return f"Warren created {_containers(entry)} {place}{image}: {state}"


def _reply(entry: Entry) -> str:
    if not entry["differences"]:
        return f"{entry['method']} {'still found' if entry['found'] else 'did not find'} it"
    container = f"container {entry['container'][:ID_CHARS]} with " if entry.get("container") else ""
    return f"{entry['method']} returned {container}{describe([Difference(*row) for row in entry['differences']])}"


def _node(entry: Entry) -> str:
    names = truncate_list(entry["nodes"], 2) if entry["nodes"][3:] else all_of(entry["nodes"])
    return f"Warren lists {names} as {entry['status']}" if entry["status"] else f"Warren no longer lists {names}"


def _fault(entry: Entry) -> str:
    default = (f"we began the fault {entry['fault']} on {{}}", f"we ended the fault {entry['fault']} on {{}}")
    return _FAULTS.get(entry["fault"], default)[entry["edge"] == "end"].format(entry["node"])


def _runtime(entry: Entry) -> str:
    source = "containerd" if entry["source"] == "containerd" else "the hollow worker"
    code = "" if entry["code"] is None else f" with code {entry['code']}"
    return f"{source} reports that {_containers(entry)} {_RUNTIME_EVENTS[entry['event']]}{code}"


def _count(entry: Entry) -> str:
    def place(row: Entry) -> str:
        if not row["node"]:
            return "without a node"
        return f"on {row['node']}" + (
            "" if row["status"] in ("ready", None) else f", which is {row['status'] or 'gone'}"
        )

    groups = [f"{row['count']} {row['actual'] or 'without a state'} {place(row)}" for row in entry["records"]]
    assigned = f"lists {truncate_list(groups, 3, ', and ')}" if groups else "has assigned it none"
    nodes = f" (ready nodes: {entry['ready']} of {entry['nodes']})" if entry["nodes"] else ""
    return f"the service needs {pluralize(entry['wanted'], 'container')}; Warren {assigned}{nodes}"


def _said(row: Entry) -> str:
    if row["worker"] is None:
        return f"{pluralize(row['count'], 'call')} of the hollow workers failed with: {row['text']}"
    times = f" {row['count']} times" if (row["count"] or 0) > 1 else ""
    return f"{row['worker']} logged{times}: {row['text']}"


_WORDING: dict[str, Callable[[Entry], str]] = {
    "write": _write,
    "record": _record,
    "reply": _reply,
    "node": _node,
    "fault": _fault,
    "runtime": _runtime,
    "count": _count,
    "kill": lambda entry: f"we ended {_containers(entry)}",
    "move": lambda entry: f"Warren moved {_containers(entry)} to {entry['node']}",
    "audit": lambda entry: f"after the fault, it {'still exists' if entry['found'] else 'is missing'}",
}
