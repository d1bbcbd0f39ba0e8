# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The container image that is built from this machine's `sh` and `sleep`."""

from __future__ import annotations

import hashlib
import io
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.images import CREATION, START, UNSTARTABLE
from ansible_collections.warren.load.plugins.plugin_utils.deploy import sleep_image
from ansible_collections.warren.load.tests.support import image_archives

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="the image is made of Linux programs")


def files_in(content):
    with tarfile.open(fileobj=io.BytesIO(content)) as archive:
        return {member.name: archive.extractfile(member).read() for member in archive}


@pytest.fixture
def image(tmp_path):
    """The image's configuration and its only layer, found through the manifest."""
    sleep_image.write(tmp_path / "image.tar")
    files = files_in((tmp_path / "image.tar").read_bytes())
    manifest = json.loads(files["manifest.json"])[0]
    (layer,) = manifest["Layers"]
    return json.loads(files[manifest["Config"]]), files[layer]


def test_the_configuration_matches_the_layer(image):
    config, layer = image
    assert config["rootfs"]["diff_ids"] == [f"sha256:{hashlib.sha256(layer).hexdigest()}"]
    assert config["config"]["Entrypoint"][0].lstrip("/") in files_in(layer)


def test_the_programs_run_with_the_libraries_in_the_image(image, tmp_path):
    config, layer = image
    root = tmp_path / "root"
    with tarfile.open(fileobj=io.BytesIO(layer)) as archive:
        archive.extractall(root, filter="data")
    variables = dict(setting.split("=") for setting in config["config"]["Env"])
    inside = {name: ":".join(f"{root}{folder}" for folder in paths.split(":")) for name, paths in variables.items()}
    assert subprocess.check_output([root / "bin/sh", "-c", "sleep 0 && echo slept"], env=inside) == b"slept\n"
    for program in ("sh", "sleep"):
        listing = subprocess.check_output(
            ["ldd", root / "bin" / program], env=inside | {"PATH": os.environ["PATH"]}, text=True
        )
        outside = [path for path in re.findall(r"(/\S+) \(0x", listing) if not path.startswith(str(root))]
        # Only the loader is not looked up in LD_LIBRARY_PATH. It must be in the image at its usual path.
        assert [(root / path.lstrip("/")).is_file() for path in outside] == [True]


def test_a_script_brings_its_interpreter(tmp_path, monkeypatch, request):
    interpreter, which = Path(shutil.copy(shutil.which("sleep"), tmp_path / "coreutils")), shutil.which
    (tmp_path / "sleep").write_text(f"#!{interpreter} --coreutils-prog-shebang=sleep\n")
    monkeypatch.setattr(shutil, "which", lambda name, **_: str(tmp_path / name) if name == "sleep" else which(name))
    files = files_in(request.getfixturevalue("image")[1])
    assert files[str(interpreter).lstrip("/")] == interpreter.read_bytes()


def test_only_their_own_names_give_the_images_that_cannot_run(image, tmp_path):
    images = image_archives.load().Images(str(tmp_path / "image.tar"))

    def settings_of(name):
        manifest = images.blobs[images.digest(*name.partition("/")[2].split(":"))]
        config = images.blobs[json.loads(images.read_blob(manifest))["config"]["digest"]]
        return json.loads(images.read_blob(config))["config"]

    assert settings_of("127.0.0.1:5000/any:name") == image[0]["config"]
    files = files_in(image[1])
    assert settings_of(UNSTARTABLE[CREATION])["User"].encode() not in files["etc/passwd"]
    assert "User" not in settings_of(UNSTARTABLE[START])
    assert not any(settings_of(name)["Entrypoint"][0].lstrip("/") in files for name in UNSTARTABLE.values())
    images.names = {"sleep:latest": images.names["sleep:latest"]}  # as in an archive of an earlier release
    assert not any(images.digest(*name.partition("/")[2].split(":")) for name in UNSTARTABLE.values())
