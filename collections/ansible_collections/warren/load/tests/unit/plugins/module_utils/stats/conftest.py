# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import importlib

import pytest


@pytest.fixture
def stats():
    """SciPy's statistics. They take a second to import, so only the workers that run these tests should."""
    return importlib.import_module("scipy.stats")
