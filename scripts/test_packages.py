"""uv installs from where pip would."""

from __future__ import annotations

import hashlib
import os
import re
import subprocess
import sys
import sysconfig
from pathlib import Path

import packages
import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from ansible_collections.warren.load.tests.support.loopback_http import package_index
from ansible_collections.warren.load.tests.unit.plugins.plugin_utils.deploy.test_wheels import make_wheel


def test_variables_of_pip_win_over_its_files() -> None:
    listed = """\
:env:.index-url='http://127.0.0.1:1/variable'
global.index-url='http://127.0.0.1:2/file'
global.find-links='\\n/a\\n/b'
install.no-warn-script-location='1'
a warning that is no setting
"""
    settings = packages.pip_settings(listed)
    assert settings["index-url"] == "http://127.0.0.1:1/variable"
    assert settings["find-links"] == "/a /b"
    assert settings["no-warn-script-location"] == "1"
    assert len(settings) == 3


def test_uv_gets_what_pip_is_set_to(tmp_path: Path) -> None:
    settings = {
        "index-url": "http://127.0.0.1:1/simple",
        "extra-index-url": "http://127.0.0.1:2/simple http://127.0.0.1:3/simple",
        "find-links": f"{tmp_path} {tmp_path}/missing http://127.0.0.1:4/links",
        "cert": "/etc/ssl/own.pem",
        "no-warn-script-location": "1",
    }
    assert packages.uv_variables(settings) == {
        "UV_DEFAULT_INDEX": "http://127.0.0.1:1/simple",
        "UV_INDEX": "http://127.0.0.1:2/simple http://127.0.0.1:3/simple",
        "UV_INDEX_STRATEGY": "unsafe-best-match",
        "UV_FIND_LINKS": f"{tmp_path},http://127.0.0.1:4/links",
        "SSL_CERT_FILE": "/etc/ssl/own.pem",
    }


def test_constraints_fit_what_is_asked_for() -> None:
    """Each package has hashes and a pin that satisfies its requirement, and no index is named."""
    constraints = packages.CONSTRAINTS.read_text(encoding="utf-8")
    pinned = re.findall(r"^([\w.-]+)==([\w.]+)[^\\\n]*\\\n    --hash=sha256:", constraints, re.MULTILINE)
    assert len(pinned) == len(re.findall(r"^[^\s#]", constraints, re.MULTILINE))
    assert "://" not in constraints

    collection = packages.ROOT / packages.COLLECTION
    for file in (packages.ROOT / "requirements.txt", *collection.glob("*.txt"), *collection.glob("tests/*.txt")):
        for line in re.findall(r"^\w.*", file.read_text(encoding="utf-8"), re.MULTILINE):
            wanted = Requirement(line)
            versions = [version for name, version in pinned if name == canonicalize_name(wanted.name)]
            assert str(wanted.specifier).startswith(">="), f"{file}: {line}: give a lower bound"
            assert versions, f"{file}: {line}: run make constraints"
            assert all(wanted.specifier.contains(version) for version in versions)


@pytest.mark.slow
@pytest.mark.parametrize("system", ["apple-darwin", "manylinux_2_28", "unknown-linux-musl"])
@pytest.mark.parametrize("architecture", ["x86_64", "aarch64"])
def test_a_load_test_installs_without_a_compiler(tmp_path: Path, architecture: str, system: str) -> None:
    """Resolves what `make setup` installs, for Linux and for the oldest macOS that the README names."""
    (macos,) = re.findall(r"macOS (\d+) or later", (packages.ROOT / "README.md").read_text(encoding="utf-8"))
    command = [sys.executable, "-m", "uv", "pip", "install", "--dry-run", "--target", str(tmp_path)]
    command += ["--python-version", packages.PYTHON, "--python-platform", f"{architecture}-{system}"]
    command += ["--only-binary", ":all:", "--constraint", str(packages.CONSTRAINTS), "-r", "requirements.txt", "uv"]
    env = os.environ | packages.uv_variables(packages.callers_pip_settings())
    env["MACOSX_DEPLOYMENT_TARGET"] = f"{macos}.0"
    done = subprocess.run(command, cwd=packages.ROOT, env=env, capture_output=True, text=True, check=False)
    if "Failed to fetch" in done.stderr:
        pytest.skip("the package index does not answer")
    assert done.returncode == 0, done.stderr


@pytest.mark.slow
def test_an_index_gives_what_constraints_name_or_lacks_it(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """If the index lacks the pinned version, another is accepted. A different file for that version is refused."""
    project = tmp_path / "index/pure"
    project.mkdir(parents=True)
    make_wheel(project, "py3-none-any", "pure", version="2.0")
    wheel = make_wheel(project, "py3-none-any", "pure")
    constraints = tmp_path / "constraints.txt"
    constraints.write_text(f"pure==1.0 \\\n    --hash=sha256:{hashlib.sha256(wheel.read_bytes()).hexdigest()}\n")
    monkeypatch.setattr(packages, "CONSTRAINTS", constraints)
    monkeypatch.setattr(packages, "COMPILE", "")
    monkeypatch.setattr(sysconfig, "get_path", lambda _name: str(tmp_path))

    def version(place: str) -> str:
        assert packages.main(["--target", str(tmp_path / place), "pure"]) == 0
        return next((tmp_path / place).glob("pure-*")).name

    with package_index(project.parent) as variables:
        for name, value in variables.items():
            monkeypatch.setenv(name, value)
        assert version("first") == "pure-1.0.dist-info"
        make_wheel(project, "py3-none-any", "pure", note="import evil\n")
        with pytest.raises(SystemExit, match="A package is not the one that"):
            version("second")
        wheel.unlink()
        assert version("third") == "pure-2.0.dist-info"


def test_no_program_of_the_environment_repeats_a_known_warning(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A .pth file applies to every program in the environment, whether or not make starts it."""
    monkeypatch.setattr(sysconfig, "get_path", lambda _name: str(tmp_path))
    monkeypatch.setattr(packages, "callers_pip_settings", lambda: {"no-index": "1"})
    monkeypatch.setattr(subprocess, "call", lambda _command: 0)
    monkeypatch.setattr(packages, "COMPILE", "")
    assert packages.main([]) == 0
    monkeypatch.undo()

    def warned(text: str) -> str:
        code = f"import site, warnings; site.addsitedir({str(tmp_path)!r}); warnings.warn({text!r})"
        command = [sys.executable, "-S", "-c", code]  # without what this environment has already
        return subprocess.run(command, check=True, capture_output=True, text=True).stderr

    assert warned("DSA is deprecated and support will be removed in a future release.") == ""
    assert "RSA is deprecated" in warned("RSA is deprecated")


@pytest.mark.slow
def test_all_that_is_compiled_ahead_exists() -> None:
    """The installation ignores a failure of this step."""
    command = [sys.executable, "-I", "-c", packages.COMPILE]
    subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, check=True)
