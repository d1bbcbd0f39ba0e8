# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The inputs of a series: its settings, hosts and files. Every run must have them, also after a resume."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ansible.template import Templar

from ...module_utils.text.secret_values import REMOVED
from ..ansible_glue.ansible_compat import DataLoader
from ..ansible_glue.variables import magic_variables
from ..results.model import RunDescription
from ..results.plain_data import plain
from ..results.redaction import collect_secrets
from ..run import cluster_lookup
from ..run.begin import recorded
from ..settings.declarations import PREFIX, SETTINGS
from ..settings.public_variables import public_variables
from .record import names_in
from .request import SideProgram

# The settings that may change when a series is resumed. The Warren binary is compared by hash, so it may move.
_MAY_DIFFER = ("resume", "confirm", "wipe", "results_dir", "binary", "binary_sha256")
_OF_EACH_RUN = ("resume", "results_dir", "seed")
EXPLICIT_DEFAULTS = "the settings that were given their default"  # a series of an earlier release lacks this input


def inputs(
    kind: str, playbook: str, variables: Mapping[str, object], templar: Templar, loader: DataLoader
) -> dict[str, object]:
    """Return the inputs of a series, keyed by their display names. Raises ScenarioError.

    ``playbook`` is a path, or the fully qualified name of one of the collection's playbooks.
    """
    is_users_playbook = not playbook.startswith("warren.load.")
    cluster = cluster_lookup.derive(variables, templar, loader)
    if cluster["scenario_file"] and (is_users_playbook or playbook == "warren.load.scenario"):
        variables = {**variables, "load_scenario": ""}
        cluster = cluster_lookup.derive(variables, templar, loader)
    run = recorded.settings_and_digests(variables, templar, loader, cluster)
    digests = {PREFIX + name: digest for name, digest in run["digests"].items()}
    if is_users_playbook:
        digests |= recorded.digests_of({"playbook": playbook})
    if kind != "ab" and cluster["ours"] and cluster["binary"]:
        program = SideProgram(f"{PREFIX}binary", cluster["binary"], cluster["binary_sha256"])
        digests[program.option] = program.identity()
    settings = plain(
        {name: value for name, value in run["settings"].items() if name not in _MAY_DIFFER},
        secrets=collect_secrets(variables, templar.template),
    )
    return {
        "playbook": playbook,
        "the inventory": names_in(variables, "ansible_inventory_sources"),
        "the hosts": [
            sorted(magic_variables(variables)["groups"].get(group, ()))
            for group in ("managers", "workers", "generators")
        ],
        **{PREFIX + name: value for name, value in settings.items()},
        EXPLICIT_DEFAULTS: [name for name in run["explicit_defaults"] if name not in _MAY_DIFFER],
        **{f"the content of {name}": digest for name, digest in digests.items()},
    }


def changed_inputs(
    before: Mapping[str, object],
    now: Mapping[str, object],
    plans: Sequence[Mapping[str, object]],
    templar: Templar,
    loader: DataLoader,
) -> list[str]:
    """Return the names of the inputs whose value in effect has changed. ``plans`` has the variables of each run."""
    old, new = _with_defaults({EXPLICIT_DEFAULTS: now.get(EXPLICIT_DEFAULTS), **before}), _with_defaults(now)
    secrets = collect_secrets(plans[0], templar.template)  # an earlier release stored the settings unmasked
    old |= {name: plain(value, name.removeprefix(PREFIX), secrets) for name, value in old.items() if _is_setting(name)}

    def has_same_effect(name: str, variables: Mapping[str, object]) -> bool:
        setting = name.removeprefix(PREFIX)
        earlier = {key: value for key, value in variables.items() if key not in (name, SETTINGS[setting].short)}
        earlier |= {name: old[name]} if name in old else {}
        clusters = [cluster_lookup.derive(scope, templar, loader) for scope in (earlier, variables)]
        values = [public_variables(templar, loader, scope).get(setting) for scope in (earlier, variables)]
        return clusters[0] == clusters[1] and (setting in clusters[0] or values[0] == values[1])

    def is_only_spelt_out(name: str) -> bool:
        is_on_one_side = _is_setting(name) and (name in old) != (name in new)
        return is_on_one_side and all(has_same_effect(name, plan) for plan in plans)

    return [name for name in _differing(old, new) if not is_only_spelt_out(name)]


def lost_settings(planned: recorded.RecordedInputs, run: RunDescription) -> list[str]:
    """Return the names of the settings and files in which the `run` of a child's results differs from its plan.

    ``planned`` is a result of settings_and_digests().
    """
    expected, actual = (plain(recorded.given_values(side)) for side in (planned, run))
    # A value that contains a secret is recorded without it.
    differing = [
        name for name in _differing(expected, actual) if name not in expected or REMOVED not in str(actual.get(name))
    ]
    differing += _differing(planned["digests"], run.get("digests", {}))
    return [name for name in dict.fromkeys(differing) if name not in _OF_EACH_RUN]


def _is_setting(name: str) -> bool:
    return name.startswith(PREFIX) and name.removeprefix(PREFIX) in SETTINGS


def _with_defaults(identity: Mapping[str, object]) -> dict[str, object]:
    explicit = recorded.defaults_of(names_in(identity, EXPLICIT_DEFAULTS))
    other_inputs = {name: value for name, value in identity.items() if name != EXPLICIT_DEFAULTS}
    return {PREFIX + name: value for name, value in plain(explicit).items()} | other_inputs


def _differing(first: Mapping[str, object], second: Mapping[str, object]) -> list[str]:
    return sorted(name for name in {*first, *second} if first.get(name) != second.get(name))
