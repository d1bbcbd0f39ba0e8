# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say what may keep a client from the managers. A module cannot: it knows neither the hosts nor their firewalls."""

from __future__ import annotations

import typing as t

from ....module_utils.node.symptoms import NETWORK_ERROR
from ...ansible_glue import connections
from ..run import Run
from ..state import Result
from ..task_variables import Variables
from . import firewalls

if t.TYPE_CHECKING:
    from ansible.plugins.action import ActionBase

_CLIENT_FLAGS = {"--manager", "--leader"}  # of a node that calls a manager


def explained(action: ActionBase, task_vars: dict[str, t.Any], result: Result) -> Result:
    """Return a module's result. If the module, or the node that it started, reached no manager, add the causes."""
    is_node = _CLIENT_FLAGS.intersection(action._task.args.get("argv") or ())
    is_cut_off = is_node and any(map(NETWORK_ERROR.search, result.get("log_tail", [])[-1:]))
    if not (result.get("failed") and (is_cut_off or "_unreached_managers" in result)):
        return result
    run = Run(Variables(task_vars, action._templar, action._loader))
    if is_cut_off:
        return result | {"msg": f"{result['msg']} {_causes(run, is_controller=False)}"}
    if not {row["api_address"] for row in run.settings["managers"]}.issuperset(result["_unreached_managers"]):
        return result  # a user's own task, for another cluster
    causes = _causes(run, is_controller=action._connection.transport == connections.LOCAL)
    message = f"{result['_symptom']['text']}. {causes} diagnose.yml shows whether the manager runs, and where."
    return result | {"msg": message, "_causes": causes}


def _causes(run: Run, *, is_controller: bool) -> str:
    settings, hostvars = run.settings, run.variables.raw("hostvars")
    managers = settings["manager_hosts"]
    if is_controller and managers and all(connections.of(hostvars[name]).shares_kernel for name in managers):
        return "A firewall or a VPN on this machine may be in the way."
    causes = "a firewall on the manager's host or on the way; a VPN"
    if is_controller:
        causes += "; no route from this machine, in which case list a nearer host in the group generators"
    if admissions := firewalls.admissions(run):
        return (
            f"{admissions[0]} Give any other client, such as one behind NAT or a proxy, in warren_load_access_from. "
            f"Other possible causes: {causes}."
        )
    return f"Possible causes: {causes}."
