# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import configparser
import errno
import os
from pathlib import Path

import starter
from ansible import constants

from ansible_collections.warren.load.plugins.plugin_utils.calls import init


def contents(folder):
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def test_the_starter_files_are_those_of_the_repository():
    assert contents(init.STARTER) == starter.wanted(), "run make format"


def test_an_empty_folder_gets_every_file_once(tmp_path):
    planned = init.write_project(tmp_path, check=True)
    assert contents(tmp_path) == {}
    first = init.write_project(tmp_path)
    assert set(first["written"]) == set(planned["written"]) == set(contents(tmp_path)) == set(contents(init.STARTER))
    assert (first["changed"], first["kept"]) == (True, [])
    second = init.write_project(tmp_path)
    assert (second["changed"], second["written"], second["kept"]) == (False, [], first["written"])


def test_the_summary_says_where_the_manual_is(tmp_path):
    manual = init.STARTER.with_name("docs")
    assert (manual / "known-defects.md").is_file()
    assert str(manual) in init.write_project(tmp_path)["summary"]


def test_nothing_of_the_users_changes(tmp_path):
    own = ["ansible.cfg", "inventories/lima/lima.yml", "inventories/static/production.yml"]
    for name in own:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text("mine")
    (tmp_path / "load-small.yml").symlink_to("dangling")
    result = init.write_project(tmp_path)
    assert [contents(tmp_path)[name] for name in own] == [b"mine"] * 3
    assert result["kept"] == ["ansible.cfg", "inventories/lima/lima.yml", "inventories/static", "load-small.yml"]
    assert "inventories/lima/group_vars/all.yml" in result["written"]
    assert list(contents(tmp_path / "inventories/static")) == ["production.yml"]
    assert not (tmp_path / "dangling").exists()
    assert "ansible.cfg, load-small.yml" in result["summary"].partition("Kept")[2]


def test_a_file_in_place_of_a_folder_is_refused_before_anything_is_written(tmp_path):
    (tmp_path / "playbooks").write_text("mine")
    assert init.write_project(tmp_path)["msg"].startswith(f"{tmp_path}/playbooks is not a writable folder")
    assert list(contents(tmp_path)) == ["playbooks"]


def test_the_new_configuration_finds_the_collection_under_sudo_too(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", "/home/pat")
    monkeypatch.setattr(init, "COLLECTION", "/home/pat/.ansible/collections/ansible_collections/warren/load")
    init.write_project(tmp_path)
    assert ":/home/pat/.ansible/collections\n" in (tmp_path / "ansible.cfg").read_text()


def test_the_new_configuration_hides_no_collection(tmp_path, monkeypatch):
    monkeypatch.setattr(constants, "COLLECTIONS_PATHS", [str(Path.home() / ".ansible/collections"), "/srv/collections"])
    monkeypatch.setattr(init, "COLLECTION", "/opt/all/ansible_collections/warren/load")
    init.write_project(tmp_path)
    written = configparser.ConfigParser()
    written.read(tmp_path / "ansible.cfg")
    assert written["defaults"]["collections_path"] == "collections:~/.ansible/collections:/srv/collections:/opt/all"


def test_a_partly_written_file_is_removed_so_that_init_can_run_again(tmp_path, monkeypatch):
    real_open = Path.open

    def open_on_full_disk(path, *arguments, **options):
        file = real_open(path, *arguments, **options)
        if path == tmp_path / "load-small.yml":
            file.write = fail_to_write
        return file

    def fail_to_write(_text):
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    with monkeypatch.context() as patch:
        patch.setattr(Path, "open", open_on_full_disk)
        result = init.write_project(tmp_path)
    assert result["failed"]
    assert result["msg"].startswith(f"Cannot write {tmp_path}/load-small.yml (No space left on device): ")
    assert "load-small.yml" in init.write_project(tmp_path)["written"]
    assert set(contents(tmp_path)) == set(contents(init.STARTER))
