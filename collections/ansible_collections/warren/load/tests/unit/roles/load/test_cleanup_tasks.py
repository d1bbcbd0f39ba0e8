# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tasks that remove orphaned containers, with a stub in place of module `containers`."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.support.worlds import COLLECTION

STUB = f"""#!{sys.executable}
# WANT_JSON
import shutil, sys
shutil.copy(sys.argv[1], "arguments.json")
print('{{"left": 0}}')
"""
LOOKUP = """from ansible.plugins.lookup import LookupBase
class LookupModule(LookupBase):
    def run(self, terms, variables=None):
        return [{"worker": {"sockets": {"worker": "/its.sock"}, "exclusive": True}}]
"""
VARIABLES = {
    "ansible_connection": "local",
    "ansible_python_interpreter": sys.executable,
    "load_cluster": {"remove_orphans": True, "generator": "worker"},
    "load_swept": {"orphans": {"new": "running", "nobodys": "running"}, "silent": "", "left": 0},
}
OWNERS = {"load_owners": {"leader": "manager-1", "container_ids": {"": ["new"]}}}


@pytest.mark.slow
def test_a_container_that_came_during_the_cleanup_is_no_orphan(tmp_path):
    collection = tmp_path / "collections/ansible_collections/warren/load"
    (collection / "plugins/modules").mkdir(parents=True)
    (collection / "plugins/modules/_call.py").write_text(STUB)
    (collection / "plugins/lookup").mkdir()
    (collection / "plugins/lookup/_run.py").write_text(LOOKUP)
    (collection / "roles").symlink_to(COLLECTION / "roles")
    role = {"name": "warren.load.load", "tasks_from": "cleanup/remove_orphans"}
    tasks = [{"set_fact": OWNERS}, {"include_role": role}]
    play = {"hosts": "worker", "gather_facts": False, "vars": VARIABLES, "tasks": tasks}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {
        "ANSIBLE_COLLECTIONS_PATH": str(tmp_path / "collections"),
        "ANSIBLE_HOME": str(tmp_path / "ansible"),
    }
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "worker,", "play.yml"]
    subprocess.run(command, env=environment, cwd=tmp_path, stdin=subprocess.DEVNULL, check=True)
    arguments = json.loads((tmp_path / "arguments.json").read_text())
    assert (arguments["ids"], arguments["_sockets"]) == (["nobodys"], ["/its.sock"])
