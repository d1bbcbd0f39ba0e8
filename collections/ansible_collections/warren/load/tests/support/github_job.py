# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the steps of the composite action as GitHub's runner does, with fakes of the two actions that it uses.

https://docs.github.com/en/actions/reference/workflows-and-actions/metadata-syntax
"""

from __future__ import annotations

import dataclasses
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import yaml

from .documented import REPOSITORY

ACTION = ".github/actions/load-test"
TIMEOUT = 1500  # seconds for one step
NOT_IN_ARTIFACTS = re.compile(r'[":<>|*?\r\n]')


@dataclasses.dataclass
class Use:
    """The result of one `uses:` step."""

    success: bool = True
    outputs: dict[str, str] = dataclasses.field(default_factory=dict)
    summary: str = ""
    log: str = ""


class Job:
    """A job with an empty workspace. ``enter`` is a command prefix for every step, e.g. to change the user."""

    def __init__(self, folder: Path, repository: Path = REPOSITORY, enter=(), python=sys.executable):
        self.workspace, self.temp = folder / "work space", folder / "runner temp"
        self.workspace.mkdir(parents=True)
        self.temp.mkdir()
        self.action, self.enter, self.python = repository / ACTION, list(enter), python
        self.environment = dict(os.environ)
        self.artifacts: dict[str, dict[str, bytes]] = {}

    def use(self, inputs: dict[str, str], cancel=None) -> Use:
        """``cancel(log)`` is polled during the load test. If it returns true, that step gets SIGINT."""
        action = yaml.safe_load((self.action / "action.yml").read_text(encoding="utf-8"))
        assert inputs.keys() <= action["inputs"].keys()
        context = {
            f"inputs.{name}": inputs.get(name, spec.get("default", "")) for name, spec in action["inputs"].items()
        }
        use = Use()
        for step in action["runs"]["steps"]:
            condition = step.get("if", "'true'")
            if not ((use.success or condition.startswith("always()")) and _evaluate(condition, context)):
                continue
            if "run" in step:
                outputs = self._shell(step, context, use, cancel if step["id"] == "run" else None)
            elif step["uses"].startswith("actions/setup-python@"):
                outputs = {"python-path": self.python}
            else:
                assert step["uses"].startswith("actions/upload-artifact@")
                self._upload(_expand(step["with"]["name"], context), Path(_expand(step["with"]["path"], context)))
                outputs = {}
            context |= {f"steps.{step['id']}.outputs.{name}": value for name, value in outputs.items()}
        use.outputs = {name: _expand(output["value"], context) for name, output in action["outputs"].items()}
        print(use.log, use.summary, use.outputs, sep="\n")
        return use

    def _shell(self, step, context, use, cancel):
        assert step["shell"] == "bash"
        assert "${{" not in step["run"], "inputs must reach the shell through env"
        folder = Path(tempfile.mkdtemp(dir=self.temp))
        script, output, summary, log = files = [folder / name for name in ("step.sh", "output", "summary", "log")]
        for path in files:
            path.write_text(step["run"] if path == script else "", encoding="utf-8")
        for path in (folder, *files):
            os.chown(path, self.temp.stat().st_uid, -1)
        environment = self.environment | {
            "CI": "true",
            "GITHUB_ACTION_PATH": str(self.action),
            "GITHUB_OUTPUT": str(output),
            "GITHUB_STEP_SUMMARY": str(summary),
            "GITHUB_WORKSPACE": str(self.workspace),
            "RUNNER_TEMP": str(self.temp),
            **{name: _expand(value, context) for name, value in step.get("env", {}).items()},
        }
        command = [*self.enter, "bash", "--noprofile", "--norc", "-e", "-o", "pipefail", str(script)]
        with log.open("wb") as out:
            streams = {"stdin": subprocess.DEVNULL, "stdout": out, "stderr": out}
            with subprocess.Popen(command, cwd=self.workspace, env=environment, **streams) as process:
                try:
                    while cancel and process.poll() is None and not cancel(log.read_text("utf-8", "replace")):
                        time.sleep(0.1)
                    if cancel:
                        process.send_signal(signal.SIGINT)
                    use.success &= process.wait(TIMEOUT) == 0
                finally:
                    process.terminate()
        use.log += log.read_text(encoding="utf-8")
        use.summary += summary.read_text(encoding="utf-8")
        assert summary.stat().st_size <= 1024 * 1024, "GitHub drops a larger summary"
        return dict(line.split("=", 1) for line in output.read_text(encoding="utf-8").splitlines())

    def _upload(self, name, folder):
        """Like upload-artifact, this follows symbolic links, omits hidden files, and refuses a name that is taken."""
        assert name not in self.artifacts
        assert not NOT_IN_ARTIFACTS.search(name)
        assert not re.search(r"[\\/]", name)
        paths = [Path(parent, file) for parent, _dirs, files in os.walk(folder, followlinks=True) for file in files]
        assert {path.stat().st_uid for path in paths} == {self.temp.stat().st_uid}
        files = {str(path.relative_to(folder)): path.read_bytes() for path in paths if not path.name.startswith(".")}
        assert not any(map(NOT_IN_ARTIFACTS.search, files))
        self.artifacts[name] = files


def _expand(text, context):
    return re.sub(r"\$\{\{(.*?)\}\}", lambda found: _evaluate(found[1], context), text)


def _evaluate(expression, context):
    """The part of GitHub's expression syntax that the action uses."""
    expression = expression.strip().removeprefix("always() && ")
    if expression.endswith(" == ''"):
        return "" if _evaluate(expression.removesuffix(" == ''"), context) else "true"
    terms = expression.split(" || ")
    assert all(re.fullmatch(r"(inputs|steps)\.[\w.-]+|'\w+'", term) for term in terms), f"unsupported: {expression}"
    return next(filter(None, (term.strip("'") if term[0] == "'" else context.get(term) for term in terms)), "")
