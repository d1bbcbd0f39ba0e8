# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The input of a round. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements

# The managers' addresses. Each is at the far end of a link that leaves no namespace of the round (RFC 2544).
ADDRESSES = {"base": "198.18.1.2", "new": "198.18.2.2"}
NICE = -15  # of all processes of a round


class Start(t.TypedDict):
    """How a role starts a node: arguments of the `process` module, and how often the role retries."""

    name: str
    argv: list[str]
    environment: dict[str, str]
    directories: list[str]
    unused: list[str]
    chdir: str
    pid_file: str
    log_file: str
    ready_pattern: str
    ready_ports: list[str]
    ready_timeout: float
    retries: int


class SideSpec(t.TypedDict):
    """One cluster of a round.

    ``binary`` is copied to ``copy``, which ``manager`` runs. Both are empty for the simulator. ``folder`` receives the
    results. ``run`` and ``environment`` are the parts of results.json that the controller knows.
    """

    name: str
    id: str
    binary: str
    copy: str
    manager: Start
    workers: Start
    api_address: str
    http_address: str
    dialect: str
    tls: str
    tls_name: str
    ca_file: str
    folder: str
    run: Measurements
    environment: Measurements
    marks: list[str]


class Spec(t.TypedDict):
    """A round. If ``trace`` lists RPCs, it only profiles those, and writes no results.

    ``rate`` is the calls per second to each cluster. ``seconds`` is the least time from the first create to the first
    delete.
    """

    round: str
    seed: int
    sides: list[SideSpec]
    services: int
    replicas: int
    image: str
    kinds: str
    workers: int
    rate: float
    seconds: float
    profile: bool
    trace: list[str]
    objectives: list[Measurements]
