# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.findings.rules import find


@pytest.mark.parametrize(
    ("reason", "remedy"),
    [
        (
            'runtime "io.containerd.runc.v2" binary not installed "containerd-shim-runc-v2"',
            "Install containerd and runc",
        ),
        ("start failed: unsupported shim version (3): not implemented", "too new"),
    ],
)
def test_a_missing_or_unsupported_shim_has_its_remedy(reason, remedy):
    reasons = [{"text": f"failed to start shim: {reason}", "count": 9, "processes": ["manager-1"]}]
    failed = {"is_cause": True, "started": 0, "expected": 3, "attempts": 9, "reasons": reasons}
    (advice,) = (finding.advice for finding in find({"measurements": {"failed_starts": failed}}) if finding.advice)
    assert remedy in advice
    assert advice.endswith("with --external-containerd.")
