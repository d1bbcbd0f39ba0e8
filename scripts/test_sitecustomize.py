"""What is kept must be what Python and Ansible would have made."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path

SOURCE = "import sys\n\n\ndef where():\n    return sys._getframe().f_code.co_filename\n"


def imported(folder: Path, name: str, source: str) -> str:
    """What a fresh Python prints that imports ``part`` from a zip file and asks it where it is."""
    archive = folder / name
    with zipfile.ZipFile(archive, "w") as made:
        made.writestr("part.py", source)
    program = f"import sys; sys.path.insert(0, {str(archive)!r}); import part; print(part.where())"
    environment = os.environ | {"PYTHONPATH": str(folder / "scripts")}
    return subprocess.run(
        [sys.executable, "-c", program], env=environment, check=True, capture_output=True, text=True
    ).stdout.strip()


def test_code_is_compiled_once_for_each_text(tmp_path: Path) -> None:
    """A damaged file is replaced. Code knows the zip file it came from, and another text has code of its own."""
    (tmp_path / "scripts").mkdir()
    shutil.copy(Path(__file__).with_name("sitecustomize.py"), tmp_path / "scripts")
    assert imported(tmp_path, "first.zip", SOURCE) == str(tmp_path / "first.zip/part.py")
    (kept,) = (tmp_path / ".cache/compiled").iterdir()
    compiled = kept.read_bytes()
    kept.write_bytes(compiled[: len(compiled) // 2])
    assert imported(tmp_path, "second.zip", SOURCE) == str(tmp_path / "second.zip/part.py")
    assert kept.stat().st_size > len(compiled) // 2
    kept_at = kept.stat().st_mtime_ns
    assert imported(tmp_path, "third.zip", SOURCE) == str(tmp_path / "third.zip/part.py")
    assert kept.stat().st_mtime_ns == kept_at
    assert imported(tmp_path, "third.zip", SOURCE.replace("co_filename", "co_name")) == "where"


PLAY = r"""
- hosts: localhost
  tasks:
    - warren.load.containers: {no_such_option: 1}
      ignore_errors: true
    - ansible.builtin.debug:
        msg: "RESULT {{ item }}"
      loop:
        - "{{ 1 + 1 }}"
        - "{{ 1 + 1.0 }}"
        - "{{ lookup('template', 'same.j2') }}"
        - "{{ lookup('template', 'same.j2', variable_start_string='[[', variable_end_string=']]') }}"
        - >-
          {{ '\t' | length }}[[ 7 ]]
      when: [1 < 2, "'\\t' | length == 1"]
    - ansible.builtin.fail:
      when: 1 > 2
"""


def test_ansible_packs_and_evaluates_the_same(tmp_path: Path) -> None:
    """Without this file, with an empty cache, and with a full one. One text is a template in three syntaxes."""
    (tmp_path / "scripts").mkdir()
    shutil.copy(Path(__file__).with_name("sitecustomize.py"), tmp_path / "scripts")
    (tmp_path / "play.yml").write_text(PLAY)
    (tmp_path / "same.j2").write_text(r"{{ '\t' | length }}[[ 7 ]]")

    def played(path: str) -> tuple[list[str], list[str]]:
        said = subprocess.check_output(
            [sys.executable, "-m", "ansible", "playbook", "-vvvvv", "-i,", str(tmp_path / "play.yml")],
            cwd=Path(__file__).parents[1],
            env=os.environ | {"PYTHONPATH": path, "ANSIBLE_CALLBACKS_ENABLED": "default"},
            stdin=subprocess.DEVNULL,
            stderr=subprocess.STDOUT,
            text=True,
        )
        return re.findall(r"Including module_utils file (\S+)", said), re.findall(r"RESULT .*", said)

    files, results = played("")
    assert (len(files) > 50, len(set(results))) == (True, 5)
    for _cache in ("empty", "full"):
        assert played(str(tmp_path / "scripts")) == (files, results)
    kinds = {file.name.partition("-")[0] for file in (tmp_path / ".cache/compiled").iterdir()}
    assert kinds == {"code", "imports", "template"}
