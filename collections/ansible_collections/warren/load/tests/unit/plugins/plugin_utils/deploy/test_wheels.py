# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Libraries for other hosts: the real pip and the real uv fetch small wheels from a folder."""

from __future__ import annotations

import errno
import hashlib
import importlib.util
import sys
import zipfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
from ansible.utils.display import Display

from ansible_collections.warren.load.plugins.plugin_utils.deploy import wheels
from ansible_collections.warren.load.plugins.plugin_utils.deploy.libraries import for_generators
from ansible_collections.warren.load.plugins.plugin_utils.deploy.wheels import Source, WheelsError
from ansible_collections.warren.load.tests.support.loopback_http import package_index

DEBIAN, UBUNTU = "glibc 2.36", "glibc 2.39"


def make_wheel(
    folder: Path, tags: str, name: str = "compiled", needs: str = "", version: str = "1.0", note: str = ""
) -> Path:
    """A wheel whose one module says for what it was built."""
    about = f"{name}-{version}.dist-info"
    files = {
        f"{name}.py": f"TAGS = {tags!r}\n{note}",
        f"{about}/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n{needs}",
        f"{about}/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: false\n" + f"Tag: {tags}\n",
        f"{about}/RECORD": "",
    }
    file = folder / f"{name}-{version}-{tags}.whl"
    with zipfile.ZipFile(file, "w") as wheel:
        for path, text in files.items():
            wheel.writestr(path, text)
    return file


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """Wheels for two Pythons and two architectures, and one for all."""
    folder = tmp_path / "wheels"
    folder.mkdir()
    for python in ("cp311", "cp312"):
        make_wheel(folder, f"{python}-{python}-manylinux_2_28_x86_64", needs="Requires-Dist: pure\n")
        make_wheel(folder, f"{python}-{python}-manylinux2014_aarch64", needs="Requires-Dist: pure\n")
    make_wheel(folder, "py3-none-any", "pure")
    return folder


def built_for(archive: Path) -> str:
    with zipfile.ZipFile(archive) as packed:
        assert {"compiled.py", "pure.py"} <= set(packed.namelist())
        return packed.read("compiled.py").decode().split("'")[1]


def without_pip(monkeypatch: pytest.MonkeyPatch, *missing: str) -> None:
    there = importlib.util.find_spec
    monkeypatch.setattr(importlib.util, "find_spec", lambda name: None if name in missing else there(name))


@pytest.mark.slow
def test_hosts_of_a_kind_share_an_archive(tmp_path: Path, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Ten hosts that ask at once, of two Pythons and two architectures, have four archives made."""
    fetched = []
    fetch = Source._fetch

    def count(self: Source, kind: Any, into: Path) -> None:
        fetched.append(str(kind))
        fetch(self, kind, into)

    monkeypatch.setattr(Source, "_fetch", count)
    kinds = [f"{python} {machine}" for python in ("3.11", "3.12") for machine in ("x86_64", "aarch64")]
    hosts = [f"{kinds[number % 4]} {(DEBIAN, UBUNTU)[number // 4 % 2]}" for number in range(10)]
    source = Source(["compiled>=1"], tmp_path / "packed", folder)
    with ThreadPoolExecutor(len(hosts)) as pool:
        archives = dict(zip(hosts, pool.map(source.get_archive, hosts), strict=True))
    assert len(fetched) == len(set(fetched)) == len({path for path, _sha256 in archives.values()}) == 4
    assert {host[:12].strip(): built_for(path) for host, (path, _sha256) in archives.items()} == {
        "3.11 x86_64": "cp311-cp311-manylinux_2_28_x86_64",
        "3.11 aarch64": "cp311-cp311-manylinux2014_aarch64",
        "3.12 x86_64": "cp312-cp312-manylinux_2_28_x86_64",
        "3.12 aarch64": "cp312-cp312-manylinux2014_aarch64",
    }


@pytest.mark.slow
@pytest.mark.parametrize("missing", [(), ("pip",)], ids=["pip", "uv"])
def test_a_host_without_a_wheel(
    tmp_path: Path, folder: Path, monkeypatch: pytest.MonkeyPatch, missing: tuple[str, ...]
) -> None:
    without_pip(monkeypatch, *missing)
    source = Source(["compiled>=1"], tmp_path / "packed", folder)
    assert built_for(source.get_archive(f"3.12 aarch64 {DEBIAN}")[0]) == "cp312-cp312-manylinux2014_aarch64"
    for host, kind in {"x86_64 musl": "x86_64 with musl", f"s390x {DEBIAN}": "s390x with glibc"}.items():
        with pytest.raises(WheelsError) as caught:
            source.get_archive(f"3.12 {host}")
        assert str(caught.value) == (
            f"There is no wheel of compiled for Python 3.12 on {kind} in {folder}: build one on such a host "
            "(pip wheel --wheel-dir wheels compiled), and name the folder in warren_load_wheels."
        )
    assert len(list((tmp_path / "packed").glob("*.zip"))) == 1


@pytest.mark.slow
def test_the_archive_depends_on_the_wheels_alone(tmp_path: Path, folder: Path) -> None:
    """And other wheels, or other requirements, make hosts take it again."""
    first, second = (Source(["pure"], tmp_path / name, folder) for name in "ab")
    assert first.get_archive(f"3.12 x86_64 {DEBIAN}")[1] == second.get_archive(f"3.12 x86_64 {DEBIAN}")[1]
    digests = {first.digest, Source(["pure>=1"], tmp_path, folder).digest, Source(["pure"], tmp_path).digest}
    make_wheel(folder, "py3-none-any", "another")
    assert len(digests | {first.digest}) == 4


def test_nothing_to_fetch_with(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    without_pip(monkeypatch, "pip", "uv")
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(WheelsError) as caught:
        Source(["pure"], tmp_path / "packed").get_archive(f"3.12 x86_64 {DEBIAN}")
    assert str(caught.value) == (
        f"The load engine's libraries cannot be fetched without pip or uv: install pip for {sys.executable}, or uv."
    )


@pytest.mark.slow
@pytest.mark.parametrize("missing", [(), ("pip",)], ids=["pip", "uv"])
def test_an_index_gives_the_tested_libraries_or_none(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, missing: tuple[str, ...]
) -> None:
    """Only where it has not got their versions does it give newer ones."""
    without_pip(monkeypatch, *missing)
    tested = tmp_path / "libraries.txt"
    host = f"3.12 x86_64 {DEBIAN}"

    def version() -> str:
        archive, _sha256 = Source(["pure>=1"], tmp_path / "packed", tested=tested).get_archive(host)
        with zipfile.ZipFile(archive) as packed:
            return next(name for name in packed.namelist() if name.endswith("METADATA"))

    project = tmp_path / "index/pure"
    project.mkdir(parents=True)
    make_wheel(project, "py3-none-any", "pure", version="2.0")
    wheel = make_wheel(project, "py3-none-any", "pure", version="1.0")
    with package_index(project.parent) as variables:
        for name, value in variables.items():
            monkeypatch.setenv(name, value)
        tested.write_text(f"pure==1.0 \\\n    --hash=sha256:{hashlib.sha256(wheel.read_bytes()).hexdigest()}\n")
        assert version() == "pure-1.0.dist-info/METADATA"

        make_wheel(project, "py3-none-any", "pure", note="import evil\n")
        tested.write_text(f"{tested.read_text()}# another time\n")
        with pytest.raises(WheelsError, match="returned a library whose SHA-256 differs from that of the tested file"):
            version()

        wheel.unlink()
        warnings: list[str] = []
        monkeypatch.setattr(Display(), "warning", warnings.append)
        assert version() == "pure-2.0.dist-info/METADATA"
        assert "not checked by hash" in warnings[0]


def test_the_tested_libraries_are_what_hosts_need() -> None:
    """Where a marker depended on the Python's version, pip would judge it by the controller's."""
    tested = wheels.TESTED.read_text(encoding="utf-8")
    assert Source(for_generators(), Path())._tested_meet_requirements()
    assert "python_full_version" not in tested
    assert "://" not in tested


@pytest.mark.slow
def test_an_index_that_cannot_be_reached(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    settings = {"INDEX_URL": "http://127.0.0.1:1/simple", "RETRIES": "1", "FIND_LINKS": "", "CONFIG_FILE": "/dev/null"}
    for name, value in settings.items():
        monkeypatch.setenv(f"PIP_{name}", value)
    with pytest.raises(WheelsError, match=r"because this machine cannot reach a package index: set PIP_INDEX_URL "):
        Source(["pure"], tmp_path / "packed").get_archive(f"3.12 x86_64 {DEBIAN}")


def test_a_host_that_says_something_else(tmp_path: Path) -> None:
    """What it says becomes an argument and the name of a file."""
    with pytest.raises(WheelsError, match=r"no wheels for a host whose platform is '3.12 ../../x glibc 2.36'"):
        Source(["pure"], tmp_path / "packed").get_archive("3.12 ../../x glibc 2.36")


def test_what_is_installed_counts_with_its_version() -> None:
    assert wheels.are_installed(["pytest>=1"])
    assert not wheels.are_installed(["pytest>=1", "pytest>=99999"])
    assert not wheels.are_installed(["a-library-that-nobody-has"])


@pytest.mark.parametrize(("machine", "uv_machine"), [("arm64", "aarch64"), ("x86_64", "x86_64")])
def test_pip_and_uv_each_get_their_own_name_for_a_mac(machine, uv_machine):
    mac = wheels.Platform.of(f"3.12 {machine} macos 14.5")
    assert mac.pip_options() == ["--implementation", "cp", f"--platform=macosx_14_0_{machine}"]
    assert mac.uv_options() == [f"--python-platform={uv_machine}-apple-darwin"]


@pytest.fixture
def refusal(tmp_path, monkeypatch):
    """Returns why no archive was made when a shell script stands in for pip."""

    def fetch_with(script):
        monkeypatch.setattr(wheels, "install_command", lambda _platform: ["/bin/sh", "-c", script, "pip"])
        with pytest.raises(WheelsError) as caught:
            Source(["pure"], tmp_path / "packed").get_archive(f"3.12 x86_64 {DEBIAN}")
        assert list((tmp_path / "packed").glob("*.zip")) == []
        return str(caught.value)

    return fetch_with


def test_a_download_that_hangs_is_ended(refusal, monkeypatch):
    monkeypatch.setattr(wheels, "DOWNLOAD_TIMEOUT", 0.01)
    assert "this machine cannot reach a package index" in refusal("exec sleep 30")


@pytest.mark.parametrize(
    ("output", "reason"),
    [
        ("Looking\nERROR: bad option\nERROR: later\nBye\n", "ERROR: bad option"),
        ("Looking\nKilled\n", "Killed"),
        ("", "no reason was given"),
        ("error: 401 for https://ann:Zq81xkPw@index.example/simple\n", "@index.example/simple"),
    ],
)
def test_an_unknown_failure_is_quoted_without_credentials(refusal, output, reason):
    message = refusal(f"printf '{output}'; exit 1")
    assert f"{reason}): check pip's configuration" in message
    assert "Zq81xkPw" not in message


def test_a_full_disk_leaves_no_partial_archive(refusal, tmp_path, monkeypatch):
    def pack_partly(_folder, path):
        path.write_bytes(b"PK")
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(wheels, "pack", pack_partly)
    assert f"cannot be stored in {tmp_path / 'packed'} (No space left on device): free up space" in refusal("true")
