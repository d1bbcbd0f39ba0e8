# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A read-only container registry that serves the images in one archive, for hosts that can reach no other registry.

    python3 image_registry.py --archive nginx.tar --port 5000

Workers pull images as 127.0.0.1:5000/NAME:TAG, because containerd uses plain HTTP for loopback addresses. The archive
can come from `docker save`, `podman save`, `skopeo copy ... oci-archive:` or `ctr images export`. The server implements
the pull API of https://github.com/opencontainers/distribution-spec, and serves blobs straight from the tar file. A
compressed archive is first decompressed into a temporary file.

The script needs only the standard library and this collection, which it finds in a parent directory or on PYTHONPATH.
"""

from __future__ import annotations

import argparse
import contextlib
import hashlib
import importlib
import json
import os
import posixpath
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import threading
import weakref
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any, cast

sys.path += [
    str(parent) for parent in Path(__file__).resolve().parents if (parent / "ansible_collections/warren").is_dir()
]

from ansible_collections.warren.load.plugins.module_utils.api.bounded_http import (
    BoundedHandler,
    BoundedServer,
)

OCI = "application/vnd.oci.image."
MAX_MANIFEST_BYTES = 4 << 20  # maximum bytes of a manifest or an index; registries reject larger ones
MAX_FILES = 100_000  # maximum number of files in an archive
MAX_INDEX_DEPTH = 4  # maximum nesting depth of image indexes
NAME = "org.opencontainers.image.ref.name"
FULL_NAME = "io.containerd.image.name"
# Maps a compressed layer's magic bytes to its media type suffix, from which clients choose the decompressor.
PACKED = ((b"\x1f\x8b", "+gzip"), (b"\x28\xb5\x2f\xfd", "+zstd"))
# Maps a pattern for the first bytes of a compressed archive to the Python module and the program that can read it.
COMPRESSIONS = {
    rb"\x1f\x8b": ("gzip", "gzip"),
    rb"BZh[1-9]1AY&SY": ("bz2", "bzip2"),
    rb"\xfd7zXZ\x00": ("lzma", "xz"),
    rb"\x28\xb5\x2f\xfd|[\x50-\x5f]\x2a\x4d\x18": ("compression.zstd", "zstd"),
}
# The annotations with which BuildKit and containerd mark attestations and signatures.
ATTACHMENT_MARKS = {"vnd.docker.reference.type", "io.containerd.manifest.subject"}
# What Docker and Podman put before a short name, in order of precedence.
IMPLIED_PREFIXES = ("", "localhost/", "docker.io/library/", "docker.io/")
UPDATE_SUFFIX = "-next"  # a rolling update adds this to a tag, or removes it, to give the same image a new name
UNSTARTABLE_PREFIX = "wl-unstartable/"  # these images of the sandbox stand for no other, and no other for them

Descriptor = dict[str, Any]


class ArchiveError(Exception):
    """The archive cannot be served. The message gives the reason."""


@dataclass(frozen=True)
class Blob:
    """A blob to serve: either `size` bytes at `offset` in the archive, or the in-memory `content`."""

    media_type: str
    size: int
    offset: int = 0
    content: bytes | None = None


class Images:
    """The contents of an image archive: blobs by digest, and image digests by name.

    The archive stays open, so that a pull in progress can finish even if the file is replaced.
    """

    def __init__(self, path: str) -> None:
        self.path = path
        self.blobs: dict[str, Blob] = {}
        self.names: dict[str, str] = {}
        self._manifests: set[str] = set()  # the digests of the blobs that are manifests or indexes
        self._pullable: dict[str, Descriptor | None] = {}
        try:
            self._stream: IO[bytes] = open(path, "rb")  # noqa: SIM115
            weakref.finalize(self, self._stream.close)
            self._signature = _file_signature(os.fstat(self._stream.fileno()))
            self._stream = _decompressed(self._stream, path)
            weakref.finalize(self, self._stream.close)
            self._stream_signature = _file_signature(os.fstat(self._stream.fileno()))
            with tarfile.open(fileobj=self._stream, mode="r:") as archive:
                members = {}
                for member in archive:
                    members[_member_path(member.name)] = member
                    if len(members) > MAX_FILES:
                        raise ArchiveError(f"{path} has more than {MAX_FILES} files: save fewer images in one archive.")
            incomplete = self._read_layout(members) if "index.json" in members else []
            # Docker 25.0.0 wrote OCI manifests without layers (moby/moby#47065), so fall back to manifest.json.
            if "manifest.json" in members and (incomplete or not self.names):
                self.names.clear()
                self._read_docker(members)
                saved_names = {prefix + name for name in self.names for prefix in IMPLIED_PREFIXES}
                incomplete = [name for name in incomplete if name not in saved_names and not name.startswith("sha256:")]
        except OSError as error:
            raise ArchiveError(f"{path} cannot be read: {error.strerror}.") from error
        except RecursionError:
            raise ArchiveError(f"{path} has a manifest that is nested too deeply: save the image again.") from None
        except (tarfile.TarError, ValueError, KeyError, TypeError, AttributeError) as error:
            raise ArchiveError(f"{path} is not an image archive ({error}): save the image again.") from error
        if incomplete:
            raise ArchiveError(f"{path} holds {incomplete[0]} without all of its layers: save the image again.")
        if not self.names:
            raise ArchiveError(f"{path} holds no image: write it with docker save, podman save or ctr images export.")

    def digest(self, repository: str, reference: str) -> str:
        """Resolve a tag or digest to the digest of a manifest. Return "" if it names no image, or more than one.

        A name may leave out leading parts, such as the registry. If the archive has only one image, any tag matches it.
        An unknown tag is also tried with UPDATE_SUFFIX removed or added.
        """
        if ":" in reference:
            return reference if reference in self._manifests else ""
        if reference.endswith(UPDATE_SUFFIX):
            twin_tag = reference.removesuffix(UPDATE_SUFFIX)
        else:
            twin_tag = reference + UPDATE_SUFFIX
        return self._digest_of_tag(repository, reference) or self._digest_of_tag(repository, twin_tag)

    def _digest_of_tag(self, repository: str, reference: str) -> str:
        full_name = f"{repository}:{reference}"
        if repository.startswith(UNSTARTABLE_PREFIX):
            return self.names.get(full_name, "")
        candidates = (
            *([prefix + full_name] for prefix in IMPLIED_PREFIXES),
            [re.sub(r"^(docker\.io/)?(library/)?", "", full_name)],  # as Docker lists its own names
            [name for name in self.names if name.partition("/")[2] == full_name and re.match(r"[^/]*[.:]", name)],
            [name for name in self.names if name.endswith(f"/{full_name}")],
            [reference],  # an OCI layout may name its images by tag alone
            [name for name in self.names if not name.startswith(UNSTARTABLE_PREFIX)],
        )
        for names in candidates:
            if digests := {self.names[name] for name in names if name in self.names}:
                return digests.pop() if len(digests) == 1 else ""
        return ""

    def has_changed(self) -> bool:
        """Return whether the archive file has been replaced or modified since it was opened."""
        try:
            return _file_signature(os.stat(self.path)) != self._signature
        except OSError:
            return False

    def read_blob(self, blob: Blob, begin: int = 0, max_bytes: int = MAX_MANIFEST_BYTES) -> bytes:
        """Read up to ``max_bytes`` bytes of a blob. Raises ValueError if the archive has changed or is truncated."""
        if blob.content is not None:
            return blob.content[begin : begin + max_bytes]
        part = os.pread(self._stream.fileno(), min(max_bytes, blob.size - begin), blob.offset + begin)
        changed = _file_signature(os.fstat(self._stream.fileno())) != self._stream_signature
        if changed or (not part and begin < blob.size):
            raise ValueError("it is cut short, or was written again meanwhile")
        return part

    def _json(self, blob: Blob) -> Any:
        if blob.size > MAX_MANIFEST_BYTES:
            raise ValueError(f"a manifest in it has more than {MAX_MANIFEST_BYTES >> 20} MB")
        return json.loads(self.read_blob(blob))

    def _read_layout(self, members: dict[str, tarfile.TarInfo]) -> list[str]:
        """Read an OCI image layout, whose blobs are named by digest. Return the names of its incomplete images."""
        for name, member in members.items():
            match = re.fullmatch(r"blobs/(sha256|sha512)/([0-9a-f]+)", name)
            if match and member.isfile():
                self.blobs[f"{match[1]}:{match[2]}"] = _blob(member, "application/octet-stream")
        images: dict[str, dict[str, Descriptor]] = {}
        listed_names = []
        for descriptor in self._json(_blob(members["index.json"]))["manifests"]:
            image = self._pullable_part(descriptor)
            if not self._is_attachment(descriptor):
                annotations = descriptor.get("annotations") or {}
                name = str(annotations.get(FULL_NAME) or annotations.get(NAME) or descriptor["digest"])
                listed_names.append(name)
                if image:
                    images.setdefault(name, {})[image["digest"]] = image
        for name, variants in images.items():
            # A name can have an entry for each platform. Of two for the same platform, the later one counts.
            entries = list(reversed(variants.values()))
            if len(entries) > 1:
                entries = [self._add_manifest({"manifests": list(map(self._with_platform, entries))}, "index")]
            self.names[name] = entries[0]["digest"]
        return [name for name in listed_names if name not in images]

    def _pullable_part(self, descriptor: Descriptor, depth: int = MAX_INDEX_DEPTH) -> Descriptor | None:
        """Return the descriptor to serve in place of ``descriptor``, or None if the archive lacks a part of the image.

        An index often lists platforms that were not saved, and containerd 2 fetches the manifests of all of them. Such
        an index is replaced by one of the complete images. The original is still served by its digest.
        """
        digest = descriptor["digest"]
        if digest not in self.blobs:
            return None
        if not depth:
            raise ValueError("an index in it refers to itself")
        if digest not in self._pullable:
            blob = self.blobs[digest]
            content = self._json(blob)
            kind = "index" if "manifests" in content else "manifest"
            media_type = str(descriptor.get("mediaType") or content.get("mediaType") or f"{OCI}{kind}.v1+json")
            self.blobs[digest] = Blob(media_type, blob.size, blob.offset, blob.content)
            self._manifests.add(digest)
            served: Descriptor | None = {"mediaType": media_type, "digest": digest, "size": blob.size}
            if kind == "index":
                parts = [self._pullable_part(child, depth - 1) for child in content["manifests"]]
                images = [part for part in parts if part and not self._is_attachment(part)]
                if not images:
                    served = None
                elif [part and part["digest"] for part in parts] != [child["digest"] for child in content["manifests"]]:
                    served = self._add_manifest({**content, "mediaType": media_type, "manifests": images}, kind)
            elif not self._has_layers(content):
                served = None
            self._pullable[digest] = served
        served = self._pullable[digest]
        return {**descriptor, **served} if served else None

    def _config(self, manifest: dict[str, Any]) -> dict[str, Any]:
        """Return an image's configuration, or an empty one if it is missing or the manifest is not an image's."""
        blob = self.blobs.get((manifest.get("config") or {}).get("digest", ""))
        return self._json(blob) if blob and "subject" not in manifest else {}

    def _has_layers(self, manifest: dict[str, Any]) -> bool:
        layers = manifest.get("layers") or []
        diff_ids = (self._config(manifest).get("rootfs") or {}).get("diff_ids") or []
        present = all(descriptor["digest"] in self.blobs for descriptor in [manifest["config"], *layers])
        return present and len(layers) >= len(diff_ids)

    def _is_attachment(self, descriptor: Descriptor) -> bool:
        """Return whether a manifest is an attestation or a signature, which describes an image and cannot be run."""
        blob = self.blobs.get(descriptor["digest"])
        content = self._json(blob) if blob else {}
        system = (descriptor.get("platform") or self._config(content)).get("os")
        marked = not ATTACHMENT_MARKS.isdisjoint(descriptor.get("annotations") or {})
        return marked or "subject" in content or system == "unknown"

    def _with_platform(self, descriptor: Descriptor) -> Descriptor:
        config = self._config(self._json(self.blobs[descriptor["digest"]]))
        platform = {key: config[key] for key in ("os", "architecture", "variant") if key in config}
        return {"platform": platform, **descriptor} if platform else descriptor

    def _add_manifest(self, fields: dict[str, Any], kind: str) -> Descriptor:
        """Generate a manifest or an index that the archive does not have, and return its descriptor."""
        document: dict[str, Any] = {"schemaVersion": 2, "mediaType": f"{OCI}{kind}.v1+json", **fields}
        content = json.dumps(document).encode()
        digest = f"sha256:{hashlib.sha256(content).hexdigest()}"
        self.blobs[digest] = Blob(document["mediaType"], len(content), content=content)
        self._manifests.add(digest)
        return {"mediaType": document["mediaType"], "digest": digest, "size": len(content)}

    def _read_docker(self, members: dict[str, tarfile.TarInfo]) -> None:
        """Read the archive format of Podman, crane and Docker before 25, and generate the OCI manifests it lacks."""
        for image in self._json(_blob(members["manifest.json"])):
            config = self._add_blob(_resolve_member(members, image["Config"]), f"{OCI}config.v1+json")
            layers = [self._add_blob(_resolve_member(members, name), f"{OCI}layer.v1.tar") for name in image["Layers"]]
            digest = self._add_manifest({"config": config, "layers": layers}, "manifest")["digest"]
            for name in image.get("RepoTags") or [digest]:
                self.names[str(name)] = digest

    def _add_blob(self, member: tarfile.TarInfo, media_type: str) -> Descriptor:
        blob = _blob(member)
        hasher = hashlib.sha256()
        position = 0
        while position < blob.size:
            part = self.read_blob(blob, position)
            media_type += next((suffix for magic, suffix in PACKED if not position and part.startswith(magic)), "")
            hasher.update(part)
            position += len(part)
        digest = f"sha256:{hasher.hexdigest()}"
        self.blobs[digest] = Blob(media_type, blob.size, blob.offset)
        return {"mediaType": media_type, "digest": digest, "size": blob.size}


class Handler(BoundedHandler):
    """Handles the GET and HEAD requests of the OCI distribution API."""

    protocol_version = "HTTP/1.1"
    images: Images
    reload_lock = threading.Lock()

    def do_GET(self) -> None:  # noqa: N802
        self._respond(with_body=True)

    def do_HEAD(self) -> None:  # noqa: N802
        self._respond(with_body=False)

    def _respond(self, with_body: bool) -> None:
        path = self.path.partition("?")[0]
        match = re.fullmatch(r"/v2/(.+)/(manifests|blobs)/([^/]+)", path)
        if path in ("/v2", "/v2/"):
            self._send(Blob("application/json", 2, content=b"{}"), "", with_body)
        elif not match:
            self._send_oci_error("UNSUPPORTED", with_body)
        else:
            try:
                self.images = self._current_images()  # keep using this version of the archive for the whole response
            except ArchiveError as error:
                self._send_oci_error("UNAVAILABLE", with_body, 503, str(error))
                return
            digest = self.images.digest(match[1], match[3]) if match[2] == "manifests" else match[3]
            blob = self.images.blobs.get(digest)
            if blob is None:
                self._send_oci_error("MANIFEST_UNKNOWN" if match[2] == "manifests" else "BLOB_UNKNOWN", with_body)
            else:
                self._send(blob, digest, with_body)

    @classmethod
    def _current_images(cls) -> Images:
        """Return the archive's images, reloading the archive first if the file has changed."""
        with cls.reload_lock:
            if cls.images.has_changed():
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
        position = 0
        while with_body and position < blob.size:
            try:
                part = self.images.read_blob(blob, position)
            except ValueError:
                self.close_connection = True
                return
            self.wfile.write(part)
            position += len(part)

    def _send_oci_error(self, code: str, with_body: bool, status: int = 404, why: str = "") -> None:
        message = why or f"{self.path} is not in the archive"
        content = json.dumps({"errors": [{"code": code, "message": message}]}).encode()
        self._send(Blob("application/json", len(content), content=content), "", with_body, status)


def _decompressed(stream: IO[bytes], path: str) -> IO[bytes]:
    """Return ``stream`` if it is not compressed, or else an unnamed temporary file with its content."""
    head = os.pread(stream.fileno(), 10, 0)
    module_and_program = next((pair for pattern, pair in COMPRESSIONS.items() if re.match(pattern, head)), None)
    if module_and_program is None:
        return stream
    # Prefer /var/tmp, because /tmp is often in memory, which the containers need.
    folder = os.environ.get("TMPDIR") or ("/var/tmp" if os.access("/var/tmp", os.W_OK) else tempfile.gettempdir())
    max_bytes = shutil.disk_usage(folder).free // 2  # containerd needs as much again
    with contextlib.ExitStack() as on_failure:
        tar_file = on_failure.enter_context(tempfile.TemporaryFile(dir=folder))
        try:
            with _decompressor(stream, path, *module_and_program) as content:
                while part := content.read(1 << 20):
                    if tar_file.tell() + len(part) > max_bytes:
                        raise ArchiveError(
                            f"{path} would fill more than half of the free space in {folder}: save fewer images in "
                            "one archive, or give the host a larger disk."
                        )
                    tar_file.write(part)
        except ArchiveError:
            raise
        except Exception as error:  # each compression module has its own exceptions
            raise ArchiveError(f"{path} cannot be decompressed ({error}): save the image again.") from error
        tar_file.seek(0)
        on_failure.pop_all()
    return tar_file


@contextlib.contextmanager
def _decompressor(stream: IO[bytes], path: str, module: str, program: str) -> Iterator[IO[bytes]]:
    """Open a compressed stream with ``module``, or with ``program`` if this Python lacks the module."""
    try:
        library = importlib.import_module(module)
    except ImportError:
        library = None
    if library:
        with library.open(stream) as content:
            yield content
        return
    if not shutil.which(program):
        raise ArchiveError(
            f"{path} is compressed with {program}, which this host lacks: install {program}, or decompress the archive."
        )
    with subprocess.Popen([program, "-dc"], stdin=stream, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as child:
        yield cast("IO[bytes]", child.stdout)
    if child.returncode:
        raise ValueError(f"{program} exited with {child.returncode}")


def _file_signature(status: os.stat_result) -> tuple[int, ...]:
    return status.st_dev, status.st_ino, status.st_size, status.st_mtime_ns


def _member_path(name: str) -> str:
    """Normalise the path of a tar member, because some tools write `./index.json`."""
    return posixpath.normpath(name).lstrip("/")


def _blob(member: tarfile.TarInfo, media_type: str = "") -> Blob:
    return Blob(media_type, member.size, member.offset_data)


def _resolve_member(members: dict[str, tarfile.TarInfo], name: str) -> tarfile.TarInfo:
    """Return the tar member ``name``, following links, which Docker uses for layers that images share."""
    member = members[_member_path(name)]
    if member.issym():
        return members[_member_path(posixpath.join(posixpath.dirname(name), member.linkname))]
    return members[_member_path(member.linkname)] if member.islnk() else member


def main() -> int:
    """Parse the command line and serve the archive until the process is killed."""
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
