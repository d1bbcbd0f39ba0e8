// Copyright: (c) 2026, warren.load contributors
// GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
// SPDX-License-Identifier: GPL-3.0-or-later

// Draws each figure of {id: {data, layout}} into the element with the id "chart-<id>".
// Figures with layout.meta.time share their zoom. Colors follow the color scheme.
async function drawCharts(figures) {
  const MARGIN = { l: 58, r: 14, t: 26, b: 30, pad: 2 }; // the same for all time charts, so that they line up
  const PRINT_WIDTH = 660; // px that fit on A4 and Letter
  const dark = matchMedia("(prefers-color-scheme: dark)");
  const config = {
    displaylogo: false,
    modeBarButtons: [["zoomIn2d", "zoomOut2d", "resetScale2d"]],
    showTips: false,
    doubleClick: "reset",
  };
  const charts = Object.entries(figures)
    .map(([id, figure]) => ({ element: document.getElementById(`chart-${id}`), figure }))
    .filter((chart) => chart.element);
  const timed = charts.filter((chart) => chart.figure.layout.meta?.time);
  const whole = timed[0]?.figure.layout.xaxis.range;
  let range = whole;
  let printing = false;

  function template() {
    const night = dark.matches && !printing;
    const [color, grid, paper] = night ? ["#d5dae1", "#8b949e33", "#1c2128"] : ["#30363d", "#59636e26", "#ffffff"];
    const axis = { gridcolor: grid, zerolinecolor: grid, linecolor: grid, title: { standoff: 6 }, exponentformat: "none" };
    return {
      layout: {
        font: { color, size: 12, family: getComputedStyle(document.body).fontFamily },
        paper_bgcolor: "rgba(0,0,0,0)",
        plot_bgcolor: "rgba(0,0,0,0)",
        margin: MARGIN,
        showlegend: false,
        // Dragging would keep a finger from scrolling the page.
        dragmode: matchMedia("(pointer: coarse)").matches ? false : "zoom",
        legend: { orientation: "h", traceorder: "normal", x: 0, y: 0, yref: "container", yanchor: "bottom" },
        hoverlabel: { bgcolor: paper, bordercolor: "#858e9b", font: { color }, namelength: -1 },
        modebar: { bgcolor: paper, color: "#858e9b", activecolor: color },
        xaxis: { ...axis, ticks: "outside", tickcolor: grid, automargin: "bottom", spikethickness: 1 },
        yaxis: axis,
      },
    };
  }

  const inView = (x, size) => Math.max(range[0], Math.min(x, range[1] - size));

  // Names as many spans above the plot as fit side by side: faults first, then the longest steps.
  function spanLabels(spans, pixels) {
    const taken = [];
    const labels = [];
    const rank = (span) => (span.kind === "fault" ? Number.MAX_VALUE : span.x1 - span.x0);
    for (const span of [...spans].sort((a, b) => rank(b) - rank(a))) {
      if (span.x1 < range[0] || span.x0 > range[1]) continue;
      const size = (span.name.length * 6.2 + 6) / pixels;
      const start = Math.max(span.x0, range[0]);
      const after = taken.filter(([a, b]) => a <= start && start < b && b + size < span.x1).map(([, b]) => b);
      const x = [start, ...after, start - size * 0.9]
        .map((x) => inView(x, size))
        .filter((x) => x >= start - size / 2 || span.x1 - span.x0 < size)
        .find((x) => taken.every(([a, b]) => x + size * 0.89 <= a || x >= b));
      if (x === undefined) continue;
      taken.push([x, x + size]);
      const font = { size: 11, ...(span.kind === "fault" && { color: "#e5383b", weight: 700 }) };
      labels.push({ text: span.name, x, xanchor: "left", y: 1, yref: "paper", yanchor: "bottom", showarrow: false, font });
    }
    return labels;
  }

  // Plotly's automatic margins would draw each chart twice, and shrink the plot when the legend wraps.
  function reserveLegend(layout, data, width) {
    const names = data.filter((trace) => trace.name && trace.showlegend !== false).map((trace) => trace.name);
    const sizes = names.map((name) => 48 + 7 * name.length);
    const room = width - MARGIN.l - MARGIN.r;
    const columns = Math.max(1, Math.floor(room / Math.max(1, ...sizes)));
    const rows = sizes.reduce((a, b) => a + b, 0) < room ? 1 : Math.ceil(names.length / columns);
    const below = MARGIN.b + (layout.xaxis.title ? 18 : 0);
    const legend = 20 * rows + 16;
    layout.height += legend - 36;
    layout.margin = { b: below + legend, autoexpand: false };
    const plot = layout.height - MARGIN.t - layout.margin.b;
    layout.legend = { yref: "paper", y: -below / plot, yanchor: "top", maxheight: legend + 10 };
  }

  function draw(chart) {
    const { element, figure } = chart;
    const width = printing ? PRINT_WIDTH : element.clientWidth || PRINT_WIDTH;
    const layout = { ...structuredClone(figure.layout), template: template(), width, uirevision: "kept" };
    const time = layout.meta?.time;
    if (time) {
      Object.assign(layout.xaxis, { range: [...range], uirevision: String(range), minallowed: 0, maxallowed: whole[1] });
      const pixels = (width - MARGIN.l - MARGIN.r) / (range[1] - range[0]);
      // The timeline's row labels stay inside the plot at any width and zoom.
      const rows = (layout.annotations ?? []).map((row) => ({ ...row, x: inView(row.x, (row.text.length * 7) / pixels) }));
      layout.annotations = [...rows, ...spanLabels(layout.meta.spans, pixels)];
    }
    if (layout.showlegend && !layout.yaxis.automargin) reserveLegend(layout, figure.data, width);
    chart.width = width;
    return Plotly.react(element, figure.data, layout, { ...config, displayModeBar: time && !printing ? "hover" : false });
  }

  function zoomed(chart, change) {
    if (!Object.keys(change).some((key) => key.startsWith("xaxis."))) return;
    const dragged = "xaxis.range[0]" in change || "xaxis.range[1]" in change;
    const next = dragged ? [...chart.element.layout.xaxis.range] : whole;
    range = "xaxis.range" in change ? [...change["xaxis.range"]] : next;
    timed.forEach(draw);
  }

  for (const chart of charts) {
    await draw(chart);
    if (timed.includes(chart)) chart.element.on("plotly_relayout", (change) => zoomed(chart, change));
  }
  dark.addEventListener("change", () => charts.forEach(draw));
  for (const event of ["beforeprint", "afterprint"]) {
    addEventListener(event, () => {
      printing = event === "beforeprint";
      charts.forEach(draw);
    });
  }
  let timer;
  new ResizeObserver(() => {
    clearTimeout(timer);
    const resized = (chart) => !printing && chart.element.clientWidth && chart.element.clientWidth !== chart.width;
    timer = setTimeout(() => charts.filter(resized).forEach(draw), 100);
  }).observe(document.body);
  document.body.dataset.drawn = "true";
}
