# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send Warren, the simulator and the load engine's libraries to a host that lacks them."""

from __future__ import annotations

import base64
import sys
import typing as t
import zlib
from pathlib import Path

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ...module_utils.node.inspection import programs
from ...module_utils.node.state.state_folder import StateFolderError
from ..actions.framing import FramedAction, Result
from ..actions.unreachable_hosts import reaching
from ..ansible_glue import shell
from ..ansible_glue.connections import LOCAL, NETNS
from ..deploy import simulator_archive as simulator
from ..deploy import wheels as wheel_sources
from ..deploy.program_sources import SourceError, find, open_release


def _deliver(action: FramedAction, task_vars: Result, source: str, what: str, arguments: Result) -> Result:
    """Copy ``source`` to the host, and run the module with its path as ``arrived``. ``what`` names it in errors."""
    folder = action._make_tmp_path()
    try:
        upload_path = action._connection._shell.join_path(folder, "arrived")
        action._transfer_file(source, upload_path)
        action._fixup_perms2((folder, upload_path))
        return dict(action._execute_module(module_args={**arguments, "arrived": upload_path}, task_vars=task_vars))
    except AnsibleConnectionFailure:
        raise
    except (AnsibleError, OSError) as error:
        reason = " ".join(str(error).split())
        return {"failed": True, "msg": f"{what} could not be copied to this host: {reason}"}
    finally:
        action._remove_tmp_path(folder)


def program_source(action: FramedAction, task_vars: Result, source: object, dest: str, sha256: object = None) -> Result:
    """Find the binaries on the controller, or download them."""
    try:
        files = find(str(source), sha256, Path(dest).expanduser(), open_release, action._task.check_mode)
    except SourceError as error:
        return {"failed": True, "msg": str(error)}
    except OSError as error:
        file = f"{error.filename}: " if error.filename else ""
        return {"failed": True, "msg": f"warren_load_binary: {file}{error.strerror or error}."}
    return {"changed": False, "files": files}


@reaching
def program(action: FramedAction, task_vars: Result, **arguments: t.Any) -> Result:
    """Upload the Warren binary if the host lacks it, then run the module."""
    try:
        source = None if arguments.get("in_place") else _file_to_upload(action)
    except programs.ProgramError as error:
        return {"failed": True, "msg": str(error)}
    if source is None or action._task.check_mode:
        return action._execute_module(task_vars=task_vars)
    return _deliver(action, task_vars, source, "warren_load_binary", arguments)


def _file_to_upload(action: FramedAction) -> str | None:
    """Return the local path of the binary to upload, or None if there is nothing to upload.

    The host is inspected with a shell command, which is faster than running a module.
    """
    files, shell = action._task.args["files"], action._connection._shell
    names = " ".join(f"warren-{file['sha256'][:12]}" for file in files.values())
    folder = shell.quote(action._remote_expand_user(action._task.args["dest"]))
    command = f"uname -sm; cd {folder} 2>/dev/null && {{ sha256sum {names} || shasum -a 256 {names}; }} 2>/dev/null"
    output_words = str(action._low_level_execute_command(command).get("stdout")).lower().split()
    architecture = next((programs.NAMES[word] for word in output_words if word in programs.NAMES), programs.ANY)
    binary = files.get(architecture) or files.get(programs.ANY)
    # If no binary matches the host's architecture, let the module report the error.
    if binary is None:
        return None
    system = next((word for word in output_words if word in programs.SYSTEMS), programs.ANY)
    programs.check_platform(binary["path"], system, architecture)
    return None if binary["sha256"] in output_words else str(binary["path"])


@reaching
def python_libraries(
    action: FramedAction,
    task_vars: Result,
    requirements: list[str],
    dest: str,
    cache: str,
    wheels: str | None = None,
    python: str = "",
) -> Result:
    """Install the load engine's Python libraries on the host, and return the interpreter that can import them.

    Nothing is uploaded if the host already has the libraries. On the controller, Ansible's own interpreter is used
    if it has them.
    """
    on_controller = getattr(action._connection, "transport", "") in (LOCAL, NETNS)
    uses_own_python = on_controller and not python
    if uses_own_python and wheel_sources.are_installed(requirements):
        return {"changed": False, "python": sys.executable}
    try:
        source = wheel_sources.Source(requirements, Path(cache), Path(wheels).expanduser() if wheels else None)
        arguments = {"dest": dest, "python": python, "asked": source.digest}
        result = action._execute_module(module_args=arguments, task_vars=task_vars)
        target_platform = result.pop("missing", None)
        if target_platform is None or action._task.check_mode:
            return result
        archive, sha256 = source.get_archive(str(target_platform))
    except (wheel_sources.WheelsError, StateFolderError) as error:
        if not (uses_own_python and isinstance(error, wheel_sources.WheelsError)):
            return {"failed": True, "msg": str(error)}
        message = f"{str(error).removesuffix('.')}, or install them for Ansible's Python"
        return {"failed": True, "msg": shell.with_command(message, shell.pip_install(*requirements))}
    return _deliver(action, task_vars, str(archive), "The load engine's libraries", {**arguments, "sha256": sha256})


@reaching
def simulator_archive(action: FramedAction, task_vars: Result, dest: str) -> Result:
    """Build the simulator's archive, and pass it to the module as an argument.

    Copying the archive as a file would be slower, because that starts two more Python processes on the host.
    """
    try:
        content = simulator.build()
    except OSError as error:
        return {
            "failed": True,
            "msg": f"The simulator's sources cannot be read ({error}): install the collection again.",
        }
    arguments = {"dest": dest, "content": base64.b64encode(zlib.compress(content)).decode()}
    return action._execute_module(module_args=arguments, task_vars=task_vars)
