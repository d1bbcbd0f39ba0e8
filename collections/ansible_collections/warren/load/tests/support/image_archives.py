# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Archives of images as tools write them, and the program of role containerd that serves them."""

from __future__ import annotations

import gzip
import hashlib
import importlib.util
import io
import json
import sys
import tarfile
from pathlib import Path
from typing import Any

FILE = Path(__file__).resolve().parents[2] / "roles/containerd/files/image_registry.py"
MANIFEST = "application/vnd.oci.image.manifest.v1+json"
INDEX = "application/vnd.oci.image.index.v1+json"
LAYER = b"what a layer holds"
PACKED = gzip.compress(LAYER, mtime=0)


def load() -> Any:
    """The program as a module."""
    spec = importlib.util.spec_from_file_location("image_registry", FILE)
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    sys.modules["image_registry"] = module  # dataclasses look there
    spec.loader.exec_module(module)
    return module


def digest(content: bytes) -> str:
    """As manifests have it."""
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def described(content: bytes, media_type: str, **more: Any) -> dict[str, Any]:
    """What names a blob."""
    return {"mediaType": media_type, "digest": digest(content), "size": len(content), **more}


def encoded(document: Any) -> bytes:
    """JSON."""
    return json.dumps(document).encode()


def write(path: Path, files: dict[str, bytes]) -> Path:
    """A tar file; a content that begins with `->` is a link."""
    with tarfile.open(path, "w") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            if content.startswith(b"->"):
                member.type, member.linkname = tarfile.SYMTYPE, content[2:].decode()
                archive.addfile(member)
            else:
                member.size = len(content)
                archive.addfile(member, io.BytesIO(content))
    return path


def layout(path: Path, *names: str) -> Path:
    """An OCI archive with one image for each name, on an index for two architectures, of which one was exported."""
    blobs: dict[str, bytes] = {}
    tops = []
    for name in names:
        config = encoded({"created_for": name})
        manifest = encoded({"schemaVersion": 2, "config": described(config, "c"), "layers": [described(LAYER, "l")]})
        absent = described(b"not exported", MANIFEST)
        index = encoded({"schemaVersion": 2, "manifests": [described(manifest, MANIFEST), absent]})
        blobs |= {digest(each): each for each in (config, manifest, index, LAYER)}
        tops.append(described(index, INDEX, annotations={"io.containerd.image.name": name}))
    return write(path, {"oci-layout": b"{}", "index.json": encoded({"manifests": tops}), **as_files(blobs)})


def as_files(blobs: dict[str, bytes]) -> dict[str, bytes]:
    """Where an OCI archive has them."""
    return {f"blobs/sha256/{name.partition(':')[2]}": content for name, content in blobs.items()}


def docker(path: Path, layers: dict[str, bytes], prefix: str = "") -> Path:
    """What docker before 25, podman and skopeo save: a list of files, with ``layers`` among them."""
    listed = [{"Config": "c.json", "RepoTags": ["ours/web:1"], "Layers": list(layers)}]
    files = {"manifest.json": encoded(listed), "c.json": configured(LAYER), **layers}
    return write(path, {prefix + name: content for name, content in files.items()})


def configured(*layers: bytes) -> bytes:
    """The config of an image with these layers, which are hashed as they are unpacked."""
    return encoded({"rootfs": {"type": "layers", "diff_ids": [digest(each) for each in layers]}})


def docker_25_0_0(path: Path) -> Path:
    """Its index knows no layers, the older list does (moby/moby#47065)."""
    config = configured(LAYER)
    hollow = encoded({"schemaVersion": 2, "mediaType": MANIFEST, "config": described(config, "c"), "layers": None})
    named = described(hollow, MANIFEST, annotations={"io.containerd.image.name": "ours/web:1"})
    blobs = as_files({digest(each): each for each in (config, hollow, LAYER)})
    config_file, _hollow, layer = blobs
    listed = [{"Config": config_file, "RepoTags": ["ours/web:1"], "Layers": [layer]}]
    return write(path, {**blobs, "index.json": encoded({"manifests": [named]}), "manifest.json": encoded(listed)})


class Store:
    """Builds an OCI archive as containerd exports it: an index keeps the entries of the blobs that are left out."""

    def __init__(self) -> None:
        self.blobs: dict[str, bytes] = {}

    def add(self, content: bytes, media_type: str, saved: bool = True, **more: Any) -> dict[str, Any]:
        if saved:
            self.blobs[digest(content)] = content
        return described(content, media_type, **more)

    def image(self, text: str, platform: str = "linux/amd64", saved: str = "all", **fields: Any) -> dict[str, Any]:
        """An image whose only layer is ``text``. ``saved`` is all, metadata or nothing."""
        system = dict(zip(("os", "architecture"), platform.split("/"), strict=True))
        layer = self.add(text.encode(), "application/vnd.oci.image.layer.v1.tar", saved == "all")
        config = encoded({**system, "rootfs": {"type": "layers", "diff_ids": [layer["digest"]]}})
        entry = self.add(config, "application/vnd.oci.image.config.v1+json", saved != "nothing")
        manifest = {"schemaVersion": 2, "mediaType": MANIFEST, "config": entry, "layers": [layer], **fields}
        return self.add(encoded(manifest), MANIFEST, saved != "nothing", platform=system)

    def attestation(self, image: dict[str, Any], saved: str = "all") -> dict[str, Any]:
        marks = {"vnd.docker.reference.type": "attestation-manifest", "vnd.docker.reference.digest": image["digest"]}
        return self.image(f"provenance of {image['digest']}", "unknown/unknown", saved) | {"annotations": marks}

    def index(self, *manifests: dict[str, Any]) -> dict[str, Any]:
        return self.add(encoded({"schemaVersion": 2, "mediaType": INDEX, "manifests": manifests}), INDEX)

    def write(self, path: Path, *entries: dict[str, Any], **files: bytes) -> Path:
        index = encoded({"schemaVersion": 2, "manifests": entries})
        return write(path, {"oci-layout": b"{}", "index.json": index, **as_files(self.blobs), **files})


def docker_name(entry: dict[str, Any], name: str) -> dict[str, Any]:
    """The entry of index.json as Docker names it."""
    tag = name.rpartition(":")[2]
    return entry | {"annotations": {"io.containerd.image.name": name, "org.opencontainers.image.ref.name": tag}}


def podman_name(entry: dict[str, Any], name: str) -> dict[str, Any]:
    """The entry of index.json as Podman and skopeo name it."""
    return entry | {"annotations": {"org.opencontainers.image.ref.name": name}}
