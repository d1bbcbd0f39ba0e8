# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""history.yml on stored runs, and its page in Chromium."""

from __future__ import annotations

import shutil

import pytest
from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import sync_playwright

from ansible_collections.warren.load.tests.support.stored_runs import HOSTILE, UNPACKED, run, store


def test_the_playbook_finds_a_regression_and_its_page_draws_it_offline(sandbox, tmp_path):
    home = tmp_path / "stored runs"
    store(home, *(run(n, 2 + n % 3 / 10) for n in range(10)))
    store(home / "repeat-1", *(run(n, 3 + n % 3 / 10, HOSTILE) for n in range(10, 20)))
    shutil.copytree(UNPACKED / "2c78807/results", home / "20261225-132020-b2f2")
    report = home / "repeat-1/20261111-020000-000a/report.html"
    report.touch()

    done = sandbox.play_unattended("history", warren_load_results_dir=str(home))
    assert done.returncode == 0, done.stdout
    assert "History: 21 runs in 2 groups of comparable runs, 1 change point." in done.stdout
    assert "API latency p50: 2.1 ms → 3.1 ms, +48 %, worse" in done.stdout
    assert "{{7*7}}" in done.stdout

    program = shutil.which("chromium") or shutil.which("chromium-browser")
    if not program:
        pytest.skip("Chromium is not on PATH")
    address, problems, requests = (home / "history/history.html").as_uri(), [], []
    with sync_playwright() as playwright, playwright.chromium.launch(executable_path=program) as browser:
        page = browser.new_context(offline=True, viewport={"width": 390, "height": 900}).new_page()
        page.set_default_timeout(120_000)
        page.on("console", lambda message: message.type == "error" and problems.append(message.text))
        page.on("pageerror", lambda error: problems.append(str(error)))
        page.on("request", lambda request: requests.append(request.url))
        page.goto(address)
        page.wait_for_selector("body[data-drawn]")
        dots, medians = page.locator(".chart").first.evaluate("chart => chart.data")
        assert (len(dots["y"]), medians["x"][1], medians["y"][:2]) == (20, 9.5, [2.1, 3.1])
        page.locator(".chart .point").nth(15).hover(force=True)
        assert "</script><img src=x" in page.locator(".hovertext").text_content()
        assert page.locator(".panel > .scroll a").evaluate("link => link.href") == report.as_uri()
        assert page.evaluate("document.documentElement.scrollWidth") <= 390
        assert [violation["id"] for violation in Axe().run(page).response["violations"]] == []
    assert problems == []
    assert [url for url in requests if not url.startswith(("data:", "blob:"))] == [address]


@pytest.mark.parametrize(
    ("option", "reason"),
    [("gate", "API latency p50 is 6 ms"), ("gates", "did you mean gate?"), ("warren_load_gate", "did you mean gate?")],
)
def test_a_red_or_misspelt_gate_ends_with_its_reason(sandbox, tmp_path, option, reason):
    store(tmp_path / "nights", *(run(n, 2 if n < 6 else 6) for n in range(9)))
    done = sandbox.play_unattended("history", warren_load_results_dir=str(tmp_path / "nights"), **{option: True})
    ending = done.stdout.partition("FAILED")[2].partition("PLAY RECAP")[0]
    assert done.returncode == 2
    assert reason in " ".join(ending.split())
    assert len(ending.splitlines()) < 10
