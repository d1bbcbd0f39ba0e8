# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect the known defects in a run's measurements.

A rule returns a Sighting with a count if the defect showed, one without if the run would have shown it, and None if
the measurements cannot tell. A sighting without a count is `absent` only in the defect's reproducer, whose load shows a
half-done fix. Comparisons use those of other runs to find a relapse.

This package states the rules and their thresholds. docs/known-defects.md tells users what each defect is, and what
`seen`, `absent` and `not tested` mean.

Cases with another explanation are subtracted from the count. They can prevent `absent`, but the others still count.
"""
