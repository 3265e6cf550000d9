// The periods in which the node is asked for the curve and the calendar.

import { DAY, HOUR, MINUTE } from "./time.js";

/** @typedef {{name: string, spanMs: number, rowMs: number}} Horizon */

/** @type {Horizon[]} */
export const horizons = [
  { name: "6 h", spanMs: 6 * HOUR, rowMs: 15 * MINUTE },
  { name: "24 h", spanMs: DAY, rowMs: 30 * MINUTE },
  { name: "3 d", spanMs: 3 * DAY, rowMs: HOUR },
  { name: "7 d", spanMs: 7 * DAY, rowMs: 4 * HOUR },
  { name: "30 d", spanMs: 30 * DAY, rowMs: DAY },
  { name: "90 d", spanMs: 90 * DAY, rowMs: DAY },
];

/**
 * The edges of a horizon's rows, at round times of the local clock. The first row contains `now`.
 *
 * @param {Horizon} horizon
 * @param {number} now
 * @returns {number[]}
 */
export function edgesOf({ spanMs, rowMs }, now) {
  const today = new Date(now);
  const rowMinutes = rowMs / MINUTE;
  const firstMinute = Math.floor((today.getHours() * 60 + today.getMinutes()) / rowMinutes) * rowMinutes;
  const edges = Array.from({ length: spanMs / rowMs + 1 }, (_, row) =>
    new Date(today.getFullYear(), today.getMonth(), today.getDate(), 0, firstMinute + row * rowMinutes).getTime());
  // The hour that daylight saving time skips gives the times of the next hour again.
  return [...new Set(edges)].sort((a, b) => a - b);
}
