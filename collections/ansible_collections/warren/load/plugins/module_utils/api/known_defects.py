# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The known defects of Warren v1.6.0, by id.

Decisions made before a cluster runs assume each defect, unless warren_load_fixed lists it. Findings rest on what the
run observed. The version does not show which defects a build has, because every release reports `dev`.

A refusal or warning that rests on such an assumption ends with the defect's ``assumption``. After a run or round,
plugin_utils/measure/sightings/ reads from the measurements whether each defect was seen or absent.
"""

from __future__ import annotations

import typing as t

MANUAL = "docs/known-defects.md"
IMITATED_WORKER = "v1.6.0's worker"
# What a run records about a defect. It is absent only if this run would have shown a half-done fix.
SEEN: t.Final = "seen"
ABSENT: t.Final = "absent"
NOT_TESTED: t.Final = "not tested"
# What a reproducer can need, besides the workers, managers and faults that its scenario names.
Need = t.Literal["sandbox", "tls", "idle machine", "hybrid node"]


class Defect(t.NamedTuple):
    id: str
    symptom: str
    """A clause that says what Warren does."""
    section: str
    """The anchor in docs/known-defects.md."""
    switch: t.Literal["simulator", "hollow", ""] = ""
    """The stand-in that imitates the defect and can turn it off. warren_load_repairs takes these ids."""
    rare: bool = False
    """Whether it is intermittent, so that comparisons count how often it shows."""
    needs_no_reproducer: bool = False
    """Whether its rule asks as much of any run as of the reproducer, before it calls the defect absent."""
    of_worker: bool = False
    """Whether only real workers can show that it is absent."""
    needs: tuple[Need, ...] = ()
    """What its reproducer, the scenario roles/load/files/defects/ID.yml, needs."""
    rpcs: tuple[str, ...] = ()
    """The RPCs that its reproducer calls, and that not every build has."""
    covered_by: tuple[str, ...] = ()
    """The parts of qualify.yml whose evidence is as strong as its reproducer's, whatever the user's settings."""
    why_no_reproducer: str = ""
    """A clause, if it has none."""

    def is_decided_by(self, reproduces: str) -> bool:
        """Return whether a run can rule the defect out, given the id of the defect that it reproduces, or ""."""
        return self.needs_no_reproducer or reproduces == self.id

    @property
    def title(self) -> str:
        return TITLES[self.id]

    @property
    def heading(self) -> str:
        return f"{self.title} ({self.id})"

    @property
    def reference(self) -> str:
        return f"{MANUAL}#{self.section}"

    @property
    def link(self) -> str:
        """The sentence that may follow a finding in which the run saw this defect."""
        return f"Known in v1.6.0: {self.reference}."

    @property
    def real_worker_advice(self) -> str:
        """The next step after a finding about what hollow workers did because they imitate this defect."""
        return f"If your worker is repaired, add {self.id} to warren_load_fixed. To find out, run with real workers"

    @property
    def assumption(self) -> str:
        """The sentence that ends a refusal or warning which assumes this defect."""
        return assuming(self)


def assuming(*defects: Defect) -> str:
    """Return the sentences that state the assumed defects, and how to turn the assumption off."""
    symptoms, ids = (
        ", and that ".join(defect.symptom for defect in defects),
        " or ".join(defect.id for defect in defects),
    )
    return f"This assumes that {symptoms}, as in v1.6.0. If your build is repaired, add {ids} to warren_load_fixed."


PLACEMENT = Defect("placement", "new replicas land on too few workers", "placement", "simulator")
HEARTBEATS = Defect("heartbeats", "a heartbeat makes one Raft commit per container", "heartbeats", needs=("sandbox",))
CONTAINER_SCANS = Defect(
    "container-scans", "a lookup decodes all container records", "container-scans", needs=("sandbox",)
)
IMAGE_PULLS = Defect(
    "image-pulls", "a worker pulls the image once per container", "image-pulls", of_worker=True, needs=("sandbox",)
)
ORPHANS = Defect(
    "orphans",
    "a deleted service's containers keep running",
    "deleted-services",
    "simulator",
    of_worker=True,
    needs=("sandbox",),
)
RECORDS = Defect("records", "a deleted service's container records stay", "deleted-services", "simulator")
REVIVED_RECORDS = Defect(
    "revived-records", "a deleted container record comes back", "revived-records", rare=True, needs=("sandbox",)
)
LOST_UPDATES = Defect(
    "lost-updates", "an update undoes a write that overlaps it", "lost-updates", "simulator", needs_no_reproducer=True
)
REMOVED_NODES = Defect(
    "removed-nodes", "a removed node's containers are not replaced", "removed-nodes", needs=("sandbox",)
)
BACK_OFF = Defect(
    "back-off", "a container that exits is replaced without back-off", "failing-services", needs=("sandbox",)
)
STOP_REPORTS = Defect(
    "stop-reports",
    "a worker forgets stops before it reports them",
    "failing-services",
    "hollow",
    rare=True,
    of_worker=True,
    needs=("sandbox",),
)
REPLY_SIZE = Defect(
    "reply-size",
    "a worker rejects a list of containers above 4 MiB",
    "large-replies",
    "hollow",
    of_worker=True,
    needs=("sandbox",),
)
RECONNECT = Defect(
    "reconnect",
    "a worker waits ever longer before it reconnects",
    "slow-reconnects",
    "hollow",
    of_worker=True,
    needs=("sandbox",),
)
FORGOTTEN_CONTAINERS = Defect(
    "forgotten-containers",
    "a worker leaves containers behind in containerd",
    "forgotten-containers",
    of_worker=True,
    needs=("sandbox",),
)
EARLY_STOPS = Defect(
    "early-stops",
    "a container that is stopped while it starts runs on",
    "stops-during-a-start",
    rare=True,
    of_worker=True,
    needs=("sandbox",),
)
ROLLING_UPDATE = Defect(
    "rolling-update",
    "an update does not wait for replacements",
    "rolling-updates",
    "simulator",
    needs=("sandbox",),
    rpcs=("UpdateServiceImage",),
)
COMMANDS = Defect(
    "commands", "containers lack their command or environment", "ignored-commands", of_worker=True, needs=("sandbox",)
)
DATA_FOLDER = Defect(
    "data-folder", "no container starts with a relative data folder", "relative-data-folder", needs=("sandbox",)
)
START_PANIC = Defect(
    "start-panic",
    "the first manager sometimes panics at start-up",
    "crashes-at-start-up",
    rare=True,
    needs=("sandbox",),
)
REGISTER_CRASH = Defect(
    "register-crash",
    "a registration without resources crashes the manager",
    "malformed-registrations",
    "simulator",
)
MANAGER_JOIN = Defect(
    "manager-join",
    "no manager can join a cluster with TLS",
    "one-manager",
    needs_no_reproducer=True,
    needs=("tls",),
    covered_by=("leader-loss",),
)
MANAGER_RESTART = Defect("manager-restart", "a manager cannot restart on its data", "one-manager")
MANAGER_OUTAGE = Defect("manager-outage", "a manager marks all workers down after its own outage", "manager-outages")
FAILOVER = Defect(
    "failover",
    "workers do not follow a new leader",
    "leader-changes",
    "hollow",
    of_worker=True,
    needs=("idle machine",),
)


def _of_feature(name: str, symptom: str, section: str) -> Defect:
    return Defect(name, symptom, section, needs_no_reproducer=True, needs=("hybrid node",), covered_by=("features",))


PORTS = _of_feature("ports", "a published port does not lead to its container", "traffic")
INGRESS = _of_feature("ingress", "the proxy does not lead to a service's containers", "traffic")
DNS = _of_feature("dns", "a service's name does not lead to its containers", "traffic")
LIMITS = _of_feature("limits", "containers lack their CPU and memory limits", "ignored-settings")
VOLUMES = _of_feature("volumes", "containers lack their volumes", "ignored-settings")
HEALTH_CHECKS = _of_feature("health-checks", "health checks are not applied", "ignored-settings")
RESTART_POLICIES = _of_feature("restart-policies", "restart policies are not obeyed", "ignored-settings")
FAILED_UPDATE = _of_feature("failed-update", "an update to a missing image stops the old replicas", "failed-updates")
BLUE_GREEN = _of_feature("blue-green", "a blue-green update crashes or cannot be rolled back", "blue-green-updates")
DROPPED_FIELDS = _of_feature(
    "dropped-fields", "a volume's labels and a service's stop timeout are not stored", "dropped-fields"
)
DELETE_BY_NAME = _of_feature("delete-by-name", "the command line deletes no secret or volume", "deletes-by-name")

# What each defect means to an operator, the worst first. A title and its id fit on one line.
TITLES = {
    "manager-restart": "A reboot or an upgrade loses all data",
    "ports": "No request reaches a published port",
    "blue-green": "A blue-green update kills the manager",
    "failed-update": "An update to a missing image stops the service",
    "ingress": "The HTTP proxy reaches no container",
    "dns": "Containers cannot find each other by name",
    "volumes": "Volumes are not mounted",
    "commands": "Containers lack their command and environment",
    "manager-join": "A cluster cannot have a second manager",
    "failover": "Workers do not follow a new leader",
    "manager-outage": "A manager's outage restarts all containers",
    "register-crash": "One bad registration crashes the manager",
    "data-folder": "No container starts with the default data folder",
    "rolling-update": "Rolling updates take services down",
    "orphans": "Deleted services keep running",
    "limits": "CPU and memory limits do nothing",
    "health-checks": "Health checks do nothing",
    "lost-updates": "Simultaneous updates undo each other",
    "placement": "All services land on one worker",
    "removed-nodes": "A removed node's containers are not replaced",
    "reply-size": "A worker with many containers stops taking orders",
    "restart-policies": "Restart policies are ignored",
    "delete-by-name": "The command line deletes no secret or volume",
    "heartbeats": "Heartbeats overload a large cluster",
    "container-scans": "The manager slows down as containers are added",
    "early-stops": "A container stopped during its start keeps running",
    "back-off": "A crashing container is restarted without a pause",
    "reconnect": "Workers are slow to reconnect",
    "start-panic": "The first manager sometimes crashes at start-up",
    "forgotten-containers": "Ended containers pile up on workers",
    "image-pulls": "Each container pulls its image again",
    "records": "Deleted services leave their records",
    "stop-reports": "Stopped containers stay listed as running",
    "revived-records": "Deleted container records come back",
    "dropped-fields": "Volume labels and stop timeouts are not stored",
}
DEFECTS = {defect.id: defect for defect in list(globals().values()) if isinstance(defect, Defect)}
OF_THE_SIMULATOR = tuple(name for name, defect in DEFECTS.items() if defect.switch == "simulator")
OF_HOLLOW_WORKERS = tuple(name for name, defect in DEFECTS.items() if defect.switch == "hollow")


def worst_first(ids: t.Collection[str]) -> list[Defect]:
    return [DEFECTS[name] for name in TITLES if name in ids]


def hollow_repairs(repairs: t.Sequence[str], fixed: t.Sequence[str]) -> list[str]:
    """Return the defects that hollow workers do not imitate, given warren_load_repairs and warren_load_fixed."""
    repaired = [name for name in dict.fromkeys([*repairs, *fixed]) if name in OF_HOLLOW_WORKERS]
    if ORPHANS.id in fixed or RECORDS.id in fixed:
        # Such a build may delete the records at once, and rely on its workers to stop containers without a record.
        repaired.append(ORPHANS.id)
    return repaired
