# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the end of a log without the secrets in it.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import re
from collections.abc import Callable

from ansible_collections.warren.load.plugins.module_utils import untrusted
from ansible_collections.warren.load.plugins.module_utils.masking import masked

CONTEXT_BYTES = 16384  # more than any secret takes together with its heading


def masked_end(read_end: Callable[[int], bytes], size: int) -> str:
    """Return at most ``size`` characters from the end of a log, masked. ``read_end`` returns the log's last bytes.

    A secret is recognised only as a whole, or by its heading, so more is read and masked than is returned. The result
    begins with a whole line or word, because the controller has further secrets to find in it.
    """
    content = read_end(size + CONTEXT_BYTES)
    text = masked(untrusted.sanitise_text(content.decode("utf-8", "replace")))
    cut = max(len(text) - size, CONTEXT_BYTES if len(content) >= size + CONTEXT_BYTES else 0)
    if not cut:
        return text
    boundary = re.compile(r"\n(?!\Z)").search(text, cut - 1) or re.compile(r"\s").search(text, cut - 1)
    return text[boundary.end() :] if boundary else ""
