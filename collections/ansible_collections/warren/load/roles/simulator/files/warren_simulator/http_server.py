# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The manager's plain HTTP server: /metrics, /health, /ready, /live and /debug/pprof/."""

from __future__ import annotations

import datetime
import gc
import json
import threading
import time
import typing as t
from urllib.parse import parse_qs, urlsplit

from ansible_collections.warren.load.plugins.module_utils.api.bounded_http import BoundedHandler, BoundedServer
from ansible_collections.warren.load.plugins.module_utils.api.channel import split_address

from . import profiles

if t.TYPE_CHECKING:
    import asyncio

    from .metrics import Metrics

VERSION = "1.1.0"  # every Warren release reports this version
COMPONENTS = ("api", "containerd", "raft")
MAX_PROFILE_SECONDS = 300.0  # maximum duration of a CPU profile, in seconds
_PPROF = "/debug/pprof/"
_PROFILES = ("allocs", "block", "cmdline", "goroutine", "heap", "mutex", "profile", "threadcreate")


class Health:
    """The health of the manager's components. As in Warren, it is set at startup and never updated."""

    def __init__(self) -> None:
        self._started = time.monotonic()
        self._problems: dict[str, str] = {}

    def register(self, component: str, healthy: bool, text: str) -> None:
        """Set a component's health. For an unhealthy component, ``text`` gives the reason."""
        self._problems[component] = "" if healthy else text

    @property
    def _uptime(self) -> str:
        return f"{time.monotonic() - self._started:.9f}s"

    def _body(self, status: str, components: dict[str, str], text: str = "") -> dict[str, object]:
        body: dict[str, object] = {
            "status": status,
            "timestamp": datetime.datetime.now(datetime.timezone.utc).isoformat().replace("+00:00", "Z"),
            "components": components,
        }
        if text:
            body["message"] = text
        return {**body, "version": VERSION, "uptime": self._uptime}

    def health(self) -> tuple[int, dict[str, object]]:
        """Return the status code and body for /health."""
        states = {
            name: f"unhealthy: {problem}" if problem else "healthy" for name, problem in sorted(self._problems.items())
        }
        is_unhealthy = any(self._problems.values())
        return (503 if is_unhealthy else 200), self._body("unhealthy" if is_unhealthy else "healthy", states)

    def ready(self) -> tuple[int, dict[str, object]]:
        """Return the status code and body for /ready."""
        states, text = {}, ""
        for name in COMPONENTS:
            problem = self._problems.get(name)
            if problem is None:
                states[name], text = "not registered", f"waiting for {name} initialization"
            elif problem:
                states[name], text = f"not ready: {problem}", f"waiting for {name}"
            else:
                states[name] = "ready"
        return (503 if text else 200), self._body("not_ready" if text else "ready", states, text)

    def live(self) -> tuple[int, dict[str, object]]:
        """Return the status code and body for /live."""
        return 200, {"status": "alive", "uptime": self._uptime}


class _Handler(BoundedHandler):
    server: _Server

    def do_GET(self) -> None:  # noqa: N802
        url = urlsplit(self.path)
        answer = self._profile(url.path, parse_qs(url.query)) if url.path.startswith(_PPROF) else self._page(url.path)
        if answer is None:
            answer = 404, "text/plain; charset=utf-8", b"404 page not found\n"
        status, content_type, body = answer
        self.send_response(status)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    do_POST = do_HEAD = do_GET  # all methods get the same response  # noqa: N815

    def _page(self, path: str) -> tuple[int, str, bytes] | None:
        if path == "/metrics":
            return 200, "text/plain; version=0.0.4; charset=utf-8", self.server.metrics.render().encode()
        health = self.server.health
        pages = {"/health": health.health, "/ready": health.ready, "/live": health.live} if health else {}
        if path not in pages:
            return None
        status, body = pages[path]()
        return status, "application/json", json.dumps(body).encode() + b"\n"

    def _profile(self, path: str, query: dict[str, list[str]]) -> tuple[int, str, bytes] | None:
        name = path.removeprefix(_PPROF)
        if name == "":
            links = "".join(f"<li><a href='{profile}'>{profile}</a></li>" for profile in _PROFILES)
            return 200, "text/html; charset=utf-8", f"<h1>Warren simulator: profiles</h1><ul>{links}</ul>".encode()
        if name == "profile":
            try:
                seconds = float(query.get("seconds", ["30"])[0])
            except ValueError:
                seconds = 30.0
            if not self.server.profiling.acquire(blocking=False):
                return (
                    500,
                    "text/plain; charset=utf-8",
                    b"Could not enable CPU profiling: cpu profiling already in use\n",
                )
            try:
                return self._binary_response(name, profiles.cpu(min(max(seconds, 0.0), MAX_PROFILE_SECONDS)))
            finally:
                self.server.profiling.release()
        as_text = query.get("debug", ["0"])[0] not in {"", "0"}
        if name in {"heap", "allocs"}:
            if query.get("gc", ["0"])[0] not in {"", "0"}:
                gc.collect()
            return (
                self._text_response(profiles.heap_text()) if as_text else self._binary_response(name, profiles.heap())
            )
        if name in {"goroutine", "threadcreate"}:
            body = profiles.goroutines(self.server.loop, as_text=as_text)
            return self._text_response(body) if as_text else self._binary_response(name, body)
        if name in {"block", "mutex"}:
            return self._binary_response(name, profiles.empty(name))
        if name == "cmdline":
            return self._text_response(b"warren-simulator")
        return None

    def _text_response(self, body: bytes) -> tuple[int, str, bytes]:
        return 200, "text/plain; charset=utf-8", body

    def _binary_response(self, _name: str, body: bytes) -> tuple[int, str, bytes]:
        return 200, "application/octet-stream", body


class _Server(BoundedServer):
    metrics: Metrics
    health: Health | None
    loop: asyncio.AbstractEventLoop
    profiling: threading.Lock  # allows only one CPU profile at a time, as Go does


def serve(address: str, metrics: Metrics, health: Health | None, loop: asyncio.AbstractEventLoop) -> _Server | None:
    """Start the HTTP server in a background thread. If ``health`` is None, the health endpoints are left out.

    If the port is in use, print an error and return None: like Warren, the manager keeps running.
    """
    try:
        server = _Server(split_address(address), _Handler)
    except OSError as error:
        text = (error.strerror or str(error)).lower()
        print(f"Metrics server error: listen tcp {address}: bind: {text}", flush=True)
        return None
    server.metrics, server.health, server.loop = metrics, health, loop
    server.profiling = threading.Lock()
    threading.Thread(target=server.serve_forever, name="http", daemon=True).start()
    return server
