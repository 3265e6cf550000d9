// Whether a provider's credit covers a purchase, and what happens if it does not.

import { centsText, micros } from "./money.js";
import { duration } from "./time.js";

/**
 * @typedef {object} CoverProblem
 * @property {string} text
 * @property {boolean} blocksPurchase Whether the provider would decline the purchase.
 * @property {bigint} missingMicros What a payment in advance would have to be; 0 if paying does not help.
 */

/**
 * What remains of this node's credit, advance payments and deposits with a provider after its open leases.
 *
 * @param {object} account
 * @returns {bigint}
 */
function spareMicros(account) {
  const available = micros(account.credit.limit_micros) + micros(account.deposit_micros ?? 0)
    + micros(account.agreed.net_micros);
  const committed = micros(account.claimed.bought_micros) + micros(account.booked_micros ?? 0);
  return available > committed ? available - committed : 0n;
}

/**
 * @param {object} piece A piece of a quote.
 * @returns {?CoverProblem} Null if the purchase is covered, or the provider has not stated its credit.
 */
export function coverProblem({ account, deposit, total_micros: total, cover_within_ms: holdMs }) {
  const isPaidByWallet = deposit && !deposit.problem;
  if (isPaidByWallet || !account?.credit) return null;
  if (account.credit.admission === "refused") {
    return { text: "This provider does not sell to your node.", blocksPurchase: true, missingMicros: 0n };
  }

  const spare = spareMicros(account);
  const missingMicros = micros(total) - spare;
  if (missingMicros <= 0n) return null;
  const missing = `${centsText(missingMicros)} ${account.currency}`;
  if (account.credit.admission === "covered") {
    const text = `This provider requires payment in advance. Pay ${missing} first, and rent when it has confirmed the payment.`;
    return { text, blocksPurchase: true, missingMicros };
  }
  const consequence = holdMs === undefined
    ? "The provider pauses the lease when your credit runs out, unless you pay before then."
    : `The provider cancels the booking unless it confirms your payment within ${duration(holdMs)}.`;
  const text = `This costs ${missing} more than your credit with the provider. ${consequence}`;
  return { text, blocksPurchase: false, missingMicros };
}
