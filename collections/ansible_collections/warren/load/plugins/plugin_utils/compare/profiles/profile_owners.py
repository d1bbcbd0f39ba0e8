# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Attribute a profile's stacks to Warren functions, consistently across two builds."""

from __future__ import annotations

import functools
import posixpath
import re
import typing as t
from collections.abc import Collection, Iterable

from ...profiles.analysis import MODULE, WARREN
from ...profiles.pprof import views
from .profile_usage import ProfileUsage, Stack

_WARREN_LOGIC = re.compile(WARREN)
_HANDLER = re.compile(r"/api/proto\._[A-Za-z0-9]+_(\w+)_Handler$|/pkg/api\.\(\*Server\)\.([A-Z]\w*)$")
_WRAPPER = re.compile(r"Interceptor|/api/proto\.")
# Matches the suffixes that the Go compiler adds to function names, such as type arguments and closure numbers.
_GENERATED = re.compile(r"\[.*\]|(?<=\w)(\.(func|gowrap|deferwrap)\d+|-range\d+|-fm$).*")
_INLINED_CLOSURE = re.compile(r"^(.*/[^./]+\.(?:\(\*\w+\)\.)?\w+)\.\(\*.*")


class StackOwner(t.NamedTuple):
    """The Warren function and API method that a stack is attributed to. Both are empty for a stack outside Warren."""

    function: str
    method: str
    caller: str = ""
    callee: str = ""
    location: str = ""


@functools.lru_cache(maxsize=1 << 15)
def stable_name(function: str) -> str:
    """Return a name that is stable across builds. Closures and generic instances get their defining function's name."""
    return _INLINED_CLOSURE.sub(r"\1", _GENERATED.sub("", function))


def function_names(usages: Iterable[ProfileUsage]) -> set[str]:
    """Return the stable names of all functions in the profiles."""
    return set(map(stable_name, {frame.function for usage in usages for stack in usage.stacks for frame in stack}))


def warren_frames(stack: Stack) -> Stack:
    return tuple(frame for frame in stack if _is_ours(stable_name(frame.function)))


def owner(stack: Stack, common_functions: Collection[str]) -> StackOwner:
    """Return the Warren function that a stack's usage is attributed to.

    This is the innermost Warren function that is not a simple storage accessor, as in the report of a single run.
    ``common_functions`` lists the functions that exist in both builds. Any other function's usage is attributed to its
    caller, so that renaming or extracting a function does not appear as a change.
    """
    names = [stable_name(frame.function) for frame in stack]
    warren_indexes = [index for index, name in enumerate(names) if _is_ours(name)]
    method = next(filter(None, (_method(name) for name in names)), "")
    # Only usage outside the handler is attributed to an interceptor.
    if not warren_indexes:
        interceptors = [index for index, name in enumerate(names) if name.startswith(MODULE) and "Interceptor" in name]
        warren_indexes = interceptors[-1:]
    if not warren_indexes:
        return StackOwner("", "")
    logic_indexes = [index for index in warren_indexes if _WARREN_LOGIC.search(names[index])] or warren_indexes[:1]
    owner_index = max((index for index in logic_indexes if names[index] in common_functions), default=logic_indexes[0])
    name = names[owner_index]
    callers = [names[index] for index in warren_indexes if index < owner_index and names[index] != name]
    callees = [names[index] for index in warren_indexes if index > owner_index and names[index] != name]
    # The library function that Warren calls directly, such as json.Unmarshal, is more informative than its callees.
    library = [callee for callee in names[owner_index + 1 : owner_index + 2] if views.origin(callee) != "runtime"]
    folder = views.package(name).removeprefix(MODULE) if name.startswith(MODULE) else ""
    file = posixpath.join(folder, posixpath.basename(stack[owner_index].file))
    location = f"{file}:{stack[owner_index].line}" if stack[owner_index].file and stack[owner_index].line else ""
    return StackOwner(name, method, "".join(callers[-1:]), "".join(callees[-1:] or library), location)


@functools.lru_cache(maxsize=1 << 15)
def _is_ours(name: str) -> bool:
    return name.startswith((MODULE, "main.")) and not _WRAPPER.search(name)


@functools.lru_cache(maxsize=1 << 15)
def _method(name: str) -> str:
    match = _HANDLER.search(name)
    return match[1] or match[2] if match else ""
