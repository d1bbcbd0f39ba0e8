# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the sampler's CSV files."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler import resource_sampling, series_files


@pytest.mark.parametrize("cut", ["2.0", "2.00,m,7,a,10485", "2.00,m,7,a,1048576,524288,0.10,3,1"])
def test_a_line_that_was_cut_off_is_left_out(tmp_path, cut):
    """Also if it looks whole: its last number may have been longer."""
    path = tmp_path / "resources.csv"
    path.write_text(f"{resource_sampling.COLUMNS}\n1.00,m,7,a,1048576,524288,0.10,3,1\n{cut}")
    assert series_files.read_series(str(path))["m"].times == [1.0]
    assert series_files.read_series(str(tmp_path / "nothing")) == {}
