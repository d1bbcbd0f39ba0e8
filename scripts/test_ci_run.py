""".ci/run installs the packages that are missing, and removes none."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
TOOLS = ("bash", "dirname", "grep", "head", "rm", "sed", "tail", "uname")
# Like the real one, it installs nothing if it refuses one package, and removes a conflicting one unless forbidden to.
APT_GET = """
case " $* " in *" install "*) ;; *) exit 0;; esac
for package in $CONFLICTING; do
    case " $* " in
        *" --no-remove"*" $package "*) echo "E: Packages need to be removed but remove is disabled." >&2; exit 100;;
        *" $package "*) echo "$package" >>replaced;;
    esac
done
case " $* " in *" --simulate "*) ;; *) echo "$*" >>installed;; esac
"""
STAND_INS = {
    "apt-get": APT_GET,
    "dpkg-query": 'case " $ABSENT " in *" $3 "*) exit 1;; esac; echo install ok installed',
    "getconf": "echo 2",
    "id": "echo 0",
    "make": "",
    "timeout": 'shift; exec "$@"',
}


def run_ci(
    folder: Path, absent: str, *, conflicting: str = "", programs: str = "", cgroups_v2: bool = True
) -> tuple[list[str], str]:
    """Run a copy of the script among stand-ins. Returns the packages that it installed, and its output."""
    (path := folder / "bin").mkdir()
    for name in TOOLS:
        (path / name).symlink_to(shutil.which(name))
    for name, body in (STAND_INS | dict.fromkeys(programs.split(), "")).items():
        (path / name).write_text(f"#!/bin/sh\n{body}\n", encoding="utf-8")
        (path / name).chmod(0o755)
    if cgroups_v2:
        (folder / "cgroup.controllers").touch()
    (script := folder / ".ci/run").parent.mkdir()
    script.write_text((ROOT / ".ci/run").read_text(encoding="utf-8").replace("/sys/fs/cgroup/", ""), encoding="utf-8")
    (installed := folder / "installed").touch()

    environment = {"PATH": str(path), "ABSENT": absent, "CONFLICTING": conflicting}
    done = subprocess.run([path / "bash", script], env=environment, check=True, capture_output=True, text=True)
    assert not (folder / "replaced").exists()
    return [word for word in installed.read_text(encoding="utf-8").split() if word in absent.split()], done.stdout


def test_missing_packages_are_installed(tmp_path: Path) -> None:
    assert run_ci(tmp_path, "containerd runc zsh")[0] == ["containerd", "runc", "zsh"]


def test_dockers_containerd_and_runc_are_used(tmp_path: Path) -> None:
    installed, output = run_ci(
        tmp_path, "containerd runc zsh", conflicting="containerd runc", programs="containerd runc"
    )
    assert installed == ["zsh"]
    assert "==> apt-get install zsh\n" in output


def test_a_conflict_leaves_out_only_that_package(tmp_path: Path) -> None:
    installed, output = run_ci(tmp_path, "busybox-static zsh", conflicting="busybox-static")
    assert installed == ["zsh"]
    assert "apt-get cannot add busybox-static: E: Packages need to be removed" in output


def test_user_mode_linux_is_installed_without_cgroups_v2(tmp_path: Path) -> None:
    assert run_ci(tmp_path, "user-mode-linux", cgroups_v2=False)[0] == ["user-mode-linux"]


def test_user_mode_linux_is_not_installed_with_cgroups_v2(tmp_path: Path) -> None:
    assert run_ci(tmp_path, "user-mode-linux")[0] == []
