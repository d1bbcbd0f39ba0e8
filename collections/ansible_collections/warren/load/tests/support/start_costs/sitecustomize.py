# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Logs the CPU time that goes into module starts, in every Python that has this folder on its PYTHONPATH.

Each line of the file $START_COSTS has a kind, a module and CPU seconds. "pack" is the time in which the controller
builds a module. "start" is all that the module's process uses before its own work begins.
"""

import os
import sys
import time

began = []
module = []


def note(kind, name, seconds):
    with open(os.environ["START_COSTS"], "a", encoding="utf-8") as log:
        log.write(f"{kind} {name.rpartition('.')[2]} {seconds}\n")


def entered(code, _offset):
    name = code.co_qualname
    if name.endswith("._configure_module"):
        began.append(time.process_time())
        return None
    if name == "run_module" and code.co_filename.endswith("_ansiballz/_loader.py"):
        module.append(sys._getframe(1).f_locals["module_fqn"])
    elif module and (name == "AnsibleModule.__init__" or (name == "main" and module[0].endswith(".async_wrapper"))):
        note("start", module.pop(), time.process_time())
    return sys.monitoring.DISABLE


def returned(code, _offset, result):
    if not code.co_qualname.endswith("._configure_module"):
        return sys.monitoring.DISABLE
    seconds = time.process_time() - began.pop()
    if not began:  # an override's time includes that of the method that it extends
        note("pack", result[1].rpartition("/")[2].removesuffix(".py"), seconds)
    return None


tool, events = sys.monitoring.PROFILER_ID, sys.monitoring.events
sys.monitoring.use_tool_id(tool, "start_costs")
sys.monitoring.register_callback(tool, events.PY_START, entered)
sys.monitoring.register_callback(tool, events.PY_RETURN, returned)
sys.monitoring.set_events(tool, events.PY_START | events.PY_RETURN)
