# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files that are read and masked in blocks."""

from __future__ import annotations

import gzip
import json
import os
import random

import pytest

from ansible_collections.warren.load.plugins.module_utils.text.csv_cells import format_cell
from ansible_collections.warren.load.plugins.module_utils.text.masking import Secrets
from ansible_collections.warren.load.plugins.plugin_utils.results import stored_files
from ansible_collections.warren.load.plugins.plugin_utils.results.file_masking import mask_file, mask_file_content

SECRETS = Secrets(["correct horse 9"])
TEXTS = ("", "fine", "1.5", "é", 'a "b", c', "token:\n  abc123", "said correct horse 9", "x\ny\n", "password=hunter2")


@pytest.mark.parametrize("seed", range(20))
@pytest.mark.parametrize("name", ["a-samples.csv", "a-samples.csv.gz", "journal.jsonl"])
def test_blocks_are_masked_like_the_whole_file(tmp_path, monkeypatch, name, seed):
    rng = random.Random(seed)
    monkeypatch.setattr(stored_files, "BLOCK_BYTES", rng.randint(1, 60))
    rows = [["a", "b"], ["fine", ""], *(rng.choices(TEXTS, k=2) for _row in range(20))]
    lines = [json.dumps({"error": row}) if "journal" in name else ",".join(map(format_cell, row)) for row in rows]
    lines.insert(rng.randint(2, 22), rng.choice(['"stray', 'st"ray', "correct_horse,token"]))
    content = "\n".join([*lines, "cut off token=abc"]).encode()
    pack, unpack = (gzip.compress, gzip.decompress) if name.endswith(".gz") else (bytes, bytes)
    path = tmp_path / name
    path.write_bytes(pack(content))
    assert mask_file(path, SECRETS) == []
    assert unpack(path.read_bytes()) == mask_file_content(name.removesuffix(".gz"), content, SECRETS) != content
    assert os.listdir(tmp_path) == [name]


def test_a_cell_may_span_blocks(tmp_path, monkeypatch):
    monkeypatch.setattr(stored_files, "BLOCK_BYTES", 3)
    path = tmp_path / "a.csv"
    path.write_text("a,b\n" + "".join(f"{format_cell(text)},{format_cell(text)}\n" for text in TEXTS))
    assert list(stored_files.Table(path).rows("b", "c")) == [(text, "") for text in TEXTS]


@pytest.mark.parametrize("position", [0, 1, 2])
@pytest.mark.parametrize(
    ("line", "limit"),
    [(json.dumps({"a": "x" * 2**21}), "has more than 1 MB"), ("[" * 61 + "]" * 61, "is nested deeper than 60 levels")],
    ids=["long", "deep"],
)
def test_a_journal_loses_only_the_line_that_is_past_a_limit(tmp_path, monkeypatch, line, limit, position):
    monkeypatch.setattr(stored_files, "MAX_EVENT_BYTES", 2**20)
    path, others = tmp_path / "journal.jsonl", ['{"t": 1}', '{"t": 2}']
    path.write_text("\n".join([*others[:position], line, *others[position:]]))
    assert mask_file(path, SECRETS) == [f"A line of {path} was left out, because it {limit}: check where it came from."]
    assert path.read_text().splitlines() == others


@pytest.mark.parametrize("text", ["", "]", "[[", '"]', "\\", "}\n"])
def test_only_brackets_outside_strings_are_nesting(text):
    document = []
    for _level in range(59):
        document = [text, document]
    assert stored_files.parse_json(json.dumps(document).encode(), "it") == document
    with pytest.raises(stored_files.PastLimitError, match="it is nested deeper than 60 levels"):
        stored_files.parse_json(json.dumps({text: document}).encode(), "it")


def test_a_named_pipe_is_not_opened(tmp_path):
    os.mkfifo(tmp_path / "pipe")
    assert stored_files.Table(tmp_path / "pipe").is_damaged
    with pytest.raises(OSError, match="Not a file"):
        stored_files.read_json(tmp_path / "pipe")
