// What each API token has spent in a month, and what it has left.

import { get } from "../core/api.js";
import { h, setAttribute, setText } from "../core/dom.js";
import { now } from "../core/state.js";
import { centsText, roundMicros } from "../lib/money.js";
import { duration, moment } from "../lib/time.js";
import { explainQuestion } from "../ticket/dialog.js";
import { monthInput } from "../ticket/fields.js";
import { list, onView, panel } from "./ui.js";

/**
 * @param {{spend_micros: number, period_ms?: number}} token
 * @returns {string}
 */
function budgetText(token) {
  return `${roundMicros(token.spend_micros)} ${token.period_ms ? `in ${duration(token.period_ms)}` : "in total"}`;
}

/**
 * @param {{expiry_ms?: number}} token
 * @returns {string}
 */
function validityText({ expiry_ms: expiry, needs_rotation: needsRotation }) {
  if (needsRotation) return "after a rotation";
  if (!expiry) return "yes";
  return expiry > now() ? `until ${moment(expiry, now())}` : "no";
}

/** @returns {HTMLElement} Hidden while there are no tokens. */
export function teamPanel() {
  const rows = list("Tokens", (token) => token.name, [
    ["Token", "strong", (token) => token.name],
    ["Spent in the month", "number", (token) => centsText(token.month_micros)],
    ["Left", "number", (token) => roundMicros(token.left_micros)],
    ["Budget", "", budgetText],
    ["Valid", "", validityText],
  ]);
  const month = monthInput({ "aria-label": "Month of the team's spending" });
  const problem = h("p", { class: "empty-line", hidden: true });
  const element = panel("Team", { tools: [month] }, rows, problem);
  setAttribute(element, "hidden", true);

  let latest = 0;
  async function load() {
    if (!month.checkValidity()) return;
    const turn = (latest += 1);
    const answer = await get(`tokens?month=${month.value}`).catch(explainQuestion);
    if (turn !== latest) return;
    const hasFailed = typeof answer === "string";
    rows.show(hasFailed ? [] : answer);
    setText(problem, hasFailed ? answer : "");
    setAttribute(problem, "hidden", !hasFailed);
    if (!hasFailed) setAttribute(element, "hidden", answer.length === 0);
  }
  month.addEventListener("change", load);
  onView("money", ["accounts"], load);
  return element;
}
