# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The Linux example workflows under act, with the real action and stand-ins for GitHub's own.

Only the step "Your build" is replaced. It copies WARREN_BINARY, and records the commit that it would have built.
"""

import json
import os
import re
import shutil
import subprocess

import pytest
import yaml

from ansible_collections.warren.load.tests.support import netns
from ansible_collections.warren.load.tests.support.documented import REPOSITORY
from ansible_collections.warren.load.tests.support.worlds import COLLECTION

ACT = os.environ.get("ACT") or shutil.which("act")
pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not ACT, reason="act is not on PATH, and ACT is not set"),
    pytest.mark.skipif(not os.environ.get("WARREN_BINARY"), reason="WARREN_BINARY does not name a real Warren"),
    pytest.mark.skipif(not netns.usable(), reason="needs root on Linux, and network namespaces"),
]

BUILD = 'mkdir bin && cp "$WARREN_BINARY" bin/warren && git log -1 --format=%s >"$STORE/built-${{ matrix.side }}"'
# Each stand-in has its inputs, its outputs and a script. As on GitHub, an artifact loses its permissions.
STAND_INS = {
    "checkout": (
        "ref fetch-depth repository path persist-credentials",
        "",
        """if [ -n "$repository" ]; then ln -s "$PRODUCT" "$path"; exit; fi
        git init -q . && git fetch -q --depth "${fetch_depth:-1}" "file://$ORIGIN" "${ref:-$GITHUB_SHA}"
        git checkout -q FETCH_HEAD""",
    ),
    "upload-artifact": (
        "name path if-no-files-found",
        "",
        """mkdir "$STORE/$name"; [ -d "$path" ] && path=$path/.; cp -rL --no-preserve=mode "$path" "$STORE/$name" """,
    ),
    "download-artifact": ("name path", "", 'cp -r "$STORE/$name" "$path"'),
    "setup-python": (
        "python-version python-version-file update-environment",
        "python-path",
        '[ -f "$python_version_file" ]',
    ),
    "cache/restore": (
        "path key restore-keys",
        "cache-primary-key cache-matched-key",
        """echo "cache-primary-key=$key" >>"$GITHUB_OUTPUT"
        for cache in "$STORE/$restore_keys"*; do [ -d "$cache" ] || exit 0; done
        cp -r "$cache" "$path"; echo "cache-matched-key=${cache##*/}" >>"$GITHUB_OUTPUT" """,
    ),
    "cache/save": ("path key", "", 'cp -r "$path" "$STORE/$key"'),
}


def write_stand_in(folder, inputs, outputs, script):
    step = {"id": "only", "shell": "bash", "run": script}
    step["env"] = {name.replace("-", "_"): f"${{{{ inputs.{name} }}}}" for name in inputs.split()}
    action = {
        "name": folder.name,
        "inputs": {name: {"description": name} for name in inputs.split()},
        "outputs": {name: {"value": f"${{{{ steps.only.outputs.{name} }}}}"} for name in outputs.split()},
        "runs": {"using": "composite", "steps": [step]},
    }
    folder.mkdir(parents=True)
    (folder / "action.yml").write_text(yaml.safe_dump(action))


@pytest.fixture
def origin(tmp_path):
    """A repository whose head merges a pull request into a main that has moved on since the tag `accepted`."""
    folder = tmp_path / "origin"
    script = """
        git init -q -b main . && git config user.name test && git config user.email test@example.invalid
        git commit -q --allow-empty -m old && git tag accepted
        git checkout -q -b change && git commit -q --allow-empty -m change
        git checkout -q main && git commit -q --allow-empty -m parent && git merge -q -m merge change
    """
    folder.mkdir()
    subprocess.run(["sh", "-ec", script], cwd=folder, check=True)
    return folder


@pytest.fixture
def act(tmp_path, origin):
    """Run an example, and return its output. The folder ``store`` has its artifacts and caches."""
    (store := tmp_path / "store").mkdir()
    for name, stand_in in STAND_INS.items():
        write_stand_in(tmp_path / "actions" / name, *stand_in)
    product = tmp_path / "product"
    files = subprocess.check_output(["git", "ls-files", "-z", "-co", "--exclude-standard"], cwd=REPOSITORY, text=True)
    for name in (
        file for file in files.split("\0") if os.path.lexists(REPOSITORY / file) and file and "/tests/" not in file
    ):
        (product / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(REPOSITORY / name, product / name, follow_symlinks=False)

    def run(example, event, payload):
        text = (COLLECTION / "docs/workflows" / example).read_text(encoding="utf-8")
        text = re.sub(r'run: echo "Replace this step.*', lambda _found: f"run: {BUILD}", text)
        # A short comparison, which cannot fail by chance.
        (tmp_path / example).write_text(text.replace("threshold=5", "threshold=500\n            runs=3"))
        (tmp_path / "event.json").write_text(json.dumps(payload))
        pinned = text + (product / ".github/actions/load-test/action.yml").read_text(encoding="utf-8")
        local = {
            f"{name}@{ref}={tmp_path / name}" for name, ref in re.findall(r"(actions/[\w-]+)[\w/]*@(\w{40})", pinned)
        }
        command = [ACT, event, "--workflows", tmp_path / example, "--eventpath", tmp_path / "event.json"]
        command += ["-P", "ubuntu-26.04=-self-hosted", "--action-offline-mode", "--no-skip-checkout"]
        command += ["--no-cache-server", "--artifact-server-addr", "127.0.0.1", "--cache-server-addr", "127.0.0.1"]
        command += ["--action-cache-path", tmp_path / "act", "--concurrent-jobs", "1"]
        command += [f"--local-repository={mapping}" for mapping in (*local, f"OWNER/REPOSITORY@COMMIT={product}")]
        own = {"STORE": store, "ORIGIN": origin, "PRODUCT": product, "XDG_CONFIG_HOME": tmp_path / "config"}
        environment = (
            os.environ | {name: str(value) for name, value in own.items()} | {"ACT_DISABLE_VERSION_CHECK": "1"}
        )
        done = subprocess.run(command, cwd=origin, env=environment, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout + done.stderr

    run.store = store
    return run


def built(act):
    return [(act.store / f"built-{side}").read_text().strip() for side in ("base", "new")]


def comparison(act):
    (path,) = act.store.glob("warren-ab-*/summary.json")
    summary = json.loads(path.read_bytes())
    return summary["green"], [len(runs) for runs in summary["runs"].values()]


@pytest.mark.usefixtures("roots_sandbox")
def test_a_pull_request_is_compared_with_the_first_parent_of_its_merge(act):
    act("pull-request.yml", "pull_request", {"pull_request": {"number": 1, "base": {"sha": "accepted"}}})
    assert built(act) == ["parent", "merge"]
    assert comparison(act) == (True, [3, 3])


def test_the_nightly_job_decides_without_earlier_results(act):
    output = act("linux-netns.yml", "schedule", {})
    assert built(act) == ["old", "merge"]
    assert comparison(act) == (True, [3, 3])
    (results,) = act.store.glob("history/*/results.json")
    assert json.loads(results.read_bytes())["judgement"]["verdict"] == "pass"
    assert (act.store / "history/history/history.html").is_file()
    assert "No earlier nights were restored" in output
    assert list(act.store.glob("nights-*")) == []
