# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A simulation of Warren's certificate authority, and the certificate files that Warren writes.

The root key deliberately has 2048 bits instead of Warren's 4096, because generating a 4096-bit key takes seconds.
"""

from __future__ import annotations

import dataclasses
import datetime
import ipaddress
import os
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

ORGANISATION = "Warren Cluster"
ROOT_NAME = "Warren Root CA"
LEAF_LIFETIME = datetime.timedelta(days=90)
ROOT_LIFETIME = datetime.timedelta(days=3650)
FILES = (("node.crt", 0o600), ("node.key", 0o600), ("ca.crt", 0o644))


@dataclasses.dataclass(frozen=True)
class Identity:
    """A certificate, its PKCS#1 private key and the root certificate that signed it, all PEM-encoded."""

    certificate: bytes
    key: bytes
    root: bytes


def folder(kind: str, node_id: str = "") -> Path:
    """Return the certificate directory: ``manager-<id>``, ``worker-<id>`` or ``cli`` under ``~/.warren/certs``."""
    return Path(os.environ.get("HOME", ".")) / ".warren" / "certs" / (f"{kind}-{node_id}" if node_id else kind)


def has_all_files(path: Path) -> bool:
    """Return whether ``path`` contains the certificate, the key and the CA certificate."""
    return all((path / name).exists() for name, _mode in FILES)


def write(path: Path, identity: Identity) -> None:
    """Write the certificate, key and CA certificate to ``path``, with Warren's file names and permissions."""
    path.mkdir(mode=0o700, parents=True, exist_ok=True)
    for (name, mode), content in zip(FILES, (identity.certificate, identity.key, identity.root), strict=True):
        (path / name).write_bytes(content)
        (path / name).chmod(mode)


def read(path: Path) -> Identity:
    """Read the certificate, key and CA certificate from the directory ``path``."""
    return Identity(*((path / name).read_bytes() for name, _mode in FILES))


def _x509_name(common_name: str) -> x509.Name:
    return x509.Name(
        [
            x509.NameAttribute(NameOID.ORGANIZATION_NAME, ORGANISATION),
            x509.NameAttribute(NameOID.COMMON_NAME, common_name),
        ]
    )


def _key() -> rsa.RSAPrivateKey:
    return rsa.generate_private_key(public_exponent=65537, key_size=2048)


def _key_usage(*, sign: bool) -> x509.KeyUsage:
    return x509.KeyUsage(
        digital_signature=not sign,
        key_encipherment=not sign,
        key_cert_sign=sign,
        crl_sign=sign,
        content_commitment=False,
        data_encipherment=False,
        key_agreement=False,
        encipher_only=False,
        decipher_only=False,
    )


class Authority:
    """A certificate authority with a new self-signed root. The root key is never written to disk."""

    def __init__(self) -> None:
        self._key = _key()
        now = datetime.datetime.now(datetime.timezone.utc)
        self._root = (
            self._builder(ROOT_NAME, self._key, now, ROOT_LIFETIME)
            .add_extension(_key_usage(sign=True), critical=True)
            .add_extension(x509.BasicConstraints(ca=True, path_length=1), critical=True)
            .add_extension(x509.SubjectKeyIdentifier.from_public_key(self._key.public_key()), critical=False)
            .sign(self._key, hashes.SHA256())
        )

    @property
    def root(self) -> bytes:
        """The PEM-encoded root certificate."""
        return self._root.public_bytes(serialization.Encoding.PEM)

    @staticmethod
    def _builder(
        name: str, key: rsa.RSAPrivateKey, now: datetime.datetime, lifetime: datetime.timedelta
    ) -> x509.CertificateBuilder:
        return (
            x509.CertificateBuilder()
            .subject_name(_x509_name(name))
            .issuer_name(_x509_name(ROOT_NAME))
            .public_key(key.public_key())
            .serial_number(x509.random_serial_number())
            .not_valid_before(now)
            .not_valid_after(now + lifetime)
        )

    def issue(self, common_name: str, sans: list[x509.GeneralName]) -> Identity:
        """Issue a leaf certificate with a new 2048-bit key. Takes a few tens of milliseconds."""
        key = _key()
        builder = (
            self._builder(common_name, key, datetime.datetime.now(datetime.timezone.utc), LEAF_LIFETIME)
            .add_extension(_key_usage(sign=False), critical=True)
            .add_extension(
                x509.ExtendedKeyUsage([ExtendedKeyUsageOID.CLIENT_AUTH, ExtendedKeyUsageOID.SERVER_AUTH]),
                critical=False,
            )
            .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(self._key.public_key()), critical=False)
        )
        if sans:
            builder = builder.add_extension(x509.SubjectAlternativeName(sans), critical=False)
        leaf = builder.sign(self._key, hashes.SHA256())
        return Identity(
            leaf.public_bytes(serialization.Encoding.PEM),
            key.private_bytes(
                serialization.Encoding.PEM,
                serialization.PrivateFormat.TraditionalOpenSSL,
                serialization.NoEncryption(),
            ),
            self.root,
        )

    def issue_to_manager(self, node_id: str, bind_host: str) -> Identity:
        """Issue a server certificate for ``manager-<id>``, ``localhost`` and, if it is an IP address, ``bind_host``."""
        sans: list[x509.GeneralName] = [x509.DNSName(f"manager-{node_id}"), x509.DNSName("localhost")]
        try:
            sans.append(x509.IPAddress(ipaddress.ip_address(bind_host)))
        except ValueError:
            pass
        return self.issue(f"manager-{node_id}", sans)

    def issue_to_client(self, node_id: str, role: str) -> Identity:
        """Issue the client certificate for RequestCertificate: common name ``<role>-<node id>``, and no SANs."""
        return self.issue(f"{role}-{node_id}", [])
