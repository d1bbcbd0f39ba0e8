# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What looks secret, and what is known to be, in no form."""

from __future__ import annotations

import base64
import json
import resource
import time
import timeit
from types import SimpleNamespace
from urllib.parse import quote, quote_plus

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.warren.load.plugins.module_utils.text import masking, untrusted
from ansible_collections.warren.load.plugins.module_utils.text.masking import Secrets, is_secret, masked
from ansible_collections.warren.load.plugins.module_utils.text.secret_values import REMOVED, is_distinctive
from ansible_collections.warren.load.tests.support.secret_forms import DIGEST, FORMS, SECRET

KNOWN = ['hunter2 & <co> "x"', "S3cr3t/with+signs=", "it's ünusual\\7", "tok-0123456789", "correct horse"]


@pytest.mark.parametrize("text", FORMS)
def test_no_form_survives_and_nothing_changes_twice(text):
    found = masked(text)
    assert SECRET not in found
    assert REMOVED in found
    assert masked(found) == found


@pytest.mark.parametrize(
    "text",
    [
        "There are no credentials for Hetzner: set HCLOUD_TOKEN in the environment.",
        "failed to get secret: secret not found: tls",
        "cannot get secret: permission denied",
        "cannot get secret: no such record",
        "failed to create secret: rpc error: code = Unavailable",
        "failed to read secret: open /run/x: EOF",
        "invalid join token: token expired",
        "invalid token: expired",
        "cannot issue a token for worker: Raft has stopped",
        "cannot fetch credentials: x509: unknown authority",
        "--token and --token-file exclude each other",
        "invalid join token for role worker",
        "the token has expired",
        f"registry.k8s.io/pause@sha256:{DIGEST}",
        f"The certificate of m1 was trusted on first use: sha256:{DIGEST}.",
        f"sha256 {DIGEST}",
        "3e010082-36fd-4c3e-b6cc-b51fd3ecc6bc",
        "secret not found: 3e010082-36fd-4c3e-b6cc-b51fd3ecc6bc",
        "dial tcp 10.0.0.1:8080: connection refused",
        "set warren_load_ca_file to the cluster's CA certificate.",
        "ansible_ssh_private_key_file=/root/.ssh/id",
        "go tool pprof http://127.0.0.1:9090/debug/pprof/goroutine?debug=2",
        "12 of 12 objectives passed: PASS",
        "PWD=/root",
        "docker run -p 8080:80 nginx",
        "worker-1@10.0.0.1",
        "ssh://git@host/x",
        "two\nlines\n\nand a third",
    ],
)
def test_what_is_no_secret_is_kept(text):
    assert masked(text) == text


@pytest.mark.parametrize(
    "text",
    [
        "invalid token: swordfish",
        "invalid token: expired-swordfish",
        "using secret: swordfish for the login",
        "using secret: swordfish user=bob",
        "invalid token: swordfish9 given twice",
        "bad password: swordfish given twice",
        "secret: swordfish given twice",
        "set db_secret: swordfish given twice",
    ],
)
def test_a_word_that_may_be_the_secret_is_masked(text):
    assert "swordfish" not in masked(text)


@pytest.mark.parametrize("value", ["/srv/build4711/key.json", "/srv/build4711", "build4711"])
def test_a_secret_that_shares_a_part_of_our_path_is_masked_only_elsewhere(value):
    secrets, ours = Secrets([value], paths=["/srv/build4711"]), "-e dir=/srv/build4711 writes /srv/build4711/2027/a.md"
    assert secrets.out_of(ours) == ours
    if value != "/srv/build4711":
        assert secrets.out_of(f"it is {value}, he said") == f"it is {REMOVED}, he said"


def test_json_stays_json():
    told = {"token": SECRET, "list": ["--password", SECRET], "note": f'he said "password={SECRET}"', "n": 3}
    assert json.loads(masked(json.dumps(told)))["n"] == 3
    assert SECRET not in masked(json.dumps(json.dumps(told)))


@pytest.mark.parametrize("value", KNOWN)
def test_a_known_value_is_found_in_whatever_it_was_packed(value):
    secrets = Secrets([value])
    packed = base64.b64encode(f"user:{value}".encode()).decode()
    forms = [value, quote(value), quote_plus(value), json.dumps(value), json.dumps(json.dumps(value)), packed]
    for form in forms:
        found = secrets.out_of(f"it is {form}, he said")
        assert value not in found
        assert REMOVED in found
        assert found.startswith("it is ")


@pytest.mark.parametrize("word", ["worker", "manager", "ansible", "managers", "container-records", "1234", "sandbox"])
def test_a_password_that_is_a_word_tears_nothing(word):
    secrets = Secrets([word])
    assert secrets.out_of(f"{word}-1 runs {word}s, id {word}") == f"{word}-1 runs {word}s, id {word}"
    assert secrets.out_of(f"password={word}") == f"password={REMOVED}"


def test_what_hosts_are_called_is_no_secret():
    assert Secrets(["node-17"], names=["node-17"]).out_of("node-17 is down") == "node-17 is down"


def test_a_line_of_a_known_key_is_one_too():
    body = "MIIEpAIBAAKCAQEAxyz0123456789"
    assert (
        Secrets([f"-----BEGIN-----\n{body}\n-----END-----"]).out_of(f"cannot parse {body}") == f"cannot parse {REMOVED}"
    )


@pytest.mark.parametrize("name", ["ansible_password", "ansible_ssh_pass", "vault_token", "db_passwd", "API_KEY"])
def test_names_that_are_secret(name):
    assert is_secret(name)


@pytest.mark.parametrize(
    "name", ["warren_load_client_key_file", "ansible_ssh_private_key_file", "passes", "compass", "warren_load_seed"]
)
def test_names_that_are_not(name):
    assert not is_secret(name)


@pytest.mark.slow
@given(st.text(max_size=200), st.text(min_size=6, max_size=20).filter(is_distinctive))
def test_no_known_value_is_ever_left(text, value):
    found = Secrets([value]).out_of(f"{text}{value}{text}")
    assert value.strip() not in found or value.strip() in REMOVED


@pytest.mark.slow
@pytest.mark.parametrize(
    "part",
    ["x-", "http://", "a:", "curl ", "token=", '\\"', "token (", "name: key", "key: a ", "://a:b", "Aa1", "0f", "-"],
)
def test_no_text_of_others_makes_a_search_slow(part):
    """0.2 MB take less than 1 s of CPU; a search that tries again from each place takes minutes."""
    begun = resource.getrusage(resource.RUSAGE_SELF).ru_utime
    masked(part * (200_000 // len(part)) + "@")
    assert resource.getrusage(resource.RUSAGE_SELF).ru_utime - begun < 10


@pytest.mark.parametrize("value", ["Correct horse9 Battery", 'ab"Cd9xyzzy', "Two  blanks9<here", "Front9 token=back"])
@pytest.mark.parametrize("before", ["password=", "--token ", "it is "])
def test_nothing_is_left_of_a_known_value_that_a_host_masked_by_form(before, value):
    for line in (value, " ".join(value.split()), json.dumps(value)[1:-1]):
        text = masked(f"{before}{line} failed")
        assert Secrets([value]).out_of(text) == f"{before}{REMOVED} failed"


@pytest.mark.parametrize(
    ("start", "part"),
    [
        *(("", part) for part in ("key:", "token:[", "eyJ-", "\x9d")),
        *((start, part) for start in ("token=", 'token=\\"') for part in ("\\", " ")),
    ],
)
def test_the_work_grows_with_the_length_and_not_with_its_square(start, part):
    def work(length):
        text = start + part * (length // len(part))
        return min(
            timeit.repeat(lambda: masked(untrusted.sanitise_text(text)), timer=time.thread_time, number=1, repeat=3)
        )

    assert work(16_000) < 80 * work(1000)  # 16 times as much if linear, 256 times if quadratic


def cpu_seconds(work):
    return min(timeit.repeat(work, timer=time.thread_time, number=1, repeat=3))


LOG = "2027/01/05 09:12:03 Rollback failed: tx closed\n" * 4000


def test_one_line_does_not_slow_the_others():
    assert cpu_seconds(lambda: masked(f"{LOG}09:12:07Z INF ready")) < 3 * cpu_seconds(lambda: masked(LOG))


def test_the_work_does_not_grow_with_the_number_of_values():
    few, many = (Secrets(f"{number:05}-Made-Up" for number in range(count)) for count in (100, 3000))
    assert cpu_seconds(lambda: many.out_of(LOG)) < 4 * cpu_seconds(lambda: few.out_of(LOG))


@pytest.mark.parametrize(
    ("value", "text", "expected"),
    [
        ("--pass=p@ss!Word", "bad p@ss!Word here", "bad * here"),
        ("-pMade!Up", "denied for Made!Up.", "denied for *."),
        ("exec app --salt 'Made!Up'", "salt Made!Up", "salt *"),
        ("postgres://me:Made!Up@db/x", "as me with Made!Up", "as me with *"),
        ("https://hooks.example/T0/MadeUp2hook", "no hook MadeUp2hook", "no hook *"),
        ("MadeUpLongSalt", 'env "MadeUpLon" (UNKNOWN)', 'env "*" (UNKNOWN)'),
        ("correct horse battery", "env correct ho...", "env *..."),
        ("MadeUpLongSalt", "MadeUp…Salt failed", "*…* failed"),
        ('Made<&>"Up', r'"Made\u003c\u0026\u003e\"Up"', '"*"'),
        ("Mäde\tUp!", r"M\303\244de\tUp!", "*"),
        ("Mäde\tUp!", r"M\xe4de Up!", "*"),
        ("Made\x01Up!", r"Made\x01Up!", "*"),
    ],
)
def test_a_quoted_part_or_an_escaped_form_is_found(value, text, expected):
    assert Secrets([value]).out_of(text) == expected.replace("*", REMOVED)


@pytest.mark.parametrize(
    ("value", "text"),
    [
        ("/pause", "registry.k8s.io/pause:3.9"),
        ("--inventory", "ansible-playbook --inventory hosts"),
        ("127.0.0.1", "dial 127.0.0.1:8080"),
        ("127.0.0.1:5432/db", "dial 127.0.0.1:8080 at 127.0.0.1"),
        ("0.001000", "took 0.001000 s"),
        ("2027-01-05", "2027-01-05T09:12:07Z"),
        ("worker-12", "worker-12 is down"),
        ("https://hooks.example/T0", "see https://example.org or https://"),
        ("connection refused: try again", "connection refused by the host"),
    ],
)
def test_common_values_and_chance_beginnings_tear_nothing(value, text):
    assert Secrets([value]).out_of(text) == text


@pytest.mark.parametrize("line", ["2027-01-05T09:12:07Z ready", "key not found", "bad private key", "token=abc"])
def test_a_keyword_sends_only_its_own_line_through_the_patterns(monkeypatch, line):
    searched, compiled = [], masking._compiled

    def recording(pattern):
        def sub(replacement, text):
            searched.append(len(text) if pattern != masking._HEXADECIMAL else 0)
            return compiled(pattern).sub(replacement, text)

        return SimpleNamespace(sub=sub, match=compiled(pattern).match)

    monkeypatch.setattr(masking, "_compiled", recording)
    monkeypatch.setattr(masking, "_line_patterns", masking._line_patterns.__wrapped__)
    log = "09:12:03 Rollback failed: tx closed\n" * 100
    assert masked(f"{log}{line}\n{log}") == f"{log}{line.replace('abc', REMOVED)}\n{log}"
    assert max(searched) <= len(line + REMOVED)
