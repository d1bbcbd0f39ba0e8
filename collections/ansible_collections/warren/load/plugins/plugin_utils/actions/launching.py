# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start our modules from a tree of code in the host's state folder, and install that tree if it is missing.

Ansible would send each module with all that it imports, and the host would compile that at every start.
"""

from __future__ import annotations

import hashlib
import os
import typing as t
from pathlib import Path

from ansible.errors import AnsibleError
from ansible.template import Templar

from ...module_utils.node.state import code_tree, launcher
from ..ansible_glue import bytecode, connections
from ..ansible_glue.ansible_compat import LOADER, ScriptedModules, Variables, unless_omitted
from ..deploy import code_trees
from ..settings.cluster import folders
from ..settings.cluster.inventory import Surroundings
from ..settings.evaluation import Values
from ..settings.values import Public

# Like the AnsiballZ wrapper, this imports nothing from the current folder.
HEAD = "import sys; sys.path[:] = filter(None, sys.path)"
SCRIPT = HEAD + "\n{install}\nexec({launcher!a})\nlaunch(*{arguments!a})\n"
INSTALL = """\
import base64, contextlib, tempfile, zlib
with contextlib.suppress(OSError), {opened} as file:
    {written}
    sys.path.insert(0, file.name)
    from {package} import code_tree
    code_tree.install(sys.path.pop(0), {folder!a}, {digest!a})
for name in [name for name in sys.modules if name.startswith("ansible_collections")]:
    del sys.modules[name]
"""


def _installation(kind: code_trees.Kind, folder: str, is_here: bool) -> tuple[str, str]:
    """Return a tree's digest, and the code that installs it. A host on this machine can read the controller's files."""
    if is_here:
        digest, path = code_trees.compiled()
        opened, written = f"open({path!a}, 'rb')", ""
    else:
        digest, content = code_trees.encoded(kind)
        opened = "tempfile.NamedTemporaryFile(buffering=0)"
        written = f"file.write(zlib.decompress(base64.b64decode({content!a})))"
    package = code_tree.__package__
    return digest, INSTALL.format(opened=opened, written=written, package=package, folder=folder, digest=digest)


class LaunchingAction(ScriptedModules):
    """Base class for action plugins that run our modules."""

    _writes_state = False
    """Whether the module writes to the state folder. No other leaves a tree, so that a refusal touches nothing."""
    _installs = False
    _pipelined_as = ""
    _refusal: Path | None = None
    """A file that tells the playbook's later tasks that the host can keep no tree."""

    def _execute_module(self, *args: t.Any, **options: t.Any) -> dict[str, t.Any]:
        self._installs = False
        while (result := super()._execute_module(*args, **options)).get(launcher.NO_TREE) and self._refusal:
            if self._installs:
                self._refusal.touch()
            self._installs = True
        return dict(result)

    def named(self, command: str, stdin: bytes | None) -> str:
        """Return a command so that `ps` shows which module it runs, as it does without pipelining."""
        return command + self._pipelined_as if stdin and HEAD.encode() in stdin[:4096] else command

    def module_script(self, module: str, arguments: dict[str, object], variables: Variables) -> str | None:
        is_here = self._connection.transport in (connections.LOCAL, connections.NETNS)
        may_write = self._writes_state and not variables.get("ansible_check_mode")
        is_node = not is_here and module in code_trees.NODE_MODULES
        kinds: list[code_trees.Kind] = ["whole", "node"] if is_node else ["whole"]
        try:
            folder, install = f"{self._state_dir(variables, is_here)}/{code_tree.FOLDER}", ""
            digests = list(map(code_trees.digest, kinds))
            is_own = is_here and not self._connection.become
            if is_own and not may_write and (self._installs or not any(Path(folder).glob(f"{digests[0]}-*"))):
                folder = f"{bytecode.CACHE}/{code_tree.FOLDER}"  # it goes with the playbook
            elif self._installs and not may_write:
                return None
            place = f"{variables['inventory_hostname']} {bool(self._connection.become)} {folder}"
            self._refusal = Path(bytecode.CACHE, f"{hashlib.sha256(os.fsencode(place)).hexdigest()}.refused")
            if self._refusal.exists():
                return None
            if self._installs:
                digest, install = _installation(kinds[-1], folder, is_here)
                digests = [digest]
        except AnsibleError, OSError:
            return None
        text = Path(launcher.__file__).read_text(encoding="utf-8")
        self._pipelined_as = f" - AnsiballZ_{module}.py"
        return SCRIPT.format(install=install, launcher=text, arguments=(folder, digests, LOADER, arguments))

    def _state_dir(self, variables: Variables, is_here: bool) -> str:
        """Return the host's state folder. Hosts on the controller's machine share its tree."""
        template, name = Templar(self._loader, dict(variables)).template, "warren_load_state_dir"
        public = Public({name: Values.of(variables).get(name, variables, template)} if name in variables else {})
        if is_here:
            return folders.controller_state_dir(public, os.environ)
        host = str(variables["inventory_hostname"])
        names = (*connections.VARIABLES, "cluster_login")
        known = {name: unless_omitted(template, variables[name]) for name in names if name in variables}
        return folders.state_dir(public, Surroundings(host, False, {}, {host: known}, os.environ, ""))
