"""Spares Ansible work that it repeats in every play, for tests: put this folder on PYTHONPATH.

Ansible compiles the same modules, plugins and templates in every process, and parses every module for its imports.
This file keeps these results in .cache/compiled, by a hash of their input. A module on a local connection inherits
PYTHONPATH, so its Python loads this file too. The molecule scenarios and the benchmarks run Ansible without it.
"""

from __future__ import annotations

import _imp
import atexit
import gc
import marshal
import os
import sys
import zipimport
from importlib.machinery import ModuleSpec, PathFinder

TYPE_CHECKING = False  # importing typing would slow every start
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

ROOT = os.path.dirname(os.path.dirname(os.path.realpath(__file__)))
FOLDER = os.path.join(ROOT, ".cache", "compiled")
FILTERS = "collections/ansible_collections/*/*/plugins/filter/*.py"  # a compiled template knows how to call them
NEW_OBJECTS = 200_000  # between two garbage collections; in a fork, each copies the pages that it visits


def kept(kind: str, source: bytes, make: Callable[[], Any]) -> Any:
    """The result of ``make``, which runs at most once for each kind, source and Python version."""
    digest = _imp.source_hash(sys.hexversion, source).hex()
    file = os.path.join(FOLDER, f"{kind}-{digest}-{len(source)}-{sys.flags.optimize}")
    try:
        with open(file, "rb") as old:
            return marshal.loads(old.read())
    except (OSError, EOFError, ValueError, TypeError):
        pass
    result = make()
    try:
        os.makedirs(FOLDER, mode=0o700, exist_ok=True)
        with open(f"{file}.{os.urandom(8).hex()}", "wb") as new:
            marshal.dump(result, new)
        os.replace(new.name, file)  # another process sees all of it or nothing
    except OSError:
        pass  # another user's module may not write here
    return result


def kept_code(filename: str, source: bytes | str, **_options: object) -> Any:
    """The compiled code of a Python file."""
    text = source.encode() if isinstance(source, str) else source
    code = kept("code", text, lambda: compile(source, filename, "exec", dont_inherit=True))
    _imp._fix_co_filename(code, filename)  # type: ignore[attr-defined]
    return code


def keep_zipped_code(module: Any) -> None:
    """Python keeps no compiled code of zip files, and loads each file twice: first only for its name."""
    load = module._get_module_code
    loaded: dict[tuple[object, str], object] = {}

    def load_once(importer: object, name: str) -> object:
        return loaded.pop((importer, name), None) or loaded.setdefault((importer, name), load(importer, name))

    module._compile_source, module._get_module_code = kept_code, load_once


def keep_plugins(module: Any) -> None:
    """Ansible's loader keeps no compiled code of collections."""
    module.compile = kept_code


def keep_imports(module: Any) -> None:
    """To pack a module, Ansible parses a hundred files. Their import statements are enough."""
    import ast

    parse, version = module._compile_module_ast, b"%f" % os.path.getmtime(__file__)

    def imports(tree: ast.Module) -> str:
        found = [node for node in ast.walk(tree) if isinstance(node, ast.Import | ast.ImportFrom)]
        # Ansible treats a nested import as optional.
        return "\n".join(("" if node in tree.body else "if 1: ") + ast.unparse(node) for node in found)

    def parse_imports(name: str, source: bytes | str) -> object:
        if isinstance(source, str) or b"METADATA" in source or b"EmbedManager" in source:  # Ansible reads these too
            return parse(name, source)
        return ast.parse(kept("imports", version + source, lambda: imports(parse(name, source))))

    module._compile_module_ast = parse_imports


def keep_templates(module: Any) -> None:
    """Ansible compiles a template each time that it evaluates it."""
    import glob

    compile_template = module.AnsibleEnvironment.compile
    filters = sorted(glob.glob(os.path.join(glob.escape(ROOT), FILTERS)))
    versions = [os.path.getmtime(file) for file in (__file__, module.__file__, module.jinja2.__file__, *filters)]
    options = sorted(module._TEMPLATE_OVERRIDE_FIELD_NAMES)

    def compile_once(environment: Any, *arguments: object) -> object:
        context = module._TemplateCompileContext.current(optional=True)
        syntax = [context and context.escape_backslashes, *(getattr(environment, name) for name in options)]
        key = repr((versions, syntax, module._TemplateConfig.allow_embedded_templates, arguments))
        return kept("template", key.encode(), lambda: compile_template(environment, *arguments))

    module.AnsibleEnvironment.compile = compile_once


PATCHES = {
    "ansible.utils.collection_loader._collection_finder": keep_plugins,
    "ansible.executor.module_common": keep_imports,
    "ansible._internal._templating._jinja_bits": keep_templates,
}


class Patcher:
    """An import hook that patches a module of Ansible once it is loaded."""

    def find_spec(self, name: str, path: Any, target: object = None) -> ModuleSpec | None:
        if name == "ansible":
            gc.set_threshold(NEW_OBJECTS)
            atexit.register(gc.freeze)  # the process ends: nothing needs collecting
        spec = PathFinder.find_spec(name, path) if name in PATCHES else None
        if spec and spec.loader:
            load = spec.loader.exec_module

            def load_and_patch(module: Any) -> None:
                load(module)
                PATCHES[name](module)

            spec.loader.exec_module = load_and_patch  # type: ignore[method-assign]
        return spec


keep_zipped_code(zipimport)
sys.meta_path.insert(0, Patcher())
