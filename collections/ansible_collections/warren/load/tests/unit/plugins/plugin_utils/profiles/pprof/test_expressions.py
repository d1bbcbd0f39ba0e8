# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.profiles.pprof import profile
from ansible_collections.warren.load.plugins.plugin_utils.profiles.pprof.profile import ProfileError, matching

# What Go's regexp says of them: an expression, texts that it matches as a whole, and texts that it does not.
EXPRESSIONS = [
    (r"[[:alpha:]]+\.work", "main.work", "m1.work"),
    (r"[^[:^alpha:]]", "a", "1"),
    (r"\pL+[\PL]", "käse1", "1a"),
    (r"\p{Lu}\p{^Lu}", "Aa", "AA aa"),
    (r"main\.work\z", "main.work", "main.works"),
    (r"\Qa.b*\E+", "a.b* a.b**", "axb"),
    (r"\x{41}[\x{42}-D]\x45\106", "ABEF ADEF", "AEEF"),
    (r"a(?i)b|c", "ab aB c C", "A Ab"),
    (r"(a(?i)b|c)d", "aBd Cd", "aBD"),
    (r"(?i)a(?-i)b(?s:.)", "Abx", "ABx"),
    (r"(?i:a)b", "Ab", "AB"),
    (r"(?i)É", "é", "e"),
    (r"(?U)a+(?U:b)", "aab", "b"),
    (r"(?P<one>a)(?<two>b)", "ab", "a"),
    (r"x{,5}[]a]", "x{,5}] x{,5}a", "xxa"),
    (r"[[&&||~~(?i)]+", "[&|~(?i)", "I"),
    (r"[--0][+--]", "/,", "a,"),
    (r"\(\*Store\)\.Get", "(*Store).Get", "Store.Get"),
    (r"\w+\d", "a1", "é1"),
    (r"[^\W\d]+\D", "ab", "1b éb"),
    (r"a{2}b{1,}c{0,1}?d{0}", "aab aabbbc", "ab aabcc aabd"),
    (r"(a|)*b|", "aab b", "a"),
    (r"a\b.\Bb?", "a- a-", "ab a-b"),
    (r"^a$|(?m)c$", "a c", "ca"),
]


@pytest.mark.parametrize(("expression", "good", "bad"), EXPRESSIONS, ids=[each[0] for each in EXPRESSIONS])
def test_it_matches_what_it_does_in_go(expression, good, bad):
    assert matching(f"^({expression})$", [*good.split(), *bad.split()]) == set(good.split())


def test_places_within_a_text():
    lines = ["a\nb", "b\na", "b\n"]
    assert matching("b$", lines) == {"a\nb"}
    assert matching("(?m)^b$", lines) == set(lines)
    assert matching("^b.", lines) == set()
    assert matching("(?s)^b.", lines) == {"b\na", "b\n"}


@pytest.mark.parametrize(
    "expression",
    [
        *("(", ")", "[a", "a\\", "*", "(|+)", "a**", "a++", "a{2}{3}", "a{1001}", "a{3,2}", "(?=a)", r"(a)\1", r"a\Z"),
        *(r"\p{Nobody}", r"\x{110000}", r"\q"),
        *("((((a{100}){100}){100}){100}){100}", "((((){1000}){1000}){1000}){1000}"),
    ],
)
def test_what_go_refuses_is_refused(expression):
    with pytest.raises(ProfileError):
        matching(expression, ["a"])


@pytest.mark.parametrize("expression", ["(a+)+$", "^(a|a)*$", "(a*)*b", "(.*.*.*.*.*)*=$"])
def test_no_expression_takes_longer_than_its_length_times_that_of_the_text(expression):
    """Python's re would take 2¹⁰⁰⁰ steps."""
    assert matching(expression, ["a" * 1000 + "!"]) == set()


def test_an_expression_that_is_too_large_is_refused():
    with pytest.raises(ProfileError, match="too large"):
        matching(r"\pL{1000}", [])


def test_deep_groups_are_no_crash():
    assert matching("(" * 5000 + ")" * 5000, ["a"]) == {"a"}


def test_a_search_that_takes_too_long_is_refused(monkeypatch):
    monkeypatch.setattr(profile, "MAX_SEARCH_SECONDS", 0.02)
    names = [f"{number:b}".translate({48: "a", 49: "b"}) * 999 for number in range(1000)]
    with pytest.raises(ProfileError, match="too long"):
        matching("a[ab]{900}c", names)  # a state for each of 2⁹⁰⁰ texts
