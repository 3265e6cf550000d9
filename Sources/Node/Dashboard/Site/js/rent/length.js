// Choosing when a new rental ends: after a duration or when the renter stops it, and whether it ends when it is idle.

import { h, setAttribute } from "../core/dom.js";
import { currency } from "../core/state.js";
import { DAY, HOUR, MINUTE, duration } from "../lib/time.js";
import { positiveAmountIn } from "../portfolio/inputs.js";
import { check, field, number, select } from "../ticket/fields.js";
import { durationField } from "./checkout.js";

/** The node shortens this to what the budget, the free hours and the renter's cover allow. */
const LONGEST_OPEN_ENDED_MS = 365 * DAY;
const OPEN_ENDED_IDLE_MS = 30 * MINUTE;

/**
 * @param {number} initialMs The duration to suggest.
 * @param {number} [initialIdleMs]
 * @returns {{element: HTMLElement, read: function(): object}} `read` returns a purchase request's `duration_ms`,
 *   `at_most_micros` and `stop_idle_ms`, and throws for invalid input.
 */
export function lengthFields(initialMs, initialIdleMs = 0) {
  const openEnded = check("Until I stop it", "open-ended");
  const isOpenEnded = () => openEnded.control.checked;
  const length = durationField("Duration", initialMs);
  const budget = number();
  const budgetField = field(`Most to spend in ${currency()}`, budget);
  budgetField.hidden = true;

  const limits = [...new Set([0, OPEN_ENDED_IDLE_MS, HOUR, 4 * HOUR, initialIdleMs])];
  const idle = select(limits.map((limitMs) => [limitMs, limitMs ? `After ${duration(limitMs)}` : "Never"]));
  idle.value = initialIdleMs;
  const idleField = field("Stop when idle", idle,
    "A login, traffic, or work on the GPU, processor, disk or network counts as use. A tunnel without traffic does not.");
  let isIdleChosen = initialIdleMs > 0;
  idle.addEventListener("input", () => {
    isIdleChosen = true;
  });

  openEnded.addEventListener("input", () => {
    setAttribute(length.element, "hidden", isOpenEnded());
    setAttribute(budgetField, "hidden", !isOpenEnded());
    // Without an idle limit, a forgotten machine would spend the whole budget.
    if (!isIdleChosen) idle.value = isOpenEnded() ? OPEN_ENDED_IDLE_MS : 0;
  });

  const read = () => {
    const idleMs = Number(idle.value) || undefined;
    if (!isOpenEnded()) return { duration_ms: length.read(), stop_idle_ms: idleMs };
    const budgetMicros = positiveAmountIn(budget, "most to spend");
    if (!budgetMicros) throw new Error("Enter the most that you want to spend.");
    return { duration_ms: LONGEST_OPEN_ENDED_MS, at_most_micros: budgetMicros, stop_idle_ms: idleMs };
  };
  return { element: h("div", { class: "stack" }, openEnded, length.element, budgetField, idleField), read };
}
