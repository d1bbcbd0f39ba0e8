# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Diagnose a cluster's problems. Documented in plugins/modules/diagnose.py."""

from __future__ import annotations

import dataclasses
import os
import tarfile
import typing as t
from pathlib import Path

from ..module_utils.text import untrusted
from ..module_utils.text.host_trouble import by_reason
from ..plugin_utils.actions.argument_specs import documented_spec
from ..plugin_utils.actions.controlling import ControllerAction
from ..plugin_utils.display.host_names import folded
from ..plugin_utils.explain.findings.diagnosis import (
    ClusterSnapshot,
    diagnose,
    format_diagnosis,
    journald_notes,
    missing_data,
)
from ..plugin_utils.explain.findings.diagnosis_input import HostEvidence
from ..plugin_utils.results import sudo_owner
from ..plugin_utils.results.plain_data import plain
from ..plugin_utils.results.redaction import collect_secrets


def _failure(result: dict[str, t.Any]) -> HostEvidence:
    """Return the evidence of a host that could not be inspected: the error, and whether the host was reached."""
    # Prefer the reason that the login found, because a broken pipe can hide why ssh ended in a later task.
    result = result.get("_trouble") or result
    error = result.get("_error") or result.get("msg") or "the host was not queried"
    return {"error": error, "reached": not (result.get("unreachable") or result.get("unreached"))}


def _drop_remote_managers(hosts: dict[str, HostEvidence]) -> list[str]:
    """Remove the managers that were not found, and return their names.

    An endpoint can lead to any machine, even from a loopback address, so its manager need not run on the generator's.
    """
    names = []
    for host, evidence in list(hosts.items()):
        rows = evidence.get("processes", [])
        if remote := [row for row in rows if row["kind"] == "manager" and not row["pid"]]:
            names += [row["name"] for row in remote]
            evidence["processes"] = [row for row in rows if row not in remote]
            if not evidence["processes"]:
                del hosts[host]
    return names


class ActionModule(ControllerAction):
    spec = documented_spec(__name__)

    def act(self, options: dict[str, t.Any], task_vars: dict[str, object]) -> dict[str, object]:
        """Diagnose the cluster, write the report to a folder, and archive that folder."""
        cleaned = untrusted.clean([options["hosts"], options["cluster"]])
        hosts, cluster = plain(cleaned, secrets=collect_secrets(task_vars, self._templar.template))
        replies = {host: reply for host, reply in hosts.items() if not reply.get("skipped")}
        unfetched = by_reason(
            (host, {"msg": reply["unavailable"]}) for host, reply in replies.items() if reply.get("unavailable")
        )
        inspected = {host: reply.get("seen") or _failure(reply) for host, reply in replies.items()}
        uninspected = [host for host, reply in hosts.items() if reply.get("_listed")]
        remote_managers = _drop_remote_managers(inspected) if options["_endpoint"] else []
        snapshot = ClusterSnapshot(
            options["managers"],
            options["workers"],
            inspected,
            cluster,
            real_workers=options["real_workers"],
            provider=options["provider"],
            uninspected=uninspected or remote_managers,
            ours=options["_ours"],
            embedded=options["_embedded"],
            unguarded=options["_unguarded"],
        )
        by_check = diagnose(snapshot)
        notes = [
            f"- The logs of {folded(trouble.hosts)} could not be fetched: {trouble.cause}." for trouble in unfetched
        ]
        report = "\n".join([format_diagnosis(by_check, missing_data(snapshot)), *journald_notes(snapshot), *notes])
        folder = Path(options["folder"])
        archive = f"{folder}.tar.gz"
        result = {
            "changed": False,
            "findings": [dataclasses.asdict(finding) for findings in by_check.values() for finding in findings],
            "text": report,
            "archive": archive,
        }
        if self._task.check_mode:
            return result
        try:
            sudo_owner.make_folder(folder, 0o700)
            (folder / "diagnosis.txt").write_text(report + "\n", encoding="utf-8")
            descriptor = os.open(archive, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
            with open(descriptor, "wb") as raw, tarfile.open(fileobj=raw, mode="w:gz") as tar:
                tar.add(folder, arcname=folder.name)
        except OSError as error:
            return {"failed": True, "msg": f"{error.filename or folder} cannot be written: {error.strerror}."}
        sudo_owner.hand_over(folder)
        sudo_owner.hand_over(Path(archive))
        return result
