"""The environment of all tests: the caller's, with a private home directory that has no personal settings.

    python scripts/clean_environment.py COMMAND...

runs a command in it.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import packages

ROOT = Path(__file__).resolve().parent.parent
HOME = ROOT / ".cache/home"

# ansible-test creates a virtual environment for each check. GET_PIP replaces the get-pip.py that it would download,
# and installs a pip that forwards to uv. ansible-test drops environment variables, so they are embedded in the script.
# Like pip, uv must compile what it installs, because a compiler warning during a check would fail that check. Fewer
# garbage collections make pylint faster.
GET_PIP = """\
import pathlib, sysconfig
folder = pathlib.Path(sysconfig.get_path("purelib"), "pip")
folder.mkdir(exist_ok=True)
folder.joinpath("__main__.py").write_text({pip!r})
folder.with_name("less_gc.pth").write_text("import atexit, gc; gc.set_threshold(10**6); atexit.register(gc.freeze)")
"""
PIP = """\
import os, sys
if sys.argv[1] == "install":
    options = [option for option in sys.argv[2:] if option != "--disable-pip-version-check"]
    uv = [{python!r}, "-m", "uv", "pip", "install", "--quiet", "--compile-bytecode"]
    options += ["--python", sys.executable, "--overrides", {overrides!r}]
    os.execve(uv[0], uv + options, {{**os.environ, **{variables!r}}})
"""
# pylint's requirements name an archive at GitHub. A release does, and needs no second server.
OVERRIDES = "dill>=0.3.9\n"


def get_pip_versions() -> list[str]:
    """The versions of get-pip that the installed ansible-test may look for, read from its source."""
    import ansible_test

    source = Path(next(iter(ansible_test.__path__))) / "_internal/python_requirements.py"
    return sorted(set(re.findall(r"pip='(\d+(?:\.\d+)+)'", source.read_text(encoding="utf-8"))))


def write_atomically(file: Path, text: str, mode: int = 0o644) -> None:
    """Replace a file that another session may be reading."""
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", dir=file.parent, delete=False) as stream:
        stream.write(text)
    Path(stream.name).chmod(mode)
    Path(stream.name).replace(file)


def private_home(variables: dict[str, str]) -> None:
    """Creates the sessions' home directory, so that no test depends on the user's own."""
    cache = HOME / ".ansible/test/cache"
    cache.mkdir(parents=True, exist_ok=True)
    write_atomically(HOME / ".gitconfig", f"[safe]\n\tdirectory = {ROOT}\n")
    overrides = HOME / "overrides.txt"
    write_atomically(overrides, OVERRIDES)
    text = GET_PIP.format(pip=PIP.format(python=sys.executable, overrides=str(overrides), variables=variables))
    for version in get_pip_versions():
        file = cache / f"get_pip_{version.replace('.', '_')}.py"
        write_atomically(file, text, 0o600)  # the address of an index may hold a password


def variables() -> dict[str, str]:
    """The caller's environment without settings of Ansible, pytest and so on, with the private home."""
    others = ("ANSIBLE_", "MOLECULE_", "NOX_", "PYTEST_", "XDG_", "PYTHON")
    env = {name: value for name, value in os.environ.items() if not name.startswith(others)}
    if env.get("WARREN_BINARY"):
        env["WARREN_BINARY"] = str((ROOT / env["WARREN_BINARY"]).resolve())
    settings = packages.callers_pip_settings()

    variables = packages.uv_variables(settings)
    for tool in ("pip", "uv"):
        command = [sys.executable, "-m", tool, "cache", "dir"]
        folder = subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()
        variables[f"{tool.upper()}_CACHE_DIR"] = folder
    private_home(variables)
    pip = {f"PIP_{name.upper().replace('-', '_')}": value for name, value in settings.items()}
    return (
        env
        | pip
        | variables
        | {
            "HOME": str(HOME),
            "PATH": os.pathsep.join([str(Path(sys.executable).parent), env.get("PATH", os.defpath)]),
            "LC_ALL": "C.UTF-8" if sys.platform != "darwin" else "en_US.UTF-8",
            "NO_COLOR": "1",
            "ANSIBLE_NOCOLOR": "1",
            "PYTHONUNBUFFERED": "1",
        }
    )


if __name__ == "__main__":
    os.execvpe(sys.argv[1], sys.argv[1:], variables())
