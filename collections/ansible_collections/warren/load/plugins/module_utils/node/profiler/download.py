# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Downloads one pprof profile from a Go program, and checks that it is complete."""

from __future__ import annotations

import http.client
import socket
import time
import zlib
from urllib.parse import urlsplit

from ...text import untrusted

MAX_FIELD_NUMBER = 15  # highest field number in the top-level message of profile.proto
TIMEOUT = 15.0  # timeout in seconds for fetching a profile, in addition to the profile's own duration
GZIP = b"\x1f\x8b"


class CaptureError(Exception):
    """A profile could not be captured. The message is a sentence fragment, for use in a longer error message."""


class ProfileNotServed(CaptureError):
    """The server responded, but does not serve the requested profile."""


class ProfilerBusy(CaptureError):
    """Someone else is taking a CPU profile, and Go serves one at a time."""


class ServerUnreachable(CaptureError):
    """The server is unreachable, so its remaining profiles should be skipped."""


class NoAnswer(CaptureError):
    """The server accepted the connection, and closed it without an answer."""


class ServerTimeout(ServerUnreachable):
    """The server did not respond before the timeout."""


class ConnectionFailed(ServerUnreachable):
    """The connection failed, but was neither refused nor timed out. For example, the address may be invalid."""


def get(url: str, timeout: float, max_bytes: int = untrusted.MAX_PROFILE_BYTES) -> bytes:
    """Download and validate a gzipped profile, with a total timeout of ``timeout`` seconds. Raises CaptureError."""
    parts = urlsplit(url)
    deadline = time.monotonic() + timeout
    # The server is local, so use http.client, which ignores proxy variables and does not follow redirects.
    connection = http.client.HTTPConnection(parts.hostname or "", parts.port or 80, timeout=min(timeout, TIMEOUT))
    try:
        _connect(connection)
        connection.sock.settimeout(timeout)
        connection.request("GET", f"{parts.path}?{parts.query}" if parts.query else parts.path)
        response = connection.getresponse()
        content = _read_body(response, deadline, max_bytes)
    except http.client.IncompleteRead as error:
        raise CaptureError(
            "the profile was cut short: the connection closed before the profile was complete"
        ) from error
    except (socket.timeout, TimeoutError) as error:  # these are the same class from Python 3.10 on
        raise ServerTimeout(f"no answer came within {timeout:.0f} s") from error
    except ConnectionResetError as error:
        raise NoAnswer("the profile was cut short: the connection ended without an answer") from error
    except http.client.HTTPException as error:
        raise CaptureError(f"the server does not speak HTTP ({type(error).__name__})") from error
    except OSError as error:
        raise CaptureError(f"the profile was cut short: {error.strerror or error}") from error
    finally:
        connection.close()
    if response.status == 404:
        raise ProfileNotServed("the server has no such profile")
    if response.status != 200:
        error_class = ProfilerBusy if b"already in use" in content else CaptureError
        raise error_class(f"the server answers {response.status}: {_first_line(content)}")
    check(content)
    return content


def _connect(connection: http.client.HTTPConnection) -> None:
    try:
        connection.connect()
    except ConnectionRefusedError as error:
        raise ServerUnreachable("nothing listens there") from error
    except (socket.timeout, TimeoutError):
        raise
    except OSError as error:
        raise ConnectionFailed(f"the connection failed: {error.strerror or error}") from error


def _read_body(response: http.client.HTTPResponse, deadline: float, max_bytes: int) -> bytes:
    content = bytearray()
    while True:
        if time.monotonic() > deadline:
            raise TimeoutError
        part = response.read1(65536)
        if not part:
            # read1() does not raise an error if the body is shorter than its Content-Length.
            if response.length:
                raise http.client.IncompleteRead(bytes(content), response.length)
            return bytes(content)
        content += part
        if len(content) > max_bytes:
            raise CaptureError(f"it has more than {max_bytes >> 20} MB")


def _first_line(content: bytes) -> str:
    lines = content.decode("utf-8", "replace").split("\n")
    return next((untrusted.sanitise_line(line.strip()[:120]) for line in lines if line.strip()), "nothing")


def check(content: bytes) -> None:
    """Raise CaptureError unless ``content`` is a complete gzip stream that contains a pprof profile."""
    if not content:
        raise CaptureError("the profile is empty")
    if content[:2] != GZIP:
        raise CaptureError(f"the response is not a profile: {_first_line(content)!r}")
    limit = untrusted.profile_limit(len(content))
    try:
        unpacked = untrusted.decompress(content, "it", limit)
    except zlib.error as error:
        raise CaptureError(f"the profile is corrupt ({error})") from error
    except untrusted.TooLarge as error:
        raise CaptureError(f"it unpacks to more than {untrusted.megabytes(limit)}") from error
    except EOFError as error:
        raise CaptureError("the profile was cut short") from error
    if not _is_profile_message(unpacked):
        raise CaptureError("the response is not a profile")


def _is_profile_message(content: bytes) -> bool:
    """Return whether the top-level fields of ``content`` match profile.proto. The controller parses the rest."""
    try:
        tags = set(untrusted.profile_tags(content))
    except (IndexError, ValueError):
        return False
    sample_type = 0x0A
    return sample_type in tags and all(1 <= tag >> 3 <= MAX_FIELD_NUMBER and tag & 7 in (0, 2) for tag in tags)
