# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Connecting to a manager: detects TLS or plaintext, verifies the certificate, and opens the gRPC channel."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import os
import socket
import ssl
import tempfile
import typing as t
from pathlib import Path

from ..files import implies_tls, is_issued_certificate, replacing
from ..records import defaults
from ..text import untrusted
from .errors import SecurityError, Unreachable, WarrenError

if t.TYPE_CHECKING:
    from collections.abc import Sequence

# Use the system's DNS resolver, like the rest of the collection, because gRPC's own cannot resolve some host names.
os.environ["GRPC_DNS_RESOLVER"] = "native"
# The caller's settings must not change our connections. This proxy would be used in spite of `grpc.enable_http_proxy`.
os.environ.pop("GRPC_ADDRESS_HTTP_PROXY", None)
os.environ.pop("GRPC_EXPERIMENTS", None)
os.environ.pop("GRPC_POLL_STRATEGY", None)
os.environ.pop("GRPC_SSL_CIPHER_SUITES", None)

try:
    import grpc
    import grpc.aio

    GRPC_IMPORT_ERROR: ImportError | None = None
except ImportError as error:
    GRPC_IMPORT_ERROR = error

MODES = ("auto", "plaintext", "tls")
TLS_ALERT = 0x15  # the first byte of a TLS server's response to plaintext
# OpenSSL's certificate verification error codes (X509_V_ERR_…).
WRONG_NAME = (62, 64)
WRONG_TIME = (9, 10)
WRONG_PURPOSE = 26
ALERT_TIMEOUT = 1.0  # seconds to wait for a server's first bytes after the TLS handshake
TLS_FILES_GIVEN = (
    "a CA file or a client certificate was given, which implies TLS: for a cluster without TLS, leave out "
    "warren_load_ca_file, warren_load_client_cert_file and warren_load_client_key_file"
)
CERTIFICATE_REMEDY = (
    "set warren_load_client_cert_file and warren_load_client_key_file to a certificate of this cluster and its key, "
    "such as those that `warren init` saves"
)


class HandshakeRefused(SecurityError):
    """The server ended the TLS handshake, because the client has no certificate that it accepts."""


def refuses_client(error: WarrenError) -> bool:
    """Return whether a call failed authentication or authorization."""
    # Warren's handlers return most errors without a code.
    certificate_error = error.code == "UNKNOWN" and bool(error.method) and "certificate" in error.details.lower()
    return certificate_error or error.code in ("UNAUTHENTICATED", "PERMISSION_DENIED")


@dataclasses.dataclass(frozen=True)
class Security:
    """The TLS settings for connections to managers.

    ``mode`` is one of MODES, where ``auto`` detects whether the port uses TLS. The server's certificate must be signed
    by ``ca_file`` (PEM) and valid for ``server_name``. Warren's certificates are valid for ``localhost`` and
    ``manager-<id>``. Without ``ca_file``, the certificate is trusted on first use (if ``first_use`` is true) and its
    SHA-256 is saved in ``pin_file``. A CA file or a client certificate of the user's rules out plaintext.

    If ``unlisted`` is true, the client may connect to a leader that is not among the configured managers. If
    ``may_pin`` is also true, that leader's certificate is trusted on first use too.
    """

    mode: str = defaults.TLS
    ca_file: str | None = None
    server_name: str = defaults.TLS_NAME
    client_cert_file: str | None = None
    client_key_file: str | None = None
    pin_file: str | None = None
    first_use: bool = True
    unlisted: bool = defaults.FOLLOW_UNLISTED
    may_pin: bool = False


@dataclasses.dataclass(frozen=True)
class Resolved:
    """The connection settings negotiated with one address.

    ``how`` is the method of verifying the server: "plaintext" (none), "ca file" or "pinned". ``pin`` is the SHA-256 of
    the server's certificate.
    """

    tls: bool
    how: str
    server_name: str = defaults.TLS_NAME
    root_pem: bytes | None = None
    client_pem: tuple[bytes, bytes] | None = None  # the client's private key and certificate, in PEM format
    pin: str | None = None
    pinned_now: bool = False
    certificate: bytes = b""  # the server's, in DER


PLAINTEXT = Resolved(tls=False, how="plaintext")


def split_address(address: str) -> tuple[str, int]:
    """Split ``"10.0.0.1:8080"`` or ``"[::1]:8080"`` into host and port. Raises ValueError if malformed."""
    host, colon, port = address.rpartition(":")
    if not colon or not host or not port.isdecimal() or not 0 < int(port) < 65536:
        raise ValueError(f"{address!r} is not an address: it must have the form HOST:PORT, such as 10.0.0.1:8080")
    return host.strip("[]"), int(port)


def _connect(address: str, timeout: float) -> socket.socket:
    host, port = split_address(address)
    try:
        return socket.create_connection((host, port), timeout)
    except OSError as error:
        timed_out = isinstance(error, TimeoutError)
        reason = "no answer in time" if timed_out else (error.strerror or str(error))
        remedy = (
            "; for a listed host, give its IP address in warren_load_node_address"
            if isinstance(error, socket.gaierror)
            else ""
        )
        raise Unreachable(
            f"nothing answers at {address} ({reason}{remedy})", sent=False, refused=not timed_out
        ) from error


def _no_response_error(address: str, timeout: float) -> Unreachable:
    """Return the error for a port that accepts connections but never responds: a stalled manager or a wrong port."""
    return Unreachable(
        f"{address} accepts connections, but is silent for {timeout:g} s: the manager is stalled, or this is not a "
        "manager's API port",
        sent=False,
    )


def tls_context(resolved: Resolved) -> ssl.SSLContext:
    """Return an SSLContext that verifies the server as ``resolved`` specifies. Raises SecurityError for bad PEM."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN  # accept a pinned certificate as a trust anchor
    try:
        context.load_verify_locations(cadata=(resolved.root_pem or b"").decode())
    except (ssl.SSLError, ValueError) as error:
        raise SecurityError(f"the CA file (warren_load_ca_file) cannot be read as PEM ({error})") from error
    context.set_alpn_protocols(["h2"])
    if resolved.client_pem:
        handle, path = tempfile.mkstemp()  # mode 0600; the ssl module can only load client certificates from files
        try:
            with os.fdopen(handle, "wb") as file:
                file.write(b"\n".join(dict.fromkeys(resolved.client_pem)))  # one file may hold both
            # Pass an empty password, because OpenSSL would otherwise prompt on the terminal for an encrypted key.
            context.load_cert_chain(path, password="")
        except ssl.SSLError as error:
            raise SecurityError(
                "the client certificate (warren_load_client_cert_file) and its key do not match, are not PEM, or the "
                "key has a password"
            ) from error
        finally:
            Path(path).unlink()
    return context


def _fetch_certificate(address: str, name: str, timeout: float) -> tuple[bytes, str] | None:
    """Return the server's unverified DER certificate and TLS version, or None if the port does not speak TLS."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    with _connect(address, timeout) as tcp_socket:
        try:
            with context.wrap_socket(tcp_socket, server_hostname=name) as tls:
                return tls.getpeercert(binary_form=True) or b"", tls.version() or ""
        except TimeoutError as error:
            raise _no_response_error(address, timeout) from error
        except OSError as error:
            if "UNRECOGNIZED_NAME" in str(getattr(error, "reason", "")):
                raise SecurityError(
                    f"{address} has no certificate for the name {name}: set warren_load_tls_name to one that it has"
                ) from error
            return None
        except (ValueError, TypeError) as error:
            raise SecurityError(f"warren_load_tls_name: {name!r} cannot be the name of a server ({error})") from error


def _speaks_http2(address: str, timeout: float) -> bool:
    """Return whether the port speaks plaintext HTTP/2, that is, answers the HTTP/2 preface with a SETTINGS frame.

    Called after a failed TLS handshake. Raises Unreachable if the port sends nothing or sends a TLS alert; an
    overloaded server can do either.
    """
    with _connect(address, timeout) as tcp_socket:
        try:
            tcp_socket.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + bytes((0, 0, 0, 4, 0, 0, 0, 0, 0)))
            header = b""
            while len(header) < 9 and (chunk := tcp_socket.recv(9 - len(header))):
                header += chunk
        except TimeoutError as error:
            raise _no_response_error(address, timeout) from error
        except OSError:
            pass  # use the bytes received before the error
    if not header or header[0] == TLS_ALERT:
        raise Unreachable(
            f"{address} closes connections without an answer: the manager is starting, stopping or overloaded, or "
            "this is not a manager's API port (8080 by default)",
            sent=False,
        )
    return len(header) == 9 and header[3] == 4


def _verify_server(address: str, resolved: Resolved, ca_file: str | None, timeout: float) -> None:
    """Verify the server with a trial TLS handshake. On failure, raise a SecurityError that suggests a fix."""
    name = resolved.server_name
    context = tls_context(resolved)
    with _connect(address, timeout) as tcp_socket:
        try:
            with context.wrap_socket(tcp_socket, server_hostname=name) as tls:
                if tls.selected_alpn_protocol() == "h2":
                    _check_client_accepted(address, tls)
                    return
        except ssl.SSLCertVerificationError as error:
            if error.verify_code in WRONG_NAME:
                valid_names = _certificate_names(address, name, context, timeout)
                raise SecurityError(
                    f"the certificate of {address} is not valid for the name {name}, only for {valid_names}: set "
                    "warren_load_tls_name to a name in the certificate"
                ) from error
            if ca_file and resolved.certificate:
                _check_name(address, resolved, timeout)
            raise SecurityError(_rejection_message(address, ca_file, error)) from error
        except (ssl.SSLEOFError, ConnectionError, TimeoutError) as error:
            raise Unreachable(f"the TLS handshake with {address} was cut off ({error})", sent=False) from error
        except OSError as error:
            if "APPLICATION_PROTOCOL" not in str(error).upper().replace(" ", "_"):
                raise SecurityError(f"the TLS handshake with {address} failed ({error})") from error
    raise SecurityError(
        f"{address} speaks TLS, but does not offer HTTP/2 (ALPN h2), which gRPC needs: enable HTTP/2 in the proxy, or "
        "use the manager's own API port and verify it with warren_load_ca_file"
    )


def _check_name(address: str, resolved: Resolved, timeout: float) -> None:
    """Raise SecurityError if an untrusted certificate is for another name, as that of a proxy's default server is."""
    own_pem = ssl.DER_cert_to_PEM_cert(resolved.certificate).encode()
    context, name = tls_context(dataclasses.replace(resolved, root_pem=own_pem)), resolved.server_name
    with _connect(address, timeout) as tcp_socket, contextlib.suppress(OSError):
        try:
            context.wrap_socket(tcp_socket, server_hostname=name).close()
        except ssl.SSLCertVerificationError as error:
            if error.verify_code in WRONG_NAME:
                valid_names = _certificate_names(address, name, context, timeout)
                raise SecurityError(
                    f"the certificate of {address} matches neither the CA file nor the name {name}, and is for "
                    f"{valid_names}: set warren_load_tls_name to the name under which the API is served"
                ) from error


def _check_client_accepted(address: str, tls: ssl.SSLSocket) -> None:
    """Raise HandshakeRefused if the server rejects us. In TLS 1.3, it does so after our side of the handshake."""
    tls.settimeout(ALERT_TIMEOUT)
    try:
        tls.recv(1)  # an HTTP/2 server begins with its settings
    except OSError as error:
        if any(alert in str(getattr(error, "reason", "")) for alert in ("CERTIFICATE", "UNKNOWN_CA", "DECRYPT_ERROR")):
            raise HandshakeRefused(
                f"{address} demands a valid client certificate in the TLS handshake: {CERTIFICATE_REMEDY}"
            ) from error


def _certificate_names(address: str, name: str, context: ssl.SSLContext, timeout: float) -> str:
    """Return the subject alternative names of a server certificate that failed only the host name check."""
    context.check_hostname = False
    with _connect(address, timeout) as tcp_socket:
        try:
            with context.wrap_socket(tcp_socket, server_hostname=name) as tls:
                alt_names = (tls.getpeercert() or {}).get("subjectAltName", ())
        except OSError:
            alt_names = ()
    names_text = ", ".join(str(value) for _kind, value in t.cast("t.Any", alt_names))
    return untrusted.sanitise_line(names_text[:200]) or "no name at all"


def _rejection_message(address: str, ca_file: str | None, error: ssl.SSLCertVerificationError) -> str:
    """Return a message that explains why the certificate of ``address`` was rejected, and the remedy."""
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


def _read(path: str, description: str) -> bytes:
    try:
        return untrusted.read_file(path, untrusted.MEGABYTE)
    except OSError as error:
        raise SecurityError(f"the {description} {path} cannot be read ({error.strerror})") from error
    except untrusted.TooLarge as error:
        raise SecurityError(f"the {description} {error}") from error


def _client_pem(security: Security) -> tuple[bytes, bytes] | None:
    """Return the client's key and certificate, or None if it has none."""
    key_file, cert_file = security.client_key_file, security.client_cert_file
    if not (key_file or cert_file):
        return None
    if not (key_file and cert_file):
        raise SecurityError("a client certificate needs both its certificate file and its key file")
    if is_issued_certificate(cert_file) and not os.path.exists(cert_file):
        return None
    return _read(key_file, "client key file"), _read(cert_file, "client certificate file")


def _read_pins(pin_file: str) -> dict[str, str]:
    """Read the pin file, which maps each address to the SHA-256 of its certificate."""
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


def _check_or_save_pin(address: str, digest: str, pin_file: str) -> bool:
    """Check ``digest`` against the pin for ``address``, or save it if there is no pin yet. Return True if saved."""
    pins = _read_pins(pin_file)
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
        with replacing(pin_file, 0o600) as file:
            file.write(json.dumps(pins, indent=1, sort_keys=True).encode())
    except OSError as error:
        raise SecurityError(
            f"the pin file {pin_file} cannot be written ({error.strerror}); set pin_file or warren_load_state_dir to "
            "a writable location, or verify the server with warren_load_ca_file"
        ) from error
    return True


def resolve(address: str, security: Security, timeout: float = 5.0) -> Resolved:
    """Return the connection settings for ``address``: detect TLS or plaintext, and verify it as ``security`` requires.

    Blocks for up to a few times ``timeout`` seconds. Raises Unreachable if nothing answers, and SecurityError, with the
    remedy, if the server does not match the settings.
    """
    has_tls_files = implies_tls(security.ca_file, security.client_cert_file, security.client_key_file)
    if has_tls_files and security.mode == "plaintext":
        raise SecurityError(f"plaintext was asked for, but {TLS_FILES_GIVEN}")
    presented = _fetch_certificate(address, security.server_name, timeout)
    if presented is None:
        if not _speaks_http2(address, timeout):
            raise SecurityError(
                f"{address} speaks neither TLS nor plaintext gRPC: give the manager's API port (8080 by default), "
                "not its Raft port (7946) or HTTP port (9090)"
            )
        if has_tls_files:
            raise SecurityError(f"{address} speaks plaintext, but {TLS_FILES_GIVEN}")
        if security.mode == "tls":
            raise SecurityError(
                f"{address} speaks plaintext, but TLS was asked for: set warren_load_tls to plaintext or auto"
            )
        if security.mode == "auto" and security.pin_file and address in _read_pins(security.pin_file):
            raise SecurityError(
                f"{address} speaks plaintext, but spoke TLS when its certificate was first trusted: if the cluster was "
                "recreated without TLS, set warren_load_tls to plaintext, or remove the entry "
                f"from {security.pin_file}"
            )
        return PLAINTEXT
    if security.mode == "plaintext":
        raise SecurityError(f"{address} speaks TLS, but plaintext was asked for: set warren_load_tls to tls or auto")

    client_pem = _client_pem(security)
    leaf, version = presented
    digest = hashlib.sha256(leaf).hexdigest()
    if version != "TLSv1.3":
        raise SecurityError(
            f"{address} speaks {version} at most, but Warren's clients require TLS 1.3: enable TLS 1.3 in the proxy, "
            "or use the manager's own API port and verify it with warren_load_ca_file"
        )
    if security.ca_file:
        root = _read(security.ca_file, "CA file (warren_load_ca_file)")
        resolved = Resolved(True, "ca file", security.server_name, root, client_pem, digest, certificate=leaf)
        _verify_server(address, resolved, security.ca_file, timeout)
        return resolved
    if not security.first_use and not (security.pin_file and address in _read_pins(security.pin_file)):
        raise SecurityError(
            f"{address} is the leader but is not a listed manager, and its certificate was never seen before this "
            "run: add the host to the group managers, or set warren_load_ca_file"
        )
    root = ssl.DER_cert_to_PEM_cert(leaf).encode()
    resolved = Resolved(True, "pinned", security.server_name, root, client_pem, digest, certificate=leaf)
    _verify_server(address, resolved, None, timeout)
    pinned_now = _check_or_save_pin(address, digest, security.pin_file) if security.pin_file else True
    return dataclasses.replace(resolved, pinned_now=pinned_now)


def open_channel(address: str, resolved: Resolved, *, own_connection: bool = False) -> t.Any:
    """Open a ``grpc.aio.Channel`` to ``address``. Must be called inside a running event loop.

    Replies are limited to untrusted.MAX_REPLY_BYTES, and proxy environment variables are ignored. gRPC retries only
    calls that the server has not started to process. Channels with equal options share one TCP connection unless
    ``own_connection`` is set.
    """
    if GRPC_IMPORT_ERROR is not None:
        raise GRPC_IMPORT_ERROR
    options: Sequence[tuple[str, object]] = (
        ("grpc.enable_http_proxy", 0),
        ("grpc.max_receive_message_length", untrusted.MAX_REPLY_BYTES),
        ("grpc.max_send_message_length", -1),
        ("grpc.initial_reconnect_backoff_ms", 100),
        ("grpc.min_reconnect_backoff_ms", 5000),  # despite its name, the connect timeout
        ("grpc.max_reconnect_backoff_ms", 1000),
        ("grpc.use_local_subchannel_pool", int(own_connection)),
    )
    if not resolved.tls:
        return grpc.aio.insecure_channel(address, options=options)
    key, certificate = resolved.client_pem or (None, None)
    credentials = grpc.ssl_channel_credentials(resolved.root_pem, key, certificate)
    override = ("grpc.ssl_target_name_override", resolved.server_name)
    return grpc.aio.secure_channel(address, credentials, options=(*options, override))
