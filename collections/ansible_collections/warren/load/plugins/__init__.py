# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs before any other code of the collection.

Outside Ansible, it redirects imports of moved modules, using the same meta/runtime.yml entries as Ansible's loader.
On a controller under sudo, it keeps root's files out of the caller's folders.
"""

from __future__ import annotations

import functools
import importlib
import importlib.machinery
import os
import sys
import types
from pathlib import Path


class _Redirects:
    """An import finder that redirects former module names. It runs last, so it sees only imports that would fail."""

    @functools.cached_property
    def _targets(self) -> dict[str, dict[str, str]]:
        import yaml

        text = (Path(__file__).parents[1] / "meta/runtime.yml").read_text(encoding="utf-8")
        return yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))["import_redirection"]

    def find_spec(self, name: str, *_context: object) -> importlib.machinery.ModuleSpec | None:
        if not name.startswith(f"{__name__}."):
            return None
        target = self._targets.get(name)
        return importlib.machinery.ModuleSpec(name, self, loader_state=target["redirect"]) if target else None  # type: ignore[arg-type]

    def create_module(self, _spec: importlib.machinery.ModuleSpec) -> None:
        """Return None, so that Python creates a default module, which exec_module() then replaces."""

    def exec_module(self, placeholder: types.ModuleType) -> None:
        sys.modules[placeholder.__name__] = importlib.import_module(placeholder.__spec__.loader_state)  # type: ignore[union-attr]


if isinstance(__loader__, importlib.machinery.SourceFileLoader):  # type: ignore[name-defined]
    sys.meta_path.append(_Redirects())
elif "SUDO_UID" in os.environ and "ansible.cli" in sys.modules:
    # Not an import statement, because modules take this file to their hosts.
    importlib.import_module(f"{__name__}.plugin_utils.results.sudo_traces").prevent()
