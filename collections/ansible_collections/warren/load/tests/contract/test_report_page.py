# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""report.html in headless Chromium."""

from __future__ import annotations

import collections
import contextlib
import csv
import datetime
import gzip
import json
import shutil
import sys
from http.server import BaseHTTPRequestHandler

import pytest
from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import expect, sync_playwright

from ansible_collections.warren.load.plugins.module_utils.text.secret_values import REMOVED
from ansible_collections.warren.load.plugins.plugin_utils.report.content import content as report_of
from ansible_collections.warren.load.plugins.plugin_utils.report.html import page as html_page
from ansible_collections.warren.load.plugins.plugin_utils.results.loader import load
from ansible_collections.warren.load.plugins.plugin_utils.run.end import unfinished
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.tests.support.loopback_http import serving
from ansible_collections.warren.load.tests.support.secret_forms import SECRET
from ansible_collections.warren.load.tests.support.stored_runs import UNPACKED

# From https://www.jenkins.io/doc/book/security/configuring-content-security-policy/
JENKINS = "sandbox allow-same-origin; default-src 'none'; img-src 'self'; style-src 'self';"
HOSTILE = "</script><!--<a href='//127.0.0.1:9'>a</a><img src=x onerror=alert(1)>{{7*7}}&lt;"
TIMEOUT = 120_000  # ms, for a busy machine
expect.set_options(timeout=TIMEOUT)


def render(document, folder):
    return html_page.render(document, folder, report_of(document))


@pytest.fixture(scope="module")
def browser():
    program = shutil.which("chromium") or shutil.which("chromium-browser")
    if not program:
        pytest.skip("Chromium is not on PATH")
    with sync_playwright() as playwright:
        # Playwright itself turns off background networking, updates and sync.
        started = playwright.chromium.launch(executable_path=program, args=["--disable-gpu", "--disable-quic"])
        yield started
        started.close()


def stored(folder, release="7f81323"):
    shutil.copytree(UNPACKED / release / "results", folder, dirs_exist_ok=True)
    return load(folder / "results.json")


def failed(document):
    """The run, with one objective failed and one inconclusive."""
    rows = {row["id"]: row for row in document["judgement"]["objectives"]}
    rows["api-latency-p99"] |= {"verdict": "fail", "level": "missed", "value": 788.0, "advice": ["Profile it."]}
    rows["api-latency-p50"] |= {"verdict": "inconclusive"}
    reason = "API latency p99 is 788 ms"
    document["judgement"] |= {"verdict": "fail", "green": False, "summary": f"fail: {reason}", "reason": reason}
    return document


def samples(folder, name):
    with gzip.open(folder / f"samples/{name}.csv.gz", "rt") as stream:
        return list(csv.DictReader(stream))


def rename_manager(folder, name):
    rows = samples(folder, "resources-localhost")
    with gzip.open(folder / "samples/resources-localhost.csv.gz", "wt", newline="") as stream:
        writer = csv.DictWriter(stream, list(rows[0]))
        writer.writeheader()
        writer.writerows(row | {"name": name} if row["name"] == "manager-1" else row for row in rows)


@contextlib.contextmanager
def opened(browser, document, folder, *, drawn=True, **options):
    """The page, opened from its file. Fails on a console error, a dialog or a request."""
    path = folder / "report.html"
    path.write_bytes(render(document, folder))
    problems, requests = [], []
    with browser.new_context(**{"viewport": {"width": 1440, "height": 900}, "offline": True, **options}) as context:
        context.set_default_timeout(TIMEOUT)
        page = context.new_page()
        page.on("console", lambda message: message.type == "error" and problems.append(message.text))
        page.on("pageerror", lambda error: problems.append(str(error)))
        page.on("dialog", lambda dialog: (problems.append(dialog.message), dialog.dismiss()))
        page.on("request", lambda request: requests.append(request.url))
        page.goto(path.as_uri())
        if drawn:
            page.wait_for_selector("body[data-drawn], #charts-status:has-text('could not')", state="attached")
            assert problems == []
        yield page
    assert problems == []
    assert [url for url in requests if not url.startswith(("data:", "blob:"))] == [path.as_uri()]


@pytest.fixture(scope="module")
def failing(browser, tmp_path_factory):
    """The page of a failed run, shared by the tests that leave it as it is, with its document and folder."""
    folder = tmp_path_factory.mktemp("failing")
    document = failed(stored(folder))
    with contextlib.ExitStack() as stack:
        yield stack.enter_context(opened(browser, document, folder)), document, folder


def traces(page, chart):
    return page.evaluate("id => document.getElementById(id).data", f"chart-{chart}")


def unfold_passed_checks(page):
    page.locator("#objectives summary", has_text="passed").click()


def assert_readable(page, document):
    expect(page.locator("#verdict")).to_contain_text(document["judgement"]["verdict"].upper())
    at_first = page.locator("#objectives").inner_text()
    unfold_passed_checks(page)
    unfolded = page.locator("#objectives").inner_text()
    judged = [row for row in document["judgement"]["objectives"] if row["verdict"] != "not judged"]
    assert len(judged) > 5
    for row in judged:
        assert f"{row['verdict']}\t{row['label']}" in (unfolded if row["verdict"] == "pass" else at_first)
    for finding in document["findings"]:
        assert finding["sentence"] in page.locator("#findings").inner_text()
    assert "ansible-playbook" in page.locator("#repeat").inner_text()


def assert_tables_instead_of_charts(page):
    assert not [box for chart in page.locator(".chart").all() if (box := chart.bounding_box()) and box["height"]]
    figure = page.locator("figure", has_text="Latency percentiles")
    figure.locator("summary").click()
    assert "p50 (ms)" in figure.inner_text()


@pytest.mark.parametrize("release", ["2c78807", "7f81323"])
def test_the_results_of_each_release_are_drawn(browser, tmp_path, release):
    document = stored(tmp_path, release)
    with opened(browser, document, tmp_path) as page:
        assert_readable(page, document)
        assert page.locator(".chart:has(.main-svg)").count() == page.locator("figure").count() >= 4
        expect(page.locator("#charts-status")).to_be_hidden()
        assert "Licensed under the MIT license" in page.locator("footer").inner_text()
    assert (tmp_path / "report.html").stat().st_size < 3_000_000


def test_the_first_screen_has_the_verdict_the_trust_and_the_cause(failing):
    page, _document, _folder = failing
    for part, text in (("verdict", "FAIL"), ("trust", "managers are simulated"), ("attention", "Profile it.")):
        assert text in page.locator(f"#{part}").inner_text()
        assert page.locator(f"#{part}").evaluate("part => part.getBoundingClientRect().bottom + scrollY") < 900
    unfold_passed_checks(page)
    for label, mark in (("API latency p99", "simulated"), ("Containers running", "hollow")):
        assert mark in page.locator(".tiles div", has_text=label).inner_text()
        assert mark in page.locator("#objectives tr", has_text=label).inner_text()


def test_plotted_values_equal_the_samples(failing):
    page, document, folder = failing
    zero = datetime.datetime.fromisoformat(document["run"]["started"]).timestamp()
    zero = document.get("timeline", {}).get("zero", zero)
    times = collections.defaultdict(list)
    for row in samples(folder, "latency-samples"):
        second = int(float(row["origin_unix_s"]) + float(row["intended_s"]) - zero)
        times[second].append((float(row["done_s"]) - float(row["intended_s"])) * 1e3)
    p50 = next(trace for trace in traces(page, "latency") if trace["name"] == "p50")
    plotted = {int(x): y for x, y in zip(p50["x"], p50["y"], strict=True) if y is not None}
    assert plotted == pytest.approx({at: sorted(own)[(len(own) - 1) // 2] for at, own in times.items()}, abs=1e-3)

    cells = traces(page, "latency-heat")[0]["z"]
    calls = sum(map(len, times.values())) + len(samples(folder, "create-samples"))
    assert sum(count or 0 for row in cells for count in row) == calls

    rss = [int(row["rss_bytes"]) for row in samples(folder, "resources-localhost") if row["name"] == "manager-1"]
    memory = next(trace for trace in traces(page, "memory") if trace["name"].startswith("manager-1"))
    assert max(filter(None, memory["y"])) == pytest.approx(max(rss) / 2**20, abs=1e-3)


def test_zooming_one_time_chart_zooms_all(failing):
    page, _document, _folder = failing
    timed = "[...document.querySelectorAll('.chart')].filter(chart => chart.layout.meta?.time)"
    ranges = f"{timed}.map(chart => chart._fullLayout.xaxis.range)"
    whole = page.evaluate(ranges)
    assert len(whole) >= 4
    assert whole == [whole[0]] * len(whole)
    area = page.locator("#chart-latency .nsewdrag")
    area.scroll_into_view_if_needed()
    box = area.bounding_box()
    page.mouse.move(box["x"] + box["width"] * 0.25, box["y"] + 50)
    page.mouse.down()
    page.mouse.move(box["x"] + box["width"] * 0.75, box["y"] + 50, steps=3)
    page.mouse.up()
    # The page's policy forbids eval, which wait_for_function would need for an expression.
    page.wait_for_function(f"() => {ranges}.every(range => range[0] > 0)")
    assert page.evaluate(ranges) == [pytest.approx([whole[0][1] * 0.25, whole[0][1] * 0.75], rel=0.02)] * len(whole)
    page.locator("#chart-latency [data-title^='Reset']").click()
    page.wait_for_function(f"() => {ranges}.every(range => range[0] === 0)")
    assert page.evaluate(ranges) == whole


@pytest.mark.parametrize(("scheme", "width"), [("dark", 390), ("light", 1440)])
def test_the_page_fits_and_has_no_serious_accessibility_problem(failing, scheme, width):
    page, _document, _folder = failing
    page.emulate_media(color_scheme=scheme)
    page.set_viewport_size({"width": width, "height": 900})
    page.locator("details:not([open])").evaluate_all("all => all.forEach(details => details.open = true)")
    page.wait_for_function(
        "() => [...document.querySelectorAll('.chart')].every(chart => chart.layout.width === chart.clientWidth)"
    )
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    red = page.evaluate("getComputedStyle(document.body).backgroundColor").removeprefix("rgb(").partition(",")[0]
    assert (int(red) < 128) == (scheme == "dark")
    violations = Axe().run(page).response["violations"]
    serious = [violation for violation in violations if violation["impact"] in ("serious", "critical")]
    assert [(violation["id"], violation["nodes"][0]["html"]) for violation in serious] == []


def test_the_policy_blocks_the_network_and_other_scripts(browser, tmp_path):
    (tmp_path / "report.html").write_bytes(render(stored(tmp_path), tmp_path))
    asked = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            asked.append(self.path)
            self.send_error(404)

    with serving(Handler) as address, browser.new_context() as context:
        page = context.new_page()
        page.goto((tmp_path / "report.html").as_uri())
        page.evaluate("url => fetch(url, {mode: 'no-cors'}).catch(() => null)", address)
        page.evaluate("url => Object.assign(new Image(), {src: url}).decode().catch(() => null)", address)
        page.evaluate("document.head.append(Object.assign(document.createElement('script'), {text: 'ran = 1'}))")
        assert page.evaluate("typeof ran") == "undefined"
    assert asked == []


def test_text_from_servers_and_users_stays_text(browser, tmp_path):
    document = failed(stored(tmp_path))
    rename_manager(tmp_path, "<a href='//127.0.0.1:9'>a</a></script><b>b</b>")
    document["run"] |= {"id": HOSTILE, "scenario": HOSTILE, "seed": HOSTILE, "marks": [HOSTILE]}
    document["environment"]["generator"] = HOSTILE
    document["judgement"] |= {"summary": f"fail: {HOSTILE}", "reason": HOSTILE}
    document["findings"].append({"id": "given", "severity": "warning", "sentence": HOSTILE, "because": "W" * 300})
    for row in document["judgement"]["objectives"]:
        row |= {"label": HOSTILE, "sentence": f'">{HOSTILE}', "note": HOSTILE, "advice": [HOSTILE]}
    with opened(browser, document, tmp_path, viewport={"width": 390, "height": 900}) as page:
        for part in ("header", "#verdict", "#trust", "#attention", "#objectives", "#findings", "#environment"):
            assert HOSTILE in page.locator(part).inner_text()
        assert "</a></script><b>b</b>" in page.locator("#chart-memory .legend").text_content()
        assert page.locator("img, svg a, a[href*='127.0.0.1']").count() == 0
        assert page.evaluate("document.documentElement.scrollWidth") <= 390


def test_a_secret_in_the_samples_is_masked(tmp_path):
    document = stored(tmp_path)
    rename_manager(tmp_path, f"token={SECRET}")
    page = render(document, tmp_path).decode()
    assert SECRET not in page
    figures = json.loads(page.partition('id="chart-data">')[2].partition("</script>")[0])
    assert f"token={REMOVED}" in [trace["name"] for trace in figures["memory"]["data"]]


def test_it_is_readable_without_javascript(browser, tmp_path):
    document = failed(stored(tmp_path))
    with opened(browser, document, tmp_path, drawn=False, java_script_enabled=False) as page:
        assert_readable(page, document)
        assert "need JavaScript" in page.locator("#charts-status").inner_text()
        assert_tables_instead_of_charts(page)


def test_it_is_readable_under_the_default_policy_of_jenkins(browser, tmp_path):
    document = failed(stored(tmp_path))
    content = render(document, tmp_path)

    class Jenkins(BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200)
            self.send_header("Content-Type", "text/html")
            self.send_header("Content-Security-Policy", JENKINS)
            self.end_headers()
            self.wfile.write(content)

    with serving(Jenkins) as address, browser.new_context() as context:
        page = context.new_page()
        page.goto(address)
        assert page.evaluate("getComputedStyle(document.body).maxWidth") == "none"  # the style sheet is blocked
        assert_readable(page, document)
        assert "need JavaScript" in page.locator("#charts-status").inner_text()
        assert_tables_instead_of_charts(page)
        assert len(page.locator("body").inner_text()) < 20_000  # no script or data shows as text


def test_without_plotly_it_has_everything_but_the_charts(browser, tmp_path, monkeypatch):
    monkeypatch.setitem(sys.modules, "plotly", None)
    document = stored(tmp_path)
    with opened(browser, document, tmp_path, drawn=False) as page:
        assert_readable(page, document)
        assert "pip install plotly" in page.locator("#charts-status").inner_text()
        assert_tables_instead_of_charts(page)
        assert page.locator("script").count() == 0


def test_a_killed_run_shows_what_it_measured(browser, tmp_path):
    run = stored(tmp_path)["run"]
    (tmp_path / "results.json").unlink()
    begun = {name: run[name] for name in ("id", "scenario", "scale", "services", "replicas")}
    begun["started"] = datetime.datetime.fromisoformat(run["started"]).timestamp()
    unfinished.begin(tmp_path, {"run": begun, "marks": run["marks"], "work_dir": "/nowhere"})
    journal, calls = tmp_path / "samples/journal.jsonl", tmp_path / "samples/latency-samples.csv.gz"
    lines = journal.read_text().splitlines(keepends=True)
    last = next(at for at, line in enumerate(lines) if json.loads(line).get("phase") == "latency")
    journal.write_text("".join(lines[: last + 1]))
    calls.with_suffix("").write_bytes(gzip.decompress(calls.read_bytes())[:10_000])
    calls.unlink()
    with opened(browser, assemble({**unfinished.options(tmp_path), "files": []}), tmp_path) as page:
        assert "ERROR" in page.locator("#verdict").inner_text()
        assert "Incomplete: the run was killed in phase latency" in page.locator("#trust").inner_text()
        assert any(traces(page, "latency")[0]["y"])
