# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The registry of role containerd answers as a client of the distribution API expects."""

from __future__ import annotations

import bz2
import gzip
import json
import lzma
import os
import shutil
import sys
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Iterator
from compression import zstd
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.bounded_http import BoundedServer
from ansible_collections.warren.load.plugins.module_utils.generator.phases.rollouts import rolling_update
from ansible_collections.warren.load.tests.support.image_archives import (
    INDEX,
    LAYER,
    MANIFEST,
    PACKED,
    Store,
    as_files,
    configured,
    described,
    digest,
    docker,
    docker_25_0_0,
    docker_name,
    encoded,
    layout,
    load,
    podman_name,
    write,
)

registry = load()


@pytest.fixture
def serve() -> Iterator[Any]:
    servers = []

    def start(path: Path) -> str:
        handler = type("Handler", (registry.Handler,), {"images": registry.Images(str(path))})
        servers.append(BoundedServer(("127.0.0.1", 0), handler))
        threading.Thread(target=servers[-1].serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
        return f"http://127.0.0.1:{servers[-1].server_port}"

    yield start
    for server in servers:
        server.shutdown()
        server.server_close()


def get(url: str, method: str = "GET") -> tuple[bytes, Any]:
    with urllib.request.urlopen(urllib.request.Request(url, method=method), timeout=5) as answer:
        return answer.read(), answer.headers


def pull(base: str, name: str, tag: str) -> list[bytes]:
    """As containerd does it: the name's digest by HEAD, then everything by digest; the layers."""
    head, headers = get(f"{base}/v2/{name}/manifests/{tag}", "HEAD")
    assert head == b""
    content, again = get(f"{base}/v2/{name}/manifests/{headers['Docker-Content-Digest']}")
    assert digest(content) == headers["Docker-Content-Digest"]
    assert int(headers["Content-Length"]) == len(content)
    if again["Content-Type"] == INDEX:
        content, again = get(f"{base}/v2/{name}/manifests/{json.loads(content)['manifests'][0]['digest']}")
    assert again["Content-Type"] == MANIFEST
    manifest = json.loads(content)
    blobs = [get(f"{base}/v2/{name}/blobs/{each['digest']}")[0] for each in [manifest["config"], *manifest["layers"]]]
    assert [digest(blob) for blob in blobs] == [each["digest"] for each in [manifest["config"], *manifest["layers"]]]
    return blobs


def test_one_image_is_served_under_any_name(serve: Any, tmp_path: Path) -> None:
    base = serve(layout(tmp_path / "one.tar", "docker.io/library/nginx:alpine"))
    assert get(f"{base}/v2/")[0] == b"{}"
    for name, tag in (("nginx", "alpine"), ("library/nginx", "alpine"), ("any/thing", "latest")):
        assert pull(base, name, tag)[1:] == [LAYER]


@pytest.mark.parametrize(("name", "tag"), [("nginx", "alpine"), ("redis", "7-next")])
def test_the_tag_of_a_rolling_update_is_served(serve: Any, tmp_path: Path, name: str, tag: str) -> None:
    base = serve(layout(tmp_path / "two.tar", "docker.io/library/nginx:alpine", "docker.io/library/redis:7-next"))
    update = rolling_update.Options("20261123-120102-4f1a", _own_registry=True)
    new = update.image_after(f"127.0.0.1:5000/{name}:{tag}").rpartition(":")[2]
    assert new != tag
    assert pull(base, name, new) == pull(base, name, tag)
    for other in (f"docker.io/library/{name}:{tag}", f"127.0.0.1:5000/{name}@sha256:00"):
        assert update.image_after(other) == other


def test_several_images_are_served_under_the_ends_of_their_names(serve: Any, tmp_path: Path) -> None:
    base = serve(layout(tmp_path / "two.tar", "docker.io/library/nginx:alpine", "docker.io/library/redis:7"))
    assert b"redis" in pull(base, "redis", "7")[0]
    assert b"nginx" in pull(base, "library/nginx", "alpine")[0]
    for name, tag in (("dis", "7"), ("nginx", "latest"), ("redis", "alpine")):
        with pytest.raises(urllib.error.HTTPError) as refused:
            get(f"{base}/v2/{name}/manifests/{tag}")
        assert json.loads(refused.value.read())["errors"][0]["code"] == "MANIFEST_UNKNOWN"
        refused.value.close()


@pytest.mark.parametrize("prefix", ["", "./"])
@pytest.mark.parametrize(
    "layers",
    [
        {"a/layer.tar": LAYER},
        {".l1.tar": LAYER},
        {"a/layer.tar": LAYER, "b/layer.tar": b"->../a/layer.tar"},  # of another image: it is saved once
        {"a/layer.tar": b"->../sha.tar", "sha.tar": LAYER},  # skopeo
    ],
)
def test_what_lists_its_layers_as_files(serve: Any, tmp_path: Path, layers: dict[str, bytes], prefix: str) -> None:
    base = serve(docker(tmp_path / "docker.tar", layers, prefix))
    assert pull(base, "ours/web", "1") == [configured(LAYER), *[LAYER] * len(layers)]


def types_of_layers(base: str) -> list[str]:
    """What containerd unpacks them by."""
    return [each["mediaType"] for each in json.loads(get(f"{base}/v2/web/manifests/1")[0])["layers"]]


def test_layers_are_announced_as_they_are_packed(serve: Any, tmp_path: Path) -> None:
    """crane and kaniko write them gzipped, and nothing in their archives says so."""
    layers = {"1.tar.gz": PACKED, "2.tar": LAYER, "3": b"\x28\xb5\x2f\xfd and so on"}
    base = serve(docker(tmp_path / "crane.tar", layers))
    plain = "application/vnd.oci.image.layer.v1.tar"
    assert types_of_layers(base) == [f"{plain}+gzip", plain, f"{plain}+zstd"]


def test_an_index_that_knows_no_layers_gives_way_to_the_list_beside_it(serve: Any, tmp_path: Path) -> None:
    assert pull(serve(docker_25_0_0(tmp_path / "25.tar")), "ours/web", "1") == [configured(LAYER), LAYER]


def test_an_archive_that_takes_the_place_of_another_is_served(serve: Any, tmp_path: Path) -> None:
    archive = layout(tmp_path / "one.tar", "docker.io/library/nginx:alpine")
    base = serve(archive)
    pull(base, "nginx", "alpine")
    os.replace(layout(tmp_path / "two.tar", "docker.io/library/redis:7"), archive)
    assert b"redis" in pull(base, "redis", "7")[0]
    archive.write_bytes(archive.read_bytes()[:1536])  # it is being copied
    with pytest.raises(urllib.error.HTTPError) as refused:
        get(f"{base}/v2/redis/manifests/7")
    assert refused.value.code == 503
    assert "one.tar" in json.loads(refused.value.read())["errors"][0]["message"]
    refused.value.close()


def test_a_pull_of_an_archive_that_is_written_over_ends(tmp_path: Path) -> None:
    archive = docker(tmp_path / "docker.tar", {"a": LAYER})
    images = registry.Images(str(archive))
    blob = images.blobs[digest(LAYER)]
    assert images.read_blob(blob) == LAYER
    os.utime(archive, ns=(time.time_ns(), time.time_ns() + 10**9))
    with pytest.raises(ValueError, match="written again"):
        images.read_blob(blob)


def test_what_is_not_there_is_not_found(serve: Any, tmp_path: Path) -> None:
    base = serve(layout(tmp_path / "one.tar", "nginx:alpine"))
    for path in (f"/v2/nginx/blobs/{digest(b'other')}", f"/v2/nginx/manifests/{digest(b'other')}", "/v1", "/"):
        with pytest.raises(urllib.error.HTTPError) as refused:
            get(base + path)
        assert refused.value.code == 404
        refused.value.close()


def lacking() -> dict[str, bytes]:
    """An OCI archive whose layer lies elsewhere, as `skopeo --dest-shared-blob-dir` leaves it."""
    manifest = encoded({"config": described(b"{}", "c"), "layers": [described(LAYER, "l")]})
    blobs = as_files({digest(each): each for each in (b"{}", manifest)})
    return {**blobs, "index.json": encoded({"manifests": [described(manifest, MANIFEST)]})}


def indexed(size: int) -> dict[str, bytes]:
    """An OCI archive whose manifest has so many bytes."""
    manifest = encoded({"config": described(b"{}", "c"), "layers": []})
    manifest += b" " * (size - len(manifest))
    blobs = as_files({digest(each): each for each in (b"{}", manifest)})
    return {**blobs, "index.json": encoded({"manifests": [described(manifest, MANIFEST)]})}


def test_a_manifest_may_have_4_mb(tmp_path: Path) -> None:
    assert registry.Images(str(write(tmp_path / "large.tar", indexed(4 << 20)))).names
    for files in (indexed((4 << 20) + 1), {"index.json": b" " * ((4 << 20) + 1)}):
        with pytest.raises(registry.ArchiveError, match="a manifest in it has more than 4 MB"):
            registry.Images(str(write(tmp_path / "larger.tar", files)))


@pytest.mark.parametrize(
    ("files", "said"),
    [
        (None, "cannot be read: No such file"),
        (b"no tar", "is not an image archive"),
        ({}, "holds no image"),
        (lacking(), "without all of its layers"),
    ],
)
def test_a_wrong_archive_is_a_sentence(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch, tmp_path: Path, files: Any, said: str
) -> None:
    path = tmp_path / "wrong.tar"
    if isinstance(files, bytes):
        path.write_bytes(files)
    elif files is not None:
        write(path, files)
    monkeypatch.setattr("sys.argv", ["image_registry", "--archive", str(path)])
    assert registry.main() == 1
    assert said in capsys.readouterr().err


def status(url: str) -> int:
    try:
        get(url)
    except urllib.error.HTTPError as error:
        error.close()
        return error.code
    return 200


def layers_of(base: str, name: str, reference: str) -> list[bytes]:
    """Fetch everything that the reference leads to, on all platforms, and return the layers."""
    content, headers = get(f"{base}/v2/{name}/manifests/{reference}")
    assert digest(content) == headers["Docker-Content-Digest"]
    document = json.loads(content)
    if "manifests" not in document:
        return [get(f"{base}/v2/{name}/blobs/{each['digest']}")[0] for each in document["layers"]]
    assert headers["Content-Type"] == document["mediaType"]
    for each in document["manifests"]:
        assert len(get(f"{base}/v2/{name}/manifests/{each['digest']}")[0]) == each["size"]
    return [layer for each in document["manifests"] for layer in layers_of(base, name, each["digest"])]


@pytest.mark.parametrize("nested", [False, True])
@pytest.mark.parametrize("saved", ["nothing", "metadata"])
def test_a_tag_lists_only_the_platforms_that_were_saved(serve: Any, tmp_path: Path, saved: str, nested: bool) -> None:
    store = Store()
    arm, amd = store.image("arm", "linux/arm64", saved), store.image("amd")
    index = store.index(arm, amd, store.attestation(amd, saved), store.attestation(arm))
    base = serve(store.write(tmp_path / "a.tar", docker_name(store.index(index) if nested else index, "a.io/nap:1")))
    assert layers_of(base, "nap", "1") == layers_of(base, "archived", "latest") == [b"amd"]


def test_a_digest_gets_exactly_its_content(serve: Any, tmp_path: Path) -> None:
    store = Store()
    arm, amd = store.image("arm", "linux/arm64", "nothing"), store.image("amd")
    index = store.index(arm, amd)
    base = serve(store.write(tmp_path / "a.tar", docker_name(index, "docker.io/library/nap:1")))
    for entry in (index, amd):
        assert digest(get(f"{base}/v2/nap/manifests/{entry['digest']}")[0]) == entry["digest"]
    for path in (
        f"manifests/{arm['digest']}",
        f"manifests/{digest(b'amd')}",
        f"manifests/sha512:{'0' * 128}",
        "blobs/1",
    ):
        assert status(f"{base}/v2/nap/{path}") == 404


def test_a_complete_index_keeps_its_digest(serve: Any, tmp_path: Path) -> None:
    store = Store()
    amd = store.image("amd")
    index = store.index(amd, store.image("arm", "linux/arm64"), store.attestation(amd))
    base = serve(store.write(tmp_path / "a.tar", docker_name(index, "docker.io/library/nap:1")))
    assert digest(get(f"{base}/v2/nap/manifests/1")[0]) == index["digest"]


def test_attestations_and_signatures_are_no_images(serve: Any, tmp_path: Path) -> None:
    store = Store()
    image = store.image("amd")
    attached = [store.attestation(image), store.attestation(image, "nothing"), store.image("signed", subject=image)]
    tags = [docker_name(image, f"docker.io/library/nap:{tag}") for tag in ("1", "latest")]
    base = serve(store.write(tmp_path / "a.tar", *attached, *tags))
    assert layers_of(base, "archived", "latest") == [b"amd"]

    absent = store.image("absent", saved="metadata")
    only_attested = docker_name(store.index(absent, store.attestation(absent)), "nap:2")
    with pytest.raises(registry.ArchiveError, match="holds nap:2 without all of its layers"):
        registry.Images(str(store.write(tmp_path / "b.tar", only_attested)))


@pytest.mark.parametrize("named", [docker_name, podman_name])
@pytest.mark.parametrize("order", [1, -1])
def test_similar_names_get_their_own_images(serve: Any, tmp_path: Path, named: Any, order: int) -> None:
    pulls = {
        "team/web:1": "docker.io/team/web:1",
        "web:1": "docker.io/library/web:1",
        "web:2": "localhost/web:2",
        "quay.io/team/web:1": "quay.io/team/web:1",
        "db:1": "registry.k8s.io/db:1",
        "a/db:1": "ghcr.io/a/db:1",
        "a/job:1": "ghcr.io/a/job:1",
        "b/job:1": "ghcr.io/b/job:1",
    }
    store = Store()
    entries = [named(store.image(name), name) for name in pulls.values()]
    base = serve(store.write(tmp_path / "a.tar", *entries[::order]))
    for short, name in pulls.items():
        assert layers_of(base, *short.split(":")) == layers_of(base, *name.split(":")) == [name.encode()]
    for path in ("job/manifests/1", "other/manifests/2", "web/manifests/3"):
        assert status(f"{base}/v2/{path}") == 404


def test_short_names_of_classic_docker_match_their_full_names(serve: Any, tmp_path: Path) -> None:
    tags = {"a": ["team/web:1"], "b": ["web:1", "web:stable"]}
    listed = [{"Config": "c.json", "RepoTags": names, "Layers": [layer]} for layer, names in tags.items()]
    base = serve(write(tmp_path / "a.tar", {"manifest.json": encoded(listed), "c.json": b"{}", "a": b"a", "b": b"b"}))
    for name in ("web:1", "web:stable", "library/web:1", "docker.io/library/web:1"):
        assert layers_of(base, *name.split(":")) == [b"b"]
    assert layers_of(base, "docker.io/team/web", "1") == [b"a"]


def test_images_may_be_named_by_tag_alone(serve: Any, tmp_path: Path) -> None:
    store = Store()
    base = serve(store.write(tmp_path / "a.tar", *(podman_name(store.image(tag), tag) for tag in ("v1", "v2"))))
    assert layers_of(base, "web", "v2") == [b"v2"]


def test_a_name_with_an_entry_for_each_platform_has_them_all(serve: Any, tmp_path: Path) -> None:
    store = Store()
    entries = [
        docker_name(store.image(each, each), "docker.io/library/nap:1") for each in ("linux/arm64", "linux/amd64")
    ]
    del entries[0]["platform"]
    base = serve(store.write(tmp_path / "a.tar", *entries))
    listed = json.loads(get(f"{base}/v2/nap/manifests/1")[0])["manifests"]
    found = {each["platform"]["architecture"]: layers_of(base, "nap", each["digest"]) for each in listed}
    assert found == {"amd64": [b"linux/amd64"], "arm64": [b"linux/arm64"]}


def test_a_complete_image_does_not_stand_in_for_an_incomplete_one(tmp_path: Path) -> None:
    store = Store()
    entries = [
        docker_name(store.image(name, saved=saved), name) for name, saved in (("a:1", "all"), ("b:1", "metadata"))
    ]
    listed = encoded([{"Config": "c", "RepoTags": ["a:1"], "Layers": []}])
    with pytest.raises(registry.ArchiveError, match="holds b:1 without all of its layers"):
        registry.Images(str(store.write(tmp_path / "a.tar", *entries, **{"manifest.json": listed, "c": b"{}"})))


@pytest.mark.parametrize("compress", [gzip.compress, bz2.compress, lzma.compress, zstd.compress])
def test_an_archive_may_be_compressed(serve: Any, tmp_path: Path, compress: Any) -> None:
    archive = docker(tmp_path / "images.tar", {"a": LAYER})
    compressed = compress(archive.read_bytes())
    archive.write_bytes(compressed)
    base = serve(archive)
    assert pull(base, "ours/web", "1") == [configured(LAYER), LAYER]
    archive.write_bytes(compress(layout(tmp_path / "next.tar", "redis:7").read_bytes()))
    assert b"redis" in pull(base, "redis", "7")[0]
    archive.write_bytes(compressed[:-9])
    with pytest.raises(registry.ArchiveError, match="cannot be decompressed"):
        registry.Images(str(archive))


def test_a_program_decompresses_what_python_cannot(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    archive = docker(tmp_path / "images.tar", {"a": LAYER})
    archive.write_bytes(gzip.compress(archive.read_bytes()))
    monkeypatch.setitem(sys.modules, "gzip", None)
    assert list(registry.Images(str(archive)).names) == ["ours/web:1"]
    archive.write_bytes(archive.read_bytes()[:-9])
    with pytest.raises(registry.ArchiveError, match="gzip exited with 1"):
        registry.Images(str(archive))
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(registry.ArchiveError, match="install gzip, or decompress the archive"):
        registry.Images(str(archive))


def test_decompressing_does_not_fill_the_disk(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    archive = docker(tmp_path / "images.tar", {"a": bytes(1 << 20)})
    archive.write_bytes(gzip.compress(archive.read_bytes()))
    usage = shutil.disk_usage(tmp_path)._replace(free=2 << 20)
    monkeypatch.setattr(shutil, "disk_usage", lambda path: usage)
    with pytest.raises(registry.ArchiveError, match="more than half of the free space"):
        registry.Images(str(archive))
