# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A small part of what `make fuzz` does, always with the same inputs."""

from __future__ import annotations

import pytest
from hypothesis import HealthCheck, Phase, given, settings

from ansible_collections.warren.load.tests.fuzz.parsers import PARSERS, examine


@pytest.mark.slow
@pytest.mark.parametrize("parser", PARSERS, ids=lambda parser: parser.name)
def test_what_is_given_is_read_or_refused_with_a_sentence(parser):
    @settings(
        max_examples=100, derandomize=True, phases=(Phase.generate,), suppress_health_check=[HealthCheck.too_slow]
    )
    @given(parser.inputs)
    def check(wild):
        examine(parser, wild)

    check()
