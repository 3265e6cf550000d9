// The wording of the node's log of activity.

import { formatMicros, roundMicros } from "./money.js";
import { shortID } from "./text.js";
import { span } from "./time.js";

/**
 * @typedef {object} Activity
 * @property {string} kind
 * @property {number} time_ms
 * @property {{side: string, gpu_class: string, gpus: number, price_micros: number, start_ms: number, end_ms: number}} [terms]
 * @property {string} [message]
 * @property {string} [counterparty]
 * @property {string} [counterparty_name]
 * @property {number} [amount_micros]
 */

/**
 * @param {Activity} item
 * @param {string} currency
 * @param {number} now
 * @returns {string}
 */
export function activityText(item, currency, now) {
  const { terms } = item;
  if (!terms) return item.message ?? item.kind;
  const hours = `${terms.gpus} × ${terms.gpu_class} at ${formatMicros(terms.price_micros)}, `
    + span(terms.start_ms, terms.end_ms, now);
  if (item.kind === "ended") {
    return `a trade ${item.time_ms < terms.start_ms ? "was cancelled" : "ended early"}, which frees ${hours}`;
  }
  if (item.kind !== "filled") return `${terms.side} ${item.kind}: ${hours}`;
  const other = `${item.counterparty_name ?? ""} ${shortID(item.counterparty)}`.trim();
  const total = `${roundMicros(item.amount_micros)} ${currency}`;
  return terms.side === "bid" ? `bought ${hours}, for ${total}, from ${other}` : `sold ${hours}, for ${total}, to ${other}`;
}
