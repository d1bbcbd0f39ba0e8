# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the parts of qualify.yml need of this machine, and the refusal if it lacks that."""

from __future__ import annotations

import os
import shutil
import sys
import typing as t
from collections.abc import Mapping, Sequence

from ...module_utils.node.faults import network
from ...module_utils.text.units import all_of
from ..ansible_glue import command_line, shell
from ..settings import power_loss
from ..settings.cluster import sandbox_network


class Need(t.NamedTuple):
    """Something that a part needs and does not have, and how to provide it."""

    what: str
    remedy: str


LINUX = Need("Linux", "use -i inventories/lima")
ROOT = Need("root", "use sudo")


def of_containers() -> Need | None:
    obstacle = sandbox_network.machine_obstacle()
    return Need(obstacle.need, obstacle.remedy) if obstacle else None


def of_outage() -> Need | None:
    if sys.platform != "linux":
        return LINUX
    if os.geteuid():
        return ROOT
    if not shutil.which("ip"):
        return Need("iproute2", f"run {sandbox_network.install_command(['ip'])}")
    if error := network.port_rule_error():
        return Need(f"routing rules, which this machine rejects ({error})", "use a VM, or a container with NET_ADMIN")
    return None


def of_power_cut() -> Need | None:
    if sys.platform != "linux":
        return Need("Linux", "run the playbook in a Linux VM")
    obstacle = power_loss.machine_obstacle()
    if obstacle is None:
        return None
    return ROOT if obstacle.lifted_by_sudo else Need(obstacle.need, obstacle.remedy.rstrip("."))


def named(names: Sequence[str]) -> str:
    """Return ``part load`` or ``parts load and outage``."""
    return f"{'parts' if names[1:] else 'part'} {all_of(list(names))}"


def refusal(needs: Mapping[str, Need], remaining: Sequence[str], *, resumes: bool) -> str:
    """Return what the parts in ``needs`` lack, and the command that works."""
    sentences = []
    for need in dict.fromkeys(needs.values()):
        names = [name for name in needs if needs[name] == need]
        sentences.append(f"The {named(names)} {'need' if names[1:] else 'needs'} {need.what}: {need.remedy}.")
    if ROOT in needs.values():  # the build may need root too, so the remaining parts are no sure way out
        sentences += [f"-e part={','.join(remaining)} runs only the remaining parts."] if remaining else []
        return shell.with_command(" ".join([*sentences, "To run as root"]), command_line.with_sudo())
    if not remaining:
        return " ".join(sentences)
    command = command_line.with_settings(part=",".join(remaining), **({"resume": ""} if resumes else {}))
    return shell.with_command(" ".join([*sentences, "To run only the remaining parts"]), command)
