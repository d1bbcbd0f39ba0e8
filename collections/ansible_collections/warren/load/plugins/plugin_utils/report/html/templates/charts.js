// Copyright: (c) 2026, warren.load contributors
// GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
// SPDX-License-Identifier: GPL-3.0-or-later

// Draws each figure of {id: {data, layout}} into the element with the id "chart-<id>".
async function drawCharts(figures) {
  for (const [id, figure] of Object.entries(figures)) {
    await Plotly.newPlot(document.getElementById(`chart-${id}`), figure.data, figure.layout, { responsive: true });
  }
  document.body.dataset.drawn = "true";
}
