# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The way to a manager: its protocol, its identity, and the gRPC channel to it."""

from __future__ import annotations

import dataclasses
import hashlib
import json
import os
import socket
import ssl
import tempfile
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils import untrusted

from .errors import SecurityError, Unreachable

if t.TYPE_CHECKING:
    from collections.abc import Sequence

# gRPC's own resolver knows less than the system's, which all else here uses.
os.environ.setdefault("GRPC_DNS_RESOLVER", "native")

try:
    import grpc
    import grpc.aio

    GRPC_IMPORT_ERROR: ImportError | None = None
except ImportError as error:
    GRPC_IMPORT_ERROR = error

MODES = ("auto", "plaintext", "tls")
TLS_ALERT = 0x15  # the first byte of what a TLS server answers to plaintext
# OpenSSL's codes for a certificate that does not fit (X509_V_ERR_…).
WRONG_NAME = (62, 64)
WRONG_TIME = (9, 10)
WRONG_PURPOSE = 26


@dataclasses.dataclass(frozen=True)
class Security:
    """How the managers are to be spoken to.

    ``mode``: one of MODES; ``auto`` takes what the port speaks. With TLS, ``ca_file`` (PEM) proves the server under the
    name ``server_name`` (Warren's certificates carry ``localhost`` and ``manager-<node id>``, facts/warren.md 3.2).
    Without it, the first certificate seen is trusted and its SHA-256 kept in ``pin_file`` for the next time, unless
    ``first_use`` forbids that.

    ``unlisted``: a leader that is not among the managers given is followed. ``may_pin``: its certificate, too, may be
    trusted on first use.
    """

    mode: str = "auto"
    ca_file: str | None = None
    server_name: str = "localhost"
    client_cert_file: str | None = None
    client_key_file: str | None = None
    pin_file: str | None = None
    first_use: bool = True
    unlisted: bool = False
    may_pin: bool = False


@dataclasses.dataclass(frozen=True)
class Resolved:
    """What was agreed on with one address: ``how``: "plaintext", "ca file" or "pinned"; ``pin``: the leaf's SHA-256."""

    tls: bool
    how: str
    server_name: str = "localhost"
    root_pem: bytes | None = None
    client_pem: tuple[bytes, bytes] | None = None  # key, certificate
    pin: str | None = None
    pinned_now: bool = False


PLAINTEXT = Resolved(tls=False, how="plaintext")


def split_address(address: str) -> tuple[str, int]:
    """``("10.0.0.1", 8080)`` of ``"10.0.0.1:8080"`` or ``"[::1]:8080"``; ValueError with a plain sentence otherwise."""
    host, colon, port = address.rpartition(":")
    if not colon or not host or not port.isdecimal() or not 0 < int(port) < 65536:
        raise ValueError(f"{address!r} is not an address: it must have the form HOST:PORT, such as 10.0.0.1:8080")
    return host.strip("[]"), int(port)


def _connect(address: str, timeout: float) -> socket.socket:
    host, port = split_address(address)
    try:
        return socket.create_connection((host, port), timeout)
    except OSError as error:
        late = isinstance(error, TimeoutError)
        reason = "no answer in time" if late else (error.strerror or str(error))
        raise Unreachable(f"nothing answers at {address} ({reason})", sent=False, refused=not late) from error


def _silent(address: str, timeout: float) -> Unreachable:
    """What a server that stands still is to us, and a port that waits for something else than we say."""
    return Unreachable(
        f"{address} accepts connections, but is silent for {timeout:g} s: the manager is stalled, or this is not a "
        "manager's API port",
        sent=False,
    )


def tls_context(resolved: Resolved) -> ssl.SSLContext:
    """What proves a server as ``resolved`` says, for Python's own TLS. SecurityError for files that do not fit."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN  # a pinned certificate is its own root
    try:
        context.load_verify_locations(cadata=(resolved.root_pem or b"").decode())
    except (ssl.SSLError, ValueError) as error:
        raise SecurityError(f"the CA file (warren_load_ca_file) cannot be read as PEM ({error})") from error
    context.set_alpn_protocols(["h2"])
    if resolved.client_pem:
        handle, path = tempfile.mkstemp()  # 0600; ssl reads certificates from files only
        try:
            with os.fdopen(handle, "wb") as file:
                file.write(b"\n".join(resolved.client_pem))
            context.load_cert_chain(path, password="")  # without one, OpenSSL would ask on the terminal
        except ssl.SSLError as error:
            raise SecurityError(
                "the client certificate (warren_load_client_cert_file) and its key do not match, are not PEM, or the "
                "key has a password"
            ) from error
        finally:
            Path(path).unlink()
    return context


def _leaf(address: str, name: str, timeout: float) -> tuple[bytes, str] | None:
    """The DER certificate that the port shows, unverified, and the version of TLS; None where it does not speak TLS."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    with _connect(address, timeout) as plain:
        try:
            with context.wrap_socket(plain, server_hostname=name) as tls:
                return tls.getpeercert(binary_form=True) or b"", tls.version() or ""
        except TimeoutError as error:
            raise _silent(address, timeout) from error
        except (ssl.SSLError, OSError):
            return None
        except (ValueError, TypeError) as error:
            raise SecurityError(f"warren_load_tls_name: {name!r} cannot be the name of a server ({error})") from error


def _speaks_http2(address: str, timeout: float) -> bool:
    """Whether a plaintext port answers HTTP/2's preface with a SETTINGS frame (type 4), as any gRPC server does.

    Unreachable where it says nothing, or answers by TLS, which it did not a moment ago: an overloaded server does.
    """
    with _connect(address, timeout) as plain:
        try:
            plain.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + bytes((0, 0, 0, 4, 0, 0, 0, 0, 0)))
            header = b""
            while len(header) < 9 and (more := plain.recv(9 - len(header))):
                header += more
        except TimeoutError as error:
            raise _silent(address, timeout) from error
        except OSError:
            pass  # what came before counts
    if not header or header[0] == TLS_ALERT:
        raise Unreachable(
            f"{address} closes connections without an answer: the manager is starting, stopping or overloaded, or "
            "this is not a manager's API port (8080 by default)",
            sent=False,
        )
    return len(header) == 9 and header[3] == 4


def _prove(address: str, resolved: Resolved, ca_file: str | None, timeout: float) -> None:
    """Shake hands as the clients will. SecurityError says what the server lacks, and which setting helps."""
    name = resolved.server_name
    context = tls_context(resolved)
    with _connect(address, timeout) as plain:
        try:
            with context.wrap_socket(plain, server_hostname=name) as tls:
                if tls.selected_alpn_protocol() == "h2":
                    return
        except ssl.SSLCertVerificationError as error:
            if error.verify_code in WRONG_NAME:
                carried = _names(address, context, timeout)
                raise SecurityError(
                    f"the certificate of {address} is not valid for the name {name}, only for {carried}: set "
                    "warren_load_tls_name to a name in the certificate"
                ) from error
            raise SecurityError(_misfit(address, ca_file, error)) from error
        except (ssl.SSLEOFError, ConnectionError, TimeoutError) as error:
            raise Unreachable(f"the TLS handshake with {address} was cut off ({error})", sent=False) from error
        except OSError as error:
            if "APPLICATION_PROTOCOL" not in str(error).upper().replace(" ", "_"):
                raise SecurityError(f"the TLS handshake with {address} failed ({error})") from error
    raise SecurityError(
        f"{address} speaks TLS, but does not offer HTTP/2 (ALPN h2), which gRPC needs: enable HTTP/2 in the proxy, or "
        "use the manager's own API port and verify it with warren_load_ca_file"
    )


def _names(address: str, context: ssl.SSLContext, timeout: float) -> str:
    """The names in a certificate that is good but for them."""
    context.check_hostname = False
    with _connect(address, timeout) as plain:
        try:
            with context.wrap_socket(plain) as tls:
                carried = (tls.getpeercert() or {}).get("subjectAltName", ())
        except OSError:
            carried = ()
    return untrusted.line(", ".join(str(name) for _kind, name in t.cast("t.Any", carried))[:200]) or "no other"


def _misfit(address: str, ca_file: str | None, error: ssl.SSLCertVerificationError) -> str:
    """Why the certificate of ``address`` is refused, and what to do."""
    certificate = f"the certificate of {address}"
    if error.verify_code in WRONG_TIME:
        return (
            f"{certificate} is not valid at this time ({error.verify_message}): set this host's clock, or renew the "
            "certificate and give its CA as warren_load_ca_file"
        )
    if error.verify_code == WRONG_PURPOSE:
        return (
            f"{certificate} is not a server certificate ({error.verify_message}): install a server certificate, and "
            "give its CA as warren_load_ca_file"
        )
    if ca_file is None:
        return (
            f"{certificate} cannot be trusted by itself ({error.verify_message}): give the CA that signed it as "
            "warren_load_ca_file"
        )
    return (
        f"{certificate} does not match the CA file {ca_file} ({error.verify_message}): fetch ca.crt from that "
        "manager's ~/.warren/certs/manager-<node id>/, and set warren_load_ca_file to that file"
    )


def _read(path: str, what: str) -> bytes:
    try:
        return untrusted.read_file(path, untrusted.MEGABYTE)
    except OSError as error:
        raise SecurityError(f"the {what} {path} cannot be read ({error.strerror})") from error
    except untrusted.TooLarge as error:
        raise SecurityError(f"the {what} {error}") from error


def _pins(pin_file: str) -> dict[str, str]:
    """The SHA-256 kept for each address."""
    if not Path(pin_file).exists():
        return {}
    if os.stat(pin_file).st_uid != os.geteuid():
        raise SecurityError(
            f"the pin file {pin_file} was written by another user; remove it to trust the certificate again"
        )
    try:
        return dict(untrusted.load_json(_read(pin_file, "pin file")))
    except (ValueError, TypeError) as error:
        raise SecurityError(
            f"the pin file {pin_file} is not a JSON object; remove it to trust the certificate again"
        ) from error


def _pin(address: str, digest: str, pin_file: str) -> bool:
    """Check ``digest`` against the pin kept for ``address``, or keep it: True if it was kept just now."""
    pins = _pins(pin_file)
    if address in pins:
        if pins[address] != digest:
            raise SecurityError(
                f"the certificate of {address} has changed since it was first trusted (pinned {pins[address][:16]}…, "
                f"now {digest[:16]}…); if the cluster was recreated, remove the entry from {pin_file}"
            )
        return False
    pins[address] = digest
    folder = Path(pin_file).parent
    try:
        folder.mkdir(parents=True, exist_ok=True)
        handle, part = tempfile.mkstemp(dir=folder)  # 0600, and never a half-written pin file
        with os.fdopen(handle, "w", encoding="utf-8") as file:
            json.dump(pins, file, indent=1, sort_keys=True)
        Path(part).replace(pin_file)
    except OSError as error:
        raise SecurityError(
            f"the pin file {pin_file} cannot be written ({error.strerror}); set pin_file or warren_load_state_dir to "
            "a writable location, or verify the server with warren_load_ca_file"
        ) from error
    return True


def resolve(address: str, security: Security, timeout: float = 5.0) -> Resolved:
    """Find out what ``address`` speaks and prove it as ``security`` asks; blocks for up to a few times ``timeout`` s.

    Raises Unreachable where nobody answers, SecurityError with the remedy where the two sides do not fit.
    """
    shown = _leaf(address, security.server_name, timeout)
    if shown is None:
        if not _speaks_http2(address, timeout):
            raise SecurityError(
                f"{address} speaks neither TLS nor plaintext gRPC: give the manager's API port (8080 by default), "
                "not its Raft port (7946) or HTTP port (9090)"
            )
        if security.mode == "tls":
            raise SecurityError(
                f"{address} speaks plaintext, but TLS was asked for: set warren_load_tls to plaintext or auto"
            )
        if security.mode == "auto" and security.pin_file and address in _pins(security.pin_file):
            raise SecurityError(
                f"{address} speaks plaintext, but spoke TLS when its certificate was first trusted: if the cluster was "
                "recreated without TLS, set warren_load_tls to plaintext, or remove the entry "
                f"from {security.pin_file}"
            )
        return PLAINTEXT
    if security.mode == "plaintext":
        raise SecurityError(f"{address} speaks TLS, but plaintext was asked for: set warren_load_tls to tls or auto")

    client_pem = None
    if security.client_cert_file or security.client_key_file:
        if not (security.client_cert_file and security.client_key_file):
            raise SecurityError("a client certificate needs both its certificate file and its key file")
        client_pem = (
            _read(security.client_key_file, "client key file"),
            _read(security.client_cert_file, "client certificate file"),
        )
    leaf, version = shown
    digest = hashlib.sha256(leaf).hexdigest()
    if version != "TLSv1.3":
        raise SecurityError(
            f"{address} speaks {version} at most, but Warren's clients require TLS 1.3: enable TLS 1.3 in the proxy, "
            "or use the manager's own API port and verify it with warren_load_ca_file"
        )
    if security.ca_file:
        root = _read(security.ca_file, "CA file (warren_load_ca_file)")
        resolved = Resolved(True, "ca file", security.server_name, root, client_pem, digest)
        _prove(address, resolved, security.ca_file, timeout)
        return resolved
    if not security.first_use and not (security.pin_file and address in _pins(security.pin_file)):
        raise SecurityError(
            f"{address} is the leader but is not a listed manager, and its certificate was never seen before this "
            "run: add the host to the group managers, or set warren_load_ca_file"
        )
    root = ssl.DER_cert_to_PEM_cert(leaf).encode()
    resolved = Resolved(True, "pinned", security.server_name, root, client_pem, digest)
    _prove(address, resolved, None, timeout)
    pinned_now = _pin(address, digest, security.pin_file) if security.pin_file else True
    return dataclasses.replace(resolved, pinned_now=pinned_now)


def open_channel(address: str, resolved: Resolved, *, own_connection: bool = False) -> t.Any:
    """A ``grpc.aio.Channel`` to ``address``; call it inside a running event loop.

    Replies may have 16 MB, and proxies of the environment are ignored. gRPC repeats nothing but calls that the server
    has not begun with. Channels with equal options share one TCP connection unless ``own_connection`` is set.
    """
    if GRPC_IMPORT_ERROR is not None:
        raise GRPC_IMPORT_ERROR
    options: Sequence[tuple[str, t.Any]] = (
        ("grpc.enable_http_proxy", 0),
        ("grpc.max_receive_message_length", untrusted.REPLY),
        ("grpc.max_send_message_length", -1),
        ("grpc.initial_reconnect_backoff_ms", 100),
        ("grpc.min_reconnect_backoff_ms", 5000),  # in truth how long an attempt to connect may take
        ("grpc.max_reconnect_backoff_ms", 1000),
        ("grpc.use_local_subchannel_pool", int(own_connection)),
    )
    if not resolved.tls:
        return grpc.aio.insecure_channel(address, options=options)
    key, certificate = resolved.client_pem or (None, None)
    credentials = grpc.ssl_channel_credentials(resolved.root_pem, key, certificate)
    override = ("grpc.ssl_target_name_override", resolved.server_name)
    return grpc.aio.secure_channel(address, credentials, options=(*options, override))
