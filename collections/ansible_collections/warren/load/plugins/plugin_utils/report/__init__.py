# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the report of a run, and render any report as text, Markdown, HTML or JUnit XML.

Runs, comparisons, scorecards and histories all build a Report (model.py) and know no format. banner.py, markdown.py,
html/layout.py and junit.py render it.
"""
