# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect the settings that a run records in its results: ``run.settings`` and ``run.digests``."""

from __future__ import annotations

import contextlib
import hashlib
import typing as t
from collections.abc import Collection, Mapping
from pathlib import Path

from ansible.template import Templar

from ....module_utils.text.masking import is_secret
from ....module_utils.text.secret_values import REMOVED
from ....module_utils.text.untrusted import displayable_url
from ...ansible_glue import ansible_compat
from ...ansible_glue.ansible_compat import DataLoader
from ...ansible_glue.variables import Variables, magic_variables
from ...plan import scenario_files
from ...results.model import RunDescription
from ...settings.cluster.inventory import HOLLOW_GROUP
from ...settings.declarations import PER_NODE, PREFIX, SETTINGS, SHORT_NAMES
from ...settings.evaluation import Values
from ...settings.public_variables import host_settings, public_variables
from ...settings.values import Public
from .. import cluster_lookup

GROUPS = ("managers", "workers", HOLLOW_GROUP)
DIGESTED = ("services_file", "scenario_file", "objectives_file")
# These settings are recorded as absolute paths.
PATHS = ("binary", "wheels", "image_archive", "services_file", "objectives_file", "results_dir")


class RecordedInputs(t.TypedDict):
    """The keys of a run's results that say what it was given."""

    settings: dict[str, object]
    digests: dict[str, str]
    explicit_defaults: list[str]
    groups: dict[str, list[str]]


def settings_and_digests(
    variables: Variables, templar: Templar, loader: DataLoader, cluster: Mapping[str, object]
) -> RecordedInputs:
    """Return the settings and the file checksums to record in a run's results, as ``{settings, digests}``.

    ``explicit_defaults`` has the settings that were given their declared default, which may not be the one in effect.
    ``groups`` has the hosts of the cluster's groups.
    ``variables`` and ``cluster`` (the result of the `cluster` lookup) must both come from the load generator.
    """
    scenario = cluster_lookup.scenario(variables, templar, loader)
    public = public_variables(templar, loader, variables, scenario.settings)
    paths = {name: str(cluster[name]) for name in PATHS if cluster[name]}
    from_file = not templar.template(variables.get("load_scenario", scenario_files.DEFAULT))
    used_paths = paths | ({"scenario_file": scenario.path} if from_file else {})
    # Record a built-in scenario by name, not by path.
    is_built_in = public.get("scenario_file") in scenario_files.built_in_names()
    settings = changed_settings(public, _vaulted(variables), paths if is_built_in else used_paths)
    digests = digests_of({name: used_paths[name] for name in DIGESTED if name in used_paths})
    task_files = {step.tasks: step.tasks for step in scenario.each_step()}
    if "scenario_file" in digests and (task_digests := digests_of(task_files)):
        joined = " ".join([digests["scenario_file"], *task_digests.values()])
        digests["scenario_file"] = hashlib.sha256(joined.encode()).hexdigest()

    evaluated = Values.of(variables)

    def settings_of(host: str) -> dict[str, object]:
        raw, template = ansible_compat.raw_host_vars(magic_variables(variables)["hostvars"], host)
        values = {PREFIX + name: value for name, value in host_settings(raw, template, evaluated).items()}
        return given_settings(Public(values), _vaulted(raw))

    generator_settings = settings_of(str(cluster["generator"]))
    for host in dict.fromkeys(
        host for group in ("managers", "workers") for host in magic_variables(variables)["groups"].get(group, ())
    ):
        settings |= node_overrides(host, settings_of(host), generator_settings)
    explicit_defaults = [name for name in SETTINGS if public.is_from_user(name) and name not in settings]
    groups = {name: list(hosts) for name, hosts in magic_variables(variables)["groups"].items() if name in GROUPS}
    return {"settings": settings, "digests": digests, "explicit_defaults": explicit_defaults, "groups": groups}


def given_values(run: RecordedInputs | RunDescription) -> dict[str, object]:
    """Return every setting that was given, from a result of settings_and_digests() or the `run` of a run's results."""
    return {**defaults_of(run.get("explicit_defaults", ())), **run.get("settings", {})}


def defaults_of(names: Collection[str]) -> dict[str, object]:
    return {name: _default(name) for name in names if name in SETTINGS}


def given_settings(public: Public, vaulted: Collection[str] = ()) -> dict[str, object]:
    """Return the parsed value of each setting that is set, with secrets removed."""
    return {
        name: REMOVED if name in vaulted or is_secret(name) else _without_credentials(public.get(name))
        for name in SETTINGS
        if public.given(name) is not None
    }


def changed_settings(
    public: Public, vaulted: Collection[str] = (), paths: Mapping[str, str] | None = None
) -> dict[str, object]:
    """Return the settings that differ from their default. ``paths`` has the absolute paths of file settings."""
    changed = {name: value for name, value in given_settings(public, vaulted).items() if value != _default(name)}
    return changed | {
        name: _without_credentials(path)
        for name, path in (paths or {}).items()
        if changed.get(name, REMOVED) != REMOVED
    }


def node_overrides(host: str, settings: Variables, common: Variables) -> dict[str, object]:
    """Return the per-node settings in which ``host`` differs from the load generator, as ``{"name@host": value}``.

    ``settings`` holds the host's settings, and ``common`` holds the generator's.
    """
    return {
        f"{name}@{host}": value
        for name, value in settings.items()
        if name in PER_NODE and value != common.get(name, _default(name))
    }


def digests_of(paths: Mapping[str, str]) -> dict[str, str]:
    """Return the SHA-256 of each readable file.

    Ansible Vault files are hashed in encrypted form, because a hash of the plain text would help to guess the secrets.
    """
    digests = {}
    for name, path in paths.items():
        with contextlib.suppress(OSError):  # skip an unreadable file; the code that uses it reports the error
            if Path(path).is_file():
                with Path(path).open("rb") as stream:
                    digests[name] = hashlib.file_digest(stream, "sha256").hexdigest()
    return digests


def _default(name: str) -> object:
    """Return a setting's declared default, or None if its default depends on other settings."""
    setting = SETTINGS[name]
    return None if setting.default is None else setting.parse(setting.default)


def _vaulted(raw: Variables) -> set[str]:
    """Return the names of the settings that were written with !vault, without their prefix."""
    names = (SHORT_NAMES.get(name, name) for name in raw if ansible_compat.is_vaulted(raw[name]))
    return {name.removeprefix(PREFIX) for name in names if name.startswith(PREFIX)}


def _without_credentials(value: object) -> object:
    return displayable_url(value) if isinstance(value, str) and "://" in value else value
