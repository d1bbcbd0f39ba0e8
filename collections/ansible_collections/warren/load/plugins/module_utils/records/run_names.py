# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Object names that contain the run id, so that everything a run creates can be found by name alone."""

from __future__ import annotations

import datetime
import re
import secrets
import zlib

PREFIX = "wl-"
# The runtime id that the cleanup writes into each record that it purges. Hollow workers stop reporting such a
# container, also those that the cleanup cannot signal. Warren's worker does not read the field.
PURGE_MARK = "purged-by-warren-load"
_RUN_ID = r"[0-9]{8}-[0-9]{6}-[0-9a-f]{4}"
_SERVICE = re.compile(rf"{PREFIX}({_RUN_ID})-(?:[0-9]{{4,}}-)?([0-9]{{4,}})")
_CLAIM = re.compile(rf"{PREFIX}({_RUN_ID})-claim")
_PROBE = re.compile(rf"{PREFIX}({_RUN_ID})-probe-[0-9]{{4,}}")
_FAILING = re.compile(rf"{PREFIX}({_RUN_ID})-failing-[0-9]{{4,}}")
_TRIAL = re.compile(rf"{PREFIX}({_RUN_ID})-(?:unstartable|trial)-[0-9]{{4,}}")
_CANARY = re.compile(rf"{PREFIX}({_RUN_ID})-canary-[0-9a-f]{{12}}")
_NODE = re.compile(rf"x{PREFIX}({_RUN_ID})-[0-9]+")


def new_run_id(now: datetime.datetime | None = None) -> str:
    """Return a new run id such as ``20261123-120102-4f1a``: the UTC start time and four random hex digits."""
    now = now or datetime.datetime.now(datetime.timezone.utc)
    return f"{now:%Y%m%d-%H%M%S}-{secrets.token_hex(2)}"


def is_run_id(text: str) -> bool:
    """Whether ``text`` has the form of a run id."""
    return re.fullmatch(_RUN_ID, text) is not None


def seed_of(run_id: str, given: int | None) -> int:
    """Return a run's random seed: the given one, or else a hash of its id."""
    return zlib.crc32(run_id.encode()) if given is None else given


def service_name(run_id: str, index: int) -> str:
    """Return the name of a run's nth service, such as ``wl-20261123-120102-4f1a-0001`` for ``index`` 1."""
    return f"{PREFIX}{run_id}-{index:04d}"


def extended_name(run_id: str, index: int) -> str:
    """Return a name for a run's nth service that begins with the previous service's, such as ``wl-…-0001-0002``."""
    return f"{service_name(run_id, index - 1)}-{index:04d}"


def claim_name(run_id: str) -> str:
    """The name of the service that marks a cluster as in use by a run: ``wl-20261123-120102-4f1a-claim``."""
    return f"{PREFIX}{run_id}-claim"


def run_id_of_claim(name: str) -> str | None:
    """Return the run id from a name built by claim_name(), or None for any other service name."""
    match = _CLAIM.fullmatch(name)
    return match.group(1) if match else None


def probe_name(run_id: str, index: int) -> str:
    """Return the name of a run's nth probe service, such as ``wl-20261123-120102-4f1a-probe-0001`` for ``index`` 1.

    Probe services are created and deleted during measurements.
    """
    return f"{PREFIX}{run_id}-probe-{index:04d}"


def run_id_of_probe(name: str) -> str | None:
    """Return the run id from a name built by probe_name(), or None for any other service name."""
    match = _PROBE.fullmatch(name)
    return match.group(1) if match else None


def failing_name(run_id: str, index: int) -> str:
    """Return the name of a service that is expected to fail, such as ``wl-20261123-120102-4f1a-failing-0001``.

    Hollow workers recognise its containers by this name, and let them exit.
    """
    return f"{PREFIX}{run_id}-failing-{index:04d}"


def run_id_of_failing(name: str) -> str | None:
    """Return the run id from a name built by failing_name(), or None for any other service name."""
    match = _FAILING.fullmatch(name)
    return match.group(1) if match else None


def unstartable_name(run_id: str, index: int) -> str:
    """Return the name of a service whose image cannot run, such as ``wl-20261123-120102-4f1a-unstartable-0001``."""
    return f"{PREFIX}{run_id}-unstartable-{index:04d}"


def trial_name(run_id: str, index: int) -> str:
    """Return the name of a service that provokes a defect, such as ``wl-20261123-120102-4f1a-trial-0001``."""
    return f"{PREFIX}{run_id}-trial-{index:04d}"


def run_id_of_trial(name: str) -> str | None:
    """Return the run id from a name built by unstartable_name() or trial_name(), or None for any other name."""
    match = _TRIAL.fullmatch(name)
    return match.group(1) if match else None


def new_canary_name(run_id: str) -> str:
    """Return an unused name for a canary, such as ``wl-20261123-120102-4f1a-canary-9c1e07b2d4aa``.

    A canary is a service without replicas, which exists only to show whether Warren keeps a write.
    """
    return f"{PREFIX}{run_id}-canary-{secrets.token_hex(6)}"


def run_id_of_canary(name: str) -> str | None:
    """Return the run id from a name built by new_canary_name(), or None for any other service name."""
    match = _CANARY.fullmatch(name)
    return match.group(1) if match else None


def node_prefix(run_id: str) -> str:
    """Return the node id prefix for the hollow (simulated) workers that a run adds.

    The prefix starts with "x" so that these nodes sort last, because Warren's scheduler prefers the smallest node id.
    """
    return f"x{PREFIX}{run_id}-"


def run_id_of_node(node_id: str) -> str | None:
    """Return the id of the run that added a hollow (simulated) worker node, or None for any other node."""
    match = _NODE.fullmatch(node_id)
    return match.group(1) if match else None


def owning_run(name: str) -> str | None:
    """Return the id of the run that created the service ``name``, or None if no run did or it is a claim."""
    return (
        run_id_of(name)
        or run_id_of_probe(name)
        or run_id_of_failing(name)
        or run_id_of_canary(name)
        or run_id_of_trial(name)
    )


def is_foreign(name: str) -> bool:
    """Return whether no load test created the service ``name``."""
    return owning_run(name) is None and run_id_of_claim(name) is None


def run_id_of(name: str) -> str | None:
    """Return the run id from a name built by service_name() or extended_name(), or None for any other service name."""
    match = _SERVICE.fullmatch(name)
    return match.group(1) if match else None


def index_of(name: str) -> int:
    """Return the index in the name of a load service (the inverse of service_name()), or 0 for any other name."""
    match = _SERVICE.fullmatch(name)
    return int(match.group(2)) if match else 0
