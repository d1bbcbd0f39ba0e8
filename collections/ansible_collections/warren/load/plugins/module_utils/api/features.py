# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The features of Warren that the scorecard tries. Each has a trial in generator/phases/features/, and a row."""

from __future__ import annotations

import typing as t

from . import known_defects as known


class Feature(t.NamedTuple):
    id: str
    label: str
    junit_name: str
    """It never changes, because CI servers track test cases by it."""
    defect: known.Defect | None = None
    """The known defect whose reproducer its trial is."""


PORTS = Feature("ports", "Published ports", "A published port leads to its container", known.PORTS)
PROXY = Feature("proxy", "HTTP proxy", "The proxy leads to a service's containers", known.INGRESS)
DNS = Feature("dns", "DNS", "A service's name leads to its containers", known.DNS)
LIMITS = Feature("limits", "Container limits", "Containers get their CPU and memory limits", known.LIMITS)
VOLUMES = Feature("volumes", "Volumes", "Volumes are mounted, and keep their data", known.VOLUMES)
HEALTH = Feature("health", "Health checks", "Only unhealthy containers are replaced", known.HEALTH_CHECKS)
RESTARTS = Feature("restarts", "Restart policies", "Restart policies are obeyed", known.RESTART_POLICIES)
FAILED_UPDATE = Feature("failed-update", "Failed updates", "Replicas survive a failed update", known.FAILED_UPDATE)
BLUE_GREEN = Feature("blue-green", "Blue-green updates", "A blue-green update can be rolled back", known.BLUE_GREEN)
RECORDS = Feature("stored-records", "Stored records", "Records are stored whole, and deleted", known.DROPPED_FIELDS)
COMMAND_LINE = Feature("command-line", "Command line", "The command line does what it says", known.DELETE_BY_NAME)
STOP = Feature("stop-and-start", "Stop and start", "A node comes back with its services")

FEATURES = {feature.id: feature for feature in list(globals().values()) if isinstance(feature, Feature)}
OF_DEFECT = {feature.defect.id: feature for feature in FEATURES.values() if feature.defect}


def to_try(reproduces: str) -> list[Feature]:
    """Return the features that a run tries, given the id of the defect that it reproduces, or ""."""
    return [OF_DEFECT[reproduces]] if reproduces else list(FEATURES.values())
