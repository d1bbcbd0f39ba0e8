# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Warren process's own pages: /metrics of a manager, the goroutines of a worker that was started with --enable-pprof.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes, every few seconds,
beside what it measures. Hence a plain socket: http.client and its parsers cost more memory than all of the rest.
"""

from __future__ import annotations

import math
import re
import socket
import time
from collections.abc import Callable
from urllib.parse import urlsplit

LARGEST = 4 << 20  # bytes of a page
# A whole line: a page may be cut within a number. Labels are quoted, and may hold anything; a time may follow, and in
# OpenMetrics an exemplar. What is no number or endless says nothing.
# No two parts of it can share what they match, or a page of others could keep us busy for ever.
SAMPLE = re.compile(
    r"""^[ \t]*([A-Za-z_:][\w:]*)(?:[ \t]*(\{(?:[^"}\n]|"(?:[^"\\\n]|\\.)*")*\})[ \t]*|[ \t]+)"""
    r"([+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?)(?:[ \t]+-?[\d.eE+]+)?[ \t]*(?:#[^\n]*)?\r?\n",
    re.MULTILINE | re.ASCII,
)
# Lines that are valid, and hold no number.
IDLE = re.compile(r"[ \t]*(?:#|\r?$)|.*[ \t}](?:NaN|[+-]?Inf)(?:[ \t]+-?\d+)?[ \t]*\r?$")
GOROUTINES = re.compile(r"^goroutine profile: total (\d+)\r?\n")
# Buckets are most of a page, and what its runtime counts besides is Go's own business.
# The buckets of two histograms are kept, because Warren publishes targets for their p99.
NOISE = re.compile(
    r"^(?!warren_(raft_apply|reconciliation)_duration_seconds_bucket\{)[\w:]*_bucket\{"
    r"|^go_(?!goroutines|threads|memstats_((heap_(alloc|inuse)|sys)_bytes|alloc_bytes_total))|^promhttp_"
)


def get(url: str, timeout: float, *, first_line: bool = False, largest: int = LARGEST) -> str:
    """The text at an http:// address, within ``timeout`` seconds in all, ``largest`` bytes of it at most.

    Raises OSError or ValueError.
    """
    where = urlsplit(url)
    if where.scheme != "http" or not where.hostname:
        raise ValueError(f"{url} is not an http:// address")
    deadline = time.monotonic() + timeout
    path = (where.path or "/") + (f"?{where.query}" if where.query else "")
    answer = bytearray()
    with socket.create_connection((where.hostname, where.port or 80), timeout=timeout) as connection:
        connection.sendall(f"GET {path} HTTP/1.0\r\nHost: {where.netloc}\r\n\r\n".encode("ascii"))
        while True:
            if len(answer) > largest:
                raise ValueError(f"its page has more than {largest >> 20} MB")
            if time.monotonic() > deadline:
                raise TimeoutError("timed out")
            part = connection.recv(65536)
            if not part:
                break
            answer += part
            if first_line and b"\n" in bytes(answer).partition(b"\r\n\r\n")[2]:
                break
    head, _empty, body = bytes(answer).partition(b"\r\n\r\n")
    words = head.split(b" ", 2)
    if len(words) < 2 or words[1] != b"200":
        raise OSError(f"it answers {head.splitlines()[0].decode('ascii', 'replace') if head else 'nothing'}")
    if re.search(rb"\ntransfer-encoding:[^\n]*chunked", head, re.IGNORECASE):
        raise ValueError(
            "its page uses chunked encoding, which HTTP/1.0 does not allow"
        )  # a chunk may end within a number
    return body.decode("utf-8", "replace")


def values(text: str, unreadable: Callable[[str], None] | None = None) -> dict[str, float]:
    """``{name{labels}: value}`` of a manager's page. ValueError for the page of anything but Warren.

    ``unreadable`` gets each line that cannot be parsed.
    """
    # Prometheus itself listens on 9090 too, and tells its own memory under the same name.
    if "\nwarren_" not in "\n" + text:
        raise ValueError("it is not the metrics page of a Warren manager")
    parts = SAMPLE.split(text)  # what lies between two samples, then a sample's name, labels and value
    found = {name + (labels or ""): float(value) for name, labels, value in zip(parts[1::4], parts[2::4], parts[3::4])}
    if unreadable is not None:
        for line in "".join(parts[::4]).split("\n"):
            if not IDLE.match(line):
                unreadable(line)
    return {name: value for name, value in found.items() if math.isfinite(value) and not NOISE.search(name)}


def goroutines(text: str) -> int:
    """The number in the first line of /debug/pprof/goroutine?debug=1. ValueError where it is not there."""
    found = GOROUTINES.match(text)
    if found is None:
        raise ValueError("it is not a goroutine profile")
    return int(found.group(1))
