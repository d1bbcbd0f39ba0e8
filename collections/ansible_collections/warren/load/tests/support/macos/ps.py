# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The `ps` of the macOS stand-in. It accepts only options and keywords of Apple's ps, and only those that we use."""

from __future__ import annotations

import getopt
import os
import sys
import time

PROC = "/run/proc"  # where the stand-in keeps Linux's
BOOT_TIME = "/run/btime"  # a copy, because setting the clock moves Linux's boot time, but no start time on macOS
TICKS = os.sysconf("SC_CLK_TCK")


def read(path: str) -> str:
    with open(f"{PROC}/{path}", encoding="utf-8", errors="replace") as file:
        return file.read()


def describe(pid: str, boot: int, with_environment: bool) -> dict[str, object]:
    """The values of a process, by keyword."""
    name, _bracket, rest = read(f"{pid}/stat").partition("(")[2].rpartition(")")
    stat = rest.split()
    real_user, user = read(f"{pid}/status").partition("\nUid:")[2].split()[:2]
    words = read(f"{pid}/cmdline")
    if with_environment:
        try:
            words += read(f"{pid}/environ")
        except OSError:
            pass  # another user's process
    command = words.rstrip("\0").replace("\0", " ").replace("\n", "\\012") or f"({name})"
    started = boot + int(stat[19]) // TICKS
    minutes, seconds = divmod((int(stat[11]) + int(stat[12])) / TICKS, 60)
    return {
        "pid": pid,
        "ppid": stat[1],
        "uid": user,
        "ruid": real_user,
        "stat": stat[0],
        "rss": int(stat[21]) * os.sysconf("SC_PAGE_SIZE") // 1024,
        "time": f"{minutes:3.0f}:{seconds:05.2f}",
        "etime": time.strftime("%H:%M:%S", time.gmtime(time.time() - started)),
        "lstart": time.ctime(started),
        "command": command,
        "args": command,
    }


def main(arguments: list[str]) -> int:
    options, others = getopt.getopt(arguments, "AaEo:p:wx")
    if others:
        raise SystemExit(f"ps: illegal argument: {others[0]}")
    columns = [column for option, value in options if option == "-o" for column in value.split(",")]
    pids = [pid for option, value in options if option == "-p" for pid in value.split(",")]
    with open(BOOT_TIME, encoding="utf-8") as file:
        boot = int(file.read())
    if not all(column.endswith("=") for column in columns):
        print(*map(str.upper, columns))
    found = False
    for pid in pids or filter(str.isdigit, os.listdir(PROC)):
        try:
            values = describe(pid, boot, ("-E", "") in options)
        except OSError:
            continue  # the process has exited
        print(*(values[column.rstrip("=")] for column in columns))
        found = True
    return 0 if found else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
