// Copyright: (c) 2026, warren.load contributors
// GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
// SPDX-License-Identifier: GPL-3.0-or-later

// Unpacks Plotly and draws the charts. The page's policy allows the unpacked script by its hash.
async function loadCharts() {
  const text = (id) => document.getElementById(id).textContent;
  const status = document.getElementById("charts-status");
  status.textContent = "Drawing the charts…";
  try {
    const binary = atob(text("plotly-gzip"));
    const bytes = new Uint8Array(binary.length);
    for (let i = 0; i < binary.length; i++) bytes[i] = binary.charCodeAt(i);
    const script = document.createElement("script");
    script.textContent = await new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))).text();
    document.head.append(script);
    await drawCharts(JSON.parse(text("chart-data")));
    status.hidden = true;
  } catch (error) {
    status.textContent = `The charts could not be drawn (${error.message}). Their data is in the tables below.`;
    throw error;
  }
}

loadCharts();
