# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Programs on the controller: found, loaded, checked, refused."""

from __future__ import annotations

import contextlib
import hashlib
import http.server
import io
import random
import tarfile
import threading
import traceback
import urllib.request
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.deploy import program_sources
from ansible_collections.warren.load.plugins.plugin_utils.deploy.program_sources import SourceError, find
from ansible_collections.warren.load.tests.support.loopback_http import LoopbackServer

CONTENT = b"#!/bin/sh\n"
DIGEST = hashlib.sha256(CONTENT).hexdigest()
URL = "https://example.org/warren"


def nothing(url: str) -> Any:
    raise AssertionError(f"{url} was loaded")


def serve(content: bytes) -> Any:
    return lambda url: io.BytesIO(content)


def elf(path: Path, machine: int) -> Path:
    path.write_bytes(b"\x7fELF\x02\x01" + bytes(12) + machine.to_bytes(2, "little") + bytes(44))
    return path


def test_a_local_file(tmp_path: Path) -> None:
    (tmp_path / "warren").write_bytes(CONTENT)
    found = find(str(tmp_path / "warren"), None, tmp_path / "kept", nothing)
    assert found == {"any": {"path": str(tmp_path / "warren"), "sha256": DIGEST}}
    assert not (tmp_path / "kept").exists()


def test_a_file_for_each_architecture(tmp_path: Path) -> None:
    elf(tmp_path / "warren-amd64", 62)
    elf(tmp_path / "warren-arm64", 183)
    assert set(find(str(tmp_path / "warren-{arch}"), None, tmp_path, nothing)) == {"amd64", "arm64"}
    elf(tmp_path / "warren-arm64", 62)
    with pytest.raises(SourceError, match="warren-arm64 was built for amd64, but its name says arm64"):
        find(str(tmp_path / "warren-{arch}"), None, tmp_path, nothing)


def test_a_checksum_that_differs(tmp_path: Path) -> None:
    (tmp_path / "warren").write_bytes(CONTENT)
    with pytest.raises(
        SourceError, match=f"has sha256:{DIGEST}, but warren_load_binary_sha256 expects sha256:{'0' * 64}"
    ):
        find(str(tmp_path / "warren"), "0" * 64, tmp_path, nothing)
    with pytest.raises(
        SourceError, match=f"{URL} has sha256:{DIGEST}, but warren_load_binary_sha256 expects sha256:{'0' * 64}"
    ):
        find(URL, "0" * 64, tmp_path / "kept", serve(CONTENT))
    assert [path for path in (tmp_path / "kept").rglob("*") if path.name == "warren"] == []


def test_a_url_is_loaded_once(tmp_path: Path) -> None:
    found = find(URL, DIGEST.upper(), tmp_path, serve(CONTENT))
    assert Path(found["any"]["path"]).read_bytes() == CONTENT
    assert Path(found["any"]["path"]).stat().st_mode & 0o111
    assert find(URL, DIGEST, tmp_path, nothing) == found


def test_what_is_too_large_to_be_warren(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(program_sources, "MAX_RELEASE_BYTES", len(CONTENT) - 1)
    with pytest.raises(SourceError, match="which is too large for Warren"):
        find(URL, DIGEST, tmp_path, serve(CONTENT))
    assert not [path for path in tmp_path.rglob("*") if path.name in ("warren", "loaded")]


def test_an_archive(tmp_path: Path) -> None:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as archive:
        for name, mode in (("x/README.md", 0o644), ("x/warren-linux-amd64", 0o755)):
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(CONTENT), mode
            archive.addfile(entry, io.BytesIO(CONTENT))
    found = find(URL, hashlib.sha256(packed.getvalue()).hexdigest(), tmp_path, serve(packed.getvalue()))
    assert found["any"]["sha256"] == DIGEST


@pytest.mark.parametrize(
    ("source", "digests", "sentence"),
    [
        (URL, None, "set warren_load_binary_sha256 to the file's SHA-256"),
        (URL, "12", "a SHA-256 has 64 hexadecimal digits"),
        (URL + "-{arch}", DIGEST, "needs one SHA-256 for each"),
        (URL + "-{arch}", {"x86": DIGEST}, "'x86', which is not an architecture: use amd64 or arm64"),
        ("/no/warren", None, "'/no/warren', which is not a file on the controller"),
    ],
)
def test_refused(tmp_path: Path, source: str, digests: Any, sentence: str) -> None:
    with pytest.raises(SourceError, match=sentence):
        find(source, digests, tmp_path, nothing)


def test_a_server_that_refuses(tmp_path: Path) -> None:
    def refuse(url: str) -> Any:
        raise OSError("HTTP Error 404: Not Found")

    with pytest.raises(SourceError, match=r"cannot be downloaded \(HTTP Error 404: Not Found\): check that the URL"):
        find(URL, DIGEST, tmp_path, refuse)


def test_a_download_without_an_end_ends(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(program_sources, "MAX_RELEASE_BYTES", 3 << 20)
    with pytest.raises(SourceError, match="has more than 3 MB, which is too large for Warren"):
        find(URL, DIGEST, tmp_path, serve(b"x" * (9 << 20)))
    assert [path for path in tmp_path.rglob("loaded*") if path.is_file()] == []


def test_a_damaged_archive_is_a_sentence(tmp_path: Path) -> None:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as archive:
        entry = tarfile.TarInfo("warren")
        entry.size, entry.mode = 1 << 20, 0o755
        archive.addfile(entry, io.BytesIO(random.Random(1).randbytes(1 << 20)))
    for content in (packed.getvalue()[: 1 << 19], packed.getvalue()[:-9999] + bytes(9999)):
        with pytest.raises(SourceError, match=r"cannot be unpacked .*: compare its SHA-256 with that of the release"):
            find(URL, hashlib.sha256(content).hexdigest(), tmp_path, serve(content))


@pytest.mark.parametrize(
    "url", ["http://127.0.0.1:1/a b?x=hidden", "http://ann:hidden@127.0.0.1/a", "http://[::1/a?x=hidden"]
)
def test_a_malformed_url_is_one_sentence_without_its_secrets(tmp_path: Path, url: str) -> None:
    with pytest.raises(SourceError, match="cannot be downloaded") as caught:
        find(url, DIGEST, tmp_path, urllib.request.build_opener(urllib.request.ProxyHandler({})).open)
    assert "hidden" not in "".join(traceback.format_exception(caught.value))


class Releases(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response({"/moved": 302, "/gone": 404}.get(self.path, 200))
        self.send_header("Location", "/warren")
        self.end_headers()
        with contextlib.suppress(OSError):
            self.wfile.write(b"#!/bin/sh\n")
            while self.path == "/endless":
                self.wfile.write(bytes(1 << 16))


@pytest.fixture
def releases(monkeypatch: pytest.MonkeyPatch) -> Any:
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    with LoopbackServer(Releases) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        yield f"127.0.0.1:{server.server_port}"
        server.shutdown()


def test_a_real_download_follows_redirects(releases: str) -> None:
    with program_sources.open_release(f"http://{releases}/moved") as stream:
        assert stream.read() == b"#!/bin/sh\n"


@pytest.mark.parametrize(
    ("url", "reason"),
    [
        ("http://{}/gone", "HTTP Error 404: Not Found"),
        ("http://{}/endless", "has more than 3 MB"),
        ("http://{}/a b?x=hidden", "the URL or the reply is malformed"),
        ("https://ann:hidden@{}/a?x=hidden", "SSL"),
    ],
)
def test_a_real_download_fails_in_one_sentence(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, releases: str, url: str, reason: str
) -> None:
    monkeypatch.setattr(program_sources, "MAX_RELEASE_BYTES", 3 << 20)
    with pytest.raises(SourceError, match=reason) as caught:
        find(url.format(releases), DIGEST, tmp_path, program_sources.open_release)
    assert "hidden" not in str(caught.value)


@pytest.mark.parametrize(
    ("url", "expected"),
    [(f"{URL}/releases/download/v1.0.0/warren", False), (f"{URL}/releases/download/v1.6.0/warren", True), (URL, True)],
)
def test_before_its_download_only_an_old_release_is_known_to_lack_an_rpc(tmp_path, url, expected):
    assert program_sources.has_rpc(url, DIGEST, tmp_path, "UpdateServiceImage") is expected


def test_nothing_is_downloaded_into_a_linked_folder(tmp_path):
    (tmp_path / "elsewhere").mkdir()
    (tmp_path / "kept").symlink_to(tmp_path / "elsewhere")
    with pytest.raises(SourceError, match=r"kept is a link owned by .*, and is not followed"):
        find(URL, DIGEST, tmp_path / "kept", nothing)


def test_a_download_for_another_architecture_is_refused(tmp_path):
    content = elf(tmp_path / "amd64", 62).read_bytes()
    digests = {"arm64": hashlib.sha256(content).hexdigest()}
    with pytest.raises(SourceError, match=f"{URL}-arm64 was built for amd64, not for arm64"):
        find(URL + "-{arch}", digests, tmp_path / "kept", serve(content))


@pytest.mark.parametrize(
    ("sizes", "sentence"),
    [
        ({"warren": 2 << 20}, "unpacks to more than 1 MB or 3 files"),
        (dict.fromkeys(("warren", "a", "b", "c"), 1), "unpacks to more than 1 MB or 3 files"),
        ({"warren.md": 1, "install.sh": 1}, "must contain one program called warren, but contains none."),
        ({"warren-amd64": 1, "warren-arm64": 1}, "but contains warren-amd64, warren-arm64."),
    ],
)
def test_an_archive_that_is_no_release_is_refused_and_not_kept(tmp_path, monkeypatch, sizes, sentence):
    monkeypatch.setattr(program_sources, "MAX_RELEASE_BYTES", 1 << 20)
    monkeypatch.setattr(program_sources, "MAX_ARCHIVE_FILES", 3)
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as archive:
        for name, size in sizes.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = size, 0o755
            archive.addfile(entry, io.BytesIO(bytes(size)))
    with pytest.raises(SourceError, match=sentence):
        find(URL, hashlib.sha256(packed.getvalue()).hexdigest(), tmp_path, serve(packed.getvalue()))
    assert list(tmp_path.glob("*/*")) == []
