# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts as a cloud or Lima gives them: an ordinary user logs in by SSH, and sudo asks for a password.

Each is a set of namespaces with a real sshd. It has its own users, home folders, /tmp and /var/lib. It reaches its
neighbours and the controller, and nothing else. Its Python is the machine's /usr/bin/python3, without ensurepip, pip or
any third-party library. All of it ends with the host: nothing is written to the machine's own folders.
"""

from __future__ import annotations

import contextlib
import functools
import json
import os
import secrets
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import sysconfig
import tempfile
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.plugins.plugin_utils.deploy import simulator_archive

from . import netns
from .plays import ROOT, eventually
from .results_rules import JunitWatch

SSHD = shutil.which("sshd") or shutil.which("sshd", path="/usr/sbin")
PYTHON = "/usr/bin/python3"
USER = "tester"
PASSWORD = "opensesame for tests"  # of USER and of root
HASH = (
    "$6$rounds=1000$warrenload$o2zlQND7mkIr3S2yr7Gy.xAem8ieC9Ecsb.I04ZW/h9WLYHCQXjGgNjccZZ7ZBSDtKrw7zNIB6NxgSdty06js1"
)
SUDOERS = f"Defaults env_reset\nroot ALL=(ALL:ALL) ALL\n{USER} ALL=(ALL:ALL) ALL\n"
# What a host must not see of the machine: other users' files, tools and Pythons, and this checkout.
COVERED = ("/home", "/root", "/opt", "/srv", "/usr/local", "/var/lib", "/var/tmp", "/tmp", "/dev/shm", str(ROOT))
TIME_LIMIT = 600.0  # s for one command: only one that hangs takes them
LATE = """case "$*" in "manager join"*|"worker start"*) if mkdir /run/host/tried 2>&-; then
    echo "Error: rpc error: code = DeadlineExceeded desc = context deadline exceeded"; exit 1
fi; esac"""


def make_key(path: Path) -> Path:
    """A new key pair for ssh or sshd."""
    path.unlink(missing_ok=True)
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(path)], check=True)
    return path


def sshd_command(
    address: str, host_key: Path | str, authorized_keys: Path | str, sftp: str = "internal-sftp"
) -> list[str]:
    """An sshd that only its arguments configure, and that lets keys in but no passwords."""
    options = {
        "ListenAddress": address,
        "HostKey": host_key,
        "AuthorizedKeysFile": authorized_keys,
        "PidFile": "none",
        "LogLevel": "VERBOSE",  # names each session
        "StrictModes": "no",
        "UsePAM": "no",
        "PasswordAuthentication": "no",
        "Subsystem": f"sftp {sftp}",
    }
    words = [word for name, value in options.items() for word in ("-o", f"{name}={value}")]
    return [str(SSHD), "-e", "-f", "/dev/null", *words]


@functools.cache
def _python_folders() -> tuple[str, list[str]]:
    """Where the machine's own Python has its standard library, and where third-party ones."""
    code = "import json, site, sysconfig; print(json.dumps([sysconfig.get_path('stdlib'), site.getsitepackages()]))"
    stdlib, packages = json.loads(subprocess.run([PYTHON, "-Ic", code], capture_output=True, check=True).stdout)
    return stdlib, packages


@dataclass(frozen=True)
class Login:
    """How a host lets its user in; ``variables``: what the inventory says of that host in particular."""

    umask: str = "022"
    sudoers: str = SUDOERS
    variables: Mapping[str, Any] = field(default_factory=dict)
    bashrc: str = ""
    """If given, the user's shell is bash, and runs this at every login, including those of sftp."""


class SshHosts(netns.Hosts):
    """A network of such hosts. ``inventory`` is a static one, for a user who has run no playbook of ours before."""

    def __init__(
        self,
        folder: Path,
        number: int,
        variables: Mapping[str, Any] | None = None,
        logins: Mapping[str, Login] | None = None,
    ) -> None:
        super().__init__(folder, number)
        self.variables = dict(variables or {})
        """Of every host, beside how to log in, or in place of that; None for what its groups are to say."""
        self.logins = dict(logins or {})
        self.inventory = folder / "inventory"
        self.environment: dict[str, str] = {}
        """Of Ansible's programs, beside the caller's."""
        self._sockets = Path(tempfile.mkdtemp(prefix="wl-ssh-"))  # a socket's path is 107 bytes at most
        for name in ("login", "host"):
            make_key(folder / name)
        (folder / "raft.key").write_text(secrets.token_hex(32) + "\n")
        (folder / "simulator.pyz").write_bytes(simulator_archive.build())

    @property
    def name(self) -> str:
        return f"ssh-{self.number}"

    @property
    def range(self) -> str:
        return f"10.252.{self.number}.0/24"

    def start(self, hosts: Mapping[str, str]) -> None:
        """Make the hosts, {name: group}, or make those again that have died, and write the inventory."""
        done = self.up(dict(hosts))
        for name in (*done.made, *done.repaired):
            self._furnish(name, self.logins.get(name, Login()))
        self._write_inventory()

    def _furnish(self, name: str, login: Login) -> None:
        files = {
            "passwd": _machines("passwd")
            + f"{USER}:x:4711:4711::/home/{USER}:/bin/{'bash' if login.bashrc else 'sh'}\n",
            "bashrc": login.bashrc,
            "group": _machines("group") + f"{USER}:x:4711:\n",
            "shadow": f"root:{HASH}:19000::::::\n{USER}:{HASH}:19000::::::\n",
            "sudoers": login.sudoers,
            "authorized_keys": (self.folder / "login.pub").read_text(),
            "host_key": (self.folder / "host").read_text(),
            "raft.key": (self.folder / "raft.key").read_text(),
        }
        own = Path(self.directory, self.name, "hosts", name, "run/host")  # in the host: /run/host
        own.mkdir()
        for file, text in files.items():
            (own / file).write_text(text)
            (own / file).chmod(0o644 if file in ("passwd", "group", "authorized_keys") else 0o400)
        stdlib, packages = _python_folders()
        sftp = "/usr/lib/openssh/sftp-server" if login.bashrc else "internal-sftp"
        sshd = sshd_command("0.0.0.0:22", "/run/host/host_key", "/run/host/authorized_keys", sftp)
        said = self.run(
            name,
            f"""set -e
            for file in passwd group shadow sudoers; do mount --bind /run/host/$file /etc/$file; done
            mkdir -p /run/host/program/python /run/host/program/libraries
            cp {self.folder}/simulator.pyz /run/host/program/warren-simulator
            mount --bind {sys.base_prefix} /run/host/program/python
            mount --bind {sysconfig.get_path("platlib")} /run/host/program/libraries
            for folder in {" ".join((*COVERED, *packages))}; do
                [ ! -d $folder ] || mount -t tmpfs -o mode=$(stat -c %a $folder) none $folder
            done
            mkdir /run/host/stdlib
            mount --bind {stdlib} /run/host/stdlib
            mount -t tmpfs none {stdlib}
            ln -s /run/host/stdlib/* {stdlib}
            rm -f {stdlib}/ensurepip
            install -d -m 0700 -o {USER} -g {USER} /home/{USER}
            [ ! -s /run/host/bashrc ] || install -o {USER} /run/host/bashrc /home/{USER}/.bashrc
            install -d /run/sshd
            umask {login.umask}
            {shlex.join(sshd)} -E /run/host/log""",
        )
        assert said == "", said
        address = self.there().hosts[name].address
        eventually(lambda: _listens(address, 22), 20.0, lambda: f"sshd listens: {(own / 'log').read_text()}")

    def _write_inventory(self) -> None:
        login = {
            "ansible_user": USER,
            "ansible_ssh_private_key_file": str(self.folder / "login"),
            "ansible_ssh_common_args": f"-o UserKnownHostsFile={self.folder}/known_hosts "
            "-o StrictHostKeyChecking=accept-new",
            "ansible_control_path_dir": str(self._sockets),
            "ansible_become": True,
            "ansible_become_password": PASSWORD,
        }
        groups: dict[str, Any] = {"managers": {"hosts": {}}, "workers": {"hosts": {}}}
        for host in self.there().hosts.values():
            own = login | self.variables | dict(self.logins.get(host.name, Login()).variables)
            own = {name: value for name, value in own.items() if value is not None}
            groups.setdefault(host.group, {"hosts": {}})["hosts"][host.name] = {"ansible_host": host.address, **own}
        here = {"ansible_connection": "local", "ansible_python_interpreter": "{{ ansible_playbook_python }}"}
        groups.setdefault("generators", {"hosts": {"localhost": here}})
        self.inventory.mkdir(exist_ok=True)
        (self.inventory / "hosts.json").write_text(json.dumps(groups, indent=1))
        if not (self.inventory / "group_vars").exists():
            shutil.copytree(ROOT / "inventories/static/group_vars", self.inventory / "group_vars")

    def ansible(
        self, program: str, *words: str, through: tuple[str, ...] = (), **variables: Any
    ) -> subprocess.CompletedProcess[str]:
        """Run `ansible`, `ansible-playbook` or the like on the inventory, with nobody there to answer questions."""
        path = f"{Path(sys.executable).parent}/{program}"
        argv = [*through, path, f"-i{self.inventory}", f"-e{json.dumps(variables)}", *words]
        return self._on_controller(argv, f"{program} {' '.join(words)} {variables}")

    def paste(self, line: str) -> subprocess.CompletedProcess[str]:
        """Run a line of the manual or of a playbook's output, in a shell that has Ansible on its PATH."""
        script = f'PATH={shlex.quote(str(Path(sys.executable).parent))}:"$PATH"\n{line}'
        return self._on_controller(["sh", "-c", script], line)

    def _on_controller(self, argv: list[str], title: str) -> subprocess.CompletedProcess[str]:
        environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
        done = subprocess.run(
            argv,
            cwd=ROOT,
            env=environment
            | {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "XDG_STATE_HOME": str(self.folder / "state")}
            | self.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
            timeout=TIME_LIMIT,
        )
        print(f"--- {title} ({done.returncode})\n{done.stdout}")
        return done

    def play(self, playbook: str, code: int = 0, **variables: Any) -> str:
        """What a playbook of the repository says. It must end with the code, and results go below the folder."""
        variables = {"warren_load_results_dir": str(self.folder / "results"), **variables}
        junit = JunitWatch(playbook, variables["warren_load_results_dir"])
        done = self.ansible("ansible-playbook", f"playbooks/{playbook}.yml", **variables)
        assert done.returncode == code, playbook
        junit.check(code)
        assert "Traceback" not in done.stdout
        assert PASSWORD not in done.stdout
        return done.stdout

    def stranger(self, last: int = 200) -> str:
        """Return an address in the hosts' network from which this machine can connect, but that no link of it has."""
        address = f"{self.range.rpartition('.')[0]}.{last}"
        subprocess.run(["ip", "route", "replace", "local", address, "dev", f"wl-{self.name}"], check=True)
        return address

    def answers(self, source: str, name: str, port: int = 8080) -> bool:
        """Whether a host accepts a connection from the controller's address or a stranger's."""
        with socket.socket() as client:
            client.settimeout(10)
            client.bind((source, 0))
            return client.connect_ex((self.there().hosts[name].address, port)) == 0

    def program(self, *flags: str, worker: str = "", late: bool = False, tls: bool = False) -> Path:
        """The simulator as a program for `warren_load_binary`; ``flags``: more of its own flags for every manager.

        ``worker``: those for every worker that it starts. ``late``: the first join on a host ends as Warren's does
        where the manager answers too late. ``tls``: say that it is a Warren since v1.1.

        It does what a Warren before v1.1 does, which several managers need, and says so. Like Warren it needs nothing
        of its host: the Python and the libraries of these tests lie beside it.
        """
        path, hidden = self.folder / "warren", "" if tls else '-e "^  init " -e --manager-only'
        path.write_text(f"""#!/bin/sh
cd /run/host/program || exit 1
export PYTHONHOME=$PWD/python PYTHONPATH=$PWD/libraries LD_LIBRARY_PATH=$PWD/python/lib
python=python/bin/python{sys.version_info.major}.{sys.version_info.minor}
{LATE if late else ""}
case "$*" in
*--help*) $python ./warren-simulator "$@" | grep -v {hidden} -e --external-containerd; exit;;
"cluster init"*|"manager join"*) set -- "$@" --raft-key-file /run/host/raft.key {" ".join(flags)}
;;
"worker start"*) set -- "$@" {worker}
;;
esac
exec $python ./warren-simulator "$@"
""")
        path.chmod(0o755)
        return path

    def end(self) -> None:
        """Log out, and remove the hosts with all that they had, and what a failed test left running here."""
        for pid in process_table.pids():
            if any(word.startswith(f"{self.folder}/state/") for word in process_table.command_line(pid)):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
        for path in self._sockets.iterdir():
            subprocess.run(["ssh", "-O", "exit", "-o", f"ControlPath={path}", "any"], capture_output=True, check=False)
        shutil.rmtree(self._sockets)
        with netns.alone():
            self.down()


def _machines(file: str) -> str:
    return Path("/etc", file).read_text(encoding="utf-8")


def _listens(address: str, port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((address, port)) == 0


def _free_number() -> int:
    return next(number for number in range(250) if not os.path.exists(f"/sys/class/net/wl-ssh-{number}"))


@contextlib.contextmanager
def made(
    folder: Path, hosts: Mapping[str, str], logins: Mapping[str, Login] | None = None, **variables: Any
) -> Iterator[SshHosts]:
    """Such hosts, {name: group}, for as long as they are needed. Skips where the machine cannot have them.

    ``logins``: those that let users in in another way, by name.
    """
    if not netns.usable():
        pytest.skip("needs root on Linux, and network namespaces")
    tools = ("nft", "pgrep", "ssh", "sudo", PYTHON)
    if missing := [tool for tool in tools if not shutil.which(tool)] + ([] if SSHD else ["sshd"]):
        pytest.skip(f"{', '.join(missing)} not installed")
    with contextlib.ExitStack() as undo:
        with netns.alone():
            there = SshHosts(folder, _free_number(), variables, logins)
            undo.callback(there.end)
            there.start(hosts)
        yield there


@pytest.fixture
def ssh_hosts(tmp_path: Path) -> Iterator[SshHosts]:
    """A manager and a worker."""
    with made(tmp_path, {"manager-1": "managers", "worker-1": "workers"}) as hosts:
        yield hosts
