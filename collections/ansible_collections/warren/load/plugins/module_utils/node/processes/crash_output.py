# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Extract the message and the top of the stack from a Go program's crash output."""

from __future__ import annotations

import re

MAX_FRAMES = 3
_MESSAGE = re.compile(r"(panic|fatal error|SIG[A-Z]+): ")
_GOROUTINE = re.compile(r"goroutine [1-9]\d* .*\[.*\]:$")  # 0 is the runtime's own stack
_SOURCE_LOCATION = re.compile(r"\s+\S*?(?P<folder>[^/\s]+/)?(?P<line>[^/\s]+\.go:\d+)")
_RUNTIME = ("runtime.", "runtime/", "internal/", "panic(", "sync.", "created by ")
# In the module cache, or vendored.
_LIBRARY_FILE = re.compile(r"@v\d|/vendor/")
# A module's path begins with a domain. The standard library's packages have none.
_MODULE_FUNCTION = re.compile(r"main\.|[^/.]+\.[^/]+/")


class CrashParser:
    """Extracts the first Go crash from a log that is fed to it line by line.

    ``lines`` holds the crash message, followed by the top stack frames as ``function (file:line)``. Below the first
    frame of the program's own code, it omits those that only lead there: the frames of libraries, and ``main.main``.
    That frame is kept however deep the libraries above it are. Their frames are ``function (folder/file:line)``.
    """

    def __init__(self, max_frames: int = MAX_FRAMES) -> None:
        self._max_frames = max_frames
        self.lines: list[str] = []
        self._goroutine_count = 0
        self._function = ""
        self._has_own_frame = False

    @property
    def needs_more_frames(self) -> bool:
        """Whether a crash message has been found and its stack frames are still being collected."""
        return 0 < len(self.lines) <= self._max_frames and self._goroutine_count < 2

    def add(self, line: str) -> None:
        if not self.lines:
            self.lines += [line] if _MESSAGE.match(line) else []
        elif _GOROUTINE.match(line):
            self._goroutine_count += 1
        elif self._goroutine_count and (location := _SOURCE_LOCATION.match(line)):
            self._add_frame(self._function.rpartition("(")[0], location)
        else:
            self._function = line

    def _add_frame(self, function: str, location: re.Match[str]) -> None:
        is_own = bool(_MODULE_FUNCTION.match(function)) and not _LIBRARY_FILE.search(location[0])
        only_leads_there = self._has_own_frame and (not is_own or function == "main.main")
        takes_its_place = not (is_own or self._has_own_frame) and len(self.lines) == self._max_frames
        if not (only_leads_there or takes_its_place or self._function.startswith(_RUNTIME)):
            folder = "" if is_own else location["folder"] or ""
            self.lines.append(f"{function.rpartition('/')[2]} ({folder}{location['line']})")
            self._has_own_frame |= is_own
