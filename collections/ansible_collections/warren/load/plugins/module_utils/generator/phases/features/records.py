# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trial of the records that Warren only stores: volumes, ingresses, secrets and certificates."""

from __future__ import annotations

import typing as t
from collections.abc import Iterator, Mapping

from ....api.errors import WarrenError, is_transient
from ....api.schema import message
from ...checks.fields import UNSET, FieldDifference, describe
from .cases import Cases, UntestedError

if t.TYPE_CHECKING:
    from ...checks.fields import Fields
    from .bench import Bench

MAX_VALUE = 40  # characters of a field's value in a message
_SECRET_FIELDS = ("data", "key_pem")  # Warren may hide or encrypt them
LABELS = {"team": "trial"}


class Kind(t.NamedTuple):
    name: str
    """The field of a reply that has one, and its subcommand on the command line."""
    plural: str
    message: str
    get: str

    @property
    def list(self) -> str:
        return f"List{self.message}{self.plural.removeprefix(self.name)}"


SERVICE = Kind("service", "services", "Service", "GetService")
VOLUME = Kind("volume", "volumes", "Volume", "GetVolumeByName")
INGRESS = Kind("ingress", "ingresses", "Ingress", "GetIngress")
SECRET = Kind("secret", "secrets", "Secret", "GetSecretByName")
CERTIFICATE = Kind("certificate", "certificates", "TLSCertificate", "GetTLSCertificate")


def ingress_of(host: str, service: str, port: int, path: str = "/", path_type: str = "Prefix") -> Fields:
    route = {"path": path, "path_type": path_type, "backend": {"service_name": service, "port": port}}
    return {"rules": [{"host": host, "paths": [route]}]}


async def key_pair(bench: Bench) -> Fields:
    """Return a certificate and its key. The standard library makes none, so they come from the cluster's CA."""
    try:
        token = (await bench.call("GenerateJoinToken", role="worker")).token
        issued = await bench.call("RequestCertificate", node_id="trial", token=token)
    except WarrenError as error:
        raise UntestedError(f"the cluster issued no certificate to store: {error}") from error
    return {"cert_pem": issued.certificate, "key_pem": issued.private_key}


async def create(bench: Bench, kind: Kind, name: str, fields: Fields) -> t.Any:
    return getattr(await bench.call(f"Create{kind.message}", name=name, **fields), kind.name)


async def needed(bench: Bench, kind: Kind, name: str, fields: Fields) -> None:
    """Create a record for another trial, which does not judge that."""
    try:
        await create(bench, kind, name, fields)
    except WarrenError as error:
        raise UntestedError(f"its {kind.name} was not created: {error}") from error


async def listed(bench: Bench, kind: Kind, name: str) -> t.Any:
    """Return the record with this name from the list of its kind, or None."""
    return next((record for record in getattr(await bench.call(kind.list), kind.plural) if record.name == name), None)


def _leaves(value: t.Any, path: str = "") -> Iterator[tuple[str, object]]:
    """Yield the values that are set in a message, each with a path such as ``rules.0.host``."""
    if isinstance(value, (str, bytes, int)):
        yield path[1:], value
    elif hasattr(value, "ListFields"):
        yield from _leaves({field.name: inner for field, inner in value.ListFields()}, path)
    else:
        for key, inner in sorted(value.items()) if isinstance(value, Mapping) else enumerate(value):
            yield from _leaves(inner, f"{path}.{key}")


def differences(kind: Kind, record: t.Any, fields: Fields) -> list[FieldDifference]:
    """Return those of the written fields that a record has with another value."""
    found = dict(_leaves(record))
    return [
        FieldDifference(path, repr(found[path])[:MAX_VALUE] if path in found else UNSET, repr(value)[:MAX_VALUE])
        for path, value in _leaves(message(f"Create{kind.message}Request")(**fields))
        if found.get(path) != value and path not in _SECRET_FIELDS
    ]


async def round_trip(bench: Bench, kind: Kind, name: str, fields: Fields) -> str:
    """Write a record, read it back and delete it. Return the first thing that went wrong, or ""."""
    written, deleted = {"name": name, **fields}, False
    try:
        created = await create(bench, kind, name, fields)
        if (in_list := await listed(bench, kind, name)) is None:
            return f"Create{kind.message} succeeded, but {kind.list} lacks the {kind.name}"
        by_name = getattr(await bench.call(kind.get, name=name), kind.name)
        for method, record in ((f"Create{kind.message}", created), (kind.get, by_name), (kind.list, in_list)):
            if wrong := differences(kind, record, written):
                return f"the reply to {method} has {describe(wrong)}"
        await bench.call(f"Delete{kind.message}", id=created.id)
        if await listed(bench, kind, name) is not None:
            return f"Delete{kind.message} succeeded, but {kind.list} still has the {kind.name}"
        deleted = True
        await bench.call(kind.get, name=name)
    except WarrenError as error:
        if is_transient(error):
            raise
        return "" if deleted else f"a valid call failed with {error}"
    return f"Delete{kind.message} succeeded, but {kind.get} still finds the {kind.name}"


async def stored_records(bench: Bench, cases: Cases) -> None:
    """The fields that v1.6.0 drops have cases of their own, so that its defect hides no other loss."""
    volume: Fields = {"driver": "local", "driver_opts": {"size": "1GB"}}
    tls = {"enabled": True, "secret_name": "stored", "hosts": ["stored.test"]}
    ingress = ingress_of("stored.test", "stored", 80, "/api", "Exact") | {"tls": tls, "labels": LABELS}
    works = {}
    certificate: Fields = {"hosts": ["stored.test", "*.stored.test"], "labels": LABELS}
    examples: dict[Kind, Fields] = {
        VOLUME: volume,
        INGRESS: ingress,
        SECRET: {"data": b"trial"},
        CERTIFICATE: certificate,
    }
    for kind, fields in examples.items():
        written = fields | (await key_pair(bench) if kind is CERTIFICATE else {})
        failure = await round_trip(bench, kind, "stored", written)
        works[kind] = cases.require(f"{kind.plural.capitalize()} are stored, read back and deleted", failure)
    if works[VOLUME]:
        cases.known(
            "A volume keeps its labels", await round_trip(bench, VOLUME, "labeled", volume | {"labels": LABELS})
        )
    service = await bench.create(stop_timeout=7)
    wrong = differences(SERVICE, (await bench.call(SERVICE.get, id=service.id)).service, {"stop_timeout": 7})
    cases.known(
        "A service keeps its stop timeout", f"the reply to {SERVICE.get} has {describe(wrong)}" if wrong else ""
    )
