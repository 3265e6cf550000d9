// What a provider has earned on each of the last days.

import { currency, state } from "../core/state.js";
import { roundMicros } from "../lib/money.js";
import { boxes } from "../lib/paths.js";
import { linear, ticks } from "../lib/scales.js";
import { day } from "../lib/time.js";
import { Plot } from "./plot.js";

/** The axis reaches at least one unit, so that a first cent does not fill the chart. */
const LOWEST_TOP_MICROS = 1_000_000;

/**
 * @param {Plot} plot
 * @returns {{points: object[], summary: string, empty: string}}
 */
function draw(plot) {
  const days = state.standing?.days ?? [];
  const amounts = days.map(({ earned_micros: earned }) => Number(earned));
  const { left, right, top, bottom } = plot.area;
  const lowest = Math.min(0, ...amounts);
  const highest = Math.max(LOWEST_TOP_MICROS, ...amounts);
  const scaleY = linear(lowest, highest, bottom, top);
  const step = (right - left) / days.length;
  const points = days.map((one, index) => ({ ...one, x: left + (index + 0.5) * step }));
  plot.axisY(ticks(lowest, highest, 4), scaleY, (value) => roundMicros(Math.round(value)));
  plot.axisX(points.map(({ x, start_ms: start }) => ({ x, text: day(start).slice(4) })), 64);
  plot.path("body up", boxes(amounts.map((amount, index) => ({
    x: points[index].x - step * 0.4,
    y: scaleY(Math.max(0, amount)),
    width: step * 0.8,
    height: Math.abs(scaleY(amount) - scaleY(0)),
  }))));
  const total = amounts.reduce((sum, amount) => sum + amount, 0);
  return {
    points,
    summary: `${roundMicros(total)} ${currency()} in ${days.length} days`,
    empty: amounts.some(Boolean) ? "" : "Nothing earned in these days.",
  };
}

/** @returns {HTMLElement} */
export function earningsChart() {
  const describe = (point) => [day(point.start_ms), `${roundMicros(point.earned_micros)} ${currency()} before tax`];
  const margin = { left: 56, top: 22 };
  return new Plot({ className: "earnings", label: "Earnings by day", topics: ["standing"], margin, draw, describe }).element;
}
