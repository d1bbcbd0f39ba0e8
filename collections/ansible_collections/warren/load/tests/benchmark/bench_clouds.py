# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How many EC2 requests it takes to create, list and remove 100 hosts. moto answers for AWS, on loopback.

AWS throttles requests, so their number decides how long the playbooks take there.
"""

from __future__ import annotations

import contextlib
import io
import sys
import tempfile
from pathlib import Path

from ansible_collections.warren.load.tests.benchmark.goals import holds
from ansible_collections.warren.load.tests.support.aws_api import aws
from ansible_collections.warren.load.tests.support.clouds import Cloud, aws_environment, moto

HOSTS = 100
LIMITS = {"hosts-up": 720, "hosts-list": 6, "hosts-down": 142}


def main() -> int:
    held = []
    with tempfile.TemporaryDirectory() as made, moto(Path(made)) as backend, aws(backend) as (address, account):
        account.vcpus = 2 * HOSTS
        cloud = Cloud(Path(made), "aws", aws_environment(address))
        for playbook, limit in LIMITS.items():
            account.requests.clear()
            account.throttled.clear()
            with contextlib.redirect_stdout(io.StringIO()):
                ran = cloud.play(playbook, confirm="yes", managers=1, workers=HOSTS - 2, generators=1)
            if ran.returncode:
                sys.exit(f"{playbook} ended with {ran.returncode}:\n{ran.output[-3000:]}")
            if playbook == "hosts-list" and f"{HOSTS} hosts (" not in ran.output:
                sys.exit(f"hosts-list does not list {HOSTS} hosts:\n{ran.output[-3000:]}")
            # How many requests are throttled, and so repeated, depends on the speed of the machine.
            held.append(holds(f"{playbook}: requests", (account.requests - account.throttled).total(), limit))
    return int(not all(held))


if __name__ == "__main__":
    sys.exit(main())
