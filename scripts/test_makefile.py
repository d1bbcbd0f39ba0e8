"""make works wherever the checkout lies, and whatever the caller has in the environment."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parent.parent
FILES = (
    "Makefile",
    ".python-version",
    "constraints.txt",
    "requirements.txt",
    "scripts/find-python",
    "scripts/packages.py",
)
NEXT_PYTHON = f"3.{sys.version_info.minor + 1}"
# A fake Python: it prints its arguments, and creates virtual environments with copies of itself.
PYTHON = """#!/bin/sh
echo "asked: $*"
[ "$2" != venv ] || { mkdir -p "$3/bin"; cp "$0" "$3/bin/python"; }
"""


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    """A checkout with a space in its path, and world-writable as on GitLab's runners and WSL."""
    folder = tmp_path / "my checkout"
    folder.mkdir()
    folder.chmod(0o777)
    (folder / "scripts").mkdir()
    for name in FILES:
        shutil.copy(ROOT / name, folder / name)
    requirements = "collections/ansible_collections/warren/load/requirements.txt"
    (folder / requirements).parent.mkdir(parents=True)
    shutil.copy(ROOT / requirements, folder / requirements)
    (folder / "python").write_text(PYTHON, encoding="utf-8")
    (folder / "python").chmod(0o755)
    (folder / "environment.mk").write_text("environment:\n\t@env\n", encoding="utf-8")
    return folder


def make(folder: Path, *words: str, **environment: str) -> str:
    everything = {**os.environ, "SUDO_UID": "", **environment}
    done = subprocess.run(["make", *words], cwd=folder, env=everything, check=True, capture_output=True, text=True)
    return done.stdout


def test_the_virtual_environment_is_made_once(checkout: Path) -> None:
    asked = make(checkout, "setup", "PYTHON=./python")
    assert "asked: -m venv .venv" in asked
    assert "asked: scripts/packages.py -r requirements.txt" in asked
    assert "asked" not in make(checkout, "setup", "PYTHON=./python")
    moved = checkout.rename(checkout.with_name("another one"))
    assert "asked: -m venv .venv" in make(moved, "setup", "PYTHON=./python")


def test_a_virtual_environment_whose_python_is_too_old_is_replaced(checkout: Path) -> None:
    make(checkout, "setup", "PYTHON=./python")
    (checkout / ".venv/bin/python").unlink()
    (checkout / ".venv/bin/python").symlink_to(sys.executable)
    assert "asked" not in make(checkout, "setup", "PYTHON=./python")
    (checkout / ".python-version").write_text(f"{NEXT_PYTHON}\n", encoding="utf-8")
    assert "asked: -m venv .venv" in make(checkout, "setup", "PYTHON=./python")


def test_a_given_python_that_is_too_old_is_refused(checkout: Path) -> None:
    (checkout / ".python-version").write_text(f"{NEXT_PYTHON}\n", encoding="utf-8")
    with pytest.raises(subprocess.CalledProcessError) as failed:
        make(checkout, "setup", f"PYTHON={sys.executable}")
    assert failed.value.stderr.startswith(f"{sys.executable} is not Python {NEXT_PYTHON} or later")
    assert not (checkout / ".venv").exists()


def test_make_stops_if_there_is_no_python(checkout: Path) -> None:
    """Also make 3.81, which macOS ships and which ignores .SHELLFLAGS."""
    finder = checkout / "scripts/find-python"
    finder.write_text("#!/bin/sh\necho No Python >&2\nexit 1\n", encoding="utf-8")
    finder.chmod(0o755)
    with pytest.raises(subprocess.CalledProcessError) as failed:
        make(checkout, "setup", "PYTHON=", ".SHELLFLAGS=-c")
    assert "making .venv" not in failed.value.stdout
    assert [line for line in failed.value.stderr.splitlines() if not line.startswith("make")] == ["No Python"]


def test_the_callers_environment_is_not_that_of_a_run(checkout: Path) -> None:
    others = {"ANSIBLE_INVENTORY": "/other", "ANSIBLE_CONFIG": "/other", "PYTHONPATH": "/other", "LC_ALL": "POSIX"}
    lines = make(checkout, "-f", "Makefile", "-f", "environment.mk", "environment", HOME="/proc", **others).splitlines()
    found = dict(line.split("=", 1) for line in lines if "=" in line)
    assert "/other" not in found.values()
    assert found["ANSIBLE_CONFIG"] == f"{checkout}/ansible.cfg"
    assert found["LC_ALL"].lower().replace("-", "").endswith(".utf8")
    assert found["PATH"].startswith(f"{checkout}/.venv/bin:")
    assert found["HOME"] == f"{checkout}/.cache/no-home"
    assert os.access(found["HOME"], os.W_OK)


@pytest.mark.parametrize("words", [("-e", "warren_load_binary=/w"), ("-i", "scripts")])
def test_a_load_test_refuses_what_is_given_to_make(checkout: Path, words: tuple[str, str]) -> None:
    with pytest.raises(subprocess.CalledProcessError) as failed:
        make(checkout, "load-small", *words, "PYTHON=./python", "ARGS=--check", MAKEFLAGS="")
    assert f"make load-small ARGS='--check {' '.join(words)}'" in failed.value.stderr
