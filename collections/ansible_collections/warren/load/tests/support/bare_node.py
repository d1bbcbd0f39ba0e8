# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Does a node's work in the folder given, with only the standard library. Run it with the Python to test."""

import importlib
import json
import os
import sys
from pathlib import Path

COLLECTION = Path(__file__).resolve().parents[2]
PACKAGE = "ansible_collections.warren.load.plugins.module_utils"


def module(name):
    return importlib.import_module(f"{PACKAGE}.{name}")


def evaluate_fields(kind):
    module("records.shapes").fields_of(kind)
    for child in kind.__subclasses__():
        evaluate_fields(child)


def load_records():
    root = COLLECTION / "plugins/module_utils"
    for folder in ("node", "records"):
        for path in (root / folder).rglob("[a-z]*.py"):
            module(".".join(path.relative_to(root).with_suffix("").parts))
    for kind in module("records.record").Record.__subclasses__():
        evaluate_fields(kind)


def sample_this_process(folder):
    sampler = module("node.sampler.sampler")
    log = folder / "own.log"
    log.touch()
    target = module("node.processes.targets").Target(name="own", kind="other", pid=os.getpid(), log_file=str(log))
    sampler.start(str(folder / "sampler"), "run", [target], interval=0.1, scrape=60, seconds=60)
    log.write_text("Failed to work\n")
    stored = json.dumps(sampler.collect(str(folder / "sampler"), "run", (None, None)))
    (row,) = module("records.shapes").load(module("records.sampling").SamplerResult, json.loads(stored)).rows
    assert row.rss_peak.value > 1
    assert row.log.first_error == "Failed to work"


if __name__ == "__main__":
    sys.path.insert(0, str(COLLECTION.parents[2]))
    load_records()
    sample_this_process(Path(sys.argv[1]))
