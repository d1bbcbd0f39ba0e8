#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: profile_view
short_description: Print a Go profile
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Prints the same numbers as C(go tool pprof) with C(-top), C(-top -cum), C(-list) and C(-peek), and can also group by
    package or stack. The module needs neither Go nor the source code, so it shows line numbers without the source text.
  - A heap profile contains only a sample of the allocations, so each figure has a 95 % confidence interval.
    Statistically significant growth is marked. A profile that is subtracted from itself shows no change.
  - Runs on the controller.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
attributes:
  check_mode:
    description: Can run in check mode.
    support: full
options:
  file:
    description: A profile from M(warren.load.profile) or from any Go program.
    type: path
    default: ""
  view:
    description:
      - V(top) sorts functions by their own cost, and V(cum) by their cost including callees.
      - V(packages) groups by package. V(stacks) groups by call stack, which is useful for goroutine profiles.
      - V(list) shows the lines of O(function), and V(peek) its callers and callees.
    type: str
    choices: [top, cum, packages, list, peek, stacks]
    default: top
  function:
    description:
      - A regular expression for the functions that V(list) and V(peek) show, or whose V(stacks) to show.
      - Any operator but the dot needs the Python package google-re2.
    type: str
    default: ""
  base:
    description: A profile of the same kind to subtract. Percentages refer to the difference, as with C(-base).
    type: path
    default: ""
  diff_base:
    description: Like O(base), but percentages refer to the subtracted profile, as with C(-diff_base).
    type: path
    default: ""
  sample_type:
    description: The sample type to show, such as V(alloc_space). By default the profile's default type.
    type: str
    default: ""
  rows:
    description: How many rows are printed at most. V(0) prints all.
    type: int
    default: 20
"""

EXAMPLES = r"""
- name: Show the manager's CPU time by function
  warren.load.profile_view:
    file: results/latest/profiles/manager-1-load-cpu.pb.gz
    view: cum

- name: Show the growth of the heap
  warren.load.profile_view:
    file: results/latest/profiles/manager-1-after-heap.pb.gz
    base: results/latest/profiles/manager-1-baseline-heap.pb.gz
"""

RETURN = r"""
rows:
  description:
    - All rows of the view, as integers in the unit of the sample type. For heaps, C(low) and C(high) are the bounds of
      the confidence interval of C(flat) or C(value). C(cum_low) and C(cum_high) are the same bounds for C(cum).
    - When two live heaps are compared, C(significant) says whether C(flat) grew by more than sampling error. In the
      view V(stacks), rows also have the goroutines' C(labels).
  returned: success
  type: list
  elements: dict
  sample:
    - name: github.com/cuemby/warren/pkg/storage.(*BoltStore).ListContainers.func1
      flat: 1048576
      cum: 4194304
      inlined: ""
      low: 524288.0
      high: 1835008.0
      cum_low: 3145728.0
      cum_high: 5505024.0
"""
