# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The log of a Warren that is a service of systemd's, and that no file has: a real journal is read."""

from __future__ import annotations

import json
import os
import sys

from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.diagnosis import (
    ClusterSnapshot,
    journald_notes,
)
from ansible_collections.warren.load.tests.support import systemd_host
from ansible_collections.warren.load.tests.support.plays import eventually
from ansible_collections.warren.load.tests.support.worlds import python_environment

UNIT = f"warren-load-test-{os.getpid()}"
# A service that logs each line that it gets.
PROGRAM = f"echo 'Scheduler error: before'; mkfifo /run/{UNIT}; exec cat <>/run/{UNIT}"
LOOK = """
import json, subprocess, sys, tarfile, tempfile, time
from ansible_collections.warren.load.plugins.module_utils.node.inspection import diagnostics
from ansible_collections.warren.load.plugins.module_utils.node.processes.targets import Target
from ansible_collections.warren.load.plugins.module_utils.node.system import journald
from ansible_collections.warren.load.plugins.module_utils.node.sampler import heartbeat_errors, log_lines

pid, pipe = int(sys.argv[1]), sys.argv[2]
place = log_lines.find_log(None, pid, "manager")

def say(*lines):
    with open(pipe, "w") as stream:
        stream.write("".join(f"{line}\\n" for line in lines))
    while lines[-1].encode() not in log_lines.tail(place, 1 << 20):
        pass

say("started")
# The last entry at the mark is another program's.
subprocess.run(["systemd-cat", "--identifier=echo", "echo", pipe, "other"], check=True)
while f"{pipe} other" not in subprocess.check_output([*journald.READ, "--identifier=echo", "--lines=9"], text=True):
    pass
begin = log_lines.end_position(place)
unused = log_lines.end_position("journal:never-logged.service")
earlier = log_lines.count_since(log_lines.LogPosition(place, [], unused.cursor))
assert earlier.first["error"] == "Scheduler error: before"
say("Scheduler error: one", "2026-11-23T15:12:05Z WRN slow")
subprocess.run(["journalctl", "--rotate"], check=True)
say("API server error: bind: address already in use")
(row,) = diagnostics.inspect_host([Target("manager-1", pid=pid)], "/")["processes"]
with tempfile.NamedTemporaryFile() as archive:
    diagnostics.pack([], {"processes": [row]}, archive.name, only_logs=True)
    packed = tarfile.open(archive.name).extractfile("manager-1.log").read().decode()
counts, before = log_lines.count_since(begin).row(), time.time()
say("Task 1 failed: Heartbeat error: quoted", "Heartbeat error: late")
((when, count),) = heartbeat_errors.from_journal(place, begin.cursor).items()
assert count == 1 and before <= when <= time.time()
begin = log_lines.end_position(place)
say("Task 0b9fd2f2-6a3b-4b54-a4b7-0c9e1d9f6f1e failed to pull image: no such host")
(reason,) = log_lines.count_since(begin).start_errors.rows()
assert reason["text"] == "failed to pull image: no such host"
print(json.dumps([place, counts, row, packed]))
"""


def test_the_journal_is_read_from_a_mark_on_and_across_its_rotation() -> None:
    with systemd_host.at_hand() as host:
        try:
            started = host.run("systemd-run", f"--unit={UNIT}", "sh", "-c", PROGRAM)
            assert started.returncode == 0, started.stdout
            eventually(lambda: host.run("test", "-p", f"/run/{UNIT}").returncode == 0, 30.0, lambda: "the service runs")
            pid = host.run("systemctl", "show", "--property=MainPID", "--value", UNIT).stdout.strip()
            environment = os.environ | python_environment()
            done = host.run(sys.executable, "-c", LOOK, pid, f"/run/{UNIT}", env=environment, timeout=60)
            print(done.stdout)
            place, counts, row, packed = json.loads(done.stdout)
        finally:
            host.run("systemctl", "stop", UNIT)
            host.run("rm", "-f", f"/run/{UNIT}")
    assert place == row["log_file"] == f"journal:{UNIT}.service"
    assert (counts["place"], counts["error"], counts["warning"]) == (f"journalctl -u {UNIT}.service", 2, 1)
    assert counts["first_error"] == "Scheduler error: one"
    assert row["signs"]["in_use"]["count"] == 1
    assert "Scheduler error: before" in packed
    assert "address already in use" in packed
    assert journald_notes(
        ClusterSnapshot([], [], {"host": {"processes": [row, row | {"name": "b", "log_file": "/log"}]}}, {})
    ) == [f"- The log of manager-1 came from the journal: journalctl -u {UNIT}.service"]
