# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The load engine's libraries are fetched and uploaded only for a host that lacks them."""

from __future__ import annotations

import hashlib
import shutil
import zipfile
from pathlib import Path
from unittest.mock import Mock

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.deploy import wheels

from .conftest import make_call

LINUX, INSTALLED = "3.12 x86_64 glibc 2.36", {"changed": False, "python": "/libraries/python"}


@pytest.fixture
def install(tmp_path, monkeypatch):
    """Runs the action for a host whose module gives ``replies``. Returns the result, and each call's arguments."""

    def fetch(_source, _platform, folder):
        folder.mkdir()
        (folder / "jmespath.py").touch()

    monkeypatch.setattr(wheels.Source, "_fetch", fetch)

    def run(*replies, check=False, transport="ssh"):
        arguments = {"requirements": ["jmespath"], "dest": "/libraries", "cache": str(tmp_path / "cache")}
        action = make_call("_python_libraries", arguments, check=check, transport=transport)
        action._execute_module = module = Mock(side_effect=[dict(reply) for reply in replies])
        action._make_tmp_path, action._transfer_file = lambda: str(tmp_path), shutil.copy
        action._fixup_perms2 = action._remove_tmp_path = Mock()
        return action.run(task_vars={}), [call.kwargs["module_args"] for call in module.call_args_list]

    return run


def test_a_host_that_lacks_the_libraries_gets_an_archive_with_its_checksum(install):
    result, (query, delivery) = install({"missing": LINUX}, INSTALLED)
    assert (result, delivery["asked"]) == (INSTALLED, query["asked"])
    assert delivery["sha256"] == hashlib.sha256(Path(delivery["arrived"]).read_bytes()).hexdigest()
    with zipfile.ZipFile(delivery["arrived"]) as archive:
        assert archive.namelist() == ["jmespath.py"]


def test_nothing_is_fetched_for_a_host_that_has_them(install, tmp_path):
    assert install(INSTALLED)[0] == INSTALLED
    assert list(tmp_path.iterdir()) == []


def test_nothing_is_fetched_in_check_mode(install, tmp_path):
    assert install({"changed": True, "missing": LINUX}, check=True)[0] == {"changed": True}
    assert list(tmp_path.iterdir()) == []


def test_a_controller_that_cannot_fetch_them_gets_the_pip_command(install, monkeypatch):
    monkeypatch.setattr(wheels, "_installed_version", lambda _name: "")
    monkeypatch.setattr(wheels.Source, "_fetch", Mock(side_effect=wheels.WheelsError("No index: name one.")))
    sentence, command = install({"missing": LINUX}, transport="local")[0]["msg"].splitlines()
    assert sentence == "No index: name one, or install them for Ansible's Python:"
    assert command.endswith(" -m pip install jmespath")


def test_a_platform_without_wheels_is_one_sentence(install):
    assert install({"missing": "3.12 sparc solaris"})[0] == {
        "failed": True,
        "msg": "There are no wheels for a host whose platform is '3.12 sparc solaris'.",
    }
