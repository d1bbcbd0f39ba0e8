# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import http.server
import socket
import threading

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler import metrics_page
from ansible_collections.warren.load.tests.support.loopback_http import LoopbackServer

PAGE = b"""# TYPE go_goroutines gauge
go_goroutines 57
go_gc_duration_seconds{quantile="0.5"} 3e-05
process_resident_memory_bytes 3.145728e+07
process_start_time_seconds 1.79e+09
warren_nodes_total{role="worker",status="ready"} 2
warren_scheduling_latency_seconds_bucket{le="5"} 3
warren_scheduling_latency_seconds_sum 0.25
warren_broken NaN
"""
PAGES = {
    "/metrics": PAGE,
    "/prometheus": b"process_resident_memory_bytes 1\n# no warren_services_total 0\nprometheus_ready 1\n",
    "/goroutine?debug=1": b"goroutine profile: total 33\n" + b"1 @ 0x1\n" * 100_000,
}


@pytest.fixture
def page():
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200 if self.path in PAGES else 404)
            self.end_headers()
            try:
                self.wfile.write(PAGES.get(self.path, b""))
            except OSError:
                pass  # who wants the first line does not wait for the others

        def log_message(self, *arguments):
            pass

    server = LoopbackServer(Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    yield f"http://127.0.0.1:{server.server_port}"
    server.shutdown()
    server.server_close()


def test_what_a_manager_tells(page):
    assert metrics_page.parse_metrics(metrics_page.get(page + "/metrics", 5)) == {
        "go_goroutines": 57,
        "process_resident_memory_bytes": 31457280,
        "process_start_time_seconds": 1.79e9,
        'warren_nodes_total{role="worker",status="ready"}': 2,
        "warren_scheduling_latency_seconds_sum": 0.25,
    }


LINES = {
    "warren_services_total 3": ("warren_services_total", 3),
    "  warren_services_total\t3  ": ("warren_services_total", 3),
    "go_goroutines 12 1395066363000": ("go_goroutines", 12),
    "go_goroutines 12 1395066363.000": ("go_goroutines", 12),
    'warren_x_total{host="a}b"} 5': ('warren_x_total{host="a}b"}', 5),
    r'warren_x_total{host="a\"b} 7 \\"} 5': (r'warren_x_total{host="a\"b} 7 \\"}', 5),
    'warren_x_total 5 # {trace_id="K"} 0.67 1520879607.789': ("warren_x_total", 5),
    "go_goroutines 1.2E+03": ("go_goroutines", 1200),
    "warren_x .5": ("warren_x", 0.5),
    "warren_x -1": ("warren_x", -1),
    **dict.fromkeys(("warren_x NaN", "warren_x +Inf", "warren_x 1e999", "# warren_x 1", "# EOF", "warren_x"), None),
}


@pytest.mark.parametrize("end", ["\n", "\r\n"])
@pytest.mark.parametrize("line", LINES)
def test_a_line_gives_its_value_or_none_and_half_of_it_none(line, end):
    before = f"warren_first 1{end}"
    there = {} if LINES[line] is None else dict([LINES[line]])
    assert metrics_page.parse_metrics(before + line + end) == {"warren_first": 1} | there
    for length in range(len(line) + 1):
        assert metrics_page.parse_metrics(before + line[:length]) == {"warren_first": 1}


def test_goroutines_that_are_cut_give_no_number():
    assert metrics_page.parse_goroutine_count("goroutine profile: total 1234\n") == 1234
    with pytest.raises(ValueError, match="not a goroutine profile"):
        metrics_page.parse_goroutine_count("goroutine profile: total 12")


def test_only_a_page_of_warren_counts(page):
    with pytest.raises(ValueError, match="not the metrics page of a Warren manager"):
        metrics_page.parse_metrics(metrics_page.get(page + "/prometheus", 5))


def test_goroutines_of_a_worker(page):
    text = metrics_page.get(page + "/goroutine?debug=1", 5, first_line=True)
    assert metrics_page.parse_goroutine_count(text) == 33
    assert len(text) < len(PAGES["/goroutine?debug=1"])
    with pytest.raises(ValueError, match="not a goroutine profile"):
        metrics_page.parse_goroutine_count("<html>")


@pytest.mark.parametrize(
    ("url", "error"), [("/nothing", OSError), ("https://127.0.0.1:1/metrics", ValueError), ("http://:1/x", ValueError)]
)
def test_what_is_no_page(page, url, error):
    with pytest.raises(error):
        metrics_page.get(url if "://" in url else page + url, 5)


CHUNKED = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n10\r\ngo_goroutines 12\r\n3\r\n34\n\r\n0\r\n\r\n"


@pytest.mark.parametrize(
    ("answer", "error", "said"),
    [
        (b"nonsense\r\n\r\n", OSError, "it answers"),
        (b"", OSError, "it answers"),
        (CHUNKED, ValueError, "chunked encoding"),
    ],
)
def test_a_program_that_is_no_web_server(answer, error, said):
    with socket.create_server(("127.0.0.1", 0)) as server:

        def reply():
            client, _address = server.accept()
            with client:
                client.recv(1000)
                client.sendall(answer)

        threading.Thread(target=reply, daemon=True).start()
        with pytest.raises(error, match=said):
            metrics_page.get(f"http://127.0.0.1:{server.getsockname()[1]}/metrics", 5)


def test_a_page_that_hangs_is_left():
    with socket.create_server(("127.0.0.1", 0)) as server, pytest.raises(OSError):  # noqa: PT011 - any kind
        metrics_page.get(f"http://127.0.0.1:{server.getsockname()[1]}/metrics", 0.05)


@pytest.mark.parametrize(
    "line", ["go_goroutines" + " " * 500_000, "go_goroutines 1" + "1" * 500_000 + "x", "a{" + '"' * 500_001]
)
def test_no_page_keeps_its_reader_busy(line):
    """A time that grows with the square of a line's length would be an hour here."""
    assert metrics_page.parse_metrics(f"{line}\nwarren_nodes_total 3\n") == {"warren_nodes_total": 3}
