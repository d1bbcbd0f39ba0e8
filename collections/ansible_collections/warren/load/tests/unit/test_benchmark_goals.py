# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

import pytest

from ansible_collections.warren.load.tests.benchmark.goals import holds


@pytest.mark.parametrize(
    ("value", "today", "passes", "said"),
    [(1, 0, True, "holds"), (1.1, 0, False, "MISSED"), (3, 2, True, "misses the goal"), (3.1, 2, False, "MISSED")],
)
def test_a_known_miss_is_printed_and_fails_only_if_it_gets_worse(capsys, value, today, passes, said):
    assert holds("a time", value, "s", 1, today) == passes
    assert f"(goal 1): {said}" in capsys.readouterr().out


def test_a_good_time_for_a_wrong_result_fails(capsys):
    assert not holds("a time", 1, "s", 1, 2, correct=False)
    assert "MISSED" in capsys.readouterr().out
