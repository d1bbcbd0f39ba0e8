# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands of the README and of docs/guide-ci.md, typed by an ordinary user with sudo, with the real Warren.

The inventory makes the loads small, and switches off the objectives that depend on the machine's speed.
"""

import os
import re
import shlex
import shutil
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
import yaml

from ansible_collections.warren.load.tests.support.account import ordinary_account
from ansible_collections.warren.load.tests.support.documented import COLLECTION, DOCS, README, block, line
from ansible_collections.warren.load.tests.support.github_job import Job

GUIDE = DOCS / "guide-ci.md"
WARREN = os.environ.get("WARREN_BINARY", "")
PASSED = "warren.load verdict: pass"
# A command has a line of its own, ends a line after a colon, or stands in backticks.
OFFERED = re.compile(r"(?:^ *|: +|`)((?:sudo (?:-\S+ )*)?(?:\w+=\S+ )*\S*ansible-playbook [^`\n]+)", re.MULTILINE)
pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not WARREN, reason="WARREN_BINARY does not name a real Warren"),
    pytest.mark.skipif(os.geteuid() != 0 or not shutil.which("sudo"), reason="needs root and sudo"),
]


@pytest.fixture
def user():
    with ordinary_account(WARREN) as account:
        account.give(shutil.copy(Path(__file__).with_name("counts.yml"), account.home))
        account.check_out()
        shrink_loads(account)
        yield account


def shrink_loads(user):
    settings = {"services": 3, "replicas": 1, "latency_calls": 100, "latency_seconds": 2, "probe_services": 0}
    settings["objectives_file"] = str(user.home / "counts.yml")
    with (user.folder / "inventories/sandbox/group_vars/all.yml").open("a", encoding="utf-8") as file:
        yaml.safe_dump({f"warren_load_{name}": value for name, value in settings.items()}, file)


def follow_offers(user, output):
    """Pastes each command that the output offers, and returns them. A run that is meant to show a defect may fail."""
    output = re.sub(r"(?m)^==> .*", "", output).replace("\\\n", "")  # make says what it runs
    offers = OFFERED.findall(output)
    assert len(offers) == output.count("ansible-playbook "), output
    for offer in dict.fromkeys(offers):
        answer = user.run(f"{offer} && echo succeeded", codes=(0, 2))
        assert answer.endswith("succeeded\n") or "warren.load verdict: fail" in answer, answer
    return offers


def assert_all_is_the_users(user):
    assert user.run('find ~ ! -user "$USER"') == ""
    user.run("git -C ~/checkout clean -qffdx")


def test_the_quick_start(user):
    user.run("make setup", online=True)  # the first command would do this, but the runs have no network
    simulated = user.run(line(README, "make load-small"))
    assert PASSED in simulated
    follow_offers(user, simulated)

    with_sudo = line(README, "sudo ", "warren_load_binary")
    real = user.run(with_sudo)
    assert PASSED in real
    assert follow_offers(user, real)
    assert follow_offers(user, user.run(with_sudo.removeprefix("sudo "), codes=(2,)))
    assert "Verdict:" in user.run("source .venv/bin/activate; ansible-playbook playbooks/report.yml")
    assert_all_is_the_users(user)


@pytest.mark.skipif(not (shutil.which("containerd") and shutil.which("runc")), reason="needs containerd and runc")
def test_the_quick_start_with_real_workers(user):
    user.run("make setup", online=True)
    output = user.run(f"{line(README, 'sudo ', 'warren_load_binary')} -e warren_load_worker_kind=real")
    assert PASSED in output
    follow_offers(user, output)
    assert_all_is_the_users(user)


def test_an_installation_outside_the_checkout(user):
    checkout = user.folder
    user.run('"$(scripts/find-python)" -m venv ~/venv; mkdir ~/project')
    user.environment["PATH"] = f"{user.home}/venv/bin:{user.environment['PATH']}"
    user.environment["PIP_COMPILE"] = "no"  # like uv, so that root finds files without bytecode
    user.run(line(README, "pip install"), online=True)
    user.run(f"{line(README, 'collection build')}\nmv warren-load-*.tar.gz ~")
    user.folder = user.home
    from_git = line(COLLECTION / "README.md", "git+https")
    user.run(from_git.replace("https://example.com/warren-load.git", f"file://{checkout}"))
    user.run(f"rm -r ~/.ansible/collections\n{line(README, 'collection install', '.tar.gz')}")

    user.folder = user.home / "project"
    first = user.run(line(README, "warren.load.init"))
    shrink_loads(user)
    real = user.run('sudo "$(command -v ansible-playbook)" load-small.yml -e warren_load_binary=/usr/local/bin/warren')
    assert PASSED in real
    assert follow_offers(user, real)
    assert follow_offers(user, first) == [line(README, "ansible-playbook load-small.yml")]
    assert_all_is_the_users(user)


@pytest.mark.usefixtures("roots_sandbox")
def test_the_script_for_any_other_ci(user):
    """As on GitLab, root has made the checkout, and everybody can write to it."""
    user.run("sudo chown -Rh 0:0 .; sudo chmod -R a+rwX .; git config --global safe.directory '*'")
    tracked = user.run("find ~ -user 0 | sort | cksum")
    user.run("mkdir bin; cp /usr/local/bin/warren bin; make setup", online=True)
    output = user.run(block(GUIDE, "bash"))
    assert PASSED in (user.folder / "load-test.log").read_text(encoding="utf-8")
    assert ET.parse(user.folder / "results/junit.xml").getroot().get("failures") == "0"
    assert follow_offers(user, output) == []  # a green scorecard has no part to repeat
    assert follow_offers(user, user.run(block(GUIDE, "bash").replace("qualify.yml", "load-small.yml")))
    follow_offers(user, user.run(line(GUIDE, "cluster-down")))
    user.run("pgrep -x warren", codes=(1,))
    assert user.run("find ~ -user 0 | sort | cksum") == tracked
    user.run("git clean -qffdx")


def test_the_step_for_github(user):
    job = Job(user.home / "job", user.folder, python=user.run("scripts/find-python").strip())
    job.environment = user.environment
    (job.workspace / "bin").mkdir()
    shutil.copy(WARREN, job.workspace / "bin/warren")
    user.give(user.home / "job")
    (step,) = yaml.safe_load(block(GUIDE, "yaml"))
    job.enter = user.enter(job.workspace, online=True)  # this use installs Ansible, and is then refused
    assert "warren_load_services is 'many'" in job.use(step["with"] | {"settings": "services=many"}).summary
    job.enter = user.enter(job.workspace)
    use = job.use(step["with"] | {"settings": "part=power-cut"})  # test_workflows.py runs all parts
    assert (use.success, use.outputs["verdict"]) == (True, "pass")
    use = job.use(step["with"] | {"playbook": "load-small"})
    assert (use.success, use.outputs["verdict"]) == (True, "pass")
    assert "The managers are simulated" not in use.summary
    assert str(job.temp) not in use.summary
    user.run("mkdir bin; cp /usr/local/bin/warren bin; make setup", online=True)
    assert follow_offers(user, use.summary)  # in the reader's own checkout
    assert_all_is_the_users(user)


def test_make_under_sudo_with_a_kept_home_and_a_killed_run(user):
    user.run("sudo mkdir .venv; pwd -P | sudo tee .venv/.made")  # as an earlier release did
    assert "sudo chown" in user.run("make setup", codes=(2,))
    user.run('sudo -E env "PATH=$PATH" make setup', online=True)
    user.run("sudo -E .venv/bin/ansible-playbook no-such-playbook.yml", codes=(1,))  # loads no code of the collection
    assert user.run('find ~ ! -user "$USER"') == ""
    assert PASSED in user.run("sudo -E make load-small")

    # When the first process of a pid namespace ends, the kernel kills all others.
    killed = "make load-small >/run/log 2>&1 & timeout 200 sh -c 'until grep ^latency /run/log; do sleep 0.2; done'"
    user.run(f"sudo -E unshare --pid --fork --mount-proc sh -c {shlex.quote(killed)}")
    assert not (user.folder / "results/latest").exists()
    assert_all_is_the_users(user)
