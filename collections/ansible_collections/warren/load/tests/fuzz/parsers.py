# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each parser, with real inputs in which some bytes or values are something else, and with the errors it may raise."""

from __future__ import annotations

import asyncio
import contextlib
import copy
import functools
import gzip
import json
import math
import tempfile
import typing as t
from pathlib import Path

from hypothesis import strategies as st

from ansible_collections.warren.load.plugins.module_utils.api.channel import PLAINTEXT
from ansible_collections.warren.load.plugins.module_utils.api.client import decode_reply
from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.api.errors import WarrenError
from ansible_collections.warren.load.plugins.module_utils.api.lean_client import LeanClient
from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.checks.ledger import Ledger
from ansible_collections.warren.load.plugins.module_utils.generator.claims import claims
from ansible_collections.warren.load.plugins.module_utils.generator.polling import observing
from ansible_collections.warren.load.plugins.module_utils.judge.merging import merge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import ObjectiveError, load_rows
from ansible_collections.warren.load.plugins.module_utils.node.containers import containerd_events
from ansible_collections.warren.load.plugins.module_utils.node.inspection import footprint
from ansible_collections.warren.load.plugins.module_utils.node.sampler import log_lines, metrics_page
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.plugins.module_utils.text import untrusted
from ansible_collections.warren.load.plugins.plugin_utils.hosts import lima_records
from ansible_collections.warren.load.plugins.plugin_utils.profiles import profile_views
from ansible_collections.warren.load.plugins.plugin_utils.profiles.pprof import flame, reading
from ansible_collections.warren.load.plugins.plugin_utils.profiles.pprof.profile import ProfileError, Sample
from ansible_collections.warren.load.plugins.plugin_utils.report import reports
from ansible_collections.warren.load.plugins.plugin_utils.results import loader
from ansible_collections.warren.load.plugins.plugin_utils.results.results_error import (
    ResultsError,
    reporting_damaged_results,
)
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.tests.support import image_archives
from ansible_collections.warren.load.tests.support.journals import service_histories
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives
from ansible_collections.warren.load.tests.unit.fixtures.pprof import made
from ansible_collections.warren.load.tests.unit.fixtures.pprof.record import HERE as PROFILES
from ansible_collections.warren.load.tests.unit.plugins.plugin_utils.conftest import options

FIXTURES = PROFILES.parent
ARCHIVES = image_archives.load()
OBJECTIVES = built_in_objectives()
OWN_OBJECTIVES = [
    {"id": "manager-memory", "limits": {"target": 100}, "scales": {"small": {"critical": 700}}},
    {**OBJECTIVES[2], "id": "mine", "scenarios": ["load"], "marks": ["hollow"], "advice": ["x"], "timed": True},
]
PAGE = b"""# TYPE go_goroutines gauge
go_goroutines 57
warren_nodes_total{role="worker",status="ready"} 2 1395066363000
warren_raft_apply_seconds_bucket{le="+Inf"} 3 # {trace_id="a}b"} 0.67
warren_broken NaN
process_resident_memory_bytes 3.145728e+07
# EOF
"""
LOG = b"""\x1b[90m2026-11-23T15:12:05Z\x1b[0m \x1b[31mERR\x1b[0m failed component=scheduler
{"level":"error","component":"scheduler","message":"x"}
2026-11-23T15:12:05.501Z [WARN]  raft: appendEntries rejected
2026/11/30 03:30:22 http: panic serving 127.0.0.1:53122: runtime error: index out of range [3]
time="2026-11-23T15:12:05Z" level=error msg="x"
E1130 03:30:22.123456   12345 file.go:12] x
Failed to schedule: node is not the leader
panic: runtime error

goroutine 77 [running]:
"""
JOURNAL = b"""{"t": 1.5, "phase": "create", "event": "create", "service": "wl-1", "replicas": 3}
{"t": 1.6, "phase": "create", "event": "created", "service": "wl-1", "id": "a", "attempts": 1, "error": ""}
{"t": 1.7, "phase": "await", "event": "containers", "of": {"a": ["c1", "c2"]}}
{"t": 1.8, "phase": "cleanup", "event": "delete", "ids": ["a"]}
"""
LIVES = b"""1790000000.123,answers,,
1790000000.200,start,wl-a,
1790000001.200,exit,wl-a,137
1790000002.200,oom,wl-a,
1790000003.200,seen,wl-b,stopped
1790000004.200,silent,,it has ended, and more
"""
EVENT = (
    b"2026-12-18 04:53:41.223345 +0000 UTC warren /tasks/exit "
    b'{"container_id":"wl-a","id":"wl-a","exit_status":137,"exited_at":"2026-12-18T04:53:41.2Z"}\n'
    b"2026-12-18 04:53:42.223345 +0000 UTC warren /tasks/exit "
    b'{"container_id":"wl-b","id":"wl-b","exited_at":{"seconds":1797569622,"nanos":200000000}}\n'
)
# What breaks parsers, beside bytes that nobody thought of.
PIECES = (
    b"",
    b"\0",
    b"\n",
    b"\r\n",
    b'"',
    b"{",
    b"}",
    b"\xff" * 10,
    b"\x1b]0;x\x07",
    b"-1",
    b"9" * 400,
    b"1e999",
    b"NaN",
)
VALUES: tuple[t.Any, ...] = (
    None,
    True,
    0,
    -1,
    1.5,
    2**63,
    10**400,
    math.nan,
    math.inf,
    "",
    "1e3",
    "x" * 5000,
    "\x1b[31m",
    [],
    {},
    [[1]],
)


class Parser(t.NamedTuple):
    """``read`` may raise ``refusals`` alone, each with one sentence."""

    name: str
    inputs: st.SearchStrategy[t.Any]
    read: t.Callable[[t.Any], object]
    refusals: tuple[type[Exception], ...] = ()


def examine(parser: Parser, given: t.Any) -> bool:
    """Whether it was read. Whatever else is raised is a defect."""
    try:
        parser.read(given)
    except parser.refusals as error:
        said = str(error)
        if not said.strip() or said != untrusted.sanitise_text(said):
            raise AssertionError(f"{parser.name} refuses with {said!r}") from error
        return False
    return True


@st.composite
def damaged(draw: st.DrawFn, *originals: bytes) -> bytes:
    """One of them, cut, and with other bytes in some places."""
    content = draw(st.sampled_from(originals))
    for _change in range(draw(st.integers(0, 4))):
        begin = draw(st.integers(0, len(content)))
        length = draw(st.sampled_from((0, 1, 2, 8, 100, len(content))))
        content = content[:begin] + draw(st.sampled_from(PIECES) | st.binary(max_size=8)) + content[begin + length :]
    return content


@st.composite
def altered(draw: st.DrawFn, *originals: t.Any) -> t.Any:
    """One of these documents, in which some values are others, missing, or under another name."""
    tree = copy.deepcopy(draw(st.sampled_from(originals)))
    for _change in range(draw(st.integers(1, 4))):
        node = tree
        while True:
            keys = list(node) if isinstance(node, dict) else range(len(node))
            if not keys:
                break
            key = keys[draw(st.integers(0, len(keys) - 1))]
            if isinstance(node[key], (dict, list)) and node[key] and draw(st.booleans()):
                node = node[key]
                continue
            if draw(st.integers(0, 3)):
                node[key] = copy.deepcopy(draw(st.sampled_from(VALUES) | st.text(max_size=4)))
            else:
                del node[key]
            break
    return tree


NUMBERS = st.integers(-9, 9) | st.sampled_from((1 << 20, -(1 << 20), (1 << 63) - 1, -(1 << 63)))
UNIT = st.just("bytes")
EXPRESSIONS = st.text(r"ain.*+?()|[^$\\{2,}", max_size=12)


@st.composite
def heaps(draw: st.DrawFn) -> bytes:
    """A heap that is whole, of numbers that no program has, with expressions that nobody writes."""
    places = [made.place(name) for name in ("main.main", "", "runtime.mallocgc", "main.a[go.shape.int]")]
    samples = []
    for _sample in range(draw(st.integers(0, 5))):
        stack = tuple(draw(st.lists(st.sampled_from(places), max_size=4)))
        values = draw(st.tuples(*[NUMBERS] * 4))
        samples.append(Sample(stack, values, draw(st.just(()) | st.tuples(st.tuples(st.just("bytes"), NUMBERS, UNIT)))))
    profile = made.heap(samples, draw(NUMBERS))._replace(drop=draw(EXPRESSIONS), keep=draw(EXPRESSIONS))
    return made.encoded(profile, packed=False)


def file(content: bytes) -> Path:
    """The content as a file."""
    path = folder() / "given"
    path.write_bytes(content)
    return path


@functools.cache
def folder() -> Path:
    """Of this process."""
    made = tempfile.TemporaryDirectory(prefix="warren-load-fuzz-")
    KEPT.append(made)
    return Path(made.name)


KEPT: list[t.Any] = []  # what is removed when the process ends


def recorded(pattern: str) -> list[bytes]:
    """Files among the fixtures of the unit tests."""
    return [path.read_bytes() for path in sorted(FIXTURES.glob(pattern))]


# --- the parsers


def read_limactl(content: bytes) -> None:
    """As the inventory does."""
    for record in lima_records.read_lines(content.decode("utf-8", "replace"))[0]:
        instance = lima_records.normalise(record, "/home/me/.lima")
        for way in ("direct", "ssh_config"):
            lima_records.connection_variables(instance, way)
        json.dumps(lima_records.host_variables(instance, "lima_"))
        lima_records.address_of(instance, "id", instance["param"])


def read_page(content: bytes) -> None:
    """As the sampler does."""
    assert all(
        map(math.isfinite, metrics_page.parse_metrics(content.decode("utf-8", "replace"), lambda _line: None).values())
    )


def read_log(content: bytes) -> None:
    """Half of it was there before the run."""
    path = file(content[: len(content) // 2])
    begin = log_lines.end_position(str(path))
    with path.open("ab") as stream:
        stream.write(content[len(content) // 2 :])
    counts = log_lines.count_since(begin)
    assert counts is not None
    json.dumps(counts.row())


def read_profile(given: tuple[bytes, str, str]) -> None:
    """In one of the ways in which a person may look at it."""
    content, view, base = given
    path = str(file(content))
    function = "." if view in profile_views.OF_A_FUNCTION else ""
    if view == "flame":
        flame.flame_graph(reading.read(Path(path)))
    else:
        profile_views.answer(profile_views.Question(path, view, function, base=base and str(PROFILES / base)))


def read_journal(content: bytes) -> None:
    """As the phases after a create do."""
    events = list(journal.read(file(content)))
    Ledger(events)
    service_histories(events)


def read_containers(content: bytes) -> None:
    """As the sampler does with containerd's events, and with what it kept of them."""
    lines = content.decode("utf-8", "replace").splitlines(keepends=True)
    json.dumps([*map(containerd_events.parse_event_line, lines), containerd_events.parse_lifetimes(lines)])


def read_database(content: bytes) -> None:
    """As a look at what a manager holds does."""
    with file(content).open("rb") as stream:
        footprint.read(stream)


def read_results(document: t.Any) -> None:
    """As `report.yml` does."""
    path = file(json.dumps(document).encode())
    found = loader.load(path)
    with reporting_damaged_results(path):
        reports.files(found, path.parent)


def read_objectives(changes: t.Any) -> None:
    """As a user's own, over the built-in ones."""
    load_rows(merge(OBJECTIVES, changes))


def read_archive(content: bytes) -> None:
    """As the registry does."""
    ARCHIVES.Images(str(file(content)))


def read_records(content: bytes) -> None:
    """As the phases do that look at the cluster."""
    services = list(decode_reply("ListServices", content).services)
    containers = list(decode_reply("ListContainers", content).containers)
    nodes = list(decode_reply("ListNodes", content).nodes)
    observing.count_by_run(services, containers)
    observing.foreign_service_names(services)
    observing.ready_workers(nodes)
    claims.claims_among(services)
    claims.leaders_time(nodes)


def read_connection(content: bytes) -> None:
    """A call to a server that sends this, but for the first frame once it was asked, and hangs up."""

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        writer.write(content[:9])
        with contextlib.suppress(TimeoutError, asyncio.IncompleteReadError):
            await asyncio.wait_for(reader.readuntil(b"ListNodes"), 0.05)
        writer.write(content[9:])
        writer.close()

    async def call() -> None:
        async with await asyncio.start_server(serve, "127.0.0.1", 0) as server:
            port = server.sockets[0].getsockname()[1]
            async with LeanClient(f"127.0.0.1:{port}", PLAINTEXT, Dialect.CONTAINERS) as client:
                await client.raw("ListNodes", 5.0)(b"")

    asyncio.run(call())


def frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
    """Of HTTP/2."""
    return len(payload).to_bytes(3, "big") + bytes((kind, flags)) + stream.to_bytes(4, "big") + payload


def answer() -> bytes:
    """A server's side of a call: its settings, the headers, an empty message, and the status."""
    status = b"\x00\x0bgrpc-status\x010"
    kinds = [(4, 0, 0, b""), (1, 4, 1, b"\x88"), (0, 0, 1, bytes(5)), (6, 0, 0, bytes(8)), (1, 5, 1, status)]
    return b"".join(frame(*each) for each in kinds)


def records() -> list[bytes]:
    """Replies with a record of each kind."""
    moment = {"seconds": 1_790_000_000, "nanos": 5}
    env = {"WARREN_LOAD_OWNER": "me", "WARREN_LOAD_PID": "7", "WARREN_LOAD_SECONDS": "60"}
    service = message("Service")(id="a", name="wl-20261123-120102-4f1a-claim", created_at=moment, env=env)
    container = message("Container")(id="c", service_name="wl-20261123-120102-4f1a-service-0001")
    node = message("Node")(id="worker-1", role="worker", status="ready", last_heartbeat=moment)
    return [
        message("ListServicesResponse")(services=[service]).SerializeToString(),
        message("ListContainersResponse")(containers=[container]).SerializeToString(),
        message("ListNodesResponse")(nodes=[node]).SerializeToString(),
    ]


def archives() -> list[bytes]:
    """As three tools write them."""
    path = folder() / "archive"
    made = (
        image_archives.layout(path, "docker.io/library/nginx:alpine").read_bytes(),
        image_archives.docker(path, {"a/layer.tar": image_archives.LAYER, "b": b"->a/layer.tar"}).read_bytes(),
        image_archives.docker_25_0_0(path).read_bytes(),
    )
    return list(made)


def database() -> bytes:
    """A bbolt file: two meta pages, and a free list."""
    header = footprint.PAGE.pack(0, 4, 0, 0)
    metas = [header + footprint.META.pack(footprint.MAGIC, 2, 128, 0, 3, 0, 4, 10, number) for number in (7, 8)]
    free = footprint.PAGE.pack(4, footprint.FREELIST, footprint.COUNT_OVERFLOW, 0) + (3).to_bytes(8, "little")
    return b"".join(page.ljust(size, b"\0") for page, size in zip([*metas, free], (128, 384, 128), strict=True))


SERVED = recorded("pprof/*.pb.gz")
WILD_PROFILES = damaged(*SERVED) | damaged(*map(gzip.decompress, SERVED)) | heaps()
VIEWS = st.sampled_from((*profile_views.VIEWS, "flame"))
BASES = st.sampled_from(("", "heap-before.pb.gz"))
PARSERS = (
    Parser("limactl", damaged(*recorded("limactl/*/list-*running*.stdout")), read_limactl),
    Parser("metrics", damaged(PAGE), read_page, (ValueError,)),
    Parser("logs", damaged(LOG), read_log),
    Parser(
        "profiles",
        st.tuples(WILD_PROFILES, VIEWS, BASES),
        read_profile,
        (ProfileError,),
    ),
    Parser("journal", damaged(JOURNAL), read_journal),
    Parser("containers", damaged(LIVES, EVENT), read_containers),
    Parser("databases", damaged(database()), read_database),
    Parser(
        "results",
        altered(assemble(options("small", "small", 50, ["simulator"]))),
        read_results,
        (ResultsError,),
    ),
    Parser("objectives", altered(OWN_OBJECTIVES), read_objectives, (ObjectiveError,)),
    Parser("archives", damaged(*archives()), read_archive, (ARCHIVES.ArchiveError,)),
    Parser("records", damaged(*records()), read_records, (WarrenError,)),
    Parser("connections", damaged(answer()), read_connection, (WarrenError,)),
)
