// The panels around the depth chart and the candles.

import { h, setText } from "../core/dom.js";
import { now, state } from "../core/state.js";
import { CANDLES, showClass } from "../core/sync.js";
import { candleChart } from "../charts/candles.js";
import { depthChart } from "../charts/depth.js";
import { HOUR, MINUTE, moment, span } from "../lib/time.js";
import { segments } from "../ticket/fields.js";
import { onView, panel } from "./ui.js";

const INTERVALS = [[MINUTE, "1 m"], [5 * MINUTE, "5 m"], [15 * MINUTE, "15 m"], [HOUR, "1 h"], [4 * HOUR, "4 h"],
  [24 * HOUR, "1 d"]];

export function depthPanel() {
  const legend = h("ul", { class: "legend" }, h("li", { class: "bid", text: "wanted" }),
    h("li", { class: "ask", text: "offered" }));
  return panel("Depth", { className: "depth-panel", tools: [legend] }, depthChart().element);
}

/** @returns {string} The periods in the chart whose trades the node may have missed; empty if there are none. */
function gapText() {
  const periods = (state.status?.unknown_periods ?? [])
    .filter((period) => period.end_ms > now() - CANDLES * state.interval)
    .map(({ start_ms: start, end_ms: end }) => (start === 0 ? `before ${moment(end, now())}` : span(start, end, now())));
  return periods.length > 0 ? `Your node may have missed trades: ${periods.join(", ")}.` : "";
}

export function candlePanel() {
  const choice = segments("Interval", INTERVALS.map(([length, name]) => [String(length), name]), String(state.interval),
    (value) => showClass(state.gpuClass, Number(value)));
  const legend = h("ul", { class: "legend" }, h("li", { class: "index", text: "index" }));
  const gaps = h("small", { class: "note" });
  onView("market", ["candles", "status"], () => setText(gaps, gapText()));
  return panel("Candles", { className: "candle-panel", tools: [legend, choice] }, candleChart().element, gaps);
}
