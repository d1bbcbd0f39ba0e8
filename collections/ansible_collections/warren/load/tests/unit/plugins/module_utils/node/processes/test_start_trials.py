# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trial starts that provoke `start-panic`, against a script that races its election as Warren does."""

from __future__ import annotations

import sys

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.processes import start_trials, supervision
from ansible_collections.warren.load.plugins.module_utils.node.system import ports
from ansible_collections.warren.load.tests.support import panics
from ansible_collections.warren.load.tests.support.worlds import free_port

# As in Raft, the election logs to standard error first. The first start, which makes the CA, always awaits it.
MANAGER = f"""
import os, select, socket, sys, time
behaviour, port, data = os.environ["BEHAVIOUR"], int(os.environ["PORT"]), sys.argv[-1]
os.makedirs(data, exist_ok=True)
has_ca = os.path.exists(data + "/warren.db")
if os.path.exists(data + "/raft-log.db") or (has_ca and behaviour == "refuses"):
    sys.exit("Error: the data cannot be used")
for name in ("warren.db", "raft-log.db"):
    open(f"{{data}}/{{name}}", "w").close()
print("starting", flush=True)
is_late = has_ca and behaviour != "elected early"
calls, wins = "raft: starting election\\n", "raft: election won\\n" + {panics.LEADS!r}
os.write(2, ({panics.FOLLOWS!r} + calls + ("" if is_late else wins)).encode())
while is_late and select.select([], [2], [], 0)[1]:
    time.sleep(0.01)
if is_late and behaviour == "sleeps":
    sys.exit("any words")
os.write(2, wins.encode())
server = socket.create_server(("127.0.0.1", port))
print("ready", flush=True)
time.sleep(60)
"""


@pytest.mark.parametrize(
    ("behaviour", "attempts", "known_panics", "races"),
    [
        ("sleeps", 2, 1, 0),
        ("waits", 3, 0, 2),
        ("elected early", 4, 0, 0),
        ("refuses", 4, 0, 0),
    ],
)
def test_the_trials_count_panics_and_races_and_leave_nothing(
    tmp_path, monkeypatch, behaviour, attempts, known_panics, races
):
    for name, value in {"RACES": 2, "MAX_TRIALS": 4, "HOLD": 0.2}.items():
        monkeypatch.setattr(start_trials, name, value)
    node, port = tmp_path / "node", free_port()
    (tmp_path / "warren.py").write_text(MANAGER)
    program = supervision.SupervisedProgram(
        "manager-1",
        [sys.executable, str(tmp_path / "warren.py"), "cluster", "init", "--data-dir", str(node / "data")],
        str(node / "pid.json"),
        str(node / "log"),
        environment={"BEHAVIOUR": behaviour, "PORT": str(port)},
        directories=[str(node / "home")],
        unused=[str(node / "data"), str(node / "home")],
        ready_pattern="^ready$",
        ready_ports=[f"127.0.0.1:{port}"],
    )
    starts = {"attempts": 0, "known_panics": 0}
    start_trials.run(program, 0, starts)
    assert starts == {"attempts": attempts, "known_panics": known_panics, "races": races}
    assert [path.name for path in node.iterdir() if not path.name.startswith(".")] == []
    assert not ports.accepts_connections(program.ready_ports[0])
