# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A registry of the images in one archive, for hosts that reach no other.

    python3 image_registry.py --archive nginx.tar --port 5000

Workers pull what they are told as 127.0.0.1:5000/NAME:TAG: containerd speaks plain HTTP to loopback addresses. The
archive is what `docker save`, `podman save`, `skopeo copy ... oci-archive:` or `ctr images export` write. Only reads
are answered (https://github.com/opencontainers/distribution-spec). Nothing is unpacked: blobs are sent from where
they lie in the file.

It needs the standard library, and this collection, which it finds where it lies in it, or on PYTHONPATH.
"""

from __future__ import annotations

import argparse
import hashlib
import json
import os
import posixpath
import re
import sys
import tarfile
import threading
import weakref
from dataclasses import dataclass
from pathlib import Path
from typing import Any

sys.path += [str(each) for each in Path(__file__).resolve().parents if (each / "ansible_collections/warren").is_dir()]

from ansible_collections.warren.load.plugins.module_utils.api.bounded_http import (
    BoundedHandler,
    BoundedServer,
)

OCI = "application/vnd.oci.image."
LARGEST = 4 << 20  # bytes of a manifest or an index: no registry takes a larger one
FILES = 100_000  # in an archive
DEPTH = 4  # indexes in indexes
NAME = "org.opencontainers.image.ref.name"
FULL_NAME = "io.containerd.image.name"
# How a layer begins, and what its type says of that; whoever pulls it unpacks as the type says.
PACKED = ((b"\x1f\x8b", "+gzip"), (b"\x28\xb5\x2f\xfd", "+zstd"))


class ArchiveError(Exception):
    """Why the archive cannot be served, as a sentence."""


@dataclass(frozen=True)
class Blob:
    """Bytes to send: `size` of them, from `offset` of the archive, or `content`."""

    media_type: str
    size: int
    offset: int = 0
    content: bytes | None = None


class Images:
    """What an archive holds: blobs by their digest, and the digests of images by their names.

    The archive stays open, so that a pull ends well if another takes its place.
    """

    def __init__(self, path: str) -> None:
        self.path = path
        self.blobs: dict[str, Blob] = {}
        self.names: dict[str, str] = {}
        try:
            self._stream = open(path, "rb")  # noqa: SIM115
            weakref.finalize(self, self._stream.close)
            self._written = _state(os.fstat(self._stream.fileno()))
            with tarfile.open(fileobj=self._stream, mode="r:") as archive:
                members = {}
                for member in archive:
                    members[_name(member.name)] = member
                    if len(members) > FILES:
                        raise ArchiveError(f"{path} has more than {FILES} files: save fewer images in one archive.")
            if "index.json" in members:
                self._read_layout(members)
            # Docker 25.0.0 wrote indexes that know no layers (moby/moby#47065), with the older list beside them.
            if "manifest.json" in members and not all(map(self._whole, self.names.values())):
                self.names.clear()
            if "manifest.json" in members and not self.names:
                self._read_docker(members)
            lacking = [name for name, digest in self.names.items() if not self._whole(digest)]
        except OSError as error:
            raise ArchiveError(f"{path} cannot be read: {error.strerror}.") from error
        except RecursionError:
            raise ArchiveError(f"{path} has a manifest that is nested too deeply: save the image again.") from None
        except (tarfile.TarError, ValueError, KeyError, TypeError, AttributeError) as error:
            raise ArchiveError(f"{path} is not an image archive (a tar file, not compressed): {error}.") from error
        if not self.names:
            raise ArchiveError(f"{path} holds no image: write it with docker save, podman save or ctr images export.")
        if lacking:
            raise ArchiveError(f"{path} holds {lacking[0]} without all of its layers: save the image again.")

    def digest(self, repository: str, reference: str) -> str:
        """That of the image which a pull asks for; of an archive with one image that one, whatever it is called."""
        if reference in self.blobs:
            return reference
        ends = [digest for name, digest in self.names.items() if f"/{name}".endswith(f"/{repository}:{reference}")]
        if ends:
            return ends[0]
        alone = set(self.names.values())
        return alone.pop() if len(alone) == 1 and not reference.startswith("sha256:") else ""

    def replaced(self) -> bool:
        """Whether there is another archive now."""
        try:
            return _state(os.stat(self.path)) != self._written
        except OSError:
            return False

    def part(self, blob: Blob, begin: int = 0, most: int = LARGEST) -> bytes:
        """Some of a blob. ValueError where the archive has been written over, or is cut short."""
        if blob.content is not None:
            return blob.content[begin : begin + most]
        part = os.pread(self._stream.fileno(), min(most, blob.size - begin), blob.offset + begin)
        if (not part and begin < blob.size) or _state(os.fstat(self._stream.fileno())) != self._written:
            raise ValueError("it is cut short, or was written again meanwhile")
        return part

    def _json(self, blob: Blob) -> Any:
        if blob.size > LARGEST:
            raise ValueError(f"a manifest in it has more than {LARGEST >> 20} MB")
        return json.loads(self.part(blob))

    def _read_layout(self, members: dict[str, tarfile.TarInfo]) -> None:
        """An OCI image layout: the blobs are named by their digests; what they are is said where they are named."""
        for name, member in members.items():
            found = re.fullmatch(r"blobs/(sha256|sha512)/([0-9a-f]+)", name)
            if found and member.isfile():
                self.blobs[f"{found[1]}:{found[2]}"] = _blob(member, "application/octet-stream")
        for each in self._json(_blob(members["index.json"]))["manifests"]:
            digest = each["digest"]
            self._name_type(digest, each.get("mediaType"))
            notes = each.get("annotations") or {}
            for said in (notes.get(FULL_NAME), notes.get(NAME), digest):
                if said:
                    self.names.setdefault(said, digest)

    def _name_type(self, digest: str, media_type: str | None, depth: int = DEPTH) -> None:
        """Tell of a manifest or index, and of the manifests in it, which type they are."""
        blob = self.blobs.get(digest)
        if blob is None:
            return  # of an architecture that was not exported
        if not depth:
            raise ValueError("an index in it refers to itself")
        content = self._json(blob)
        kind = "index" if "manifests" in content else "manifest"
        said = media_type or content.get("mediaType") or f"{OCI}{kind}.v1+json"
        self.blobs[digest] = Blob(str(said), blob.size, blob.offset)
        for each in content.get("manifests", []):
            self._name_type(each["digest"], each.get("mediaType"), depth - 1)

    def _whole(self, digest: str) -> bool:
        """Whether the archive has all layers of an image, of an index for one architecture at least."""
        if digest not in self.blobs:
            return False
        content = self._json(self.blobs[digest])
        if "manifests" in content:
            return any(self._whole(each["digest"]) for each in content["manifests"])
        layers = [each["digest"] for each in content.get("layers") or []]
        config = self.blobs.get(content["config"]["digest"])
        if config is None or not all(layer in self.blobs for layer in layers):
            return False
        unpacked = (self._json(config).get("rootfs") or {}).get("diff_ids") or []
        return len(layers) >= len(unpacked)

    def _read_docker(self, members: dict[str, tarfile.TarInfo]) -> None:
        """What docker before 25 saved, and crane and kaniko do: no manifests, so they are made here."""
        for image in self._json(_blob(members["manifest.json"])):
            config = self._add(_target(members, image["Config"]), f"{OCI}config.v1+json")
            layers = [self._add(_target(members, name), f"{OCI}layer.v1.tar") for name in image["Layers"]]
            manifest = {"schemaVersion": 2, "mediaType": f"{OCI}manifest.v1+json", "config": config, "layers": layers}
            content = json.dumps(manifest).encode()
            digest = f"sha256:{hashlib.sha256(content).hexdigest()}"
            self.blobs[digest] = Blob(f"{OCI}manifest.v1+json", len(content), content=content)
            for name in [*(image.get("RepoTags") or []), digest]:
                self.names[name] = digest

    def _add(self, member: tarfile.TarInfo, media_type: str) -> dict[str, Any]:
        blob = _blob(member)
        hashed = hashlib.sha256()
        place = 0
        while place < blob.size:
            part = self.part(blob, place)
            media_type += next((packed for begin, packed in PACKED if not place and part.startswith(begin)), "")
            hashed.update(part)
            place += len(part)
        digest = f"sha256:{hashed.hexdigest()}"
        self.blobs[digest] = Blob(media_type, blob.size, blob.offset)
        return {"mediaType": media_type, "digest": digest, "size": blob.size}


class Handler(BoundedHandler):
    """Answers GET and HEAD of the distribution API."""

    protocol_version = "HTTP/1.1"
    images: Images
    reading = threading.Lock()

    def do_GET(self) -> None:  # noqa: N802
        self._answer(with_body=True)

    def do_HEAD(self) -> None:  # noqa: N802
        self._answer(with_body=False)

    def _answer(self, with_body: bool) -> None:
        path = self.path.partition("?")[0]
        found = re.fullmatch(r"/v2/(.+)/(manifests|blobs)/([^/]+)", path)
        if path in ("/v2", "/v2/"):
            self._send(Blob("application/json", 2, content=b"{}"), "", with_body)
        elif not found:
            self._refuse("UNSUPPORTED", with_body)
        else:
            try:
                self.images = self._current()  # until all of it is sent
            except ArchiveError as error:
                self._refuse("UNAVAILABLE", with_body, 503, str(error))
                return
            digest = self.images.digest(found[1], found[3])
            blob = self.images.blobs.get(digest)
            if blob is None:
                self._refuse("MANIFEST_UNKNOWN" if found[2] == "manifests" else "BLOB_UNKNOWN", with_body)
            else:
                self._send(blob, digest, with_body)

    @classmethod
    def _current(cls) -> Images:
        """The images of the archive that is there now."""
        with cls.reading:
            if cls.images.replaced():
                cls.images = Images(cls.images.path)
            return cls.images

    def _send(self, blob: Blob, digest: str, with_body: bool, status: int = 200) -> None:
        self.send_response(status)
        self.send_header("Content-Type", blob.media_type)
        self.send_header("Content-Length", str(blob.size))
        self.send_header("Docker-Distribution-API-Version", "registry/2.0")
        if digest:
            self.send_header("Docker-Content-Digest", digest)
        self.end_headers()
        place = 0
        while with_body and place < blob.size:
            try:
                part = self.images.part(blob, place)
            except ValueError:
                self.close_connection = True
                return
            self.wfile.write(part)
            place += len(part)

    def _refuse(self, code: str, with_body: bool, status: int = 404, why: str = "") -> None:
        message = why or f"{self.path} is not in the archive"
        content = json.dumps({"errors": [{"code": code, "message": message}]}).encode()
        self._send(Blob("application/json", len(content), content=content), "", with_body, status)


def _state(status: os.stat_result) -> tuple[int, ...]:
    return status.st_dev, status.st_ino, status.st_size, status.st_mtime_ns


def _name(name: str) -> str:
    """Of a member: some tools write `./index.json`."""
    return posixpath.normpath(name).lstrip("/")


def _blob(member: tarfile.TarInfo, media_type: str = "") -> Blob:
    return Blob(media_type, member.size, member.offset_data)


def _target(members: dict[str, tarfile.TarInfo], name: str) -> tarfile.TarInfo:
    """A member, or what it is a link to: docker wrote a layer that two images share once."""
    member = members[_name(name)]
    if member.issym():
        return members[_name(posixpath.join(posixpath.dirname(name), member.linkname))]
    return members[_name(member.linkname)] if member.islnk() else member


def main() -> int:
    """Serve until told to stop."""
    parser = argparse.ArgumentParser(description="A registry of the images in one archive.")
    parser.add_argument("--archive", required=True)
    parser.add_argument("--port", type=int, default=5000)
    arguments = parser.parse_args()
    try:
        Handler.images = Images(arguments.archive)
        server = BoundedServer(("127.0.0.1", arguments.port), Handler)
    except ArchiveError as error:
        print(error, file=sys.stderr)
        return 1
    except OSError as error:
        print(f"Port {arguments.port} cannot be listened on: {error.strerror}.", file=sys.stderr)
        return 1
    print(f"Serving {', '.join(Handler.images.names)} on port {arguments.port}", flush=True)
    server.serve_forever()
    return 0


if __name__ == "__main__":
    sys.exit(main())
