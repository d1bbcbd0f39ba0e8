# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Arguments of playbooks, with Ansible's own variable manager."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest

from ansible_collections.warren.load.tests.support.worlds import COLLECTION

# In its own process, because Ansible's collection loader cannot be undone.
SCRIPT = """
import sys
from ansible.plugins.loader import init_plugin_loader
init_plugin_loader()
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.playbook.play import Play
from ansible.template import Templar
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

loader, given = DataLoader(), {"base": ["a", "b"]}
template = loader.load_from_file(sys.argv[1], trusted_as_template=True)[-1]["tasks"][1]["warren.load.compare"]["base"]
for hosts in sys.argv[2:]:
    for source in ("nothing", "-e", "play", "set_fact"):
        inventory = InventoryManager(loader, [hosts])
        manager = VariableManager(loader, inventory)
        HostVars(inventory, manager, loader)
        manager._extra_vars = given if source == "-e" else {}
        manager.set_nonpersistent_facts("localhost", dict(given) if source == "set_fact" else {})
        play = Play.load({"hosts": "localhost", "vars": given if source == "play" else {}}, manager, loader)
        print(Templar(loader, manager.get_vars(play, inventory.get_host("localhost"))).template(template))
"""


@pytest.mark.slow
def test_only_the_inventory_cannot_give_an_argument(tmp_path):
    for number, line in enumerate(["", "base=debian", 'base="{{ stage }}-image"']):
        (tmp_path / f"hosts{number}").write_text(f"[all]\nm1\n[all:vars]\n{line}\n")
    done = subprocess.run(
        [sys.executable, "-c", SCRIPT, COLLECTION / "playbooks/compare.yml", *sorted(tmp_path.iterdir())],
        env=os.environ | {"ANSIBLE_COLLECTIONS_PATH": str(COLLECTION.parents[2])},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.stdout.split() == ["previous", "a,b", "a,b", "a,b"] * 3, done.stderr
