# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plan the parts of qualify.yml, and turn their results into a scorecard.

parts.py plans the runs. excuses.py removes the misses that known defects explain, and concludes again. failures.py
sorts the rest into rows, and scores.py gives each row its state. overall_verdict.py combines the parts into one
verdict, and scorecard.py builds the report.
"""
