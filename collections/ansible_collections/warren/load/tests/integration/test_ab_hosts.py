# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rounds of ab.yml on a host behind SSH and sudo, from a controller without root."""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.support.plays import PATIENCE, ROOT, Place, eventually
from ansible_collections.warren.load.tests.support.ssh_hosts import made

pytestmark = pytest.mark.long
HOST, NOBODY = "manager-1", 65534
AS_NOBODY = ["setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups"]
LEFT = "find /var/lib/warren-load/*/runs/* /var/lib/warren-load/*/locks/*.json -prune 2>&-; pgrep -af 'cluster [i]nit'"


class Laptop(Place):
    """One VM that is both the manager's host and the generator, as with Lima."""

    def __init__(self, hosts):
        super().__init__(hosts.folder / "laptop", hosts.inventory, {})
        self.hosts = hosts
        groups = json.loads((path := hosts.inventory / "hosts.json").read_bytes())
        path.write_text(json.dumps(groups | {"generators": {"hosts": {HOST: {}}}}))
        program = os.environ.get("WARREN_BINARY") or str(hosts.program("--clock-factor", "10"))
        self.variables = {"base_binary": program, "new_binary": program, "warren_load_results_dir": str(self.results)}
        self.enter = [*AS_NOBODY, "sh", "-c", 'umask 022; exec "$@"', "sh"]
        self.environment = {"HOME": str(self.folder), "XDG_STATE_HOME": str(self.state)}
        sockets = groups["managers"]["hosts"][HOST]["ansible_control_path_dir"]
        hosts.folder.chmod(0o755)
        (hosts.folder / "known_hosts").touch()
        for owned_path in (self.folder, hosts.folder / "login", hosts.folder / "known_hosts", sockets):
            os.chown(owned_path, NOBODY, NOBODY)

    def start(self, playbook="ab", /, **variables):
        """The files of a play's marks are created by this process, and written by the play."""
        before = os.umask(0)
        try:
            return super().start(playbook, **variables)
        finally:
            os.umask(before)

    def until_round(self, play, number):
        logs = f"latest-ab/logs/{number:02d}*"
        play.until(lambda: any("latency " in log.read_text() for log in self.results.glob(logs)), f"round {number}")

    def wait_until_host_is_clean(self, within=PATIENCE):
        eventually(lambda: not self.hosts.run(HOST, LEFT).strip(), within, lambda: self.hosts.run(HOST, LEFT))

    def summary(self):
        return json.loads((self.results / "latest-ab/summary.json").read_bytes())


@pytest.fixture
def laptop():
    if (
        not shutil.which("setpriv")
        or subprocess.run([*AS_NOBODY, "test", "-r", ROOT / "ansible.cfg"], check=False).returncode
    ):
        pytest.skip("needs root, and a checkout that other users can read")
    with tempfile.TemporaryDirectory(dir="/tmp") as folder, made(Path(folder), {HOST: "managers"}) as hosts:
        place = Laptop(hosts)
        yield place
        place.kill_all()


def test_rounds_survive_ctrl_c_and_a_lost_connection(laptop):
    short = {"runs": 3, "services": 5, "warren_load_latency_seconds": 8}
    laptop.until_round(play := laptop.start(**short), 2)
    assert play.strike(signal.SIGINT) != 0
    laptop.wait_until_host_is_clean()

    laptop.until_round(play := laptop.start(**short, resume="latest"), 3)
    laptop.hosts.run(HOST, "ip link set eth0 down")
    assert play.wait() == 2
    assert (laptop.summary()["verdict"], "has not answered" in laptop.summary()["summary"]) == ("error", True)
    laptop.wait_until_host_is_clean()
    laptop.hosts.run(HOST, "ip link set eth0 up")

    code = laptop.start(**short, resume="latest").wait()
    summary = laptop.summary()
    assert code == (0 if summary["green"] else 2)
    assert summary["method"] == f"side by side, because both clusters fit on {HOST}"
    assert ([len(runs) for runs in summary["runs"].values()], summary["differences"]) == ([3, 3], [])
    assert [note for note in summary["notes"] if "error" in note] == []
    assert laptop.hosts.run(HOST, LEFT).strip() == ""


def test_a_cluster_on_the_host_is_refused(laptop):
    binary = {"warren_load_binary": laptop.variables["base_binary"]}
    variables, laptop.variables = laptop.variables, binary
    laptop.run("cluster-up")
    running, laptop.variables = laptop.hosts.run(HOST, LEFT), variables
    play = laptop.start()
    assert play.wait() == 2
    assert "is up, and ab.yml needs a new one" in play.output
    assert laptop.hosts.run(HOST, LEFT) == running != ""
