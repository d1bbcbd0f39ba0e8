# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Logs of managers that crash at start-up."""

from __future__ import annotations

FOLLOWS = "2026-12-31T21:53:29.147Z [INFO]  raft: entering follower state: leader-id=\n"
LEADS = "2026-12-31T21:53:30.473Z [INFO]  raft: entering leader state: leader=\n"
STEPS = "✓ Ingress proxy started\n\n"
HEADING = "  Join Tokens\n\nWorker Token:\n"
PANIC = """panic: runtime error: invalid memory address or nil pointer dereference
[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0xe06628]

goroutine 1 [running]:
main.init.func1(0x1b569e0, {0x1147f28?, 0x4?, 0x1147ea4?})
\t/src/cmd/warren/main.go:319 +0x1f48
github.com/spf13/cobra.(*Command).execute(0x1b569e0, {0x28212893c000, 0x4, 0x4})
\t/go/pkg/mod/github.com/spf13/cobra@v1.10.1/command.go:1015 +0xb14
"""
KNOWN = FOLLOWS + STEPS + HEADING + PANIC
OTHER = KNOWN.replace("main.init", "example.org/manager.(*Manager).warm(...)\n\t/src/manager.go:12\nmain.init")
NO_TOKEN = "failed to generate worker token for embedded worker: not the leader"
FRAME = "manager.(*Manager).warm (manager.go:12)"
CRASH = {"node": "manager-1", "code": 2, "stack": ["panic: nil", FRAME], "last_lines": [], "known": False}


def crashing(counter, times, log, code=2):
    """Return the start of a command that prints ``log`` and exits so many times, and then runs its arguments."""
    script = f'echo >>"$0"; [ "$(wc -l <"$0")" -gt {times} ] || {{ printf %s "$1"; exit {code}; }}; shift; exec "$@"'
    return ["sh", "-c", script, str(counter), log]
