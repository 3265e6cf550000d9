// The calendar of one class as a bar that shows how many GPUs are sold and free over time.

import { h, setAttribute } from "../core/dom.js";
import { steps } from "../lib/paths.js";
import { linear } from "../lib/scales.js";

/**
 * @typedef {object} CalendarRow
 * @property {number} start_ms
 * @property {number} end_ms
 * @property {number} sold_gpu_seconds
 * @property {number} free_gpu_seconds
 * @property {number} booked_micros
 */

const HEIGHT = 34;
/** The width of a bar's drawing in pixels, which is stretched to the actual width. */
const WIDTH = 1000;

/**
 * The paths of a bar, with each row's average number of GPUs: sold at the bottom, free above it.
 *
 * @param {CalendarRow[]} rows
 * @returns {{free: string, sold: string}}
 */
export function barShapes(rows) {
  const sold = (row) => row.sold_gpu_seconds / (row.end_ms - row.start_ms);
  const all = (row) => sold(row) + row.free_gpu_seconds / (row.end_ms - row.start_ms);
  const scaleX = linear(rows[0].start_ms, rows.at(-1).end_ms, 0, WIDTH);
  const scaleY = linear(0, Math.max(...rows.map(all)), HEIGHT, 2);
  const stack = (top) => rows.map((row) => ({
    x0: scaleX(row.start_ms), x1: scaleX(row.end_ms), y: top(row) > 0 ? scaleY(top(row)) : null,
  }));
  return { free: steps(stack(all), HEIGHT), sold: steps(stack(sold), HEIGHT) };
}

/** A bar, drawn by `update(rows)`. */
export function bar() {
  const paths = { free: h("svg:path", { class: "gantt-free" }), sold: h("svg:path", { class: "gantt-sold" }) };
  const element = h("svg:svg", {
    class: "gantt-bar", viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: "none", "aria-hidden": "true",
  }, paths.free, paths.sold);
  element.update = (rows) => {
    const shapes = barShapes(rows);
    for (const [name, path] of Object.entries(paths)) setAttribute(path, "d", shapes[name] || "M0 0");
  };
  return element;
}
