// The Lightning wallet in words.

import { formatMicros } from "./money.js";
import { duration } from "./time.js";

/**
 * @param {object} wallet
 * @returns {string}
 */
function statusText({ state, can_pay: canPay, can_receive: canReceive }) {
  if (state === "connecting") return "Not answering";
  if (state === "searching") return "Reading its history for payments from before a restore";
  if (!canPay) return "Receives, and cannot pay or refund";
  return canReceive ? "Pays and receives" : "Pays, and cannot receive refunds";
}

/**
 * The rows that describe a connected wallet, as `[name, text, class]`.
 *
 * @param {object} wallet
 * @param {string} currency
 * @returns {string[][]}
 */
export function lightningFacts(wallet, currency) {
  const amount = (value) => `${formatMicros(value)} ${currency}`;
  const worth = wallet.balance_micros === undefined ? "" : `, worth ${amount(wallet.balance_micros)}`;
  return [
    wallet.balance_satoshis !== undefined && ["Available", `${wallet.balance_satoshis} sat${worth}`, "strong"],
    ["Prepaid", `${amount(wallet.prepaid_micros)}; leases are paid up to ${duration(wallet.ahead_ms)} ahead`],
    ["Spent in 24 hours", `${wallet.spent_satoshis} of ${wallet.max_per_day_satoshis} sat`],
    wallet.rate_micros !== undefined && ["One bitcoin", `${amount(wallet.rate_micros)}, from ${wallet.rate_source}`],
    wallet.differences?.length > 0 && ["History", `${wallet.differences.length} differences; see p2pnode wallet`],
    ["Status", statusText(wallet)],
    wallet.network && ["Network", `${wallet.network}, through ${wallet.relay}`],
  ].filter(Boolean);
}

/**
 * What a purchase that is paid by Lightning puts at risk.
 *
 * @param {object} deposit
 * @param {string} provider
 * @param {string} currency
 * @returns {string}
 */
export function prepaymentNote({ lightning, maximum_micros: trusted, returns_advances: isReturned }, provider, currency) {
  const span = lightning.ahead_ms ? `up to ${duration(lightning.ahead_ms)} ahead` : "for the whole booking now";
  const rest = isReturned ? "What is not used comes back." : "What is not used stays in your account with it.";
  const risk = `Up to ${formatMicros(trusted)} ${currency} rests on trust.`;
  const later = lightning.later_deposit_micros;
  const takeover = later ? ` If your USDC wallet becomes able to pay, it may lock up to ${formatMicros(later)} ${currency} instead.` : "";
  return `Your Lightning wallet pays ${provider} ${span}. ${risk} ${rest}${takeover}`;
}
