// The node's sentences about a rental.

import { h } from "../core/dom.js";
import { now } from "../core/state.js";
import { conditionText } from "../lib/leases.js";
import { section } from "../wallet/section.js";

/** The kinds whose advice names a command for which the card has a button: Extend, Pay or End. */
const KINDS_WITH_BUTTON = new Set(["ends_soon", "paused", "starts_empty", "offline", "files_lost"]);

/** @returns {HTMLElement} With `update(rental)`. */
export function conditionList() {
  const line = ({ severity, text, advice }) => h("p", { class: severity, text }, advice && h("small", { text: ` ${advice}` }));
  const element = section({ class: "conditions" }, (lines) => lines.map(line));
  element.update = ({ conditions }) => element.show(conditions.map((condition) => ({
    severity: condition.severity,
    text: conditionText(condition, now()),
    advice: KINDS_WITH_BUTTON.has(condition.kind) ? undefined : condition.advice,
  })));
  return element;
}
