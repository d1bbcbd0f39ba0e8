# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Libraries for the Pythons of other hosts: fetched as wheels, and packed once for all hosts of a kind.

PRIVATE to the collection.
"""

from __future__ import annotations

import hashlib
import importlib.metadata
import importlib.util
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import typing as t
import zipfile
from dataclasses import dataclass
from pathlib import Path

from ansible.module_utils.compat.version import LooseVersion
from ansible.utils.display import Display

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.files import locked
from ansible_collections.warren.load.plugins.module_utils.masking import masked
from ansible_collections.warren.load.plugins.module_utils.node import programs, state_folder

TARGET = re.compile(r"(3\.\d{1,2}) (\w{1,20}) (glibc|musl|macos) ?(\d{0,3})(?:\.(\d{1,3}))?[\d.]*", re.ASCII)
GLIBC = (28, 17)  # minor versions that wheels are made for: hosts in between share an archive
PATIENCE = 900  # seconds for a package index to give all
# Settings of pip's that do not go with a folder of libraries.
UNSET = {"PIP_USER": "0", "PIP_REQUIRE_VIRTUALENV": "0"}
DATE = (2026, 1, 1, 0, 0, 0)
NO_WHEEL = re.compile(r"No matching distribution found for ([\w.-]+)|Because ([\w.-]+)")
SILENT = re.compile(r"connection broken by|Failed to fetch")
PINNED = re.compile(r"^([\w.-]+)==([\w.]+)", re.MULTILINE)
OTHER_FILE = re.compile(r"DO NOT MATCH THE HASHES|Hash mismatch")
# The libraries, and all that they need, in the versions that were tested, with the hashes of their files.
TESTED = Path(__file__).parents[3] / "roles/generator/files/libraries.txt"


class WheelsError(Exception):
    """Libraries that are not to be had; str() is one sentence."""


def _name(requirement: str) -> str:
    return requirement.partition(">=")[0]


def _suffice(versions: t.Callable[[str], str], requirements: t.Iterable[str]) -> bool:
    """Whether these versions ("" for a package that is not there) will do."""
    for wanted in requirements:
        name, _separator, oldest = wanted.partition(">=")  # as requirements.txt has them
        version = versions(name)
        if not version or LooseVersion(version) < LooseVersion(oldest or "0"):
            return False
    return True


def _installed_version(name: str) -> str:
    try:
        return importlib.metadata.version(name)
    except importlib.metadata.PackageNotFoundError:
        return ""


def installed(requirements: t.Iterable[str]) -> bool:
    """Whether this very Python has all of them, in versions that will do."""
    return _suffice(_installed_version, requirements)


@dataclass(frozen=True)
class Kind:
    """A kind of host: its Python's version, its machine as `uname` calls it, and its C library or macOS."""

    python: str
    machine: str
    system: str
    release: int

    @classmethod
    def of(cls, target: str) -> Kind:
        """What a host says of itself (see node/pythons.py), with releases that take the same wheels made one."""
        found = TARGET.fullmatch(target)
        if found is None:
            raise WheelsError(f"There are no wheels for a host whose platform is {untrusted.line(target)!r}.")
        python, machine, system, major, minor = found.groups()
        release = int(major or 0)
        if system == "glibc":
            release = next((each for each in GLIBC if int(minor or 0) >= each), GLIBC[-1])
        return cls(python, machine, system, release)

    def __str__(self) -> str:
        return f"Python {self.python} on {self.machine} with {self.system}"

    def pip(self) -> list[str]:
        """The options that make pip fetch for this kind. To pip a platform does not include those before it."""
        if self.system == "glibc":
            names = [f"manylinux_2_{minor}" for minor in range(self.release, 4, -1)] + ["manylinux2014", "linux"]
        elif self.system == "musl":
            names = ["musllinux_1_2", "musllinux_1_1", "linux"]
        else:
            names = [f"macosx_{self.release}_0"]
        return ["--implementation", "cp", *(f"--platform={name}_{self.machine}" for name in names)]

    def uv(self) -> list[str]:
        """The same for uv."""
        if self.system == "glibc":
            return [f"--python-platform={self.machine}-manylinux_2_{self.release}"]
        if self.system == "musl":
            return [f"--python-platform={self.machine}-unknown-linux-musl"]
        return [f"--python-platform={self.machine.replace('arm64', 'aarch64')}-apple-darwin"]


@dataclass(frozen=True)
class Source:
    """Where libraries come from: a package index, or a folder of wheels; ``cache`` keeps what was packed.

    An index has to give what ``tested`` names, if it has these versions.
    """

    requirements: list[str]
    cache: Path
    wheels: Path | None = None
    tested: Path = TESTED

    @property
    def digest(self) -> str:
        """Names what is asked for. Wheels that were exchanged, or other tested versions, make another one."""
        wheels = self.wheels.glob("*.whl") if self.wheels else ()
        files = [[path.name, path.stat().st_size, path.stat().st_mtime_ns] for path in wheels]
        asked = [sorted(self.requirements), sorted(files), "" if self.wheels else programs.sha256(str(self.tested))]
        return hashlib.sha256(json.dumps(asked).encode()).hexdigest()[:16]

    def packed(self, target: str) -> tuple[Path, str]:
        """The archive for hosts that say they are ``target``, and its SHA-256.

        Raises WheelsError, StateFolderError.
        """
        kind = Kind.of(target)
        name = f"{self.digest}-{kind.python}-{kind.machine}-{kind.system}-{kind.release}"
        path = self.cache / f"{name}.zip"
        try:
            state_folder.make(str(self.cache))
            with locked(self.cache / f"{name}.guard"):  # hosts of a kind ask at the same time
                if not path.is_file():
                    with tempfile.TemporaryDirectory(dir=self.cache) as folder:
                        self._fetch(kind, Path(folder, "libraries"))
                        pack(Path(folder, "libraries"), Path(folder, "packed"))
                        Path(folder, "packed").replace(path)
            return path, programs.sha256(str(path))
        except OSError as error:
            raise WheelsError(
                f"The load engine's libraries cannot be stored in {self.cache} ({error.strerror}): free up space "
                "there, or set warren_load_state_dir to another folder."
            ) from error

    def _fetch(self, kind: Kind, folder: Path) -> None:
        """Have the wheels resolved and unpacked into a new folder."""
        attempts = [self.requirements]
        if self.wheels:
            attempts = [["--no-index", "--find-links", str(self.wheels), *self.requirements]]
        elif self._tested_suffice():
            # An index may lack these versions, and a newer Python needs newer ones.
            attempts = [["--require-hashes", "--requirement", str(self.tested)], self.requirements]
        for what in attempts:
            said = self._install(kind, folder, what)
            if not said:
                if what is not attempts[0]:
                    Display().warning(
                        f"The package index lacks the tested libraries for {kind}, so hosts get the newest ones, which "
                        "are not checked by hash. To choose them yourself, set warren_load_wheels."
                    )
                return
            if SILENT.search(said) or OTHER_FILE.search(said):
                break
        raise WheelsError(self._refusal(said, kind))

    def _tested_suffice(self) -> bool:
        versions = dict(PINNED.findall(self.tested.read_text(encoding="utf-8")))
        return _suffice(lambda name: versions.get(name, ""), self.requirements)

    def _install(self, kind: Kind, folder: Path, what: list[str]) -> str:
        """What pip or uv said if it failed, else nothing."""
        words = [*installer(kind), "--quiet", "--target", str(folder), "--python-version", kind.python]
        try:
            done = subprocess.run(
                [*words, "--only-binary", ":all:", *what],
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                env=os.environ | UNSET,
                text=True,
                errors="replace",
                timeout=PATIENCE,
                check=False,
            )
        except subprocess.TimeoutExpired as error:
            raise WheelsError(_silent()) from error
        return (done.stdout or "no reason was given") if done.returncode else ""

    def _refusal(self, said: str, kind: Kind) -> str:
        """One sentence from what pip or uv printed."""
        if SILENT.search(said):
            return _silent()
        if OTHER_FILE.search(said):
            return (
                "The package index returned a library whose SHA-256 differs from that of the tested file, so no "
                "library is installed: name an index that you trust in PIP_INDEX_URL (UV_DEFAULT_INDEX for uv), or "
                "set warren_load_wheels to a folder of wheels."
            )
        found = NO_WHEEL.search(said)
        if found or "--python-platform" in said:  # uv knows a few kinds only
            package = next(filter(None, found.groups()), "") if found else _name(self.requirements[0])
            place = f" in {self.wheels}" if self.wheels else ""
            return (
                f"There is no wheel of {package} for {kind}{place}: build one on such a host (pip wheel --wheel-dir "
                f"wheels {' '.join(_name(each) for each in self.requirements)}), and name the folder in "
                "warren_load_wheels."
            )
        reasons = [line for line in said.splitlines() if "error" in line.lower()] or said.splitlines()[-1:]
        reason = masked(untrusted.line(reasons[0]))
        return (
            f"The load engine's libraries cannot be fetched ({reason}): check pip's configuration on this machine, or "
            "name a folder of wheels in warren_load_wheels."
        )


def _silent() -> str:
    return (
        "The load engine's libraries cannot be fetched, because this machine cannot reach a package index: set "
        "PIP_INDEX_URL (UV_DEFAULT_INDEX for uv) to a reachable index, or set warren_load_wheels to a folder of "
        "wheels."
    )


def installer(kind: Kind) -> list[str]:
    """The command that installs for another host: the playbook's own pip, or uv."""
    if importlib.util.find_spec("pip"):
        pip = [sys.executable, "-m", "pip", "install", "--disable-pip-version-check", "--no-compile"]
        return [*pip, *kind.pip()]
    uv = [sys.executable, "-m", "uv"] if importlib.util.find_spec("uv") else [shutil.which("uv") or ""]
    if not uv[0]:
        raise WheelsError(
            f"The load engine's libraries cannot be fetched without pip or uv: install pip for {sys.executable}, or uv."
        )
    return [*uv, "pip", "install", "--link-mode", "copy", "--python", sys.executable, *kind.uv()]


def pack(folder: Path, path: Path) -> None:
    """Write all that a Python imports from the folder to an archive: the same bytes for the same files."""
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as archive:
        for file in sorted(each for each in folder.rglob("*") if each.is_file()):
            name = file.relative_to(folder)
            if name.parts[0] != "bin":
                archive.writestr(zipfile.ZipInfo(name.as_posix(), DATE), file.read_bytes(), zipfile.ZIP_DEFLATED)
